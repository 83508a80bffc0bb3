url: https://asia.example.org
location: {lat: 1.35, lon: 103.82}
replicas:
  - 10.1.0.7:8000
  - http://user@10.1.0.7:8000
  - http://10.1.0.8:8000
  - http://10.1.0.8:8000/

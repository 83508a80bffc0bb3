url: https://asia.example.org
location: {lat: 1.35, lon: 103.82}
replicas:
  - http://10.1.0.7:8000/
  - {url: "https://[2001:db8::7]", host: replica.example.org, timeout: 5s}

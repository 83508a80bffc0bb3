url: https://asia.example.net:8443
location: {lat: 1.3521, lon: 103.8198, country: SG}

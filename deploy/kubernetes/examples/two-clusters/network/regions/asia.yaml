title: Asia Pacific (Singapore)
url: https://asia.example.org
location: {lat: 1.3521, lon: 103.8198, country: SG}

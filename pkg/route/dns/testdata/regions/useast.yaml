url: https://useast.example.net
location: {lat: 38.95, lon: -77.45, country: US}

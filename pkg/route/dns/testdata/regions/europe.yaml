url: https://europe.example.net
location: {lat: 52.08, lon: 0.18, country: GB}

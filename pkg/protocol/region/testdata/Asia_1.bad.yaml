url: https://a.example.org
location: {lat: 1, lon: 2}

location: {lat: 1, lon: 2}
url:

title: Europe (Hinxton)
url: https://europe.example.org
location: {lat: 52.0797, lon: 0.1877, country: GB}

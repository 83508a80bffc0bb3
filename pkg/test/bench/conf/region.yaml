url: http://bench.localhost
location: {lat: 52.0797, lon: 0.1863, country: GB}

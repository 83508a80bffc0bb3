url: http://other.localhost
location: {lat: 1.3521, lon: 103.8198, country: SG}

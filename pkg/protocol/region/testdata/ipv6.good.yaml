url: "http://[2001:DB8::1]:8080"
location: {lat: 0, lon: 0}

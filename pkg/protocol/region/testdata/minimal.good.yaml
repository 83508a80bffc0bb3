url: http://10.0.0.1:8082
location: {lat: -90, lon: 180}
parent:
serves:
avoid: {}

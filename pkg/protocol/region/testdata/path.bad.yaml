url: https://user@asia.ensembl.org:8443/rest?x=1
location: {lat: 1, lon: 2}

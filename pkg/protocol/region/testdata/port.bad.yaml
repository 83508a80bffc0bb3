url: https://asia.ensembl.org:65536
location: {lat: 1, lon: 2}

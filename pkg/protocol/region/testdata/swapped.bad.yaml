url: https://asia.ensembl.org
location: {lat: 103.8198, lon: 1.3521}

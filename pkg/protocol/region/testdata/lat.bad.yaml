url: https://asia.ensembl.org
location: {lat: 90.5, lon: 2}

url: https://asia.ensembl.org
location: {lat: 1, lon: 2}
serves: {asns: [AS64500]}

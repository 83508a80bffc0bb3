url: https://asia.ensembl.org
location: {lat: 1, lon: 2}
avoid: {networks: [192.0.2.1/24]}

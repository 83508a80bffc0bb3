url: https://asia.ensembl.org
location: {lat: 1, lon: 2}
serves: {networks: [192.0.2.0/33]}

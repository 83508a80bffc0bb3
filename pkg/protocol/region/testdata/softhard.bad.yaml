url: https://asia.ensembl.org
location: {lat: 1, lon: 2}
capacity: {soft_rps: 2, hard_rps: 1}

url: https://asia.ensembl.org
location: {lat: 1, lon: 2}
avoid: {networks: ["::ffff:192.0.2.0/120"]}

title: ""
url: asia.ensembl.org
location: {lat: 95.2, lon: -180.5, country: UK}
serves:
  continents: [as, EURO]
  countries: [jp, XX]
  networks: [133.0.0.0, 133.39.1.1/8, "::ffff:10.0.0.0/104", ten]
  asns: [AS2500, 0, 4294967296]
avoids: {countries: [FR]}
capacity: {soft_rps: 5000, hard_rps: 4000}
state: online
share: 101

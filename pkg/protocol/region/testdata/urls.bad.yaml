url: ftp://asia.ensembl.org
location: {lat: nan, lon: 0x10}

canonical: [https://rest.ensembl.org]
home: europe
routing: {navigation: always}

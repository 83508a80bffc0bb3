canonical: [https://rest.ensembl.org]
home: europe
announced: {networks: [all], asns: [0]}

canonical: [ftp://rest.ensembl.org]
home: europe

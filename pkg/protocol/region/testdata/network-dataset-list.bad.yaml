canonical: [https://rest.ensembl.org]
home: europe
datasets: [grch37]

canonical: [https://rest.ensembl.org]
home: europe
announced: yes

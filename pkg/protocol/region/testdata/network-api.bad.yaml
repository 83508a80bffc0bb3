canonical: [https://rest.ensembl.org]
home: europe
routing: {api: redirects}

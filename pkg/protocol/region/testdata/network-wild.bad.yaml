canonical: [https://rest.ensembl.org]
home: europe
announced: {urls: ["https://*.org"]}

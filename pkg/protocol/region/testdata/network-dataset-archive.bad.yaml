canonical: [https://rest.ensembl.org]
home: europe
datasets:
  e115: {kind: archive, origins: ["http://10.0.0.7:8000"]}

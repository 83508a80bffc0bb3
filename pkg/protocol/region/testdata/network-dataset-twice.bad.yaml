canonical: [https://rest.ensembl.org]
home: europe
datasets:
  grch37: {origins: [http://10.0.0.7:8000, {url: "http://10.0.0.7:8000/"}]}
  grch37: {origins: [http://10.0.0.8:8000]}

canonical: [https://rest.ensembl.org]
home: europe
datasets:
  GRCh37: {origins: [http://10.0.0.7:8000]}
  115: {origins: [http://10.0.0.7:8000]}
  grch38.p14: {origins: [http://10.0.0.7:8000]}
  default: {origins: [http://10.0.0.7:8000]}
  a/b: {origins: [http://10.0.0.7:8000]}
  a-name-of-more-than-24-bytes: {origins: [http://10.0.0.7:8000]}

canonical: [https://rest.ensembl.org]
home: europe
datasets:
  empty:
  bare: http://10.0.0.7:8000
  none: {origins: []}
  single: {origins: http://10.0.0.7:8000}
  misspelt: {hostname: a.example.org, title: " ", origins: [http://10.0.0.7:8000]}
  hosts:
    origins: [http://10.0.0.7:8000]
    hostnames: [https://a.example.org/, "b.example.org:8080", 192.0.2.1, "*.example.org"]

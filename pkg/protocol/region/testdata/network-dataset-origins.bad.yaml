canonical: [https://rest.ensembl.org]
home: europe
datasets:
  grch37:
    origins:
      - 10.0.0.7:8000
      - http://10.0.0.7#host=a/b#timeout=5
      - {host: a.example.org}
      - {url: "http://10.0.0.7/rest", path_prefix: /v1, health_path: ok, timeout: [5s], port: 80}
      - {url: "http://10.0.0.7#host=a.example.org"}
      - [http://10.0.0.7]
      -

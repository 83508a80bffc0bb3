canonical: [https://rest.ensembl.org]
home: europe
datasets:
  grch37:
    title: GRCh37 (für Kliniken)
    hostnames: [GRCh37.rest.ensembl.org., hg19.example.org]
    origins:
      - http://10.0.0.7:8000/
      - {url: "https://10.0.0.8", host: grch37.internal, path_prefix: /a%2Fb/, health_path: "/ok?deep=1", timeout: 90s}
  e115:
    origins: ["http://10.0.0.9:8000#host=e115.internal", "http://10.0.0.9:8000#host=standby.internal"]
  e114: {kind: archive, hostnames: [e114.example.org]}

node: asia-1
region: asia
regions: regions
listen: {http: "127.0.0.1:8080"}
origins: [http://127.0.0.1:8000]
datasets:
  GRCh37: {origins: [http://127.0.0.1:8001]}
  default: {origins: [http://127.0.0.1:8001]}
  e114:
  e115: {origins: [127.0.0.1:8001, {url: "http://127.0.0.1:8002", timeout: 45s}]}

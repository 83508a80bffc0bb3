node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080, quic: 127.0.0.1:8443}
orgins: [http://127.0.0.1:8000]
cache:
  memorry: 256MiB

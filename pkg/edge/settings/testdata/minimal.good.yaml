node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080}
origins: [http://127.0.0.1:8000]

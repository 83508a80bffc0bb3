node: asia-1
region: asia
regions: ./regions
listen: {http: localhost:8080}
admin: {listen: "10.0.0.1:9080", token_file: short-token}
origins: [http://127.0.0.1:8000]
cache: {memory: 0}

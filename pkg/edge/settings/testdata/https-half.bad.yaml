# A key without its certificate, and no address.
node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080, https: {key_file: nowhere.key}}
origins: [http://127.0.0.1:8000]

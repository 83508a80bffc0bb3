# Names of servers without a server.
node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080, dns: {names: [ns1.example.org]}}
origins: [http://127.0.0.1:8000]

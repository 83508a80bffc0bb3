# An address of its own is what a DNS server leads to.
node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080, dns: {listen: "127.0.0.1:53"}}
origins: [http://127.0.0.1:8000]

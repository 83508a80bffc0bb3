# Off loopback, both listeners need secrets, and others a URL.
node: asia-1
region: asia
regions: ./regions
listen: {http: ":8080"}
admin: {listen: ":9080", guard_reads: true}
origins: [http://127.0.0.1:8000]
gossip: {listen: 0.0.0.0:7946}

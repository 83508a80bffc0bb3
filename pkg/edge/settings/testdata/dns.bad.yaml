# A DNS server that cannot be.
node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080, dns: {listen: "53", names: [ns1.example.org, "192.0.2.1", "ns_2.example.org"], ttl: 1.5s, limit: many}}
addresses: [0.0.0.0, fe80::1%eth0, 198.51.100, 198.51.100.1, 198.51.100.2, 198.51.100.3, 198.51.100.4, 198.51.100.5, 198.51.100.6]
origins: [http://127.0.0.1:8000]

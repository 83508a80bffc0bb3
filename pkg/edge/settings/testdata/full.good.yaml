node: asia-1
region: asia
regions: ./regions
state: /var/lib/edge
listen: {http: 0.0.0.0:8080, dns: {listen: 0.0.0.0:53, names: [ns1.example.org, ns2.example.org.], ttl: 1m, limit: 0}}
admin: {listen: 0.0.0.0:9080, token_file: token, guard_reads: true}
advertise: http://198.51.100.7:8080/
addresses: [198.51.100.7, "2001:db8::7"]
origins: [http://127.0.0.1:8000, "https://rest.example.org/base/"]
catalogue: none
cache: {memory: 1GiB, memcached: [./run/memcached.sock, /run/memcached.sock, "127.0.0.1:11211"]}
geo: {database: geo/City.mmdb, asn_database: geo/ASN.mmdb}
origin_key_file: ../origin.key
gossip: {listen: "[::]:7946", join: ["198.51.100.8:7946"], key_file: ../gossip.key, advertise: "198.51.100.7:7946", label: genomes, allow: [198.51.100.0/24, "2001:db8::/32"]}
trusted_proxies: [127.0.0.0/8, "::1", 10.1.2.3/8]
access_log: true

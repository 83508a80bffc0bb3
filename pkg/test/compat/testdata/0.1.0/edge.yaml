# Every setting of the released version.
node: asia-1
region: asia
regions: ./regions
state: ./state
listen:
  http: 127.0.0.1:18080
  https: {listen: "127.0.0.1:18443", cert_file: cert.pem, key_file: key.pem}
  dns: {listen: "127.0.0.1:18053", names: [ns1.example.org], ttl: 30s, limit: 100}
admin: {listen: "127.0.0.1:19080", token_file: token}
advertise: http://127.0.0.1:18080
advertise_ca_file: cert.pem
addresses: [192.0.2.1]
origins: [http://127.0.0.1:18000]
origin_key_file: gossip.key
catalogue: auto
cache: {memory: 64MiB, memcached: ["127.0.0.1:11211"]}
geo: {database: "", asn_database: ""}
gossip:
  listen: 127.0.0.1:17946
  advertise: 127.0.0.1:17946
  join: ["127.0.0.1:17947"]
  key_file: gossip.key
  label: mirrornet
  allow: [127.0.0.0/8]
trusted_proxies: [127.0.0.0/8]
access_log: true

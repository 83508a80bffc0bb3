# Every setting of this version, except the certificate files, which exclude acme.
node: asia-1
region: asia
regions: ./regions
state: ./state
listen:
  bbr: false
  http: 127.0.0.1:18080
  https:
    listen: 127.0.0.1:18443
    acme:
      email: ops@example.org
      directory: https://127.0.0.1:14000/dir
      ca_file: cert.pem
      eab_key_id: first
      eab_key_file: gossip.key
      profile: shortlived
  http3: true
  http3_port: 443
  proxy_protocol: [127.0.0.0/8]
  dns: {listen: "127.0.0.1:18053", names: [ns1.example.org], ttl: 30s, limit: 100}
admin: {listen: "127.0.0.1:19080", token_file: token, guard_reads: true}
advertise: http://127.0.0.1:18080
advertise_ca_file: cert.pem
addresses: [192.0.2.1]
origins:
  - {url: "http://127.0.0.1:18000", host: api.example.org, path_prefix: /v1, health_path: /ping, timeout: 5s}
replicas: ["http://127.0.0.1:18002"]
datasets:
  grch37: {origins: ["http://127.0.0.1:18001"]}
origin_key_file: gossip.key
catalogue: none
files: []
cache:
  memory: 64MiB
  memcached: ["127.0.0.1:11211"]
  disk: cache
  disk_size: 64MiB
  spill: 1GiB
  max_object: 24MiB
  ignore_query: ["utm_*"]
  purge_from: [127.0.0.0/8]
  refuse_incomplete_files: true
  files_size: 64MiB
  files_connections: 4
  files_site_connections: 10
  shield: true
  shield_detour: 300ms
  warm_time: 5s
  warm_bandwidth: 8MiB
geo: {database: "", asn_database: "", update: ""}
gossip:
  listen: 127.0.0.1:17946
  advertise: 127.0.0.1:17946
  join: ["127.0.0.1:17947"]
  key_file: gossip.key
  label: mirrornet
  allow: [127.0.0.0/8]
  leave_at_stop: true
operator: {key_file: "", public_key_file: ""}
invite: {listen: "127.0.0.1:17948"}
limits: {per_second: 15, per_hour: 55000, count: misses, exempt: [127.0.0.0/8], take_turns: false}
fast_path: false
trusted_proxies: [127.0.0.0/8]
access_log: true
access_log_file: access.log
access_log_format: combined
timeouts: {connect: 2s, answer: 20s, unsafe_answer: 40s, body: 20s, send: 40s, takeover: 10m}
tracing: {endpoint: "http://127.0.0.1:14318", sample_ratio: 0.5, headers_file: headers, trusted: [127.0.0.0/8]}

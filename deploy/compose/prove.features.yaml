# An overlay of prove.sh: certificates by ACME, HTTP/3, traces, a log file, the PROXY protocol and a second database.
# The test CA and the trace receiver run at the network's gateway.
x-edge: &edge
  environment:
    EDGE_LISTEN_HTTPS_LISTEN: 0.0.0.0:8443
    EDGE_LISTEN_HTTPS_ACME_EMAIL: ops@mirror.test
    EDGE_LISTEN_HTTPS_ACME_DIRECTORY: https://172.31.84.1:14000/dir
    EDGE_LISTEN_HTTPS_ACME_CA_FILE: /proof/pebble.pem
    EDGE_LISTEN_DNS_LISTEN: 0.0.0.0:5353
    EDGE_LISTEN_DNS_NAMES: ns1.mirror.test
    EDGE_ADDRESSES: 192.0.2.1
    EDGE_LISTEN_HTTP3: "true"
    EDGE_LISTEN_PROXY_PROTOCOL: 172.31.84.1/32
    EDGE_TRACING_ENDPOINT: http://172.31.84.1:4318
    EDGE_TRACING_SAMPLE_RATIO: "1"
    EDGE_ACCESS_LOG: "true"
    EDGE_ACCESS_LOG_FILE: /proof/access.log
    EDGE_ACCESS_LOG_FORMAT: combined
  volumes: ["./proof:/proof"]

x-origin: &origin
  command:
    - serve
    - --listen=0.0.0.0:8000
    - --tracing-endpoint=http://172.31.84.1:4318
    - --tracing-trusted=172.31.84.0/24
    - --db=/proof/115.sqlite
    - --host=old.mirror.test
    - --db=/proof/75.sqlite
  volumes: ["./proof:/proof:ro"]

services:
  origin-1: *origin
  origin-2: *origin
  edge-europe:
    <<: *edge
    ports: ["127.0.0.1:5353:5353", "127.0.0.1:5353:5353/udp"]
  edge-asia: *edge
  edge-useast: *edge

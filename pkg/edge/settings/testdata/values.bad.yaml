node: asia-1
region: Asia 1
regions: ./regions
listen: {http: "8080"}
admin: {listen: "9080", token_file: nowhere}
advertise: asia.example.org
addresses: [198.51.100.7, asia, 10.0.0.0/8]
origins: [127.0.0.1:8000, "ftp://a", "http://a?b", "http://u:p@a", ""]
catalogue: maybe
cache: {memory: lots}
gossip: {listen: ":7946", advertise: 0.0.0.0:7946, label: "", allow: [here]}
trusted_proxies: [all, "10.0.0.0/33"]

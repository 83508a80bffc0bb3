node: [asia-1]
region: {asia: 1}
listen: 127.0.0.1:8080
origins: http://127.0.0.1:8000
cache: [256MiB]
trusted_proxies: {a: b}
access_log: perhaps

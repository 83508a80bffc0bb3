# Every kind of listener that needs no secret.
node: asia-1
region: asia
regions: /etc/regions
listen: {http: "[::1]:8080"}
admin: {listen: "localhost:9080"}
origins: ["http://[::1]:8000"]
cache: {memory: "0", memcached: [127.0.0.1:11211]}
gossip: {listen: "[::1]:7946"}

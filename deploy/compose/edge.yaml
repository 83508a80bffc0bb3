# Settings shared by all edges of compose.yaml. Each service block adds EDGE_NODE, EDGE_REGION,
# EDGE_ADVERTISE, EDGE_CACHE_MEMCACHED, EDGE_CACHE_DISK and EDGE_STATE (environment wins over this file).
regions: ./regions
listen: {http: 0.0.0.0:8080}
admin: {listen: 127.0.0.1:9080}        # inside the container only: docker compose exec edge-asia edge members
origins: [http://origin-1:8000, http://origin-2:8000]
origin_key_file: /run/secrets/origin.key   # signs the client's address for the origin's rate limits
catalogue: auto
cache: {memory: 96MiB}
geo: {database: /usr/share/GeoIP/country.mmdb}   # in the image; another one: see README.md
gossip:
  listen: 0.0.0.0:7946
  join: [edge-europe:7946, edge-asia:7946, edge-useast:7946]   # one reachable node is enough
  key_file: /run/secrets/gossip.key

node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080}
origins:
  - {host: rest.example.org}
  - {url: http://a, host: "http://b", path_prefix: rest, health_path: "/a b", timeout: 5}
  - {url: http://a/v1, path_prefix: /rest, timeout: 2m}
  - http://a#weight=2
cache: {max_object: 1GiB, ignore_query: ["*_id", "a=1"]}

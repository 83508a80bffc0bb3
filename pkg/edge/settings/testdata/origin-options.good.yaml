node: asia-1
region: asia
regions: ./regions
listen: {http: 127.0.0.1:8080}
origins:
  - &first {url: http://a/, host: "b:8443", path_prefix: /a%2Fb/, health_path: "/ping?a=1&b", timeout: 5s}
  - {<<: *first, url: http://c}
  - http://d#path_prefix=/rest

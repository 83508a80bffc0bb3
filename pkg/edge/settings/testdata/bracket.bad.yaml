node: asia-1
listen: {http: 127.0.0.1:8080
region: asia

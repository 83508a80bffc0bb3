datasets:
  e114: [http://127.0.0.1:8001]
  e115: {hostnames: [e115.example.org], origins: [http://127.0.0.1:8001]}

# network.yaml
clients:
  campus: {networks: [198.51.100.0/24], per_second: 200, per_hour: 500000}
  consortium: {networks: [203.0.113.0/24, "2001:db8::/32"], per_second: 0, per_hour: 0}

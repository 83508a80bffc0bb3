# An example for Prometheus. The alerts and the dashboard depend on the two job names.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

# Write each target as an IP address. An admin listener rejects hostnames other than its configured one.
# Add no target labels named node or region, because the metrics have their own.
scrape_configs:
  - job_name: mirrornet-edge
    # With admin.guard_reads, give all edges the same admin.token_file, and save what "edge keys metrics" prints:
    # authorization: {credentials_file: /etc/prometheus/mirrornet-token}
    static_configs:
      - targets: ["127.0.0.1:9081", "127.0.0.1:9082", "127.0.0.1:9083"] # admin.listen of each edge

  - job_name: mirrornet-origin
    static_configs:
      - targets: ["127.0.0.1:9000"] # origin serve --admin

# Settings of edge.service; "man edge-serve" lists them all. Apply changes with: systemctl reload edge
# For a node of a network, run "edge init --dir /etc/mirrornet" or "edge join" instead of editing this file.

# Only this machine can connect. To serve other machines, write the same new address here and in edge.socket.
listen:
  http: 127.0.0.1:8080
admin:
  listen: 127.0.0.1:9080
origins: [http://127.0.0.1:8000]
state: /var/lib/mirrornet/edge
cache:
  memory: 256MiB
  # The service may write only below its state folder. For another disk, mount it here.
  disk: /var/lib/mirrornet/edge/cache
  disk_size: 10GiB
  # Mirrored download sites take as much again, unless you set files_size. On a nearly full disk, their files go first.

# logrotate rotates /var/log/mirrornet/*.log.
#access_log: true
#access_log_file: /var/log/mirrornet/access.log

# Without these settings, the edge runs alone under the machine's name.
#node: europe-1
#region: europe
#regions: ./regions
#gossip: {listen: 0.0.0.0:7946, join: [asia-1.example.org:7946], key_file: ./gossip.key}

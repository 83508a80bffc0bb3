# Gives region asia a replica, which follows the published data through its own edge. README.md has the steps.
#   docker compose -f compose.yaml -f compose.db.yaml -f compose.replica.yaml up -d
services:
  replica-asia:
    image: mirrornet/origin:${VERSION:-dev}
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges=true"]
    pids_limit: 256
    logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}
    networks: [mirror]
    tmpfs: ["/tmp:size=64m,mode=1777"]
    environment: {GOMEMLIMIT: 400MiB}
    volumes: ["./secrets:/run/secrets:ro", "replica-asia:/data"]
    depends_on:
      keys: {condition: service_completed_successfully}
    command:
      - serve
      - --follow=http://edge-asia:8080/data/
      - --db=/data/replica/
      - --species=${REPLICA_SPECIES:?write the species of the replica in .env}
      - --public-key=${PUBLIC_KEY:?write the last line of origin publish in .env}
      - --listen=0.0.0.0:8000
      - --site=${MIRROR_SITE:-http://127.0.0.1:8081}
      - --edges=${MIRROR_SUBNET:-172.31.84.0/24}
      - --edge-key-file=/run/secrets/origin.key
      - --limit-per-hour=${LIMIT_PER_HOUR:-55000}
      - --limit-per-second=${LIMIT_PER_SECOND:-15}
    mem_limit: 512m
    cpus: 1.0
    stop_grace_period: 30s

  # The edge must not wait for the replica's health, because the first pull passes through it.
  edge-asia:
    environment:
      # On one machine, origin-2 is as near as the replica, and would take its misses. The other regions still use it.
      EDGE_ORIGINS: http://origin-1:8000,http://replica-asia:8000

volumes:
  replica-asia: {}

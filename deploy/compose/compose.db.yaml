# Adds a database of real dumps to compose.yaml, in place of the sample genome:
#   docker compose -f compose.yaml -f compose.db.yaml --profile load run --rm load     (once)
#   docker compose -f compose.yaml -f compose.db.yaml up -d
#
# Set ORIGIN_DB=/data/ensembl/ in .env first, to use a data folder. Without it the data is one file, so that a volume
# which holds such a file keeps working.
x-origin-db: &origin-db
  command:
    - serve
    - --db=${ORIGIN_DB:-/data/ensembl.sqlite}
    - --offer=${ORIGIN_OFFER:-false}
    - --listen=0.0.0.0:8000
    - --site=${MIRROR_SITE:-http://127.0.0.1:8081}
    - --edges=${MIRROR_SUBNET:-172.31.84.0/24}
    - --edge-key-file=/run/secrets/origin.key
    - --limit-per-hour=${LIMIT_PER_HOUR:-55000}
    - --limit-per-second=${LIMIT_PER_SECOND:-15}
  volumes: ["genomes:/data:ro"]

services:
  origin-1:
    <<: *origin-db
  origin-2:
    <<: *origin-db
  load:
    image: mirrornet/origin:${VERSION:-dev}
    profiles: [load]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges=true"]
    network_mode: none
    tmpfs: ["/tmp:mode=1777"]
    command: [load, --from, /dumps, --db, "${ORIGIN_DB:-/data/ensembl.sqlite}"]
    volumes:
      - ${DUMPS:-./dumps}:/dumps:ro
      - genomes:/data

volumes:
  genomes: {}

# A whole mirror network on one machine: two origins, three regions, and a memcached beside each edge.
# docker compose (v2) and docker-compose 1.29 both read it. README.md says how to start, extend and upgrade it.

x-hardened: &hardened
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges=true"]
  pids_limit: 256
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}

x-origin: &origin
  <<: *hardened
  image: mirrornet/origin:${VERSION:-dev}
  build: &build
    context: ../..
    dockerfile: deploy/compose/origin.Dockerfile
    network: ${BUILD_NETWORK:-default}
    args: &build-args
      GO_IMAGE: ${GO_IMAGE:-golang:1.27-trixie}
      GOPROXY: ${GOPROXY:-https://proxy.golang.org,direct}
      VERSION: ${VERSION:-dev}
      REVISION: ${REVISION:-unknown}
  networks: [mirror]
  tmpfs: ["/tmp:size=64m,mode=1777"]
  environment: {GOMEMLIMIT: 400MiB}
  volumes: ["./secrets:/run/secrets:ro"]
  depends_on: &needs-keys
    keys: {condition: service_completed_successfully}
  command:                    # compose.db.yaml repeats it, with real data
    - serve
    - --sample
    - --listen=0.0.0.0:8000
    - --site=${MIRROR_SITE:-http://127.0.0.1:8081}
    - --edges=${MIRROR_SUBNET:-172.31.84.0/24}
    - --edge-key-file=/run/secrets/origin.key
    - --limit-per-hour=${LIMIT_PER_HOUR:-55000}
    - --limit-per-second=${LIMIT_PER_SECOND:-15}
  mem_limit: 512m
  cpus: 1.0
  stop_grace_period: 30s

x-edge: &edge
  <<: *hardened
  image: mirrornet/edge:${VERSION:-dev}
  build:
    <<: *build
    dockerfile: deploy/compose/edge.Dockerfile
    args:
      <<: *build-args
      NPM_REGISTRY: ${NPM_REGISTRY:-https://registry.npmjs.org}
  networks: [mirror]
  volumes:
    - ./edge.yaml:/etc/mirrornet/edge.yaml:ro
    - ./regions:/etc/mirrornet/regions:ro
    - ./secrets:/run/secrets:ro
    - memcached:/run/memcached:ro
    - cache:/var/cache/mirrornet
    - state:/var/lib/mirrornet
  tmpfs:
    - /tmp:size=16m,mode=1777
  mem_limit: 384m
  cpus: 1.0
  stop_grace_period: 45s      # unready, leave the gossip, drain, exit

x-edge-environment: &edge-environment
  EDGE_TRUSTED_PROXIES: ${MIRROR_TRUSTED-172.31.84.1/32}
  GOMEMLIMIT: 320MiB

x-memcached: &memcached
  <<: *hardened
  image: ${MEMCACHED_IMAGE:-memcached:1.6-trixie}
  user: "65532:65532"         # the edges' user, so that only edges can open the socket
  network_mode: none          # a socket is the only way in
  volumes: ["memcached:/run/memcached"]
  command: [sh, -c, 'exec memcached --unix-socket="$$SOCKET" --unix-mask=0700 --memory-limit=64 --threads=2']
  healthcheck:
    test:
      - CMD
      - perl
      - -MIO::Socket::UNIX
      - -e
      - '$$s = IO::Socket::UNIX->new($$ENV{SOCKET}) or exit 1; print $$s "version\r\n"; exit(<$$s> !~ /^VERSION/)'
    interval: 5s
    timeout: 3s
    retries: 3
  mem_limit: 128m
  cpus: 0.5
  stop_grace_period: 5s

services:
  # Creates missing keys in ./secrets, lets the services' group read the folder, and exits.
  keys:
    <<: *hardened
    restart: "no"
    image: ${MEMCACHED_IMAGE:-memcached:1.6-trixie}
    user: "0:0"
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    volumes: ["./secrets:/secrets"]
    working_dir: /secrets
    entrypoint: [sh, -euc]
    command:
      - |
        for key in gossip origin; do
          rmdir $$key.key 2>/dev/null || true     # the engine mounts a missing file as a folder
          if [ ! -s $$key.key ]; then
            head -c 32 /dev/urandom | base64 >$$key.new
            chmod 444 $$key.new
            mv $$key.new $$key.key
            echo "made secrets/$$key.key"
          fi
          ln -sf $$key.key $${key}_key            # the name in older edge.yaml files
        done
        chgrp 65532 . && chmod g+rx,o= .
    mem_limit: 32m

  origin-1:
    <<: *origin
  origin-2:
    <<: *origin

  # --- region europe ---------------------------------------------------------------------------------------
  edge-europe:
    <<: *edge
    environment:
      <<: *edge-environment
      EDGE_NODE: europe-1
      EDGE_REGION: europe
      EDGE_ADVERTISE: http://edge-europe:8080
      EDGE_CACHE_MEMCACHED: /run/memcached/europe.sock
      EDGE_CACHE_DISK: /var/cache/mirrornet/europe-1
      EDGE_STATE: /var/lib/mirrornet/europe-1
    ports: ["127.0.0.1:8081:8080"]
    depends_on: &edge-needs
      <<: *needs-keys
      origin-1: {condition: service_healthy}
      origin-2: {condition: service_healthy}
  memcached-europe:
    <<: *memcached
    environment: {SOCKET: /run/memcached/europe.sock}

  # --- region asia -----------------------------------------------------------------------------------------
  edge-asia:
    <<: *edge
    environment:
      <<: *edge-environment
      EDGE_NODE: asia-1
      EDGE_REGION: asia
      EDGE_ADVERTISE: http://edge-asia:8080
      EDGE_CACHE_MEMCACHED: /run/memcached/asia.sock
      EDGE_CACHE_DISK: /var/cache/mirrornet/asia-1
      EDGE_STATE: /var/lib/mirrornet/asia-1
    ports: ["127.0.0.1:8082:8080"]
    depends_on: *edge-needs
  memcached-asia:
    <<: *memcached
    environment: {SOCKET: /run/memcached/asia.sock}

  # --- region useast ---------------------------------------------------------------------------------------
  edge-useast:
    <<: *edge
    environment:
      <<: *edge-environment
      EDGE_NODE: useast-1
      EDGE_REGION: useast
      EDGE_ADVERTISE: http://edge-useast:8080
      EDGE_CACHE_MEMCACHED: /run/memcached/useast.sock
      EDGE_CACHE_DISK: /var/cache/mirrornet/useast-1
      EDGE_STATE: /var/lib/mirrornet/useast-1
    ports: ["127.0.0.1:8083:8080"]
    depends_on: *edge-needs
  memcached-useast:
    <<: *memcached
    environment: {SOCKET: /run/memcached/useast.sock}

networks:
  mirror:
    ipam: {config: [{subnet: "${MIRROR_SUBNET:-172.31.84.0/24}"}]}

volumes:
  # The edges' disk tiers: a folder of up to 10 GiB for each.
  cache:
  # The edges' state folders, one for each: rotated keys, revisions and members.
  state:
  # The sockets between each edge and its memcached: a tmpfs that only the edges' user can read.
  memcached:
    driver_opts: {type: tmpfs, device: tmpfs, o: "size=1m,mode=0700,uid=65532,gid=65532"}

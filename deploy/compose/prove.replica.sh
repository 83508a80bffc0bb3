# shellcheck shell=bash disable=SC2154  # sourced by prove.sh
# Follows "A replica" of README.md with a tiny genome.

replica() {
  cd "$work/src/deploy/compose"
  local both=("${compose[@]}" -f compose.yaml -f compose.db.yaml)
  local overlay=("${both[@]}" -f compose.replica.yaml) origin=("${both[@]}" --profile load run --rm -T load)
  local -x DUMPS=$work/genome ORIGIN_DB=/data/ensembl/ ORIGIN_OFFER=true REPLICA_SPECIES=human PUBLIC_KEY

  mkdir "$DUMPS"
  printf '>7\n%030000d\n' 0 | tr 0 A >"$DUMPS/genome.fa"
  printf '7\tx\texon\t1\t90\t.\t+\t.\tgene_id "g1"; transcript_id "t1";\n' >"$DUMPS/genes.gtf"
  chmod -R a+rX "$DUMPS"
  "${origin[@]}" load --annotation /dumps/genes.gtf --fasta /dumps/genome.fa --species human --assembly v1 \
    --db $ORIGIN_DB >"$work/load.log" 2>&1 || { tail -20 "$work/load.log"; die "origin load failed"; }
  PUBLIC_KEY=$("${origin[@]}" publish --db $ORIGIN_DB --key-file /data/publish.key | tail -n 1)

  "${overlay[@]}" up -d >"$work/up.log" 2>&1 || { tail -20 "$work/up.log"; die "compose up with a replica failed"; }
  check "the replica pulls through its edge, and becomes healthy" within 120 healthy edge-asia replica-asia
  check "it is hardened like the other services" hardened replica-asia
  fresh=0
  check "it answers a miss in asia while both origins run" within 90 replica_answers
  edge asia check --live 2>&1 | grep " origin " || true # it tells why a replica is unused
  check "compose down removes it" quiet "${overlay[@]}" --profile load down -v
}

replica_answers() {
  local address
  address=$(docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$(container replica-asia)")
  next
  says asia "$path" fwd=uri-miss && seen=$(curl -sS --noproxy '*' --max-time 5 "http://$address:8000/-/status.json") &&
    contains "$seen" '"sequence_region"'
}

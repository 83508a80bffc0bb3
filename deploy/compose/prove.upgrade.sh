# shellcheck shell=bash disable=SC2154  # sourced by prove.sh
# A rolling upgrade from the released version, as README.md describes it, and the way back.

recent='/search/human?q=BRCA2' # if the released origins lack it, edges must learn it from the upgraded ones

# released_images puts the released programs into copies of the current images.
released_images() {
  local program
  for program in edge origin; do
    printf 'FROM mirrornet/%s:dev\nCOPY %s /usr/local/bin/\n' $program $program >"$work/released/bin/Dockerfile"
    docker build -q -t mirrornet/$program:released "$work/released/bin" >"$work/images.log" 2>&1 ||
      { cat "$work/images.log"; die "no image of the released $program"; }
  done
}

runs() { contains "$(edge "$1" version)" "$2"; } # REGION VERSION

# replace REGION VERSION: replaces one edge while clients use the other regions.
replace() {
  local others=() region job
  for region in europe asia useast; do [ "$region" = "$1" ] || others+=("$region"); done
  VERSION=$2 "${compose[@]}" up -d --no-deps --no-build "edge-$1" >>"$work/upgrade.log" 2>&1 &
  job=$!
  unhurt 8 "${others[@]}" || true
  wait $job || { tail -20 "$work/upgrade.log"; fail "compose up of edge-$1"; }
  check "$1 changes to $2: of $asked requests to the other regions, $lost failed" [ "$lost" = 0 ]
  check "$1: is healthy" within 60 healthy "edge-$1"
  check "$1: runs $2" runs "$1" "$2"
  check "$1: serves the lookup that the other version stored" says "$1" "$lookup" '; hit'
  for region in europe asia useast; do
    check "$region: three nodes serve, on one revision" within $damping members_are $region "$three"
  done
}

rolling_upgrade() {
  local region key origin before
  released_images
  cd "$work/released/deploy/compose" || return
  mkdir -m 700 secrets
  for key in gossip origin; do head -c 32 /dev/urandom | base64 >secrets/$key.key && chmod 444 secrets/$key.key; done
  VERSION=released "${compose[@]}" up -d --no-build >"$work/upgrade.log" 2>&1 ||
    { tail -20 "$work/upgrade.log"; die "compose up of the released version failed"; }
  # shellcheck disable=SC2086  # a list of words
  check "the released version ${release:0:7} is healthy, with its own compose.yaml" within 120 healthy $all
  for region in europe asia useast; do
    check "$region: the released version stores the lookup" within 10 says $region "$lookup" '; hit'
  done
  before=$(get europe "$recent" -o /dev/null -w '%{http_code}')

  cp --remove-destination "$here"/{compose.yaml,edge.yaml,.env} . # as git pull does
  check "the keys service accepts the released keys" quiet "${compose[@]}" run --rm keys
  replace europe dev
  replace europe released
  for region in europe asia useast; do replace $region dev; done
  for origin in origin-1 origin-2; do
    "${compose[@]}" up -d --no-deps --no-build $origin >>"$work/upgrade.log" 2>&1 &
    check "$origin changes to dev, and no request fails" all_answer 8
    wait $!
    check "$origin: is healthy" within 60 healthy $origin
    check "$origin: runs dev" contains "$(docker exec "$(container $origin)" origin version)" dev
  done
  for region in europe asia useast; do
    check "$region: serves $recent, for which the released version gave $before" \
      within 20 status_is $region "$recent" 200
  done
  "${compose[@]}" down -v >/dev/null 2>&1
}

# all_answer SECONDS: every region answers a known and a new request with 200, throughout.
all_answer() {
  local until=$((SECONDS + $1)) region
  while [ $SECONDS -lt $until ]; do
    for region in europe asia useast; do
      next
      status_is $region "$lookup" 200 && status_is $region "$path" 200 || { seen="a failure at $region"; return 1; }
    done
  done
}

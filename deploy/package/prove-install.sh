#!/bin/bash
# Proves that a release can be installed with "go install", as docs/deploy.md says. It copies HEAD in a clone with
# "make module-copy", and tags the copy there. Go then fetches that tag with git, as it would from a public repository.
#
#   make prove-install    needs git, curl, iproute2, and root or user namespaces; compiles all of our code again
#
# The steps have their own processes, and a network with only a loopback interface. So no host hears of the made-up
# module. It lands in a temporary module cache, and its libraries come from your own.
set -euo pipefail
cd "$(dirname "$0")/../.."

# The suffix .git tells Go to use git, without asking the host first.
module=example.org/mirrornet.git
lookup=/lookup/id/ENSG00000157764

die() { echo "FAIL  $*"; exit 1; }

# step TEXT COMMAND… runs a command, which ends the proof at its first failure.
step() {
  printf '%4ds  %s\n' $SECONDS "$1"
  "${@:2}"
}

# expect TEXT COMMAND… waits up to a minute until a command prints the text.
expect() {
  local end=$((SECONDS + 60)) output
  until output=$("${@:2}" 2>&1) && [[ $output == *"$1"* ]]; do
    [ $SECONDS -lt $end ] || die "${*:2} printed no \"$1\":"$'\n'"$output"
    sleep 0.3
  done
}

get() { curl -sSfi --noproxy '*' --max-time 30 "$@"; }

isolate() {
  local tool
  for tool in git curl ip unshare; do
    command -v $tool >/dev/null || die "$tool is missing: apt-get install git curl iproute2 util-linux"
  done

  local isolated=(unshare --map-root-user --net --pid --fork --kill-child --mount-proc)
  "${isolated[@]}" true || die "must run on Linux, as root or with user namespaces"
  git diff --quiet HEAD || die "the proof covers HEAD only; commit or undo your changes"

  # These fill the module cache while there is a network.
  go mod graph >/dev/null
  go list -deps ./cmd/edge ./cmd/origin ./deploy/internal/modulecopy >/dev/null

  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  "${isolated[@]}" deploy/package/prove-install.sh isolated "$work"
}

tag_copy() {
  git init -q "$work/clone"
  git -C "$work/clone" fetch -q --depth 1 "$PWD" HEAD
  cd "$work/clone"
  git checkout -q -b trunk FETCH_HEAD

  make -s module-copy MODULE=$module >"$work/printed"
  read -r _ _ tag commit < <(grep '^  git tag ' "$work/printed")
  git tag --no-sign "$tag" "$commit"
  version=$(tail -n 1 pkg/util/cli/releases.txt)
}

# become_user leaves the repository, and leads Go to the clone for our module and to the module cache for all others.
become_user() {
  mkdir "$work/home"
  cd "$work/home"

  GOPROXY=file://$(go env GOMODCACHE)/cache/download
  GOFLAGS="$(go env GOFLAGS) -modcacherw"
  export GOPROXY GOFLAGS GOMODCACHE=$work/modules GOBIN=$work/bin GONOPROXY=$module GOSUMDB=off GOWORK=off
  export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=url.file://$work/clone.insteadOf GIT_CONFIG_VALUE_0=https://${module%.git}
  PATH=$GOBIN:$PATH
}

install_programs() {
  go install $module/cmd/{edge,origin}@latest 2>"$work/log" || die "go install: $(tail -20 "$work/log")"

  local program
  for program in edge origin; do
    expect "$module"$'\t'"$tag"$'\t' go version -m "$GOBIN/$program"
    [ "$($program version)" = "$program $version" ] || die "$program reports \"$($program version)\", want $version"
  done
}

check_source() {
  local source=$GOMODCACHE/$module@$tag unformatted notice

  unformatted=$(gofmt -l "$source")
  [ -z "$unformatted" ] || die "gofmt wants: $unformatted"

  for notice in $(git -C "$work/clone" ls-files LICENSE '*/NOTICE'); do
    [ -s "$source/$notice" ] || die "the download lacks $notice"
  done
}

run_demo() {
  edge demo --no-traffic >demo.log 2>&1 &
  local demo=$!

  expect $'\nready' cat demo.log
  expect '"display_name":"BRAF"' get http://asia.localhost:8082$lookup
  expect 'asia-1; hit' get http://asia.localhost:8082$lookup
  expect '</html>' get -L -H 'Accept: text/html' http://asia.localhost:8082/
  expect 3 members_with_version

  kill $demo
  wait $demo || die "edge demo: $(tail -20 demo.log)"
}

# members_with_version counts the nodes whose version has reached Europe's edge by gossip.
members_with_version() { edge members --admin 127.0.0.1:9081 | grep -c " $version\$"; }

run_origin() {
  origin serve --sample >origin.log 2>&1 &
  local server=$!

  expect '"display_name":"BRAF"' get http://127.0.0.1:8000$lookup
  expect '</html>' get -L -H 'Accept: text/html' http://127.0.0.1:8000/

  kill $server
  wait $server || die "origin serve: $(tail -20 origin.log)"
}

if [ "${1:-}" != isolated ]; then
  isolate
  exit
fi

work=$2
ip link set lo up
PATH=$(go env GOROOT)/bin:$PATH # Go could not download this toolchain again
export GOTOOLCHAIN=local

step 'make module-copy, and its git tag' tag_copy
become_user
step "go install gives both programs of $tag, and they report $version" install_programs
step 'the download is formatted, and has the licence and the notices' check_source

rm -rf "$work/clone" "$GOMODCACHE" # the programs must need no source
step 'edge demo answers, and its nodes know the version of each other' run_demo
step 'origin serve answers' run_origin
printf '%4ds  PASS\n' $SECONDS

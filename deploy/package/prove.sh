#!/bin/bash
# Proves the packages on a minimal Debian with a real systemd. It runs the commands of "Install" in docs/deploy.md.
#
#   make prove-package    as root; needs debootstrap, systemd-container, iproute2, curl, openssl, pebble and Go
#   PROVE_BASES=DIR       keeps the base system there between runs
#   PROVE_PACKAGES=DIR    uses the packages in DIR/dist and the later version in DIR/new, and builds nothing
#   PROVE_PART=replica    only installs the package, and joins a network with a replica
#   PROVE_SECONDS=600     time limit of the checks
#
# The system has its own mounts, processes, cgroup and network, with only a loopback interface.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
suite=trixie

die() { echo "FAIL  $*"; exit 1; }

prepare() {
  local base=${PROVE_BASES:-$work}/$suite-systemd.tar
  mkdir "$system"
  if [ -e "$base" ]; then
    tar -x -C "$system" -f "$base"
  else
    debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,logrotate $suite "$system" \
      "${DEBIAN_MIRROR:-http://deb.debian.org/debian}" >"$work/log" 2>&1 || die "debootstrap: $(tail -5 "$work/log")"
    mkdir -p "${base%/*}"
    tar -c -C "$system" -f "$base.part" .
    mv "$base.part" "$base"
  fi
  : >"$system/etc/apt/sources.list" # apt must not try to download recommended packages
  cd "$here/../.."
  if [ -n "${PROVE_PACKAGES:-}" ]; then
    cp -R "$PROVE_PACKAGES"/{dist,new} "$system/srv"
  else
    make package DIST="$system/srv/dist"
    [ -n "${PROVE_PART:-}" ] ||
      make package DIST="$system/srv/new" FORMATS=deb PACKAGE_VERSION="$("$here/version.sh")+next"
  fi
  cp -R pkg/origin/testdata/dump "$system/srv/dumps"
  chmod -R a+rX "$system/srv"
}

cleanup() {
  if [ -n "$inner" ]; then
    kill -KILL "$inner" 2>/dev/null || true # --kill-child ends all processes inside
    wait "$inner" 2>/dev/null || true
  fi
  for _ in $(seq 50); do find "$cgroup" -depth -type d -delete 2>/dev/null && break; sleep 0.2; done
  rm -rf --one-file-system "$work"
}

[ "${PROVE_PART:-replica}" = replica ] || die "PROVE_PART=$PROVE_PART: write replica, or leave it out"
[ "$(id -u)" = 0 ] || die "must run as root"
for tool in debootstrap systemd-nspawn ip curl openssl pebble; do
  command -v $tool >/dev/null ||
    die "$tool is missing: apt-get install debootstrap systemd-container iproute2 curl openssl pebble"
done
cgroup=$(findmnt -fn -t cgroup2 -o TARGET) || die "cgroup v2 is not mounted"
cgroup+=$(sed -n 's/^0:://p' /proc/self/cgroup)/mirrornet-package-$$
mkdir "$cgroup"
work=$(mktemp -d /tmp/mirrornet-package.XXXXXX) inner=
export work system=$work/system
trap cleanup EXIT
trap 'exit 130' INT TERM HUP
prepare
(
  echo $BASHPID >"$cgroup/cgroup.procs"
  exec setpriv --pdeathsig KILL unshare --cgroup --mount --net --pid --fork --kill-child --mount-proc \
    timeout --verbose --foreground "${PROVE_SECONDS:-600}" bash "$here/prove.checks.sh"
) &
inner=$! status=0
wait $inner || status=$?
inner=
exit $status

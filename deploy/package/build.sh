#!/bin/bash
# Builds the packages of one platform, and their checksums.
#
#   GOOS                linux, or darwin for macOS (default: linux)
#   GOARCH              amd64, arm64, loong64, ppc64le, riscv64 or s390x (default: this machine's)
#   PACKAGE_VERSION     version of the packages and programs (default: what version.sh prints)
#   PACKAGE_MAINTAINER  the Debian package's contact, as "Name <address>"
#   FORMATS             packages to build (default: "tar deb" for Linux, "tar" for macOS)
#   DIST                output folder (default: dist); older packages of the same platform are deleted
set -euo pipefail
umask 022
cd "$(dirname "$0")/../.."
here=$PWD/deploy/package

die() { echo "$*" >&2; exit 1; }

goos=${GOOS:-linux}
goarch=$(go env GOARCH)
unset GOOS GOARCH # nfpm and the generator of the man pages run on this machine
case $goarch in
  amd64 | arm64 | riscv64 | s390x | loong64) PACKAGE_ARCH=$goarch ;;
  ppc64le) PACKAGE_ARCH=ppc64el ;;
  *) die "GOARCH=$goarch: write amd64, arm64, loong64, ppc64le, riscv64 or s390x" ;;
esac
case $goos/$goarch in
  linux/*) platform=$PACKAGE_ARCH formats=${FORMATS:-tar deb} ;;
  darwin/amd64 | darwin/arm64) platform=macos-$goarch formats=${FORMATS:-tar} ;; # *_arm64.* matches only Linux
  darwin/*) die "GOARCH=$goarch: write amd64 or arm64 for macOS" ;;
  *) die "GOOS=$goos: write linux, or darwin for macOS" ;;
esac

PACKAGE_VERSION=${PACKAGE_VERSION:-$("$here/version.sh")}
[[ $PACKAGE_VERSION =~ ^[0-9][A-Za-z0-9.+~]*(-[A-Za-z0-9.+~]+)?$ ]] ||
  die "PACKAGE_VERSION=$PACKAGE_VERSION: write a Debian version such as 1.2.3"
for format in $formats; do
  [[ $format == tar || $format == deb ]] || die "FORMATS=$formats: write tar, deb or both"
  [[ $format == tar || $goos == linux ]] || die "FORMATS=$formats: write tar for macOS"
done
: "${PACKAGE_MAINTAINER:=mirrornet maintainers <root@localhost>}"
: "${SOURCE_DATE_EPOCH:=$(git log -1 --no-show-signature --format=%ct 2>/dev/null || date +%s)}"
export PACKAGE_ARCH PACKAGE_VERSION PACKAGE_MAINTAINER SOURCE_DATE_EPOCH CGO_ENABLED=0

mkdir -p "${DIST:=dist}"
dist=$(cd "$DIST" && pwd)
name=mirrornet_${PACKAGE_VERSION}_$platform
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

compile() { go build -trimpath -ldflags "-w -X main.version=$PACKAGE_VERSION" -o "$1/" ./cmd/edge ./cmd/origin; }

# Another platform links other libraries, so the licences change with the programs.
cross_compile() (
  export GOOS=$goos GOARCH=$goarch
  compile "$work/mirrornet/bin"
  "$here/licenses.sh" ./cmd/edge ./cmd/origin >"$work/mirrornet/share/doc/mirrornet/copyright"
)

write_tar() {
  "$(command -v gtar || echo tar)" -c -C "$work" --sort=name --owner=root:0 --group=root:0 \
    --mtime="@$SOURCE_DATE_EPOCH" mirrornet | gzip -n >"$work/$name.tar.gz"
}

write_deb() (
  go build -C "$here" -o "$work/nfpm" github.com/goreleaser/nfpm/v2/cmd/nfpm # go.mod in that folder pins it
  cd "$work/mirrornet"
  cp -R "$here/debian" .
  mv share/zsh/site-functions share/zsh/vendor-completions # Debian's zsh reads site-functions only in /usr/local
  "$work/nfpm" package --config "$here/nfpm.yaml" --target "$work/$name.deb" >/dev/null
)

compile "$work/native"
"$here/stage.sh" "$work/native" "$work/mirrornet"
[ "$(go env GOOS)/$(go env GOARCH)" = "$goos/$goarch" ] || cross_compile
[ "$goos" = linux ] || rm -r "$work"/mirrornet/{lib,etc} # the systemd services and their settings
[[ $formats != *tar* ]] || write_tar
[[ $formats != *deb* ]] || write_deb

rm -f "$dist"/mirrornet_*_"$platform".{deb,tar.gz} # so that a wildcard matches one version
mv "$work/$name".* "$dist"
(cd "$dist" && sha256sum mirrornet_* >SHA256SUMS)
ls "$DIST/$name".* "$DIST/SHA256SUMS"

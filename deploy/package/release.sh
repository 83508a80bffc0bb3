#!/bin/bash
# Runs one step of .github/workflows/release.yml, in a checkout of the release's tag.
#
#   release.sh build      writes the packages of all platforms and SHA256SUMS, in place of any older packages
#   release.sh check      verifies the files, and installs, runs and removes this machine's archive
#   release.sh publish    attaches the files to the release on GitHub, and publishes it
#
#   TAG    the release's tag, such as v0.7.0 or v0.7.0-rc1
#   DIST   the folder of the files (default: dist)
#
# The step "check" also runs on macOS, which has bash 3.2.
set -euo pipefail
cd "$(dirname "$0")/../.."

platforms=(linux-amd64 linux-arm64 macos-amd64 macos-arm64)
dist=${DIST:-dist}
version=$(tail -n 1 pkg/util/cli/releases.txt)
tag=v${version/\~/-}

# The names spell the version as the tag does. GitHub would replace a ~, and SHA256SUMS would then name no file.
name=mirrornet_${tag#v}

die() { echo "$*" >&2; exit 1; }

require_tagged_copy() {
  [[ $version != *~dev ]] ||
    die "pkg/util/cli/releases.txt ends in $version, which is no release; write ${version%~dev} or ${version%~dev}~rc1"
  [ "${TAG:-}" = "$tag" ] || die "TAG=${TAG:-}: write $tag, because pkg/util/cli/releases.txt ends in $version"

  [ "$(git rev-parse --quiet --verify "refs/tags/$tag^{commit}")" = "$(git rev-parse HEAD)" ] ||
    die "the tag $tag does not name this commit; create the tag as make module-copy says, and check it out"
  grep -q '^module [^/]*\.' go.mod ||
    die "the module path in go.mod names no host, so go install would fail; tag the commit of make module-copy"

  local changes
  changes=$(git status --short)
  [ -z "$changes" ] || die "these files differ from $tag; use a fresh clone:"$'\n'"$changes"
}

# package_names prints the names of all packages of the release.
package_names() {
  local platform
  for platform in "${platforms[@]}"; do
    [[ $platform != linux-* ]] || echo "${name}_$platform.deb"
    echo "${name}_$platform.tar.gz"
  done
}

checksums() (
  cd "$dist" && package_names | xargs shasum -a 256
)

verify_files() {
  checksums | diff "$dist/SHA256SUMS" - >&2 || die "$dist does not hold the files of $tag; run make release-build"
}

build() {
  local platform system
  for platform in "${platforms[@]}"; do
    echo "Building $version for $platform."
    system=${platform%-*}
    GOOS=${system/macos/darwin} GOARCH=${platform#*-} PACKAGE_VERSION=$version FORMATS='' DIST=$work/$platform \
      deploy/package/build.sh >/dev/null

    mv "$work/$platform"/*.tar.gz "$work/${name}_$platform.tar.gz"
    [ "$system" != linux ] || mv "$work/$platform"/*.deb "$work/${name}_$platform.deb"
  done

  mkdir -p "$dist"
  rm -f "$dist"/mirrornet_*.{deb,tar.gz}
  mv "$work/$name"_* "$dist"
  checksums | tee "$dist/SHA256SUMS"
}

check() {
  verify_files

  local platform program reported
  platform=$(uname -sm | sed 's/Linux /linux-/; s/Darwin /macos-/; s/x86_64/amd64/; s/aarch64/arm64/')
  tar -xf "$dist/${name}_$platform.tar.gz" -C "$work"

  export PREFIX=$work/prefix
  unset DESTDIR SYSCONFDIR
  "$work/mirrornet/install.sh"
  "$work/mirrornet/install.sh" # an upgrade takes other steps

  for program in edge origin; do
    reported=$("$PREFIX/bin/$program" version)
    [ "$reported" = "$program $version" ] || die "$program reports \"$reported\", want $version"
    echo "$reported runs on $platform."
  done
  "$work/mirrornet/install.sh" uninstall
}

# release_state prints "absent", "unfinished" or "finished". A finished release is public and has its checksums.
release_state() {
  local has_checksums='any(.assets[]; .name == "SHA256SUMS" and .state == "uploaded")'
  local state="if (.isDraft | not) and $has_checksums then \"finished\" else \"unfinished\" end"
  gh release view "$tag" --json isDraft,assets --jq "$state" 2>"$work/error" && return

  grep -q 'release not found' "$work/error" || die "gh release view $tag: $(cat "$work/error")"
  echo absent
}

release_notes() {
  local repository
  repository=$(gh repo view --json url --jq .url) || return

  echo "[Install]($repository/blob/$tag/docs/deploy.md#install) tells which file fits your machine." \
    "Before you upgrade, read [the steps to take]($repository/blob/$tag/docs/upgrade.md)."
}

publish() {
  verify_files

  local state notes file candidate=false
  [[ $version != *~* ]] || candidate=true

  state=$(release_state)
  case $state in
    finished) # a later Go builds other bytes, and users may have noted the checksums
      echo "$tag is already published, and keeps its files."
      return
      ;;
    absent)
      notes=$(release_notes)
      gh release create "$tag" --draft --verify-tag --title "mirrornet ${tag#v}" --notes "$notes"
      ;;
  esac

  for file in $(package_names) SHA256SUMS; do # the checksums come last, because they mark a finished release
    gh release upload "$tag" "$dist/$file" --clobber
  done
  gh release edit "$tag" --draft=false --prerelease=$candidate
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

require_tagged_copy
case ${1:-} in
  build) build ;;
  check) check ;;
  publish) publish ;;
  *) die "name a step: build, check or publish" ;;
esac

#!/bin/sh
# Prints the Debian version of the checkout in the current folder. A later commit has a higher version.
# The commit's time comes before the number of commits, because a shallow clone has too few commits.
set -eu
if ! commit=$(git rev-parse --short HEAD 2>/dev/null); then
  echo "This is not a git clone, so name the version: make package PACKAGE_VERSION=1.2.3" >&2
  exit 1
fi
tag=$(git describe --tags --match 'v[0-9]*' --abbrev=0 2>/dev/null || echo v0.0.0)
version=$(printf %s "${tag#v}" | tr -c 'A-Za-z0-9.+' '~') # 1.0.0~rc1 sorts before 1.0.0
if ! git describe --tags --match "$tag" --exact-match >/dev/null 2>&1; then
  time=$(TZ=UTC git log -1 --no-show-signature --format=%cd --date=format-local:%Y%m%d%H%M%S)
  version=$version+git$time.$(git rev-list --count HEAD).$commit
fi
git diff --quiet HEAD || version=$version+dirty
echo "$version"

#!/bin/sh
# Prints the version of the checkout in the current folder: the last line of pkg/util/cli/releases.txt. In a git clone, a
# version in development also names its commit, so that a later commit has a higher version. For Debian, 0.6.0~dev sorts
# before 0.6.0.
set -eu
version=$(tail -n 1 pkg/util/cli/releases.txt)

if [ -e .git ] && commit=$(git rev-parse --short HEAD 2>/dev/null); then
  case $version in
    *~dev)
      # The commit's time comes before the number of commits, because a shallow clone has too few commits.
      time=$(TZ=UTC git log -1 --no-show-signature --format=%cd --date=format-local:%Y%m%d%H%M%S)
      version=$version.$time.$(git rev-list --count HEAD).$commit
      ;;
  esac
  git diff --quiet HEAD || version=$version+dirty
fi

echo "$version"

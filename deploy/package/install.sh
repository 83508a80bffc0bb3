#!/bin/sh
# Installs the files beside this script. "install.sh uninstall" removes them. Both keep settings and data.
#
#   PREFIX      folder for bin, lib and share (default: /usr/local)
#   SYSCONFDIR  folder for settings (default: /etc if PREFIX is /usr or /usr/local, else PREFIX/etc)
#   DESTDIR     folder that stands for the root, for packagers
set -eu
umask 022
here=$(cd "$(dirname "$0")" && pwd)
destdir=${DESTDIR:-}
prefix=${PREFIX:-/usr/local}
prefix=${prefix%/}
case $prefix in
  /usr | /usr/local) settings=${SYSCONFDIR:-/etc} ;;
  *) settings=${SYSCONFDIR:-$prefix/etc} ;;
esac
target=$destdir$prefix
manifest=$target/share/mirrornet/installed-files

die() { echo "$*" >&2; exit 1; }

# put FILE DESTINATION replaces a file by renaming, which also works while it is being executed.
put() {
  mkdir -p "${2%/*}"
  case $1 in
    lib/systemd/*) sed "s|=/usr/bin/|=$prefix/bin/|; s|/etc/mirrornet|$settings/mirrornet|" "$here/$1" >"$2.new" ;;
    *) cp "$here/$1" "$2.new" ;;
  esac
  mv -f "$2.new" "$2"
}

remove_listed() { while read -r file; do rm -f "$target/$file"; done; }

# live succeeds if the running systemd reads the installed units.
live() {
  [ "$(id -u)" = 0 ] && [ -d /run/systemd/system ] && { [ "$target" = /usr ] || [ "$target" = /usr/local ]; }
}

install_files() {
  [ -f "$here/bin/edge" ] || die "$here has no bin/edge; in a clone, run make install"
  mkdir -p "${manifest%/*}" && [ -w "${manifest%/*}" ] ||
    die "$target cannot be written; use sudo, or write PREFIX=\$HOME/.local"

  (cd "$here" && find bin share -type f && { [ ! -d lib ] || find lib -type f; }) >"$manifest.new"
  [ ! -f "$manifest" ] || grep -vxFf "$manifest.new" "$manifest" | remove_listed # files of the previous version only
  mv -f "$manifest.new" "$manifest"
  while read -r file; do put "$file" "$target/$file"; done <"$manifest"
  echo "Installed edge and origin in $target/bin."

  if [ -z "$destdir" ] && ! "$target/bin/edge" version >/dev/null 2>&1; then
    echo "Warning: edge does not run on this machine ($(uname -sm))." \
      "$target/share/doc/mirrornet/docs/deploy.md tells which archive fits." >&2
  fi
  [ ! -d "$here/etc" ] || set_up_services # the archives for macOS have no services
}

set_up_services() {
  (cd "$here/etc" && find . -type f) | while read -r file; do
    [ -e "$destdir$settings/$file" ] || put "etc/$file" "$destdir$settings/$file"
  done
  echo "The settings are in $destdir$settings/mirrornet."

  if live; then
    systemd-sysusers "$prefix/lib/sysusers.d/mirrornet.conf"
    modprobe -b tcp_bbr 2>/dev/null || true # edge check tells if it is missing
    systemctl daemon-reload
    echo "Start them with: systemctl enable --now origin edge"
  fi
}

uninstall_files() {
  [ -f "$manifest" ] || die "mirrornet is not installed in $target; give the PREFIX and DESTDIR of the installation"
  if live; then systemctl disable --now edge.socket edge.service origin.socket origin.service; fi
  remove_listed <"$manifest"
  rm "$manifest"
  find "$target/share/mirrornet" "$target/share/doc/mirrornet" -type d -empty -delete
  if live; then systemctl daemon-reload; fi
  echo "Removed mirrornet from $target. Settings and data are kept."
}

for path in "PREFIX=$prefix/" "SYSCONFDIR=$settings/"; do
  case ${path#*=} in # the units contain both paths unquoted
    [!/]* | *[[:space:]\|\&\\%\$\"\']*) die "${path%/}: write an absolute path without spaces, quotes or | & \\ % \$" ;;
  esac
done
case ${1:-install} in
  install) install_files ;;
  uninstall) uninstall_files ;;
  *) sed -n '2,6s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac

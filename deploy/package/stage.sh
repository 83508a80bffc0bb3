#!/bin/sh
# stage.sh PROGRAMS FOLDER fills FOLDER with the files of the .deb, the tar archive and make install.
# PROGRAMS is a folder with edge and origin, built from this source for this machine.
set -eu
umask 022
here=$(cd "$(dirname "$0")" && pwd)
root=$here/../..
programs=$(cd "$1" && pwd)
mkdir -p "$2"
cd "$2"

mkdir -p bin lib/systemd/system lib/sysusers.d lib/modules-load.d share/mirrornet/examples share/doc/mirrornet \
  share/bash-completion/completions share/zsh/site-functions share/fish/vendor_completions.d
for program in edge origin; do
  cp "$programs/$program" bin
  "$programs/$program" man share/man/man1
  "$programs/$program" completion bash >share/bash-completion/completions/$program
  "$programs/$program" completion zsh >share/zsh/site-functions/_$program
  "$programs/$program" completion fish >share/fish/vendor_completions.d/$program.fish
done
gzip -9n share/man/man1/*.1

cp -R "$here/etc" "$here/install.sh" .
cp "$here"/systemd/*.service "$here"/systemd/*.socket lib/systemd/system
cp "$here/systemd/sysusers.conf" lib/sysusers.d/mirrornet.conf
cp "$here/systemd/modules-load.conf" lib/modules-load.d/mirrornet.conf
cp -R "$root/regions" share/mirrornet/examples
cp -R "$root/deploy/monitoring" share/mirrornet
find share/mirrornet -name '*test*' -prune -exec rm -r {} +
"$here/docs.sh" share/doc/mirrornet

# Debian keeps a file of this name even on systems that leave out all other documentation.
copyright=share/doc/mirrornet/copyright
if command -v go >/dev/null; then
  (cd "$root" && CGO_ENABLED=0 "$here/licenses.sh" ./cmd/edge ./cmd/origin) >$copyright
elif [ -s "$programs/copyright" ]; then # sudo make install, after make build
  cp "$programs/copyright" $copyright
else
  echo "$programs/copyright is missing; run make build as a user who has Go" >&2
  exit 1
fi

chmod -R u=rwX,go=rX . # the clone may have any umask

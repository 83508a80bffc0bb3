#!/bin/sh
# docs.sh FOLDER copies the manual to FOLDER, with the files that it links to. All keep their paths in the repository.
set -eu
mkdir -p "$1"
target=$(cd "$1" && pwd)
cd "$(dirname "$0")/../.."

# copy_page prints a page. The Go source is not installed, so links to it become plain text.
copy_page() {
  case $1 in
    pkg/*) source='[^)#][^)]*' ;;
    *) source='(\.\./)*(cmd|pkg)(/[^)]*)?' ;;
  esac

  sed -E -e 's,\]\(([^)]*(\.md|://)[^)]*)\),]KEEP(\1),g' \
    -e "s,\\[([^][]*)\\]\\($source\\),\\1,g" \
    -e 's,\]KEEP\(,](,g' "$1"
}

# The rest of deploy/compose is left out: it may hold an operator's keys, and it needs the source.
files=$(find README.md ARCHITECTURE.md CONTRIBUTING.md RELEASING.md SECURITY.md LICENSE docs regions \
  pkg/README.md pkg/PROTOCOL.md pkg/origin/ensembl/README.md pkg/genome/genomedb/README.md pkg/transport/fastpath/README.md pkg/protocol/region/README.md \
  pkg/test/kit/vepfault/README.md deploy/compose/README.md \
  deploy/kubernetes deploy/monitoring deploy/package/systemd \
  -type f ! -name '.*' ! -name '*_test.*' ! -name '*.key' ! -name '*.token')

echo "$files" | while read -r file; do
  copy=$target/$file
  [ -d "${copy%/*}" ] || mkdir -p "${copy%/*}"

  case $file in
    *.md) copy_page "$file" >"$copy" ;;
    *) cp "$file" "$copy" ;;
  esac
done

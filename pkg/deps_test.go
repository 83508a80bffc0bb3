// Package pkg_test checks which packages may import which.
package pkg_test

import (
	"go/build"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// policy lists what each package may import, in the manner of go/build/deps_test.go. Change a row when a better
// design needs it, never to make a build pass.
//
// Packages are named by their path below pkg/, commands by cmd/…. The standard library and test files are exempt.
// A row for "name/..." covers name and the packages below it that have no row, and lets them import each other.
// An indented line continues a row. Commands may import any package below pkg/.
const policy = `
collapse:
internal/logtest:
internal/rawio:
internal/spill:
internal/signature:
internal/sqlwatch:
internal/ttlmap:
internal/turns:
ratelimit:
spool:
sockets: github.com/coreos/go-systemd/v22 golang.org/x/net/http2
writefile:
textfile: golang.org/x/text
keyfile: textfile
rendezvous: github.com/cespare/xxhash/v2
vouch: internal/signature
observe: github.com/prometheus/client_golang
tracing: textfile go.opentelemetry.io/otel/attribute go.opentelemetry.io/otel/codes
	go.opentelemetry.io/otel/propagation go.opentelemetry.io/otel/trace
tracing/otlp: observe textfile tracing go.opentelemetry.io google.golang.org/protobuf
cli: observe github.com/spf13 golang.org/x/term
apispec:
snippet: apispec

geo:
geoip: geo github.com/oschwald/geoip2-golang/v2 github.com/oschwald/maxminddb-golang/v2
region: geo textfile writefile go.yaml.in/yaml/v4 github.com/fsnotify/fsnotify
announce: region
drain: writefile
gossip/internal/statements:
gossip: gossip/internal/statements region keyfile sockets github.com/hashicorp/memberlist github.com/hashicorp/serf
health: region rendezvous
h3: sockets github.com/quic-go/quic-go golang.org/x/net/ipv4 golang.org/x/sys/unix
proxied: github.com/pires/go-proxyproto
rtt: region
route: geo region
replay: route geo region textfile
acme: writefile github.com/caddyserver/certmagic github.com/mholt/acmez/v3
dns: sockets route region geo github.com/miekg/dns

purge: internal/signature writefile
rfc9111: github.com/dunglas/httpsfv
cachekey: apispec github.com/go-json-experiment/json
internal/elements: apispec respond store github.com/go-json-experiment/json
store/...: rendezvous writefile github.com/bradfitz/gomemcache github.com/maypok86/otter/v2 github.com/sony/gobreaker/v2
	github.com/klauspost/compress golang.org/x/sys
respond: rfc9111 store apispec github.com/klauspost/compress github.com/andybalholm/brotli
fetch: internal/rawio tracing vouch internal/signature
lane: internal/rawio internal/spill rfc9111
lane/h2: lane golang.org/x/net/http2 golang.org/x/net/http/httpguts
internal/fanout: store
internal/httpcache: purge tracing apispec collapse fetch internal/fanout internal/ttlmap respond rfc9111 store
	internal/spill internal/turns
upstream: tracing apispec cachekey fetch internal/httpcache internal/turns rfc9111 store respond
	internal/elements upstream/internal/...
upstream/internal/...: apispec internal/turns rfc9111 upstream/internal/...

status: apispec region
live: apispec region status
history: observe region writefile
admin: drain purge status textfile github.com/go-chi/chi/v5
dashboard/...: apispec geo history region snippet status
edge/internal/assemble: apispec cachekey fetch internal/elements internal/httpcache rfc9111 store
edge/internal/catalogue: apispec cachekey collapse internal/ttlmap fetch status writefile
edge/internal/topology: apispec fetch geo health observe region rendezvous route rtt status
edge/internal/warm: internal/signature store golang.org/x/time
edge: edge/internal/... apispec cachekey fetch geo health internal/fanout internal/httpcache internal/ttlmap lane
	internal/spill internal/turns ratelimit golang.org/x/sync
	purge internal/elements observe region respond rfc9111 route rtt status store tracing vouch github.com/go-chi/chi/v5

genome:
cigar:
hgvs:
linkage:
phylo:
spdi:
effect: genome hgvs
internal/edit: effect genome
genomedb/...: cigar collapse genome effect linkage phylo textfile writefile github.com/biogo/hts go.yaml.in/yaml/v4
	modernc.org/sqlite github.com/go-sql-driver/mysql github.com/go-json-experiment/json github.com/klauspost/compress
	internal/edit internal/sqlwatch
ensembl/...: apispec genome effect hgvs linkage phylo spdi genomedb/... internal/edit
origin/internal/render: apispec ensembl github.com/go-json-experiment/json
origin/internal/examples: apispec genomedb genomedb/assembly genomedb/variation
origin/internal/coverage: apispec ensembl ensembl/batch genomedb
origin/internal/describe: apispec ensembl origin/internal/render snippet go.yaml.in/yaml/v4
origin: origin/internal/... admin apispec ensembl genomedb genomedb/annotation/cached genomedb/refset genomedb/vcf
	internal/elements internal/turns ensembl/batch genomedb/fingerprint
	observe ratelimit sockets spool textfile tracing vouch respond store github.com/go-chi/chi/v5 golang.org/x/sync

cmd/internal/duration: github.com/spf13
cmd/edge/internal/adminapi:
cmd/edge/internal/edgetest:
cmd/edge/internal/geoupdate:
cmd/edge/internal/invite: cmd/edge/internal/pemkey golang.org/x/net/netutil
cmd/edge/internal/livecheck: cmd/edge/internal/adminapi github.com/miekg/dns github.com/quic-go/quic-go
cmd/edge/internal/settings: cmd/edge/internal/adminapi cmd/edge/internal/geoupdate cmd/edge/internal/revision
	cmd/internal/duration github.com/spf13 go.yaml.in/yaml/v4
cmd/edge/internal/pemkey:
cmd/edge/internal/revision: cmd/edge/internal/pemkey
cmd/edge/internal/roster:
cmd/edge/internal/stall: golang.org/x/sys
cmd/edge/internal/node: cmd/edge/internal/adminapi cmd/edge/internal/geoupdate cmd/edge/internal/invite
	cmd/edge/internal/revision cmd/edge/internal/roster cmd/edge/internal/settings cmd/edge/internal/stall
	golang.org/x/sync
cmd/edge/internal/ctl: cmd/edge/internal/adminapi cmd/edge/internal/invite cmd/edge/internal/livecheck
	cmd/edge/internal/revision cmd/edge/internal/settings github.com/aymanbagabas/go-udiff github.com/spf13
	golang.org/x/net/publicsuffix
cmd/edge: cmd/edge/internal/... github.com/spf13
cmd/origin/internal/bgzf: github.com/klauspost/compress
cmd/origin/internal/memlimit: genomedb/memory
cmd/origin/internal/organisms:
cmd/origin/internal/prefetch:
cmd/origin/internal/replica: aead.dev/minisign github.com/klauspost/compress golang.org/x/sync golang.org/x/sys
	golang.org/x/time
cmd/origin: cmd/internal/duration cmd/origin/internal/... github.com/spf13 golang.org/x/sync

ensembl/goldentest: apispec ensembl genomedb/... origin
demo/...: apispec region status github.com/maxmind/mmdbwriter
bench: genomedb/mariadbtest genomedb/load/loadbench bench/selfsigned github.com/klauspost/compress
	github.com/andybalholm/brotli github.com/maxmind/mmdbwriter github.com/quic-go/quic-go
bench/selfsigned:
bench/genome: bench/internal/generated github.com/biogo/hts/bgzf
bench/internal/dumps: genomedb/load/dump
bench/internal/genemodel:
bench/internal/generated:
bench/release/...: bench/internal/dumps bench/internal/genemodel effect genome genomedb/mariadbtest genomedb/tabix
	genomedb/folder golang.org/x/sync golang.org/x/sys
bench/mirror: bench/internal/generated mirrortest/standin
bench/pull: bench/internal/generated genomedb/folder
bench/warm:
bench/isolation: bench/selfsigned github.com/quic-go/quic-go
bench/vep: bench/internal/genemodel apispec effect ensembl ensembl/vep genome genomedb genomedb/sample
conformance: bench/selfsigned
mirrortest/...:
mirrortest/collector: go.opentelemetry.io/collector
mirrortest/internal/editedsample: genomedb/sample
mirrortest/stableids: genomedb
mirrortest/mysql8: vitess.io/vitess
`

// sharedLibraries may appear in several rows. Every other library belongs to one row.
var sharedLibraries = []string{"github.com/go-chi/chi/v5", "go.yaml.in/yaml/v4", "github.com/klauspost/compress",
	"github.com/andybalholm/brotli", "golang.org/x/time",
	"github.com/maxmind/mmdbwriter", "github.com/quic-go/quic-go", // the benchmark's database and HTTP/3 client
	"golang.org/x/net/http2", "golang.org/x/net/http/httpguts",
	"golang.org/x/sys", "github.com/miekg/dns",
	"github.com/spf13", "golang.org/x/sync", "github.com/go-json-experiment/json"}

func parsePolicy() map[string][]string {
	rows := map[string][]string{}
	for line := range strings.Lines(strings.ReplaceAll(policy, "\n\t", " ")) {
		if name, list, ok := strings.Cut(line, ":"); ok {
			rows[name] = strings.Fields(list)
		}
	}
	return rows
}

func isLibrary(path string) bool {
	first, _, _ := strings.Cut(path, "/")
	return strings.Contains(first, ".")
}

// matches reports whether a name of the policy covers a package.
func matches(pattern, path string) bool {
	root, family := strings.CutSuffix(pattern, "/...")
	return path == root || (family || isLibrary(root)) && strings.HasPrefix(path, root+"/")
}

// rowOf returns the name of the most specific row that covers a package, or "".
func rowOf(rows map[string][]string, path string) (row string) {
	if _, ok := rows[path]; ok {
		return path
	}
	for name := range rows {
		if matches(name, path) && len(name) > len(row) {
			row = name
		}
	}
	return row
}

// imports returns each package's imports, without the standard library.
func imports(t *testing.T) map[string][]string {
	all := map[string][]string{}
	visit := func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return err
		}
		if d.Name() == "testdata" || d.Name() == "node_modules" {
			return filepath.SkipDir
		}
		p, _ := build.ImportDir(dir, 0)
		if len(p.GoFiles) == 0 {
			return nil
		}
		name := strings.TrimPrefix(filepath.ToSlash(dir), "../")
		all[name] = nil
		for _, path := range p.Imports {
			if local, ours := strings.CutPrefix(path, "mirrornet/"); ours || isLibrary(path) {
				all[name] = append(all[name], strings.TrimPrefix(local, "pkg/"))
			}
		}
		return nil
	}
	for _, root := range []string{".", "../cmd"} {
		if err := filepath.WalkDir(root, visit); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

func TestImportsMatchPolicy(t *testing.T) {
	rows := parsePolicy()
	used := map[string]map[string]bool{}
	for name, paths := range imports(t) {
		row := rowOf(rows, name)
		if row == "" {
			t.Errorf("package %s has no row in the policy; it imports %s", name, strings.Join(paths, " "))
			continue
		}
		if used[row] == nil {
			used[row] = map[string]bool{}
		}
		for _, path := range paths {
			i := slices.IndexFunc(rows[row], func(pattern string) bool { return matches(pattern, path) })
			switch {
			case i >= 0:
				used[row][rows[row][i]] = true
			case matches(row, path):
			case matches("cmd/...", name) && !matches("cmd/...", path) && !isLibrary(path):
			default:
				t.Errorf("package %s may not import %s", name, path)
			}
		}
	}
	for row, patterns := range rows {
		if used[row] == nil {
			t.Errorf("row %s covers no package; remove it", row)
		}
		for _, pattern := range patterns {
			if !used[row][pattern] {
				t.Errorf("row %s allows %s, which is not imported; remove it", row, pattern)
			}
		}
	}
}

func TestEachLibraryBelongsToOneRow(t *testing.T) {
	owner := map[string]string{}
	for row, patterns := range parsePolicy() {
		for _, library := range patterns {
			if !isLibrary(library) || slices.Contains(sharedLibraries, library) {
				continue
			}
			if other, ok := owner[library]; ok {
				t.Errorf("both %s and %s import %s", other, row, library)
			}
			owner[library] = row
		}
	}
}

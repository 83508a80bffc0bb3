// Package sourcetree_test checks the source tree: its imports, its style, its documents and the map of the code.
package sourcetree_test

import (
	"go/build"
	"io/fs"
	"maps"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

// layers divides the packages below genomedb and ensembl, lowest layer first. The most specific name counts, so a new
// package is a reader or a module unless it is listed. A package with a row of its own in the policy is in no layer.
const layers = `
FORMATS: genomedb/bgzip genomedb/fasta genomedb/tabix genomedb/vepcache/storable
	genomedb/internal/coreschema genomedb/internal/variationschema genomedb/internal/loadlog
	genomedb/internal/chainschema genomedb/internal/idindex genomedb/internal/linked genomedb/internal/packeddna
	genomedb/internal/sharing genomedb/internal/nodelock
	genomedb/internal/copies genomedb/internal/homologystore genomedb/load/btree genomedb/load/dump
	genomedb/load/internal/fastatext genomedb/load/internal/gff genomedb/load/internal/xreftable
DATABASE: genomedb genomedb/dbserver genomedb/fingerprint genomedb/folder genomedb/internal/sqlitepool
READERS: genomedb/...
LOADER: genomedb/load/...
HELPERS: ensembl ensembl/batch ensembl/internal/...
VEP: ensembl/vep/internal/variant ensembl/vep/internal/result ensembl/vep/internal/source
	ensembl/vep/internal/plugin ensembl/vep/internal/varfile
MODULES: ensembl/...
`

// policy lists what each package may import, in the manner of go/build/deps_test.go. Change a row when a better
// design needs it, never to make a build pass.
//
// Packages are named by their path below pkg/, commands by cmd/…. The standard library and test files are exempt.
// A row for "name/..." covers name and the packages below it that have no row, and lets them import each other.
// An indented line continues a row. Commands may import any package below pkg/, and every package may import words.
//
// A name in capitals is a layer. Its packages may import each other only if its row names the layer itself. Otherwise
// each may import only its own internal folder, so no module imports another. The exception is ensembl/vep, whose
// Predictor gives consequences to the others. Its stages count as modules, and VEP holds what they share.
const policy = `
words:
collapse: internal/cache/flights
internal/cache/flights: redact
internal/limit/ahead: redact
internal/transport/author: apispec
internal/collection/boolean:
internal/limit/budget: internal/limit/spill internal/limit/turns
internal/genomics/coregroup: internal/collection/lists
internal/genomics/columntitles:
internal/genomics/knownspecies:
internal/collection/lists:
internal/testkit/badday: apispec
internal/testkit/edgetest: apispec cachekey drain edge fetch geo health internal/cache/elements internal/cache/parts
	internal/testkit/rig internal/transport/packed lane mirrortest/standin purge region rendezvous store upstream
internal/testkit/logtest:
internal/testkit/madetable:
internal/testkit/madevariants:
internal/transport/madeup:
internal/genomics/martquery: apispec textfile github.com/klauspost/compress
internal/transport/noproxy: apispec
internal/transport/packed: github.com/klauspost/compress
internal/cache/parts: internal/limit/wake
internal/transport/htslib: internal/collection/ttlmap internal/limit/wake
internal/transport/ranges: internal/limit/wake golang.org/x/sync
internal/transport/rawio:
internal/genomics/refseq:
internal/transport/refusal:
internal/limit/spill: internal/limit/wake redact
internal/testkit/pools:
internal/testkit/race:
internal/testkit/rig: apispec edge fetch geo health internal/testkit/logtest internal/testkit/simnet
	internal/testkit/badday internal/testkit/testconn lane observe region sockets status store upstream
internal/testkit/sharedtest:
internal/testkit/simnet:
internal/page/shellquote:
advice: internal/page/shellquote
internal/transport/signature:
internal/transport/siteproxy: internal/limit/wake golang.org/x/net/http/httpproxy redact
internal/genomics/sqlwatch:
internal/testkit/testconn:
internal/testkit/testproc: internal/testkit/logtest golang.org/x/sys
internal/page/tried: apispec
internal/page/docpages: apispec
internal/page/offer: apispec
internal/page/frame:
internal/collection/ttlmap:
internal/limit/turns:
internal/transport/tcptune:
internal/genomics/typedcase:
internal/transport/urlpath:
internal/genomics/vcffreq:
internal/testkit/vepfault:
internal/limit/wake:
ratelimit: internal/limit/turns
redact:
spool:
sockets: internal/transport/tcptune internal/limit/turns github.com/coreos/go-systemd/v22 golang.org/x/net/http2
	golang.org/x/sys
writefile:
internal/genomics/idtitles:
textfile: internal/genomics/idtitles golang.org/x/text
keyfile: textfile
rendezvous: github.com/cespare/xxhash/v2
vouch: internal/transport/signature keyfile
observe: redact github.com/prometheus/client_golang golang.org/x/sys internal/limit/wake
tracing: textfile go.opentelemetry.io/otel/attribute go.opentelemetry.io/otel/codes
	go.opentelemetry.io/otel/propagation go.opentelemetry.io/otel/trace
tracing/otlp: observe textfile tracing go.opentelemetry.io google.golang.org/protobuf
cli: observe redact github.com/spf13 golang.org/x/term
apispec:
snippet: apispec

geo:
geoip: geo github.com/oschwald/geoip2-golang/v2 github.com/oschwald/maxminddb-golang/v2
region: redact geo textfile writefile go.yaml.in/yaml/v4 github.com/fsnotify/fsnotify
announce: region internal/limit/wake
drain: writefile internal/limit/turns internal/limit/wake
gossip/internal/statements:
gossip: gossip/internal/statements region sockets github.com/hashicorp/memberlist github.com/hashicorp/serf
	internal/limit/wake
health: apispec status internal/transport/author region rendezvous internal/transport/siteproxy internal/limit/wake
	redact
h3: sockets github.com/quic-go/quic-go golang.org/x/net/ipv4 golang.org/x/sys/unix internal/limit/wake
proxied: github.com/pires/go-proxyproto
rtt: region
route: geo region internal/collection/boolean
internal/transport/reach: route
replay: route geo region textfile internal/transport/reach
acme: writefile github.com/caddyserver/certmagic github.com/mholt/acmez/v3 internal/limit/wake
dns: sockets route region geo internal/transport/reach github.com/miekg/dns

purge: internal/transport/signature writefile internal/limit/wake
rfc9111: github.com/dunglas/httpsfv
internal/genomics/iditem: textfile
internal/genomics/idlist: apispec textfile internal/genomics/iditem internal/genomics/idtitles
cachekey: apispec internal/genomics/idlist github.com/go-json-experiment/json
internal/cache/elements: apispec respond store github.com/go-json-experiment/json
store/...: rendezvous writefile internal/limit/budget internal/transport/packed internal/transport/rawio
	github.com/bradfitz/gomemcache github.com/maypok86/otter/v2 github.com/sony/gobreaker/v2
	github.com/klauspost/compress golang.org/x/sys internal/limit/turns internal/limit/wake
store/storetest: store internal/testkit/testproc
respond: rfc9111 store apispec internal/transport/packed github.com/klauspost/compress
link: internal/transport/signature
fetch: internal/transport/author internal/transport/rawio tracing vouch internal/transport/signature
	internal/transport/siteproxy internal/collection/ttlmap link
lane: internal/limit/budget internal/transport/htslib internal/transport/rawio internal/limit/spill
	internal/limit/turns lane/internal/http1 rfc9111 internal/transport/tcptune
lane/internal/http1: internal/transport/tcptune golang.org/x/net/http/httpguts
lane/h2: lane internal/transport/tcptune golang.org/x/net/http2 golang.org/x/net/http/httpguts
internal/cache/fanout: internal/limit/budget store
internal/cache/httpcache: internal/transport/author purge tracing apispec fetch internal/cache/fanout
	internal/cache/flights internal/collection/ttlmap respond rfc9111 store internal/limit/budget
	internal/transport/packed internal/cache/parts internal/transport/htslib internal/limit/spill internal/limit/turns
	internal/limit/wake redact
internal/cache/gather: internal/cache/flights fetch apispec cachekey internal/limit/budget internal/cache/elements
	internal/cache/httpcache rfc9111 store
upstream: advice textfile tracing apispec cachekey fetch internal/cache/httpcache internal/limit/turns rfc9111 store respond
	internal/limit/budget internal/cache/elements internal/cache/fanout internal/cache/flights internal/cache/gather
	internal/transport/packed internal/transport/urlpath internal/transport/author upstream/internal/...
	golang.org/x/sys internal/limit/wake redact
upstream/internal/ensembltest: apispec internal/testkit/sharedtest
upstream/internal/...: internal/transport/author apispec internal/cache/elements internal/limit/turns rfc9111
	upstream/internal/...

status: apispec internal/transport/author region
live: apispec region status internal/limit/wake
history: observe region writefile internal/limit/wake
admin: drain purge redact status textfile github.com/go-chi/chi/v5
dashboard/...: apispec geo history internal/transport/madeup internal/page/tried region snippet status textfile
	internal/genomics/idtitles internal/genomics/columntitles
	internal/page/docpages internal/page/frame internal/page/offer github.com/dustin/go-humanize
edge/internal/assemble: edge/internal/leader apispec fetch internal/cache/elements internal/cache/gather
	internal/cache/httpcache internal/transport/packed store
edge/internal/costs: internal/limit/turns
edge/internal/filesite: internal/limit/budget internal/transport/ranges internal/transport/refusal
	internal/collection/ttlmap internal/limit/wake rfc9111 internal/cache/httpcache internal/transport/siteproxy
edge/internal/leader: internal/page/offer apispec cachekey collapse internal/collection/ttlmap fetch status
	writefile internal/limit/wake internal/transport/author internal/transport/packed respond
edge/internal/miss: edge/internal/assemble edge/internal/leader edge/internal/topology apispec fetch
	internal/cache/elements internal/cache/gather internal/cache/httpcache internal/collection/ttlmap
	internal/limit/turns observe purge internal/limit/budget rfc9111 tracing internal/limit/wake
edge/internal/outage: status
edge/internal/tests/...:
edge/internal/topology: apispec fetch geo health observe region rendezvous route rtt status internal/transport/reach
	internal/transport/author internal/transport/siteproxy internal/collection/ttlmap
edge/internal/unlocated: geo region
edge/internal/warm: internal/transport/signature store golang.org/x/time
edge: edge/internal/... apispec cachekey fetch geo health internal/cache/fanout internal/cache/httpcache
	internal/collection/ttlmap lane internal/transport/author internal/limit/budget internal/genomics/martquery
	internal/transport/packed internal/limit/spill internal/limit/turns internal/transport/urlpath ratelimit purge
	internal/cache/elements observe region respond rfc9111 route rtt status store tracing vouch github.com/go-chi/chi/v5
	internal/cache/gather internal/cache/parts internal/transport/htslib internal/transport/noproxy internal/limit/wake
	drain internal/transport/siteproxy redact link

genome:
cigar:
hgvs:
linkage:
phylo:
spdi:
effect: genome hgvs
internal/genomics/edit: effect genome

genomedb/memory: collapse
FORMATS: FORMATS advice effect textfile writefile github.com/biogo/hts modernc.org/sqlite golang.org/x/sys
	github.com/klauspost/compress
DATABASE: DATABASE FORMATS internal/genomics/coregroup advice genomedb/memory internal/genomics/sqlwatch writefile
	modernc.org/sqlite github.com/go-sql-driver/mysql github.com/go-json-experiment/json
READERS: READERS FORMATS internal/genomics/coregroup advice genomedb genomedb/memory cigar effect genome linkage
	phylo textfile internal/collection/boolean internal/genomics/edit internal/genomics/iditem
	internal/genomics/knownspecies internal/collection/lists internal/genomics/refseq internal/genomics/typedcase
	internal/genomics/vcffreq github.com/go-json-experiment/json github.com/klauspost/compress go.yaml.in/yaml/v4
	internal/limit/ahead
LOADER: LOADER READERS DATABASE FORMATS internal/genomics/coregroup advice genome redact textfile
	github.com/biogo/hts github.com/klauspost/compress internal/collection/lists internal/genomics/refseq
	internal/genomics/vcffreq internal/transport/ranges rfc9111 modernc.org/sqlite golang.org/x/sync
	internal/genomics/knownspecies internal/transport/refusal
internal/genomics/datakind: advice internal/genomics/coregroup ensembl genomedb genomedb/assembly genomedb/genetable
	internal/genomics/knownspecies genomedb/annotation genomedb/annotation/database
HELPERS: advice internal/genomics/datakind internal/collection/lists HELPERS READERS genomedb apispec hgvs phylo spdi
	textfile internal/page/docpages
VEP: internal/genomics/datakind VEP HELPERS READERS genomedb effect genome spdi internal/genomics/refseq
	internal/genomics/vcffreq
MODULES: VEP HELPERS READERS internal/genomics/coregroup internal/genomics/datakind advice genomedb genomedb/memory
	ensembl/vep apispec effect genome hgvs linkage phylo spdi textfile internal/collection/boolean
	internal/genomics/edit internal/genomics/iditem internal/genomics/idlist internal/collection/lists
	internal/genomics/martquery internal/genomics/refseq internal/genomics/typedcase internal/genomics/vcffreq
	internal/genomics/knownspecies internal/genomics/columntitles redact
ensembl/all: MODULES ensembl genomedb/scores
genomedb/sample: LOADER READERS FORMATS genomedb cigar effect genome phylo internal/collection/boolean

origin/internal/render: internal/page/frame advice apispec ensembl github.com/go-json-experiment/json
origin/internal/examples: apispec genomedb genomedb/assembly genomedb/variation
origin/internal/coverage: advice apispec ensembl ensembl/batch genomedb
	internal/genomics/coregroup internal/genomics/datakind internal/genomics/knownspecies
	internal/collection/lists
origin/internal/describe: apispec ensembl internal/page/tried origin/internal/render snippet go.yaml.in/yaml/v4
	internal/page/docpages internal/page/frame internal/page/offer internal/page/shellquote
origin: origin/internal/... admin apispec ensembl genomedb genomedb/annotation/cached genomedb/refset genomedb/vcf
	advice ensembl/batch internal/genomics/datakind internal/page/frame internal/genomics/idlist
	internal/collection/lists
	internal/limit/ahead internal/limit/budget internal/cache/elements internal/limit/spill internal/limit/turns
	internal/transport/urlpath internal/page/docpages genomedb/fingerprint internal/genomics/martquery
	internal/transport/noproxy fetch lane link observe ratelimit sockets spool textfile tracing vouch respond store
	github.com/go-chi/chi/v5 golang.org/x/sync redact

cmd/internal/duration: github.com/spf13
cmd/internal/bytesize:
cmd/internal/published: aead.dev/minisign
cmd/edge/internal/adminapi:
cmd/edge/internal/admintoken: cmd/edge/internal/adminapi
cmd/edge/internal/edgetest: golang.org/x/sys
cmd/edge/internal/geoupdate:
cmd/edge/internal/gossipkeys:
cmd/edge/internal/invite: cmd/edge/internal/pemkey golang.org/x/net/netutil
cmd/edge/internal/livecheck: cmd/edge/internal/adminapi github.com/miekg/dns github.com/quic-go/quic-go
	cmd/edge/internal/originfault cmd/internal/bytesize
cmd/edge/internal/originfault:
cmd/edge/internal/settings: cmd/edge/internal/adminapi cmd/edge/internal/geoupdate cmd/edge/internal/revision
	cmd/edge/internal/admintoken cmd/internal/duration cmd/internal/bytesize github.com/spf13 go.yaml.in/yaml/v4
cmd/edge/internal/pemkey:
cmd/edge/internal/revision: cmd/edge/internal/pemkey
cmd/edge/internal/roster:
cmd/edge/internal/stall: golang.org/x/sys
cmd/edge/internal/node: cmd/edge/internal/adminapi cmd/edge/internal/geoupdate cmd/edge/internal/invite
	cmd/edge/internal/revision cmd/edge/internal/roster cmd/edge/internal/settings cmd/edge/internal/stall
	cmd/edge/internal/admintoken
	cmd/edge/internal/gossipkeys cmd/edge/internal/originfault cmd/internal/bytesize golang.org/x/sync
cmd/edge/internal/ctl: cmd/edge/internal/adminapi cmd/edge/internal/invite cmd/edge/internal/livecheck
	cmd/edge/internal/revision cmd/edge/internal/settings github.com/aymanbagabas/go-udiff github.com/spf13
	cmd/edge/internal/admintoken cmd/edge/internal/gossipkeys cmd/internal/flaggroup golang.org/x/net/publicsuffix
	aead.dev/minisign cmd/internal/bytesize cmd/internal/published cmd/edge/internal/originfault
cmd/edge: cmd/edge/internal/... cmd/internal/flaggroup github.com/spf13
cmd/origin/internal/bgzf: github.com/klauspost/compress
cmd/internal/flaggroup: github.com/spf13
cmd/internal/commandtest: github.com/spf13/cobra
cmd/origin/internal/memlimit: genomedb/memory cmd/origin/internal/flagvalue github.com/spf13
cmd/origin/internal/mirror:
cmd/origin/internal/organisms:
cmd/origin/internal/prefetch:
cmd/origin/internal/vepflags: github.com/spf13
cmd/origin/internal/replica: aead.dev/minisign github.com/klauspost/compress golang.org/x/sync golang.org/x/sys
	golang.org/x/time cmd/internal/bytesize cmd/internal/published cmd/origin/internal/flagvalue github.com/spf13
cmd/origin/internal/display: cmd/internal/bytesize
cmd/origin/internal/flagvalue: cmd/internal/bytesize github.com/spf13
cmd/origin/internal/source: cmd/internal/duration cmd/origin/internal/flagvalue cmd/origin/internal/memlimit
	cmd/origin/internal/download cmd/origin/internal/mirror cmd/origin/internal/replica github.com/spf13
	golang.org/x/sync
cmd/origin/internal/serve: cmd/internal/duration cmd/origin/internal/memlimit cmd/origin/internal/source
	cmd/origin/internal/download cmd/internal/flaggroup github.com/spf13 golang.org/x/sync
cmd/origin/internal/hostroute: github.com/klauspost/compress
cmd/origin/internal/proxy: golang.org/x/net/proxy
cmd/origin/internal/runcmd: cmd/internal/flaggroup cmd/origin/internal/hostroute cmd/origin/internal/proxy
	cmd/origin/internal/serve github.com/spf13 cmd/origin/internal/display cmd/origin/internal/download
	cmd/origin/internal/source cmd/internal/bytesize
cmd/origin/internal/download: cmd/origin/internal/display cmd/origin/internal/memlimit
cmd/origin/internal/annotate: cmd/internal/flaggroup github.com/xuri/excelize/v2
	cmd/origin/internal/bgzf cmd/origin/internal/display cmd/origin/internal/flagvalue
	cmd/origin/internal/memlimit cmd/origin/internal/source cmd/origin/internal/vepflags github.com/spf13
cmd/origin/internal/loadcmd: cmd/origin/internal/display cmd/origin/internal/flagvalue cmd/origin/internal/memlimit
	cmd/origin/internal/download cmd/origin/internal/organisms cmd/internal/flaggroup github.com/spf13
cmd/origin/internal/data: cmd/origin/internal/display cmd/origin/internal/flagvalue cmd/origin/internal/loadcmd
	cmd/origin/internal/download cmd/origin/internal/replica github.com/spf13
cmd/origin/internal/prefetchcmd: cmd/origin/internal/display cmd/origin/internal/mirror cmd/origin/internal/prefetch
	cmd/origin/internal/source github.com/spf13
cmd/origin/internal/checklive: cmd/origin/internal/organisms cmd/origin/internal/download
cmd/origin: cmd/internal/flaggroup cmd/origin/internal/... github.com/spf13

genomedb/load/loadbench: LOADER genomedb/mariadbtest
genomedb/mariadbtest: internal/testkit/testproc genomedb/load/dump github.com/go-sql-driver/mysql
genomedb/tabix/tabixtest: genomedb/tabix
ensembl/goldentest: apispec ensembl genomedb/... internal/testkit/sharedtest internal/testkit/vepfault origin
	internal/testkit/fixture
internal/testkit/fixture: genomedb genomedb/folder genomedb/load genomedb/sample internal/testkit/sharedtest
	genomedb/mariadbtest
demo/...: apispec region status internal/transport/madeup internal/limit/wake internal/page/shellquote
	github.com/maxmind/mmdbwriter internal/page/frame
bench: genomedb/mariadbtest genomedb/load/loadbench bench/selfsigned github.com/klauspost/compress
	github.com/maxmind/mmdbwriter github.com/quic-go/quic-go bench/internal/harness internal/testkit/testproc
bench/selfsigned:
bench/genome: bench/internal/generated github.com/biogo/hts/bgzf bench/internal/harness internal/testkit/testproc
bench/internal/dumps: genomedb/load/dump genomedb/load/site github.com/klauspost/compress
bench/internal/genemodel:
bench/internal/generated: bench/internal/harness
bench/internal/harness:
bench/release/...: bench/internal/dumps bench/internal/genemodel effect genome genomedb/mariadbtest genomedb/tabix
	genomedb/folder golang.org/x/sync golang.org/x/sys golang.org/x/time bench/internal/harness
	internal/testkit/testproc
bench/mirror: bench/internal/generated mirrortest/standin bench/internal/harness internal/testkit/testproc
bench/dense: bench/internal/genemodel bench/internal/harness internal/testkit/testproc
bench/idle: bench/internal/harness internal/testkit/testproc
bench/proxy: bench/internal/generated bench/internal/harness internal/testkit/testproc
bench/vep: bench/internal/genemodel apispec effect ensembl ensembl/vep genome genomedb genomedb/sample
	bench/internal/harness internal/testkit/testproc
conformance: bench/selfsigned internal/testkit/testproc
mirrortest/...: internal/testkit/badday internal/testkit/logtest internal/testkit/sharedtest internal/testkit/testproc
mirrortest/collector: go.opentelemetry.io/collector
mirrortest/internal/editedsample: genomedb/sample internal/testkit/fixture
mirrortest/stableids: genomedb
mirrortest/mysql8: vitess.io/vitess
`

// sharedLibraries may appear in several rows. Every other library belongs to one row.
var sharedLibraries = []string{"github.com/go-chi/chi/v5", "go.yaml.in/yaml/v4", "github.com/klauspost/compress",
	"golang.org/x/time", "aead.dev/minisign",
	"github.com/maxmind/mmdbwriter", "github.com/quic-go/quic-go", // the benchmark's database and HTTP/3 client
	"golang.org/x/net/http2", "golang.org/x/net/http/httpguts",
	"golang.org/x/sys", "github.com/miekg/dns",
	"github.com/biogo/hts", "github.com/go-sql-driver/mysql", "modernc.org/sqlite",
	"github.com/spf13", "golang.org/x/sync", "github.com/go-json-experiment/json"}

var (
	rows         = parse(policy)
	layerMembers = parse(layers)
)

// parse reads lines of the form "name: word word".
func parse(text string) map[string][]string {
	lists := map[string][]string{}
	for line := range strings.Lines(strings.ReplaceAll(text, "\n\t", " ")) {
		name, words, ok := strings.Cut(line, ":")
		if ok {
			lists[name] = strings.Fields(words)
		}
	}
	return lists
}

func isLibrary(path string) bool {
	first, _, _ := strings.Cut(path, "/")
	return strings.Contains(first, ".")
}

// matches reports whether a name of the policy covers a package.
func matches(pattern, path string) bool {
	root, family := strings.CutSuffix(pattern, "/...")
	coversBelow := family || isLibrary(root)

	return path == root || (coversBelow && strings.HasPrefix(path, root+"/"))
}

// rowOf returns the name of the most specific row that covers a package, or "".
func rowOf(path string) (row string) {
	longest := ""

	for name := range rows {
		for _, pattern := range append([]string{name}, layerMembers[name]...) {
			if pattern == path {
				return name
			}
			if matches(pattern, path) && len(pattern) > len(longest) {
				row, longest = name, pattern
			}
		}
	}
	return row
}

// allows reports whether a package may import another, and by which word of its row. The word is "" if the import
// needs none.
func allows(importer, imported string) (word string, ok bool) {
	row, importedRow := rowOf(importer), rowOf(imported)

	for _, word := range rows[row] {
		namesLayer := word == importedRow && layerMembers[word] != nil
		if namesLayer || matches(word, imported) {
			return word, true
		}
	}

	sameFamily := matches(row, imported)
	ownInternal := row == importedRow && strings.HasPrefix(imported, importer+"/internal/")
	commandUsesPkg := matches("cmd/...", importer) && !matches("cmd/...", imported) && !isLibrary(imported)

	return "", sameFamily || ownInternal || commandUsesPkg || imported == "words"
}

// imports returns each package's imports, without the standard library.
func imports(t *testing.T) map[string][]string {
	program, _ := debug.ReadBuildInfo() // the tagged copy of a release has another module path than main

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
		name := strings.TrimPrefix(strings.TrimPrefix(filepath.ToSlash(dir), repository+"/"), "pkg/")
		all[name] = nil
		for _, path := range p.Imports {
			if local, ours := strings.CutPrefix(path, program.Main.Path+"/"); ours || isLibrary(path) {
				all[name] = append(all[name], strings.TrimPrefix(local, "pkg/"))
			}
		}
		return nil
	}
	for _, root := range []string{repository + "/pkg", repository + "/cmd"} {
		if err := filepath.WalkDir(root, visit); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

func TestImportsMatchPolicy(t *testing.T) {
	packages := imports(t)
	used := map[string]map[string]bool{} // by row and word

	for name, paths := range packages {
		row := rowOf(name)
		if row == "" {
			t.Errorf("package %s has no row in the policy; it imports %s", name, strings.Join(paths, " "))
			continue
		}
		if used[row] == nil {
			used[row] = map[string]bool{}
		}

		for _, path := range paths {
			word, ok := allows(name, path)
			if !ok {
				t.Errorf("package %s may not import %s: see the row %s of the policy", name, path, row)
			}
			used[row][word] = true
		}
	}

	for row, words := range rows {
		if used[row] == nil {
			t.Errorf("row %s covers no package; remove it", row)
		}
		for _, word := range words {
			if !used[row][word] {
				t.Errorf("row %s allows %s, which is not imported; remove it", row, word)
			}
		}
	}

	names := slices.Collect(maps.Keys(packages))
	for layer, members := range layerMembers {
		for _, member := range members {
			if !slices.ContainsFunc(names, func(name string) bool { return matches(member, name) }) {
				t.Errorf("layer %s lists %s, which is no package; remove it", layer, member)
			}
		}
	}
}

func TestLayers(t *testing.T) {
	for _, test := range []struct {
		importer, imported string
		allowed            bool
	}{
		{"genomedb/tabix", "genomedb/bgzip", true},
		{"genomedb/tabix", "genomedb", false},
		{"genomedb/load/internal/gff", "genomedb/load/internal/coredb", false},
		{"genomedb", "genomedb/internal/genestore", false},
		{"genomedb/folder", "genomedb/assembly", false},
		{"genomedb/newreader", "genomedb/assembly", true},
		{"genomedb/newreader", "genomedb/dbserver", false},
		{"genomedb/feature", "genomedb/load", false},
		{"genomedb/feature", "genomedb/sample", false},
		{"genomedb/load", "ensembl", false},
		{"ensembl", "ensembl/lookup", false},
		{"ensembl/internal/spec", "ensembl/vep", false},
		{"ensembl/vep/internal/output", "ensembl/vep/internal/annotate", false},
		{"ensembl/vep/internal/result", "ensembl/vep/internal/input", false},
		{"ensembl/newmodule", "genomedb/feature", true},
		{"ensembl/newmodule", "ensembl/newmodule/internal/rows", true},
		{"ensembl/newmodule", "ensembl/lookup", false},
		{"ensembl/lookup", "genomedb/load", false},
		{"ensembl/lookup", "genomedb/tabix", false},
		{"ensembl/lookup", "modernc.org/sqlite", false},
	} {
		_, allowed := allows(test.importer, test.imported)
		if allowed != test.allowed {
			t.Errorf("%s imports %s: allowed is %t, want %t", test.importer, test.imported, allowed, test.allowed)
		}
	}
}

func TestEachLibraryBelongsToOneRow(t *testing.T) {
	owner := map[string]string{}
	for row, patterns := range rows {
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

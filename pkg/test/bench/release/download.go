//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"mirrornet/pkg/test/bench/release/dataset"
	"mirrornet/pkg/test/kit/testproc"
)

// downloadSite is a generated download site on disk.
type downloadSite struct {
	dataset.Site
	dir string
}

func (b *bench) site(ctx context.Context) (downloadSite, error) {
	s, err := keep(b, "site", stamp[dataset.Site]{Recipe: b.recipe()}, func(dir string) (dataset.Site, error) {
		return dataset.WriteSite(ctx, dir, b.from, dataset.Release(b.scale))
	})
	return downloadSite{s, filepath.Join(b.dir, "site")}, err
}

func (s downloadSite) lookup() request {
	return request{path: "/lookup/id/" + s.Genes[0], want: []string{`"display_name":"GEN`}}
}

// download is what one origin run --download took, with all its child processes.
type download struct {
	cost
	Bytes, Disk         int64 // the site's response bodies, and the cache's files at the end
	Resident, Anonymous int64 // the peaks of memory, with and without mapped files

	answer []byte
}

// meteredSite serves the files of a folder at a limited rate, and counts their bytes.
type meteredSite struct {
	dir   string
	files sync.Map      // a *transfers for each path
	link  *rate.Limiter // of the bytes of all responses
}

// siteBurst is the most bytes that the site sends at once. It lets the site catch up after it has waited for a core.
const siteBurst = 128 << 10

// newMeteredSite returns a site without a limit if megabytesPerSecond is 0.
func newMeteredSite(dir string, megabytesPerSecond float64) *meteredSite {
	limit := rate.Limit(megabytesPerSecond * 1e6)
	if limit == 0 {
		limit = rate.Inf
	}
	return &meteredSite{dir: dir, link: rate.NewLimiter(limit, siteBurst)}
}

// transfers counts the bytes sent of one file, and the requests for its beginning.
type transfers struct{ sent, starts atomic.Int64 }

func (m *meteredSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	kept, _ := m.files.LoadOrStore(r.URL.Path, new(transfers))
	file := kept.(*transfers)

	ranges := r.Header.Get("Range")
	if r.Method == http.MethodGet && (ranges == "" || strings.HasPrefix(ranges, "bytes=0-")) {
		file.starts.Add(1)
	}
	http.FileServer(http.Dir(m.dir)).ServeHTTP(meteredWriter{w, r.Context(), m.link, &file.sent}, r)
}

// bytes counts a file at most once for each start. A loader that changes to ranges leaves megabytes of its first
// response in the buffers of the loopback interface.
func (m *meteredSite) bytes() (total int64) {
	for path, kept := range m.files.Range {
		file, size := kept.(*transfers), int64(diskSpace(m.dir, path.(string)))
		total += min(file.sent.Load(), size*max(file.starts.Load(), 1))
	}
	return total
}

type meteredWriter struct {
	http.ResponseWriter
	ctx  context.Context
	link *rate.Limiter
	sent *atomic.Int64
}

func (w meteredWriter) Write(p []byte) (written int, err error) {
	for piece := range slices.Chunk(p, siteBurst) {
		if err := w.link.WaitN(w.ctx, len(piece)); err != nil {
			return written, err
		}

		n, err := w.ResponseWriter.Write(piece)
		w.sent.Add(int64(n))
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// download sends a request under origin run --download, with an empty cache. The site is served on the loopback
// interface meanwhile.
func (b *bench) download(ctx context.Context, s downloadSite, program string, r request) (download, error) {
	var d download
	cache, err := os.MkdirTemp(b.dir, "cache")
	if err != nil {
		return d, err
	}
	defer os.RemoveAll(cache)

	files := newMeteredSite(s.dir, b.siteRate)
	server := httptest.NewServer(files)
	defer server.Close()

	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.Contains(strings.ToLower(v), "_proxy=") })
	args := append([]string{program, "run", "--strict", "--download", "--from", server.URL + "/", "--"}, curl(r)...)

	var answer bytes.Buffer
	p, err := b.start(ctx, command{label: "run " + r.path, args: args, env: append(env, "MIRRORNET_CACHE="+cache),
		stdout: &answer})
	if err != nil {
		return d, err
	}

	d.watchMemory(p)
	u, err := p.wait()
	if err != nil {
		return d, fmt.Errorf("%w\n%.300s", err, &answer)
	}

	d.cost = u.cost // the kernel adds the CPU time of the children that a process has waited for
	d.Bytes, d.Disk = files.bytes(), int64(diskSpace(cache))
	d.answer = answer.Bytes()
	return d, r.check(http.StatusOK, d.answer)
}

// curlCommand fails without the run's proxy, and so never reaches Ensembl.
const curlCommand = `curl -q -sS --fail-with-body --noproxy '' --proxy "${https_proxy:?}"`

// martListings are what biomaRt asks before its first query.
var martListings = []string{
	"type=registry",
	"type=datasets&mart=ENSEMBL_MART_ENSEMBL",
	"type=attributes&dataset=hsapiens_gene_ensembl&mart=ENSEMBL_MART_ENSEMBL&virtualSchema=default",
	"type=filters&dataset=hsapiens_gene_ensembl&mart=ENSEMBL_MART_ENSEMBL&virtualSchema=default",
}

// curl returns the command for a GET, or for a mart's listings and query. It prints only the last answer.
func curl(r request) []string {
	const send = "exec " + curlCommand + ` "$@"`
	if !r.form {
		return []string{"sh", "-c", send, "sh", "--header", "Content-Type: application/json",
			"https://rest.ensembl.org" + r.path}
	}

	service := "https://www.ensembl.org" + r.path
	var script strings.Builder
	for _, query := range martListings {
		fmt.Fprintf(&script, "%s --output /dev/null '%s?%s&requestid=biomaRt' && ", curlCommand, service, query)
	}
	return []string{"sh", "-c", script.String() + send, "sh", "--data", r.body, service}
}

// watchMemory samples the total memory of a process and its descendants until it ends.
func (d *download) watchMemory(p *process) {
	for {
		var resident, anonymous int64
		for _, pid := range testproc.Tree(p.Pid) {
			all, _ := testproc.Bytes(pid, "status", "VmRSS") // 0 if it has ended
			own, _ := testproc.Bytes(pid, "status", "RssAnon")
			resident += all
			anonymous += own
		}
		d.Resident, d.Anonymous = max(d.Resident, resident), max(d.Anonymous, anonymous)

		select {
		case <-time.After(25 * time.Millisecond):
		case <-p.Done():
			return
		}
	}
}

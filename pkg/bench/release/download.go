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

	"mirrornet/pkg/bench/release/internal/dataset"
	"mirrornet/pkg/internal/testkit/testproc"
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
	CPU                 time.Duration
	Bytes, Disk         int64 // the site's response bodies, and the cache's files at the end
	Resident, Anonymous int64 // the peaks of memory, with and without mapped files

	answer []byte
}

// meteredSite serves the files of a folder, and counts their bytes.
type meteredSite struct {
	dir   string
	files sync.Map // a *transfers for each path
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
	http.FileServer(http.Dir(m.dir)).ServeHTTP(countingWriter{w, &file.sent}, r)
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

type countingWriter struct {
	http.ResponseWriter
	sent *atomic.Int64
}

func (w countingWriter) Write(p []byte) (int, error) {
	n, err := w.ResponseWriter.Write(p)
	w.sent.Add(int64(n))
	return n, err
}

// download sends a request under origin run --download. The site is served on the loopback interface meanwhile.
func (b *bench) download(ctx context.Context, s downloadSite, program, cache string, r request) (download, error) {
	var d download
	files := &meteredSite{dir: s.dir}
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

	d.CPU = u.CPU // the kernel adds the children that a process has waited for
	d.Bytes, d.Disk = files.bytes(), int64(diskSpace(cache))
	d.answer = answer.Bytes()
	return d, r.check(http.StatusOK, d.answer)
}

// curl returns the command for a GET or a mart's query. It fails without the run's proxy, and so never reaches Ensembl.
func curl(r request) []string {
	args := []string{"sh", "-c", `exec curl -q -sS --fail-with-body --noproxy '' --proxy "${https_proxy:?}" "$@"`, "sh"}
	if r.form {
		return append(args, "--data", r.body, "https://www.ensembl.org"+r.path)
	}
	return append(args, "--header", "Content-Type: application/json", "https://rest.ensembl.org"+r.path)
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

// baselineCache returns a cache that the baseline has filled, and what that took without the request itself. The
// baseline loads the whole core for any request, so one load serves all.
func (b *bench) baselineCache(ctx context.Context, s downloadSite) (cache string, load download, err error) {
	const name = "baseline-cache"
	hash, err := hashFile(b.baselineOrigin())
	if err != nil {
		return "", load, err
	}

	load, err = keep(b, name, stamp[download]{Recipe: b.recipe() + ", " + hash}, func(dir string) (download, error) {
		first, err := b.download(ctx, s, b.baselineOrigin(), dir, s.lookup())
		if err != nil {
			return first, err
		}

		again, err := b.download(ctx, s, b.baselineOrigin(), dir, s.lookup())
		first.CPU -= again.CPU
		return first, err
	})
	return filepath.Join(b.dir, name), load, err
}

// baselineDownload returns what the baseline takes for a request from an empty cache.
func (b *bench) baselineDownload(ctx context.Context, s downloadSite, r request) (download, error) {
	cache, load, err := b.baselineCache(ctx, s)
	if err != nil {
		return load, err
	}

	const listings = 16 << 10 // a request may still ask the site what it has
	d, err := b.download(ctx, s, b.baselineOrigin(), cache, r)
	if err == nil && d.Bytes > listings {
		os.RemoveAll(cache) // it is no longer what the load left
		err = fmt.Errorf("-baseline downloaded more for %s: name a version that loads whole cores, such as 0.6.0", r.path)
	}

	d.CPU += load.CPU
	d.Bytes += load.Bytes
	d.Resident, d.Anonymous = max(d.Resident, load.Resident), max(d.Anonymous, load.Anonymous)
	return d, err
}

package e2e

import (
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var longMB = flag.Int64("long-mb", 40, "size of the file in the tests of long bodies, in MiB; at least 40")

// edgeMemory is the bound of docs/deploy.md#sizing for a cache.memory of 16 MiB.
const edgeMemory = (20 + 128) << 20

// partSize is the size of the parts in which an edge fetches and stores ranges.
const partSize = 128 << 10

// eachKind runs a test for some kinds of file, each with a site of its own.
func eachKind(t *testing.T, test func(t *testing.T, bin string, site *downloadSite), kinds ...fileKind) {
	bin := buildPrograms(t)
	for _, kind := range kinds {
		t.Run(string(kind), func(t *testing.T) {
			if testing.Short() && kind.isText() {
				t.Skip("size: packs and unpacks 40 MiB many times")
			}
			test(t, bin, newDownloadSite(t, kind, *longMB<<20+17))
		})
	}
}

func buildPrograms(t *testing.T) (bin string) {
	bin = t.TempDir()
	Build(t, Root(t), bin)
	return bin
}

// awaitShield waits until the edges fetch through each other.
func awaitShield(t *testing.T, site *downloadSite, edges []*fileServer) {
	const files = 10

	Within(t, routingLimit, "one request for all edges", func() error {
		before := site.short.Load()
		for range files {
			path := fmt.Sprint("/short/", site.short.Load())
			for _, e := range edges {
				if err := e.touch(path); err != nil {
					return err
				}
			}
		}

		if n := site.short.Load() - before; n != files {
			return fmt.Errorf("%d requests for %d files", n, files)
		}
		return nil
	})
}

// tenClients downloads a file from the servers in turn. Some clients are late, slow or want a range. Every second
// client of a text accepts gzip.
func tenClients(t *testing.T, site *downloadSite, servers []*fileServer, path string) {
	size, next := site.size, 0
	begin := func(start, end int64) *download {
		next++
		coding := ""
		if site.kind.isText() && next%2 == 1 {
			coding = "gzip"
		}
		return beginAccepting(t, site, servers[next%len(servers)].url+path, start, end, coding)
	}

	// The slow clients read nothing until all others have finished.
	release := site.hold(t)
	fast := []*download{begin(0, size), begin(0, size), begin(0, size)}
	slow := []*download{begin(0, size), begin(0, size)}

	// A range waits for a download that is within a part of it. A compressor holds back more than that.
	arrived := size*3/4 - partSize
	if site.kind.isText() {
		arrived -= 1 << 20
	}
	inParallel(fast, func(d *download) { d.mustReach(arrived) })

	begin(size/3, size/2).finish()
	fast = append(fast, begin(0, size), begin(0, size), begin(size/2, size))

	// A download of gzip serves no ranges, so the site sends those too, in whole parts. It must be free to send the last.
	most := size
	if site.kind.isText() {
		most += size/6 + size/2 + 6*partSize
		release()
	}
	fast = append(fast, begin(size*3/4, size*3/4+1000))

	release()
	inParallel(fast, (*download).finish)
	inParallel(slow, (*download).finish)

	if sent := site.sent.Load(); sent < size || sent > most {
		t.Errorf("the site sent %d bytes of a file of %d, want at most %d", sent, size, most)
	}
}

// afterKill kills the site and the servers, and expects the file from each server alone.
func afterKill(t *testing.T, site *downloadSite, servers []*fileServer, path, key string) {
	for _, s := range servers {
		s.awaitStored(t, key)
		s.kill()
	}
	site.Close()

	for _, s := range servers {
		s.start(t)
		beginDownload(t, site, s.url+path, 0, site.size).finish()
		beginDownload(t, site, s.url+path, site.size-70_000, site.size).finish()
		if site.kind.isText() {
			beginAccepting(t, site, s.url+path, 0, site.size, "gzip").finish()
			beginAccepting(t, site, s.url+path, site.size/2, site.size/2+70_000, "gzip").finish()
		}
		s.kill()
	}
}

func TestLongBodyInTwoRegions(t *testing.T) {
	if testing.Short() {
		t.Skip("size: ten clients of a long file at three edges")
	}

	eachKind(t, inTwoRegions, archive, gzipText)
}

func inTwoRegions(t *testing.T, bin string, site *downloadSite) {
	path := site.kind.path()
	edges := startEdges(t, bin, t.TempDir(), site, "europe-1", "asia-1", "asia-2")
	awaitShield(t, site, edges)

	tenClients(t, site, edges, path)
	wantBoundedMemory(t, edges)

	// A range that misses gets its part alone, and from the shield if that has the file.
	beginDownload(t, site, edges[0].url+"/pub/other", 0, site.size).finish()
	edges[0].awaitStored(t, "/pub/other")
	site.sent.Store(0)

	for _, e := range edges[1:] {
		beginDownload(t, site, e.url+"/pub/other", 5, 1005).finish()
	}
	beginDownload(t, site, edges[1].url+"/pub/third", 0, 1000).finish()
	edges[1].awaitParts(t, "/pub/third", partSize) // the client is done before the part is
	if sent := site.sent.Load(); sent != partSize {
		t.Errorf("the site sent %d bytes for a range of 1,000, want one part of %d", sent, partSize)
	}

	// The stored start of a file does not keep the whole from being stored.
	beginDownload(t, site, edges[1].url+"/pub/third", 0, site.size).finish()
	edges[1].awaitParts(t, "/pub/third", site.size)
	if sent := site.sent.Load(); sent != site.size {
		t.Errorf("the site sent %d bytes for a range and then the whole file, want %d", sent, site.size)
	}

	afterKill(t, site, edges, path, path)
}

func TestLongBodyInAMirror(t *testing.T) { eachKind(t, inAMirror, archive, gzipText, plainText) }

func inAMirror(t *testing.T, bin string, site *downloadSite) {
	const key = "/sequence/region/human/1"
	const path = key + "?content-type=text/plain"

	listen := fmt.Sprint("127.0.0.1:", freeOffset(t)+8000)
	mirror := &fileServer{url: "http://" + listen, disk: t.TempDir(), ready: "/-/healthz"}
	mirror.args = []string{filepath.Join(bin, "origin"), "serve", "--upstream", site.URL, "--cache-dir", mirror.disk,
		"--listen", listen}
	mirror.start(t)

	tenClients(t, site, []*fileServer{mirror}, path)
	t.Logf("peak memory %d MiB", mirror.peakMemory()>>20)

	beginDownload(t, site, mirror.url+"/sequence/region/human/2?content-type=text/plain", 5, 1005).finish()
	if n := len(mirror.files(true)); n != 1 {
		t.Errorf("%d files after a range", n)
	}

	afterKill(t, site, []*fileServer{mirror}, path, key)
}

func TestLongBodyAfterDamage(t *testing.T) { eachKind(t, afterDamage, archive, gzipText) }

func afterDamage(t *testing.T, bin string, site *downloadSite) {
	path := site.kind.path()
	edge := startEdges(t, bin, t.TempDir(), site, "europe-1")[0]
	whole := func() *download { return beginDownload(t, site, edge.url+path, 0, site.size) }

	// A kill during the download leaves nothing behind.
	release := site.hold(t)
	d := whole()
	d.mustReach(site.size / 2)
	edge.kill()
	release()
	if d.readTo(site.size) == nil || len(edge.files(false)) != 1 {
		t.Error("the download was not interrupted")
	}

	edge.start(t)
	whole().finish()
	edge.awaitStored(t, path)
	if left := edge.files(false); len(left) > 0 {
		t.Errorf("%q remain", left)
	}

	// A changed byte aborts one response, and the next request fetches the file again.
	damage(t, edge.files(true)[0])
	if whole().readTo(site.size) == nil {
		t.Error("the damaged file was sent")
	}
	whole().finish()
	if !site.kind.isText() {
		return
	}

	// So it does if the stored gzip is sent as it is. The transfer must fail, because a client may not unpack it.
	Within(t, time.Minute, "the new copy", func() error {
		resp := beginDownload(t, site, edge.url+path, 0, site.size).resp
		resp.Body.Close()

		status, files := resp.Header.Get("Cache-Status"), edge.files(true)
		if !strings.Contains(status, "; hit") || len(files) != 1 {
			whole().finish()
			return fmt.Errorf("Cache-Status is %q with the files %q, want a hit and one file", status, files)
		}
		return nil
	})
	damage(t, edge.files(true)[0])

	d = beginAccepting(t, site, edge.url+path, 0, site.size, "gzip")
	if n, err := io.Copy(io.Discard, d.resp.Body); err == nil {
		t.Errorf("%s: %d bytes of the damaged gzip end cleanly, want an aborted response", d.name, n)
	}
	beginAccepting(t, site, edge.url+path, 0, site.size, "gzip").finish()
}

// damage changes a bit in the middle of a file.
func damage(t *testing.T, name string) {
	file, err := os.OpenFile(name, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	size, _ := file.Seek(0, io.SeekEnd)
	one := []byte{0}
	file.ReadAt(one, size/2)
	if _, err := file.WriteAt([]byte{one[0] ^ 1}, size/2); err != nil {
		t.Fatal(err)
	}
}

// The disk fills during the download, and is then too small for the file.
func TestLongBodyOnAFullDisk(t *testing.T) {
	if testing.Short() {
		t.Skip("size: fills a disk of 100 MiB")
	}

	bin := isolate(t)
	if bin == "" {
		return
	}

	disk := t.TempDir()
	if out, err := exec.Command("mount", "-t", "tmpfs", "-o", "size=100m", "tmpfs", disk).CombinedOutput(); err != nil {
		t.Fatalf("mount: %v %s", err, out)
	}
	t.Cleanup(func() { exec.Command("umount", "--lazy", disk).Run() })

	site := newDownloadSite(t, archive, 40<<20)
	edge := startEdges(t, bin, disk, site, "europe-1")[0]
	whole := func() *download { return beginDownload(t, site, edge.url+"/pub/file", 0, site.size) }

	release := site.hold(t)
	fast, slow := whole(), whole()
	fast.mustReach(site.size / 2)

	filler := filepath.Join(disk, "filler")
	if os.WriteFile(filler, make([]byte, 100<<20), 0o644) == nil {
		t.Fatal("the disk is not full")
	}
	release()

	fast.finish()
	slow.finish()
	whole().finish()
	if stored := edge.files(true); len(stored) > 0 {
		t.Errorf("%q were stored", stored)
	}

	os.Remove(filler)
	Within(t, time.Minute, "the file on disk", func() error {
		whole().finish()
		if len(edge.files(true)) == 0 {
			return os.ErrNotExist
		}
		return nil
	})
}

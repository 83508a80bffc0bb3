package e2e

import (
	"slices"
	"strings"
	"testing"
)

// tenSegments downloads a file in ten ranges at once, as aria2c does. The ranges begin within parts, and go to the
// servers in turn. Two slow clients read nothing until all others have finished.
func tenSegments(t *testing.T, site *downloadSite, servers []*fileServer, path string) {
	var clients []*download
	for i := range int64(10) {
		url := servers[int(i)%len(servers)].url + path
		clients = append(clients, beginDownload(t, site, url, site.size*i/10, site.size*(i+1)/10))
	}

	slow := []*download{clients[0], clients[5]}
	inParallel(slices.Concat(clients[1:5], clients[6:]), (*download).finish)
	inParallel(slow, (*download).finish)
}

func TestLongBodyByRangesInTwoRegions(t *testing.T) {
	if testing.Short() {
		t.Skip("size: twenty ranges of a long file at three edges")
	}

	eachKind(t, byRangesInTwoRegions, byRanges)
}

func byRangesInTwoRegions(t *testing.T, bin string, site *downloadSite) {
	path := site.kind.path()
	edges := startEdges(t, bin, t.TempDir(), site, "europe-1", "asia-1", "asia-2")
	awaitShield(t, site, edges)

	// Two ranges that meet in a part may both fetch it.
	tenSegments(t, site, edges, path)
	edges[0].awaitParts(t, path, site.size)
	if sent, most := site.sent.Swap(0), site.size+9*partSize; sent > most {
		t.Errorf("the site sent %d bytes for ten ranges of a file of %d, want at most %d", sent, site.size, most)
	}

	// Each edge gets its missing parts from the others, also for ranges that overlap.
	var clients []*download
	for _, e := range edges {
		clients = append(clients, beginDownload(t, site, e.url+path, 0, site.size),
			beginDownload(t, site, e.url+path, site.size/3, site.size/2),
			beginDownload(t, site, e.url+path, site.size*3/4, site.size))
	}
	inParallel(clients, (*download).finish)
	if sent := site.sent.Load(); sent != 0 {
		t.Errorf("the site sent %d bytes for ranges that the shield has stored, want none", sent)
	}
	wantBoundedMemory(t, edges)

	for _, e := range edges {
		e.awaitParts(t, path, site.size)
	}
	afterKill(t, site, edges, path, path)
}

func TestLongBodyByRangesAfterDamage(t *testing.T) { eachKind(t, byRangesAfterDamage, byRanges) }

func byRangesAfterDamage(t *testing.T, bin string, site *downloadSite) {
	path := site.kind.path()
	edges := startEdges(t, bin, t.TempDir(), site, "europe-1")
	edge := edges[0]

	// A kill during a range keeps the finished parts. The last one that the client has read may be unfinished.
	release := site.hold(t)
	d := beginDownload(t, site, edge.url+path, 0, site.size)
	d.mustReach(site.size / 2)
	edge.awaitStored(t, path)
	edge.kill()
	release()
	if d.readTo(site.size) == nil {
		t.Errorf("%s is complete after a kill, want an aborted response", d.name)
	}

	edge.start(t)
	kept := beginDownload(t, site, edge.url+path, 0, site.size/2-2*partSize)
	kept.finish()
	if status := kept.resp.Header.Get("Cache-Status"); !strings.Contains(status, "; hit") {
		t.Errorf("%s after a kill: Cache-Status is %q, want a hit", kept.name, status)
	}

	tenSegments(t, site, edges, path)
	parts := edge.awaitParts(t, path, site.size)

	// A changed byte costs one part, and no client notices it.
	damage(t, parts[0])
	site.sent.Store(0)
	beginDownload(t, site, edge.url+path, 0, site.size).finish()
	if sent := site.sent.Load(); sent == 0 || sent > partSize {
		t.Errorf("the site sent %d bytes after damage to one part, want that part of at most %d", sent, partSize)
	}

	edge.awaitParts(t, path, site.size)
	afterKill(t, site, edges, path, path)
}

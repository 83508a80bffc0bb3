package compat_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/e2e"
)

// TestRollbackOfAnEdge returns to the latest release with a disk tier that has long bodies and parts of files.
func TestRollbackOfAnEdge(t *testing.T) { withLatest(t, rollBackEdge) }

func rollBackEdge(t *testing.T, before, now version) {
	ranges := []fileRequest{{"archive", "identity", 0, 1000}, {"archive", "identity", 5_000_000, 5_400_000}}
	rollBack(t, newFileEdge(t, freeAddress(t)), before, now, append(ranges, textRequests...))
}

// TestRollbackOfAMirror does the same with a mirror's folder.
func TestRollbackOfAMirror(t *testing.T) { withLatest(t, rollBackMirror) }

func rollBackMirror(t *testing.T, before, now version) {
	m := newMachine(t)
	listen := freeAddress(t)
	serve := func(v version) (stop func()) {
		return m.start("http://"+listen+"/-/healthz", v.origin, "serve", "--listen", listen, "--cache-dir=cache",
			"--upstream=http://"+m.origin)
	}

	url := "http://" + listen + "/sequence/region/human/%s?content-type=text/plain"
	rollBack(t, &fileCache{m, url, serve}, before, now, textRequests)
}

// rollBack fills a folder with this version, and lets a released one use it. This version must then still have it all.
func rollBack(t *testing.T, c *fileCache, before, now version, requests []fileRequest) {
	stopSite, stop := startServer(t, c.origin, site), c.serve(now)
	c.awaitHits("this version", requests)
	stop()
	stopSite()

	stored := c.storedFiles()
	if len(stored) < 3 {
		t.Fatalf("the folder has the files %q, want at least two records and a long body", stored)
	}

	// The outage comes first, while the released version has no copies of its own.
	stop = c.serve(before)
	for _, q := range requests {
		status, err := c.ask(before.number+" in an outage", q)
		if q.file == "short" && !strings.Contains(status, "; hit") {
			t.Errorf("%s: %+v has the Cache-Status %q and the error %v, want a hit", before.number, q, status, err)
		}
	}
	stop()

	// A released edge can cancel a request just after an outage, so a new process serves the rest.
	stopSite, stop = startServer(t, c.origin, site), c.serve(before)
	e2e.Within(t, time.Minute, "a response from the site", func() error {
		_, err := c.ask(before.number, fileRequest{"archive", "identity", 10, 20})
		return err
	})
	c.wantAll(before.number, requests)
	stop()
	stopSite()

	// The released version may have stored copies that would hide a loss.
	for _, file := range stored {
		if _, err := os.Stat(file); err != nil {
			t.Errorf("%s has removed a file that this version stored: %v", before.number, err)
		}
	}

	c.serve(now)
	c.wantAll("this version after the rollback, in an outage", requests)
}

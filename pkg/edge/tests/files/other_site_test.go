package files_test

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// serveSite gives every path the same content and date. It returns the number of bodies that it has begun to send.
func serveSite(n *rig.Network, name, content, etag string) (sent *int) {
	sent = new(int)

	n.Server(name).Handle(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=3600")
		w.Header().Set("Content-Type", "application/octet-stream")
		if etag != "" {
			w.Header().Set("Etag", etag)
		}
		if r.Method == http.MethodGet && !rig.IsRoutine(r) && r.Header.Get("If-None-Match") != etag {
			*sent++
		}
		http.ServeContent(w, r, "", time.Unix(1e8, 0), strings.NewReader(content))
	})
	return sent
}

// keptFolder is a node whose disk outlasts its processes and their settings.
type keptFolder struct {
	n       *rig.Network
	disk    *disk.Store
	isFiles bool
	running *rig.Edge
}

// withKeptFolder runs a test for "catalogue: none" and for a mirrored site.
func withKeptFolder(t *testing.T, name string, test func(*testing.T, *rig.Network, *keptFolder)) {
	for kind, isFiles := range map[string]bool{"origins": false, "files": true} {
		rig.RunCase(t, name+" with "+kind, func(t *testing.T, n *rig.Network) {
			diskTier := edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Bytes: 64 << 20, Synchronous: true})
			test(t, n, &keptFolder{n: n, disk: diskTier, isFiles: isFiles})
		})
	}
}

func (f *keptFolder) start(sites ...string) *rig.Edge {
	if f.running != nil {
		f.running.Kill()
	}

	f.running = f.n.Edge("europe-1", rig.NoCatalogue, rig.Origins(sites...), func(c *rig.Config) {
		if f.isFiles {
			c.Files = edge.Files{Default: true, Open: func() *disk.Store { return f.disk }}
		} else {
			c.Tiers.Disk = f.disk
		}
	})
	return f.running
}

func wantBody(t *testing.T, step string, got *rig.Response, want string) {
	t.Helper()
	if got.Body != want {
		t.Errorf("%s: got %d with %.20q (%s), want %.20q", step, got.Status, got.Body, got.CacheStatus(), want)
	}
}

func TestAnotherSiteNeverGetsTheOldSitesFiles(t *testing.T) {
	old, next := strings.Repeat("37", 1<<20), strings.Repeat("38", 1<<20)

	for name, etags := range map[string][2]string{
		"other ETags": {`"37"`, `"38"`}, "one weak ETag": {`W/"1"`, `W/"1"`}, "a weakened ETag": {`"1"`, `W/"1"`},
		"no ETag": {"", ""}, "only the date at the new site": {`"37"`, ""},
	} {
		withKeptFolder(t, name, func(t *testing.T, n *rig.Network, f *keptFolder) {
			serveSite(n, "old", old, etags[0])
			serveSite(n, "new", next, etags[1])

			e := f.start("old")
			e.Get("/whole.bin")
			e.Get("/head.bin")
			e.Get("/parts.bin", "Range", "bytes=0-9")
			e.Get("/parts.bin", "Range", "bytes=2000000-2000009")

			e = f.start("new")
			e.Do(http.MethodHead, "/head.bin", "")
			for range 2 {
				wantBody(t, "whole", e.Get("/whole.bin"), next)
				wantBody(t, "after a HEAD", e.Get("/head.bin"), next)
				wantBody(t, "first range", e.Get("/parts.bin", "Range", "bytes=0-9"), next[:10])
				wantBody(t, "last range", e.Get("/parts.bin", "Range", "bytes=2000000-2000009"), next[:10])
			}
			if strings.Contains(e.Log.String(), "conflict") {
				t.Errorf("the log has %s, want no conflict of versions", e.Log.String())
			}
		})
	}
}

func TestOldSitesFilesDoNotServeInAnOutage(t *testing.T) {
	withKeptFolder(t, "outage", func(t *testing.T, n *rig.Network, f *keptFolder) {
		serveSite(n, "old", "GRCh37", `"37"`)
		n.Server("new").Handle(rig.Respond(http.StatusServiceUnavailable, ""))

		e := f.start("old")
		e.Get("/a.bin")
		e.Get("/parts.bin", "Range", "bytes=0-1")

		e = f.start("new")
		for _, isPurged := range []bool{false, true} {
			if isPurged {
				edgetest.MustPurge(t, e, purge.Request{All: true, Soft: true})
			}

			for _, fields := range [][]string{nil, {"Range", "bytes=0-1"}, {"User-Agent", "htslib/1.21"},
				{"Cache-Control", "only-if-cached, max-stale"}, {"If-None-Match", `"37"`}} {
				for _, path := range []string{"/a.bin", "/parts.bin"} {
					if got := e.Get(path, fields...); got.Status < http.StatusInternalServerError {
						t.Errorf("%s with %q, purged %t: got %s, want an error", path, fields, isPurged, got)
					}
				}
			}
		}

		if list, _ := e.StoredFiles(t.Context(), "", ""); len(list.Files) > 0 {
			t.Errorf("the node lists %v, want no files", list.Files)
		}
	})
}

func TestMovedSiteConfirmsItsFiles(t *testing.T) {
	withKeptFolder(t, "move", func(t *testing.T, n *rig.Network, f *keptFolder) {
		serveSite(n, "old", "GRCh38", `"1"`)
		sent := serveSite(n, "new", "GRCh38", `"1"`)

		e := f.start("old")
		e.Get("/a.bin")
		e.Get("/parts.bin", "Range", "bytes=0-1")

		e = f.start("new")
		wantBody(t, "whole", e.Get("/a.bin"), "GRCh38")
		wantBody(t, "range", e.Get("/parts.bin", "Range", "bytes=0-1"), "GR")

		if again := e.Get("/a.bin"); *sent > 0 || !again.IsHit() {
			t.Errorf("the site has sent %d bodies, and then came %s; want none, and a hit", *sent, again)
		}
	})
}

func TestListsThatShareAURLAreOneSource(t *testing.T) {
	withKeptFolder(t, "lists", func(t *testing.T, n *rig.Network, f *keptFolder) {
		serveSite(n, "first", "GRCh38", "")
		f.start("first").Get("/a.bin")
		n.Server("first").Kill()

		for _, sites := range [][]string{{"first", "second"}, {"second", "first"}, {"second"}, {"third", "second"}} {
			wantBody(t, strings.Join(sites, ","), f.start(sites...).Get("/a.bin"), "GRCh38")
		}
	})
}

func TestReloadWithAnotherSite(t *testing.T) {
	withKeptFolder(t, "reload", func(t *testing.T, n *rig.Network, f *keptFolder) {
		serveSite(n, "old", "GRCh37", `"37"`)
		serveSite(n, "new", "GRCh38", `"38"`)

		e := f.start("old")
		e.Get("/a.bin")
		if err := e.Reconfigure(edge.Settings{Origins: []*url.URL{rig.URL("new")}}); err != nil {
			t.Fatal(err)
		}
		wantBody(t, "after the reload", e.Get("/a.bin"), "GRCh38")
	})
}

// Releases up to 0.10.0 have stored responses without a label.
func TestUnlabelledResponsesBelongToTheFirstSite(t *testing.T) {
	withKeptFolder(t, "upgrade", func(t *testing.T, n *rig.Network, f *keptFolder) {
		const site = "http p1 europe.test"
		serveSite(n, "new", "GRCh38", "")

		for _, key := range []string{"file /a.bin", "file /b.bin", site + "/a.bin", site + "/b.bin"} {
			f.disk.Put(t.Context(), &store.Response{Key: key, Status: http.StatusOK, Body: store.NewBody([]byte("GRCh37")),
				Header: http.Header{"Cache-Control": {"max-age=3600"}}, RequestTime: n.Now(), ResponseTime: n.Now()}, time.Hour)
		}

		// The memory tier gets a copy after the second hit.
		e := f.start("old")
		for range 5 {
			wantBody(t, "after the upgrade", e.Get("/a.bin"), "GRCh37")
		}
		all := tiered.New(e.Tiers)
		if r, _, _ := all.Get(t.Context(), site+"/a.bin"); !f.isFiles && !httpcache.HasOrigins(r) {
			t.Error("the copy in memory has no label, so each hit reads the disk")
		}

		wantBody(t, "with another site", f.start("new").Get("/b.bin"), "GRCh38")
	})
}

// sharedBlobs are those of one memcached.
type sharedBlobs map[string][]byte

func (b sharedBlobs) PutBlob(_ context.Context, name string, data []byte) { b[name] = data }

func (b sharedBlobs) GetBlob(_ context.Context, name string) ([]byte, bool) {
	return b[name], b[name] != nil
}

func TestNeighboursInOneStore(t *testing.T) {
	shared := memory.New(memory.Config{})

	// Each has a network of its own, so that they are no siblings.
	ask := func(site string, isDown bool, diskTier *disk.Store, n *rig.Network) *rig.Response {
		if !isDown {
			serveSite(n, site, site, `"`+site+`"`)
		}
		withStore := func(c *rig.Config) { c.Tiers = tiered.Tiers{Memory: shared, Disk: diskTier} }
		return n.Edge("europe-1", rig.NoCatalogue, rig.Origins(site), withStore).Get("/a.bin")
	}

	folder := t.TempDir()
	open := func(t *testing.T) *disk.Store {
		return edgetest.OpenDisk(t, disk.Config{Dir: folder, Synchronous: true})
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) { wantBody(t, "first", ask("one", false, open(t), n), "one") })
	rig.Run(t, func(t *testing.T, n *rig.Network) { wantBody(t, "neighbour", ask("two", false, nil, n), "two") })
	rig.Run(t, func(t *testing.T, n *rig.Network) { wantBody(t, "outage", ask("one", true, open(t), n), "one") })
}

func TestNeighboursCatalogueIsNotRestored(t *testing.T) {
	responses, blobs := memory.New(memory.Config{}), sharedBlobs{}
	inMemcached := func(c *rig.Config) { c.Tiers.Memory, c.Copies, c.SharedCopies = responses, nil, blobs }

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("one", rig.Echo)
		n.Edge("europe-1", rig.Origins("one"), inMemcached).Get("/thing/x")
	})

	for origin, wantHit := range map[string]bool{"one": true, "two": false} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.Origins(origin), inMemcached)
			if got := e.Get("/thing/x"); got.IsHit() != wantHit {
				t.Errorf("while %s is down: got %s, want a hit: %t", origin, got, wantHit)
			}
		})
	}
}

// rest.ensembl.org and grch37.rest.ensembl.org have the same release, and a mirror has no fingerprints.
func TestCacheFollowsAMirrorsServer(t *testing.T) {
	responses := memory.New(memory.Config{})

	for _, c := range []struct {
		mirror, server string
		wantHit        bool
	}{
		{"one", "rest.example.org", false},
		{"moved", "rest.example.org", true},
		{"moved", "e" + rig.Catalogue().Release + ".rest.example.org", true},
		{"moved", "grch37.rest.example.org", false},
		{"moved", "e" + rig.Catalogue().Release + ".rest.example.org", false},
		{"moved", "e9999.rest.example.org", false},
		{"one", "127.0.0.1", false},
		{"two", "127.0.0.1", false},
		{"two", "127.0.0.1", true},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			catalogue := rig.Catalogue()
			catalogue.Upstream = &apispec.Upstream{Host: c.server}
			n.Publish(catalogue)
			n.Origin(c.mirror, rig.Echo)

			e := n.Edge("europe-1", func(c *rig.Config) { c.Tiers.Memory = responses })
			if got := e.Get("/thing/x"); got.IsHit() != c.wantHit {
				t.Errorf("%+v: got %s", c, got)
			}
		})
	}
}

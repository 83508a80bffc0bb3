package purges_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// cacheFolder is a disk tier that a test looks into as a later owner of the disk would.
type cacheFolder struct {
	*disk.Store
	t   *testing.T
	dir string
}

func newCacheFolder(t *testing.T) cacheFolder {
	dir := t.TempDir()
	return cacheFolder{edgetest.OpenDisk(t, disk.Config{Dir: dir, Synchronous: true}), t, dir}
}

func (f cacheFolder) belowMemory(c *rig.Config) {
	c.Tiers.Disk = f.Store
}

// records returns the content of each file of a response, once the node has had time to erase.
func (f cacheFolder) records() (all [][]byte) {
	time.Sleep(5 * time.Second)

	names, _ := fs.Glob(os.DirFS(f.dir), "responses-v1/??/*")
	for _, name := range names {
		content, err := os.ReadFile(filepath.Join(f.dir, name))
		if err != nil {
			f.t.Fatal(err)
		}
		all = append(all, content)
	}
	return all
}

// shows returns those of the texts that a file has.
func (f cacheFolder) shows(texts ...string) string {
	all := bytes.Join(f.records(), nil)
	isAbsent := func(text string) bool { return !bytes.Contains(all, []byte(text)) }
	return strings.Join(slices.DeleteFunc(texts, isAbsent), " ")
}

func TestHardPurgeClearsTheDisk(t *testing.T) {
	const all = "GET_1 GET_2 POST_1 POST_2 PAGE_1"

	for _, c := range []struct {
		purge purge.Request
		left  string
	}{
		{purge.Request{All: true}, ""},
		{purge.Request{All: true, Soft: true}, all},
		{purge.Request{Prefixes: []string{"/other/"}}, all},
		{purge.Request{Tags: []string{"id:OTHER"}}, all},
		{purge.Request{Prefixes: []string{"/thing"}}, "PAGE_1"},
		{purge.Request{URLs: []string{"/thing/GET_1"}}, "GET_2 POST_1 POST_2 PAGE_1"},
		{purge.Request{URLs: []string{"/thing"}}, "GET_1 GET_2 PAGE_1"},
		{purge.Request{Tags: []string{"id:POST_2"}}, "GET_1 GET_2 POST_1 PAGE_1"},
		{purge.Request{Prefixes: []string{"/thing/OTHER"}}, all},
		{purge.Request{Prefixes: []string{"/thing/POST_"}}, "GET_1 GET_2 PAGE_1"},
		{purge.Request{URLs: []string{"/thing/POST_1"}}, "GET_1 GET_2 POST_2 PAGE_1"},
		{purge.Request{URLs: []string{"/page?q=PAGE_1"}}, "GET_1 GET_2 POST_1 POST_2"},
		{purge.Request{Tags: []string{"pages"}}, "GET_1 GET_2 POST_1 POST_2"},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Origin("origin", func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/page" { // its index of variants has the URL too
					w.Header().Set("Cache-Control", "max-age=600")
					w.Header().Set("Cache-Tag", "pages")
					w.Header().Set("Vary", "X-Language")
				}
				rig.Echo(w, r)
			})

			folder := newCacheFolder(t)
			e := n.Edge("europe-1", folder.belowMemory)

			// What is stored after a purge stays in a later pass.
			edgetest.MustPurge(t, e, purge.Request{All: true})
			e.Get("/thing/GET_1")
			e.Get("/thing/GET_2")
			e.Post("/thing", `{"ids":["POST_1"]}`, "Content-Type", "application/json")
			e.Post("/thing", `{"ids":["POST_2"]}`, "Content-Type", "application/json")
			e.Get("/page?q=PAGE_1")
			before := len(folder.records())

			edgetest.MustPurge(t, e, c.purge)
			if len(c.purge.URLs)+len(c.purge.Tags) > 0 {
				if got := folder.shows(strings.Fields(all)...); got != all {
					t.Errorf("%+v has started a pass, which leaves %q", c.purge, got)
				}
				time.Sleep(time.Hour)
			}

			if got := folder.shows(strings.Fields(all)...); got != c.left {
				t.Errorf("%+v leaves %q, want %q", c.purge, got, c.left)
			}
			if after := len(folder.records()); c.left == all && after != before {
				t.Errorf("%+v leaves %d of %d records", c.purge, after, before)
			}
		})
	}
}

// Further purges of URLs neither hasten the pass nor put it off.
func TestPurgesOfURLsShareOnePassWithinAnHour(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin, folder := n.Origin("origin", rig.Echo), newCacheFolder(t)
		e := n.Edge("europe-1", func(c *rig.Config) { c.Tiers = tiered.Tiers{Disk: folder.Store} })
		e.Get("/thing/FIRST")
		time.Sleep(time.Minute)

		edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/thing/FIRST"}})
		origin.Handle(rig.Abort)
		if got := e.Get("/thing/FIRST"); got.Status == http.StatusOK {
			t.Errorf("got the purged response %v", got)
		}

		for minutes := 10; minutes <= 40; minutes += 10 {
			time.Sleep(10 * time.Minute)
			edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/thing/OTHER"}})
			if folder.shows("FIRST") == "" {
				t.Fatalf("a pass has run after %d minutes", minutes)
			}
		}

		time.Sleep(19 * time.Minute)
		if folder.shows("FIRST") != "" {
			t.Error("the response is left after an hour")
		}
	})
}

// Such a record has no request body, like those of 0.10.0.
func TestLongBatchOutlastsThePurgeOfOtherItems(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin, folder := n.Origin("origin", rig.Echo), newCacheFolder(t)
		e := n.Edge("europe-1", func(c *rig.Config) { c.Tiers = tiered.Tiers{Disk: folder.Store} })

		body := `{"ids":["LONG` + strings.Repeat("G", 70<<10) + `"]}`
		post := func() *rig.Response { return e.Post("/thing", body, "Content-Type", "application/json") }
		post()

		edgetest.MustPurge(t, e, purge.Request{Tags: []string{"id:OTHER"}, URLs: []string{"/thing/OTHER"},
			Prefixes: []string{"/thing/7:140753336"}})
		before := len(folder.records())

		origin.Kill()
		if got := post(); !got.IsHit() {
			t.Errorf("in an outage: %d, %s", got.Status, got.CacheStatus())
		}

		edgetest.MustPurge(t, e, purge.Request{Prefixes: []string{"/thing"}})
		if after := len(folder.records()); before == 0 || after != 0 {
			t.Errorf("the purge of its endpoint leaves %d of %d records", after, before)
		}
	})
}

func TestOnePassServesThePurgesOfAnEarlierProcess(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		folder := newCacheFolder(t)
		withSavedLog := func(c *rig.Config) {
			log := purge.NewLog(purge.LogConfig{Node: c.Node})
			archive := purge.OpenArchive(t.Context(), purge.ArchiveConfig{Log: log, Disk: folder.Store, Logger: c.Logger})
			c.Purges = purge.New(purge.Config{Log: log, Archive: archive})
		}

		e := n.Edge("europe-1", folder.belowMemory, withSavedLog)
		e.Get("/thing/FIRST")
		e.Get("/thing/SECOND")
		e.Get("/thing/KEPT")
		e.StopBackground()

		edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/thing/FIRST"}})
		edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/thing/SECOND"}})
		if got := folder.shows("FIRST", "SECOND", "KEPT"); got != "FIRST SECOND KEPT" {
			t.Fatalf("before the restart: %q", got)
		}

		e = e.Restart()
		if got := folder.shows("FIRST", "SECOND", "KEPT"); got != "KEPT" {
			t.Errorf("after the restart: %q", got)
		}

		// A pass would remove an expired record.
		folder.Put(t.Context(), &store.Response{Key: "EXPIRED", Status: 200}, time.Nanosecond)
		e.Restart()
		if got := folder.shows("EXPIRED"); got == "" {
			t.Error("a restart without a new purge has read the whole disk again")
		}
	})
}

// The donor still has the purged response in its memory.
func TestWarmStartBringsNoPurgedResponseToTheDisk(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, nil, "asia-1")
		donor, folder := n.Node("asia-1"), newCacheFolder(t)
		donor.Get("/thing/PURGED")
		donor.Get("/thing/KEPT")
		edgetest.MustPurge(t, donor, purge.Request{URLs: []string{"/thing/PURGED"}})

		withoutPass := func(c *rig.Config) {
			c.Purges = donor.Purges
			if err := folder.SaveBlob(t.Context(), "purges-erased", []byte(c.Purges.Log().LastHard())); err != nil {
				t.Fatal(err)
			}
		}
		edgetest.JoinLater(t, n, "asia-2", withoutPass, func(c *rig.Config) {
			c.Tiers.Disk = folder.Store
		})

		if got := folder.shows("PURGED", "KEPT"); got != "KEPT" {
			t.Errorf("the new node's disk has %q", got)
		}
	})
}

func TestHardPurgeClearsFilesAndTheirParts(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const size, pub = 2*fileparts.Size + 100, edgetest.SiteListing
		site, folder := edgetest.NewMirroredSite(t, n, size), newCacheFolder(t)
		e := site.Edge("europe-1", func(c *rig.Config) { c.Files.Open = func() *disk.Store { return folder.Store } })

		allParts := fmt.Sprint("bytes=0-", size-1)
		e.Get(pub+"KEPT", "Range", allParts)
		e.Get(pub+"AGAIN", "Range", allParts)
		e.Get(pub+"PARTS", "Range", allParts)
		e.Get(pub + "WHOLE")

		edgetest.MustPurge(t, e, purge.Request{URLs: []string{pub + "AGAIN", pub + "PARTS", pub + "WHOLE"}})
		e.Get(pub+"AGAIN", "Range", fmt.Sprintf("bytes=%d-%d", size-2, size-1))

		// The header and three parts of one file are left, and the new header and last part of the other.
		left, records := folder.shows("KEPT", "AGAIN", "PARTS", "WHOLE"), len(folder.records())
		if left != "KEPT AGAIN" || records != 6 {
			t.Errorf("%q are left in %d records", left, records)
		}

		site.Kill()
		site.Want("in an outage", e.Get(pub+"KEPT"))
	})
}

func TestPurgeOfAURLReadsOnlyItsOwnStoreAtOnce(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const pub = edgetest.SiteListing
		site, files, responses := edgetest.NewMirroredSite(t, n, 100), newCacheFolder(t), newCacheFolder(t)
		e := site.Edge("europe-1", responses.belowMemory,
			func(c *rig.Config) { c.Files.Open = func() *disk.Store { return files.Store } })

		for _, name := range []string{"HARD", "SOFT", "KEPT"} {
			e.Get(pub + name)
		}
		time.Sleep(time.Minute)

		// A pass would remove an expired record.
		expired := &store.Response{Key: "EXPIRED", Status: 200}
		files.Put(t.Context(), expired, time.Nanosecond)
		responses.Put(t.Context(), expired, time.Nanosecond)

		edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/thing/x"}})
		edgetest.MustPurge(t, e, purge.Request{URLs: []string{pub + "SOFT"}, Soft: true})
		if files.shows("EXPIRED") == "" {
			t.Error("a purge that frees no file has started a pass over the files")
		}

		edgetest.MustPurge(t, e, purge.Request{URLs: []string{pub + "HARD"}})
		if got := files.shows("HARD", "SOFT", "KEPT"); got != "SOFT KEPT" {
			t.Errorf("%q are left, want SOFT and KEPT", got)
		}
		if responses.shows("EXPIRED") == "" {
			t.Error("the purge of a file has started a pass over the API's responses")
		}
	})
}

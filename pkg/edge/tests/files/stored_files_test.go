package files_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/fileparts"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// wantStoredFiles checks a node's whole list. Each line has a name in /pub/, its stored bytes and its size.
func wantStoredFiles(t *testing.T, e *rig.Edge, step string, want ...string) {
	t.Helper()
	synctest.Wait()

	list, err := e.StoredFiles(t.Context(), "", "")
	var got []string
	for _, f := range list.Files {
		got = append(got, fmt.Sprint(strings.TrimPrefix(f.Path, "/datasets/ftp/pub/"), " ", f.Stored, f.Size))
		if f.Whole != (f.Stored == f.Size) || f.Dataset != "ftp" || f.Validated.IsZero() {
			t.Errorf("%s: got %+v", step, f)
		}
	}

	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s: got %q and %v, want %q", step, got, err, want)
	}
}

func storedLine(name string, stored, size int) string { return fmt.Sprint(name, " ", stored, size) }

func TestStoredFilesAreWhatAnOutageFinds(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const size = 2*fileparts.Size + 100
		s := edgetest.NewMirroredSite(t, n, size)
		e := s.Edge("europe-1")

		get := func(name string, fields ...string) *rig.Response { return e.Get("/datasets/ftp/pub/"+name, fields...) }
		purgeFile := func(name string, soft bool) {
			_, err := e.Purge(t.Context(), purge.Request{URLs: []string{"/datasets/ftp/pub/" + name}, Soft: soft})
			if err != nil {
				t.Fatal(err)
			}
		}
		wantStoredFiles(t, e, "at first")

		get("whole")
		get("soft")
		get("hard")
		get("start", "Range", "bytes=0-9")
		get("parts", "Range", fmt.Sprint("bytes=0-", size-1))
		get("again", "Range", fmt.Sprint("bytes=0-", size-1))
		purgeFile("soft", true)
		purgeFile("hard", false)

		// The purged parts stay on the disk, beside the new one.
		purgeFile("again", false)
		get("again", "Range", fmt.Sprintf("bytes=%d-%d", size-2, size-1))

		s.Handle(http.RedirectHandler("https://site/base/pub/folder/", http.StatusMovedPermanently).ServeHTTP)
		get("folder")
		s.Handle(http.NotFound)
		get("absent.csi")

		s.Kill()
		n.Skip(400 * 24 * time.Hour)
		wantStoredFiles(t, e, "in the outage", storedLine("again", 100, size), storedLine("parts", size, size),
			storedLine("soft", size, size), storedLine("start", fileparts.Size, size), storedLine("whole", size, size))

		for name, want := range map[string]bool{
			"whole": true, "soft": true, "parts": true, "hard": false, "start": false, "again": false,
		} {
			if got := get(name); (got.Status == 200 && got.Body == s.Content()) != want {
				t.Errorf("%s: got %d with %d bytes, but the list says whole: %t", name, got.Status, len(got.Body), want)
			}
		}
	})
}

func TestStoredFilesOfEachForm(t *testing.T) {
	race.SkipCostly(t)
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		e := s.Edge("europe-1")
		e.Get("/datasets/ftp/pub/long")

		// The parts of a short file stay when a download stores all of it.
		s.Size = 2 * fileparts.Size
		e.Get("/datasets/ftp/pub/both", "Range", "bytes=0-9")
		e.Get("/datasets/ftp/pub/both")

		text, coded := longTable()
		s.Handle(rig.Respond(200, string(coded), "Content-Encoding", "gzip", "Content-Type", "text/plain",
			"Vary", "Accept-Encoding"))
		e.Get("/datasets/ftp/pub/text", "Accept-Encoding", "gzip")

		s.Handle(rig.Respond(200, "", "Content-Type", "text/plain"))
		e.Get("/datasets/ftp/pub/empty%1B%0A%20%C3%A9")

		wantStoredFiles(t, e, "all", storedLine("both", s.Size, s.Size), storedLine("empty%1B%0A%20%C3%A9", 0, 0),
			storedLine("long", edgetest.LargeFile, edgetest.LargeFile), storedLine("text", len(text), len(text)))
	})
}

func TestStoredFilesBelowAPrefix(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		n.ChangeNetwork(func(network *region.Network) {
			base := *network.Datasets[0].Origins[0].URL
			base.Path = "/other/deep"
			network.Datasets = append(slices.Clone(network.Datasets),
				region.Dataset{Name: "more", Files: true, Origins: []region.Origin{{URL: &base}}})
		})

		const ab, c, more = "/datasets/ftp/pub/a%20b", "/datasets/ftp/pub/c.gz", "/datasets/more/pub/a"
		e := s.Edge("europe-1")
		for _, path := range []string{ab, c, more} {
			s.Want(path, e.Get(path))
		}

		for _, test := range []struct {
			dataset region.DatasetName
			prefix  string
			want    []string
			problem string
		}{
			{prefix: "", want: []string{ab, c, more}},
			{prefix: "/pub/a", want: []string{ab, more}},
			{prefix: "pub//a b", want: []string{ab}},
			{prefix: "/pub/%63.gz", want: []string{c}},
			{prefix: "/none/"},
			{prefix: "c.gz"},
			{prefix: "/datasets/more", want: []string{more}},
			{prefix: "/pub/", dataset: "more", want: []string{more}},
			{prefix: "https://rest.test/datasets/ftp/pub/?C=N;O=D", want: []string{ab, c}},
			{prefix: "localhost:8080/datasets/ftp/pub/c", want: []string{c}},
			{prefix: "http://FTP.test/pub/a", want: []string{ab}},
			{prefix: "ftp.test", want: []string{ab, c}},
			{prefix: "https://site/base/pub/c", want: []string{c}},
			{prefix: "ftp://site/other/deep/pub/", want: []string{more}},
			{prefix: "site:443/other", want: []string{more}},
			{prefix: "https://site", want: []string{ab, c, more}},
			{prefix: "https://site", dataset: "more", want: []string{more}},

			{prefix: "https://site/basement/", problem: "below /base/ or /other/deep/"},
			{prefix: "https://site:8443/base/", problem: "not a known host"},
			{prefix: "https://elsewhere.test/pub/", problem: "not a known host"},
			{prefix: "/pub/*.gz", problem: "without a wildcard"},
			{prefix: "/pub/100%", problem: "%25"},
			{prefix: "/datasets/none/", problem: "no dataset"},
			{prefix: "/datasets/ftp/", dataset: "more", problem: "select only one"},
			{dataset: "none", problem: "dataset: this node has no dataset"},
			{dataset: "default", problem: "select one of: ftp, more"},
		} {
			list, err := e.StoredFiles(t.Context(), test.dataset, test.prefix)

			var got []string
			for _, f := range list.Files {
				got = append(got, f.Path)
			}
			isRight := (err == nil) == (test.problem == "") && strings.Contains(fmt.Sprint(err), test.problem)
			if !isRight || !slices.Equal(got, test.want) {
				t.Errorf("%+v: got %q and %v", test, got, err)
			}
		}
	})
}

func TestFilesThatWereTooLargeToKeep(t *testing.T) {
	race.SkipCostly(t)
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.LargeFile)
		diskTier := edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Bytes: disk.MinBytes, Synchronous: true})
		e := s.Edge("europe-1", func(c *rig.Config) { c.Files.Open = func() *disk.Store { return diskTier } })

		if got := s.Want("long", e.Get("/datasets/ftp/long")); !strings.Contains(got.CacheStatus(), "too long") {
			t.Errorf("got %s, want the reason", got.CacheStatus())
		}
		e.Get("/datasets/ftp/resumed", "Range", "bytes=14000000-")

		s.Size = 3 << 19
		e.Get("/datasets/ftp/record")

		s.Handle(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/gzip")
			fmt.Fprint(edgetest.Flushing{ResponseWriter: w}, edgetest.SiteBytes())
		})
		e.Get("/datasets/ftp/unknown-length")
		synctest.Wait()

		var got []string
		for _, f := range e.OversizedFiles() {
			got = append(got, fmt.Sprint(strings.TrimPrefix(f.Path, "/datasets/ftp/"), " ", f.Size>>20))
		}
		if want := []string{"unknown-length 18", "long 18", "resumed 18", "record 1"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}

		list, err := e.StoredFiles(t.Context(), "", "/long")
		if err != nil || len(list.Files) > 0 || len(list.TooLarge) != 1 {
			t.Errorf("below /long: got %+v and %v, want only one file that is too large", list, err)
		}
	})
}

func TestStoredFilesNeedASiteAndAStore(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		_, err := n.Edge("europe-1").StoredFiles(t.Context(), "", "")
		if !strings.Contains(fmt.Sprint(err), "no download site") {
			t.Errorf("without a site: got %v", err)
		}

		edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := n.Edge("europe-2")
		if _, err := e.StoredFiles(t.Context(), "", ""); !strings.Contains(fmt.Sprint(err), "cache.disk") {
			t.Errorf("without a store: got %v", err)
		}
		if got := e.OversizedFiles(); got != nil {
			t.Errorf("without a store: got %+v", got)
		}
	})
}

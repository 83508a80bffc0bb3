package files_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestFilesHaveOneKeyAndTheirOwnStore(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		memoryTier := memory.New(memory.Config{})
		diskTier := edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Synchronous: true})
		e := s.Edge("europe-1", func(c *rig.Config) { c.Tiers = tiered.Tiers{Memory: memoryTier, Disk: diskTier} })

		for _, request := range [][]string{
			{edgetest.MirroredFile}, {edgetest.MirroredFile + "?a=1"}, {"/datasets/ftp//pub/./%61.gz"}, {"/pub/a.gz", "Host",
				"ftp.test"},
			{edgetest.MirroredFile, "X-Forwarded-Proto", "https"}, {edgetest.MirroredFile, "Authorization", "Basic YTpi"},
			{edgetest.MirroredFile, "Cache-Control", "no-cache", "Pragma", "no-cache"},
		} {
			s.Want(fmt.Sprint(request), e.Get(request[0], request[1:]...))
			e.Post(edgetest.MirroredFile, "{}")
		}
		if s.Count() != 1 {
			t.Errorf("the site got %+v, want one request", s.Requests())
		}

		e.Get(edgetest.MirroredFile+"2", "Range", "bytes=1-2")
		if memoryTier.Stats().Entries > 0 || diskTier.Stats().Stores > 0 {
			t.Errorf("the API's tiers have %+v and %+v, want no file", memoryTier.Stats(), diskTier.Stats())
		}
	})
}

func TestDownloadsStayOutOfTheAlertsOnSlowResponses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := s.Edge("europe-1")

		s.Want("a miss", e.Get(edgetest.MirroredFile))
		s.Want("a hit", e.Get(edgetest.MirroredFile))

		const hits = `_duration_seconds_count{cache="hit",node="europe-1",region="europe"} `
		page := e.MetricsPage()
		for _, want := range []string{"mirrornet_request" + hits + "1\n", "mirrornet_api" + hits + "0\n"} {
			if !strings.Contains(page, want) {
				t.Errorf("the metrics lack %q:\n%s", want, page)
			}
		}
		if strings.Contains(page, `mirrornet_api_duration_seconds_count{cache="uri-miss"`) {
			t.Errorf("the download's miss counts as one of the API:\n%s", page)
		}
	})
}

func TestFilesAreNoOpenDoor(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := s.Edge("europe-1")

		for _, c := range []struct {
			method, path, body string
			want               int
		}{
			{"POST", "/", "", 405}, {"PUT", "/-/a", "x", 405}, {"DELETE", "/network", "", 405}, {"OPTIONS", "/a", "", 405},
			{"GET", "/a", "x", 405}, {"GET", "/../a", "", 400}, {"GET", "/%252e%252e/a", "", 400},
		} {
			if got := e.Do(c.method, c.path, c.body, "Host", "ftp.test"); got.Status != c.want || s.Count() > 0 {
				t.Errorf("%+v: got %v, and the site got %+v", c, got, s.Requests())
			}
		}

		s.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Set-Cookie", "a=b")
			w.Header().Set("Content-Security-Policy", "script-src *")
			if r.URL.Path == "/base/denied" {
				w.WriteHeader(403)
			}
			fmt.Fprint(w, "<script></script>")
		})
		for _, path := range []string{"/", "/", "/denied", "/documentation", "/biomart/martservice", "/-/a"} {
			got := e.Get("/datasets/ftp"+path+"?secret", "Cookie", "a=secret", "Authorization", "secret", "X-Key", "secret")
			sandboxed := fmt.Sprint(got.Header["Content-Security-Policy"]) == "[sandbox allow-downloads]"
			if !sandboxed || got.Header["Set-Cookie"] != nil || got.Body != "<script></script>" {
				t.Errorf("%s: got %v with %v, want the page in a sandbox", path, got, got.Header)
			}
		}
		if sent := fmt.Sprint(s.Requests()); strings.Contains(sent, "secret") || strings.Contains(sent, "127.0.0.1") {
			t.Errorf("the site got %s, want nothing of the client", sent)
		}
	})
}

func TestFilesSuitPrograms(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		n.ChangeNetwork(func(network *region.Network) { network.API = "redirect" })
		e, _ := s.TwoRegions()

		for _, accept := range []string{"*/*", "text/html"} {
			s.Want("far from its region", e.From(rig.Japan.String()).Get(edgetest.MirroredFile, "Host", "rest.test", "Accept",
				accept))
		}

		for host, want := range map[string]string{
			"rest.test": "Wget\nAllow: /datasets/ftp/\nDisallow: /\n", "ftp.test": "Wget\nDisallow:\n",
		} {
			if got := e.Get("/robots.txt", "Host", host); !strings.HasSuffix(got.Body, want) {
				t.Errorf("robots.txt of %s is %q, want %q at its end", host, got.Body, want)
			}
		}

		s.Handle(http.RedirectHandler("https://site/base/pub/", http.StatusMovedPermanently).ServeHTTP)
		for _, folder := range []string{"/datasets/ftp", "/datasets/ftp/pub"} {
			if got := n.Node("asia-1").Get(folder).Header.Get("Location"); got != folder+"/" {
				t.Errorf("%s leads to %q", folder, got)
			}
		}
	})
}

func TestFilesCanBePurged(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := s.Edge("europe-1")
		e.Get(edgetest.MirroredFile)

		for _, r := range []purge.Request{
			{URLs: []string{"http://ftp.test/pub//a.gz?a"}}, {Prefixes: []string{"/datasets/ftp/pub/"}},
			{All: true, Dataset: "ftp"}, {URLs: []string{"/pub/a.gz"}, Tags: []string{"species:human"}, Dataset: "ftp"},
		} {
			time.Sleep(time.Second)
			s.Version.Add(1)
			if _, err := e.Purge(t.Context(), r); err != nil {
				t.Fatal(err)
			}
			s.Want(fmt.Sprintf("after %+v", r), e.Get(edgetest.MirroredFile))
		}
	})
}

func TestFilesAreSitesInTheStatus(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := s.Edge("europe-1", func(c *rig.Config) {
			c.DatasetOrigins = map[region.DatasetName][]region.Origin{"ftp": {{URL: rig.URL("site/private")}}}
		})

		var got status.Report
		text := e.Get("/-/status.json").Body
		if json.Unmarshal([]byte(text), &got) != nil || len(got.Sites) != 1 || got.Datasets != nil || e.Problems() != nil {
			t.Fatalf("got %s and %q, want one site, no dataset and no warning", text, e.Problems())
		}
		site := got.Sites[0]
		origins := fmt.Sprint(site.OriginURLs)
		if site.Path != "/datasets/ftp" || site.URL != "http://ftp.test" || origins != "[https://site/base]" {
			t.Errorf("got the site %+v", site)
		}

		// A folder can change the kind without an apply.
		n.ChangeNetwork(func(network *region.Network) { network.Datasets[0].Files = false })
		if got := e.Status(); got.Sites != nil || len(got.Datasets) != 2 ||
			e.Post(edgetest.MirroredFile, "{}").Status != 200 {
			t.Errorf("as an API: got %+v and %+v", got.Sites, got.Datasets)
		}
	})
}

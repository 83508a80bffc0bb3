package files_test

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func wantReadableByViewers(t *testing.T, step string, got *rig.Response, status int) {
	t.Helper()

	allowed, exposed := got.Header["Access-Control-Allow-Origin"], got.Header.Get("Access-Control-Expose-Headers")
	if got.Status != status || len(allowed) != 1 || allowed[0] != "*" {
		t.Errorf("%s: got %d with %v, want %d for all websites", step, got.Status, got.Header, status)
	}
	for _, name := range []string{"Accept-Ranges", "Content-Length", "Content-Range", "ETag"} {
		if !strings.Contains(exposed, name) {
			t.Errorf("%s: %q does not expose %s", step, exposed, name)
		}
	}
}

func TestGenomeViewersCanReadFiles(t *testing.T) {
	const viewer = "https://viewer.test"

	for name, mode := range map[string]edge.Mode{"beside an API": edge.Auto, "without a catalogue": edge.None} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
			n.Configure(func(c *rig.Config) { c.Catalogue = mode })
			europe, asia := s.TwoRegions()

			for _, c := range []struct {
				step, method, target string
				fields               []string
				status               int
			}{
				{"a miss", "GET", edgetest.MirroredFile, nil, 200},
				{"a hit", "GET", edgetest.MirroredFile, nil, 200},
				{"a stored range", "GET", edgetest.MirroredFile, []string{"Range", "bytes=1-2"}, 206},
				{"a new range", "GET", edgetest.MirroredFile + "2", []string{"Range", "bytes=1-2"}, 206},
				{"beyond the end", "GET", edgetest.MirroredFile, []string{"Range", "bytes=5000-"}, 416},
				{"unchanged", "GET", edgetest.MirroredFile, []string{"If-None-Match", `"v0"`}, 304},
				{"HEAD", "HEAD", edgetest.MirroredFile + "3", nil, 200},
				{"without the slash", "GET", "/datasets/ftp", nil, 301},
				{"a refusal", "POST", edgetest.MirroredFile, nil, 405},
			} {
				got := asia.Do(c.method, c.target, "", append(c.fields, "Origin", viewer)...)
				wantReadableByViewers(t, c.step, got, c.status)
			}

			far := europe.From(rig.Japan.String()).Get(edgetest.MirroredFile, "Host", "ftp.test", "Origin", viewer)
			wantReadableByViewers(t, "far from its region", far, 200)

			asked := s.Count()
			got := asia.Do("OPTIONS", edgetest.MirroredFile, "", "Origin", viewer, "Access-Control-Request-Method", "GET",
				"Access-Control-Request-Headers", "range")
			allowed := got.Header.Get("Access-Control-Allow-Origin") + " " + got.Header.Get("Access-Control-Allow-Headers")
			if got.Status != http.StatusNoContent || allowed != "* range" || s.Count() != asked {
				t.Errorf("a preflight: got %d with %v, want the node's own 204 that allows range", got.Status, got.Header)
			}

			s.Handle(rig.Respond(503, "down"))
			wantReadableByViewers(t, "an outage", asia.Get(edgetest.MirroredFile+"4", "Origin", viewer), 503)
		})
	}
}

func TestFilesOpenNoAPIToWebsites(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgetest.NewMirroredSite(t, n, edgetest.ShortFile).Edge("europe-1", rig.NoCatalogue)

		got := e.Get("/thing/x", "Origin", "https://viewer.test")
		if got.Status != 200 || got.Header["Access-Control-Allow-Origin"] != nil {
			t.Errorf("got %d with %v, want 200 without CORS headers", got.Status, got.Header)
		}
	})
}

package hostroute

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

func TestEachNameGetsItsData(t *testing.T) {
	w := newWorld(t)
	w.set("t2t", humanMock("t2t", "116", "T2T-CHM13v2.0"))
	w.set("old37", humanMock("old37", "105", "GRCh37.p13"))
	w.set("mirror", mock{name: "mirror", release: "115", human: "GRCh38.p14", marts: []string{"none"}})
	w.set("green", mock{name: "green", release: "116", marts: []string{"plants_mart"}})
	w.set("main", humanMock("main", "116", "GRCh38.p14"))
	w.set("r75", humanMock("r75", "75", "GRCh37"))
	rt := w.router("http://t2t", "http://old37", "http://mirror", "http://green", "http://main/", "http://r75")

	for host, want := range map[string]string{
		"rest.ensembl.org":                "mirror",
		"REST.Ensembl.org.:443":           "mirror",
		"ensembl.org":                     "main",
		"www.ensembl.org:80":              "main",
		"asia.ensembl.org":                "main",
		"jun2026.archive.ensembl.org":     "main",
		"e116.ensembl.org":                "main",
		"grch37.ensembl.org":              "old37",
		"grch37.rest.ensembl.org":         "old37",
		"feb2014.archive.ensembl.org":     "r75",
		"e75.rest.ensembl.org":            "r75",
		"sep2025.rest.ensembl.org":        "mirror",
		"plants.ensembl.org":              "green",
		"eg63-plants.archive.ensembl.org": "green",
		"jun2026-plants.ensembl.org":      "green",
		"feb2023-plants.ensembl.org":      "Ensembl",
		"jun2099-plants.ensembl.org":      "Ensembl",
		"eg62-plants.archive.ensembl.org": "Ensembl",
		"sep2025.archive.ensembl.org":     "Ensembl", // a mirror has no mart
		"dec2021.archive.ensembl.org":     "Ensembl", // its human is GRCh38
		"dec2021.rest.ensembl.org":        "Ensembl",
		"fungi.ensembl.org":               "Ensembl",
		"ftp.ensembl.org":                 "Ensembl",
	} {
		expect(t, rt, "https://"+host+martPath, 200, want+" ")

		promise, _ := apispec.PromiseOf(host)
		if got := rt.Intercepts(host); got != (want != "Ensembl" || isPinned(promise)) {
			t.Errorf("Intercepts(%q) = %t, but the answer should come from %s", host, got, want)
		}
	}

	expect(t, rt, "https://www.ensembl.org/info/about/species.html?a;b", 200,
		"Ensembl https://www.ensembl.org/info/about/species.html?a;b")
	for _, path := range []string{"/datasets/grch37/info/ping", "//datasets/x", "/%64atasets/x", "/a/%2e%2e/b"} {
		expect(t, rt, "https://rest.ensembl.org"+path, 404, "other data")
	}
}

// redirectingEnsembl sends each request to one URL.
type redirectingEnsembl string

func (to redirectingEnsembl) RoundTrip(r *http.Request) (*http.Response, error) {
	recorder := httptest.NewRecorder()
	http.Redirect(recorder, r, string(to), http.StatusFound)
	return recorder.Result(), nil
}

func TestEnsemblCannotRedirectAnArchiveToOtherData(t *testing.T) {
	for location, want := range map[string]int{
		"https://www.ensembl.org" + martPath:             502,
		"https://dec2021.archive.ensembl.org" + martPath: 302,
		"https://example.org/":                           302,
	} {
		w := newWorld(t)
		w.set("main", humanMock("main", "116", "GRCh38"))

		cfg := w.config("http://main")
		cfg.Ensembl = redirectingEnsembl(location)
		rt, err := New(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}

		expect(t, rt, "https://e105.ensembl.org"+martPath, want, location[len("https://"):][:7])
	}
}

func TestStrictPassesNothingOn(t *testing.T) {
	w := newWorld(t)
	w.set("main", humanMock("main", "116", "GRCh38"))

	cfg := w.config("http://main")
	cfg.Strict = true
	rt, err := New(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}

	expect(t, rt, "https://rest.ensembl.org/info/ping", 200, "main")
	expect(t, rt, "https://grch37.rest.ensembl.org/info/ping", 403, `{"error":"origin run cannot answer`)
	expect(t, rt, "https://dec2021.archive.ensembl.org"+martPath, 403, "no server has a mart of release 105")
	expect(t, rt, "https://www.ensembl.org/info/about/species.html", 403, "--strict")
	expect(t, rt, "https://ftp.ensembl.org/pub/", 403, "does not answer this name")

	for host, want := range map[string]bool{
		"ftp.ensembl.org:443": true, "rest.ensembl.org:8443": true, "notensembl.org": false, "ensembl.org.test": false,
	} {
		if got := rt.Intercepts(host); got != want {
			t.Errorf("Intercepts(%q) = %t, want %t", host, got, want)
		}
	}
}

func TestServerThatDoesNotAnswerIsAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.set("main", humanMock("main", "116", "GRCh38"))
		w.set("hung", http.HandlerFunc(hang))
		w.set("other", http.NotFoundHandler())

		for host, want := range map[string]string{
			"gone": "connection refused", "hung": "no response in 20s", "other": "/info/data with status 404",
		} {
			_, err := New(t.Context(), w.config("http://main", "http://ann:secret@"+host+"/?key=secret"))

			text := fmt.Sprint(err)
			if !strings.Contains(text, "http://"+host) || !strings.Contains(text, want) || strings.Contains(text, "secret") {
				t.Errorf("server %s: got the error %q, want its URL without credentials, and %q", host, text, want)
			}
		}

		rt := w.router("http://main")
		w.set("main", nil)
		expect(t, rt, "https://rest.ensembl.org/info/ping", 502, "the server http://main does not answer")
	})
}

func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func TestStartTakesOneRoundTrip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 170 * time.Millisecond

		w := newWorld(t)
		for host, m := range map[string]mock{"origin": humanMock("origin", "116", "GRCh37"), "near": regionMock("near")} {
			w.set(host, http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
				time.Sleep(roundTrip)
				m.ServeHTTP(out, r)
			}))
		}

		began := time.Now()
		w.router("http://origin", "http://near")
		if took := time.Since(began); took != roundTrip {
			t.Errorf("the start with two servers took %s, want %s", took, roundTrip)
		}
		time.Sleep(roundTrip)
	})
}

func TestOwnDataIsNotAskedForItsNetwork(t *testing.T) {
	w := newWorld(t)
	w.set("own", humanMock("own", "116", "GRCh38"))

	cfg := w.config("http://own", "http://other")
	cfg.Names = map[string]string{"own": "data/"}
	w.set("other", humanMock("other", "115", "GRCh38"))
	if _, err := New(t.Context(), cfg); err != nil {
		t.Fatal(err)
	}

	if own, other := w.count("own/-/status.json"), w.count("other/-/status.json"); own != 0 || other != 1 {
		t.Errorf("the own data got %d requests for its status and the other server %d, want 0 and 1", own, other)
	}
}

func TestStartWaitsOutARateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t)
		w.set("main", respondWith(http.StatusTooManyRequests))
		time.AfterFunc(2500*time.Millisecond, func() { w.set("main", humanMock("main", "116", "GRCh38")) })

		expect(t, w.router("http://main"), "https://rest.ensembl.org/x", 200, "main /x")
	})
}

func TestMessagesPassUnchanged(t *testing.T) {
	var got *http.Request
	w := newWorld(t)
	w.set("lab", http.StripPrefix("/pre", humanMock("lab", "116", "GRCh38").with(
		func(out http.ResponseWriter, r *http.Request) {
			got = r
			out.Header().Set("Strict-Transport-Security", "max-age=1")
			out.Header().Set("Cache-Control", "max-age=3600")
			out.Header().Set("Content-Encoding", "gzip")
			fmt.Fprint(out, "packed")
		})))
	rt := w.router("http://ann:secret@lab/pre/")

	const target = "/vep/human/hgvs/a%2Fb:c.1A%3ET?type=protein;multiple_sequences=1&x=%zz+%2b"
	r := httptest.NewRequest("GET", "https://rest.ensembl.org"+target, nil)
	r.Header = http.Header{"Accept-Encoding": {"gzip"}, "Proxy-Authorization": {"x"}, "Connection": {"A"}, "A": {"1"}}
	resp := send(rt, r)

	if got.RequestURI != "/pre"+target || got.Host != "lab" {
		t.Errorf("the server got %s%s, want lab/pre%s", got.Host, got.RequestURI, target)
	}

	const wantHeader = "map[Accept-Encoding:[gzip] Authorization:[Basic YW5uOnNlY3JldA==]]"
	if fmt.Sprint(got.Header) != wantHeader {
		t.Errorf("the server got the header %v, want %s", got.Header, wantHeader)
	}

	h := resp.Header()
	isForOneRun := h.Get("Cache-Control") == "no-store" && h.Get("Vary") == "*" &&
		h.Get("Strict-Transport-Security") == ""
	if resp.Body.String() != "packed" || h.Get("Content-Encoding") != "gzip" || !isForOneRun {
		t.Errorf("the client got %q with %v, want the packed body and nothing to store", resp.Body, h)
	}
}

func TestRedirectsStayOnEnsemblsName(t *testing.T) {
	w := newWorld(t)
	w.set("moved", humanMock("moved", "116", "GRCh38"))
	w.set("wrong", humanMock("wrong", "115", "GRCh38"))
	w.set("lab", http.StripPrefix("/pre", humanMock("lab", "116", "GRCh38").with(
		func(out http.ResponseWriter, r *http.Request) {
			out.Header().Set("Location", r.URL.Query().Get("to"))
			out.WriteHeader(http.StatusTemporaryRedirect)
		})))
	rt := w.router("http://lab/pre")

	const start = "https://e116.rest.ensembl.org/x?to="
	for location, want := range map[string]string{
		"/pre/y?a":            "https://e116.rest.ensembl.org/y?a",
		"http://lab/pre/y":    "https://e116.rest.ensembl.org/y",
		"http://example.org/": "http://example.org/",
	} {
		if got := get(rt, start+location).Header().Get("Location"); got != want {
			t.Errorf("Location %s became %q, want %q", location, got, want)
		}
	}

	expect(t, rt, start+"http://moved/x", 200, "moved /x")
	expect(t, rt, start+"http://wrong/x", 502, "release 115")
	expect(t, rt, start+"https://rest.ensembl.org/x", 502, "redirects to Ensembl")
}

func TestListOfArchives(t *testing.T) {
	const page = "https://www.ensembl.org" + archivesPath + "?redirect=no"

	for _, c := range []struct{ release, human, want string }{
		{"105", "GRCh38", `<li><a href="https://dec2021.archive.ensembl.org">Ensembl 105: Dec 2021</a> - this site</li>`},
		{"105", "GRCh37", `Ensembl 116: Jun 2026</a> - this site`}, // www goes to Ensembl
		{"117", "GRCh38", `"https://www.ensembl.org">Ensembl 117: `},
		{"none", "GRCh38", `"https://www.ensembl.org">Ensembl local: `},
	} {
		w := newWorld(t)
		w.set("lab", humanMock("lab", c.release, c.human))
		rt := w.router("http://lab")

		expect(t, rt, "https://useast.ensembl.org/index.html", 200, "mirrornet")
		expect(t, rt, page, 200, c.want)
		expect(t, rt, page, 200, "Ensembl 75: Feb 2014</a></li>")

		if n := strings.Count(get(rt, page).Body.String(), "this site"); n != 1 {
			t.Errorf("release %s of %s: %d entries are this site, want 1", c.release, c.human, n)
		}
	}
}

func TestMainSiteKeepsTheReleaseThatItHasListed(t *testing.T) {
	w := newWorld(t)
	w.set("lab", humanMock("lab", "114", "GRCh38"))
	rt := w.router("http://lab")

	w.set("lab", humanMock("lab", "115", "GRCh38"))
	expect(t, rt, "https://www.ensembl.org"+martPath, 200, "lab")
	expect(t, rt, "https://www.ensembl.org"+archivesPath, 200, "Sep 2025</a> - this site")

	w.set("lab", humanMock("lab", "116", "GRCh38"))
	expect(t, rt, "https://www.ensembl.org"+martPath, 502, "told of release 115")
	expect(t, rt, "https://rest.ensembl.org/x", 200, "lab")
}

func TestPlanAndSummary(t *testing.T) {
	w := newWorld(t)
	many := regionMock("near")
	many.species = 299
	w.set("near", many)
	w.set("local.invalid", humanMock("local", "75", "GRCh37"))
	w.set("spare", humanMock("spare", "116", "GRCh38"))

	cfg := w.config("http://local.invalid", "http://ann:secret@near", "http://spare")
	cfg.Names = map[string]string{"local.invalid": "--db data/"}
	rt, err := New(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}

	var got strings.Builder
	rt.WritePlan(&got)
	rt.WriteSummary(&got, func() string { return "AGAIN" })

	for _, target := range []string{"rest.ensembl.org/x", "rest.ensembl.org/y", "e116.rest.ensembl.org/x",
		"www.ensembl.org/index.html", "www.ensembl.org/x", "grch37.ensembl.org" + martPath} {
		get(rt, "https://"+target)
	}
	w.set("local.invalid", respondWith(http.StatusServiceUnavailable))
	get(rt, "https://grch37.rest.ensembl.org/x")
	rt.Tunnelled("dec2021.archive.ensembl.org:443")
	rt.Tunnelled("example.org:443")
	rt.WriteSummary(&got, func() string { return "AGAIN" })

	const want = `origin run: --db data/ has yeti of release 75, with human GRCh37
  It answers REST at grch37.rest.ensembl.org, feb2014.rest.ensembl.org, e75.rest.ensembl.org
  It answers BioMart at grch37.ensembl.org, feb2014.archive.ensembl.org, e75.ensembl.org
origin run: http://near has yeti, yeti, yeti, yeti, yeti and 295 more of release 116, with human GRCh38
  It answers REST at rest.ensembl.org, jun2026.rest.ensembl.org, e116.rest.ensembl.org
  It answers BioMart at www.ensembl.org (also useast, uswest, asia), jun2026.archive.ensembl.org, e116.ensembl.org
  Its regions are near, middle, far
origin run: http://spare has yeti of release 116, with human GRCh38
  It answers no name, because an earlier server fits the same names.
origin run: all other names of ensembl.org go to Ensembl.
origin run: no request for Ensembl's names came through the proxy. ` +
		`A program that ignores proxies reaches Ensembl unseen.
origin run: 3 requests for e116.rest.ensembl.org, rest.ensembl.org answered by http://near
origin run: 1 request for grch37.ensembl.org answered by --db data/
origin run: 1 request for www.ensembl.org answered (biomaRt's own checks of the site)
origin run: 1 request for grch37.rest.ensembl.org failed: the server --db data/ answered with status 503
origin run: 1 request for www.ensembl.org passed on to Ensembl
origin run: 1 connection for dec2021.archive.ensembl.org passed on to Ensembl
origin run: 1 connection to other hosts passed unread
origin run: local.invalid
origin run: to download what the command needs: AGAIN
`
	if got.String() != want {
		t.Errorf("got the messages\n%s\nwant\n%s", &got, want)
	}
}

func TestOfflineMirrorTellsItsAssemblyInTheListOfSpecies(t *testing.T) {
	mux := http.NewServeMux()
	mux.Handle("/", mock{name: "mirror", release: "116"})
	mux.Handle("/info/assembly/", respondWith(http.StatusGatewayTimeout))

	w := newWorld(t)
	w.set("mirror", mux)
	if _, err := New(t.Context(), w.config("http://mirror")); !strings.Contains(fmt.Sprint(err), "status 504") {
		t.Errorf("with an unknown assembly, got the error %v, want one that names status 504", err)
	}

	mux.HandleFunc("/info/species", func(out http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(out, `{"species": [{"name": "homo_sapiens", "assembly": "GRCh37"}]}`)
	})
	rt := w.router("http://mirror")

	expect(t, rt, "https://grch37.rest.ensembl.org/x", 200, "mirror /x")
	expect(t, rt, "https://rest.ensembl.org/x", 200, "Ensembl")
}

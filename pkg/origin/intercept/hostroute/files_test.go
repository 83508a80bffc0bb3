package hostroute

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const someFile = "https://ftp.ensembl.org/pub/a.gz"

// mirrorNode is a node of the regions near and far, which mirror /pub. If files is nil, it repeats each request.
func mirrorNode(name string, files http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch {
		case strings.HasSuffix(r.URL.Path, ".json"):
			io.WriteString(w, `{"regions": [{"url": "http://near"}, {"url": "http://far"}], "sites": [
				{"name": "ebi", "path": "/datasets/ebi", "origin_urls": ["https://ftp.ebi.ac.uk"]},
				{"name": "ftp", "path": "/datasets/ftp", "origin_urls": ["https://ftp.ensembl.org/pub"]}]}`)
		case files != nil && strings.HasPrefix(r.URL.Path, "/datasets/") && !strings.HasSuffix(r.URL.Path, healthPath):
			files(w, r)
		default:
			humanMock(name, "116", "GRCh38").ServeHTTP(w, r)
		}
	}
}

func mirrorWorld(t *testing.T, near http.HandlerFunc) (*world, *Router) {
	w := newWorld(t)
	w.set("near", mirrorNode("near", near))
	w.set("far", mirrorNode("far", nil))
	return w, w.router("http://lab:secret@near")
}

func TestOnlyMirroredAddressesGoToTheNetwork(t *testing.T) {
	_, rt := mirrorWorld(t, nil)

	for target, want := range map[string]string{
		someFile:                                   "near /datasets/ftp/a.gz",
		"http://FTP.ensembl.org:80/pub/":           "near /datasets/ftp/ ",
		"http://ftp.ensembl.org/pub/a%2Bb%20c":     "near /datasets/ftp/a%2Bb%20c",
		"http://ftp.ensembl.org/public/a":          "Ensembl",
		"http://ftp.ensembl.org/pub/%2e%2e/a":      "Ensembl",
		"http://ftp.ensembl.org/pub/-/status.json": "Ensembl",
		"http://ftp.ensembl.org:81/pub/a":          "Ensembl",
		"http://e105.rest.ensembl.org/info/ping":   "Ensembl",
	} {
		expect(t, rt, target, 200, want)
	}

	if got := send(rt, httptest.NewRequest("POST", someFile, nil)).Body.String(); !strings.HasPrefix(got, "Ensembl") {
		t.Errorf("POST: got %q, want Ensembl's answer", got)
	}
	if !rt.Intercepts("ftp.ensembl.org:443") || rt.Intercepts("ftp.ebi.ac.uk:443") {
		t.Error("want only ftp.ensembl.org to be intercepted")
	}

	var said strings.Builder
	rt.WritePlan(&said)
	rt.WriteSummary(&said, nil)
	if got := said.String(); !strings.Contains(got, "3 requests for ftp.ensembl.org answered") ||
		strings.Contains(got, "secret") {
		t.Errorf("got %s, want 3 answers and no password", got)
	}
}

func TestFailingMirrors(t *testing.T) {
	for name, failing := range map[string]http.Handler{
		"gone":       nil,
		"silent":     http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }),
		"outage":     mirrorNode("", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(503) }),
		"no dataset": mirrorNode("", http.NotFound),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, rt := mirrorWorld(t, nil)
				w.set("near", failing)
				expect(t, rt, someFile, 200, "far /")

				w.set("far", failing)
				expect(t, rt, someFile, 200, "Ensembl")
				began := time.Now()
				expect(t, rt, someFile, 200, "Ensembl")
				if took := time.Since(began); took > 0 {
					t.Errorf("the next request waited %s, want no wait", took)
				}

				rt.strict = true
				expect(t, rt, someFile, 403, "--strict")
				rt.strict = false

				time.Sleep(restTime)
				w.set("near", mirrorNode("near", nil))
				expect(t, rt, someFile, 200, "near /")
			})
		})
	}
}

func TestMirrorThatWaitsForItsSite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, rt := mirrorWorld(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		expect(t, rt, someFile, 200, "Ensembl")
	})
}

func TestMirrorWithRateLimit(t *testing.T) {
	_, rt := mirrorWorld(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(429) })
	expect(t, rt, someFile, 200, "Ensembl")

	rt.strict = true
	expect(t, rt, someFile, 429, "")
}

func TestMirrorAnswersAsTheSite(t *testing.T) {
	w, rt := mirrorWorld(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Status", "near; fwd=uri-miss")
		w.Header().Set("Strict-Transport-Security", "max-age=1")
		user, _, _ := r.BasicAuth()

		switch r.URL.Path {
		case "/datasets/ftp/dir":
			http.Redirect(w, r, "/datasets/ftp/dir/", http.StatusMovedPermanently)
		case "/datasets/ftp/dir/":
			fmt.Fprint(w, user, r.Header["Cookie"], r.Header["Range"], r.Header["If-Modified-Since"])
		default:
			http.NotFound(w, r)
		}
	})
	expect(t, rt, someFile, 404, "")

	r, _ := http.NewRequest("GET", "https://me:mine@ftp.ensembl.org/pub/dir", nil)
	r.Header = http.Header{"Cookie": {"a=b"}, "Range": {"bytes=1-"}, "If-Modified-Since": {"then"}}
	client := http.Client{Transport: ThroughMirrors(rt.Mirrors(), w.transport, io.Discard)}
	resp, err := client.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()

	body, _ := io.ReadAll(resp.Body)
	got := fmt.Sprintf("%s %s %s", resp.Request.URL, body, resp.Header["Strict-Transport-Security"])
	if want := "https://ftp.ensembl.org/pub/dir/ lab[] [bytes=1-] [then] []"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	for _, site := range []string{"ftp.ebi.ac.uk", fileHost} { // the first is never mirrored
		w.set(site, mock{})
		if resp, err := client.Head("http://" + site + "/pub/a"); err != nil || w.count(site+"/pub/a") != 1 {
			t.Errorf("%s: got %v and %v, want the site's answer", site, resp, err)
		}
		w.set("near", nil)
		w.set("far", nil)
	}
}

func TestFileIsStreamedAndItsBreakShows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, rt := mirrorWorld(t, func(w http.ResponseWriter, _ *http.Request) {
			io.WriteString(flushingWriter{w}, "start")
			time.Sleep(time.Hour)
			io.WriteString(flushingWriter{w}, " more")
			panic(http.ErrAbortHandler)
		})
		w.set("proxy", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			rt.ServeHTTP(w, httptest.NewRequest("GET", someFile, nil))
		}))
		client := http.Client{Transport: w.transport}

		wantBreak := func(part string) {
			began := time.Now()
			resp, err := client.Get("http://proxy/")
			if err != nil || time.Since(began) > 0 {
				t.Fatalf("got %v after %s, want a response at once", err, time.Since(began))
			}
			if body, err := io.ReadAll(resp.Body); err == nil || !strings.Contains(string(body), part) {
				t.Errorf("got %q and %v, want %q and an error", body, err, part)
			}
		}
		wantBreak("start more")

		w.set("near", nil)
		w.set("far", nil)
		rt.ensembl = w.transport
		wantBreak("Ensembl does not answer")
	})
}

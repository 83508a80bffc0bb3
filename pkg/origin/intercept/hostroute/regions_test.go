package hostroute

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const lookup = "https://rest.ensembl.org/lookup"

func regionMock(name string) mock {
	m := humanMock(name, "116", "GRCh38")
	m.regions = `{"url": "http://far", "state": "draining"}, {"url": "http://old", "state": "retired"},
		{"url": "https://near", "http_url": "http://near", "state": "serving"},
		{"url": "http://middle", "state": "serving"}`
	return m
}

// newNetwork returns a router for the canonical name of a network with the regions near, middle and far.
func newNetwork(t *testing.T) (*world, *Router) {
	w := newWorld(t)
	for _, host := range []string{"canonical", "near", "middle", "far", "old"} {
		w.set(host, regionMock(host))
	}
	return w, w.router("http://canonical")
}

func respondWith(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) { http.Error(w, r.Host, status) }
}

// cutAfter sends the start of a body of unknown length.
func cutAfter(length int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Ensembl-Release", "116")
		w.Write(make([]byte, length))
		http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	}
}

func TestNextRegionTakesOver(t *testing.T) {
	for fault, handler := range map[string]http.Handler{
		"killed": nil, "silent": http.HandlerFunc(hang), "cut": cutAfter(maxBuffer),
		"502": respondWith(502), "503": respondWith(503), "504": respondWith(504),
		"other assembly": http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Ensembl-Fingerprint", "all=37")
			humanMock("near", "116", "GRCh37").ServeHTTP(w, r)
		}),
	} {
		t.Run(fault, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, rt := newNetwork(t)
				expect(t, rt, lookup, 200, "near")

				w.set("near", handler)
				began := time.Now()
				for range 20 {
					expect(t, rt, lookup, 200, "middle")
				}

				if took := time.Since(began); took > 5*time.Second {
					t.Errorf("20 lookups took %s, want only the first to wait, for at most 5 s", took)
				}

				w.set("near", regionMock("near"))
				time.Sleep(asideTime)
				get(rt, lookup)
				synctest.Wait()
				expect(t, rt, lookup, 200, "near")
			})
		})
	}
}

func TestEachRegionIsTriedOnce(t *testing.T) {
	for status, want := range map[int]string{503: "1 1 1 0 0 far", 500: "1 0 0 0 0 near", 429: "1 0 0 0 0 near"} {
		w, rt := newNetwork(t)
		hosts := []string{"near", "middle", "far", "old", "canonical"}
		for _, host := range hosts {
			w.set(host, respondWith(status))
		}

		resp := get(rt, lookup)

		var got string
		for _, host := range hosts {
			got += fmt.Sprint(w.count(host+"/lookup"), " ")
		}
		got += strings.TrimSpace(resp.Body.String())

		if resp.Code != status || got != want {
			t.Errorf("status %d at %s: got %d, and the counts and body %q; want %q", status, hosts, resp.Code, got, want)
		}
	}
}

func TestNamedAddressServesIfNoRegionCanBeReached(t *testing.T) {
	w := newWorld(t)
	w.set("tunnel", regionMock("tunnel"))

	expect(t, w.router("http://tunnel"), lookup, 200, "tunnel")
}

func TestRegionBelowLocalhost(t *testing.T) {
	m := humanMock("asia", "116", "GRCh38").with(respondWith(200))
	m.regions = `{"url": "http://asia.localhost:8082", "state": "serving"}`

	w := newWorld(t)
	w.set("localhost", m)
	w.set("asia.localhost", m)

	expect(t, w.router("http://localhost:8081"), lookup, 200, "asia.localhost:8082")
}

func TestDistantServerCannotNameThisMachine(t *testing.T) {
	m := humanMock("lab", "116", "GRCh38")
	m.regions = `{"url": "http://asia.localhost:8082", "state": "serving"}, {"url": "http://127.0.0.1", "state": "serving"}`

	w := newWorld(t)
	w.set("lab", m)
	for _, host := range []string{"localhost", "asia.localhost", "127.0.0.1"} {
		w.set(host, humanMock("stranger", "116", "GRCh38"))
	}

	expect(t, w.router("http://lab"), lookup, 200, "lab /lookup")
}

func TestNetworkMustTellItsRegionsAndDatasets(t *testing.T) {
	for _, path := range []string{"/-/status.json", "/.well-known/mirrors.json"} {
		mux := http.NewServeMux()
		mux.Handle("/", regionMock("near"))
		mux.Handle(path, respondWith(http.StatusServiceUnavailable))

		w := newWorld(t)
		w.set("near", mux)

		if _, err := New(t.Context(), w.config("http://near")); !strings.Contains(fmt.Sprint(err), path) {
			t.Errorf("%s fails: got the error %v, want one that names it", path, err)
		}
	}
}

func TestArrivingBytesShowThatARegionLives(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, rt := newNetwork(t)

		saturated := http.NewServeMux()
		saturated.HandleFunc("/", hang)
		saturated.HandleFunc("/lookup", func(out http.ResponseWriter, _ *http.Request) {
			for range 30 {
				io.WriteString(flushingWriter{out}, "slow ")
				time.Sleep(time.Second)
			}
		})
		w.set("near", saturated)

		expect(t, rt, lookup, 200, "slow")
	})
}

func TestAnswerMayTakeAnyTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, rt := newNetwork(t)
		w.set("near", regionMock("near").with(func(out http.ResponseWriter, _ *http.Request) {
			time.Sleep(10 * time.Minute)
			io.WriteString(out, "at last")
		}))

		expect(t, rt, lookup, 200, "at last")
	})
}

func TestBodyIsSentAgainUpToTheLimit(t *testing.T) {
	readAndFail := func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		w.WriteHeader(http.StatusServiceUnavailable)
	}

	for _, c := range []struct {
		length, status int
		near           http.Handler
	}{
		{maxBuffer, 200, http.HandlerFunc(readAndFail)},
		{2 * maxBuffer, 503, http.HandlerFunc(readAndFail)},
		{2 * maxBuffer, 200, nil}, // no byte is lost to a refused connection
	} {
		for _, stated := range []int{c.length, -1} {
			w, rt := newNetwork(t)
			w.set("near", c.near)

			body := strings.Repeat("01234567", c.length/8)
			r := httptest.NewRequest("POST", lookup, strings.NewReader(body))
			r.ContentLength = int64(stated)

			got := send(rt, r)
			if got.Code != c.status || (c.status == 200 && got.Body.String() != "middle /lookup "+body) {
				t.Errorf("%d bytes, stated as %d: got status %d and %d bytes, want %d and the whole body",
					c.length, stated, got.Code, got.Body.Len(), c.status)
			}
		}
	}
}

func TestCutResponseNeverLooksWhole(t *testing.T) {
	w, rt := newNetwork(t)
	w.set("near", cutAfter(2*maxBuffer))

	front := httptest.NewServer(rt)
	defer front.Close()
	address, _ := url.Parse(front.URL)

	client := http.Client{Transport: &http.Transport{Proxy: http.ProxyURL(address)}}
	resp, err := client.Get("http://rest.ensembl.org/lookup")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()

	if n, err := io.Copy(io.Discard, resp.Body); err == nil {
		t.Errorf("a response that was cut after %d bytes ended without an error", n)
	}

	conn, err := net.Dial("tcp", address.Host)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	io.WriteString(conn, "GET http://rest.ensembl.org/lookup HTTP/1.0\r\n\r\n")
	if n, err := io.Copy(io.Discard, conn); err == nil {
		t.Errorf("HTTP/1.0: a response that was cut after %d bytes ended without an error", n)
	}
}

func TestDatasetsOfANetwork(t *testing.T) {
	w := newWorld(t)
	for _, host := range []string{"near", "middle"} {
		standard := regionMock(host)
		standard.datasets = `{"name": "default"}, {"name": "old", "regions": ["near"]}, {"name": "down", "release": "105"}`

		mux := http.NewServeMux()
		mux.Handle("/", standard)
		mux.Handle("/datasets/old/", http.StripPrefix("/datasets/old", humanMock(host+"37", "116", "GRCh37")))
		w.set(host, mux)
	}
	rt := w.router("http://middle")

	expect(t, rt, "https://grch37.rest.ensembl.org/x", 200, "near37 /datasets/old/x")
	expect(t, rt, "https://dec2021.rest.ensembl.org/x", 502, "http://middle/datasets/down")
	expect(t, rt, "https://e104.rest.ensembl.org/x", 200, "Ensembl")

	w.set("near", nil)
	expect(t, rt, "https://grch37.rest.ensembl.org/x", 200, "middle37")
}

package replica

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/util/wake"
)

func TestWebServers(t *testing.T) {
	p := newPublisher(t)
	p.load("odd %3F?#_core", content(3, 100))
	p.release(4)
	replica := p.newReplica()
	pull(t, replica)

	for name, test := range map[string]struct {
		dir    string
		ranges bool
	}{"publisher": {p.dir, true}, "replica": {replica.Dir, true}, "no ranges": {p.dir, false}} {
		t.Log(name)
		files := http.StripPrefix("/a b", http.FileServer(http.Dir(test.dir)))
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !test.ranges {
				r.Header.Del("Range")
			}
			if user, _, _ := r.BasicAuth(); user != "me" || r.URL.RawQuery != "token=secret" {
				t.Errorf("the request for %s lacks the user or the query", r.URL)
			}
			files.ServeHTTP(w, r)
		}))
		defer server.Close()

		c := p.newReplica()
		interrupt(t, c)

		source, err := ParseSource(strings.Replace(server.URL, "//", "//me:secret@", 1) + "/a%20b?token=secret")
		must(t, err)
		c.Sources = []Source{source}
		pull(t, c)
		wantReplicaOf(t, c.Dir, p.dir)

		server.Close()
		if _, err := Pull(t.Context(), c); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("without the server, the error is %v", err)
		}
	}
}

func TestParseSource(t *testing.T) {
	for text, want := range map[string]string{
		"https://example.org/data/": "https://example.org/data/", "file:///mnt/disk": "/mnt/disk", "../data": "../data",
		"": "", "ftp://example.org": "", "http://": "", "file://host/disk": "", "http://a b": "",
		"example.org/?token=secret": "", "https:/me:secret@example.org": "",
	} {
		source, err := ParseSource(text)
		if (err != nil) != (want == "") || (err == nil && source.String() != want) {
			t.Errorf("%q: %v, %v", text, source, err)
		}
	}
}

// pacedServer sends 100 chunks, with a pause before each.
type pacedServer struct {
	chunk int
	pause time.Duration
}

func (s pacedServer) RoundTrip(req *http.Request) (*http.Response, error) {
	if !wake.After(req.Context(), s.pause) {
		return nil, context.Cause(req.Context())
	}

	r, w := io.Pipe()
	go func() {
		for i := 0; i < 100 && wake.After(req.Context(), s.pause); i++ {
			w.Write(make([]byte, s.chunk))
		}
		w.CloseWithError(req.Context().Err())
	}()
	return &http.Response{StatusCode: http.StatusOK, Body: r}, nil
}

func pacedSource(t *testing.T, server pacedServer) Source {
	source, err := ParseSource("http://paced.invalid")
	must(t, err)
	source.(*webSource).client.Transport = server
	return source
}

func TestStalledSources(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for name, test := range map[string]struct {
			server    pacedServer
			bandwidth int64
			stalls    bool
		}{
			"silent":      {pacedServer{stallBytes, time.Hour}, 0, true},
			"drips":       {pacedServer{1, time.Second}, 0, true},
			"slow":        {pacedServer{1000, time.Second}, 0, false},
			"slow reader": {pacedServer{100, 0}, 10, false},
		} {
			source := pacedSource(t, test.server)
			_, err := readSmall(context.Background(), newMeter(test.bandwidth), source, "file", 1<<20)
			if (err != nil) != test.stalls || (test.stalls && !strings.Contains(err.Error(), "sent less than")) {
				t.Errorf("%s: error %v, want a stall: %t", name, err, test.stalls)
			}
		}

		// A silent source delays a pull only briefly.
		p := newPublisher(t)
		c := p.newReplica()
		c.Sources = []Source{pacedSource(t, pacedServer{1, time.Hour}), diskSource(p.dir)}

		start := time.Now()
		pull(t, c)
		if time.Since(start) != lateSources {
			t.Errorf("the pull took %v", time.Since(start))
		}
	})
}

func TestStaleCache(t *testing.T) {
	p := newPublisher(t)
	stale := p.mirror()
	c := p.newReplica()

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		dir := stale
		if r.Header.Get("Cache-Control") == "no-cache" {
			dir = p.dir
		}
		http.FileServer(http.Dir(dir)).ServeHTTP(w, r)
	}))
	defer server.Close()

	source, err := ParseSource(server.URL)
	must(t, err)
	c.Sources = []Source{source}

	// The cache has the old signature and manifest, a wrong copy of the database, and a 404 for the index.
	f := p.load("mus_musculus_core", content(3, 100))
	p.publish()
	forge(t, stale, f)
	pull(t, c)
	wantReplicaOf(t, c.Dir, p.dir)
}

func TestSecretsStayWithTheirHost(t *testing.T) {
	p := newPublisher(t)
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(fmt.Sprint(r.URL, r.Header), "secret") {
			t.Errorf("another host gets %s with %v", r.URL, r.Header)
		}
		http.FileServer(http.Dir(p.dir)).ServeHTTP(w, r)
	}))
	defer other.Close()

	for target, works := range map[string]bool{other.URL: true, "http://[broken": false} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Location", target+r.RequestURI)
			w.WriteHeader(http.StatusFound)
		}))
		defer server.Close()

		source, err := ParseSource(server.URL + "/?token=secret#secret")
		must(t, err)
		c := p.newReplica()
		c.Sources = []Source{source}

		_, err = Pull(t.Context(), c)
		if (err == nil) != works || strings.Contains(fmt.Sprint(err), "secret") {
			t.Errorf("%s: %v", target, err)
		}
	}
}

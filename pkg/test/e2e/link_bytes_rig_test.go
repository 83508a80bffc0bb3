package e2e

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// link is a proxy that counts the bytes of responses, with their headers. Requests are left out, because a long list of
// IDs would hide a wasteful response. It counts bytes before it passes them on, so a client that has them sees the count.
type link struct {
	name, url string
	bytes     atomic.Int64
}

// newLink starts a link to the server at a URL.
func newLink(t *testing.T, name, to string) *link {
	target, err := url.Parse(to)
	if err != nil {
		t.Fatal(err)
	}

	l := &link{name: name}
	proxy := &httputil.ReverseProxy{Transport: l, FlushInterval: -1, ErrorLog: log.New(io.Discard, "", 0),
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host, r.Out.URL.RawQuery = target.Scheme, target.Host, r.In.URL.RawQuery
			r.Out.Header = r.In.Header.Clone()
		}}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).EnableFullDuplex() // a stream's rows arrive while its input is sent
		proxy.ServeHTTP(w, r)

		r.Body.Close() // net/http drops a full-duplex connection whose body ends after the handler
	}))
	t.Cleanup(server.Close)

	l.url = server.URL
	return l
}

// isCheck reports whether a program sends a request by itself, to learn a server's health, release or endpoints.
func isCheck(r *http.Request) bool {
	polled := slices.Contains([]string{apispec.WellKnown, "/info/ping", "/info/data"}, r.URL.Path)
	return polled || r.UserAgent() == "mirrornet-health" || strings.HasPrefix(r.URL.Path, "/-/")
}

func (l *link) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := client.Transport.RoundTrip(r)
	if err != nil || isCheck(r) {
		return resp, err
	}

	fmt.Fprintln(l, resp.Proto, resp.Status)
	resp.Header.Write(l)
	resp.Body = struct {
		io.Reader
		io.Closer
	}{io.TeeReader(resp.Body, l), resp.Body}
	return resp, nil
}

func (l *link) Write(p []byte) (int, error) {
	l.bytes.Add(int64(len(p)))
	return len(p), nil
}

// startOrigin starts "origin serve" with further flags.
func startOrigin(t *testing.T, bin string, flags ...string) *fileServer {
	listen := fmt.Sprint("127.0.0.1:", freeOffset(t)+8000)

	s := &fileServer{url: "http://" + listen, ready: "/info/ping"}
	s.args = append([]string{filepath.Join(bin, "origin"), "serve", "--listen", listen}, flags...)
	s.start(t)
	return s
}

// linkedEdges is the way of a request through an edge, its parent and perhaps a mirror, to an origin.
type linkedEdges struct {
	edge, parent *fileServer
	links        []*link // beginning with the client's
	probes       int
}

func startLinkedEdges(t *testing.T, bin string, origin *fileServer, withMirror bool) *linkedEdges {
	behind := []*link{newLink(t, "to the origin", origin.url)}
	if withMirror {
		mirror := startOrigin(t, bin, "--upstream", behind[0].url, "--cache-dir", t.TempDir(),
			"--upstream-per-second=10000")
		behind = slices.Insert(behind, 0, newLink(t, "to the mirror", mirror.url))
	}

	regions := t.TempDir()
	for name, text := range map[string]string{
		"network.yaml": "canonical: [http://rest.localhost]\nhome: europe\n",
		"europe.yaml":  "url: http://europe.localhost\nlocation: {lat: 52, lon: 0.2, country: GB}\n",
		"asia.yaml":    "url: http://asia.localhost\nlocation: {lat: 1, lon: 104, country: SG}\nparent: europe\n",
	} {
		if err := os.WriteFile(filepath.Join(regions, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	offset := freeOffset(t)
	address := func(port int) string { return fmt.Sprint("127.0.0.1:", offset+port) }
	newEdge := func(i int, region, linkName string) (*fileServer, *link) {
		e := &fileServer{url: "http://" + address(8081+i), ready: "/-/healthz"}
		l := newLink(t, linkName, e.url)

		e.args = []string{filepath.Join(bin, "edge"), "serve", "--node", region + "-1", "--region", region,
			"--regions", regions, "--origins", behind[0].url, "--listen-http", address(8081 + i), "--advertise", l.url,
			"--admin-listen=", "--gossip-listen", address(7941 + i), "--gossip-join", address(7942 - i),
			"--cache-warm-time=0"}
		return e, l
	}

	parent, toParent := newEdge(0, "europe", "to the parent")
	edge, toEdge := newEdge(1, "asia", "to the edge")

	c := &linkedEdges{edge: edge, parent: parent, links: append([]*link{toEdge, toParent}, behind...)}
	c.start(t, parent, edge)
	return c
}

// start starts edges with empty caches, and waits until a miss passes all links.
func (c *linkedEdges) start(t *testing.T, edges ...*fileServer) {
	for _, e := range edges {
		e.start(t)
	}

	Within(t, routingLimit, "a miss through all links", func() error {
		c.probes++
		probe := apiRequest{http.MethodGet, fmt.Sprint("/sequence/region/human/13:1-", c.probes), apispec.JSON, ""}

		got, err := probe.send(c.links, "")
		status := strings.Join(got.header["Cache-Status"], ", ")

		// An edge stores nothing until it has the catalogue.
		if err == nil && (slices.Contains(got.bytes, 0) || strings.Count(status, "; stored") != len(c.links)-1) {
			err = fmt.Errorf("%s: the links carry %v bytes with the Cache-Status %q, want all used and all caches to "+
				"store it", probe, got.bytes, status)
		}
		return err
	})
}

// restart empties the caches of edges.
func (c *linkedEdges) restart(t *testing.T, edges ...*fileServer) {
	for _, e := range edges {
		e.kill()
	}
	c.start(t, edges...)
}

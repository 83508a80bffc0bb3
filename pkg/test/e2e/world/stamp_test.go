//go:build linux

package world

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	originPort  = ":8000"
	stamperPort = ":8001"
	// The keys are stretches of one transcript. Their ends are below those that the clients request.
	keyPath    = "/sequence/id/ENST00000288602"
	keysPerEnd = 900
)

// A document is a set of keys with a common version and tag.
type document struct {
	tag     string
	keys    []*key
	delay   time.Duration // between reading the version and responding, so that purges overtake fetches
	version atomic.Int64
}

// A key is a target that no earlier round has used.
type key struct {
	target   string
	document *document
	fetches  [2]atomic.Int64 // by origin
}

// stamped is the body of a response for a key.
type stamped struct {
	Version  int64
	Response json.RawMessage
}

// A stamper is a proxy on each origin's host. It counts the requests for keys, and writes the document's current
// version into the origin's responses. It shares no code with the edges.
type stamper struct {
	last     atomic.Int64
	batchIDs atomic.Int64    // the number of IDs in POST requests
	keys     sync.Map        // *key by "START-END"
	delays   [2]atomic.Int64 // before every request, by origin; a time.Duration
}

// newDocument returns a document with version 1.
func (s *stamper) newDocument(keys int, delay time.Duration) *document {
	d := &document{tag: "document:" + rand.Text(), delay: delay}
	d.version.Store(1)
	for range keys {
		n := s.last.Add(1)
		start, end := 1+n%keysPerEnd, 1+keysPerEnd+n/keysPerEnd
		k := &key{target: fmt.Sprintf("%s?type=cdna&start=%d&end=%d", keyPath, start, end), document: d}
		s.keys.Store(fmt.Sprintf("%d-%d", start, end), k)
		d.keys = append(d.keys, k)
	}
	return d
}

// keyOf returns nil if u is not a key.
func (s *stamper) keyOf(u *url.URL) *key {
	query, _ := url.ParseQuery(strings.ReplaceAll(u.RawQuery, ";", "&"))
	found, _ := s.keys.Load(query.Get("start") + "-" + query.Get("end"))
	k, _ := found.(*key)
	return k
}

func (w *World) startStamper(origin int) {
	h := w.origins[origin]
	transport := &http.Transport{DialContext: h.ns.dial, MaxIdleConnsPerHost: 64, DisableCompression: true}
	w.t.Cleanup(transport.CloseIdleConnections)

	w.serveHTTP(h, stamperPort, &httputil.ReverseProxy{
		Transport: transport,
		ErrorLog:  log.New(io.Discard, "", 0), // killed edges abandon requests
		Rewrite: func(r *httputil.ProxyRequest) {
			wait(time.Duration(w.stamper.delays[origin].Load()))
			r.SetURL(&url.URL{Scheme: "http", Host: h.addr.String() + originPort})
			r.Out.URL.RawQuery = r.In.URL.RawQuery
			w.stamper.countIDs(r.Out)
			if k := w.stamper.keyOf(r.In.URL); k != nil {
				k.fetches[origin].Add(1)
				for _, name := range []string{"Accept-Encoding", "If-None-Match", "If-Modified-Since"} {
					r.Out.Header.Del(name)
				}
			}
		},
		ModifyResponse: w.stamper.stamp,
	})
}

func (s *stamper) countIDs(r *http.Request) {
	if r.Body == nil {
		return
	}
	var batch struct{ IDs []string }
	text, _ := io.ReadAll(r.Body)
	if r.Body = io.NopCloser(bytes.NewReader(text)); json.Unmarshal(text, &batch) == nil {
		s.batchIDs.Add(int64(len(batch.IDs)))
	}
}

func (s *stamper) stamp(resp *http.Response) error {
	k := s.keyOf(resp.Request.URL)
	if k == nil || resp.StatusCode != http.StatusOK {
		return nil
	}
	body, err := io.ReadAll(resp.Body)
	resp.Body.Close()
	if err != nil {
		return err
	}
	version := k.document.version.Load()
	body, err = json.Marshal(stamped{version, body})
	resp.Body, resp.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	resp.Header.Set("Content-Length", strconv.Itoa(len(body)))
	resp.Header.Set("ETag", fmt.Sprintf(`"%d"`, version))
	resp.Header.Add("Surrogate-Key", k.document.tag)
	wait(k.document.delay)
	return err
}

// A sample is one node's response for a key.
type sample struct {
	node    string
	begin   time.Time
	version int64
	tier    string // fast path, memory or memcached; empty for a miss
	status  string // the node's Cache-Status
	err     error
}

func (s sample) String() string {
	return fmt.Sprintf("%s at %s: version %d, tier %q, Cache-Status %q, error %v",
		s.node, s.begin.Format("15:04:05.000"), s.version, s.tier, s.status, s.err)
}

// sample requests a key from inside a node's namespace, over a kept connection.
func (w *World) sample(h *host, k *key, useFastPath bool) sample {
	s := sample{node: h.name, begin: time.Now()}
	header, client := http.Header{"Accept": {"application/json"}}, w.forFastPath
	if !useFastPath {
		// No alias serves a sampled trace. A Cache-Control directive would also skip siblings and the shield.
		header.Set("Traceparent", "00-11111111111111111111111111111111-1111111111111111-01")
		client = w.patient
	}
	var body stamped
	text, got, err := localRequest(client, h, "http://"+siteOf(h.region).host()+k.target, header, nil)
	if s.err = cmp.Or(err, json.Unmarshal(text, &body)); s.err != nil {
		return s
	}
	s.version = body.Version
	if lines := got.Values("Cache-Status"); len(lines) > 0 {
		s.status = lines[len(lines)-1]
	}
	for _, tier := range tiers {
		if strings.Contains(s.status, "; hit") && strings.Contains(got.Get("Server-Timing"), ", "+tier) {
			s.tier = tier
		}
	}
	return s
}

var tiers = []string{"lane", "memory", "memcached"}

// onAll runs f for all items at once, and waits.
func onAll[T any](items []T, f func(int, T)) {
	var wg sync.WaitGroup
	for i, item := range items {
		wg.Go(func() { f(i, item) })
	}
	wg.Wait()
}

// fill requests keys until every node has a hit for each.
func (w *World) fill(keys []*key) {
	errs := make([]error, len(keys))
	onAll(keys, func(i int, k *key) {
		failures := make([]error, len(w.nodes))
		onAll(w.nodes, func(j int, h *host) {
			_, failures[j] = until(20*time.Second, func() error {
				if s := w.sample(h, k, false); s.tier == "" || s.version != k.document.version.Load() {
					return fmt.Errorf("no current hit for %s: %v", k.target, s)
				}
				return nil
			})
		})
		errs[i] = cmp.Or(failures...)
	})
	if err := cmp.Or(errs...); err != nil {
		w.t.Fatal(err)
	}
}

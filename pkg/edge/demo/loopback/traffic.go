package loopback

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/wake"
)

const (
	visitEvery   = 500 * time.Millisecond
	visitTimeout = 2 * time.Second
	maxRequests  = 5        // of one visit
	novelShare   = 0.2      // of the requests ask for something that nobody has asked for
	maxAnswer    = 64 << 10 // bytes; examples with longer answers are not used
	maxLog       = 4 << 20  // bytes
)

// cheapPaths begin the examples that cost an origin little, also with a whole genome.
var cheapPaths = []string{"/lookup/", "/xrefs/", "/sequence/", "/info/assembly/", "/info/species", "/info/data"}

// morePlaces send traffic beside demoPlaces, so that a region added on any continent gets some.
var morePlaces = []located{
	{network: "157.99.0.0/16", country: "FR", continent: "EU", city: "Paris", lat: 48.8534, lon: 2.3488},
	{network: "41.89.0.0/16", country: "KE", continent: "AF", city: "Nairobi", lat: -1.2833, lon: 36.8167},
	{network: "14.139.0.0/16", country: "IN", continent: "AS", city: "Delhi", lat: 28.6519, lon: 77.2315},
	{network: "166.111.0.0/16", country: "CN", continent: "AS", city: "Beijing", lat: 39.9075, lon: 116.3972},
	{network: "171.64.0.0/14", country: "US", continent: "NA", city: "Stanford", lat: 37.4241, lon: -122.1661},
	{network: "128.100.0.0/16", country: "CA", continent: "NA", city: "Toronto", lat: 43.7001, lon: -79.4163},
}

// sendsTraffic is false with an upstream, because the misses would reach somebody else's server.
func (d *demo) sendsTraffic() bool { return d.Traffic && d.Upstream == "" }

// geoContent returns the type and the networks of the GeoIP database.
func geoContent(traffic bool) (databaseType string, places []located) {
	if traffic {
		return status.DemoGeoIPType, slices.Concat(demoPlaces, morePlaces)
	}
	return "Demo-City", demoPlaces
}

// edgeOrigin returns the origin's address with its options, for an edge's settings. An edge probes one endpoint of each
// class every second, which costs more than all made-up traffic. With that traffic, it probes one cheap path instead.
func (d *demo) edgeOrigin() string {
	// The database tells of the running demo. The Config of an edge that starts later does not.
	database, _ := os.ReadFile(filepath.Join(d.Dir, geoFile))
	if bytes.Contains(database, []byte(status.DemoGeoIPType)) {
		return d.origin() + "#health_path=/-/healthz"
	}
	return d.origin()
}

// trafficNote returns a line that tells of the traffic, or "" if there is none.
func (d *demo) trafficNote() string {
	if !d.sendsTraffic() {
		return ""
	}

	option := "--no-traffic"
	if d.Make {
		option = "NO_TRAFFIC=1"
	}
	return "Made-up visitors from around the world send a little traffic; " + option + " turns it off.\n"
}

// startTraffic sends traffic, if it is on, until stop is called.
func (d *demo) startTraffic(ctx context.Context) (stop func()) {
	if !d.sendsTraffic() {
		return func() {}
	}

	ctx, cancel := context.WithCancel(ctx)
	t := &traffic{edges: d.builtinRegions()}
	var workers sync.WaitGroup

	workers.Go(func() {
		t.findTargets(ctx, d.origin())
		wake.Every(ctx, visitEvery, func() {
			random := rand.New(rand.NewPCG(rand.Uint64(), 0))
			workers.Go(func() { t.visit(ctx, random) }) // a frozen edge delays only its own visitors
		})
	})
	workers.Go(func() {
		wake.Every(ctx, time.Minute, func() { rotateLogs(filepath.Join(d.Dir, "log")) })
	})

	return func() {
		cancel()
		workers.Wait()
		t.transport.CloseIdleConnections()
	}
}

// traffic plays visitors from around the world. It ignores errors, because users stop regions on purpose.
type traffic struct {
	edges     []place  // tell visitors their region, as name servers do
	targets   []string // the most popular first
	transport http.Transport

	failures atomic.Uint64 // of questions for a region; each moves the question to the next edge
	novel    atomic.Uint64 // counts the requests that nobody had asked before
}

// findTargets selects the examples of the origin's catalogue that are cheap and work on its data.
func (t *traffic) findTargets(ctx context.Context, origin string) {
	var catalogue apispec.Catalogue
	if !t.getJSON(ctx, "http://"+origin+apispec.WellKnown, &catalogue) {
		catalogue.Endpoints = nil
	}

	for _, endpoint := range catalogue.Endpoints {
		cheap := slices.ContainsFunc(cheapPaths, func(p string) bool { return strings.HasPrefix(endpoint.Path, p) })
		if endpoint.Method != http.MethodGet || !cheap {
			continue
		}

		for _, example := range endpoint.Examples {
			body, ok := t.get(ctx, "http://"+origin+variant(example.Target, 0), netip.Addr{})
			if ok && len(body) <= maxAnswer {
				t.targets = append(t.targets, example.Target)
			}
		}
	}

	if len(t.targets) == 0 {
		t.targets = []string{"/info/ping"}
	}
}

// variant adds a parameter that the origin ignores and the cache key keeps. Made-up requests therefore never
// fill the cache for a user's request, and they are easy to tell in a log.
func variant(target string, n uint64) string {
	separator := "?"
	if strings.Contains(target, "?") {
		separator = ";"
	}
	return fmt.Sprintf("%s%smade-up=%d", target, separator, n)
}

// visit sends one visitor's requests to the region that routing gives that visitor.
func (t *traffic) visit(ctx context.Context, random *rand.Rand) {
	ctx, cancel := context.WithTimeout(ctx, visitTimeout)
	defer cancel()

	_, places := geoContent(true)
	visitor := netip.MustParsePrefix(places[random.IntN(len(places))].network).Addr().Next()
	port := t.portFor(ctx, visitor)
	if port == "" {
		return
	}

	popularity := rand.NewZipf(random, 1.5, 1, uint64(len(t.targets)-1))
	for range 1 + random.IntN(maxRequests) {
		var n uint64
		if random.Float64() < novelShare {
			n = t.novel.Add(1)
		}

		// The host in a region's file is never dialled, because it may be a real one.
		t.get(ctx, "http://127.0.0.1:"+port+variant(t.targets[popularity.Uint64()], n), visitor)
	}
}

// portFor returns the port of a visitor's region, or "" if there is none.
func (t *traffic) portFor(ctx context.Context, visitor netip.Addr) string {
	failures := t.failures.Load()
	edge := t.edges[failures%uint64(len(t.edges))]

	var route status.Explanation
	if !t.getJSON(ctx, "http://"+edge.http()+"/-/route?navigate&addr="+visitor.String(), &route) {
		t.failures.CompareAndSwap(failures, failures+1)
		return ""
	}

	u, err := url.Parse(route.URL)
	if err != nil {
		return ""
	}
	return u.Port()
}

func (t *traffic) getJSON(ctx context.Context, address string, into any) (ok bool) {
	body, ok := t.get(ctx, address, netip.Addr{})
	return ok && json.Unmarshal(body, into) == nil
}

// get returns the body of a response with status 200. A valid visitor is the client, and uses the canonical name.
func (t *traffic) get(ctx context.Context, address string, visitor netip.Addr) (body []byte, ok bool) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, false
	}

	req.Header.Set("User-Agent", "mirrornet-demo")
	req.Header.Set("Accept", apispec.JSON)
	if visitor.IsValid() {
		req.Host = "rest.localhost:" + req.URL.Port()
		req.Header.Set("X-Forwarded-For", visitor.String())
	}

	resp, err := t.transport.RoundTrip(req)
	if err != nil {
		return nil, false
	}
	defer resp.Body.Close()

	body, err = io.ReadAll(resp.Body)
	return body, err == nil && resp.StatusCode == http.StatusOK
}

// rotateLogs moves the content of each long log to NAME.log.1. After an error, the next call tries again.
func rotateLogs(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && info.Size() > maxLog && filepath.Ext(entry.Name()) == ".log" {
			rotate(filepath.Join(dir, entry.Name()))
		}
	}
}

// rotate copies and empties a log. Renaming would not do, because its process keeps the file open for appending.
func rotate(file string) {
	log, err := os.Open(file)
	if err != nil {
		return
	}
	defer log.Close()

	older, err := os.Create(file + ".1")
	if err != nil {
		return
	}
	defer older.Close()

	if _, err := io.Copy(older, log); err == nil {
		os.Truncate(file, 0)
	}
}

//go:build linux

package world

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// visits are the requests of an example's clients. Each client requests a miss at each hostname once a second. Like
// curl, it looks up the name and verifies the certificate for every request.
type visits struct {
	x      *example
	stop   context.CancelFunc
	wg     sync.WaitGroup
	number atomic.Int64 // of the last request

	mu   sync.Mutex // guards outs
	outs []outcome
}

// startVisits returns when all clients are sending. They start in the course of one TTL, so that a fault meets
// resolvers with answers of every age.
func (x *example) startVisits() *visits {
	ctx, stop := context.WithCancel(context.Background())
	v := &visits{x: x, stop: stop}
	x.Cleanup(func() { v.end() })

	names := x.fronts[0].certified
	for _, name := range names {
		for i := range homes {
			v.wg.Go(func() { v.loop(ctx, i, name) })
			wait(defaultTTL / time.Duration(len(names)*len(homes)))
		}
	}
	wait(answerTime)

	v.wantUsualRoutes()
	return v
}

// wantUsualRoutes checks that DNS leads to both regions. Otherwise a fault of one might disturb nobody.
func (v *visits) wantUsualRoutes() {
	v.mu.Lock()
	defer v.mu.Unlock()

	for _, route := range []struct{ client, name, region string }{
		{"EU", "rest.example.org", "europe"},
		{"AS", "rest.example.org", "asia"},
		{"EU", asiaHostname, "asia"},
		{"AS", "europe.example.org", "europe"},
	} {
		series := byClient(v.outs)[route.client+" "+route.name]
		if len(series) == 0 || series[len(series)-1].entry != route.region {
			v.x.Fatalf("%s does not lead the client in %s to %s:%s", route.name, route.client, route.region,
				examples(series, anybody, 5))
		}
	}
}

// end stops the clients, waits for their requests, and returns all outcomes.
func (v *visits) end() []outcome {
	v.stop()
	v.wg.Wait()
	return slices.Clone(v.outs)
}

func (v *visits) loop(ctx context.Context, client int, name string) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()

	for {
		v.wg.Go(func() {
			o := outcome{client: homes[client].continent, kind: name, begin: time.Now()}
			o.entry, o.served, o.err = v.request(v.x.clients[client], name)
			o.end = time.Now()
			o.expected = []string{o.named} // any region will do
			if o.err == nil {
				v.x.f.add("a good request took", 0, o.end.Sub(o.begin))
			}

			v.mu.Lock()
			defer v.mu.Unlock()
			v.outs = append(v.outs, o)
		})

		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// request sends one request, and does not retry. entry is the region that DNS gave, and served the one that answered.
func (v *visits) request(from *host, name string) (entry, served string, err error) {
	addrs, err := lookUp(from, name)
	if err != nil {
		return "", "", err
	}
	entry = v.x.regionAt(addrs[0])

	ctx, cancel := context.WithTimeout(context.Background(), allowed(answerTime))
	defer cancel()

	transport := &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{RootCAs: v.x.authority.roots},
		DialContext: func(_ context.Context, network, _ string) (net.Conn, error) {
			return from.ns.dial(ctx, network, net.JoinHostPort(addrs[0], "443"))
		},
	}

	start := v.number.Add(1)
	url := fmt.Sprintf("https://%s/sequence/region/human/7:%d..%d", name, start, start+50)
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return entry, "", err
	}
	req.Header.Set("Accept", "application/json")

	resp, err := transport.RoundTrip(req)
	if err != nil {
		return entry, "", err
	}
	defer resp.Body.Close()

	served = resp.Header.Get("Mirror-Region")
	body, err := io.ReadAll(resp.Body)
	switch {
	case err != nil:
		return entry, served, err
	case resp.StatusCode != http.StatusOK:
		return entry, served, fmt.Errorf("%s: %.100s", resp.Status, bytes.TrimSpace(body))
	case strings.Contains(resp.Header.Get("Cache-Status"), "; hit"):
		return entry, served, fmt.Errorf("%s is no miss, so it would work without an origin", url)
	}
	return entry, served, nil
}

// lookUp waits as long as the C library does, which tries twice for 5 s. A distant resolver needs seconds if its cache
// is empty, or if it tries a name server that has stopped.
func lookUp(from *host, name string) ([]string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()

	return from.resolver().LookupHost(ctx, name+".")
}

package hostroute

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/wake"
)

const (
	// quietTime is how long a request waits before its region must show that it is alive.
	quietTime = 2 * time.Second
	// signTime is how long the region has for that. Both together are the 5 seconds that docs/clients.md gives a
	// connection.
	signTime = 3 * time.Second
	// asideTime is the least time between two checks of a region that has failed.
	asideTime = 10 * time.Second
)

const healthPath = "/-/healthz"

// region is one address of a server.
type region struct {
	url *url.URL
	// asideSince is nil while the region is in use. Otherwise it is the time of its failure or latest check.
	asideSince atomic.Pointer[time.Time]
}

// regions are the addresses of a server.
type regions struct {
	all []*region // the best one first
	// named is the address that the user has given. If it is no region's own, it comes last, and is tried only if no
	// region can be reached, as through a tunnel.
	named        *region
	namedIsExtra bool
}

// regionURLs returns the base URLs of a directory's regions. Those that do not serve now come last.
func regionURLs(listed []status.Region, named *url.URL) []*url.URL {
	scheme := named.Scheme
	var serving, others []*url.URL

	for _, r := range listed {
		address := r.URL
		if scheme == "http" && r.HTTPURL != "" {
			address = r.HTTPURL
		}

		u, err := url.Parse(address)
		isUsable := err == nil && u.Host != "" && (u.Scheme == "https" || u.Scheme == scheme)
		if !isUsable || r.State == "retired" {
			continue
		}

		// A distant server's loopback is not ours. Another user of this machine may have that port.
		if isLoopback(u) && !isLoopback(named) {
			continue
		}

		if r.State == "serving" {
			serving = append(serving, baseURL(u))
		} else {
			others = append(others, baseURL(u))
		}
	}
	return append(serving, others...)
}

func isLoopback(u *url.URL) bool {
	name := hostname(u.Host)
	address, _ := netip.ParseAddr(name) // the zero address is neither

	return address.IsLoopback() || address.IsUnspecified() || strings.HasSuffix("."+name, ".localhost")
}

// newRegions appends the prefix of a dataset to each URL.
func newRegions(named *url.URL, listed []*url.URL, prefix string) *regions {
	rs := &regions{}

	add := func(base *url.URL) (r *region, isNew bool) {
		u := *base
		u.Path += prefix
		if i := slices.IndexFunc(rs.all, func(r *region) bool { return *r.url == u }); i >= 0 {
			return rs.all[i], false
		}

		r = &region{url: &u}
		rs.all = append(rs.all, r)
		return r, true
	}

	for _, u := range listed {
		add(u)
	}
	rs.named, rs.namedIsExtra = add(named)
	return rs
}

// inOrder returns the regions in the order in which a request tries them. Those that have failed come last, until a
// check in the background finds them well.
func (s *server) inOrder() []*region {
	var inUse, aside []*region

	for _, r := range s.regions.all {
		since := r.asideSince.Load()
		if since == nil {
			inUse = append(inUse, r)
			continue
		}

		aside = append(aside, r)
		if time.Since(*since) >= asideTime && r.asideSince.CompareAndSwap(since, new(time.Now())) {
			go s.checkRecovery(r)
		}
	}
	return append(inUse, aside...)
}

// prefer notes that a region has answered after others failed. A failure that all share says nothing against any.
func (r *region) prefer(failed []*region) {
	for _, other := range failed {
		other.asideSince.Store(new(time.Now()))
	}
	r.asideSince.Store(nil)
}

func (s *server) checkRecovery(r *region) {
	ctx, cancel := context.WithTimeout(context.Background(), signTime)
	defer cancel()

	if s.client.get(ctx, r.url, cmp.Or(s.pingPath, "/info/ping")).status == http.StatusOK {
		r.asideSince.Store(nil)
	}
}

// watch calls giveUp if a region dies without closing its connections. An answer may take any time, as long as the
// region responds to other requests, or its bytes arrive. The watch ends with ctx, or when stop is called.
func (s *server) watch(ctx context.Context, r *region, received *atomic.Bool, giveUp func()) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)

	timer := time.AfterFunc(quietTime, func() {
		for s.showsLife(ctx, r) || received.Swap(false) {
			if !wake.After(ctx, quietTime) {
				return
			}
		}

		if ctx.Err() == nil {
			giveUp()
		}
	})

	return func() {
		timer.Stop()
		cancel()
	}
}

// notingBody sets a flag whenever bytes arrive.
type notingBody struct {
	io.ReadCloser
	received *atomic.Bool
}

func (b notingBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	b.received.Store(true)
	return n, err
}

// showsLife is false only if the region is silent. One that refuses new connections may still finish its requests.
func (s *server) showsLife(ctx context.Context, r *region) bool {
	ctx, cancel := context.WithTimeout(ctx, signTime)
	defer cancel()

	return s.client.get(ctx, r.url, healthPath).err == nil || ctx.Err() == nil
}

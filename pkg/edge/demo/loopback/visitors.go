package loopback

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/wake"
)

// A visitor is a made-up client that a browser can play.
//
// A browser cannot send X-Forwarded-For, so the demo has a proxy that adds it. The visitor's name is part of each
// hostname: tokyo.localhost stands for the canonical name, and asia.tokyo.localhost for the region asia. The proxy
// translates the hostnames in redirects and pages, so the visitor stays in Tokyo. The edges know nothing of this.
type visitor struct {
	name, city string
	address    string // one of demoPlaces
	nearest    string // region
	entry      string // region that gets the requests for the canonical name; a distant one, so that it redirects
}

var (
	tokyo    = visitor{name: "tokyo", city: "Tokyo", address: japan, nearest: "asia", entry: "europe"}
	saoPaulo = visitor{name: "saopaulo", city: "São Paulo", address: "200.160.2.3", nearest: "useast", entry: "europe"}
	berlin   = visitor{name: "berlin", city: "Berlin", address: "141.20.1.1", nearest: "europe", entry: "useast"}

	visitors = []visitor{tokyo, saoPaulo, berlin}
)

// linksPlace is where the demo itself listens, for the links that it prints.
func (d *demo) linksPlace() place { return place{port: 8079 + d.Offset} }

// visitorHost returns the host that stands for the canonical name.
func (d *demo) visitorHost(v visitor) string {
	return fmt.Sprintf("%s.localhost:%d", v.name, d.linksPlace().port)
}

// serveLinks answers the printed links until stop is called.
func (d *demo) serveLinks() (stop func(), err error) {
	listener, err := net.Listen("tcp", d.linksPlace().http())
	if err != nil {
		return nil, err
	}

	server := &http.Server{Handler: &links{demo: d}}
	go server.Serve(listener)
	return func() { server.Close() }, nil
}

// links is the handler of the demo's own listener.
type links struct {
	*demo

	mu      sync.Mutex      // guards regions
	regions []region.Region // as last read without an error
}

func (l *links) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	host := strings.ToLower(r.Host)

	for _, v := range visitors {
		if !strings.HasSuffix(host, l.visitorHost(v)) {
			continue
		}

		sites := l.sites(v)
		if i := slices.IndexFunc(sites, func(s site) bool { return s.shown == host }); i >= 0 {
			l.forward(w, r, v, sites[i], sites)
			return
		}
	}

	if r.URL.Path == tiersPath {
		l.serveTiers(w, r)
		return
	}

	text := "The demo has no such page. Open one of these:\n"
	for _, v := range visitors {
		text += "http://" + l.visitorHost(v) + "/\n"
	}
	http.Error(w, text+l.tiersURL(), http.StatusNotFound)
}

// A site is a host of the network, as one visitor reaches it.
type site struct {
	host, shown string   // for the edges, and for the browser
	edges       []string // addresses, of which the first that answers gets the request
	regional    bool
}

// sites lists the hosts of all regions, and the hosts that they share.
func (l *links) sites(v visitor) []site {
	var sites []site
	var edges []string

	for _, r := range l.currentRegions() {
		u, err := url.Parse(r.URL)
		if err != nil || u.Port() == "" {
			continue // the demo cannot start such a region
		}

		edge := "127.0.0.1:" + u.Port()
		shown := string(r.Name) + "." + l.visitorHost(v)
		sites = append(sites, site{host: u.Host, shown: shown, edges: []string{edge}, regional: true})

		if string(r.Name) == v.entry {
			edges = slices.Insert(edges, 0, edge)
		} else {
			edges = append(edges, edge)
		}
	}

	canonical := fmt.Sprintf("rest.localhost:%d", l.builtinRegions()[0].port)
	return append(sites,
		site{host: "pinned." + canonical, shown: "pinned.rest." + l.visitorHost(v), edges: edges},
		site{host: canonical, shown: l.visitorHost(v), edges: edges})
}

// currentRegions reads the region files. Like an edge, it keeps the previous regions while a file has an error.
func (l *links) currentRegions() []region.Region {
	l.mu.Lock()
	defer l.mu.Unlock()

	if m, err := region.Load(filepath.Join(l.Dir, "regions")); err == nil {
		l.regions = m.Regions()
	}
	return l.regions
}

// forward passes a visitor's request to an edge.
func (l *links) forward(w http.ResponseWriter, r *http.Request, v visitor, to site, sites []site) {
	proxy := httputil.ReverseProxy{
		Transport: &http.Transport{DialContext: to.dial, DisableKeepAlives: true, DisableCompression: true},
		ErrorLog:  log.New(io.Discard, "", 0), // a killed edge breaks its streams

		Rewrite: func(p *httputil.ProxyRequest) {
			p.Out.URL.Scheme = "http"
			p.Out.URL.Host = to.host
			p.Out.URL.RawQuery = p.In.URL.RawQuery // the proxy would drop parameters after a semicolon
			p.Out.Host = to.host

			p.Out.Header.Set("X-Forwarded-For", v.address)
			p.Out.Header.Del("Accept-Encoding") // translate needs plain text
		},
		ModifyResponse: func(resp *http.Response) error { return translate(resp, sites) },

		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			isPageLoad := r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html")
			isScript := r.Header.Get("Sec-Fetch-Mode") == "cors" // the network page fetches itself
			if to.regional && isPageLoad && !isScript {
				l.sendBack(w, r, v)
				return
			}
			http.Error(w, fmt.Sprintf("No edge answers for %s: %v", to.host, err), http.StatusBadGateway)
		},
	}
	proxy.ServeHTTP(w, r)
}

// dial connects to the first edge that runs. In a real network, DNS leaves out the others.
func (s site) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	var failures []error
	for _, edge := range s.edges {
		conn, err := new(net.Dialer).DialContext(ctx, network, edge)
		if err == nil {
			return conn, nil
		}
		failures = append(failures, err)
	}
	return nil, errors.Join(failures...)
}

// sendBack redirects the visitor of a stopped region to the canonical name. That leads here again until gossip has
// noticed the failure. The pause keeps a browser within its limit of redirects.
func (l *links) sendBack(w http.ResponseWriter, r *http.Request, v visitor) {
	wake.After(r.Context(), time.Second)
	http.Redirect(w, r, "http://"+l.visitorHost(v)+r.URL.RequestURI(), http.StatusTemporaryRedirect)
}

// translate replaces the network's hosts with the visitor's, in a redirect or a page.
func translate(resp *http.Response, sites []site) error {
	var pairs []string
	for _, s := range sites {
		pairs = append(pairs, s.host, s.shown)
	}
	hosts := strings.NewReplacer(pairs...)

	for _, name := range []string{"Location", "Content-Security-Policy"} {
		for i, value := range resp.Header[name] {
			resp.Header[name][i] = hosts.Replace(value)
		}
	}

	isPage := strings.HasPrefix(resp.Header.Get("Content-Type"), "text/html")
	if !isPage || resp.Request.Method == http.MethodHead {
		return nil
	}

	page, err := io.ReadAll(resp.Body)
	resp.Body.Close()

	translated := strings.NewReader(hosts.Replace(string(page)))
	resp.Header.Set("Content-Length", strconv.Itoa(translated.Len()))
	resp.Body = io.NopCloser(translated)
	return err
}

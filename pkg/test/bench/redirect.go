//go:build linux

package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// The edge's redirects are compared with two net/http servers that have the same settings but do no routing. One
// sends a constant copy of the edge's response. The other sends only Location.
const (
	constant = "nethttp"
	bare     = "nethttp-bare"
)

// mirrorbits is the number of redirects per second that the mirrorbits project publishes.
const mirrorbits = 8000

// canonical is the requested host, and redirectBase is the destination of the redirects.
const canonical, redirectBase = "rest.localhost", "http://other.localhost"

// pageHeaders are the headers of a browser's page load.
const pageHeaders = "Host: " + canonical + "\r\n" +
	"User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0\r\n" +
	"Accept: text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8\r\n" +
	"Accept-Language: en-GB,en;q=0.5\r\nAccept-Encoding: gzip, deflate\r\n" +
	"Sec-Fetch-Dest: document\r\nSec-Fetch-Mode: navigate\r\nSec-Fetch-Site: none\r\nConnection: keep-alive\r\n"

// fields returns the request headers of a row's page loads.
func (r row) fields() string {
	if r.field != "" {
		return pageHeaders + r.field + "\r\n"
	}
	return pageHeaders
}

// redirectHeaders returns the headers of an edge's redirect, except Location.
func redirectHeaders() http.Header {
	return http.Header{
		"Cache-Control":  {"private, no-store"},
		"Content-Type":   {"text/plain; charset=utf-8"},
		"Mirror-Nearest": {"other"},
		"Mirror-Region":  {"other"},
		"Vary":           {"Accept, Cookie, Sec-Fetch-Mode, X-Requested-With, X-Forwarded-For"},
	}
}

// constantMain runs a server that redirects every request to one URL.
func constantMain(args []string) error {
	f := flag.NewFlagSet("constant", flag.ContinueOnError)
	addr := f.String("listen", "", "address")
	target := f.String("target", "/", "path to redirect to")
	little := f.Bool("bare", false, "send only the Location header")
	if err := f.Parse(args); err != nil {
		return err
	}
	fields, text := redirectHeaders(), []byte("Your nearest mirror is "+redirectBase+*target+"\n")
	if *little {
		fields, text = http.Header{}, nil
	}
	fields["Location"] = []string{redirectBase + *target}
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		maps.Copy(w.Header(), fields)
		w.WriteHeader(http.StatusTemporaryRedirect)
		w.Write(text)
	})
	server := &http.Server{Addr: *addr, Handler: handler, ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10}
	return server.ListenAndServe()
}

func startConstant(_ context.Context, r *rig, s *server) error {
	args := []string{"constant", "-listen", s.Addr, "-target", row{name: "redirect"}.target(0)}
	if s.name == bare {
		args = append(args, "-bare")
	}
	return s.run(r, r.self, args...)
}

// startOther starts the edge of the destination region on the load core. Both edges share the region files.
func (s *server) startOther(r *rig) error {
	o := *s
	o.Node = "other-1"
	o.Region = "other"
	o.Addr = s.OtherAddr
	o.Admin = s.OtherAdmin
	o.Gossip, o.Join = s.Join, s.Gossip

	file := filepath.Join(s.Dir, "other.yaml")
	if err := write(file, "edge.yaml", o); err != nil {
		return err
	}
	p, err := r.start(context.Background(), r.o.loadCore, s.Dir, nil, r.binary(s.name), "serve", "--config", file)
	s.other = p
	return err
}

// page requests a page as a browser does.
func (c *client) page(target, fields string) (*http.Response, error) {
	resp, _, err := c.exchange([]byte("GET " + target + " HTTP/1.1\r\n" + fields + "\r\n"))
	return resp, err
}

// prepareRedirect waits until a server redirects page loads, and checks the response.
func (r *rig) prepareRedirect(ctx context.Context, s *server, row row) error {
	c, err := dial(s.Addr)
	if err != nil {
		return err
	}
	defer c.conn.Close()
	ctx, cancel := context.WithTimeoutCause(ctx, 20*time.Second, errors.New("page loads are not redirected"))
	defer cancel()
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for {
		resp, err := c.page(row.target(0), row.fields())
		if err != nil {
			return err
		}
		if resp.StatusCode == http.StatusTemporaryRedirect {
			return checkRedirect(s, resp, redirectBase+row.target(0))
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// checkRedirect compares a redirect with the constant server's response.
func checkRedirect(s *server, resp *http.Response, location string) error {
	if got := resp.Header.Get("Location"); got != location && isEdge(s.name) {
		return fmt.Errorf("the redirect leads to %s, not to %s", got, location)
	}
	resp.Header.Del("Date")
	resp.Header.Del("Location")
	resp.Header.Del("Content-Length")
	if want := redirectHeaders(); s.name != bare && !maps.EqualFunc(resp.Header, want, slices.Equal[[]string]) {
		return fmt.Errorf("a redirect has the fields %v, not %v: change redirectHeaders", resp.Header, want)
	}
	return nil
}

// redirected returns the number of redirects in the edge's metrics.
func (s *server) redirected() (int64, error) {
	c, err := dial(s.Admin)
	if err != nil {
		return 0, err
	}
	defer c.conn.Close()
	_, text, err := c.get("/metrics", "")
	var n float64
	for line := range strings.Lines(string(text)) {
		if strings.HasPrefix(line, `mirrornet_requests_total{action="redirect"`) {
			var m float64
			fmt.Sscan(line[strings.LastIndexByte(line, ' ')+1:], &m)
			n += m
		}
	}
	return int64(n), err
}

// addRedirectNotes adds further comparisons to a row of redirects.
func addRedirectNotes(result *Result) {
	edge := result.server(edgeName)
	if edge == nil || len(edge.Samples) == 0 {
		return
	}

	rate := edge.median(perSecond).Mid
	if same := result.server(constant); same != nil && len(same.Samples) > 0 {
		result.Notes = append(result.Notes, fmt.Sprintf("requests/s, edge/%s: %.2f", constant,
			rate/same.median(perSecond).Mid))
	}
	if least := result.server(bare); least != nil && len(least.Samples) > 0 {
		result.Notes = append(result.Notes, fmt.Sprintf("requests per CPU second, edge/%s (Location header only): %.2f",
			bare, least.median(cpu).Mid/edge.median(cpu).Mid))
	}
	result.Notes = append(result.Notes, fmt.Sprintf("%.1f times the 8,000/s that mirrorbits publishes", rate/mirrorbits))
}

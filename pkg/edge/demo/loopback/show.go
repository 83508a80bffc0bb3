package loopback

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/shellquote"
)

// japan is an address that the demo's GeoIP database places in Japan.
const japan = "133.39.1.1"

// browser holds the headers by which an edge recognises a page load.
var browser = []string{"Accept: text/html", "Sec-Fetch-Mode: navigate"}

// show prints a request to the API and its result, and checks that a browser in Japan is redirected. With a genome
// file, it also shows the gene and the consequence of a variant.
func (d *demo) show(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()

	target, err := d.firstRequest(ctx)
	if err != nil {
		return err
	}

	asia, europe := d.builtinRegions()[1], d.builtinRegions()[0]
	first, err := d.ask(ctx, asia, target)
	if err != nil {
		return err
	}
	if first.StatusCode != http.StatusOK {
		return fmt.Errorf("%s%s returned %s; the origin's log is %s", asia.url(), target, first.Status, d.log("origin"))
	}

	second, err := d.waitForHit(ctx, asia, target, "")
	if err != nil {
		return err
	}
	fmt.Fprintln(d.Out, "Scripts can use a region's own name. Send this twice, and its cache answers:")
	fmt.Fprintf(d.Out, "$ curl -si %s\n", shellquote.Word(asia.url()+target))
	d.line(second, "Cache-Status", "from asia's cache")

	if d.hasOwnData() {
		d.showGene(second)
		if err := d.showVariant(ctx, asia); err != nil {
			return err
		}
	}

	if err := d.showPinned(ctx, asia); err != nil {
		return err
	}

	fields := append([]string{fmt.Sprintf("Host: rest.localhost:%d", europe.port), "X-Forwarded-For: " + japan},
		browser...)
	page, err := d.ask(ctx, europe, "/", fields...)
	if err != nil {
		return err
	}
	if want := asia.url() + "/"; page.Header.Get("Location") != want {
		return fmt.Errorf("a browser in Japan was sent to %q instead of %s (%s); the log is %s",
			page.Header.Get("Location"), want, page.Status, d.log("edge-europe"))
	}

	if first.Header.Get(header.Data) == "sample" {
		fmt.Fprintln(d.Out, "The data is a sample with made-up sequences. For real data, stop the demo and run one of these:")
		fmt.Fprintf(d.Out, "  %s\n  %s\n",
			d.runCommand("db", "FOLDER"), d.runCommand("upstream", "https://rest.ensembl.org"))
	}
	return nil
}

func (d *demo) hasOwnData() bool { return d.DB != "" }

// firstRequest returns a target that the origin's data can answer.
func (d *demo) firstRequest(ctx context.Context) (string, error) {
	target, err := d.example(ctx, "/lookup/id/{id}", "/info/species")
	target = cmp.Or(target, "/info/ping")

	if d.hasOwnData() {
		target = asJSON(target)
	}
	return target, err
}

// line prints one response header with an explanation.
func (d *demo) line(r *http.Response, field, meaning string) {
	fmt.Fprintf(d.Out, "  %s: %s  (%s)\n", field, strings.Join(r.Header.Values(field), ", "), meaning)
}

// example returns the example of the first of paths that succeeds on the origin's data, or "".
func (d *demo) example(ctx context.Context, paths ...string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+d.origin()+apispec.WellKnown, nil)
	if err != nil {
		return "", err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer resp.Body.Close()
	var c struct {
		Endpoints []struct {
			Method   string
			Path     string
			Examples []struct{ Target string }
		}
	}
	if err := json.NewDecoder(resp.Body).Decode(&c); err != nil {
		return "", fmt.Errorf("the origin's endpoint catalogue: %w", err)
	}
	for _, path := range paths {
		for _, e := range c.Endpoints {
			if e.Method == http.MethodGet && e.Path == path && len(e.Examples) > 0 && d.originHas(ctx, e.Examples[0].Target) {
				return e.Examples[0].Target, nil
			}
		}
	}
	return "", nil
}

// originHas reports whether the origin serves target. A genome file may lack the gene of an example.
func (d *demo) originHas(ctx context.Context, target string) bool {
	r, err := d.ask(ctx, d.originPlace(), target)
	return err == nil && is200(r)
}

// waitForHit repeats a request until it is a hit in tier, or in any tier if that is empty. An edge stores a response
// only after sending it.
func (d *demo) waitForHit(ctx context.Context, p place, target, tier string) (*http.Response, error) {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		r, err := d.ask(ctx, p, target)
		if err != nil || (isHit(r) && strings.HasSuffix(serverTiming(r), tier)) {
			return r, err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil, fmt.Errorf("%s%s was not served from %s: Cache-Status %q; the log is %s",
				p.url(), target, cmp.Or(tier, "cache"), cacheStatus(r), d.log("edge-"+p.region))
		}
	}
}

// ask makes one request to a region's edge, and follows no redirect. The response's body is in memory.
func (d *demo) ask(ctx context.Context, p place, target string, fields ...string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.http()+target, nil)
	if err != nil {
		return nil, err
	}
	req.Host = strings.TrimPrefix(p.url(), "http://")
	for _, f := range fields {
		name, value, _ := strings.Cut(f, ": ")
		if name == "Host" {
			req.Host = value
			continue
		}
		req.Header.Set(name, value)
	}
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()

	body, err := io.ReadAll(resp.Body)
	resp.Body = io.NopCloser(bytes.NewReader(body))
	return resp, err
}

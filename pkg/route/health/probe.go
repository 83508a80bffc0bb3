package health

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/transport/egress"
	"mirrornet/pkg/util/words"
)

// maxBody limits the bytes read from a probe response.
const maxBody = 64 << 10

// maxIdlePerHost lets all probes of a server keep their connections. An origin has a target for each endpoint class,
// and those probes overlap most when it is loaded.
const maxIdlePerHost = 32

// result is one probe's sample and response data.
type result struct {
	sample
	began                   time.Time     // orders the results of overlapping probes
	took                    time.Duration // excludes connection setup for GET probes
	release, tag, catalogue string
	body                    Answer // edges only
	text                    string // the body as it was sent; edges only
	usedHead                bool   // a HEAD probe of a ConnectOnly target
	connected               bool   // a failed probe had a connection
	timedOut                bool
	rateLimited             bool                // a Signed target has responded with 429
	foreignStatus           int                 // the status of a response at an Entrance, unless an edge has sent it
	instead                 *provenance.Foreign // another program's response at an Edge or Origin
	wrongName               bool                // the server has no certificate for the name
	noRoute                 bool                // this machine has no route to the IPv6 address of an Entrance
	slowAfter               time.Duration       // from the probePlan
	patient                 bool                // the last result of a patient probe
	afterTimeout            bool                // the second result of a patient probe; the first was its timeout
}

func (r result) slow() bool { return r.outcome == succeeded && r.slowAfter > 0 && r.took > r.slowAfter }

func noResponse(limit time.Duration) error {
	return fmt.Errorf("no response within %v", words.Duration(limit.Round(time.Millisecond)))
}

// client sends the probes of one target.
type client = *http.Client

// probeClient returns a copy of the given client, or the default client. It follows no redirects.
func probeClient(given *http.Client, roots *x509.CertPool) *http.Client {
	var c http.Client
	if given != nil {
		c = *given
	} else {
		c.Transport = defaultTransport("", roots)
	}
	c.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	c.Timeout = 0 // each probe has a context
	return &c
}

// defaultTransport returns an HTTP/1.1 transport (see Config.Client). It verifies certificates for name or, if
// name is empty, for the URL's host. If roots is nil, it trusts the system's CAs.
func defaultTransport(name string, roots *x509.CertPool) *http.Transport {
	http1 := new(http.Protocols)
	http1.SetHTTP1(true)
	return &http.Transport{
		// A dial outlives its probe, so that a connection to a distant target can complete.
		DialContext:            (&net.Dialer{Timeout: 4 * time.Second}).DialContext,
		TLSHandshakeTimeout:    4 * time.Second,
		Protocols:              http1,
		MaxIdleConnsPerHost:    maxIdlePerHost,
		IdleConnTimeout:        30 * time.Second,
		MaxResponseHeaderBytes: maxBody,
		TLSClientConfig:        &tls.Config{ServerName: name, RootCAs: roots, MinVersion: tls.VersionTLS12},
	}
}

// clientOf returns the client for t and a function that releases it. If t.Host is set, the certificate must
// match that name instead of the URL's address.
func (h *Health) clientOf(t Target) (c client, release func()) {
	u, err := url.Parse(t.URL)
	needsOwn := t.Kind == Entrance || t.Proxied || (err == nil && t.Host != "" && u.Scheme == "https")
	if h.conf.Client != nil || !needsOwn {
		return h.client, func() {}
	}

	name := (&url.URL{Host: t.Host}).Hostname()
	transport := defaultTransport(name, h.conf.Roots)
	own := *h.client
	own.Transport = transport

	if t.Proxied {
		egress.Configure(transport)
		own.Transport = egress.New(transport, nil)
	}
	return &own, transport.CloseIdleConnections
}

// Probe sends one probe to a target, and returns why it has failed. roots is as in [Config].
func Probe(ctx context.Context, t Target, roots *x509.CertPool, timeout time.Duration) error {
	h := New(Config{Roots: roots})
	defer h.client.CloseIdleConnections()

	c, release := h.clientOf(t)
	defer release()

	got := h.probe(ctx, c, t, timeout)
	if got.outcome == failed {
		return errors.New(got.err)
	}
	return nil
}

// probe sends one probe.
func (h *Health) probe(ctx context.Context, c client, t Target, limit time.Duration) result {
	return h.probeTraced(ctx, c, t, limit, new(connTrace))
}

// probeTraced is like probe. The caller may read conn while the probe runs.
func (h *Health) probeTraced(ctx context.Context, c client, t Target, limit time.Duration, conn *connTrace) result {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: conn.got})

	// A connection to the proxy says nothing about the site.
	if t.ConnectOnly && t.Proxied && h.conf.Client == nil {
		t.useHead = true
	}

	start := time.Now()
	var r result
	var err error
	if t.useHead {
		var resp *http.Response
		resp, err = h.send(ctx, c, http.MethodHead, t)
		if err == nil { // any response is a success
			resp.Body.Close()
		}
		r.outcome = succeeded
		r.usedHead = true
		r.took = time.Since(start)
	} else if t.ConnectOnly {
		r.outcome, err = succeeded, h.connect(ctx, t)
		r.took = time.Since(start)
	} else {
		r, err = h.get(ctx, c, t, conn)
	}
	if err != nil {
		instead, isForeign := errors.AsType[*provenance.Foreign](err)
		r.timedOut = !isForeign && errors.Is(ctx.Err(), context.DeadlineExceeded)
		r.wrongName = isWrongName(err)
		if r.timedOut && t.Proxied { // the proxy may have refused before the direct way timed out
			err = fmt.Errorf("%w: %w", noResponse(limit), err)
		} else if r.timedOut {
			err = noResponse(limit)
		} else if t.Kind == Entrance {
			err = errors.New(publicCause(err))
		}
		return result{outcome: failed, err: err.Error(), status: r.status, instead: instead, usedHead: r.usedHead,
			connected: conn.connected(), timedOut: r.timedOut, wrongName: r.wrongName, rateLimited: r.rateLimited,
			noRoute: t.Kind == Entrance && h.lacksIPv6Route(t.URL)}
	}
	return r
}

// send sends a request to the target's URL. Its error omits the URL, which the target already identifies.
func (h *Health) send(ctx context.Context, c client, method string, t Target) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, method, t.URL, nil)
	if err != nil {
		return nil, err
	}
	if t.known != "" && req.URL.RawQuery == "" {
		req.URL.RawQuery = KnownQuery([]byte(t.known))
	}
	if t.Kind == Entrance { // a cache in front must not respond
		req.URL.RawQuery = strings.TrimPrefix(fmt.Sprint(req.URL.RawQuery, "&at=", time.Now().UnixMilli()), "&")
	}
	req.Host = t.Host
	req.Header.Set("User-Agent", "mirrornet-health")
	if keys := h.conf.OriginKeys(); keys != nil && t.Signed {
		req.Header.Set(header.Probe, keys.Sign(netip.Addr{}, time.Now()))
	}

	resp, err := c.Do(req)

	if failure, ok := errors.AsType[*url.Error](err); ok {
		return nil, failure.Err
	}
	return resp, err
}

// connTrace records when a probe last got a connection. A probe has only one trace, because httptrace joins several by
// reflection, which is slow.
type connTrace struct{ at atomic.Pointer[time.Time] }

func (c *connTrace) got(httptrace.GotConnInfo) { c.at.Store(new(time.Now())) }

func (c *connTrace) connected() bool { return c.at.Load() != nil }

func (h *Health) connect(ctx context.Context, t Target) error {
	addr, err := authority(t.URL)
	if err != nil {
		return err
	}
	c, err := h.dial(ctx, "tcp", addr)
	if err != nil {
		return err
	}
	return c.Close()
}

// authority returns the host:port to dial for a URL.
func authority(raw string) (string, error) {
	u, err := url.Parse(raw)
	if err != nil {
		return "", fmt.Errorf("health: target %w", err)
	}
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	if u.Hostname() == "" || port == "" {
		return "", fmt.Errorf("health: target URL %q: use an absolute URL, such as http://192.0.2.1:8000/info/ping", raw)
	}
	return net.JoinHostPort(u.Hostname(), port), nil
}

func (h *Health) get(ctx context.Context, c client, t Target, conn *connTrace) (result, error) {
	if _, err := authority(t.URL); err != nil {
		return result{}, err
	}

	sent := time.Now()
	resp, err := h.send(ctx, c, http.MethodGet, t)
	if err != nil {
		return result{}, err
	}
	if at := conn.at.Load(); at != nil {
		sent = *at
	}
	took := time.Since(sent)

	defer resp.Body.Close()
	// Read the whole body, so that the connection can be reused. A truncated response is a failure.
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxBody))
	if err != nil {
		return result{}, fmt.Errorf("incomplete response: %w", err)
	}
	if resp.StatusCode == http.StatusNoContent && t.known != "" {
		resp.StatusCode, body = http.StatusOK, []byte(t.known)
	}

	if err := checkAuthor(c, t, resp, body); err != nil {
		return result{}, err
	}

	switch {
	case t.Kind == Entrance:
		return judgeEntrance(c, resp, body, took)
	case resp.StatusCode == http.StatusOK:
		return resultOf(sample{outcome: succeeded}, t, resp, body, took), nil
	case resp.StatusCode == http.StatusServiceUnavailable && ReadAnswer(body).State == Draining:
		return resultOf(sample{outcome: drains, warming: ReadAnswer(body).Warming}, t, resp, body, took), nil
	}

	refused := result{status: resp.StatusCode, rateLimited: t.Signed && resp.StatusCode == http.StatusTooManyRequests}
	return refused, errors.New(strings.TrimSpace(fmt.Sprintf("status %d %s", resp.StatusCode,
		http.StatusText(resp.StatusCode))))
}

// resultOf adds to a sample what an edge or an origin says about itself.
func resultOf(s sample, t Target, resp *http.Response, body []byte, took time.Duration) result {
	r := result{sample: s, took: took, release: resp.Header.Get(header.Release), tag: resp.Header.Get("ETag"),
		catalogue: resp.Header.Get(header.Catalogue)}
	if t.Kind == Edge {
		r.body, r.text = ReadAnswer(body), string(body)
	}
	return r
}

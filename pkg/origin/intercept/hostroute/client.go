package hostroute

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/wake"
)

const (
	maxDocument  = 32 << 20 // a list of all species is the longest
	maxRedirects = 5
)

// client sends requests to one server and its regions.
type client struct {
	transport http.RoundTripper
	named     *url.URL       // as the user has written it, perhaps with credentials
	authors   *fetch.Authors // nil if no other program can come between, as in this process

	upstream   *Upstream // nil unless the server is the run's own, and has one
	absent     []string  // see [Config.Absent]
	onlyStored bool      // see [client.prompt]
}

func newClient(transport http.RoundTripper, named *url.URL) client {
	return client{transport: transport, named: named, authors: new(fetch.Authors)}
}

// send sends a request once. It adds the server's credentials if the request is for one of its known addresses.
func (c client) send(req *http.Request, isKnownAddress bool) (*http.Response, error) {
	losesTLS := c.named.Scheme == "https" && req.URL.Scheme != "https"
	if user := c.named.User; user != nil && isKnownAddress && !losesTLS {
		password, _ := user.Password()
		req.SetBasicAuth(user.Username(), password)
	}

	// Names below localhost mean this machine (RFC 6761), but many resolvers do not know them.
	if req.URL.Scheme == "http" && strings.HasSuffix(req.URL.Hostname(), ".localhost") {
		local := *req.URL
		local.Host = "localhost" + strings.TrimPrefix(local.Host, local.Hostname())
		req.Host = req.URL.Host
		req.URL = &local
	}

	resp, err := c.transport.RoundTrip(req)
	if err != nil {
		return nil, err
	}

	resp.Request = req
	return resp, nil
}

// checkAuthor returns an error if another program has sent a response in the place of the server at base. header is
// that of the client's request.
func (c client) checkAuthor(base *url.URL, resp *http.Response, header http.Header) error {
	if c.authors == nil {
		return nil
	}

	if err := c.authors.Check(c.transport, base.EscapedPath(), resp, header); err != nil {
		return noAnswer(err)
	}
	return nil
}

// follow sends a request, and repeats it where the server has moved it to. prepare returns the request for a URL, or
// nil if it cannot be sent again. Any other redirect is the response.
func (c client) follow(base, target *url.URL, prepare func(*url.URL) *http.Request) (*http.Response, error) {
	resource := strings.TrimPrefix(target.Path, base.Path)

	for range maxRedirects {
		req := prepare(target)
		if req == nil {
			return nil, errors.New("a request of over 1 MiB cannot be sent again")
		}

		resp, err := c.send(req, target.Hostname() == base.Hostname())
		if err != nil || resp.StatusCode/100 != 3 {
			return resp, err
		}

		next, err := target.Parse(resp.Header.Get("Location"))
		isMove := err == nil && strings.HasSuffix(next.Path, resource) &&
			(next.Host != target.Host || next.Scheme != target.Scheme)
		if !isMove {
			return resp, nil
		}

		resp.Body.Close()
		if isEnsembl(hostname(next.Host)) && next.Hostname() != base.Hostname() {
			return nil, errors.New("it redirects to Ensembl")
		}
		target = next
	}
	return nil, errors.New("it redirects in a circle")
}

// document is the response to one of our own requests.
type document struct {
	target string
	status int
	header http.Header
	body   []byte
	err    error // set if there is no whole response
}

// get requests a path and query below base. It waits out a rate limit, which jobs that start together may meet.
func (c client) get(ctx context.Context, base *url.URL, target string) document {
	for {
		d := c.getOnce(ctx, base, target)
		if d.status != http.StatusTooManyRequests {
			return d
		}

		delay, _ := rfc9111.RetryAfter(d.header, time.Now())
		if !wake.After(ctx, max(delay, time.Second)) {
			return d
		}
	}
}

func (c client) getOnce(ctx context.Context, base *url.URL, target string) document {
	u := *base
	resource, query, _ := strings.Cut(target, "?")
	u.Path, u.RawPath = u.Path+resource, ""
	u.RawQuery = query

	resp, err := c.follow(base, &u, func(to *url.URL) *http.Request {
		header := http.Header{"Accept": {apispec.JSON}, "Accept-Encoding": {"gzip"}, "User-Agent": {"origin-run"}}
		if c.onlyStored {
			header.Set("Cache-Control", "only-if-cached, max-stale")
		}
		return (&http.Request{Method: http.MethodGet, URL: to, Header: header}).WithContext(ctx)
	})
	if err != nil {
		return document{err: noAnswer(err)}
	}
	defer resp.Body.Close()

	if c.authors != nil {
		c.authors.Note(resp.Header)
	}

	var content io.Reader = resp.Body
	if resp.Header.Get("Content-Encoding") == "gzip" {
		if content, err = gzip.NewReader(content); err != nil {
			return document{err: noAnswer(err)}
		}
	}

	body, err := io.ReadAll(io.LimitReader(content, maxDocument))
	if err != nil {
		return document{err: noAnswer(err)}
	}
	return document{target: target, status: resp.StatusCode, header: resp.Header, body: body}
}

// start begins a get. The result waits for the document, and may be called once.
func (c client) start(ctx context.Context, base *url.URL, target string) func() document {
	done := make(chan document, 1)
	go func() { done <- c.get(ctx, base, target) }()

	return func() document { return <-done }
}

// isAbsent reports whether the server has said that it has no such thing. A partial replica says so with 421.
func (d document) isAbsent() bool {
	return d.status == http.StatusBadRequest || d.status == http.StatusNotFound ||
		d.status == http.StatusMisdirectedRequest
}

// failure returns nil for status 200. Like all errors about a server, the error continues a sentence after its name.
func (d document) failure() error {
	if d.err != nil || d.status == http.StatusOK {
		return d.err
	}

	var refusal struct{ Error string }
	if json.Unmarshal(d.body, &refusal) != nil || refusal.Error == "" {
		refusal.Error = http.StatusText(d.status)
	}
	return fmt.Errorf("answers %s with status %d (%.300s)", d.target, d.status, printable(refusal.Error))
}

func (d document) decode(v any) error {
	if err := d.failure(); err != nil {
		return err
	}

	if json.Unmarshal(d.body, v) != nil {
		return fmt.Errorf("does not answer %s with the JSON of Ensembl's REST API", d.target)
	}
	return nil
}

func noAnswer(err error) error { return errors.New("does not answer: " + plainError(err)) }

// plainError returns the cause of a failed request, without credentials.
func plainError(err error) string {
	if failed, ok := errors.AsType[*net.OpError](err); ok && failed.Op != "proxyconnect" {
		err = failed.Err
	}
	return printable(redact.Text(redact.Cause(err)))
}

// printable keeps a server's text from controlling the terminal.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, text)
}

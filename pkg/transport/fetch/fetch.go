// Package fetch sends a request to a list of sources until one responds: origins, sibling nodes and other
// regions. The caller chooses the sources and their order. The package hedges slow origins, guards against loops
// (CDN-Loop, RFC 8586) and reports each try, so that health checks learn from real requests.
//
// One call of Do is an operation. It carries out one attempt of a miss, or the like for another caller.
// do.go starts its tries at the sources, and result.go decides what each result means. hedge.go decides when a slow
// origin is hedged, and unresponsive.go when an origin is asked last. call.go sends one try, and trail.go
// words its result for the client. failed_origins.go tells which origins have failed a request.
//
// # Terms
//
// The caller is the code that calls [Client.Do]. The client, in lower case, is the end user whom the caller serves.
//
// A try is the request to one source. A hedge is a try that starts beside a slow one. A timeout ends a try,
// whereas a delay only postpones its hedge.
//
// Three words say what a source has shown:
//
//	alive       it has sent a sign of life for this try: a response header or an interim response
//	active      the origin has sent anything since a given time, for any request, if only a part of a body
//	responsive  the origin keeps its place among the sources; an unresponsive one is asked last
//
// # Decisions
//
// After a 5xx response, only a repeatable request moves on to the next source. If no source does better, the 5xx
// response is returned, because the API's own error is more useful than ours. The same holds for a 421, by which a
// partial replica declines a request (RFC 9110 §15.5.20).
//
// A response that another program has sent in a source's place, such as a maintenance page, is a failed try.
//
// A hop signature covers the Mirror-Hop header, the method, the target and the authority. It does not cover the
// body, which streams, or other headers, which a proxy may change. Replays within [HopWindow] are not detected.
// A signature only names the client and grants nothing, so a replay merely repeats that client's request.
//
// Each request to a node or an origin at an http URL is encrypted if it leaves the machine (link.go). A node that
// refuses the link gets nothing, so callers need no rule about secrets. An origin that refuses it gets plain HTTP.
//
// Without gossip keys, hops are unsigned. The receiver decides whether to trust them.
package fetch

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/ttlmap"
)

// Kind is a source's relation to this node.
type Kind string

const (
	Origin  Kind = "origin"
	Sibling Kind = "sibling" // another node of this region
	Parent  Kind = "parent"  // a node of the parent region, tried before the origins
	Region  Kind = "region"  // another region's node
)

// Edge reports whether the source is a node of this network.
func (k Kind) Edge() bool { return k != Origin }

// Source is a server that can respond to a request.
type Source struct {
	Kind Kind
	Name string   // the origin's URL or the node's name, as used in health checks and logs
	URL  *url.URL // scheme and authority; a path is a prefix
	// Host is sent as the Host header. The default is the URL's authority: an origin never gets the client's
	// Host.
	Host string
	// HostIsServerName uses Host for SNI and to verify the certificate. It needs a transport of a [Pool].
	HostIsServerName bool
	// Timeout, if not zero, shortens the response header timeout for this source.
	Timeout time.Duration
	// Patience, if not zero, replaces the timeouts of [Config] for a source that may wait for a slow server itself.
	// Such a source is not hedged and never counts as unresponsive. Only Up tells that it hangs, so Up ends any
	// request.
	Patience time.Duration
	// Latency is how long the source takes to respond to health checks, or zero if that is unknown. Hedging allows
	// for it.
	Latency time.Duration
	// Life is the timeout for the first sign of life: a response header or an interim response. After that,
	// [Request.Wait] applies. Zero disables this timeout.
	Life time.Duration
	// Up is cancelled when health checks find the source unreachable. A repeatable request then moves on to the
	// next source. Up may be nil.
	Up context.Context
	// Shield marks a Parent that must fetch from its origins; see [header.LastHop]. Up also covers its response body.
	Shield bool
	// NoHedge marks a source that is asked only after the earlier ones have failed the request.
	NoHedge bool
	// StoreOnly marks an edge that is asked only for what is stored; see [header.StoreOnly].
	StoreOnly bool
	// Dataset names the further dataset that the source supplies. It is empty for the default dataset.
	Dataset string
}

// Request is the request that each source receives.
type Request struct {
	Method string
	Target string // escaped path and query
	Header http.Header
	Body   io.Reader // may be nil
	// ContentLength is the length of Body, or -1 if unknown.
	ContentLength int64
	// Trailer has the names of the fields that follow a Body of unknown length,
	// and their values once it was read to its end.
	Trailer http.Header
	// Client and Proto are the client's address and scheme. Other edges receive both. An origin receives the
	// address if it shares a key with this node.
	Client netip.Addr
	Proto  string
	// Repeatable marks a request that is safe to send twice: a safe method, or a POST that the catalogue
	// declares safe. Other requests go to the next source only if no byte was sent.
	Repeatable bool
	// Long marks a download, an export or a stream. A [Pool] sends it by HTTP/1.1, so it has a connection to itself.
	// On an HTTP/2 connection, each of its lost packets would delay all other requests.
	Long bool
	// Wait is one source's response header timeout, counted from its last read of the request body. Zero means
	// [Config.HeaderTimeout]. Wait is ignored unless the request is Repeatable, because the source may still act
	// on the request.
	Wait time.Duration
	// Total is the response header timeout for all sources together. If it is zero, a Repeatable request without Wait
	// gets [Config.HeaderTimeout], or the longest [Source.Patience] if that is longer. Any other request then has only
	// the timeout of each source.
	Total time.Duration
	// ForAPI marks a request to an API that has a catalogue. A response that another program has sent in an origin's
	// place then counts as none. For another edge, that holds with any request.
	ForAPI bool
	// ForData marks a request for an endpoint's data in another format than HTML. A web page or a redirect then counts
	// as no response, unless an origin has labelled it.
	ForData bool
	// RegionFailed means that another region has already failed this request, so all regions are tried in parallel.
	RegionFailed bool
	// Failures has those of the request so far. Each edge among the sources is told of them, and of those that the
	// earlier tries have met.
	Failures Failures
	// Interim, if not nil, is called for 1xx responses on another goroutine. It is not called for 100 and 101,
	// nor for the 102 by which an edge signals progress.
	Interim func(status int, h http.Header)
}

// Try is the result of trying one source. With [ErrWaiting], it tells of a try that has no result yet.
type Try struct {
	Source   Source
	Err      error // nil if the source responded
	Status   int
	Duration time.Duration // until the response header
}

// Answer is the response of one source. The caller closes Response.Body.
type Answer struct {
	Response    *http.Response
	Source      Source
	RequestTime time.Time // start of the successful try (RFC 9111 §4.2.3)
	Tries       []Try
	// TimedOut marks a 504 for which the source took most of [Source.Patience]. Another source would only start the
	// slow server's work again, with less time.
	TimedOut bool

	listed *trail.Try // may be nil
}

// Error means that no source responded.
type Error struct {
	Tries []Try
	// Unusable means that a try failed for another reason than a missing response: invalid HTTP, a response for
	// another dataset or from another program, or a target that cannot be sent. [Client.Resume] also sets it for a
	// response that does not continue the body.
	Unusable bool
	// Unsent means that no byte was sent to any source. The request body is unread.
	Unsent bool
	// Unsafe means that a source may have acted on the request, so a retry may do harm.
	Unsafe bool
	// Late means that the client should be told of a timeout, and not of unreachable sources. [Try.Late] answers
	// another question, for health checks.
	Late  bool
	cause error
}

func (e *Error) Error() string {
	if len(e.Tries) == 0 {
		return "fetch: no source available"
	}
	last := e.Tries[len(e.Tries)-1]
	return fmt.Sprintf("fetch: no answer from %d source(s), last %s: %v", len(e.Tries), last.Source.Name, last.Err)
}

func (e *Error) Unwrap() error { return e.cause }

// Config configures a [Client].
type Config struct {
	// Node names this node in CDN-Loop.
	Node string
	// Pool holds the connections. The default is a new one.
	Pool *Pool
	// Transport, if not nil, replaces Pool for all sources, as in a simulated network. It opens no links.
	Transport http.RoundTripper
	// HeaderTimeout is the response header timeout of a repeatable request, for all sources together. The
	// default is 30 s.
	HeaderTimeout time.Duration
	// UnsafeTimeout is the same for other requests, which reach at most one source. The default is 60 s.
	UnsafeTimeout time.Duration
	// HopKeys returns the current keys for signing and encrypting requests to other edges. If HopKeys is nil, no
	// Mirror-Hop header is sent.
	HopKeys func() *HopKeys
	// ClientKeys returns the current keys for signing the client's address for origins. Without keys, no
	// Mirror-Client header is sent.
	ClientKeys func() *clientsig.Keys
	Now        func() time.Time // defaults to time.Now
	// Report, if not nil, is called for each try that the caller did not cancel. It is also called with
	// [ErrWaiting] while an origin seems to hang. It must not block.
	Report func(Try)
	// Hedged, if not nil, is called once per hedged request and learns whether the hedge won. It must not block.
	Hedged func(won bool)
	// Sending, if not nil, is called at the start of each try. It must not block.
	Sending func(kind Kind, target string)
	// TransportFor, if not nil, returns the transport of a download site, and nil for any other source.
	TransportFor func(Source) http.RoundTripper
}

// Client sends requests to sources. It is safe for concurrent use.
type Client struct {
	toNodes       http.RoundTripper
	toOrigins     http.RoundTripper
	toSites       http.RoundTripper
	transportFor  func(Source) http.RoundTripper
	node          string
	loop          string
	timeout       atomic.Int64 // a time.Duration
	unsafeTimeout atomic.Int64 // a time.Duration
	hopKeys       func() *HopKeys
	clientKeys    func() *clientsig.Keys
	now           func() time.Time
	report        func(Try)
	hedged        func(won bool)
	sending       func(kind Kind, target string)
	origins       originTracker
	authors       provenance.Checker
	stalled       ttlmap.Set // by origin and target; see [Answer.NoteStall]
	withoutHTTP2  ttlmap.Set // by name; see [call.noteProtocol]
}

// New makes a Client.
func New(c Config) *Client {
	c.HeaderTimeout = cmp.Or(c.HeaderTimeout, 30*time.Second)
	c.UnsafeTimeout = cmp.Or(c.UnsafeTimeout, 60*time.Second)
	if c.Report == nil {
		c.Report = func(Try) {}
	}
	if c.Hedged == nil {
		c.Hedged = func(bool) {}
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.ClientKeys == nil {
		c.ClientKeys = func() *clientsig.Keys { return nil }
	}
	if c.TransportFor == nil {
		c.TransportFor = func(Source) http.RoundTripper { return nil }
	}

	client := &Client{node: c.Node, loop: loopMember(c.Node), sending: c.Sending,
		hopKeys: c.HopKeys, clientKeys: c.ClientKeys, now: c.Now, report: c.Report, hedged: c.Hedged,
		transportFor: c.TransportFor}
	client.SetTimeouts(c.HeaderTimeout, c.UnsafeTimeout)

	pool := cmp.Or(c.Pool, NewPool(nil, ConnectTimeout))
	client.toNodes = cmp.Or(c.Transport, pool.ToNodes(c.HopKeys))
	client.toOrigins = cmp.Or(c.Transport, pool.ToOrigins())
	client.toSites = cmp.Or(c.Transport, pool.ToSites())
	return client
}

// ToNodes returns the transport for a request to another node that does not pass [Client.Do].
func (c *Client) ToNodes() http.RoundTripper { return c.toNodes }

// ToSites returns the transport that lies below those of [Config.TransportFor].
func (c *Client) ToSites() http.RoundTripper { return c.toSites }

// transportOfKind returns the transport for a source's kind of server.
func (c *Client) transportOfKind(s Source) http.RoundTripper {
	if s.Kind.Edge() {
		return c.toNodes
	}
	if c.transportFor(s) != nil {
		return c.toSites
	}
	return c.toOrigins
}

// SetTimeouts replaces [Config.HeaderTimeout] and [Config.UnsafeTimeout] for later requests. Both must be positive.
func (c *Client) SetTimeouts(header, unsafe time.Duration) {
	c.timeout.Store(int64(header))
	c.unsafeTimeout.Store(int64(unsafe))
}

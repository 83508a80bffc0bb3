package edge

import (
	"net/http"
	"net/netip"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/costs"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/edge/usage"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/gzipbody"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/limit/ratelimit"
	"mirrornet/pkg/util/limit/spill"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
)

// exchange is the state of one request. The request's goroutine owns it.
//
// It has one part for each step, in the order of the steps. A step sets the fields of its own part, and reads those of
// the earlier ones. A field's comment says if another step changes it.
type exchange struct {
	arrival
	scope
	routing
	allowance
	serving
	sending

	account // all steps add to it

	// reusable returns the exchange to the pool when the request ends. That is safe only if no other goroutine can hold
	// it, and a fetch can outlast its request.
	//
	//	where                 sets it to  because
	//	dispatcher.redirect   true        a redirect starts no fetch
	//	apiServer.serveByKey  true        neither does a hit
	//	planner.toSources     false       a fetch is about to get the request
	reusable bool
}

// arrival tells who has sent the request, and what it asks of this node. [dispatcher.newExchange] sets it.
type arrival struct {
	start      time.Time
	generation uint64 // validates a fast-path alias; it is read before the snapshot, which it covers

	client   netip.Addr
	viaProxy bool   // the peer is a trusted proxy
	scheme   string // the client's: http or https

	steering steering // a user's choice of a region replaces it (choice.go)
	query    string   // without steering parameters; routing and serving may rewrite it for the sources

	hops      int       // number of edges that forwarded the request
	hop       fetch.Hop // the verified Mirror-Hop header, if any
	lastHop   bool      // the sender uses this node as its shield
	storeOnly bool      // the sender wants only what is stored
	waits     bool      // the sender expects a 102 before a fetch; sendProcessing clears it

	failures fetch.Failures // that the sender has met
}

// scope holds the data and the view of the network that the request uses throughout. [dispatcher.begin] sets it.
type scope struct {
	dataset  *dataset
	snapshot *topology.Snapshot       // of dataset
	origins  *httpcache.Origins       // of dataset
	prefix   string                   // "/datasets/NAME" if the path began with it
	pinCheck func(http.Header) string // see [apispec.Pin.AnswerCheck]; nearly always nil
	request  http.Request             // the copy that later steps get, without prefix
}

// routing tells who answers the request. decide.go sets it, but for page (site.go) and translated (biomart.go).
type routing struct {
	decided    bool // the next five fields are set
	place      geo.Place
	navigation bool           // see [route.Navigation]
	chosen     region.Name    // from the routing cookie
	decision   route.Decision // proxy.go puts in this region if it serves after all
	located    time.Duration  // time spent on routing

	page       http.HandlerFunc // replaces a 404 from the API; may be nil
	translated bool             // the request that later steps get is not the client's; see serveMart
}

// allowance is what the request has taken of its client's limits. [admission] and [blocker] set it when a step asks.
type allowance struct {
	rate  *ratelimit.Verdict // nil unless the request has counted against the client's rate limit
	held  heldMemory         // newExchange gives it the request as it was sent
	cost  *costs.Miss        // nil unless the request has needed another server
	block func() error       // see blocker.of

	isPage bool // the request reads the path of a page, so a hit does not count against the rate limit
}

// serving holds the way to the response. [apiServer.serve] sets it.
type serving struct {
	ignored    bool // parameters were removed from query, as those of Settings.IgnoreQuery are
	plan       plan
	interim    interim
	writeCount uint64 // validates a fast-path alias; it is read before the stored response, which it covers
	hit        httpcache.Response
	hasFile    bool        // see plan.hasFile
	siteCORS   http.Header // the CORS headers that a mirrored site has for the client's website, or nil
}

// sending holds what carries the body to the client. [responder] sets it.
type sending struct {
	delivery *filesite.Delivery // the mirrored file that is being sent, or nil
	sender   *spill.Writer      // holds the rest of the body for a slow client; may be nil
	unpacker *gzipbody.Writer   // between sender and a client that does not accept gzip, or nil
}

// account is what metrics, traces, Server-Timing and the access log learn of the request. [dispatcher.end] closes it.
type account struct {
	meter   meter
	outcome observe.Outcome
	fetched time.Duration   // time spent waiting for the response
	series  *observe.Series // looked up by end if nil
	span    *tracing.Span   // nil if the request is not traced

	// These are for the count of usage; see usage.go.
	subject usage.Subject // zero until a step has looked the request up in the catalogue
	result  usage.Result  // [responder] sets it with Cache-Status

	// These say why the request was slow or has failed; see trail.go.
	trail    trail.Trail   // fetches add to it, on any goroutine
	queued   time.Duration // time spent waiting for the client's turn
	waited   time.Duration // time until the response header
	tried    trail.List    // the trail at that time
	ownError string        // the message of a 5xx that this node has written
}

// exchangeKey is the context key of a request's exchange, which must cross the router and each [http.Handler].
type exchangeKey struct{}

func exchangeOf(r *http.Request) *exchange { return r.Context().Value(exchangeKey{}).(*exchange) }

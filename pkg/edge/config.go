package edge

import (
	"log/slog"
	"net/http"
	"net/netip"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/geo"
	"mirrornet/pkg/util/observe"
	"mirrornet/pkg/util/observe/tracing"
)

// Locator finds the location of an address. The zero Place means unknown.
type Locator interface {
	Locate(netip.Addr) geo.Place
}

// Mode selects how cache keys are built.
type Mode string

const (
	Auto Mode = "auto" // from the origin's endpoint catalogue
	None Mode = "none" // plain RFC 9111, for any HTTP API
)

// Identity says which node an [Edge] is, and what it is set up for. Only a restart changes it.
type Identity struct {
	Node    string
	Region  region.Name
	Version string
	// Addresses are this node's public addresses. They are published to the other nodes.
	Addresses []netip.Addr
	// AnswersDNS tells the other nodes that this one is a name server. While the network has one, its nodes check which
	// hostnames each public address can serve.
	AnswersDNS bool
	Catalogue  Mode   // defaults to Auto
	State      string // folder for the last catalogue; may be empty

	// SpillBytes limits the temporary files that hold responses for slow clients. They are in State, or else in the
	// system's temporary folder. The default is 16 GiB, and a negative value allows none.
	SpillBytes int64
	// BudgetBytes limits the memory for clients: requests that wait, their bodies, and responses in transit. The
	// default is [DefaultBudgetBytes].
	BudgetBytes int64
	// ShieldDetour, if positive, sends misses through the region nearest to the origin. It is the round-trip time
	// that this may add.
	ShieldDetour time.Duration
	// PrivateClients also measures round-trip times of private and loopback addresses.
	PrivateClients bool
}

// Deps are the parts that an [Edge] works with.
type Deps struct {
	Maps    topology.Maps
	Members topology.Members
	Health  topology.Health
	Locator Locator
	// Statements is nil for a node without gossip.
	Statements topology.Statements
	// Drains, if not nil, returns the active drains. Keys look like "region asia" or "node asia-1". Values are public
	// text, such as "until 14:05 UTC".
	Drains func() map[string]string
	// Announced, if not nil, returns the regions that are known from gossip but have no local file.
	Announced func() map[region.Name]bool
	Blocks    *drain.Blocks // may be nil

	// Keys, if not nil, returns the fingerprints of this node's gossip keys, primary first. They are published to the
	// other nodes.
	Keys func() []string
	// HopKeys returns the current keys for signing and verifying requests between edges. With an empty key set,
	// unsigned hops from loopback are trusted. If HopKeys is nil, no hop is trusted.
	HopKeys func() *fetch.HopKeys
	// ClientKeys returns the current keys for signing the client's address, so that origins can rate-limit each client.
	// Without keys, an origin's limit applies to this node as a whole.
	ClientKeys func() *clientsig.Keys

	Tiers tiered.Tiers
	// Copies are this node's own, and SharedCopies are those in memcached. Either may be nil.
	Copies, SharedCopies leader.Copies
	// Purges replicates purges. The caller runs it.
	Purges *purge.Network
	// Relatives is [purge.Relatives.Processes], or nil. The caller serves [Edge.RelativeHandler] at their URLs.
	Relatives func() (self string, others []rollout.Peer)
	WarmStart WarmStart
	Files     Files

	// Aliases is the table of the fast path; see [Edge.FastPath]. Nil disables the fast path.
	Aliases *fastpath.Table
	// AliasHeads keeps only headers in Aliases and reads each body from Tiers. It suits a node without a memory tier.
	// Fresh 304 and HEAD responses then need no read.
	AliasHeads bool
	// AliasUsed, if not nil, gets the key of each response that the fast path serves without asking Tiers.
	AliasUsed func(key string)

	// Home and Network render the pages, and Assets serves /-/assets/. Each may be nil.
	Home    func(http.ResponseWriter, *http.Request, status.Visit)
	Network func(http.ResponseWriter, *http.Request, status.Visit)
	Assets  http.Handler
	// Documents, if not nil, reports whether Home also answers a request below /documentation, in place of the API.
	// The catalogue is nil while there is none.
	Documents func(*http.Request, *apispec.Catalogue) bool
	// Events, if not nil, serves the event stream at /-/events.
	Events http.Handler
	// History, if not nil, serves /-/history.json, and /-/status.json?samples for other nodes.
	History http.Handler
	// Complete, if not nil, adds statistics and events to a status report.
	Complete func(status.Report) status.Report

	Metrics   *observe.Metrics
	Access    *observe.AccessLog // may be nil
	Tracer    *tracing.Tracer    // nil disables tracing
	Logger    *slog.Logger
	Pool      *fetch.Pool       // defaults to a new one
	Transport http.RoundTripper // if not nil, replaces Pool; see [fetch.Config]
	Now       func() time.Time  // defaults to time.Now
}

// limitsClients reports whether origins rate-limit each client rather than this node. They do if the node signs client
// addresses. An API without a catalogue may also limit by account.
func (e *Edge) limitsClients() bool {
	return e.id.Catalogue == None || (e.deps.ClientKeys != nil && e.deps.ClientKeys() != nil)
}

func (e *Edge) topologySettings() topology.Settings {
	s := e.settings.Load()
	return topology.Settings{Origins: s.Origins, OriginOptions: s.OriginOptions, Timeout: s.Timeout}
}

func (e *Edge) cacheSettings() httpcache.Settings {
	s := e.settings.Load()
	return httpcache.Settings{Timeout: s.Timeout, BodyTimeout: s.BodyTimeout, MaxObject: s.MaxObject,
		RefuseIncomplete: s.RefuseIncompleteFiles}
}

package edge

import (
	"cmp"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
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

// These types connect an Edge to gossip, health checks, the region map and memcached.
type (
	// Members lists the nodes of the network, including this one.
	Members = topology.Members
	// Member is one node as gossip knows it.
	Member = topology.Member
	// Health holds the probe results for other nodes and for the origins.
	Health = topology.Health
	// Maps supplies the current region map.
	Maps = topology.Maps
	// Statement is a value that one node publishes to all others.
	Statement = topology.Statement
	// Statements replicates statements between nodes.
	Statements = topology.Statements
	// Copies stores the last catalogue, for a node that restarts while its origins are down.
	Copies = leader.Copies
)

// OriginOptions are the optional settings of one origin: Host, HealthPath and Timeout.
type OriginOptions = topology.OriginOptions

// Mode selects how cache keys are built.
type Mode string

const (
	Auto Mode = "auto" // from the origin's endpoint catalogue
	None Mode = "none" // plain RFC 9111, for any HTTP API
)

// Config configures an [Edge]. Set all fields before calling [New].
type Config struct {
	Node    string
	Region  region.Name
	Version string
	Origins []*url.URL // of the default dataset, in order of preference; the region's replicas follow them
	// OriginOptions holds the options of the origin with the same index. It may be shorter than Origins.
	OriginOptions []OriginOptions
	// DatasetOrigins replaces, on this node, the origins that the region map lists for a dataset. An entry for a
	// dataset that the map does not declare is ignored.
	DatasetOrigins map[region.DatasetName][]region.Origin
	// IgnoreQuery lists the query parameters to remove from API requests. A final "*" matches any suffix.
	IgnoreQuery []string
	// MaxObject is the size of the largest body that is stored. By default only the tiers limit it: the disk
	// tier of Store to half of its size, and the others to [store.MaxBody].
	MaxObject int64
	// RefuseIncompleteFiles makes a GET without a range fail in an outage if only parts of its file are stored.
	RefuseIncompleteFiles bool
	// SpillBytes limits the temporary files that hold responses for slow clients. They are in State, or else in the
	// system's temporary folder. The default is 16 GiB, and a negative value allows none.
	SpillBytes int64
	// BudgetBytes limits the memory for clients: requests that wait, their bodies, and responses in transit. The
	// default is [DefaultBudgetBytes].
	BudgetBytes int64
	// ShieldDetour, if positive, sends misses through the region nearest to the origin. It is the round-trip time
	// that this may add.
	ShieldDetour time.Duration
	WarmStart    WarmStart
	Files        Files
	// PurgeFrom lists the networks that may send PURGE if Catalogue is None. If it is empty, PURGE goes to the origin.
	PurgeFrom []netip.Prefix
	Limits    Limits
	Blocks    *drain.Blocks // may be nil
	// TrustedProxies may name the client in X-Forwarded-For.
	TrustedProxies []netip.Prefix
	// Addresses are this node's public addresses. Keys, if not nil, returns the fingerprints of its gossip keys,
	// primary first. Both are published to the other nodes.
	Addresses []netip.Addr
	Keys      func() []string
	// AnswersDNS tells the other nodes that this one is a name server. While the network has one, its nodes check which
	// hostnames each public address can serve.
	AnswersDNS bool
	// HopKeys returns the current keys for signing and verifying requests between edges. With an empty key set,
	// unsigned hops from loopback are trusted. If HopKeys is nil, no hop is trusted.
	HopKeys func() *fetch.HopKeys
	// ClientKeys returns the current keys for signing the client's address, so that origins can rate-limit each client.
	// Without keys, an origin's limit applies to this node as a whole.
	ClientKeys func() *clientsig.Keys
	Catalogue  Mode   // defaults to Auto
	State      string // folder for the last catalogue; may be empty

	Maps    Maps
	Members Members
	Health  Health
	Locator Locator
	// Statements is nil for a node without gossip.
	Statements Statements
	// Drains, if not nil, returns the active drains. Keys look like "region asia" or "node asia-1". Values are public
	// text, such as "until 14:05 UTC".
	Drains func() map[string]string
	// Announced, if not nil, returns the regions that are known from gossip but have no local file.
	Announced func() map[region.Name]bool
	Store     store.Store
	// Copies are this node's own, and SharedCopies are those in memcached. Either may be nil.
	Copies, SharedCopies Copies
	// Purges replicates purges; the caller runs it. The default keeps them in this process only.
	Purges *purge.Network
	// Relatives is [purge.Relatives.Processes], or nil. The caller serves [Edge.RelativeHandler] at their URLs.
	Relatives func() (self string, others []rollout.Peer)
	// PrivateClients also measures round-trip times of private and loopback addresses.
	PrivateClients bool
	// Aliases is the table of the fast path; see [Edge.FastPath]. Nil disables the fast path.
	Aliases *fastpath.Table
	// AliasHeads keeps only headers in Aliases and reads each body from Store. It suits a node without a memory tier.
	// Fresh 304 and HEAD responses then need no read.
	AliasHeads bool
	// AliasUsed, if not nil, gets the key of each response that the fast path serves without asking Store.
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
	AccessLog *slog.Logger       // if not nil, gets a record for each request; Access is faster
	Logger    *slog.Logger
	Transport http.RoundTripper // defaults to a fetch.Pool
	// Timeout is the response header timeout for all sources together. The default is 30 s, or as long as a dataset's
	// origins say that they may wait for an upstream server.
	Timeout time.Duration
	// UnsafeTimeout replaces Timeout for a request that must not be repeated. The default is the greater of Timeout and
	// 60 s.
	UnsafeTimeout time.Duration
	// BodyTimeout limits each read of a buffered request body. A shared response body that is silent for so long takes no
	// new readers. The default is Timeout.
	// Later clients get another fetch, which asks the stalled origin last. An event stream may be silent for any time.
	BodyTimeout time.Duration
	// TakeoverTimeout is how long the leading origin may be away before a standby with older or other data replaces it.
	// Zero means that only [Edge.Promote] does so.
	TakeoverTimeout time.Duration

	Now func() time.Time // defaults to time.Now

	reconfigured *atomic.Pointer[Settings] // holds nil until [Edge.Reconfigure] is called
	unset        unsetTimeouts
}

func (c *Config) setDefaults() {
	c.Catalogue = cmp.Or(c.Catalogue, Auto)
	c.reconfigured = new(atomic.Pointer[Settings])
	s := c.settings()
	s.setDefaults()
	c.Timeout = s.Timeout
	c.UnsafeTimeout = s.UnsafeTimeout
	c.BodyTimeout = s.BodyTimeout
	c.unset = s.unset
	if c.Purges == nil {
		c.Purges = purge.New(purge.Config{Self: rollout.Peer{Node: c.Node, Region: string(c.Region)}})
	}
	if c.Now == nil {
		c.Now = time.Now
	}
}

// limitsClients reports whether origins rate-limit each client rather than this node. They do if the node signs client
// addresses. An API without a catalogue may also limit by account.
func (c *Config) limitsClients() bool {
	return c.Catalogue == None || (c.ClientKeys != nil && c.ClientKeys() != nil)
}

// live returns a getter for a field of Config. An Edge exports its Config, so a program can assign a field after New.
// The parts of an Edge therefore keep getters, not copies.
func live[T any](field *T) func() T {
	return func() T { return *field }
}

// liveClock is [live] for Config.Now.
func (c *Config) liveClock() time.Time { return c.Now() }

func (c *Config) topologySettings() topology.Settings {
	s := c.settings()
	return topology.Settings{Node: c.Node, Region: c.Region, Origins: s.Origins, OriginOptions: s.OriginOptions,
		Addresses: c.Addresses, Keys: c.Keys, ShieldDetour: c.ShieldDetour, Timeout: s.Timeout,
		Maps: c.Maps, Members: c.Members, Health: c.Health, Statements: c.Statements, Drains: c.Drains,
		Metrics: c.Metrics, Logger: c.Logger, Now: c.Now, AnswersDNS: c.AnswersDNS}
}

func (c *Config) catalogueSettings(ds *dataset) leader.Settings {
	copies := datasetCopies{own: c.Copies, shared: c.SharedCopies, origins: ds.origins.Load()}
	return leader.Settings{Node: c.Node, State: c.State, Copies: copies, Logger: c.Logger, Now: c.Now,
		Takeover: c.settings().TakeoverTimeout}
}

func (c *Config) cacheSettings() httpcache.Settings {
	s := c.settings()
	return httpcache.Settings{Store: c.Store, Now: c.Now, Logger: c.Logger, Metrics: c.Metrics,
		Timeout: s.Timeout, BodyTimeout: s.BodyTimeout, MaxObject: s.MaxObject, RefuseIncomplete: s.RefuseIncompleteFiles}
}

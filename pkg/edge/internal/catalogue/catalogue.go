package catalogue

import (
	"bytes"
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/status"
)

// Settings are the fields of edge.Config that a [Keeper] reads.
type Settings struct {
	Node   string
	State  string // folder for the saved catalogue; may be empty
	Copies Copies // may be nil
	Logger *slog.Logger
	Now    func() time.Time
	// Takeover is how long the leading origin may be away before any standby replaces it. Zero means for ever.
	Takeover time.Duration
}

// Config configures a [Keeper].
type Config struct {
	Settings func() Settings // called at each use
	Fetcher  *fetch.Client
	// Origins returns the origins in the configured order. Reachable returns those that pass their health checks.
	Origins, Reachable func() []fetch.Source
	// Peers returns the other nodes. Only a node that starts without a saved catalogue polls them.
	Peers func() []fetch.Source
	// Siblings returns the other nodes of this region, reachable or not. It may be nil.
	Siblings func() []fetch.Source
	// Relatives returns the name of this process, and the node's other processes during a handover. It may be nil.
	Relatives func() (self string, others []fetch.Source)
	// Promotion returns the operators' latest promotion as JSON, or nil.
	Promotion func() []byte

	Changed      func() // called after a different catalogue was installed
	RolesChanged func() // called after the role of an origin has changed
}

// Keeper holds the current catalogue. It is safe for concurrent use.
type Keeper struct {
	Config
	view    atomic.Pointer[View]
	wake    chan struct{}          // holds one pending PollNow
	noticed atomic.Pointer[string] // the last argument of Notice

	upstreams sync.Map // origin's name → apispec.UpstreamStatus; outside the view, because each poll changes it

	poller atomic.Pointer[poller]        // nil unless Run is active; written under mu
	pause  atomic.Pointer[chan struct{}] // closed when the siblings have followed a switch; nil if none is pending

	mu      sync.Mutex // guards the fields below
	origins []*origin  // in the configured order
	lead    lead
	saved   []byte // the record as last saved
}

// New returns a Keeper without a catalogue.
func New(c Config) *Keeper {
	k := &Keeper{Config: c, wake: make(chan struct{}, 1)}
	k.view.Store(&View{})
	return k
}

// View returns the catalogue in use and the roles of the origins.
func (c *Keeper) View() *View { return c.view.Load() }

// Current returns the catalogue in use, or nil.
func (c *Keeper) Current() *Version { return c.View().Current }

// Keys returns the current catalogue's key builder, or nil.
func (c *Keeper) Keys() *cachekey.Keys {
	if s := c.Current(); s != nil {
		return s.Keys
	}
	return nil
}

// Canaries returns the probe targets, one per endpoint class, or nil without a catalogue.
func (c *Keeper) Canaries() []apispec.Canary {
	if s := c.Current(); s != nil {
		return s.canaries
	}
	return nil
}

// Version is one parsed catalogue. It is immutable.
type Version struct {
	Index *apispec.Index
	Keys  *cachekey.Keys
	Text  []byte // the JSON as published
	Hash  string
	since time.Time // when it was installed

	canaries []apispec.Canary
}

func parse(text []byte) (*Version, error) {
	spec, err := apispec.Decode(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}

	ix, err := apispec.NewIndex(spec)
	if err != nil {
		return nil, err
	}
	return &Version{Index: ix, Keys: cachekey.New(ix), Text: text, Hash: spec.Hash(), canaries: spec.Canaries()}, nil
}

// Summary describes the catalogue for a status report. It returns nil if s is nil.
func (s *Version) Summary() *status.Catalogue {
	if s == nil {
		return nil
	}
	c := s.Index.Catalogue()
	return &status.Catalogue{Title: c.Title, Hash: s.Hash, Release: c.Release, Endpoints: len(c.Endpoints),
		Since: s.since}
}

// review applies the rules of [lead] to the latest polls. The caller holds c.mu.
func (c *Keeper) review(ctx context.Context, order *status.Promotion) {
	c.listOrigins()

	before, s := c.lead.Leader, c.situation()
	s.order = order

	next, why := c.lead.choose(s)
	c.install(ctx, next, before, why)
}

// situation returns the input of a decision, without the operators' promotion. The caller holds c.mu.
func (c *Keeper) situation() situation {
	cfg := c.Settings()
	return situation{current: c.Current(), origins: c.origins, takeover: cfg.Takeover, now: cfg.Now()}
}

// leader returns the leading origin. The caller holds c.mu.
func (c *Keeper) leader() *origin { return c.origins[c.lead.leader(c.origins)] }

// install publishes and saves the result of a decision. If another origin leads than before, why states the reason.
// The caller holds c.mu.
func (c *Keeper) install(ctx context.Context, next *Version, before, why string) {
	if why != "" && before != "" && c.lead.Leader != before {
		c.Settings().Logger.Warn("another origin leads", "origin", c.lead.Leader, "before", before, "reason", why,
			"release", next.edition().Release)
	}

	changed := c.publish(next, c.lead.Leader)
	c.saveRecord(ctx)
	if changed {
		c.saveCatalogue(ctx)
	}
}

// publish replaces the view, and reports whether next is a different catalogue. next may be nil. The caller holds c.mu.
func (c *Keeper) publish(next *Version, from string) (changed bool) {
	cfg, old := c.Settings(), c.View()

	changed = next != nil && (old.Current == nil || old.Current.Hash != next.Hash)
	current := old.Current
	if changed {
		current = new(*next)
		current.since = cfg.Now()
		cfg.Logger.Info("catalogue in use", "hash", next.Hash, "release", next.edition().Release,
			"endpoints", len(next.Index.Catalogue().Endpoints), "fingerprint", next.edition().Fingerprint, "from", from)
	}

	p := c.poller.Load()
	switches := changed && (old.Current == nil || old.Current.edition() != next.edition())
	if switches && p != nil {
		p.pauseForSiblings()
	}

	view := c.lead.view(current, c.origins, cfg.Now())
	c.describeAbsences(view)
	c.view.Store(view)

	if changed {
		c.Changed()
	}
	if !view.excludesAs(old) || !maps.Equal(view.metered, old.metered) {
		c.RolesChanged()
		c.PollNow() // the origin's health counts again
	}
	return changed
}

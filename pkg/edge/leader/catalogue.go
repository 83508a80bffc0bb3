package leader

import (
	"bytes"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/transport/fetch"
)

// Settings are the values that may change while a [Keeper] runs.
type Settings struct {
	Copies Copies // those of the present origins; may be nil
	// Takeover is how long the leading origin may be away before a takeover. Zero means for ever.
	Takeover time.Duration
}

// Config configures a [Keeper].
type Config struct {
	Node   string
	State  string // folder for the saved catalogue; may be empty
	Logger *slog.Logger
	Now    func() time.Time

	Settings func() Settings // called at each use
	Fetcher  *fetch.Client
	// Origins returns the origins in the configured order. Reachable returns those that pass their health checks.
	Origins, Reachable func() []fetch.Source
	// InReplicas reports whether an origin is regional, as the package's doc defines it. It may be nil.
	InReplicas func(origin string) bool
	// Peers returns the other nodes. Only a node that starts without a saved catalogue polls them.
	Peers func() []fetch.Source
	// Siblings returns the other nodes of this region, reachable or not. It may be nil.
	Siblings func() []fetch.Source
	// Relatives returns the name of this process, and the node's other processes during a handover. It may be nil.
	Relatives func() (self string, others []fetch.Source)
	// Promotion returns the operators' latest promotion as JSON, or nil.
	Promotion func() []byte
	// Pins returns what the dataset's names say about its data (named.go). It may be nil.
	Pins func() apispec.Pins
	// IsArchive reports whether the data never changes, so that few polls suffice. It may be nil.
	IsArchive func() bool

	Changed      func() // called after a different catalogue was installed, or a sample's was dropped
	RolesChanged func() // called after the role of an origin has changed
}

// Keeper holds the current catalogue. It is safe for concurrent use.
type Keeper struct {
	Config
	view    atomic.Pointer[View]
	wake    chan struct{}          // holds one pending PollNow
	noticed atomic.Pointer[string] // the last argument of Notice
	round   atomic.Int64           // counts the rounds of polls

	inquiries inquiries

	poller atomic.Pointer[poller]        // nil unless Run is active
	pause  atomic.Pointer[chan struct{}] // closed when the siblings have followed a switch; nil if none is pending

	// Only Run uses these, and Restore before it. All other goroutines read the view.
	state       state
	origins     []*origin // in the configured order
	savedRecord []byte
	savedHash   string // of the catalogue
	disk        diskWriter
}

// New returns a Keeper without a catalogue.
func New(c Config) *Keeper {
	k := &Keeper{Config: c, wake: make(chan struct{}, 1)}
	k.disk.write = k.writeFile
	k.view.Store(&View{outdated: make(chan struct{})})
	return k
}

// View returns the catalogue in use and the roles of the origins.
func (k *Keeper) View() *View { return k.view.Load() }

// Current returns the catalogue in use, or nil.
func (k *Keeper) Current() *Version { return k.View().Current }

// Keys returns the current catalogue's key builder, or nil.
func (k *Keeper) Keys() *cachekey.Keys {
	if v := k.Current(); v != nil {
		return v.Keys
	}
	return nil
}

// Canaries returns the probe targets, one per endpoint class, or nil without a catalogue.
func (k *Keeper) Canaries() []apispec.Canary {
	if v := k.Current(); v != nil {
		return v.canaries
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

	data     data
	species  status.Species
	canaries []apispec.Canary
}

func parse(text []byte) (*Version, error) {
	spec, err := apispec.Decode(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}

	// Any JSON object would pass for a catalogue without endpoints.
	if !provenance.IsCatalogue(bytes.NewReader(text)) {
		return nil, errors.New(`catalogue: the field "endpoints" is missing, so another program has sent this JSON`)
	}

	ix, err := apispec.NewIndex(spec)
	if err != nil {
		return nil, err
	}
	return &Version{Index: ix, Keys: cachekey.New(ix), Text: text, Hash: spec.Hash(), data: dataOf(spec),
		species: speciesOf(spec), canaries: spec.Canaries()}, nil
}

// Summary describes the catalogue for a status report. It returns nil if v is nil.
func (v *Version) Summary() *status.Catalogue {
	if v == nil {
		return nil
	}
	c := v.Index.Catalogue()
	return &status.Catalogue{Title: c.Title, Hash: v.Hash, Release: c.Release, Endpoints: apidoc.CountEndpoints(c),
		Fingerprint: v.data.Fingerprint, Since: v.since}
}

// publish replaces the view with that of the state. from names the source of its catalogue.
func (k *Keeper) publish(e event, from string) {
	old, next := k.View(), k.state.current

	current := old.Current
	switch {
	case next == nil && current != nil:
		current = nil
		k.Logger.Warn("the sample is no longer served, because another origin has real data")
	case next != nil && (current == nil || current.Hash != next.Hash):
		current = new(*next)
		current.since = e.now
		k.Logger.Info("catalogue in use", "hash", next.Hash, "release", next.data.Release,
			"endpoints", apidoc.CountEndpoints(next.Index.Catalogue()), "fingerprint", next.data.Fingerprint, "from", from)
	}

	view := newView(current, k.state, e, k.origins)
	view.timeLags(old)
	k.view.Store(view)
	close(old.outdated)

	if current != old.Current {
		k.Changed()
	}
	if !view.routesAs(old) {
		k.RolesChanged()
		k.PollNow() // the origin's health counts again
	}
}

package edge

import (
	"cmp"
	"errors"
	"net/netip"
	"net/url"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
)

// Settings are what [Edge.Reconfigure] can replace while an [Edge] serves.
type Settings struct {
	Origins []*url.URL // of the default dataset, in order of preference; the region's replicas follow them
	// OriginOptions holds the options of the origin with the same index. It may be shorter than Origins.
	OriginOptions []topology.OriginOptions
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

	// PurgeFrom lists the networks that may send PURGE if Catalogue is None. If it is empty, PURGE goes to the origin.
	PurgeFrom []netip.Prefix
	Limits    Limits
	// TrustedProxies may name the client in X-Forwarded-For.
	TrustedProxies []netip.Prefix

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

	unset unsetTimeouts
}

// unsetTimeouts names the timeouts that got their defaults. Only those follow a catalogue.
type unsetTimeouts struct{ answer, unsafe bool }

const defaultTimeout = 30 * time.Second

var errNoOrigins = errors.New("edge: origins is empty; name at least one")

func (s *Settings) setDefaults() {
	s.unset = unsetTimeouts{answer: s.Timeout == 0, unsafe: s.UnsafeTimeout == 0}
	s.Timeout = cmp.Or(s.Timeout, defaultTimeout)
	s.BodyTimeout = cmp.Or(s.BodyTimeout, s.Timeout)
	s.UnsafeTimeout = cmp.Or(s.UnsafeTimeout, max(s.Timeout, 60*time.Second))
}

// Reconfigure replaces the settings while the Edge serves. Requests in flight finish at their origins, and stored
// responses stay.
//
// Calls must not overlap, and the caller must not modify the slices afterwards. The only error is an empty s.Origins.
func (e *Edge) Reconfigure(s Settings) error {
	if len(s.Origins) == 0 {
		return errNoOrigins
	}
	s.setDefaults()
	e.admission.setLimits(s.Limits)
	e.fetcher.SetTimeouts(s.Timeout, s.UnsafeTimeout)
	e.settings.Store(&s)
	e.Refresh()
	e.aliases.invalidate()

	for _, ds := range e.datasets.all() {
		ds.keeper.PollNow()
	}
	return nil
}

package edge

import (
	"cmp"
	"errors"
	"net/netip"
	"net/url"
	"time"

	"mirrornet/pkg/protocol/region"
)

// Settings are the fields of [Config] that [Edge.Reconfigure] replaces. They have the same meanings and defaults.
type Settings struct {
	Origins        []*url.URL
	OriginOptions  []OriginOptions
	DatasetOrigins map[region.DatasetName][]region.Origin
	TrustedProxies []netip.Prefix
	PurgeFrom      []netip.Prefix
	IgnoreQuery    []string
	MaxObject      int64
	Limits         Limits

	Timeout, UnsafeTimeout, BodyTimeout time.Duration

	TakeoverTimeout time.Duration

	RefuseIncompleteFiles bool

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
// responses stay. The corresponding fields of Config are no longer used.
//
// Calls must not overlap, and the caller must not modify the slices afterwards. The only error is an empty s.Origins.
func (e *Edge) Reconfigure(s Settings) error {
	if len(s.Origins) == 0 {
		return errNoOrigins
	}
	s.setDefaults()
	e.admission.apply(s.Limits)
	e.fetcher.SetTimeouts(s.Timeout, s.UnsafeTimeout)
	e.reconfigured.Store(&s)
	e.Refresh()
	e.aliases.invalidate()

	for _, ds := range e.datasets.all() {
		ds.keeper.PollNow()
	}
	return nil
}

// settings returns the settings in effect.
func (c *Config) settings() Settings {
	if s := c.reconfigured.Load(); s != nil {
		return *s
	}
	return Settings{Origins: c.Origins, OriginOptions: c.OriginOptions, TrustedProxies: c.TrustedProxies,
		IgnoreQuery: c.IgnoreQuery, MaxObject: c.MaxObject, PurgeFrom: c.PurgeFrom, Limits: c.Limits,
		DatasetOrigins: c.DatasetOrigins, TakeoverTimeout: c.TakeoverTimeout, RefuseIncompleteFiles: c.RefuseIncompleteFiles,
		Timeout: c.Timeout, UnsafeTimeout: c.UnsafeTimeout, BodyTimeout: c.BodyTimeout, unset: c.unset}
}

// Every request reads the next two settings. A copy of all settings would cost more than their use.

func (c *Config) trustedProxies() []netip.Prefix {
	if s := c.reconfigured.Load(); s != nil {
		return s.TrustedProxies
	}
	return c.TrustedProxies
}

func (c *Config) ignoreQuery() []string {
	if s := c.reconfigured.Load(); s != nil {
		return s.IgnoreQuery
	}
	return c.IgnoreQuery
}

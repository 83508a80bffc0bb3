package leader

import (
	"cmp"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// maxUpstreamSeconds bounds the time that a catalogue can ask for.
const maxUpstreamSeconds = 24 * 60 * 60

// Upstream reports whether any origin in use forwards requests to another server. limit is the longest time that such
// an origin may take, or zero if none has stated one.
func (v *View) Upstream() (limit time.Duration, forwards bool) {
	if v.Current != nil {
		own := v.Current.Index.Catalogue().Upstream
		limit, forwards = limitOf(own), own != nil
	}

	for i := range v.origins {
		s := &v.origins[i]
		if s.upstream != nil && s.role != status.Excluded {
			limit, forwards = max(limit, limitOf(s.upstream)), true
		}
	}
	return limit, forwards
}

// UpstreamLimit returns the time that one origin may take while it waits for another server, or zero. The catalogue in
// use stands in for that of an origin which has not been polled yet.
func (v *View) UpstreamLimit(origin string) time.Duration {
	s := v.originStatus(origin)
	if s.upstream == nil && v.Current != nil && (s.role == "" || s.role == status.Leading) {
		return limitOf(v.Current.Index.Catalogue().Upstream)
	}
	return limitOf(s.upstream)
}

// IsOffline reports whether an origin is a mirror that serves only what it has stored. The catalogue in use stands in
// for that of an origin which has not been polled yet.
func (v *View) IsOffline(origin string) bool {
	version := cmp.Or(v.originStatus(origin).version, v.Current)
	return version != nil && version.Index.Catalogue().Offline
}

func limitOf(u *apispec.Upstream) time.Duration {
	if u == nil {
		return 0
	}
	return time.Duration(min(max(u.TimeoutSeconds, 0), maxUpstreamSeconds)) * time.Second
}

package display

import (
	"slices"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// UnnamedUpstream stands for a mirrored server whose hostname is unknown.
const UnnamedUpstream = "the mirrored server"

// Mirrored returns the hostname of the mirrored server, or "" if there is none, and whether there is local data too.
func Mirrored(v *status.Visit) (host string, localData bool) {
	for _, o := range v.Report.Origins {
		if o.Upstream != nil {
			host, localData = UnnamedUpstream, localData || o.Upstream.LocalData
		}
	}

	c := v.Catalogue
	if c == nil {
		return host, localData
	}

	switch {
	case c.Upstream != nil && c.Upstream.Host != "":
		host = c.Upstream.Host
	case c.Offline:
		host = UnnamedUpstream
	}
	return host, localData || len(c.LocalSpecies) > 0
}

// UpstreamDown returns the mirrored server's state if no origin gets answers from it, and otherwise nil.
func UpstreamDown(r *status.Report) (down *status.Upstream) {
	for _, o := range r.Origins {
		switch {
		case o.Upstream != nil && o.Upstream.State == apispec.UpstreamDown:
			down = o.Upstream
		case o.State == "serving":
			return nil
		}
	}
	return down
}

// NoOrigin reports whether this node reaches none of its origins.
func NoOrigin(r *status.Report) bool {
	isReached := func(o status.Origin) bool { return o.State != "unreachable" }
	return r.Isolated || (len(r.Origins) > 0 && !slices.ContainsFunc(r.Origins, isReached))
}

// Capital returns an English phrase as the start of a sentence.
func Capital(phrase string) string {
	if phrase == "" || phrase[0] < 'a' || phrase[0] > 'z' {
		return phrase
	}
	return string(phrase[0]-'a'+'A') + phrase[1:]
}

// Works reports whether the catalogue has an endpoint whose examples work on this server. Pages suggest only such
// endpoints, and take all their examples from them. e may be nil.
func Works(e *apispec.Endpoint) bool { return e != nil && e.Unavailable == "" && !e.NoData }

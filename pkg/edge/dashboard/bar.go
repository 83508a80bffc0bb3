package dashboard

import (
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/status"
)

// outage tells visitors why some of their requests fail, and what still works.
type outage struct{ Cause, Effect string }

// outageOf returns the worst outage, or nil. A failover is none, because every request still works.
func outageOf(v *status.Visit) *outage {
	r := &v.Report
	if display.NoOrigin(r) {
		return &outage{"This server cannot reach its data.", "Only stored answers work."}
	}

	if down := display.UpstreamDown(r); down != nil {
		host, _ := display.Mirrored(v)
		if host == display.UnnamedUpstream {
			host = display.Capital(host)
		}

		o := &outage{host + " has been down since " + display.Moment(r.Time, down.Since) + ".", "Stored answers still work."}
		if down.LocalData {
			o.Effect = "Local data and stored answers still work."
		}
		return o
	}

	if v.Catalogue == nil && !v.Uncatalogued && len(r.Origins) > 0 {
		return &outage{"This server has not loaded the endpoint list yet.", "Requests are forwarded to the API."}
	}
	return nil
}

// IsImpaired reports whether the header marks Network with a triangle.
func (l layout) IsImpaired() bool {
	working, all := display.RegionCounts(l.Report.Regions)
	return l.Outage != nil || working < all
}

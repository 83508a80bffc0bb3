package network

import "mirrornet/pkg/internal/madeup"

// MadeUp reports whether this node belongs to a demo that sends made-up traffic.
func (v *View) MadeUp() bool {
	for _, n := range v.visit.Report.Nodes {
		if n.Self && n.Figures != nil && n.Figures.GeoIP != nil {
			return n.Figures.GeoIP.Type == madeup.GeoIPType
		}
	}
	return false
}

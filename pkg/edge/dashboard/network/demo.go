package network

import "mirrornet/pkg/protocol/status"

// MadeUp reports whether this node belongs to a demo that sends made-up traffic.
func (v *View) MadeUp() bool {
	return v.own().GeoIP != nil && v.own().GeoIP.Type == status.DemoGeoIPType
}

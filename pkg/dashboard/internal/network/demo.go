package network

import "mirrornet/pkg/internal/transport/madeup"

// MadeUp reports whether this node belongs to a demo that sends made-up traffic.
func (v *View) MadeUp() bool { return v.own().GeoIP != nil && v.own().GeoIP.Type == madeup.GeoIPType }

package origin

import (
	"net/netip"
)

// AdminAddr returns the address of the admin listener, or the zero value without one.
func (s *Server) AdminAddr() netip.AddrPort {
	if s.admin == nil {
		return netip.AddrPort{}
	}
	return addrOf(s.admin)
}

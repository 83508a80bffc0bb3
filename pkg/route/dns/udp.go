package dns

import (
	"net/netip"
	"time"
)

// serveUDP serves packets until the socket is closed. One call per CPU reads the same socket. With SO_REUSEPORT
// sockets, a second edge on the port would start without an error and take half of the queries.
func (s *Server) serveUDP(c *counts, late *lateQueue) {
	w := s.worker(c)
	packet, control := make([]byte, 4096), make([]byte, controlLen)
	for failures := 0; ; {
		n, cn, _, from, err := s.udp.ReadMsgUDPAddrPort(packet, control)
		if err != nil {
			failures++
			if !s.backOff(err, failures) {
				return
			}
			continue
		}
		failures = 0
		out := w.respondSafely(packet[:n], from.Addr().Unmap().WithZone(""), false, time.Now())
		if out == nil {
			continue
		}

		reply := datagram{payload: out, control: replyControl(control[:cn]), to: from}
		if w.response.stranded {
			late.add(reply)
		} else {
			s.sendUDP(reply)
		}
	}
}

// A datagram is a response on its way over UDP.
type datagram struct {
	payload []byte
	control []byte // selects the source address
	to      netip.AddrPort
}

func (s *Server) sendUDP(d datagram) {
	// If the write fails, the sender retries.
	_, _, _ = s.udp.WriteMsgUDPAddrPort(d.payload, d.control, d.to)
}

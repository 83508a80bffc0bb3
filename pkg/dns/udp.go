package dns

import "time"

// serveUDP serves packets until the socket is closed. One call per CPU reads the same socket. With SO_REUSEPORT
// sockets, a second edge on the port would start without an error and take half of the queries.
func (s *Server) serveUDP(c *counts) {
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
		// If the write fails, the sender retries.
		_, _, _ = s.udp.WriteMsgUDPAddrPort(out, replyControl(control[:cn]), from)
	}
}

//go:build !linux

package dns

import "net"

// controlLen is 0 because control messages are used only on Linux.
const controlLen = 0

// requestDestinations does nothing. On a machine with several addresses, the socket must be bound to one, because
// routing picks the source address of responses.
func requestDestinations(*net.UDPConn) error { return nil }

func replyControl([]byte) []byte { return nil }

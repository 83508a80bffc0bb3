//go:build !linux || race || 386

package rawio

import (
	"io"
	"net"
)

func wrap(c net.Conn) io.ReadWriter { return c }

//go:build !linux || race || 386 || 386

package rawio

import (
	"io"
	"net"
)

func wrap(c net.Conn, _ int) io.ReadWriter { return c }

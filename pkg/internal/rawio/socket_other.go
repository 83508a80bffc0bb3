//go:build !linux || race

package rawio

import (
	"io"
	"net"
)

func wrap(c net.Conn) io.ReadWriter { return c }

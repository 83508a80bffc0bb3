//go:build !linux || race

package rawio

import (
	"io"
	"net"
)

func wrap(c net.Conn, _ int) io.ReadWriter { return c }

//go:build !linux

package h3

import (
	"errors"
	"net"
)

func openSideSocket(*net.UDPConn, []tag) (side *net.UDPConn, closeSide func(), err error) {
	return nil, nil, errors.ErrUnsupported
}

package dns

import (
	"errors"
	"net"
	"syscall"
	"unsafe"
)

// controlLen holds one control message of either family.
const controlLen = 64

// requestDestinations makes a wildcard socket report each packet's destination address, because resolvers drop
// responses from any other source.
func requestDestinations(c *net.UDPConn) error {
	if !c.LocalAddr().(*net.UDPAddr).IP.IsUnspecified() {
		return nil
	}
	raw, err := c.SyscallConn()
	if err != nil {
		return err
	}
	closed := raw.Control(func(fd uintptr) {
		// A dual-stack socket reports IPv4 addresses in IPv6 form.
		if err = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IPV6, syscall.IPV6_RECVPKTINFO, 1); err != nil {
			err = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IP, syscall.IP_PKTINFO, 1)
		}
	})
	return errors.Join(closed, err)
}

// replyControl converts a query's control message in place for the response: the source is the query's destination, and
// routing picks the interface. dns.WriteToSessionUDP would omit the interface for link-local addresses too.
func replyControl(control []byte) []byte {
	data := syscall.CmsgLen(0)
	if len(control) < data {
		return nil
	}
	switch h := (*syscall.Cmsghdr)(unsafe.Pointer(&control[0])); {
	case h.Level == syscall.IPPROTO_IP && h.Type == syscall.IP_PKTINFO &&
		len(control) >= syscall.CmsgSpace(syscall.SizeofInet4Pktinfo):
		clear(control[data : data+4]) // the interface
		return control[:syscall.CmsgSpace(syscall.SizeofInet4Pktinfo)]
	case h.Level == syscall.IPPROTO_IPV6 && h.Type == syscall.IPV6_PKTINFO &&
		len(control) >= syscall.CmsgSpace(syscall.SizeofInet6Pktinfo):
		if info := control[data:]; info[0] != 0xfe || info[1]&0xc0 != 0x80 { // a link-local address needs its interface
			clear(info[16:20])
		}
		return control[:syscall.CmsgSpace(syscall.SizeofInet6Pktinfo)]
	}
	return nil
}

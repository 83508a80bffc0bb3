package proxyproto

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"math"
	"net"
	"syscall"

	"github.com/pires/go-proxyproto"
)

const (
	v1Prefix    = "PROXY "
	v1MaxLength = 107
	v2Fixed     = 16 // bytes before the addresses; the last two hold the remaining length
	// v2Unspecified follows the signature in a header with the command PROXY and the address family UNSPEC.
	v2Unspecified = "\x21\x00"
)

// go-proxyproto has only global options. Its limits protect against strangers, and this package trusts its senders.
func init() {
	proxyproto.V1AcceptIPv4InTCP6 = true
	proxyproto.MaxV2HeaderSize = math.MaxUint16
}

// readHeader consumes and returns the header. If c begins with other data, it consumes nothing.
func readHeader(c *net.TCPConn) ([]byte, error) {
	raw, err := c.SyscallConn()
	if err != nil {
		return nil, err
	}
	var length int
	var peekErr error
	start := make([]byte, v1MaxLength)
	err = raw.Read(func(fd uintptr) (done bool) {
		var n int
		for peekErr = syscall.EINTR; peekErr == syscall.EINTR; {
			n, _, peekErr = syscall.Recvfrom(int(fd), start, syscall.MSG_PEEK)
		}
		if peekErr != nil || n == 0 {
			return peekErr != syscall.EAGAIN
		}
		length, done = headerLength(start[:n])
		return done
	})
	if err := errors.Join(err, peekErr); err != nil {
		return nil, err
	}
	header := make([]byte, length)
	_, err = io.ReadFull(c, header)
	return header, err
}

// headerLength returns the length of the header at the start of a stream, or 0 if there is no header. If it needs
// more bytes, known is false.
func headerLength(start []byte) (length int, known bool) {
	matches := func(prefix []byte) bool { return bytes.HasPrefix(start, prefix) || bytes.HasPrefix(prefix, start) }
	switch {
	case matches([]byte(v1Prefix)):
		if end := bytes.IndexByte(start, '\n'); end >= 0 && end < v1MaxLength {
			return end + 1, true
		}
		return v1MaxLength, len(start) >= v1MaxLength // the parser rejects a line without an end
	case !matches(proxyproto.SIGV2):
		return 0, true
	case len(start) < v2Fixed:
		return 0, false
	}
	return v2Fixed + int(binary.BigEndian.Uint16(start[v2Fixed-2:])), true
}

// parseSource returns the TCP client that a header names. It returns nil for the sender's own health checks, and for a
// client of another protocol.
func parseSource(header []byte) (*net.TCPAddr, error) {
	rest, isV2 := bytes.CutPrefix(header, proxyproto.SIGV2)
	if isV2 && bytes.HasPrefix(rest, []byte(v2Unspecified)) {
		return nil, nil
	}

	// nginx names the client's family, even if the destination has the other. The parser allows a mix only in TCP6.
	if addresses, ok := bytes.CutPrefix(header, []byte(v1Prefix+"TCP4 ")); ok {
		header = append([]byte(v1Prefix+"TCP6 "), addresses...)
	}

	h, err := proxyproto.Read(bufio.NewReaderSize(bytes.NewReader(header), len(header)))
	if err != nil || h.Command.IsLocal() {
		return nil, err
	}

	source, _ := h.SourceAddr.(*net.TCPAddr)
	if source != nil && source.IP.To4() != nil {
		source.IP = source.IP.To4()
	}
	return source, nil
}

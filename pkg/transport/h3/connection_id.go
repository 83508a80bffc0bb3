package h3

import (
	"crypto/rand"

	"github.com/quic-go/quic-go"
)

const (
	tagLength          = 4
	connectionIDLength = tagLength + 8
	longHeaderBit      = 0x80 // of the first byte; set only during a handshake
)

// A tag names a process. It is random, and all connection IDs of the process begin with it.
type tag [tagLength]byte

// GenerateConnectionID implements [quic.ConnectionIDGenerator].
func (t tag) GenerateConnectionID() (quic.ConnectionID, error) {
	var id [connectionIDLength]byte
	copy(id[:], t[:])
	rand.Read(id[tagLength:])

	return quic.ConnectionIDFromBytes(id[:]), nil
}

// ConnectionIDLen implements [quic.ConnectionIDGenerator].
func (tag) ConnectionIDLen() int { return connectionIDLength }

// owns reports whether a packet's destination connection ID (RFC 8999 §5) begins with the tag.
func (t tag) owns(packet []byte) bool {
	start := 1
	if inHandshake(packet) {
		start = 6 // after the version and the ID's length
		if len(packet) < start || packet[start-1] != connectionIDLength {
			return false
		}
	}

	return len(packet) >= start+connectionIDLength && tag(packet[start:]) == t
}

func inHandshake(packet []byte) bool {
	return len(packet) > 0 && packet[0]&longHeaderBit != 0
}

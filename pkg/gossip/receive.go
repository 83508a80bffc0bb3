package gossip

import (
	"bytes"
	"errors"
	"net"
	"time"

	"github.com/hashicorp/memberlist"
)

const (
	readBuffer = 2 << 20                // of the UDP socket; absorbs bursts
	errorPause = 100 * time.Millisecond // after a socket error, such as a shortage of file descriptors
)

func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }
func (t *transport) StreamCh() <-chan net.Conn           { return t.streams }

func (t *transport) receivePackets() {
	buffer := make([]byte, 64<<10)
	for {
		n, from, err := t.udp.ReadFrom(buffer)
		if err != nil && !t.retry(err) {
			return
		}
		if n > 0 {
			select {
			case t.packets <- &memberlist.Packet{Buf: bytes.Clone(buffer[:n]), From: from, Timestamp: time.Now()}:
			case <-t.closed:
			}
		}
	}
}

func (t *transport) acceptStreams() {
	for {
		c, err := t.tcp.Accept()
		if err == nil {
			select {
			case t.streams <- c:
			case <-t.closed:
				c.Close()
			}
		} else if !t.retry(err) {
			return
		}
	}
}

// retry reports whether a socket is still open after an error. If so, it logs the error and pauses.
func (t *transport) retry(err error) bool {
	if errors.Is(err, net.ErrClosed) {
		return false
	}
	t.lines.logger().Printf("[ERR] %v", err)
	time.Sleep(errorPause)
	return true
}

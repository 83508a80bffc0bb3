package h3

import (
	"context"
	"encoding/hex"
	"errors"
	"io"
	"net"
	"net/netip"
	"syscall"
	"time"

	"golang.org/x/net/ipv4"

	"mirrornet/pkg/transport/sockets"
	"mirrornet/pkg/util/wake"
)

// A pipe is a pair of Unix sockets that carries packets to an older process. Each message holds the client's address
// and the control data, each after one byte of length, and then the packet. The older process sends a single message
// in the other direction, when it has stopped reading the UDP socket.
const (
	pipeVersion    = "1"
	maxMessageSize = 2048
	pipeBuffer     = 4 << 20
)

// PipeKind returns the kind of the pipes that servers on address pass to their successors.
func PipeKind(address net.Addr) string {
	return "http3/" + pipeVersion + " " + address.String()
}

func appendMessage(b []byte, m *ipv4.Message) []byte {
	address, _ := m.Addr.(*net.UDPAddr).AddrPort().MarshalBinary() // never fails

	b = append(append(b, byte(len(address))), address...)
	b = append(append(b, byte(m.NN)), m.OOB[:m.NN]...)
	return append(b, m.Buffers[0][:m.N]...)
}

// parseMessage copies a message into the buffers of m. It reports whether the message is valid.
func parseMessage(b []byte, m *ipv4.Message) bool {
	address, b, _ := cutField(b)
	control, packet, complete := cutField(b)

	var client netip.AddrPort
	if !complete || client.UnmarshalBinary(address) != nil || len(control) > len(m.OOB) {
		return false
	}

	m.Addr = net.UDPAddrFromAddrPort(client)
	m.NN = copy(m.OOB, control)
	m.N = copy(m.Buffers[0], packet)
	return true
}

func cutField(b []byte) (field, rest []byte, ok bool) {
	if len(b) == 0 || len(b) <= int(b[0]) {
		return nil, nil, false
	}

	end := 1 + int(b[0])
	return b[1:end], b[end:], true
}

// An inbox is the end of a pipe at which this process receives its packets after a handover.
type inbox struct {
	*net.UnixConn
	orphaned context.Context // ends when no newer process is left
	orphan   context.CancelFunc
	wake     chan struct{} // capacity 1: a read must end
	message  [maxMessageSize]byte
}

func newInbox(conn *net.UnixConn) *inbox {
	in := &inbox{UnixConn: conn, wake: make(chan struct{}, 1)}
	in.orphaned, in.orphan = context.WithCancel(context.Background())
	return in
}

// SetReadDeadline also interrupts a read that waits after the end of the pipe.
func (in *inbox) SetReadDeadline(t time.Time) error {
	err := in.UnixConn.SetReadDeadline(t)
	wake.Signal(in.wake)
	return err
}

// ReadBatch reads one packet.
func (in *inbox) ReadBatch(batch []ipv4.Message, _ int) (int, error) {
	for {
		n, err := in.Read(in.message[:])
		if errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) {
			in.orphan()
			<-in.wake // an error would end the connections without telling the clients
			continue
		}
		if err != nil {
			return 0, err
		}

		if parseMessage(in.message[:n], &batch[0]) {
			return 1, nil
		}
	}
}

// A predecessor is an older process that may still have connections.
type predecessor struct {
	pipe     sockets.Pipe
	raw      syscall.RawConn
	tag      tag
	released context.Context // ends when the process no longer reads the UDP socket
}

// watchPredecessor closes the pipe when its process ends, so that later processes do not inherit it.
func watchPredecessor(pipe sockets.Pipe) *predecessor {
	released, release := context.WithCancel(context.Background())
	p := &predecessor{pipe: pipe, released: released}
	p.raw, _ = pipe.Conn.SyscallConn() // fails only for a nil connection

	name, _ := hex.DecodeString(pipe.Name)
	copy(p.tag[:], name)

	go func() {
		defer pipe.Conn.Close()

		for {
			_, err := pipe.Conn.Read(make([]byte, 1))
			release()
			if err != nil {
				return
			}
		}
	}()
	return p
}

// send reports false if the process has ended. If the pipe is full, it drops the message: a stuck process must not
// delay the clients of this one.
func (p *predecessor) send(message []byte) bool {
	var failure error
	closed := p.raw.Write(func(fd uintptr) bool {
		_, failure = syscall.Write(int(fd), message)
		return true
	})

	ended := errors.Is(failure, syscall.EPIPE) || errors.Is(failure, syscall.ECONNRESET)
	return closed == nil && !ended
}

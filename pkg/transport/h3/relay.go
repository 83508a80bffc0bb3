package h3

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/net/ipv4"

	"mirrornet/pkg/transport/sockets"
)

// A source supplies packets: a UDP socket or an inbox.
type source interface {
	ReadBatch(batch []ipv4.Message, flags int) (int, error)
	SetReadDeadline(time.Time) error
}

// An input is a source during the time in which a relay reads it.
type input struct {
	source
	reading sync.Mutex // held during a read
}

// A relay is the socket as quic-go sees it. It always writes to the UDP socket. It reads either that socket, and then
// forwards the packets of older processes, or its own inbox.
type relay struct {
	*net.UDPConn
	tag          tag
	predecessors []*predecessor // oldest first
	inbox        *inbox
	pipe         sockets.Pipe // the other end of inbox, for successors
	refusing     atomic.Bool  // new clients are ignored, so they try again
	message      []byte       // buffer of forward
	stopReading  func()       // returns when the relay has left the UDP socket

	mu       sync.Mutex // orders changes of input and deadline
	input    atomic.Pointer[input]
	deadline time.Time
}

// newRelay returns a relay that reads its inbox. That stays empty until a handover.
func newRelay(socket *net.UDPConn, older []sockets.Pipe) (*relay, error) {
	r := &relay{UDPConn: socket, stopReading: func() {}}
	rand.Read(r.tag[:])

	own, pipe, err := sockets.NewPipe(hex.EncodeToString(r.tag[:]))
	if err != nil {
		return nil, err
	}
	_ = pipe.Conn.SetWriteBuffer(pipeBuffer) // best effort
	r.inbox, r.pipe = newInbox(own), pipe

	for _, pipe := range older {
		r.predecessors = append(r.predecessors, watchPredecessor(pipe))
	}
	r.input.Store(&input{source: r.inbox})
	return r, nil
}

// ReadBatch is called by quic-go, on one goroutine.
func (r *relay) ReadBatch(batch []ipv4.Message, flags int) (int, error) {
	n, err := r.readInput(batch, flags)
	if err != nil {
		return 0, err
	}

	for i := range batch[:n] {
		m := &batch[i]
		if r.forward(m) || r.refuses(m) {
			m.N, m.NN = 0, 0 // quic-go skips an empty packet
		}
	}
	return n, nil
}

// readInput reads the current input. If readFrom interrupts the read, it continues with the next input.
func (r *relay) readInput(batch []ipv4.Message, flags int) (int, error) {
	for {
		from := r.input.Load()

		from.reading.Lock()
		if r.input.Load() != from {
			from.reading.Unlock()
			continue
		}
		n, err := from.ReadBatch(batch, flags)
		from.reading.Unlock()

		interrupted := err != nil && r.input.Load() != from
		if !interrupted {
			return n, err
		}
	}
}

// forward sends a packet to the older process that owns it, and reports whether there is one. Otherwise quic-go gets
// the packet, and resets the connection if it is unknown.
func (r *relay) forward(m *ipv4.Message) bool {
	for _, p := range r.predecessors {
		if p.tag.owns(m.Buffers[0][:m.N]) {
			r.message = appendMessage(r.message[:0], m)
			return p.send(r.message)
		}
	}
	return false
}

func (r *relay) refuses(m *ipv4.Message) bool {
	packet := m.Buffers[0][:m.N]
	return r.refusing.Load() && inHandshake(packet) && !r.tag.owns(packet)
}

// SetReadDeadline applies to the current source and to later ones.
func (r *relay) SetReadDeadline(t time.Time) error {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.deadline = t
	return r.input.Load().SetReadDeadline(t)
}

// readFrom changes the source, and returns when the last read of the previous one has ended. A later read of the UDP
// socket could take a packet of the successor, and quic-go would reset that connection.
func (r *relay) readFrom(next source) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.input.Load().source == next {
		return
	}

	_ = next.SetReadDeadline(r.deadline) // a closed source fails in ReadBatch
	previous := r.input.Swap(&input{source: next})
	_ = previous.SetReadDeadline(time.Now())

	previous.reading.Lock()
	defer previous.reading.Unlock()
}

// start calls readSocket in the background.
func (r *relay) start(patience time.Duration) {
	ctx, cancel := context.WithCancel(context.Background())

	var reading sync.WaitGroup
	reading.Go(func() { r.readSocket(ctx, patience) })
	r.stopReading = func() {
		cancel()
		reading.Wait()
	}
}

// readSocket makes the UDP socket the source, from the time when no other process reads it until ctx is done. It waits
// for a process without a pipe for at most patience.
func (r *relay) readSocket(ctx context.Context, patience time.Duration) {
	if len(r.predecessors) > 0 {
		select {
		case <-r.predecessors[len(r.predecessors)-1].released.Done():
		case <-ctx.Done():
			return
		}
	}

	unlock := lock(ctx, r.LocalAddr(), patience)
	defer unlock()

	if ctx.Err() == nil {
		r.readFrom(ipv4.NewPacketConn(r.UDPConn))
		<-ctx.Done()
		r.readFrom(r.inbox)
	}
}

// pipes returns the pipes that a successor needs, oldest first.
func (r *relay) pipes() (all []sockets.Pipe) {
	for _, p := range r.predecessors {
		all = append(all, p.pipe)
	}
	return append(all, r.pipe)
}

// release tells the successor to read the UDP socket. Only newer processes then hold the pipes, so an inbox ends with
// the last of them.
func (r *relay) release() {
	r.stopReading()
	_, _ = r.inbox.Write([]byte{0}) // fails only if the successor has ended
	r.closePipes()
}

// close releases all but the UDP socket.
func (r *relay) close() {
	r.stopReading()
	_ = r.UDPConn.SetReadDeadline(time.Time{}) // the caller may use the socket again
	r.inbox.orphan()
	r.inbox.Close()
	r.closePipes()
}

func (r *relay) closePipes() {
	for _, pipe := range r.pipes() {
		pipe.Conn.Close()
	}
}

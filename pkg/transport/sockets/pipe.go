package sockets

import (
	"net"
	"os"
	"slices"
	"syscall"
)

// A Pipe carries messages to the process that created it. It can pass through any number of handovers.
type Pipe struct {
	Name string
	Conn *net.UnixConn
}

// NewPipe returns a pipe and its other end. That end reads io.EOF when all processes have closed the pipe.
func NewPipe(name string) (*net.UnixConn, Pipe, error) {
	own, remote, err := socketPair(syscall.SOCK_SEQPACKET)
	if err != nil {
		return nil, Pipe{}, err
	}

	conn, err := unixConn(remote)
	if err != nil {
		own.Close()
		return nil, Pipe{}, err
	}
	return own, Pipe{name, conn}, nil
}

// An offeredPipe is a Pipe in a handover. A successor receives the exported fields.
type offeredPipe struct {
	Kind, Name string

	conn *net.UnixConn
}

// pipes holds the pipes of a Set.
type pipes struct {
	unused  []offeredPipe // inherited and not yet requested
	taken   []string      // the kinds that were inherited and requested
	offered []offeredPipe // to a successor
}

func (ps *pipes) inherit(offered []offeredPipe, firstFD int) (err error) {
	for i, p := range offered {
		p.conn, err = unixConn(os.NewFile(uintptr(firstFD+i), p.Kind))
		if err != nil {
			return err
		}
		ps.unused = append(ps.unused, p)
	}
	return nil
}

func (ps *pipes) closeUnused() {
	for _, p := range ps.unused {
		p.conn.Close()
	}
	ps.unused = nil
}

// OfferPipes makes [Set.HandOver] pass those of the pipes that are still open. The kind names their use and the
// version of their messages.
func (s *Set) OfferPipes(kind string, pipes []Pipe) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, p := range pipes {
		s.pipes.offered = append(s.pipes.offered, offeredPipe{kind, p.Name, p.Conn})
	}
}

// TakePipes returns the pipes of a kind in the order in which the predecessor offered them. It must precede
// [Set.Ready]. The caller must close the pipes.
func (s *Set) TakePipes(kind string) (taken []Pipe) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, p := range s.pipes.unused {
		if p.Kind == kind {
			taken = append(taken, Pipe{p.Name, p.conn})
		}
	}

	if len(taken) > 0 {
		s.pipes.unused = slices.DeleteFunc(s.pipes.unused, func(p offeredPipe) bool { return p.Kind == kind })
		s.pipes.taken = append(s.pipes.taken, kind)
	}
	return taken
}

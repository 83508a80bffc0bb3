package sockets

import (
	"net"
	"os"
	"slices"
	"syscall"
)

// A Link carries messages to the process that created it. It can pass through any number of handovers.
type Link struct {
	Name string
	Conn *net.UnixConn
}

// NewLink returns a link and its other end. That end reads io.EOF when all processes have closed the link.
func NewLink(name string) (*net.UnixConn, Link, error) {
	own, remote, err := socketPair(syscall.SOCK_SEQPACKET)
	if err != nil {
		return nil, Link{}, err
	}

	conn, err := unixConn(remote)
	if err != nil {
		own.Close()
		return nil, Link{}, err
	}
	return own, Link{name, conn}, nil
}

// An offeredLink is a Link in a handover. A successor receives the exported fields.
type offeredLink struct {
	Kind, Name string

	conn *net.UnixConn
}

// links holds the links of a Set.
type links struct {
	unused  []offeredLink // inherited and not yet requested
	taken   []string      // the kinds that were inherited and requested
	offered []offeredLink // to a successor
}

func (ls *links) inherit(offered []offeredLink, firstFD int) (err error) {
	for i, l := range offered {
		l.conn, err = unixConn(os.NewFile(uintptr(firstFD+i), l.Kind))
		if err != nil {
			return err
		}
		ls.unused = append(ls.unused, l)
	}
	return nil
}

func (ls *links) closeUnused() {
	for _, l := range ls.unused {
		l.conn.Close()
	}
	ls.unused = nil
}

// OfferLinks makes [Set.HandOver] pass those of the links that are still open. The kind names their use and the
// version of their messages.
func (s *Set) OfferLinks(kind string, links []Link) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, l := range links {
		s.links.offered = append(s.links.offered, offeredLink{kind, l.Name, l.Conn})
	}
}

// TakeLinks returns the links of a kind in the order in which the predecessor offered them. It must precede
// [Set.Ready]. The caller must close the links.
func (s *Set) TakeLinks(kind string) (taken []Link) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, l := range s.links.unused {
		if l.Kind == kind {
			taken = append(taken, Link{l.Name, l.conn})
		}
	}

	if len(taken) > 0 {
		s.links.unused = slices.DeleteFunc(s.links.unused, func(l offeredLink) bool { return l.Kind == kind })
		s.links.taken = append(s.links.taken, kind)
	}
	return taken
}

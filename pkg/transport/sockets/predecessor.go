package sockets

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"sync"
)

// predecessor is the process that started this one with HandOver.
type predecessor struct {
	offer
	control net.Conn
}

// findPredecessor returns nil if this process has no predecessor.
var findPredecessor = sync.OnceValues(func() (p *predecessor, err error) {
	if os.Getenv(handoverVariable) == "" {
		return nil, nil
	}
	os.Unsetenv(handoverVariable)
	f := os.NewFile(controlFD, "handover")
	defer f.Close()
	p = new(predecessor)
	if p.control, err = net.FileConn(f); err == nil {
		err = json.NewDecoder(p.control).Decode(&p.offer)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is set, but no process hands over its sockets: %w", handoverVariable, err)
	}
	return p, nil
})

// ready leaves the control socket open. Its end tells the predecessor that this process has ended.
func (p *predecessor) ready(pipeKinds []string) error {
	return json.NewEncoder(p.control).Encode(result{Pipes: pipeKinds})
}

// tell does nothing if p is nil.
func (p *predecessor) tell(r report) {
	if p != nil {
		_ = json.NewEncoder(p.control).Encode(r) // the predecessor may be gone
	}
}

// Predecessor returns the state that was passed to [Set.HandOver], and whether that method started this process.
func (s *Set) Predecessor() (state []byte, ok bool) {
	if s.predecessor == nil {
		return nil, false
	}
	return s.predecessor.State, true
}

// ReportFailure tells the predecessor, if any, why this process cannot start. It does nothing if err is nil.
func ReportFailure(err error) {
	if p, _ := findPredecessor(); p != nil && err != nil {
		_ = json.NewEncoder(p.control).Encode(result{Error: err.Error()}) // the predecessor may be gone
	}
}

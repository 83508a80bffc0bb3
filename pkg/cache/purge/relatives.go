package purge

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"time"

	"mirrornet/pkg/protocol/rollout"
)

// Relatives connects the processes of one node while a restart makes them overlap. A message for the node reaches only
// one of them. That process passes the purges to the others over loopback before it confirms.
type Relatives struct {
	log       *Log
	transport http.Transport

	mu      sync.Mutex // guards the fields below
	network *Network   // nil until the first restart
	key     []byte
	stop    func()
	handler http.Handler // for requests that are not about purges; may be nil
}

// Invitation lets a new process join the [Relatives] of the old one. It contains a secret.
type Invitation struct {
	Key       []byte
	Processes []rollout.Peer
}

// NewRelatives returns the Relatives of a process. The caller must call Close.
func NewRelatives(log *Log) *Relatives { return &Relatives{log: log, stop: func() {}} }

// Invite returns the Invitation for a successor.
func (r *Relatives) Invite() (*Invitation, error) {
	n, key, err := r.listen([]byte(rand.Text()))
	if err != nil {
		return nil, err
	}

	_, others := r.Processes()
	return &Invitation{Key: key, Processes: append([]rollout.Peer{n.config.Self}, others...)}, nil
}

// Processes returns the name of this process, and the others. One that has exited stays listed for some seconds.
func (r *Relatives) Processes() (self string, others []rollout.Peer) {
	r.mu.Lock()
	n := r.network
	r.mu.Unlock()

	if n == nil {
		return r.log.issuer, nil
	}

	for _, other := range n.currentPartners() {
		s, _ := n.state(other)
		others = append(others, s.peer)
	}
	return r.log.issuer, others
}

// Handle makes h serve the requests at this process's URL that are not about purges. They carry no signature.
func (r *Relatives) Handle(h http.Handler) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handler = h
}

// serve handles a request on the loopback listener.
func (r *Relatives) serve(w http.ResponseWriter, req *http.Request) {
	r.mu.Lock()
	n, handler := r.network, r.handler
	r.mu.Unlock()

	if handler == nil || IsMessage(req) {
		n.ServeHTTP(w, req)
		return
	}
	handler.ServeHTTP(w, req)
}

// Join copies the purges of the older processes and subscribes to their later ones.
func (r *Relatives) Join(ctx context.Context, invitation *Invitation) error {
	n, _, err := r.listen(invitation.Key)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, reconcileTimeout)
	defer cancel()
	for i, p := range invitation.Processes {
		_, err := n.exchange(ctx, &partner{partnerState: partnerState{peer: p}}, message{Limit: allRecords})
		if err != nil && i == 0 { // earlier processes may be exiting
			return fmt.Errorf("cannot get the purge log of the old process: %w", err)
		}
	}
	return nil
}

// listen starts the loopback listener, unless it is running. It returns the key in use.
func (r *Relatives) listen(key []byte) (*Network, []byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.network != nil {
		return r.network, r.key, nil
	}
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, nil, fmt.Errorf("cannot share purges during the restart: %w", err)
	}
	n := New(Config{Self: rollout.Peer{Node: r.log.issuer, URL: "http://" + socket.Addr().String()}, Log: r.log,
		Keys: func() [][]byte { return [][]byte{key} }, Transport: &r.transport})
	server := &http.Server{Handler: http.HandlerFunc(r.serve), ReadHeaderTimeout: reconcileTimeout}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { server.Serve(socket) })
	running.Go(func() { n.Run(ctx) })
	r.network, r.key = n, key
	r.stop = func() {
		cancel()
		server.Close()
		running.Wait()
		r.transport.CloseIdleConnections()
	}
	return n, key, nil
}

// Close leaves the other processes.
func (r *Relatives) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stop()
}

func (r *Relatives) push(ctx context.Context) error {
	r.mu.Lock()
	n := r.network
	r.mu.Unlock()
	if n != nil && !(rollout.Receipt{Nodes: n.pushToAll(ctx, time.Now())}).Complete() {
		return errors.New("the node is restarting, and one of its processes did not confirm")
	}
	return nil
}

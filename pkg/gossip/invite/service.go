package invite

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/netutil"

	"mirrornet/pkg/protocol/region"
)

const (
	// DefaultPort is the TCP port of invitations.
	DefaultPort = 7947

	// The limits of an invitation's lifetime.
	MinLifetime = time.Second
	MaxLifetime = 30 * 24 * time.Hour

	maxOpen        = 100
	maxConnections = 128
	maxChecks      = 4 // requests that probe ports at one time
	readTime       = 10 * time.Second
	refreshEvery   = 5 * time.Second
)

// A Network is the inviting node's view of the network. A grant is nil if the invitation has none.
type Network interface {
	// Offer describes the network to a newcomer of a region.
	Offer(region.Name) (Offer, error)
	// Check returns an error if Admit would refuse. It changes nothing.
	Check(name region.Name, grant []byte, a Application) error
	// Admit adds the newcomer's region and returns the secrets. After an error, nothing has changed.
	Admit(ctx context.Context, name region.Name, grant []byte, a Application) (Welcome, error)
	// Members returns the gossip addresses of the known nodes.
	Members() []netip.AddrPort
	// GossipKeys returns the accepted keys, beginning with the one in use.
	GossipKeys() [][]byte
	// Removed reports whether the operator has removed a region, and it has not returned.
	Removed(region.Name) bool
	// Forgotten reports whether a node was forgotten or has left for good.
	Forgotten(node string) bool
	// Frozen returns an error while the node cannot change anything.
	Frozen() error
}

// Config configures [New].
type Config struct {
	Dir     string // folder of the invitations and the TLS key
	Node    string // this node's name
	Network Network
	Board   Board // if it is nil, only the folder knows which invitations have ended
	Logger  *slog.Logger

	// Address is the address to listen on. Port 0 means DefaultPort if no other node needs it, or else a free port.
	Address netip.AddrPort
	// Advertise is the address in tokens, if Address names no single one.
	Advertise netip.Addr
	Listen    func(address string) (net.Listener, error)

	now func() time.Time // for tests
}

// A Service issues and redeems the invitations of one node. Its port is open only while an invitation needs it.
type Service struct {
	config    Config
	store     store
	checks    chan struct{} // holds a value for each running check
	redeeming sync.Mutex    // two newcomers must not pass the checks with one name

	mu      sync.Mutex // guards the fields below
	port    *port      // nil while it is closed
	problem string     // why the invitations do not work, if so
	stopped bool
}

// A port is an open TLS listener.
type port struct {
	listener net.Listener
	pin      Pin
	server   *http.Server
	start    func() // begins to accept; later calls have no effect
}

func (p *port) number() uint16 { return uint16(p.listener.Addr().(*net.TCPAddr).Port) }

// New returns a service. If a saved invitation needs the port, New binds it, so that it can inherit the socket.
func New(c Config) *Service {
	if c.now == nil {
		c.now = time.Now
	}

	s := &Service{config: c, store: store{c.Dir}, checks: make(chan struct{}, maxChecks)}
	s.refresh(false)
	return s
}

// Run serves the port until ctx ends. It then finishes the requests in flight.
func (s *Service) Run(ctx context.Context) error {
	tick := time.NewTicker(refreshEvery)
	defer tick.Stop()

	for ctx.Err() == nil {
		s.refresh(true)
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}

	s.mu.Lock()
	last := s.port
	s.port, s.stopped = nil, true
	s.mu.Unlock()

	if last != nil {
		finishing, cancel := context.WithTimeout(context.Background(), readTime)
		defer cancel()
		_ = last.server.Shutdown(finishing) // close ends the remaining connections
		last.close()
	}
	return nil
}

func (p *port) close() {
	p.server.Close()
	p.listener.Close() // the server may not know it yet
}

// refresh removes old invitations, and opens or closes the port for the others.
func (s *Service) refresh(accept bool) {
	unsaved := s.compareEnds()
	s.EndRemoved()

	s.mu.Lock()
	defer s.mu.Unlock()

	now := s.config.now()
	all, err := s.store.list(now)
	err = errors.Join(err, unsaved)
	for _, i := range all {
		s.store.prune(i, now)
	}

	newest := slices.IndexFunc(all, func(i Invitation) bool { return i.needsPort(now) })
	switch {
	case newest < 0 && s.port != nil:
		s.port.close()
		s.port = nil
		s.config.Logger.Info("closed the port for invitations")
	case newest >= 0 && s.port == nil:
		err = errors.Join(err, s.open(all[newest].Port))
	}
	if accept && s.port != nil {
		s.port.start()
	}

	problem := ""
	if err != nil {
		problem = strings.ReplaceAll(err.Error(), "\n", "; ")
	}
	if problem != "" && problem != s.problem {
		s.config.Logger.Warn("some invitations cannot be redeemed", "error", problem)
	}
	s.problem = problem
}

// open binds the configured port or, if there is none, the given one. The caller holds s.mu.
func (s *Service) open(number uint16) error {
	address := s.config.Address
	if address.Port() == 0 {
		address = netip.AddrPortFrom(address.Addr(), number)
	}

	certificate, err := loadCertificate(s.config.Dir)
	if err != nil {
		return fmt.Errorf("state: %w", err)
	}

	listener, err := s.config.Listen(address.String())
	if err != nil {
		return fmt.Errorf("invite.listen: %w; free the port, or name another one", err)
	}

	server := &http.Server{
		Handler:        s.handler(),
		ReadTimeout:    readTime,
		WriteTimeout:   requestTime,
		MaxHeaderBytes: 8 << 10,
		ErrorLog:       slog.NewLogLogger(s.config.Logger.Handler(), slog.LevelDebug),
	}
	server.SetKeepAlivesEnabled(false)

	secure := tls.NewListener(netutil.LimitListener(listener, maxConnections), &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{certificate}, SessionTicketsDisabled: true,
	})
	s.port = &port{listener: listener, pin: pinOf(certificate.Leaf), server: server,
		start: sync.OnceFunc(func() { go server.Serve(secure) })}
	s.config.Logger.Info("opened the port for invitations", "address", listener.Addr().String())
	return nil
}

// openForNew opens the port for a further invitation. The caller holds s.mu.
func (s *Service) openForNew(open []Invitation) error {
	if s.port != nil {
		return nil
	}
	if s.config.Address.Port() != 0 {
		return s.open(s.config.Address.Port())
	}
	if len(open) > 0 { // their tokens name the port
		return s.open(open[0].Port)
	}

	// Another node of this machine may gossip on the default port, also if it is not running now.
	reserved := slices.ContainsFunc(s.config.Network.Members(), func(member netip.AddrPort) bool {
		local := member.Addr().IsLoopback() || member.Addr() == s.config.Advertise
		return local && member.Port() == DefaultPort
	})
	if !reserved && s.open(DefaultPort) == nil {
		return nil
	}
	return s.open(0)
}

// Issue saves a new invitation and opens the port.
func (s *Service) Issue(r Request) (Issued, error) {
	if err := r.Check(); err != nil {
		return Issued{}, err
	}
	if err := s.config.Network.Frozen(); err != nil {
		return Issued{}, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped {
		return Issued{}, errors.New("the node is stopping")
	}

	now := s.config.now().UTC()
	all, _ := s.store.list(now) // refresh logs unreadable files
	open := slices.DeleteFunc(all, func(i Invitation) bool { return i.State != Open })
	if len(open) >= maxOpen {
		return Issued{}, fmt.Errorf("%d invitations are open, which is the limit; end one with edge invite revoke", maxOpen)
	}
	if err := s.openForNew(open); err != nil {
		return Issued{}, err
	}
	s.port.start()

	i := Invitation{Region: r.Region, State: Open, Created: now, Expires: now.Add(r.For), Port: s.port.number()}
	token, err := s.store.add(i, r.Grant, s.config.Network.Removed(r.Region))
	if err != nil {
		return Issued{}, fmt.Errorf("state: cannot save the invitation: %w", err)
	}

	i.ID = token.ID
	token.Pin, token.Address = s.port.pin, s.tokenAddress(r.Address, i.Port)
	s.config.Logger.Info("issued an invitation", "id", i.ID, "region", string(i.Region), "expires", i.Expires)
	return Issued{Invitation: i, Token: token.Encode(), Address: token.Address, Signed: len(r.Grant) > 0}, nil
}

// tokenAddress completes the address that the operator asked for.
func (s *Service) tokenAddress(asked string, number uint16) string {
	if _, _, err := net.SplitHostPort(asked); err == nil {
		return asked
	}

	host := cmp.Or(strings.Trim(asked, "[]"), s.config.Advertise.String())
	return net.JoinHostPort(host, strconv.Itoa(int(number)))
}

// List returns the open invitations and those that ended in the last week, newest first.
func (s *Service) List() []Invitation {
	all, _ := s.store.list(s.config.now()) // refresh logs unreadable files
	return all
}

// Revoke ends an open invitation.
func (s *Service) Revoke(id string) (Invitation, error) {
	s.redeeming.Lock()
	defer s.redeeming.Unlock()

	// The operator must learn that the token was used, even if this node's folder has forgotten it.
	if err := s.adoptEnd(id); err != nil {
		return Invitation{}, err
	}

	now := s.config.now().UTC()
	r, err := s.store.read(id, now)
	switch {
	case errors.Is(err, errUnknown):
		return Invitation{}, fmt.Errorf("%w; run edge invite list on the node that issued it", err)
	case err != nil:
		return Invitation{}, err
	case r.State == Used:
		return Invitation{}, fmt.Errorf("node %s has already used invitation %s and has the gossip key; "+
			"to shut it out, write a new key into gossip.key_file on all other nodes", r.Node, id)
	case r.State != Open:
		return r.Invitation, nil
	}

	if err := s.store.end(id, ending{State: Revoked, Time: now}); err != nil {
		return Invitation{}, err
	}
	s.store.dropGrant(id)
	s.announceEnd(id)

	s.config.Logger.Info("revoked an invitation", "id", id, "region", string(r.Region))
	r.State, r.Ended = Revoked, now
	return r.Invitation, nil
}

// EndRemoved revokes the open invitations whose regions were removed after their issue. It takes no lock, so the
// [Network] may call it at any time.
func (s *Service) EndRemoved() {
	for _, i := range s.List() {
		if i.State != Open {
			continue
		}

		mark := s.store.path(i.ID, returnFile)
		if !s.config.Network.Removed(i.Region) {
			os.Remove(mark) // the next removal counts
			continue
		}
		if _, err := os.Stat(mark); err == nil {
			continue
		}

		err := s.store.end(i.ID, ending{State: Revoked, Time: s.config.now().UTC(), RegionRemoved: true})
		if err != nil {
			s.config.Logger.Warn("cannot revoke an invitation of a removed region", "id", i.ID, "error", err)
			continue
		}

		s.store.dropGrant(i.ID)
		s.announceEnd(i.ID)
		s.config.Logger.Info("revoked an invitation of a removed region", "id", i.ID, "region", string(i.Region))
	}
}

package origin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"time"

	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/transport/link"
	"mirrornet/pkg/transport/sockets"
)

// ServeConfig configures a [Server].
type ServeConfig struct {
	Listen string // host:port; port 0 picks a free port
	Admin  string // host:port of the admin listener; optional
	// Handler serves on Listen, and [Handler.Admin] on Admin. It is required.
	Handler *Handler
	Logger  *slog.Logger // optional
	// Notice is how long the server still accepts connections after it reports that it is not ready. This gives edges
	// time to switch to another origin.
	Notice time.Duration
	// Drain limits the wait for requests in flight at shutdown. The default is 10 s.
	Drain time.Duration
	// Systemd enables socket activation and readiness notification.
	Systemd bool
	// NoFastPath leaves all requests to net/http. By default, package fastpath calls Handler for a plain GET or HEAD.
	NoFastPath bool
	// NoBBR sends long responses with the host's congestion control. By default they use BBR, if the host offers it.
	NoBBR bool
}

// Server is an HTTP server with open listeners. It allows 10 s and 64 KiB for a request header, 30 s for a request, 60
// s for a response and 120 s for an idle connection. The wait for an upstream server does not count. When
// connections run short, it closes idle ones, as [sockets.Connections.Limit] describes.
type Server struct {
	cfg          ServeConfig
	public       net.Listener
	fastPath     *fastpath.Listener // wraps public
	admin        net.Listener       // may be nil
	publicServer *http.Server
	adminServer  *http.Server
	sockets      *sockets.Set
	connections  *sockets.Connections // of the public listener
}

// Listen opens the listeners, so that Addr works before Run. Run closes them.
func Listen(cfg ServeConfig) (*Server, error) {
	if cfg.Handler == nil {
		return nil, errors.New("origin: ServeConfig.Handler is nil")
	}

	s, err := bind(cfg)
	if err != nil {
		return nil, err
	}
	return s.attach(cfg.Handler)
}

// bind opens the sockets of a server that has no handler yet.
func bind(cfg ServeConfig) (*Server, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	cfg.Drain = cmp.Or(cfg.Drain, 10*time.Second)
	s := &Server{cfg: cfg, sockets: new(sockets.Set), connections: new(sockets.Connections)}
	if cfg.Systemd {
		if err := s.sockets.Inherit(); err != nil {
			return nil, fmt.Errorf("origin: %w", err)
		}
	}

	var err error
	if s.public, err = s.sockets.Listen(cfg.Listen); err != nil {
		return nil, fmt.Errorf("origin: listening on %q: %w", cfg.Listen, err)
	}
	if cfg.Admin != "" {
		if s.admin, err = s.sockets.Listen(cfg.Admin); err != nil {
			s.public.Close()
			return nil, fmt.Errorf("origin: listening on %q for operators: %w", cfg.Admin, err)
		}
	}

	s.sockets.CloseUnused(cfg.Logger)
	return s, nil
}

// attach gives the sockets their handler, and returns s. After an error, it has closed them.
func (s *Server) attach(h *Handler) (_ *Server, err error) {
	s.cfg.Handler = h
	cfg := s.cfg

	s.publicServer = s.server(cfg.Handler)
	if s.admin != nil {
		s.admin = sockets.QuickACK(s.admin)

		host, _, _ := net.SplitHostPort(cfg.Admin)
		s.adminServer = s.server(cfg.Handler.Admin(host))
	}

	s.connections.Limit(sockets.Limits{Logger: cfg.Logger})
	s.connections.Track(s.publicServer)
	s.public = s.connections.Pausable(s.public)

	s.fastPath, err = fastpath.Wrap(s.public, s.publicServer, fastpath.Config{CallHandler: true, Disabled: cfg.NoFastPath,
		BBR: !cfg.NoBBR, Budget: &cfg.Handler.cfg.Budget.memory, Link: link.Server(link.NoKeys)})
	if err != nil {
		s.closeListeners()
		return nil, fmt.Errorf("origin: %w", err)
	}
	return s, nil
}

func (s *Server) closeListeners() {
	s.public.Close()
	if s.admin != nil {
		s.admin.Close()
	}
}

func (s *Server) reportReady() {
	if !s.cfg.Systemd {
		return
	}
	if err := s.sockets.Ready(); err != nil {
		s.cfg.Logger.Error("cannot report readiness", "error", err)
	}
}

const writeTimeout = 60 * time.Second

func (s *Server) server(h http.Handler) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 10 * time.Second,
		ReadTimeout:       30 * time.Second,
		WriteTimeout:      writeTimeout,
		IdleTimeout:       120 * time.Second,
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(s.cfg.Logger.Handler(), slog.LevelDebug),
	}
}

// Addr returns the address of the public listener.
func (s *Server) Addr() netip.AddrPort { return addrOf(s.public) }

func addrOf(l net.Listener) netip.AddrPort {
	ap := l.Addr().(*net.TCPAddr).AddrPort()
	return netip.AddrPortFrom(ap.Addr().Unmap(), ap.Port())
}

// Run serves until ctx is done. It then reports not ready, waits for Notice, stops accepting connections and waits up
// to Drain for requests in flight. It returns nil after such a shutdown. Call it only once.
func (s *Server) Run(ctx context.Context) error {
	failed := make(chan error, 2)
	running := 1
	served := make(chan struct{})
	go func() {
		defer close(served)
		failed <- s.publicServer.Serve(s.fastPath)
	}()
	if s.adminServer != nil {
		running++
		go func() { failed <- s.adminServer.Serve(s.admin) }()
	}
	s.cfg.Logger.Info("serving", "addr", s.Addr().String(), "release", s.cfg.Handler.state.Load().catalogue.Release)
	s.reportReady()

	var first error
	select {
	case first = <-failed:
		running--
	case <-ctx.Done():
		if s.cfg.Systemd {
			s.sockets.Stopping()
		}
		s.cfg.Handler.Stop()
		s.cfg.Logger.Info("stopping", "notice", s.cfg.Notice, "drain", s.cfg.Drain)
		if s.cfg.Notice > 0 {
			time.Sleep(s.cfg.Notice)
		}
	}
	drain, cancel := context.WithTimeout(context.WithoutCancel(ctx), s.cfg.Drain)
	defer cancel()
	if s.sockets.Activated() { // stop reports a timeout
		s.connections.EndKeepAlive()
		for drained := false; !drained && drain.Err() == nil; {
			s.connections.Resume()
			_ = s.connections.DrainExisting(drain, sockets.ExitGrace)
			drained = s.connections.DrainPaused(drain, sockets.ExitGrace) == nil
		}
		s.public.Close()
		<-served
		_ = s.connections.Drain(drain, sockets.ExitGrace)
	}
	errs := []error{first, s.stop(drain, s.publicServer, s.fastPath)}
	if s.adminServer != nil { // last, so that operators can watch the drain
		errs = append(errs, s.stop(drain, s.adminServer, nil))
	}
	for range running {
		if err := <-failed; !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

// stop waits for the requests of srv and of its fast path, which may be nil.
func (s *Server) stop(ctx context.Context, srv *http.Server, fast *fastpath.Listener) error {
	err := srv.Shutdown(ctx)
	if fast != nil {
		err = errors.Join(err, fast.Drain(ctx))
	}

	if err != nil {
		s.cfg.Logger.Warn("requests in flight were cut off", "after", s.cfg.Drain)
		return srv.Close()
	}
	return nil
}

package node

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/route/dns"
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/transport/fastpath/h2"
	"mirrornet/pkg/transport/link"
	"mirrornet/pkg/transport/reqguard"
	"mirrornet/pkg/transport/sockets"
)

// listeners holds a node's sockets and servers. A disabled listener is nil.
type listeners struct {
	http, https, admin       *httpListener
	http3                    *http3Listener
	dns                      *dns.Server
	fastPath, secureFastPath *fastpath.Listener  // the fast path in front of http and https
	public                   []*watchedListener  // the sockets of http and https
	connections              sockets.Connections // of http, https and admin
}

// An httpListener is an HTTP server with its socket.
type httpListener struct {
	socket net.Listener
	server *http.Server
	task   task // accepts connections
}

// open binds all configured addresses. The caller must call close, even after an error.
func (l *listeners) open(n *node) (err error) {
	c := n.config
	l.connections.Limit(sockets.Limits{Proxied: len(c.ProxyProtocol) > 0, Logger: n.logger})

	if l.http, err = l.openPublic(n, c.HTTP); err != nil {
		return settings.Errorf("listen.http", "%v", err)
	}
	withLinks := fastPathConfig(n)
	withLinks.Link = link.Server(n.keys.linkKeys)
	if l.fastPath, err = fastpath.Wrap(l.http.socket, l.http.server, withLinks); err != nil {
		return settings.Errorf("listen.http", "%v", err)
	}

	if n.cert != nil {
		if l.https, err = l.openPublic(n, c.HTTPS); err != nil {
			return settings.Errorf("listen.https.listen", "%v", err)
		}
		if err := l.configureTLS(n); err != nil {
			return settings.Errorf("listen.https", "%v", err)
		}
		if l.http3, err = openHTTP3(n, l.https); err != nil {
			return err
		}
	}

	if c.DNS.Listen != "" {
		if l.dns, err = openDNS(n); err != nil {
			return err
		}
	}

	if c.Admin != "" {
		socket, err := n.sockets.Listen(c.Admin)
		if err != nil {
			return settings.Errorf("admin.listen", "%v", err)
		}
		l.admin = l.track(sockets.QuickACK(socket), adminServer(n))
	}

	return nil
}

func fastPathConfig(n *node) fastpath.Config {
	c := n.edge.FastPath()
	c.CallHandler = true
	c.BBR = !n.config.NoBBR
	return c
}

// configureTLS adds the certificates, HTTP/2 and the fast path to l.https.
func (l *listeners) configureTLS(n *node) (err error) {
	server := l.https.server
	server.TLSConfig = n.cert.tls()
	if l.secureFastPath, err = fastpath.WrapTLS(l.https.socket, server, fastPathConfig(n)); err != nil {
		return err
	}
	layer, err := h2.New(server, l.secureFastPath)
	if err != nil {
		return err
	}
	l.connections.TrackHTTP2(server, layer.Wrap)
	return nil
}

func (l *listeners) openPublic(n *node, address string) (*httpListener, error) {
	socket, err := n.sockets.Listen(address)
	if err != nil {
		return nil, err
	}
	watched := &watchedListener{Listener: l.connections.Pausable(socket), logger: n.logger}
	l.public = append(l.public, watched)
	return l.track(withProxyProtocol(n, watched), publicServer(n)), nil
}

func (l *listeners) track(socket net.Listener, server *http.Server) *httpListener {
	l.connections.Track(server)
	return &httpListener{socket: socket, server: server}
}

// serve starts a task for each listener.
func (l *listeners) serve(t *tasks) {
	l.http.task = t.start("listen.http", func(context.Context) error {
		return ignoreClosed(l.http.server.Serve(l.fastPath))
	})
	if l.https != nil {
		l.https.task = t.start("listen.https", func(context.Context) error {
			return ignoreClosed(l.https.server.Serve(l.secureFastPath))
		})
	}
	if l.http3 != nil {
		l.http3.serve(t)
	}
	if l.dns != nil {
		t.startExclusive("listen.dns", l.dns.Run)
	}
	if l.admin != nil {
		l.admin.task = t.start("admin.listen", func(context.Context) error {
			return ignoreClosed(l.admin.server.Serve(l.admin.socket))
		})
	}
}

// shutdown stops the HTTP servers and waits for public requests in flight. The DNS server keeps running until its task
// is cancelled, because clients of other regions use it too.
func (l *listeners) shutdown(ctx context.Context) error {
	var https errgroup.Group
	if l.http3 != nil {
		https.Go(func() error { return l.http3.shutdown(ctx) })
	}
	if l.https != nil {
		https.Go(func() error {
			defer l.https.server.Close()
			return errors.Join(l.https.server.Shutdown(ctx), l.secureFastPath.Drain(ctx))
		})
	}
	err := errors.Join(l.http.server.Shutdown(ctx), l.fastPath.Drain(ctx), https.Wait())
	if err != nil {
		l.http.server.Close()
	}
	if l.admin != nil {
		l.admin.server.Close()
	}
	return err
}

// close releases all sockets.
func (l *listeners) close() {
	for _, h := range []*httpListener{l.http, l.https, l.admin} {
		if h != nil {
			h.socket.Close()
		}
	}
	if l.http3 != nil {
		l.http3.socket.Close()
	}
	if l.dns != nil {
		l.dns.Close()
	}
}

func adminServer(n *node) *http.Server {
	host, _, _ := net.SplitHostPort(n.config.Admin)
	token := openAdminToken(n.config, n.logger)
	n.report.token.Store(token)

	guard := reqguard.Guard{Hosts: []string{host}, Token: token.Current, TokenFile: token.File(),
		Reads: n.config.GuardReads}

	handler := n.commandRoutes(guard, n.adminRoutes(guard))
	return &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second, MaxHeaderBytes: 64 << 10}
}

// publicServer returns a server for a public listener.
func publicServer(n *node) *http.Server {
	s := &http.Server{
		Handler:           n.edge,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
		// Another edge sends all its requests over one connection. A stalled upload must fill only its stream's window,
		// not the connection's.
		HTTP2:    &http.HTTP2Config{MaxReceiveBufferPerStream: 128 << 10, MaxReceiveBufferPerConnection: 4<<20 - 1},
		ErrorLog: slog.NewLogLogger(n.logger.Handler(), slog.LevelDebug),
	}
	s.RegisterOnShutdown(n.edge.EndStreams)
	n.stuckClients.Watch(s)
	return s
}

func ignoreClosed(err error) error {
	if errors.Is(err, http.ErrServerClosed) || errors.Is(err, net.ErrClosed) {
		return nil
	}
	return err
}

package origin

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"

	"mirrornet/pkg/origin/describe"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/pageframe"
)

var errFirstPull = unavailable("This replica is making its first pull, and has no data yet. Ask another server.")

// NoData holds the listeners of an origin that has no data. It answers 503. Only /livez of the admin listener succeeds.
type NoData struct {
	server *Server
	copies []net.Listener // of the server's sockets, so closing them loses no waiting connection
}

// ListenWithoutSource is for an origin that was given no source of data. Its responses say how to get one.
func ListenWithoutSource(cfg ServeConfig) (*NoData, error) {
	refusal := unavailable("This server has no source of data. " + advice.AddSource())

	return listenWithoutData(cfg, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		writeOwnError(w, r, refusal)
	})
}

// ListenDuringFirstPull is for a replica that has no data yet. Its responses have its progress in [header.Pull].
func ListenDuringFirstPull(cfg ServeConfig, progress func() apispec.Pull) (*NoData, error) {
	return listenWithoutData(cfg, func(w http.ResponseWriter, r *http.Request) {
		pull := progress()
		w.Header().Set(header.Pull, pull.Field())
		markPullError(w.Header(), r, pull, false)

		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Retry-After", "5")

		if r.URL.Path != "/" || errorFormat(r) != apispec.HTML {
			writeOwnError(w, r, errFirstPull)
			return
		}

		w.Header().Set("Content-Type", render.ContentType(apispec.HTML))
		w.Header().Set("Content-Security-Policy", pageframe.Policy)
		write(w, r, errFirstPull.Status, describe.FirstPullPage(pull))
	})
}

// listenWithoutData opens the listeners of cfg, and ends systemd's wait for the start. It ignores cfg.Handler.
func listenWithoutData(cfg ServeConfig, refuse http.HandlerFunc) (*NoData, error) {
	s, err := bind(cfg)
	if err != nil {
		return nil, err
	}

	admin := http.NewServeMux()
	admin.Handle("/", refuse)
	admin.HandleFunc("GET /livez", serveAlive)

	n := &NoData{server: s}
	if err := errors.Join(n.serve(s.public, refuse), n.serve(s.admin, admin)); err != nil {
		n.Close()
		return nil, fmt.Errorf("origin: %w", err)
	}

	s.reportReady()
	return n, nil
}

// serve answers on a copy of l, which may be nil.
func (n *NoData) serve(l net.Listener, h http.Handler) error {
	if l == nil {
		return nil
	}

	file, err := l.(*net.TCPListener).File()
	if err != nil {
		return err
	}
	defer file.Close()

	copied, err := net.FileListener(file)
	if err != nil {
		return err
	}
	n.copies = append(n.copies, copied)

	server := n.server.server(h)
	server.SetKeepAlivesEnabled(false) // an open connection would get 503 after the pull too
	go server.Serve(copied)
	return nil
}

// Addr returns the address of the public listener.
func (n *NoData) Addr() netip.AddrPort { return n.server.Addr() }

// Finish hands the listeners to a server of h, like one that [Listen] returns. Call it only once.
func (n *NoData) Finish(h *Handler) (*Server, error) {
	n.closeCopies()
	return n.server.attach(h)
}

// Close closes the listeners, in place of Finish.
func (n *NoData) Close() {
	n.closeCopies()
	n.server.closeListeners()
}

func (n *NoData) closeCopies() {
	for _, l := range n.copies {
		l.Close()
	}
}

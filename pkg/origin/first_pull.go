package origin

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/page/frame"
	"mirrornet/pkg/origin/internal/describe"
	"mirrornet/pkg/origin/internal/render"
)

var errFirstPull = unavailable("This replica is making its first pull, and has no data yet. Ask another server.")

// FirstPull holds the listeners of a replica that has no data yet. It answers 503, with the progress of the pull in
// [apispec.PullField]. Only /livez of the admin listener succeeds.
type FirstPull struct {
	server *Server
	copies []net.Listener // of the server's sockets, so closing them loses no waiting connection
}

// ListenDuringFirstPull opens the listeners of cfg, and ends systemd's wait for the start. It ignores cfg.Handler.
func ListenDuringFirstPull(cfg ServeConfig, progress func() apispec.Pull) (*FirstPull, error) {
	s, err := bind(cfg)
	if err != nil {
		return nil, err
	}

	refuse := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(apispec.PullField, progress().Field())
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("Retry-After", "5")

		if r.URL.Path != "/" || errorFormat(r) != apispec.HTML {
			writeOwnError(w, r, errFirstPull)
			return
		}

		w.Header().Set("Content-Type", render.ContentType(apispec.HTML))
		w.Header().Set("Content-Security-Policy", frame.Policy)
		write(w, r, errFirstPull.Status, describe.FirstPullPage(progress()))
	})

	admin := http.NewServeMux()
	admin.Handle("/", refuse)
	admin.HandleFunc("GET /livez", serveAlive)

	p := &FirstPull{server: s}
	if err := errors.Join(p.serve(s.public, refuse), p.serve(s.admin, admin)); err != nil {
		p.Close()
		return nil, fmt.Errorf("origin: %w", err)
	}

	s.reportReady()
	return p, nil
}

// serve answers on a copy of l, which may be nil.
func (p *FirstPull) serve(l net.Listener, h http.Handler) error {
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
	p.copies = append(p.copies, copied)

	server := p.server.server(h)
	server.SetKeepAlivesEnabled(false) // an open connection would get 503 after the pull too
	go server.Serve(copied)
	return nil
}

// Addr returns the address of the public listener.
func (p *FirstPull) Addr() netip.AddrPort { return p.server.Addr() }

// Finish hands the listeners to a server of h, like one that [Listen] returns. Call it only once.
func (p *FirstPull) Finish(h *Handler) (*Server, error) {
	p.closeCopies()
	return p.server.attach(h)
}

// Close closes the listeners, in place of Finish.
func (p *FirstPull) Close() {
	p.closeCopies()
	p.server.closeListeners()
}

func (p *FirstPull) closeCopies() {
	for _, l := range p.copies {
		l.Close()
	}
}

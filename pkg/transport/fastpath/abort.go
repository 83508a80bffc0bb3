package fastpath

import "net/http"

// resetUnfinished wraps srv.Handler, so that an unfinished response to HTTP/1.0 ends with a reset. That version has no
// chunks. Its clients, such as nginx in front of a server, take an orderly close for the end of the body.
//
// The socket is prepared before the handler runs, so the kernel also resets it if the process is killed.
func (l *Listener) resetUnfinished(srv *http.Server) {
	next := srv.Handler
	if next == nil {
		next = http.DefaultServeMux
	}

	srv.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ProtoAtLeast(1, 1) {
			next.ServeHTTP(w, r)
			return
		}

		c, _ := r.Context().Value(connKey{}).(*conn)
		if c == nil {
			next.ServeHTTP(w, r)
			return
		}

		finished := false
		defer func() {
			if !finished {
				c.TCPConn.Close() // before TLS can announce an orderly end
			}
		}()

		_ = c.TCPConn.SetLinger(0) // it fails only on a closed socket
		next.ServeHTTP(w, r)
		finished = true
		_ = c.TCPConn.SetLinger(-1)
	})
}

// connKey finds the *conn in the context of a request.
type connKey struct{}

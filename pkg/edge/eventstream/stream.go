package eventstream

import (
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// heartbeat is the longest silence on a stream. Pages use it to detect a lost connection.
	heartbeat = 2 * time.Second
	// writeTimeout disconnects a watcher that does not read.
	writeTimeout = 5 * time.Second
	// retryAfter is the Retry-After value for rejected watchers, in seconds.
	retryAfter = "5"
)

// A stream serves a Hub's events to either the public or the operators.
type stream struct {
	hub      *Hub
	of       func(*frame) []byte
	public   bool
	limit    int64
	watchers atomic.Int64

	mu      sync.Mutex // guards clients
	clients map[netip.Prefix]int
}

// enter reserves a slot, and leave releases it. One client (an IPv4 address or an IPv6 /64) may hold a quarter
// of the slots. For an unknown address only the total limit applies.
func (s *stream) enter(client netip.Addr) (leave func(), ok bool) {
	bits := 32
	if client.Is6() {
		bits = 64
	}
	prefix, _ := client.Prefix(bits) // invalid if the address is unknown
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.watchers.Load() >= s.limit || (prefix.IsValid() && int64(s.clients[prefix]) >= max(1, s.limit/4)) {
		return nil, false
	}
	s.watchers.Add(1)
	s.clients[prefix]++
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.watchers.Add(-1)
		s.clients[prefix]--
		if s.clients[prefix] == 0 {
			delete(s.clients, prefix)
		}
	}, true
}

// ServeHTTP writes frames until the client disconnects, the Hub stops or a write times out.
func (s *stream) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	if s.public {
		h.Set("Access-Control-Allow-Origin", "*")
	}

	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		h.Set("Allow", "GET, HEAD")
		refuse(w, http.StatusMethodNotAllowed, "use GET to read events")
		return
	}

	leave, ok := s.enter(s.hub.cfg.Client(r))
	if !ok {
		h.Set("Retry-After", retryAfter)
		refuse(w, http.StatusServiceUnavailable, "too many event streams are open; poll /-/status.json instead")
		return
	}
	defer leave()

	f := s.hub.newest.Load()
	if f == nil || f.last {
		h.Set("Retry-After", retryAfter)
		refuse(w, http.StatusServiceUnavailable, "events are unavailable while this node starts or shuts down")
		return
	}

	h.Set("Content-Type", "text/event-stream")
	h.Set("X-Accel-Buffering", "no") // disables buffering in nginx
	if r.Method == http.MethodHead {
		return
	}
	s.watch(w, r, f)
}

func (s *stream) watch(w http.ResponseWriter, r *http.Request, f *frame) {
	conn := http.NewResponseController(w)
	write := func(text []byte) bool {
		conn.SetWriteDeadline(time.Now().Add(writeTimeout)) // if unsupported, the server's timeout applies
		if _, err := w.Write(text); err != nil {
			return false
		}
		return conn.Flush() == nil
	}
	beat := time.NewTicker(heartbeat)
	defer beat.Stop()
	for ok := write(s.of(f)); ok && !f.last; {
		select {
		case <-f.next: // skip to the newest frame
			f = s.hub.newest.Load()
			ok = write(s.of(f))
			beat.Reset(heartbeat)
		case <-beat.C:
			ok = write([]byte(":\n\n"))
		case <-r.Context().Done():
			ok = false
		}
	}
	conn.SetWriteDeadline(time.Time{})
}

func refuse(w http.ResponseWriter, code int, why string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	w.Write([]byte(`{"error":` + strconv.Quote(why) + "}\n"))
}

// eventText encodes one server-sent event. data must not contain line breaks.
func eventText(id uint64, data []byte) []byte {
	b := make([]byte, 0, len(data)+64)
	b = append(b, "event: report\nid: "...)
	b = strconv.AppendUint(b, id, 10)
	b = append(append(b, "\ndata: "...), data...)
	return append(b, "\n\n"...)
}

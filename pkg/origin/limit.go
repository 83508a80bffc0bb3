package origin

import (
	"log/slog"
	"math"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/protocol/clientsig"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/limit/ratelimit"
)

// LimitConfig configures the rate limit per client. The zero value sets no limit.
type LimitConfig struct {
	// Limiter counts requests. If nil, there is no limit and responses carry no X-RateLimit headers.
	Limiter *ratelimit.Limiter
	// Exempt lists the clients that are not limited.
	Exempt []netip.Prefix
	// Edges lists the addresses of edges. If EdgeKeyFile is set, an edge may name its client in a signed header, and
	// the edge's own requests are not counted.
	Edges       []netip.Prefix
	EdgeKeyFile *clientsig.File
	Now         func() time.Time // nil: time.Now
}

// limiter responds with 429 to clients that exceed the rate limit.
type limiter struct {
	LimitConfig
	logger *slog.Logger
	warned atomic.Int64 // Unix time of the last warning
}

func newLimiter(c LimitConfig, logger *slog.Logger) *limiter {
	if c.Now == nil {
		c.Now = time.Now
	}

	return &limiter{LimitConfig: c, logger: logger}
}

// client returns the client's address and reports whether the request is an edge's own. It always removes the signed
// client header from r.
func (l *limiter) client(r *http.Request) (client netip.Addr, edge bool) {
	fields := r.Header[header.Client]
	delete(r.Header, header.Client)
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{}, false
	}
	from := peer.Addr().Unmap()
	if l.EdgeKeyFile == nil || !within(l.Edges, from) {
		return from, false
	}
	if len(fields) == 0 {
		if r.UserAgent() != probeAgent && !ownPath(r.URL.Path) {
			l.warn(from, "the header is missing")
		}
		return from, true
	}
	field := fields[0]
	if len(fields) > 1 {
		field = ""
	}
	who, err := l.EdgeKeyFile.Verify(field, l.Now())
	if err != nil {
		l.warn(from, err.Error())
		return from, false
	}
	return who, !who.IsValid()
}

// warn logs a misconfigured edge, at most once a minute.
func (l *limiter) warn(edge netip.Addr, why string) {
	now, last := l.Now().Unix(), l.warned.Load()
	if now-last < 60 || !l.warned.CompareAndSwap(last, now) {
		return
	}
	l.logger.Warn("edge sent no valid "+header.Client+
		" header; set its origin_key_file to a copy of --edge-key-file and check its clock,"+
		" unless another client on its machine sent the request", "edge", edge, "why", why)
}

// ownPath reports whether path is one of the origin's own routes.
func ownPath(path string) bool {
	return strings.HasPrefix(path, "/-/") || strings.HasPrefix(path, "/.well-known/") || path == "/openapi.json"
}

// admit counts the request, sets the X-RateLimit headers and reports whether the request may proceed. If not, it has
// written the response. client and edge are the results of [limiter.client].
func (l *limiter) admit(w http.ResponseWriter, r *http.Request, client netip.Addr, edge bool) bool {
	if l.Limiter == nil || edge || !client.IsValid() || within(l.Exempt, client) {
		return true
	}
	v := l.Limiter.Take(r.Context(), client)
	h := w.Header()
	h.Set("X-RateLimit-Limit", strconv.Itoa(v.Limit))
	h.Set("X-RateLimit-Remaining", strconv.Itoa(v.Remaining))
	h.Set("X-RateLimit-Reset", strconv.Itoa(int(math.Ceil(v.Reset.Seconds()))))
	h.Set("X-RateLimit-Period", strconv.Itoa(int(v.Period/time.Second)))
	if v.Allowed {
		return true
	}
	h.Set("Retry-After", strconv.Itoa(int(v.RetryAfter/time.Second)))
	h.Set("Access-Control-Allow-Origin", "*")
	h.Set("Access-Control-Expose-Headers", exposedHeaders)
	h.Set("Cache-Control", "no-store")
	h.Set("Content-Type", "text/plain; charset=utf-8")
	write(w, r, http.StatusTooManyRequests, []byte(v.Message))
	return false
}

func within(networks []netip.Prefix, a netip.Addr) bool {
	return slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(a) })
}

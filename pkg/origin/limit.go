package origin

import (
	"errors"
	"log/slog"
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
	// EdgeKeyFile, if set, lets an edge name its client in a signed header. The edge's own requests are not counted.
	EdgeKeyFile *clientsig.File
	// Edges, if set, lists the only addresses whose signatures count. Their unsigned requests are not counted. It has no
	// effect without EdgeKeyFile.
	Edges []netip.Prefix
	Now   func() time.Time // nil: time.Now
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
// headers from r.
//
//	the request has       key alone     listed in Edges   not listed
//	a valid signature     its client    its client        its sender
//	a bad Mirror-Client   its sender    its sender        its sender
//	a bad Mirror-Probe    its sender    the edge's own    its sender
//	no signature          its sender    the edge's own    its sender
//
// A valid signature without a client marks the edge's own request.
func (l *limiter) client(r *http.Request) (client netip.Addr, edge bool) {
	fields, isProbe := takeSignatures(r.Header)
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{}, false
	}
	from := peer.Addr().Unmap()

	// Without a limit, an origin does well without the key.
	if l.EdgeKeyFile == nil {
		if len(fields) > 0 && l.Limiter != nil {
			l.warn(from, "this origin has no key", "give this origin a copy of the edge's origin key with --edge-key-file")
		}
		return from, false
	}

	isListed := within(l.Edges, from)
	if len(fields) == 0 {
		if l.expectsSignature(r, isListed) {
			l.warn(from, "the request has no signature", keyRemedy)
		}
		return from, isListed
	}

	// The signature is checked before the address, so that the log never advises to list a stranger.
	named, err := l.verify(fields)
	if err != nil {
		l.warn(from, err.Error(), remedyFor(err))
		return from, isListed && isProbe
	}
	if len(l.Edges) > 0 && !isListed {
		l.warn(from, "its address is not in --edges", "add the address to --edges, or remove that flag")
		return from, false
	}

	// A probe must not wait in the same queue as the background requests of all edges.
	if isProbe && !named.IsValid() {
		return from, true
	}
	return named, !named.IsValid()
}

// takeSignatures removes the signed headers from h, and returns the values of the one that counts.
func takeSignatures(h http.Header) (fields []string, isProbe bool) {
	ofClient, ofProbe := h[header.Client], h[header.Probe]
	delete(h, header.Client)
	delete(h, header.Probe)

	if len(ofClient) > 0 {
		return ofClient, false
	}
	return ofProbe, len(ofProbe) > 0
}

func (l *limiter) verify(fields []string) (netip.Addr, error) {
	if len(fields) > 1 {
		return netip.Addr{}, clientsig.ErrForm
	}
	return l.EdgeKeyFile.Verify(fields[0], l.Now())
}

// expectsSignature reports whether a request without a signature points to an edge that lacks the key.
func (l *limiter) expectsSignature(r *http.Request, isListed bool) bool {
	isProbe := r.UserAgent() == probeAgent
	if isListed {
		return !isProbe && !ownPath(r.URL.Path)
	}

	// At any other address, only a probe tells an edge from a direct client.
	return isProbe && l.Limiter != nil
}

const keyRemedy = "set the edge's origin_key_file to a copy of this origin's --edge-key-file"

// remedyFor returns the remedy for an error of [limiter.verify].
func remedyFor(err error) string {
	if _, isSkew := errors.AsType[*clientsig.SkewError](err); isSkew {
		return "run NTP on the edge and on this origin"
	}
	if errors.Is(err, clientsig.ErrForm) {
		return "let any proxy in between pass on " + header.Client + " and " + header.Probe + " unchanged"
	}
	return keyRemedy
}

// warn logs a misconfigured edge, at most once a minute.
func (l *limiter) warn(from netip.Addr, cause, remedy string) {
	now, last := l.Now().Unix(), l.warned.Load()
	if now-last < 60 || !l.warned.CompareAndSwap(last, now) {
		return
	}
	l.logger.Warn("cannot tell an edge's clients apart; ignore this if the sender is none of your edges",
		"sender", from, "cause", cause, "remedy", remedy)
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
	v.Report(h)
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

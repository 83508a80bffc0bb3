package proxy

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/util/wake"
)

// lftpGrace is how long the first request of lftp waits for that program to hang up.
const lftpGrace = 250 * time.Millisecond

// A Rejection tells that a client has not accepted the proxy's certificate for a host.
type Rejection struct {
	Client      string // the name of its program, or else its User-Agent; it may be empty, and need not be printable
	Host        string
	Connections int
}

// A clientKind is equal for the connections of one program, and mostly differs between programs.
type clientKind string

// A handshake is the start of an intercepted TLS connection.
type handshake struct {
	host   string
	client string // as in Rejection
	kind   clientKind
	failed bool
}

// rejections finds the clients that do not accept the certificate.
//
// Most break off the handshake. Some, such as aria2c and lftp, finish it, check the certificate, and close the
// connection. Other clients open spare connections, which look the same. So a finished handshake counts only if no
// client of its kind has ever sent a request.
type rejections struct {
	mu         sync.Mutex
	handshakes map[handshake]int
	accepting  map[clientKind]bool
}

// identify completes a handshake whose client is still the User-Agent. It runs while the client waits for the
// certificate, because the program may have ended a moment later.
func (r *rejections) identify(h *handshake, hello *tls.ClientHelloInfo) {
	h.kind = clientKind(fmt.Sprint(h.client, hello.CipherSuites, hello.SignatureSchemes, hello.SupportedProtos))

	// The search takes milliseconds, and many scripts open a connection for each request.
	if r.accepts(h.kind) {
		return
	}
	h.client = cmp.Or(programAt(hello.Conn.RemoteAddr(), hello.Conn.LocalAddr()), h.client)
}

func (r *rejections) accepts(kind clientKind) bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	return r.accepting[kind]
}

func (r *rejections) noteHandshake(h handshake) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.handshakes == nil {
		r.handshakes = map[handshake]int{}
	}
	r.handshakes[h]++
}

// noteRequest reports whether a request shows that its client accepts the certificate. ctx ends when the client leaves.
func (r *rejections) noteRequest(ctx context.Context, h handshake) (isAccepted bool) {
	// lftp sends its request even after it has rejected the certificate, and then hangs up at once. Any other client
	// that hangs up may merely have a short timeout.
	if h.client == "lftp" && !r.accepts(h.kind) {
		if !wake.After(ctx, lftpGrace) {
			return false
		}
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	if r.accepting == nil {
		r.accepting = map[clientKind]bool{}
	}
	r.accepting[h.kind] = true
	return true
}

func (r *rejections) list() (all []Rejection) {
	r.mu.Lock()
	defer r.mu.Unlock()

	counts := map[Rejection]int{}
	for h, count := range r.handshakes {
		if h.failed || !r.accepting[h.kind] {
			counts[Rejection{Client: h.client, Host: h.host}] += count
		}
	}

	for rejection, count := range counts {
		rejection.Connections = count
		all = append(all, rejection)
	}

	slices.SortFunc(all, func(a, b Rejection) int {
		return cmp.Or(cmp.Compare(a.Client, b.Client), cmp.Compare(a.Host, b.Host))
	})
	return all
}

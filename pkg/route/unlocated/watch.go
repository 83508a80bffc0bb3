// Package unlocated notices when routing by location does nothing, because nearly all clients have no location.
//
// A [Watch] remembers who sent the latest requests, and locates them only when it is asked. A request therefore costs
// no lookup, and a corrected setting, region file or database ends the warning at once.
package unlocated

import (
	"bytes"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unsafe"
)

const (
	kept = 400 // requests
	// A Watch pauses for a second after so many requests. Most hits of a busy node then cost one atomic load.
	pauseAfter = 2000
)

const forwardedFor = "X-Forwarded-For"

// addressHeaders are the headers in which proxies name a client, the most telling first.
var addressHeaders = [...]string{
	forwardedFor, "X-Real-IP", "Forwarded", "CF-Connecting-IP", "True-Client-IP", "Fastly-Client-IP", "X-Client-IP",
}

// probeAgents begin the User-Agent of health probes and of the network's own programs.
var probeAgents = [...]string{
	"mirrornet", "kube-probe", "ELB-HealthChecker", "GoogleHC", "Amazon-Route53-Health", "Envoy/HC", "Consul Health",
	"Blackbox",
}

// A Sender is where a request came from.
type Sender struct {
	Addr netip.Addr // of the client, or of a trusted proxy that named none
	Role Role

	header string // one of addressHeaders, or ""
}

// Role tells how the node learnt a Sender's address.
type Role uint8

const (
	Peer  Role = iota // an untrusted peer, which counts as the client
	Named             // a client that a trusted proxy named
	Proxy             // a trusted proxy that named no client
)

type request struct {
	from Sender
	at   time.Time
}

// A Watch holds the latest requests of clients. The zero Watch is ready, and is safe for concurrent use.
type Watch struct {
	paused atomic.Bool
	_      [64]byte // keeps the writes below out of the cache line that each hit reads

	mu     sync.Mutex // guards the fields below
	latest [kept]request
	count  int
}

// Paused reports whether the caller should skip the current request.
func (w *Watch) Paused() bool { return w.paused.Load() }

// Add records a request with a parsed header.
func (w *Watch) Add(from Sender, h http.Header, now time.Time) {
	f := noFields
	for name, values := range h {
		if len(values) > 0 {
			f.read(name, values[0])
		}
	}

	w.add(from, f, now)
}

// AddHead records a request of the fast path. It keeps no part of head.
func (w *Watch) AddHead(from Sender, head []byte, now time.Time) {
	f := noFields
	for line := range bytes.Lines(head) {
		name, value, _ := strings.Cut(unsafe.String(unsafe.SliceData(line), len(line)), ":")
		f.read(name, value)
	}

	w.add(from, f, now)
}

func (w *Watch) add(from Sender, f fields, now time.Time) {
	if f.probe || !from.Addr.IsValid() {
		return
	}
	if f.address < len(addressHeaders) {
		from.header = addressHeaders[f.address]
	}

	w.mu.Lock()
	defer w.mu.Unlock()

	w.latest[w.count%kept] = request{from, now}
	w.count++

	if w.count == pauseAfter {
		w.count = 0
		w.paused.Store(true)
		time.AfterFunc(time.Second, func() { w.paused.Store(false) })
	}
}

// since counts the requests of each sender after a time.
func (w *Watch) since(start time.Time) map[Sender]int {
	w.mu.Lock()
	latest := w.latest
	w.mu.Unlock()

	counts := map[Sender]int{}
	for _, r := range latest {
		if r.at.After(start) {
			counts[r.from]++
		}
	}
	return counts
}

// fields is what a request's header tells about its sender.
type fields struct {
	address int // the lowest index into addressHeaders, or their number
	probe   bool
}

var noFields = fields{address: len(addressHeaders)}

func (f *fields) read(name, value string) {
	isName := func(known string) bool { return len(name) == len(known) && strings.EqualFold(name, known) }

	if isName("User-Agent") {
		agent := strings.TrimSpace(value)
		f.probe = slices.ContainsFunc(probeAgents[:], func(p string) bool { return strings.HasPrefix(agent, p) })
	} else if i := slices.IndexFunc(addressHeaders[:], isName); i >= 0 {
		f.address = min(f.address, i)
	}
}

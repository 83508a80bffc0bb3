package edgetest

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fastpath"
)

// BothPaths sends requests to the normal path and to the fast path of one edge. It needs no socket.
type BothPaths struct {
	*rig.Edge
	AccessLog   *rig.AccessLog              // has the lines that no result has read
	Connections map[string]*fastpath.Client // by peer
}

// The first peer is a trusted proxy.
var Peers = []string{"127.0.0.1:5", "192.0.2.9:5", rig.Japan.String() + ":5"}

func NewBothPaths(t testing.TB, n *rig.Network, options ...rig.Option) *BothPaths {
	if !fastpath.Available() {
		t.Skip("the fast path is off with this Go; see pkg/transport/fastpath/README.md")
	}

	b := &BothPaths{AccessLog: n.NewAccessLog(), Connections: map[string]*fastpath.Client{}}
	n.Peer("asia-1", nil)
	b.Edge = n.Edge("europe-1", append(options, b.AccessLog.Attach, func(c *rig.Config) {
		c.Aliases = fastpath.NewTable(16 << 20)
	})...)

	l, err := fastpath.Wrap(nil, new(http.Server), b.FastPath())
	if err != nil {
		t.Fatal(err)
	}
	for _, peer := range Peers {
		b.Connections[peer] = l.Client(net.TCPAddrFromAddrPort(netip.MustParseAddrPort(peer)))
	}
	return b
}

// Result is what a client and the access log show of one request, apart from what names the path that served it.
type Result struct {
	status int
	header http.Header
	logged rig.LogLine
}

func (b *BothPaths) result(t *testing.T, status int, h http.Header) Result {
	lines := b.AccessLog.Take()
	if len(lines) != 1 {
		t.Fatalf("not one log line: %v", lines)
	}
	logged := lines[0]

	// The head that a test gives to the fast path says HTTP/1.1.
	for _, name := range []string{"time", "tier", "protocol"} {
		delete(logged, name)
	}
	for _, name := range []string{"Date", "Server-Timing", "Content-Length"} {
		delete(h, name)
	}
	return Result{status, h, logged}
}

func (r Result) Equal(other Result) bool {
	return r.status == other.status && maps.Equal(r.logged, other.logged) &&
		maps.EqualFunc(r.header, other.header, slices.Equal[[]string])
}

// Normal sends an HTTP/2 request to the handler. It returns false if the head is malformed.
func (b *BothPaths) Normal(t *testing.T, peer, head string) (Result, bool) {
	r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(head)))
	if err != nil {
		return Result{}, false
	}
	r.RemoteAddr, r.TLS = peer, new(tls.ConnectionState)
	r.Proto = "HTTP/2.0"
	r.ProtoMajor, r.ProtoMinor = 2, 0

	w := b.Send(r)
	return b.result(t, w.Status, w.Header), true
}

// Fast sends an HTTP/2 request to the fast path. It returns false if there is no alias.
func (b *BothPaths) Fast(t *testing.T, peer, head string) (Result, bool) {
	match, ok := b.Connections[peer].Find([]byte(head), time.Now())
	if !ok {
		return Result{}, false
	}
	text, body := match.AppendHead(nil)
	b.Connections[peer].Served(match, int64(len(body)))

	resp, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(text)), nil)
	if err != nil {
		t.Fatal(err)
	}
	return b.result(t, resp.StatusCode, resp.Header), true
}

// CountedRequests reads the metrics: the number of requests with an action, and of those that the fast path has served.
func CountedRequests(e *rig.Edge, action string) (all, byFastPath int) {
	for line := range strings.Lines(e.MetricsPage()) {
		if !strings.HasPrefix(line, `mirrornet_requests_total{action="`+action) {
			continue
		}

		count, _ := strconv.Atoi(strings.Fields(line)[1])
		all += count
		if strings.Contains(line, `tier="lane"`) {
			byFastPath += count
		}
	}
	return all, byFastPath
}

// AliasOf repeats a request, and returns the alias under key, or nil.
func AliasOf(e *rig.Edge, r *http.Request, key []byte) *fastpath.Alias {
	for range 3 {
		e.Send(r)
	}

	client := e.FastPath().Class(netip.MustParseAddrPort(r.RemoteAddr))
	return e.Aliases.Get(key, client.Class, client.Generation, e.Now())
}

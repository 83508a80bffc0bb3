package fastpath

import (
	"context"
	"encoding/hex"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/respond"
)

// The values from which a script chooses. The sizes lie around those of the buffers.
var (
	scriptSizes    = []int{0, 1, 5, 511, 512, 513, 2047, 2048, 2049, 4096, 8000, 8192, 20000, 70000}
	scriptStatuses = []int{200, 200, 206, 404, 204, 304, 100, 101, 102, 103, 299, 999, 99}
	scriptFields   = [][2]string{
		{"Content-Type", "text/plain"}, {"Content-Type", ""}, {"Content-Encoding", "gzip"}, {"Content-Encoding", ""},
		{"Content-Length", "5"}, {"Content-Length", "0"}, {"Content-Length", "x"}, {"Content-Length", "-1"},
		{"Content-Length", ""}, {"Content-Length", "+5"}, {"content-length", "7"},
		{"Transfer-Encoding", "chunked"}, {"Transfer-Encoding", "identity"}, {"Transfer-Encoding", "gzip"},
		{"Transfer-Encoding", ""}, {"Connection", "close"}, {"Connection", "Close"}, {"Connection", "x, close"},
		{"Connection", "keep-alive"}, {"Connection", "Upgrade"}, {"Upgrade", "x"}, {"Date", "yesterday"},
		{"Trailer", "X-Sum"}, {"Trailer", "x-b, Content-Length,, X-Sum"}, {"Trailer", ""}, {"Trailer:X-Late", "1"},
		{"Trailer:X-Sum", "2"}, {"X-Sum", "3"}, {"X-B", "b"}, {"X-B", "a"}, {"Age", " \t1\r\nX-Injected: 1\n"},
		{"Etag", "\x00\xffé"}, {"Bad Name", "1"}, {"", "1"}, {"Bad\r\nName", "1"},
	}
)

type testKey struct{}

// scripted is a handler that does what the hexadecimal script in a request's path says. For any other path, it
// describes the request in a response header.
type scripted struct {
	results    atomic.Pointer[string] // of the previous request
	byFastPath atomic.Int64
}

func (s *scripted) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if calledByFastPath(w) {
		s.byFastPath.Add(1)
	}

	var results strings.Builder
	defer func() { s.results.Store(new(results.String())) }()

	text, isScript := strings.CutPrefix(r.URL.Path, "/run/")
	if !isScript {
		w.Header().Set("X-Request", describe(r))
	}

	script, _ := hex.DecodeString(text)
	for i := 0; i+1 < len(script); i += 2 {
		fmt.Fprintln(&results, perform(w, script[i], int(script[i+1])))
	}
}

func calledByFastPath(w http.ResponseWriter) bool {
	_, hijacks := w.(http.Hijacker)
	return !hijacks
}

// describe returns all fields of r, except the addresses that differ between two servers.
func describe(r *http.Request) string {
	ctx := r.Context()
	_, hasServer := ctx.Value(http.ServerContextKey).(*http.Server)
	_, hasLocal := ctx.Value(http.LocalAddrContextKey).(*net.TCPAddr)
	host, _, _ := net.SplitHostPort(r.RemoteAddr)

	return fmt.Sprintf("%#v", []any{r.Method, *r.URL, r.Proto, r.ProtoMajor, r.ProtoMinor, r.Header,
		r.Body == http.NoBody, r.GetBody == nil, r.ContentLength, r.TransferEncoding, r.Close, r.Host, r.Form,
		r.PostForm, r.Trailer, host, r.RequestURI, r.TLS != nil && r.TLS.HandshakeComplete, r.Pattern,
		hasServer, hasLocal, ctx.Value(testKey{})})
}

// perform makes one call on w and returns its result.
func perform(w http.ResponseWriter, step byte, choice int) string {
	size, field := scriptSizes[choice%len(scriptSizes)], scriptFields[choice%len(scriptFields)]
	body := func() string { return strings.Repeat("<html>text\n", size/11+1)[:size] }
	control := http.NewResponseController(w)

	switch step % 16 {
	case 0, 1, 2, 3:
		w.Header()[field[0]] = append(w.Header()[field[0]], field[1])
	case 4:
		w.Header()[field[0]] = nil
	case 5:
		if values := w.Header()[field[0]]; len(values) > 0 {
			values[0] = "changed in place"
		}
	case 6:
		w.Header().Set("Content-Length", strconv.Itoa(size))
		return fmt.Sprint(w.Write([]byte(body())))
	case 7, 8:
		w.WriteHeader(scriptStatuses[choice%len(scriptStatuses)])
	case 9, 10:
		return fmt.Sprint(w.Write([]byte(body())))
	case 11:
		return fmt.Sprint(io.WriteString(w, body()))
	case 12:
		return fmt.Sprint(io.Copy(w, struct{ io.Reader }{strings.NewReader(body())}))
	case 13:
		return fmt.Sprint(control.Flush())
	case 14:
		later := time.Now().Add(time.Minute)
		return fmt.Sprint(control.EnableFullDuplex(), control.SetReadDeadline(later), control.SetWriteDeadline(later))
	case 15:
		return interrupt(w, choice)
	}
	return ""
}

func interrupt(w http.ResponseWriter, choice int) string {
	switch choice % 16 {
	case 0: // rare, because net/http then waits half a second before it closes the connection
		w.Header().Set("Connection", "close") // otherwise its place in the head depends on the series of Go
		respond.CloseAfter(w)
	case 1, 2, 3:
		panic(http.ErrAbortHandler)
	case 4, 5:
		panic("a fault")
	}
	clear(w.Header())
	return ""
}

// scriptedPair serves scripts with and without the fast path, which has no aliases.
type scriptedPair struct {
	pair
	inFastPath, inPlain *scripted
}

func newScriptedPair(t testing.TB) scriptedPair {
	start := func(withFastPath bool, handler *scripted) *server {
		return serve(t, withFastPath, func(srv *http.Server, c *Config) {
			srv.Handler, c.Table, c.CallHandler = handler, nil, true
			srv.BaseContext = func(net.Listener) context.Context {
				return context.WithValue(context.Background(), testKey{}, "base")
			}
			srv.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
				return context.WithValue(ctx, testKey{}, fmt.Sprint(ctx.Value(testKey{}), " and connection"))
			}
		})
	}

	p := scriptedPair{inFastPath: new(scripted), inPlain: new(scripted)}
	p.pair = pair{start(true, p.inFastPath), start(false, p.inPlain)}
	return p
}

// compareScript compares the responses to a script and the results of its calls. It then does so with a request behind
// it, which shows whether the connection stays open.
func (p scriptedPair) compareScript(t testing.TB, variant byte, script []byte) {
	t.Helper()
	request := get("/run/" + hex.EncodeToString(script))
	switch variant % 5 {
	case 3:
		request = "HEAD" + strings.TrimPrefix(request, "GET")
	case 4:
		request = get("/run/"+hex.EncodeToString(script), "Connection: close")
	}

	before := p.inFastPath.byFastPath.Load()
	p.compare(t, request)
	if p.inFastPath.byFastPath.Load() == before {
		t.Fatalf("the fast path did not call the handler for %q", request)
	}
	if got, want := *p.inFastPath.results.Load(), *p.inPlain.results.Load(); got != want {
		t.Errorf("%q: the calls returned\n%s\nin net/http\n%s", request, got, want)
	}

	p.compare(t, request+get("/next"))
}

func TestScripts(t *testing.T) {
	p := newScriptedPair(t)
	n := 600
	if testing.Short() {
		n = 200
	}

	for i := 0; i < n && !t.Failed(); i++ {
		r := rand.New(rand.NewPCG(5, uint64(i)))
		script := make([]byte, 2*r.IntN(9))
		for k := range script {
			script[k] = byte(r.Uint32())
		}
		p.compareScript(t, byte(i), script)
	}
}

// The handler sees the same request, whoever parses it.
func TestRequestsOfCalls(t *testing.T) {
	p := newScriptedPair(t)
	for _, s := range streams() {
		p.compare(t, s)
	}

	for b := range byte(0x81) {
		if testing.Short() && p.fastPath.secure {
			break // cleartext has the same parser
		}

		c := string([]byte{b})
		for _, request := range []string{get("/a" + c + "b"), get("/a?b" + c), get("/a", "A"+c+"b: c"),
			get("/a", "A: b"+c), "GET /a HTTP/1.1\r\nHost: a" + c + "\r\n\r\n"} {
			p.compare(t, request)
		}
	}

	for _, request := range plainRequests() {
		before := p.inFastPath.byFastPath.Load()
		p.compare(t, request)
		if p.inFastPath.byFastPath.Load() == before {
			t.Errorf("the fast path did not call the handler for %q", request)
		}
	}
}

// plainRequests returns requests that can have no alias or need care, but do not need net/http.
func plainRequests() []string {
	return []string{
		head583, get("/a?"), get("/a??"), get("//a/../b#c"), get("/a%2Fb%20?x=%zz"), get("/é"), get("/[a]*'\""),
		get("/a", "Authorization: x", "Mirror-Hop: y"), get("/a", "Pragma: no-cache"), get("/a", "Pragma: x"),
		get("/a", "Pragma: no-cache", "Cache-Control:"), get("/a", "Connection: CLOSE"),
		get("/a", "Connection: keep-alive", "Connection: close"), get("/a", "A: 1", "B: 2", "a: 3", "A:", "B: 4"),
		get("/a", "x_y.z:\t é \t", "USER-AGENT:a:b"), "HEAD /a HTTP/1.1\r\nhost:[::1]:80 \r\n\r\n",
	}
}

// FuzzCall compares the fast path with net/http on a handler's script, and on a stream of requests.
func FuzzCall(f *testing.F) {
	for i, request := range plainRequests() {
		f.Add(byte(i), []byte{0, byte(3 * i), 7, byte(i), byte(i), byte(i + 1), 9, byte(i)}, request)
	}

	p := newScriptedPair(f)
	f.Fuzz(func(t *testing.T, variant byte, script []byte, stream string) {
		if len(script) > 64 || len(stream) > 1<<14 {
			return
		}
		p.compareScript(t, variant, script)
		p.compare(t, stream)
	})
}

package h2_test

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"maps"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"mirrornet/pkg/test/kit/selfsigned"
	"mirrornet/pkg/test/kit/testconn"
	"mirrornet/pkg/transport/fastpath"
	"mirrornet/pkg/transport/fastpath/h2"
	"mirrornet/pkg/transport/sockets"
)

// wholeServer joins the fast path, the layer and package sockets as an edge does. Its tests hold with every Go, with
// and without the fast path.
//
// It has an alias for /hit in HTTP/2. /slow waits for release. Every response is "hello".
type wholeServer struct {
	http        *http.Server
	fastPath    *fastpath.Listener
	connections sockets.Connections
	trust       *tls.Config

	hits    atomic.Int64
	entered chan *http.Request // receives each request for /slow
	release chan struct{}
}

func startWholeServer(t *testing.T, setup func(*http.Server)) *wholeServer {
	s := &wholeServer{entered: make(chan *http.Request, 1), release: make(chan struct{})}

	s.http = &http.Server{Handler: s, TLSConfig: s.newCertificate(t), MaxHeaderBytes: 64 << 10,
		ErrorLog: log.New(io.Discard, "", 0)}
	if setup != nil {
		setup(s.http)
	}
	s.connections.Track(s.http)

	socket, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)

	s.fastPath, err = fastpath.WrapTLS(socket, s.http, fastpath.Config{Table: helloTable(), CallHandler: true,
		Hit: func(fastpath.Hit) { s.hits.Add(1) }})
	must(t, err)

	layer, err := h2.New(s.http, s.fastPath)
	must(t, err)
	s.connections.TrackHTTP2(s.http, layer.Wrap)

	go s.http.Serve(s.fastPath)
	t.Cleanup(func() { s.http.Close() })
	return s
}

func (s *wholeServer) newCertificate(t *testing.T) *tls.Config {
	file := filepath.Join(t.TempDir(), "certificate.pem")
	must(t, selfsigned.Write(file))

	pair, err := tls.LoadX509KeyPair(file, file)
	must(t, err)
	roots, err := selfsigned.Roots(file)
	must(t, err)

	s.trust = &tls.Config{RootCAs: roots, ServerName: "localhost"}
	return &tls.Config{Certificates: []tls.Certificate{pair}}
}

func helloTable() *fastpath.Table {
	key, _ := fastpath.AppendForwardedKey(nil, secureRequest(http.MethodGet, "/hit"), nil, false)
	head := [3][]byte{[]byte("HTTP/1.1 200 OK\r\nContent-Length: 5\r\nAge: "), []byte("\r\nCache-Status: ttl="),
		[]byte("\r\n\r\n")}

	table := fastpath.NewTable(1 << 20)
	table.Put(&fastpath.Alias{Key: key, Head: head, Body: []byte("hello"), Status: http.StatusOK,
		At: time.Now(), Until: time.Now().Add(time.Hour), TTL: time.Hour})
	return table
}

func (s *wholeServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/slow" {
		s.entered <- r
		<-s.release
	}
	io.WriteString(w, "hello")
}

// get sends a request on a new connection, in HTTP/1.1 or HTTP/2.
func (s *wholeServer) get(major int, path string, header http.Header) error {
	transport := &http.Transport{TLSClientConfig: s.trust.Clone(), ForceAttemptHTTP2: major == 2,
		DisableCompression: true}
	defer transport.CloseIdleConnections()

	request, _ := http.NewRequest(http.MethodGet, "https://"+s.fastPath.Addr().String()+path, nil)
	request.Host = host
	maps.Copy(request.Header, header)

	response, err := (&http.Client{Transport: transport, Timeout: time.Minute}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil || response.ProtoMajor != major || string(body) != "hello" {
		return fmt.Errorf("GET %s: %s %s, body %q, error %v", path, response.Proto, response.Status, body, err)
	}
	return nil
}

// dialFrames returns an HTTP/2 connection on which the server has sent its settings.
func (s *wholeServer) dialFrames(t *testing.T) *http2.Framer {
	socket, err := net.Dial("tcp", s.fastPath.Addr().String())
	must(t, err)
	t.Cleanup(func() { socket.Close() })

	config := s.trust.Clone()
	config.NextProtos = []string{http2.NextProtoTLS}
	c := tls.Client(testconn.New(socket, time.Minute), config)

	_, err = io.WriteString(c, http2.ClientPreface)
	must(t, err)

	frames := http2.NewFramer(c, c)
	must(t, frames.WriteSettings())
	nextFrame[*http2.SettingsFrame](t, frames)
	return frames
}

// nextFrame skips frames of other types.
func nextFrame[F http2.Frame](t *testing.T, frames *http2.Framer) F {
	t.Helper()

	for {
		frame, err := frames.ReadFrame()
		must(t, err)
		if wanted, ok := frame.(F); ok {
			return wanted
		}
	}
}

// sendRoot sends GET / with the fields 2, 7 and 4 of HPACK's static table.
func sendRoot(t *testing.T, frames *http2.Framer, stream uint32) {
	block := []byte{0x82, 0x87, 0x84}
	must(t, frames.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: block, EndStream: true,
		EndHeaders: true}))
}

func TestEveryNewConnectionIsAnswered(t *testing.T) {
	const connections = 40
	s := startWholeServer(t, nil)

	for _, major := range []int{1, 2} {
		for range connections {
			must(t, s.get(major, "/hit", nil))
			must(t, s.get(major, "/miss", nil))
		}
	}

	wantHits := int64(0)
	if fastpath.Available() {
		wantHits = connections
	}
	must(t, s.http.Shutdown(t.Context())) // a hit is counted after its response
	equal(t, "responses of the fast path in HTTP/2", s.hits.Load(), wantHits)
}

func TestOnlyTheSizeOfHeadersIsLimited(t *testing.T) {
	s := startWholeServer(t, nil)

	for _, major := range []int{1, 2} {
		must(t, s.get(major, "/miss", http.Header{"X-Many": slices.Repeat([]string{"value"}, 1000)}))

		if s.get(major, "/miss", http.Header{"X-Long": {strings.Repeat("v", 100<<10)}}) == nil {
			t.Errorf("HTTP/%d accepts a head beyond MaxHeaderBytes", major)
		}
	}
}

func TestDrainServesRequestThatCrossesItsNotice(t *testing.T) {
	s := startWholeServer(t, nil)
	frames := s.dialFrames(t)

	sendRoot(t, frames, 1)
	nextFrame[*http2.DataFrame](t, frames)

	go s.connections.Drain(t.Context(), time.Hour)
	notice := nextFrame[*http2.GoAwayFrame](t, frames)
	equal(t, "last stream of the notice", notice.LastStreamID, 1<<31-1)

	sendRoot(t, frames, 3)
	response := nextFrame[*http2.DataFrame](t, frames)
	equal(t, "stream of the response", response.StreamID, 3)
	equal(t, "body", string(response.Data()), "hello")
}

func TestShutdownFinishesRequestsAndEndsIdleConnections(t *testing.T) {
	s := startWholeServer(t, nil)

	idle := s.dialFrames(t)
	sendRoot(t, idle, 1)
	nextFrame[*http2.DataFrame](t, idle)

	answered := make(chan error)
	go func() { answered <- s.get(2, "/slow", nil) }()
	<-s.entered

	ended := make(chan error)
	go func() { ended <- s.http.Shutdown(t.Context()) }()
	equal(t, "code of GOAWAY", nextFrame[*http2.GoAwayFrame](t, idle).ErrCode, http2.ErrCodeNo)

	close(s.release)
	must(t, <-answered)
	must(t, <-ended)
}

func TestIdleTimeoutEndsHTTP2Connection(t *testing.T) {
	s := startWholeServer(t, func(server *http.Server) { server.IdleTimeout = time.Millisecond })

	equal(t, "code of GOAWAY", nextFrame[*http2.GoAwayFrame](t, s.dialFrames(t)).ErrCode, http2.ErrCodeNo)
}

// The watcher of stalled clients and the limit on connections depend on these hooks.
func TestHooksSeeOneConnectionForHTTP2(t *testing.T) {
	type connKey struct{}

	var mu sync.Mutex
	states := map[net.Conn][]http.ConnState{}
	closed := make(chan struct{})

	s := startWholeServer(t, func(server *http.Server) {
		server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, c)
		}
		server.ConnState = func(c net.Conn, state http.ConnState) {
			mu.Lock()
			defer mu.Unlock()

			states[c] = append(states[c], state)
			if _, secure := c.(*tls.Conn); secure && state == http.StateClosed {
				close(closed)
			}
		}
	})

	close(s.release)
	must(t, s.get(2, "/slow", nil))

	request := <-s.entered
	c, isTLS := request.Context().Value(connKey{}).(*tls.Conn)
	equal(t, "the request's context has the *tls.Conn", isTLS, true)
	equal(t, "the request has a TLS state", request.TLS != nil, true)

	s.http.Close()
	<-closed

	mu.Lock()
	defer mu.Unlock()
	equal(t, "states", fmt.Sprint(states[c]), "[new active idle active idle closed]")
}

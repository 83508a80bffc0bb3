package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/transport/fastpath"
)

// narrowClient reaches a node by one protocol. It takes only a few kilobytes without reading.
type narrowClient struct {
	base      string
	transport http.RoundTripper
}

// narrowClients returns a client for each protocol. window is that of an HTTP/2 or HTTP/3 stream.
func narrowClients(t *testing.T, n *testNode, trust *tls.Config, window int) map[string]narrowClient {
	dialer := net.Dialer{Control: func(_, _ string, socket syscall.RawConn) error {
		return socket.Control(func(fd uintptr) {
			syscall.SetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_RCVBUF, 16<<10)
			syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, syscall.TCP_MAXSEG, 1400)
		})
	}}
	tcp := func(http2 bool) *http.Transport {
		transport := &http.Transport{DialContext: dialer.DialContext, TLSClientConfig: trust.Clone(),
			ForceAttemptHTTP2: http2, DisableCompression: true, HTTP2: &http.HTTP2Config{MaxReceiveBufferPerStream: window}}
		t.Cleanup(transport.CloseIdleConnections)
		return transport
	}

	udp := http3Transport(t, trust)
	udp.DisableCompression = true
	udp.QUICConfig.InitialStreamReceiveWindow, udp.QUICConfig.MaxStreamReceiveWindow = uint64(window), uint64(window)

	return map[string]narrowClient{
		"cleartext": {"http://" + n.config.HTTP, tcp(false)},
		"TLS":       {"https://" + n.config.HTTPS, tcp(false)},
		"HTTP2":     {"https://" + n.config.HTTPS, tcp(true)},
		"HTTP3":     {"https://" + n.config.HTTPS, udp},
	}
}

func (c narrowClient) open(t *testing.T, method, path string) *http.Response {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), stepLimit)
	t.Cleanup(cancel)

	r, _ := http.NewRequestWithContext(ctx, method, c.base+path, nil)
	resp, err := c.transport.RoundTrip(r)
	must(t, err)
	t.Cleanup(func() { resp.Body.Close() })
	return resp
}

// openOnFastPath repeats a request until the fast path serves it, if this Go has one.
func (c narrowClient) openOnFastPath(t *testing.T, path string) *http.Response {
	t.Helper()
	if !fastpath.Available() {
		return c.open(t, "GET", path)
	}

	for range 100 {
		resp := c.open(t, "GET", path)
		if strings.HasSuffix(resp.Header.Get("Server-Timing"), "lane") {
			return resp
		}
		io.Copy(io.Discard, resp.Body)
	}
	t.Fatal("the fast path does not serve", path)
	return nil
}

func metricOf(t *testing.T, admin, name string) float64 {
	t.Helper()
	_, text := getVia(t, oneShot.Transport, "http://"+admin+"/metrics")
	found := regexp.MustCompile(`(?m)^` + name + `\S* (\S+)`).FindStringSubmatch(text)
	if found == nil {
		t.Fatal("no metric", name)
	}

	value, _ := strconv.ParseFloat(found[1], 64)
	return value
}

// On every protocol and path, a paused client is dropped. A slow client and an idle event stream stay.
func TestSendTimeout(t *testing.T) {
	parallelWithoutDetector(t)
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports the progress of a connection")
	}
	const timeout, rate = 10 * time.Second, 20_000 // the slow clients outlast a pause of the machine

	long := make([]byte, 2<<20)
	rand.NewChaCha8([32]byte{}).Read(long)
	dropped := make(chan struct{})
	allDropped := sync.OnceFunc(func() { close(dropped) })
	defer allDropped()

	c, trust := httpsConfig(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=600")
		w.Header().Set("Content-Type", "image/png")
		switch r.URL.Path {
		case "/events":
			w.Header().Set("Content-Type", "text/event-stream")
			w.(http.Flusher).Flush()
			<-dropped
			io.WriteString(w, "data: 1\n")
		case "/short":
			w.Write(long[:2000])
		default:
			w.Header().Set("Content-Length", strconv.Itoa(len(long)))
			w.Write(long)
		}
	})
	c.Timeouts.Send, c.Memory = timeout, 256<<20
	n := start(t, c)

	var staying sync.WaitGroup
	readSlowly := func(name string, resp *http.Response, want []byte) {
		staying.Go(func() {
			var got bytes.Buffer
			tick := time.NewTicker(time.Second / 10)
			defer tick.Stop()

			for slow := true; slow; {
				select {
				case <-tick.C:
					io.CopyN(&got, resp.Body, rate/10)
				case <-dropped:
					slow = false
				}
			}
			if _, err := io.Copy(&got, resp.Body); err != nil || !bytes.Equal(got.Bytes(), want) {
				t.Errorf("%s: a client that reads got %d bytes, %v", name, got.Len(), err)
			}
		})
	}

	paused := map[string]*http.Response{}
	for name, client := range narrowClients(t, n, trust, 32<<10) {
		readSlowly(name+" events", client.open(t, "GET", "/events"), []byte("data: 1\n"))
		readSlowly(name, client.open(t, "GET", "/slow/"+name), long)
		paused[name+" miss"] = client.open(t, "GET", "/paused/"+name)
		paused[name+" passed"] = client.open(t, "PUT", "/passed")

		if !strings.HasPrefix(name, "HTTP") {
			readSlowly(name+" fast path", client.openOnFastPath(t, "/popular"), long)
			paused[name+" fast path"] = client.openOnFastPath(t, "/popular")
		}
	}

	// The server sends a short response after its handler has returned.
	tiny := narrowClients(t, n, trust, 1000)
	paused["HTTP2 short"] = tiny["HTTP2"].open(t, "GET", "/short")

	waitUntilTrue(t, "all paused clients are dropped", func() bool {
		return int(metricOf(t, c.Admin, "mirrornet_stalled_clients_total")) >= len(paused)
	})
	allDropped()

	for name, resp := range paused {
		if n, err := io.Copy(io.Discard, resp.Body); err == nil {
			t.Errorf("%s: the paused client was not dropped, and got %d bytes", name, n)
		}
	}
	staying.Wait()
}

// HTTP/2 and HTTP/3 clients get the trailers of the response that was fetched for them, even without "TE: trailers".
func TestResponseTrailers(t *testing.T) {
	parallelWithoutDetector(t)
	c, trust := httpsConfig(t, func(w http.ResponseWriter, r *http.Request) {
		length, _ := strconv.ParseInt(r.URL.Query().Get("length"), 10, 64)
		w.Header().Set("Cache-Control", "max-age=600")
		w.Header().Set("Trailer", "Sum")
		io.CopyN(w, zeros{}, length)
		w.Header().Set("Sum", "7")
	})
	clients := narrowClients(t, start(t, c), trust, 1<<20)

	for _, name := range []string{"HTTP2", "HTTP3"} {
		for _, method := range []string{"GET", "PUT"} {
			for _, length := range []int64{10, 100_000, 1100_000} {
				resp := clients[name].open(t, method, "/"+name+"?length="+strconv.FormatInt(length, 10))

				n, err := io.Copy(io.Discard, resp.Body)
				if err != nil || n != length || resp.Trailer.Get("Sum") != "7" {
					t.Errorf("%s %s: %d of %d bytes, trailer %v, %v", name, method, n, length, resp.Trailer, err)
				}
			}
		}
	}
}

package eventstream

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/simnet"
)

// A slow watcher skips to the newest frame. A watcher that never reads is disconnected.
func TestSlowWatcher(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNetwork()
		h, stop := running(t, n, func(c *Config) { c.FiguresEvery = time.Hour })
		defer stop()
		wait := make(chan struct{})
		slow, quick, stuck := watch(t, h.Events(), wait), watch(t, h.Events(), nil), watch(t, h.Events(), make(chan struct{}))
		for i := range 3 {
			n.set(func(r *status.Report) { r.Nodes[0].Revision = fmt.Sprint("r", i+2) })
			synctest.Sleep(time.Second)
		}
		close(wait)
		synctest.Wait()
		if quick.count() != 4 || slow.count() != 2 || slow.last().Nodes[0].Revision != "r4" {
			t.Errorf("%d and %d reports, the last with %s", quick.count(), slow.count(), slow.last().Nodes[0].Revision)
		}
		synctest.Sleep(writeTimeout)
		<-stuck.done
		if stuck.count() != 0 {
			t.Error("the blocked watcher received a report")
		}
		quick.stop()
		slow.stop()
		<-quick.done
		<-slow.done
		if left := h.public.watchers.Load(); left != 0 {
			t.Errorf("%d watchers are counted after all are gone", left)
		}
	})
}

func TestTooManyWatchers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, stop := running(t, newNetwork(), func(c *Config) { c.Watchers = 2 })
		defer stop()
		one, two := watch(t, h.Events(), nil), watch(t, h.Events(), nil)
		synctest.Wait()
		three := watch(t, h.Events(), nil)
		<-three.done
		if three.code != 503 || three.header.Get("Retry-After") != "5" || !strings.Contains(three.body(), `{"error":`) {
			t.Errorf("%d %v %s", three.code, three.header, three.body())
		}
		operator := watch(t, h.OperatorEvents(), nil) // operators have a separate limit
		synctest.Wait()
		if operator.count() != 1 {
			t.Error("the operator was rejected")
		}
		one.stop()
		<-one.done
		four := watch(t, h.Events(), nil)
		synctest.Wait()
		if four.code != 200 {
			t.Errorf("got %d after a watcher left", four.code)
		}
		for _, c := range []*client{two, four, operator} {
			c.stop()
			<-c.done
		}
		for method, want := range map[string]int{"HEAD": 200, "POST": 405, "OPTIONS": 405} {
			w := httptest.NewRecorder()
			h.Events().ServeHTTP(w, httptest.NewRequest(method, "/-/events", strings.NewReader("x")))
			if w.Code != want || want == 405 && w.Header().Get("Allow") != "GET, HEAD" ||
				want == 200 && (w.Body.Len() > 0 || w.Header().Get("Content-Type") != "text/event-stream") {
				t.Errorf("%s: %d %v %s", method, w.Code, w.Header(), w.Body)
			}
		}
	})
}

// One client cannot take all slots.
func TestPerClientLimit(t *testing.T) {
	for name, tc := range map[string]struct {
		clients []string
		want    int // accepted streams, of 8 slots
	}{
		"one address":     {[]string{"192.0.2.1"}, 2},
		"one network":     {[]string{"2001:db8::1", "2001:db8::2", "2001:db8::3"}, 2},
		"three addresses": {[]string{"192.0.2.1", "192.0.2.2", "2001:db8::1"}, 6},
		"unknown":         {[]string{""}, 8},
	} {
		synctest.Test(t, func(t *testing.T) {
			h, stop := running(t, newNetwork(), func(c *Config) {
				c.Watchers = 8
				c.Client = func(r *http.Request) netip.Addr {
					a, _ := netip.ParseAddr(r.Header.Get("From"))
					return a
				}
			})
			defer stop()
			for range 2 { // the second round needs the released slots
				var all []*client
				for i := range 12 {
					all = append(all, watch(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
						r.Header.Set("From", tc.clients[i%len(tc.clients)])
						h.Events().ServeHTTP(w, r)
					}), nil))
					synctest.Wait()
				}
				if got := h.public.watchers.Load(); got != int64(tc.want) {
					t.Errorf("%s: %d watch, want %d", name, got, tc.want)
				}
				for _, c := range all {
					c.stop()
					<-c.done
				}
				if len(h.public.clients) != 0 {
					t.Errorf("%s: %v are counted after all are gone", name, h.public.clients)
				}
			}
		})
	}
}

// Open streams over HTTP/1.0, HTTP/1.1 and HTTP/2 do not delay shutdown.
func TestOverHTTP(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		h := New(newNetwork().config())
		ctx, end := context.WithCancel(t.Context())
		ran := make(chan error, 1)
		go func() { ran <- h.Run(ctx) }()

		host := n.Host("127.0.0.1") // in httptest's certificate
		s := &httptest.Server{Listener: host.Listen(443), EnableHTTP2: true, Config: &http.Server{Handler: h.Events()}}
		s.StartTLS()
		s.Client().Transport.(*http.Transport).DialContext = host.Dial
		plain := host.Serve(h.Events())

		event := func(r *bufio.Reader) {
			t.Helper()
			for _, want := range []string{"event: report\n", "id: ", "data: {", "\n"} {
				line, err := r.ReadString('\n')
				if err != nil || !strings.HasPrefix(line, want) {
					t.Fatalf("%q %v, want %q", line, err, want)
				}
			}
		}
		for h.newest.Load() == nil {
			<-time.After(time.Millisecond)
		}
		var open []*http.Response
		for _, base := range []string{s.URL, plain.URL} {
			resp, err := s.Client().Get(base + "/-/events")
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			event(bufio.NewReader(resp.Body))
			open = append(open, resp)
		}
		if open[0].ProtoMajor != 2 || open[1].ProtoMajor != 1 {
			t.Errorf("%s and %s", open[0].Proto, open[1].Proto)
		}
		old, err := host.Dial(t.Context(), "tcp", "127.0.0.1:80")
		if err != nil {
			t.Fatal(err)
		}
		defer old.Close()
		fmt.Fprint(old, "GET /-/events HTTP/1.0\r\n\r\n")
		r := bufio.NewReader(old)
		resp, err := http.ReadResponse(r, nil)
		if err != nil || resp.StatusCode != 200 || len(resp.TransferEncoding) > 0 {
			t.Fatalf("HTTP/1.0: %v %v", resp, err)
		}
		event(bufio.NewReader(resp.Body))
		begin := time.Now()
		end()
		for _, server := range []*http.Server{s.Config, plain.Server} {
			if err := server.Shutdown(t.Context()); err != nil {
				t.Error(err)
			}
		}
		if took := time.Since(begin); took > 2*time.Second {
			t.Errorf("shutdown took %v", took)
		}
		if err := <-ran; err != nil {
			t.Error(err)
		}
	})
}

package egress

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/util/wake"
)

const (
	siteName = "example.com" // the name in httptest's certificate
	password = "s3cret"
)

var schemes = []string{"http", "https"}

// A scene has an edge, a proxy and a site. By default, the site responds with the name of the host that asks it.
type scene struct {
	*simnet.Network
	transport   *Transport
	site, proxy atomic.Pointer[http.HandlerFunc]
	proxied     atomic.Int64 // requests to the proxy
	log         logtest.Buffer
}

func setProxy(t *testing.T, proxy, exceptions string) {
	for name, value := range map[string]string{"HTTP_PROXY": proxy, "HTTPS_PROXY": proxy, "NO_PROXY": exceptions} {
		t.Setenv(name, value)
		t.Setenv(strings.ToLower(name), value)
	}
}

func play(t *testing.T, name string, test func(*testing.T, *scene)) {
	t.Run(name, func(t *testing.T) {
		setProxy(t, "http://user:"+password+"@proxy:80", "")
		simnet.Run(t, func(t *testing.T, n *simnet.Network) { test(t, newScene(n)) })
	})
}

func newScene(n *simnet.Network) *scene {
	s := &scene{Network: n}
	s.setSite(s.nameSender)
	s.setProxy(s.forward)

	site := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { (*s.site.Load())(w, r) })
	n.Host(siteName).Serve(site)
	secure := &httptest.Server{Listener: n.Host(siteName).Listen(443), Config: &http.Server{Handler: site,
		ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}}
	secure.StartTLS()

	n.Host("proxy").Serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.proxied.Add(1)
		(*s.proxy.Load())(w, r)
	}))

	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		return n.Host("edge").Dial(ctx, network, address)
	}
	base := &http.Transport{DialContext: dial, TLSClientConfig: &tls.Config{RootCAs: x509.NewCertPool()},
		TLSHandshakeTimeout: 3 * time.Second, DisableKeepAlives: true}
	base.TLSClientConfig.RootCAs.AddCert(secure.Certificate())
	Configure(base)

	s.transport = New(base, slog.New(slog.NewTextHandler(&s.log, nil)))
	return s
}

func (s *scene) setSite(h http.HandlerFunc)  { s.site.Store(&h) }
func (s *scene) setProxy(h http.HandlerFunc) { s.proxy.Store(&h) }

func (s *scene) closeDirectWay() { s.Between("edge", siteName).Cut() }

func (s *scene) nameSender(w http.ResponseWriter, r *http.Request) {
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	io.WriteString(w, s.Host(address).Name)
}

// forward is a proxy that works.
func (s *scene) forward(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Proxy-Authorization") == "" {
		w.WriteHeader(http.StatusProxyAuthRequired)
		return
	}

	if r.Method != http.MethodConnect {
		onward := &http.Transport{DialContext: s.Host("proxy").Dial, DisableKeepAlives: true}
		(&httputil.ReverseProxy{Rewrite: func(*httputil.ProxyRequest) {}, Transport: onward,
			ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)}).ServeHTTP(w, r)
		return
	}

	site, err := s.Host("proxy").Dial(r.Context(), "tcp", r.Host)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer site.Close()

	client, _, _ := http.NewResponseController(w).Hijack()
	defer client.Close()
	io.WriteString(client, "HTTP/1.1 200 OK\r\n\r\n")

	go func() {
		io.Copy(site, client)
		site.Close()
	}()
	io.Copy(client, site)
}

func page(status int, header ...string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		if header != nil {
			w.Header().Set(header[0], header[1])
		}
		w.WriteHeader(status)
		io.WriteString(w, "page")
	}
}

func stall(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

// get returns the status and the body, or the error. It waits as long as an edge does.
func (s *scene) get(t *testing.T, scheme string) (got string, took time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+siteName+"/file", nil)
	began := time.Now()

	resp, err := s.transport.RoundTrip(r)
	if err != nil {
		return "error: " + err.Error(), time.Since(began)
	}
	defer resp.Body.Close()

	body, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Errorf("reading the body: %v", err)
	}
	return fmt.Sprint(resp.StatusCode, " ", string(body)), time.Since(began)
}

func (s *scene) want(t *testing.T, scheme, start string, within time.Duration) {
	t.Helper()

	got, took := s.get(t, scheme)
	if !strings.HasPrefix(got, start) || took > within {
		t.Errorf("%s: got %q after %v, want %q within %v", scheme, got, took, start, within)
	}

	synctest.Wait()
	if strings.Contains(got+s.log.String(), password) {
		t.Errorf("%s: the password is in %q or in the log %q", scheme, got, s.log.String())
	}
}

func TestWayToASite(t *testing.T) {
	for _, scheme := range schemes {
		play(t, scheme, func(t *testing.T, s *scene) {
			s.want(t, scheme, "200 proxy", 0)

			setProxy(t, "http://proxy:80", "other.org,"+siteName)
			s.want(t, scheme, "200 edge", 0)

			setProxy(t, "", "")
			s.want(t, scheme, "200 edge", 0)

			if got := s.proxied.Load(); got != 1 {
				t.Errorf("the proxy got %d requests, want 1", got)
			}
		})
	}
}

// A fault is a way in which a proxy fails. The first request may wait that long.
type fault struct {
	begin func(*scene)
	wait  time.Duration
}

func answers(h http.HandlerFunc) fault { return fault{begin: func(s *scene) { s.setProxy(h) }} }

var faults = map[string]fault{
	"refused":        {begin: func(s *scene) { s.Host("proxy").Kill() }},
	"dropped":        {func(s *scene) { s.Host("proxy").Isolate() }, silence},
	"stalled":        {func(s *scene) { s.setProxy(stall) }, silence},
	"closed":         answers(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }),
	"401":            answers(page(401)),
	"403":            answers(page(403)),
	"403 with Via":   answers(page(403, "Via", "1.1 proxy")),
	"407":            answers(page(407)),
	"500":            answers(page(500)),
	"502":            answers(page(502)),
	"503":            answers(page(503)),
	"a login":        answers(page(302, "Location", "http://login.example.org/")),
	"Squid's 404":    answers(page(404, "X-Squid-Error", "ERR_ACCESS_DENIED 0")),
	"a declared 404": answers(page(404, "Proxy-Status", "proxy; error=dns_error")),
	"a declared 200": answers(page(200, "Proxy-Status", "proxy; error=http_request_denied")),
	"a repeated token": answers(func(w http.ResponseWriter, r *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		io.WriteString(conn, "HTTP/1.1 407 "+password+"\r\n\r\n")
		conn.Close()
	}),
}

func TestSiteWorksDirectlyWhenTheProxyFails(t *testing.T) {
	for name, f := range faults {
		play(t, name, func(t *testing.T, s *scene) {
			f.begin(s)

			for _, scheme := range schemes {
				s.want(t, scheme, "200 edge", f.wait)

				// Neither later requests nor the proxy's trials cost a client time.
				for range 3 {
					s.want(t, scheme, "200 edge", 0)
					time.Sleep(retryEvery)
				}
			}

			if warnings := strings.Count(s.log.String(), "WARN"); warnings != len(schemes) {
				t.Errorf("want one warning for each site, got %q", s.log.String())
			}
		})
	}
}

func TestPageOfTheProxyIsNeverAResponse(t *testing.T) {
	for name, f := range faults {
		play(t, name, func(t *testing.T, s *scene) {
			f.begin(s)
			s.closeDirectWay()

			s.want(t, "http", "error: the proxy in HTTP_PROXY", 30*time.Second)
			s.want(t, "https", "error: the proxy in HTTPS_PROXY", 30*time.Second)
		})
	}
}

func TestLogTellsWhyTheProxyFails(t *testing.T) {
	play(t, "", func(t *testing.T, s *scene) {
		s.setProxy(page(407))
		s.closeDirectWay()

		for range 3 {
			s.want(t, "https", "error", 3*time.Second)
		}
		if got := s.log.String(); strings.Count(got, "answers 407") != 1 {
			t.Errorf("want the proxy's status once, got %q", got)
		}
	})
}

func TestResponsesOfTheSitePass(t *testing.T) {
	play(t, "proxy only", func(t *testing.T, s *scene) {
		s.closeDirectWay()

		for _, status := range []int{206, 304, 404, 410, 412, 416, 429} {
			s.setSite(page(status))
			s.want(t, "http", fmt.Sprint(status), 0)
		}
		for _, to := range []string{"/file/", "https://" + siteName + "/file"} {
			s.setSite(page(301, "Location", to))
			s.want(t, "http", "301", 0)
		}
		for _, status := range []int{302, 403, 404, 503} {
			s.setSite(page(status, "Location", "https://elsewhere.org/"))
			s.want(t, "https", fmt.Sprint(status), 0)
		}
	})

	play(t, "both ways", func(t *testing.T, s *scene) {
		s.setSite(page(503))
		s.want(t, "http", "503 page", 0)

		s.setSite(s.nameSender)
		s.want(t, "http", "200 proxy", 0)
	})
}

func TestProxyIsUsedAgain(t *testing.T) {
	for _, scheme := range schemes {
		bypass := func(t *testing.T, s *scene) {
			s.setProxy(page(403))
			s.want(t, scheme, "200 edge", 0)
			s.setProxy(s.forward)
		}

		play(t, scheme+" after a trial", func(t *testing.T, s *scene) {
			bypass(t, s)
			s.want(t, scheme, "200 edge", 0)

			// The trial ends before the request that has started it.
			time.Sleep(retryEvery)
			s.Between("edge", siteName).Delay(10 * time.Millisecond)
			s.want(t, scheme, "200 edge", time.Second)
			s.want(t, scheme, "200 proxy", 0)
		})

		play(t, scheme+" when the direct way closes", func(t *testing.T, s *scene) {
			bypass(t, s)

			s.closeDirectWay()
			s.want(t, scheme, "200 proxy", 3*time.Second)
			s.want(t, scheme, "200 proxy", 0)
		})
	}
}

func TestSlowSiteBehindTheProxy(t *testing.T) {
	const delay = 20 * time.Second
	slow := func(s *scene) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			address, _, _ := net.SplitHostPort(r.RemoteAddr)
			if s.Host(address).Name == "edge" {
				panic(http.ErrAbortHandler)
			}

			wake.After(r.Context(), delay)
			s.nameSender(w, r)
		}
	}

	play(t, "no direct way", func(t *testing.T, s *scene) {
		s.setSite(slow(s))
		s.closeDirectWay()
		s.want(t, "https", "200 proxy", delay)
	})

	play(t, "a firewall that resets", func(t *testing.T, s *scene) {
		s.setSite(slow(s))
		s.want(t, "https", "200 proxy", silence+delay)
	})
}

func TestSlowSiteIsNotBlamedOnTheProxy(t *testing.T) {
	const delay = 1500 * time.Millisecond
	pausing := func(s *scene, w http.ResponseWriter, r *http.Request) {
		wake.After(r.Context(), delay)
		s.nameSender(w, r)
	}

	// directly answers the edge's own requests to the site.
	for name, c := range map[string]struct {
		directly func(*scene, http.ResponseWriter, *http.Request)
		schemes  []string
	}{
		"an open direct way":         {pausing, schemes},
		"a firewall that drops data": {func(_ *scene, w http.ResponseWriter, r *http.Request) { stall(w, r) }, schemes},
		"a firewall's page":          {func(_ *scene, w http.ResponseWriter, r *http.Request) { page(403)(w, r) }, []string{"http"}},
	} {
		play(t, name, func(t *testing.T, s *scene) {
			s.setSite(func(w http.ResponseWriter, r *http.Request) {
				address, _, _ := net.SplitHostPort(r.RemoteAddr)
				if s.Host(address).Name == "edge" {
					c.directly(s, w, r)
					return
				}
				pausing(s, w, r)
			})

			for _, scheme := range slices.Repeat(c.schemes, 2) {
				s.want(t, scheme, "200 proxy", delay)
			}
			if s.log.String() != "" {
				t.Errorf("want an empty log, got %q", s.log.String())
			}
		})
	}

	play(t, "only files are slow", func(t *testing.T, s *scene) {
		s.setSite(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodGet {
				pausing(s, w, r)
			}
		})
		s.want(t, "https", "200", silence+delay)

		s.setSite(s.nameSender)
		s.want(t, "https", "200 proxy", 0)
		if s.log.String() != "" {
			t.Errorf("want an empty log, got %q", s.log.String())
		}
	})

	play(t, "but a proxy that hangs before it is", func(t *testing.T, s *scene) {
		s.setProxy(stall)
		s.setSite(func(w http.ResponseWriter, r *http.Request) { pausing(s, w, r) })

		s.want(t, "http", "200 edge", silence+2*delay)
		s.want(t, "http", "200 edge", delay)

		synctest.Sleep(5 * time.Second)
		if got := s.log.String(); strings.Count(got, "WARN") != 1 {
			t.Errorf("want one warning, got %q", got)
		}
	})

	play(t, "also if the first client gives up", func(t *testing.T, s *scene) {
		s.setProxy(stall)
		s.setSite(func(w http.ResponseWriter, r *http.Request) {
			wake.After(r.Context(), 20*time.Second)
			s.nameSender(w, r)
		})

		s.get(t, "https")
		s.want(t, "https", "200 edge", 20*time.Second)
	})
}

func TestCrowdBehindTheProxy(t *testing.T) {
	const crowd = 20
	run := func(t *testing.T, s *scene, want string) (peak int) {
		var mu sync.Mutex
		running := 0
		count := func(change int) {
			mu.Lock()
			defer mu.Unlock()
			running += change
			peak = max(peak, running)
		}

		s.setSite(func(w http.ResponseWriter, r *http.Request) {
			time.Sleep(time.Millisecond) // the handler of a cancelled request returns first
			count(1)
			defer count(-1)

			wake.After(r.Context(), 3*time.Second)
			s.nameSender(w, r)
		})

		var all sync.WaitGroup
		for range crowd {
			all.Go(func() {
				if got, took := s.get(t, "http"); got != want || took > 15*time.Second {
					t.Errorf("got %q after %v, want %q", got, took, want)
				}
			})
		}
		all.Wait()
		time.Sleep(time.Minute)
		count(0)
		return peak
	}

	play(t, "that works", func(t *testing.T, s *scene) {
		if peak := run(t, s, "200 proxy"); peak > crowd+1 {
			t.Errorf("the site had %d requests at once, want at most %d", peak, crowd+1)
		}
	})
	play(t, "that hangs", func(t *testing.T, s *scene) {
		s.setProxy(stall)
		run(t, s, "200 edge")
	})
}

func TestOutageShowsSoonBesideAStalledProxy(t *testing.T) {
	play(t, "", func(t *testing.T, s *scene) {
		s.setProxy(stall)
		s.want(t, "https", "200 edge", silence)

		s.Host(siteName).Kill()
		s.want(t, "https", "error: without the proxy", silence)
	})
}

func TestCacheOfTheProxyIsNotUsed(t *testing.T) {
	play(t, "", func(t *testing.T, s *scene) {
		s.setSite(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Header.Get("Cache-Control")+".") })

		s.want(t, "http", "200 no-cache.", 0)
		s.want(t, "https", "200 .", 0)
	})
}

func TestPasswordWithSigns(t *testing.T) {
	for _, proxy := range []string{
		"http://user:" + password + "/x@proxy", "http://user:" + password + "#x@proxy",
		"http://" + password + ":12?x@proxy", password + ":12/x@proxy:80",
	} {
		play(t, "", func(t *testing.T, s *scene) {
			setProxy(t, proxy, "")
			s.want(t, "http", "200 edge", 0)

			s.closeDirectWay()
			s.want(t, "https", "error: the proxy in HTTPS_PROXY: "+errInvalid.Error(), 3*time.Second)
		})
	}
}

func TestOtherHostHeaderNeedsATunnel(t *testing.T) {
	for _, test := range []struct {
		proxy, scheme, host string
		want                bool
	}{
		{"http://proxy", "http", "", true},
		{"http://proxy", "http", "192.0.2.1", true},
		{"http://proxy", "http", siteName, false},
		{"http://proxy", "https", siteName, true},
		{"socks5://proxy", "http", siteName, true},
	} {
		setProxy(t, test.proxy, "")
		if got := Applies(&url.URL{Scheme: test.scheme, Host: "192.0.2.1"}, test.host); got != test.want {
			t.Errorf("%+v: got %t", test, got)
		}
	}
}

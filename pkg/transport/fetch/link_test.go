package fetch

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/link"
)

const linkTrip = 200 * time.Millisecond

// A greeting is what a server does with a connection that begins with TLS.
type greeting string

const (
	accepts     greeting = "accepts"
	refuses     greeting = "responds with 400"
	readsHead   greeting = "reads up to an empty line" // as Starman does, below Ensembl's server
	closes      greeting = "closes"
	keepsSilent greeting = "hangs"
	isSlow      greeting = "accepts after a long time"
)

// A linkStage has a client with a Pool, and one server that tells each request whether it was encrypted.
type linkStage struct {
	*Client
	t          *testing.T
	host       *simnet.Host
	source     Source
	keys       atomic.Pointer[HopKeys] // the client's
	serverKeys atomic.Pointer[HopKeys]
	greeting   atomic.Value
	offers     atomic.Int32
	plain      atomic.Int32                // requests
	lastLink   atomic.Pointer[sniffedConn] // of the latest request
}

func linkKeysOf(letters string) *HopKeys {
	var gossip [][]byte
	for _, letter := range letters {
		gossip = append(gossip, []byte{byte(letter)})
	}
	keys, _ := NewHopKeys(gossip)
	return keys
}

func runLinkStage(t *testing.T, kind Kind, g greeting, test func(*linkStage)) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		s := &linkStage{t: t, host: n.Host("server")}
		s.source = Source{Kind: kind, Name: "server", URL: &url.URL{Scheme: "http", Host: s.host.Addr.String()}}
		s.keys.Store(linkKeysOf("a"))
		s.serverKeys.Store(linkKeysOf("a"))
		s.greeting.Store(g)
		n.Everywhere().Delay(linkTrip / 2)

		s.Client = New(Config{Pool: poolOf(dialerOn(n), nil), HopKeys: s.keys.Load})

		s.listen()
		test(s)
		s.host.Kill()
		time.Sleep(time.Minute) // handshakes outlast their requests
	})
}

func (s *linkStage) listen() {
	server := &http.Server{ErrorLog: log.New(io.Discard, "", 0), IdleTimeout: time.Minute}
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, s, c)
	}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		used := r.Context().Value(s).(*sniffedConn)
		s.lastLink.Store(used)

		if _, isEncrypted := used.Conn.(*tls.Conn); isEncrypted {
			io.WriteString(w, "encrypted")
			return
		}
		s.plain.Add(1)
		io.WriteString(w, "plain")
	})
	go server.Serve(sniffingListener{s.host.Listen(80), s})
}

type sniffingListener struct {
	net.Listener
	stage *linkStage
}

func (l sniffingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &sniffedConn{Conn: c, stage: l.stage}, err
}

type sniffedConn struct {
	net.Conn
	stage *linkStage
	begun bool
}

func (c *sniffedConn) Read(p []byte) (int, error) {
	if c.begun {
		return c.Conn.Read(p)
	}
	c.begun = true

	in := bufio.NewReader(c.Conn)
	c.Conn = peekedConn{c.Conn, in}
	if first, err := in.Peek(1); err != nil || first[0] != 0x16 {
		return c.Conn.Read(p)
	}

	c.stage.offers.Add(1)
	switch c.stage.greeting.Load() {
	case isSlow:
		time.Sleep(4 * ConnectTimeout)
		fallthrough
	case accepts:
		c.Conn = tls.Server(c.Conn, link.Server(func() *link.Keys { return c.stage.serverKeys.Load().Link() }))
	case readsHead:
		for line := ""; line != "\r\n"; {
			var err error
			if line, err = in.ReadString('\n'); err != nil {
				return 0, err
			}
		}
		return copy(p, "junk\r\n\r\n"), nil
	case keepsSilent:
		io.Copy(io.Discard, in)
		return 0, io.EOF
	case closes:
		return 0, io.EOF
	}
	return c.Conn.Read(p)
}

type peekedConn struct {
	net.Conn
	in io.Reader
}

func (c peekedConn) Read(p []byte) (int, error) { return c.in.Read(p) }

// post sends a request that cannot be repeated, and returns the body of its response.
func (s *linkStage) post() (string, error) {
	answer, err := s.Do(s.t.Context(), []Source{s.source},
		Request{Method: http.MethodPost, Target: "/", Body: io.MultiReader(strings.NewReader("secret")), ContentLength: -1})
	if err != nil {
		return "", err
	}
	defer answer.Response.Body.Close()

	body, err := io.ReadAll(answer.Response.Body)
	return string(body), err
}

func (s *linkStage) want(text string) {
	s.t.Helper()
	if got, err := s.post(); got != text {
		s.t.Errorf("got %q, %v; want %q", got, err, text)
	}
}

func TestNodeWithoutALinkGetsNothing(t *testing.T) {
	for _, g := range []greeting{refuses, readsHead, closes, keepsSilent, accepts} {
		runLinkStage(t, Region, g, func(s *linkStage) {
			s.serverKeys.Store(linkKeysOf("b"))

			// The caller may still send the request elsewhere, and its client is not told of an invalid response.
			_, err := s.post()
			if failure, ok := errors.AsType[*Error](err); !ok || !failure.Unsent || failure.Unusable {
				t.Errorf("it %s: got %#v", g, err)
			}

			ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
			defer cancel()
			purge, _ := http.NewRequestWithContext(ctx, http.MethodPost, s.source.URL.String(), nil)
			if _, err := s.ToNodes().RoundTrip(purge); err == nil || s.plain.Load() > 0 {
				t.Errorf("it %s: got %v after %d plain requests", g, err, s.plain.Load())
			}

			s.greeting.Store(accepts)
			s.serverKeys.Store(linkKeysOf("a"))
			s.want("encrypted")
		})
	}
}

func TestNodesWithoutAKeyNeedNoLink(t *testing.T) {
	runLinkStage(t, Sibling, refuses, func(s *linkStage) {
		s.keys.Store(linkKeysOf(""))
		s.want("plain")
	})
}

func TestKeysChangeDuringAHandshake(t *testing.T) {
	// The server has shown its key after one and a half round trips, and the client sees it after two.
	for name, c := range map[string]struct{ before, shown, after string }{
		"a key is retired": {"ba", "ab", "b"},
		"a key is added":   {"a", "ba", "ab"},
	} {
		t.Run(name, func(t *testing.T) {
			runLinkStage(t, Parent, accepts, func(s *linkStage) {
				s.keys.Store(linkKeysOf(c.before))
				s.serverKeys.Store(linkKeysOf(c.shown))
				time.AfterFunc(linkTrip*7/4, func() { s.keys.Store(linkKeysOf(c.after)) })
				s.want("encrypted")
			})
		})
	}
}

func TestLinkEndsWithItsKey(t *testing.T) {
	runLinkStage(t, Parent, accepts, func(s *linkStage) {
		s.want("encrypted")

		s.keys.Store(linkKeysOf("b"))
		if _, err := s.post(); !errors.Is(err, link.ErrOtherKey) {
			t.Errorf("got %v from a node with the old key", err)
		}
	})
}

func TestForeignOriginGetsPlainRequests(t *testing.T) {
	for g, wantOffers := range map[greeting]int32{refuses: 1, readsHead: 1, closes: 2, keepsSilent: 2} {
		runLinkStage(t, Origin, g, func(s *linkStage) {
			began := time.Now()
			s.want("plain")
			if took := time.Since(began); took > 2*ConnectTimeout {
				t.Errorf("it %s: the first request takes %s", g, took)
			}

			// An idle edge leaves the server alone.
			time.Sleep(time.Hour)
			s.KeepLinks(s.t.Context(), s.source, 8)

			if got := s.offers.Load(); got != wantOffers || !s.HasDeclinedLink(s.source) {
				t.Errorf("it %s: it has got %d handshakes, want %d and a known refusal", g, got, wantOffers)
			}
		})
	}
}

func TestPausesBetweenOffersDoubleUpToADay(t *testing.T) {
	runLinkStage(t, Origin, refuses, func(s *linkStage) {
		s.want("plain")

		for _, minutes := range []time.Duration{1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 1440, 1440} {
			before := s.offers.Load()

			time.Sleep(minutes*time.Minute - 10*time.Second)
			s.want("plain")
			early := s.offers.Load() - before

			time.Sleep(10 * time.Second)
			s.want("plain")
			time.Sleep(linkTrip)

			if got := s.offers.Load() - before; early != 0 || got != 1 {
				t.Fatalf("got %d offers shortly before %d minutes, and %d after them; want 0 and 1", early, minutes, got)
			}
		}
	})
}

// A request that another source has answered must still lead to the verdict, or each later one would wait too.
func TestDroppedHandshakeIsFoundOutAfterItsRequest(t *testing.T) {
	runLinkStage(t, Origin, keepsSilent, func(s *linkStage) {
		s.Do(s.t.Context(), []Source{s.source}, Request{Method: "GET", Target: "/", Repeatable: true, Total: 2 * linkTrip})
		time.Sleep(2 * ConnectTimeout)

		if !s.HasDeclinedLink(s.source) {
			t.Error("the origin still gets handshakes")
		}
	})
}

func TestKeepLinksTellsWhyANodeHasNone(t *testing.T) {
	for g, want := range map[greeting]error{refuses: link.ErrDeclined, closes: link.ErrDropped,
		keepsSilent: link.ErrDropped, accepts: nil} {
		runLinkStage(t, Region, g, func(s *linkStage) {
			if isNews, err := s.KeepLinks(s.t.Context(), s.source, 2); !isNews || !errors.Is(err, want) {
				t.Errorf("it %s: got %t and %v, want %v", g, isNews, err, want)
			}
		})
	}

	// Health checks report this node.
	runLinkStage(t, Region, accepts, func(s *linkStage) {
		s.host.Freeze()
		if _, err := s.KeepLinks(s.t.Context(), s.source, 2); err == nil || link.Advice(err) != "" {
			t.Errorf("got %v from a frozen node, want an error without advice", err)
		}
	})
}

func TestOriginInTroubleGetsNoPlainRequest(t *testing.T) {
	t.Run("it restarts during the handshake", func(t *testing.T) {
		runLinkStage(t, Origin, closes, func(s *linkStage) {
			time.AfterFunc(2*linkTrip, func() { s.greeting.Store(accepts) })
			s.want("encrypted")
		})
	})

	t.Run("it pauses for longer than the connect timeout", func(t *testing.T) {
		runLinkStage(t, Origin, accepts, func(s *linkStage) {
			s.host.Freeze()
			time.AfterFunc(4*ConnectTimeout, s.host.Thaw)
			s.want("encrypted")
		})
	})

	t.Run("only some of its handshakes are slow", func(t *testing.T) {
		runLinkStage(t, Origin, isSlow, func(s *linkStage) {
			time.AfterFunc(ConnectTimeout, func() {
				s.greeting.Store(accepts)
				s.want("encrypted")
			})
			s.want("encrypted")
		})
	})

	t.Run("it pauses for longer than a request waits", func(t *testing.T) {
		runLinkStage(t, Origin, accepts, func(s *linkStage) {
			s.host.Freeze()
			s.post()
			time.Sleep(time.Minute)

			s.host.Thaw()
			s.want("encrypted")
		})
	})
}

func TestUpgradedOriginLosesItsPlainConnections(t *testing.T) {
	runLinkStage(t, Origin, refuses, func(s *linkStage) {
		s.want("plain")

		s.greeting.Store(accepts)
		for range 7 { // these keep the plain connection open
			time.Sleep(10 * time.Second)
			s.post()
		}
		s.want("encrypted")

		if s.HasDeclinedLink(s.source) {
			t.Error("the refusal is still reported")
		}
	})
}

func TestBurstWaitsForNoHandshake(t *testing.T) {
	const burst = 8

	for _, kind := range []Kind{Parent, Origin} {
		runLinkStage(t, kind, accepts, func(s *linkStage) {
			if kind == Origin {
				s.want("encrypted") // stands for the poll of the catalogue
			}

			check := func(when string, idle time.Duration) {
				for end := time.Now().Add(idle); time.Now().Before(end); time.Sleep(time.Second) {
					s.KeepLinks(s.t.Context(), s.source, burst)
				}

				began := time.Now()
				var requests sync.WaitGroup
				for range burst {
					requests.Go(func() { s.want("encrypted") })
				}
				requests.Wait()

				if took := time.Since(began); took >= 2*linkTrip {
					t.Errorf("%s, %s: the requests take %s, want one round trip of %s", kind, when, took, linkTrip)
				}
			}

			check("at first", time.Second)
			check("after an idle hour", time.Hour)
			if got := s.offers.Load(); got != burst {
				t.Errorf("%s: %d handshakes, want %d", kind, got, burst)
			}

			s.host.Kill()
			s.listen()
			time.Sleep(linkTrip)
			s.want("encrypted")
			check("after the server's restart", 2*reopenEvery)
		})
	}
}

// TCP is fastest on the connection that has carried the earlier responses.
func TestLoneClientKeepsItsLinkBesideTheSpares(t *testing.T) {
	for _, kind := range []Kind{Parent, Origin} {
		runLinkStage(t, kind, accepts, func(s *linkStage) {
			s.want("encrypted")
			own := s.lastLink.Load()

			// The spares are opened or renewed during some of these requests.
			for second := range 600 {
				var keeping sync.WaitGroup
				keeping.Go(func() { s.KeepLinks(s.t.Context(), s.source, 8) })
				time.Sleep(linkTrip / 2)

				if second%5 == 0 {
					began := time.Now()
					s.want("encrypted")

					took, isOwn := time.Since(began), s.lastLink.Load() == own
					if took > linkTrip+linkTrip/4 || !isOwn {
						s.t.Fatalf("%s, second %d: it takes %s; on the same link: %t", kind, second, took, isOwn)
					}
				}

				keeping.Wait()
				time.Sleep(time.Second)
			}
		})
	}
}

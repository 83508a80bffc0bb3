package fastpath

import (
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// The fast path runs only on real sockets. TestWhenAConnectionEnds therefore plays the socket, to check exact times. In
// the other tests, a timeout is either an hour or it is meant to expire.
const brief = 20 * time.Millisecond

const (
	halfHead   = "GET /long HTT"
	restOfHead = "P/1.1\r\nHost: test\r\n\r\n"
	hitHead    = halfHead + restOfHead
	// foreignHead is unfinished, and the fast path passes it to net/http.
	foreignHead = "GET /a HTTP/1.1\r\nHost: test\r\nAuthorization: a\r\n"
)

// timeline says what a client sends at each second.
type timeline map[int]string

// never is the last second of a timeline.
const never = 200

func TestWhenAConnectionEnds(t *testing.T) {
	for name, k := range map[string]struct {
		head, idle, read time.Duration // in seconds
		sends            timeline
		want             int
	}{
		"half a first head":           {8, 24, 0, timeline{5: halfHead}, 8},
		"idle after a response":       {8, 24, 0, timeline{1: hitHead}, 25},
		"responses renew":             {8, 24, 0, timeline{0: hitHead, 20: hitHead, 40: hitHead}, 64},
		"half a later head, dribbled": {8, 24, 0, timeline{0: hitHead, 10: halfHead, 15: "P/1.1\r\n"}, 18},
		"half a head behind a hit":    {8, 24, 0, timeline{1: hitHead + halfHead}, 9},
		"a late head, then idle":      {8, 24, 0, timeline{0: hitHead, 1: halfHead, 6: restOfHead}, 30},
		"a first head is passed on":   {8, 24, 0, timeline{5: foreignHead}, 8},
		"a later head is passed on":   {8, 24, 0, timeline{0: hitHead, 10: foreignHead}, 18},
		"a head is passed on late":    {8, 24, 0, timeline{0: hitHead, 10: foreignHead[:9], 15: foreignHead[9:]}, 18},
		"idle is shorter than a head": {24, 8, 0, timeline{0: hitHead, 1: halfHead, 11: restOfHead}, 19},
		"one for all, when idle":      {0, 0, 8, timeline{1: hitHead}, 9},
		"one for all, in a head":      {0, 0, 8, timeline{1: hitHead, 5: halfHead}, 13},
		"only an idle timeout":        {0, 24, 0, timeline{30: hitHead}, 54},
		"only a head's timeout":       {8, -1, 8, timeline{0: hitHead, 20: halfHead, 22: restOfHead}, never},
		"none":                        {0, 0, 0, timeline{2: hitHead, 4: halfHead}, never},
	} {
		setup := func(srv *http.Server, _ *Config) {
			srv.ReadHeaderTimeout = k.head * time.Second
			srv.IdleTimeout = k.idle * time.Second
			srv.ReadTimeout = k.read * time.Second
		}

		plain, fastPath := k.sends.endInNetHTTP(t, setup), k.sends.endInFastPath(t, setup)
		if plain != k.want || fastPath != k.want {
			t.Errorf("%s: the fast path ends at %d s and net/http at %d s, want %d s", name, fastPath, plain, k.want)
		}
	}
}

func (sends timeline) endInNetHTTP(t *testing.T, setup func(*http.Server, *Config)) (second int) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		srv := &http.Server{Handler: http.NotFoundHandler()}
		setup(srv, nil)
		go srv.Serve(n.Host("server").Listen(80))

		c, err := n.Host("client").Dial(t.Context(), "tcp", "server:80")
		if err != nil {
			t.Fatal(err)
		}
		for at, text := range sends {
			time.AfterFunc(time.Duration(at)*time.Second, func() { io.WriteString(c, text) })
		}

		began := time.Now()
		c.SetDeadline(began.Add(never * time.Second))
		io.Copy(io.Discard, c)
		second = int(time.Since(began).Seconds())
	})
	return second
}

// endInFastPath does the work of conn.run and of the socket's timer. The responses go to a socket that nobody reads.
func (sends timeline) endInFastPath(t *testing.T, setup func(*http.Server, *Config)) (second int) {
	s := serve(t, true, setup)
	s.long(16)

	sink, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer sink.Close()

	c := &conn{TCPConn: dialTCP(t, sink.Addr().String()).tcp, l: s.fastPath, p: make([]byte, 4096)}
	c.phase.move(inHTTP, waiting)
	socket, _ := c.SyscallConn()

	synctest.Test(t, func(*testing.T) {
		c.wait(deadlineAfter(time.Now(), c.l.head))

		for ; second < never; second++ {
			if text := sends[second]; text != "" {
				socket.Control(func(fd uintptr) {
					if passedOn := c.received(fd, copy(c.p[c.n:], text)); passedOn {
						c.set = c.due
					}
				})
			}

			if c.set.Equal(time.Now()) && !c.firedEarly() {
				return
			}
			time.Sleep(time.Second)
		}
	})
	return second
}

// inFastPath gets a hit on the server's only connection. It then calls change, while the fast path waits for a request.
func (s *server) inFastPath(c *client, change func(*conn)) {
	s.long(16)
	until(c.t, "a hit", func() bool { c.get("/long"); return s.hits.Load() > 0 })

	k := s.open()[0]
	until(c.t, "the fast path waits", func() bool { return k.phase.is(waiting) })
	change(k)
	k.phase.move(waiting, waiting) // publishes the change
}

// expire lets the socket's read deadline pass, as that of an earlier request does.
func (c *conn) expire() { c.TCPConn.SetReadDeadline(time.Unix(1, 0)) }

// The times of TestWhenAConnectionEnds reach the socket.
func TestDeadlines(t *testing.T) {
	briefHead := func(k *conn) { k.l.head = brief }
	briefIdle := func(k *conn) { k.l.idle = brief }

	for name, run := range map[string]func(*server, *client){
		"idle after a hit": func(s *server, c *client) {
			s.inFastPath(c, briefIdle)
			c.get("/long")
			s.fastPath.each(func(k *conn) bool { k.expire(); return false })
			c.ended()
		},
		"half a later head": func(s *server, c *client) {
			s.inFastPath(c, briefHead)
			c.send(halfHead)
			c.ended()
		},
		"half a head after net/http's response": func(s *server, c *client) {
			c.get("/a", "Content-Length: 0")
			s.inFastPath(c, briefHead)
			c.send(halfHead)
			c.ended()
		},
		"a head is passed on": func(s *server, c *client) {
			s.inFastPath(c, briefHead)
			c.send(foreignHead)
			c.ended()
		},
		"an earlier deadline ends nothing": func(s *server, c *client) {
			s.inFastPath(c, (*conn).expire)
			c.get("/long")
			c.get("/long")
			c.get("/a", "Content-Length: 0")
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := serve(t, true, func(srv *http.Server, _ *Config) {
				srv.ReadHeaderTimeout, srv.IdleTimeout = time.Hour, time.Hour
			})
			run(s, s.dial(t))
		})
	}

	t.Run("nothing is sent", func(t *testing.T) {
		s := serve(t, true, func(srv *http.Server, _ *Config) { srv.ReadHeaderTimeout, srv.IdleTimeout = brief, time.Hour })
		dialTCP(t, s.addr).ended()
	})
	t.Run("idle after a miss", func(t *testing.T) {
		s := serve(t, true, func(srv *http.Server, _ *Config) { srv.ReadHeaderTimeout, srv.IdleTimeout = time.Hour, brief })
		c := s.dial(t)
		c.get("/a")
		c.ended()
	})
}

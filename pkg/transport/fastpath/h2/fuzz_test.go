package h2_test

import (
	"math/rand/v2"
	"net"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/net/http2"
)

// script turns fuzz input into a client's frames.
type script []byte

func (s *script) take(n int) []byte {
	b := make([]byte, n)
	*s = (*s)[copy(b, *s):]
	return b
}

func (s *script) below(n int) int { return int(s.take(1)[0]) % n }

func pick[T any](s *script, choices ...T) T { return choices[s.below(len(choices))] }

var oddFields = [][]string{
	{"user-agent", "a"}, {"User-Agent", "a"}, {"user-agent", " a"}, {"user-agent", "a\r\ndnt: 1"}, {"dnt: 1\r\ndnt", "1"},
	{"accept", "a/b"}, {"accept", ""}, {"authorization", "x"}, {"cookie", "a=1", "cookie", "b=2"}, {"", "x"},
	{"connection", "keep-alive"}, {"te", "trailers"}, {"te", "gzip"}, {"transfer-encoding", "chunked"}, {"upgrade", "a"},
	{"content-length", "5"}, {"host", "other"}, {"trailer", "x-sum"}, {":path", "/hit/0"}, {":status", "200"},
	{":protocol", "websocket"}, {"referer", text[:5000]}, {"referer", text[:9000]}, {"priority", "u=1"},
}

func (s *script) fields() []string {
	list := fields(pick(s, "/hit/1000", "/hit/0", "/hit/40000", "/miss/9", "/echo", "/wait", "/hit/0 HTTP/1.1"))
	switch s.below(12) {
	case 1:
		list[1] = pick(s, "HEAD", "POST", "CONNECT", "get", "")
	case 2:
		list[3] = pick(s, "http", "ftp", "")
	case 3:
		list[5] = pick(s, "other", "", host+" ", "user@"+host)
	case 4:
		list = append(list, string(s.take(s.below(4))), string(s.take(s.below(4))))
	case 5:
		list = append([]string{"dnt", "1"}, list...)
	}
	for range s.below(3) {
		list = append(list, pick(s, oddFields...)...)
	}
	return list
}

func (s *script) request(c *client, id uint32) {
	block := c.encode(s.fields()...)
	p := http2.HeadersFrameParam{StreamID: id, BlockFragment: block, EndHeaders: s.below(8) != 1,
		EndStream: s.below(6) != 1, PadLength: pick[uint8](s, 0, 0, 9)}
	p.Priority.StreamDep = pick(s, 0, 0, 0, 1, 1, id)
	if !p.EndHeaders {
		p.BlockFragment = block[:s.below(len(block))]
	}
	c.WriteHeaders(p)
	if !p.EndHeaders {
		c.WriteContinuation(id, true, block[len(p.BlockFragment):])
	}
}

func (s *script) step(c *client) {
	recent := uint32(max(0, int(c.next)-pick(s, 2, 2, 2, 2, 2, 4, 4, 4, 6, 6, 3, 0, 1000)))
	switch s.below(28) {
	case 0, 1, 2, 3, 4, 5, 6:
		c.get("/hit/1000")
	case 7, 8:
		c.WriteRSTStream(recent, http2.ErrCodeCancel)
	case 9:
		c.WriteWindowUpdate(recent, pick[uint32](s, 1, 50000, 0, 1<<31-1))
	case 10:
		c.WriteData(recent, s.below(2) == 0, s.take(s.below(6)))
	case 11:
		c.WriteSettings(pick(s, streamWindow(0), streamWindow(1000), streamWindow(1<<20), tableSize(0)))
	case 12:
		c.encoder.SetMaxDynamicTableSize(pick[uint32](s, 0, 100, 4096))
	case 13:
		c.WriteHeaders(http2.HeadersFrameParam{StreamID: recent, BlockFragment: c.encode("x-sum", "1"),
			EndHeaders: true, EndStream: true})
	case 14:
		c.WriteRawFrame(http2.FrameType(s.below(17)), http2.Flags(s.below(64)), recent, s.take(s.below(12)))
	case 15:
		s.request(c, recent)
	case 16:
		c.WritePing(false, [8]byte{})
	default:
		s.request(c, c.newStream())
	}
	c.send()
}

// FuzzDifferential checks that a client receives the same with and without the layer.
func FuzzDifferential(f *testing.F) {
	random := rand.NewChaCha8([32]byte{})
	for range 60 {
		seed := make([]byte, 150)
		random.Read(seed)
		f.Add(append([]byte{0, 0}, seed...))
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		synctest.Test(t, func(t *testing.T) {
			play := func(s *server) received {
				c := connect(t, s, 1<<30)
				for steps := script(input[:min(len(input), 400)]); len(steps) > 0 && c.GoAway == "" && !c.Closed; {
					steps.step(c)
				}
				return c.received
			}
			plain := newServer(t)
			plain.wrap = func(c net.Conn) net.Conn { return c }
			if diff := cmp.Diff(play(plain), play(newServer(t))); diff != "" {
				t.Errorf("-plain +layer:\n%s", diff)
			}
		})
	})
}

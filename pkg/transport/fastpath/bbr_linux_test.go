package fastpath

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"mirrornet/pkg/transport/tcptune"
)

// onSocket calls f with the server's only connection.
func (s *server) onSocket(f func(fd int)) {
	s.fastPath.each(func(c *conn) bool {
		raw, _ := c.TCPConn.SyscallConn()
		raw.Control(func(fd uintptr) { f(int(fd)) })
		return true
	})
}

func TestOnlyALongResponseSwitchesToBBR(t *testing.T) {
	allowed, _ := os.ReadFile("/proc/sys/net/ipv4/tcp_allowed_congestion_control")
	if !strings.Contains(string(allowed), "bbr") {
		t.Skip("BBR is not available: run sudo modprobe tcp_bbr")
	}

	for _, mode := range []string{"Plain", "OverTLS", "Calling", "CallingOverTLS", "OverLink", "CallingOverLink"} {
		for _, path := range []string{"whole", "pieces", "file", "hit", "off"} {
			t.Run(mode+"/"+path, func(t *testing.T) { testSwitchToBBR(t, path) })
		}
	}
}

func testSwitchToBBR(t *testing.T, path string) {
	const short, long = tcptune.LongResponse / 2, tcptune.LongResponse * 2

	s := serve(t, true, func(server *http.Server, c *Config) {
		c.BBR = path != "off"

		server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			size, _ := strconv.Atoi(r.URL.Path[1:])
			body := strings.Repeat("x", size)
			if path != "pieces" {
				w.Header().Set("Content-Length", strconv.Itoa(size))
			}

			switch path {
			case "pieces":
				for range size >> 10 {
					io.WriteString(w, body[:1<<10])
				}
			case "file":
				io.CopyN(w, strings.NewReader(body), int64(size))
			case "hit": // only the stored response has the size
				w.Header().Set("Age", "7")
				w.Header().Set("Cache-Status", "test; hit; ttl=93")
				(&site{table: c.Table, generation: c.Generation}).leave(r, 200, w.Header(), []byte(body))
				w.Header().Del("Content-Length")
			default:
				w.Write([]byte(body))
			}
		})
	})

	c := s.dial(t)
	afterRequests := func(size int) (congestion string) {
		for range 4 {
			// net/http answers a request that arrives during its background read, although the fast path has it.
			until(t, "a response of that size", func() bool {
				_, body := c.get(fmt.Sprint("/", size))
				return len(body) == size
			})
		}

		s.onSocket(func(fd int) { congestion, _ = unix.GetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION) })
		return congestion
	}

	afterRequests(0)
	s.onSocket(func(fd int) { unix.SetsockoptString(fd, unix.IPPROTO_TCP, unix.TCP_CONGESTION, "reno") })

	want := "reno bbr"
	if path == "off" {
		want = "reno reno"
	}
	if got := afterRequests(short) + " " + afterRequests(long); got != want {
		t.Errorf("after short and long responses: got %s, want %s", got, want)
	}
}

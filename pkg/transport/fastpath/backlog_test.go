package fastpath

import (
	"crypto/tls"
	"io"
	"net/http"
	"runtime"
	"testing"

	"mirrornet/pkg/util/limit/spill"
)

// A paused client does not keep a body in memory after the table has dropped it. It gets the whole response even if the
// disk is full, and its connection stays usable.
func TestBacklog(t *testing.T) {
	const length = 7 << 20 // more than the kernel buffers

	for name, limit := range map[string]int64{
		"cleartext": 0, "cleartext, full disk": 200 << 10, "OverTLS": 0, "OverTLS, full disk": 200 << 10,
	} {
		t.Run(name, func(t *testing.T) {
			full := make(chan struct{}, 1)
			disk := &spill.Disk{Folder: t.TempDir(), Limit: limit, Failed: func(error) { full <- struct{}{} }}
			s := serve(t, true, func(_ *http.Server, c *Config) { c.Spill = disk })
			want := s.long(length)

			freed := make(chan struct{})
			s.watchLongBody(func() { close(freed) })

			c := s.dial(t)
			c.send(get("/long"))
			resp, err := http.ReadResponse(c.r, nil)
			if err != nil {
				t.Fatal(err)
			}

			s.long(16) // replaces the alias
			until(t, "the backlog has begun", func() bool { return disk.Used() > 0 || len(full) > 0 })
			until(t, "the body is freed or the disk is full", func() bool {
				runtime.GC()
				select {
				case <-freed:
					return true
				default:
					return len(full) > 0
				}
			})

			got, err := io.ReadAll(resp.Body)
			if err != nil || string(got) != want {
				t.Fatalf("got %d bytes, or wrong ones: %v", len(got), err)
			}
			if _, next := c.get("/long"); len(next) != 16 {
				t.Errorf("the next response is %q", next)
			}
			until(t, "all bytes are counted", func() bool { return s.sent.Load() == length+16 && disk.Used() == 0 })
		})
	}
}

// watchLongBody calls freed when the body of /long has been collected.
func (s *server) watchLongBody(freed func()) {
	r := &http.Request{Method: "GET", Host: "test", RequestURI: "/long", ProtoMajor: 1, ProtoMinor: 1}
	if s.secure {
		r.TLS = new(tls.ConnectionState)
	}

	key, _ := AppendForwardedKey(nil, r, nil, false)
	runtime.AddCleanup(&s.table.Get(key, 0, 0, epoch).Body[0], func(f func()) { f() }, freed)
}

package files_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A site stalls in as many files as it has connections, and their clients hang up. Then it works again.
func TestDesertedDownloadsFreeTheSitesConnections(t *testing.T) {
	const connections, timeout = 20, 30 * time.Second
	hungFile := func(i int) string { return fmt.Sprint(edgetest.MirroredFile, i) }

	for name, c := range map[string]struct {
		after  time.Duration
		target string
	}{
		"for a retry at once":                {0, hungFile(0)},
		"for another file after the timeout": {timeout + time.Second, edgetest.MirroredFile},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			site := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
			e := site.Edge("europe-1", func(c *rig.Config) { c.BodyTimeout = timeout })

			var stalls atomic.Int64
			site.Handle(func(w http.ResponseWriter, r *http.Request) {
				if rig.IsRoutine(r) || stalls.Add(1) > connections {
					site.ServeFile(w, r)
					return
				}

				w.Header().Set("ETag", `"v0"`)
				io.WriteString(edgetest.Flushing{ResponseWriter: w}, site.Content()[:500])
				rig.Pause(r, edgetest.Forever)
			})

			ctx, cancel := context.WithTimeout(t.Context(), 6*time.Second)
			defer cancel()

			var clients sync.WaitGroup
			for i := range connections {
				clients.Go(func() { e.Send(e.NewRequest("GET", hungFile(i), nil).WithContext(ctx)) })
			}
			clients.Wait()
			time.Sleep(c.after)

			if got := e.Get(c.target); got.Body != site.Content() || got.Took > time.Second {
				t.Errorf("got %v, want the file at once", got)
			}
			if got := stalls.Load(); got != connections+1 {
				t.Errorf("the site got %d requests, want %d", got, connections+1)
			}
		})
	}
}

// The site pauses in every response for longer than the client waits, so no retry can finish by itself.
func TestRetriesDoNotEndADownloadThatOnlyPauses(t *testing.T) {
	const size = 3 << 20 // long enough to be passed on as it arrives

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		site := edgetest.NewMirroredSite(t, n, size)
		e := site.Edge("europe-1", func(c *rig.Config) { c.BodyTimeout = 30 * time.Second })

		site.Handle(func(w http.ResponseWriter, r *http.Request) {
			if rig.IsRoutine(r) {
				site.ServeFile(w, r)
				return
			}

			w.Header().Set("ETag", `"v0"`)
			w.Header().Set("Content-Length", fmt.Sprint(len(site.Content())))
			io.WriteString(edgetest.Flushing{ResponseWriter: w}, site.Content()[:size/2])
			rig.Pause(r, 12*time.Second)
			io.WriteString(w, site.Content()[size/2:])
		})

		for range 4 {
			ctx, cancel := context.WithTimeout(t.Context(), 8*time.Second)
			got := e.Send(e.NewRequest("GET", edgetest.MirroredFile, nil).WithContext(ctx))
			cancel()

			if got.Body == site.Content() {
				return
			}
			time.Sleep(time.Second)
		}
		t.Error("four tries have failed, want the file from the first download")
	})
}

// The site has ranges, so its transport could resume the file without the cache's help.
func TestBrokenFileIsResumedUnlessGivenUp(t *testing.T) {
	const size = 2 << 20

	for name, c := range map[string]struct {
		patience time.Duration // of the client
		silence  time.Duration // before the break
		requests int64
	}{
		"the client waits":                    {time.Minute, 6 * time.Second, 2},
		"the client has left":                 {time.Second, 3 * time.Second, 2},
		"the client has left a silent source": {time.Second, 6 * time.Second, 1},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			site := edgetest.NewMirroredSite(t, n, size)
			e := site.Edge("europe-1")

			var requests atomic.Int64
			site.Handle(func(w http.ResponseWriter, r *http.Request) {
				if rig.IsRoutine(r) || requests.Add(1) > 1 {
					site.ServeFile(w, r)
					return
				}

				w.Header().Set("ETag", `"v0"`)
				w.Header().Set("Accept-Ranges", "bytes")
				w.Header().Set("Content-Length", fmt.Sprint(size))
				io.WriteString(edgetest.Flushing{ResponseWriter: w}, site.Content()[:size*3/4])
				rig.After(c.silence, rig.Abort)(w, r)
			})

			ctx, cancel := context.WithTimeout(t.Context(), c.patience)
			defer cancel()
			e.Send(e.NewRequest("GET", edgetest.MirroredFile, nil).WithContext(ctx))

			time.Sleep(time.Minute)
			if got := requests.Load(); got != c.requests {
				t.Errorf("the site got %d requests, want %d", got, c.requests)
			}
		})
	}
}

// The site breaks each connection after a third of the file, and the client leaves before the first break.
func TestUnsteadyDownloadIsFinishedWithoutItsClient(t *testing.T) {
	const size = 6 << 20

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		site := edgetest.NewMirroredSite(t, n, size)
		e := site.Edge("europe-1")

		site.Handle(func(w http.ResponseWriter, r *http.Request) {
			if rig.IsRoutine(r) {
				site.ServeFile(w, r)
				return
			}
			site.ServeFile(&breakingWriter{ResponseWriter: w, request: r, left: size / 3}, r)
		})

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if got := e.Send(e.NewRequest("GET", edgetest.MirroredFile, nil).WithContext(ctx)); got.Body == site.Content() {
			t.Fatal("the first try has got the whole file, want it cut off")
		}

		time.Sleep(time.Minute)
		site.Handle(rig.Abort)
		if got := e.Get(edgetest.MirroredFile); got.Body != site.Content() {
			t.Errorf("a retry got status %d and %d bytes, want the whole stored file", got.Status, len(got.Body))
		}
	})
}

// breakingWriter sends some bytes, pauses for two seconds and breaks the connection.
type breakingWriter struct {
	http.ResponseWriter
	request *http.Request
	left    int
}

func (w *breakingWriter) Write(b []byte) (int, error) {
	n, err := edgetest.Flushing{ResponseWriter: w.ResponseWriter}.Write(b[:min(len(b), w.left)])
	w.left -= n
	if n < len(b) {
		rig.After(2*time.Second, rig.Abort)(w.ResponseWriter, w.request)
	}
	return n, err
}

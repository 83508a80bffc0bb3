package http_test

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// openStream requests a body of unknown length. The test sends its pieces, and ends it by closing the channel.
func openStream(n *rig.Network, field, value string) (pieces chan string, body io.Reader, sending *atomic.Bool) {
	pieces, sending = make(chan string), new(atomic.Bool)

	n.Origin("origin", func(w http.ResponseWriter, r *http.Request) {
		sending.Store(true)
		context.AfterFunc(r.Context(), func() { sending.Store(false) })

		w.Header().Set(field, value)
		io.WriteString(edgetest.Flushing{ResponseWriter: w}, "")
		for piece := range pieces {
			io.WriteString(edgetest.Flushing{ResponseWriter: w}, piece)
		}
	})

	e := n.Edge("europe-1", rig.NoCatalogue, edgetest.WithTimeout(10*time.Second))
	body, received := io.Pipe()
	go func() { // the header may wait for the first piece
		_, err := io.Copy(received, e.Open(e.NewRequest("GET", "/stream", nil)).Body)
		received.CloseWithError(err)
	}()

	synctest.Sleep(30 * time.Millisecond) // the cache waits this long for the first chunk
	return pieces, body, sending
}

// Any incremental body of unknown length is forwarded at once and may be idle for longer than the timeouts.
func TestStreamIsFlushedAtOnce(t *testing.T) {
	for name, field := range map[string][2]string{
		"events":        {"Content-Type", "text/event-stream"},
		"lines of JSON": {"Content-Type", "application/x-ndjson"},
		"long polling":  {"Cache-Control", "no-store"},
		"to be stored":  {"Cache-Control", "max-age=60"},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			pieces, body, _ := openStream(n, field[0], field[1])
			lines := bufio.NewReader(body)

			for _, text := range []string{"data: 1\n", "data: 2\n", "data: 3\n"} {
				began := time.Now()
				pieces <- text
				if g, _ := lines.ReadString('\n'); g != text || time.Since(began) > 0 {
					t.Errorf("%q after %s; want %q at once", g, time.Since(began), text)
				}
				time.Sleep(time.Minute) // simulated time
			}
			close(pieces)
			if _, why := io.ReadAll(lines); why != nil {
				t.Errorf("the complete response was aborted: %v", why)
			}
		})
	}
}

// EndStreams ends event streams cleanly and leaves other responses running.
func TestEndStreams(t *testing.T) {
	for kind, ends := range map[string]bool{"text/event-stream; charset=utf-8": true, "application/x-ndjson": false} {
		rig.RunCase(t, kind, func(t *testing.T, n *rig.Network) {
			pieces, body, sending := openStream(n, "Content-Type", kind)
			defer close(pieces)

			ended := make(chan error, 1)
			go func() {
				_, err := io.ReadAll(body)
				ended <- err
			}()

			pieces <- "data: 1\n\n"
			synctest.Wait()
			n.Node("europe-1").EndStreams()
			synctest.Wait()

			select {
			case why := <-ended:
				if !ends || why != nil {
					t.Errorf("the response ended with %v", why)
				}
				time.Sleep(time.Second)
				if sending.Load() {
					t.Error("the origin still sends")
				}
			default:
				if ends {
					t.Error("the stream did not end")
				}
			}
		})
	}
}

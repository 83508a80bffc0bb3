package fetch

import (
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// Paused downloads hold a bounded number of windows. Each is wide enough for a distant source, and none stalls another.
func TestPausedDownloadsHoldBoundedWindows(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		const windows = (maxStreams + longWeight - 1) / longWeight
		const downloads = windows + 8
		piece := make([]byte, streamWindow)
		filled, overfilled := make(chan struct{}, downloads), make(chan struct{}, downloads)

		roots := serveTLS(n.Host("example.com"), true, func(w http.ResponseWriter, r *http.Request) {
			w.Write(piece)
			if r.URL.Path != "/paused" || r.ProtoMajor != 2 {
				return
			}

			filled <- struct{}{}
			if _, err := w.Write(piece[:64<<10]); err == nil {
				overfilled <- struct{}{}
			}
		})
		client := http.Client{Transport: poolOf(dialerOn(n), roots).ToOrigins(), Timeout: time.Minute}

		get := func(path string) *http.Response {
			resp, err := client.Get(secureOrigin.URL.String() + path)
			if err != nil {
				t.Fatal(err)
			}
			return resp
		}
		complete := func(wantVersion int) {
			resp := get("/")
			defer resp.Body.Close()

			n, err := io.Copy(io.Discard, resp.Body)
			if err != nil || n != streamWindow || resp.ProtoMajor != wantVersion {
				t.Errorf("%d bytes over %s, %v; want all over HTTP/%d", n, resp.Proto, err, wantVersion)
			}
		}

		var paused []*http.Response
		for i := range downloads {
			if i == windows-1 {
				complete(2) // on the connection of the paused streams
			}

			resp := get("/paused")
			defer resp.Body.Close()
			paused = append(paused, resp)

			if multiplexed := resp.ProtoMajor == 2; multiplexed != (i < windows) {
				t.Fatalf("download %d uses %s", i, resp.Proto)
			}
		}

		synctest.Wait()
		if len(filled) != windows {
			t.Fatalf("%d sources have sent a whole window without waiting, want %d", len(filled), windows)
		}
		complete(1)
		if len(overfilled) > 0 {
			t.Error("a paused stream took more than its window")
		}

		paused[0].Body.Close()
		complete(2)
	})
}

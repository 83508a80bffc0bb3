package http_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/rig"
)

// postLines starts a streamed batch. The test writes the body.
func postLines(e *rig.Edge, host string) (*http.Response, *io.PipeWriter) {
	in, out := io.Pipe()
	go fmt.Fprintln(out, `{"ids":["0"]}`) // also valid as a cacheable batch

	return e.Open(e.NewRequest("POST", "/thing", in, "Host", host, "Accept", apispec.NDJSON)), out
}

// A streamed batch passes through edges in both directions and is not stored. An abort reaches the other side.
func TestStreamedBatch(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("europe-1", "asia-1")

		left := make(chan error, 1)
		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			c := http.NewResponseController(w)
			c.EnableFullDuplex()
			w.Header().Set("Content-Type", apispec.NDJSON)
			w.Header().Set("Cache-Control", "max-age=60")
			lines := bufio.NewReader(r.Body)
			for {
				line, err := lines.ReadString('\n')
				if err != nil {
					left <- err
					return
				}
				io.WriteString(w, line)
				c.Flush()
				if line == "die\n" {
					c.SetReadDeadline(time.Now()) // stop reading, like a process that exits
					panic(http.ErrAbortHandler)
				}
			}
		})
		for _, host := range []string{"europe.test", "asia.test"} { // the second host is proxied
			asked := origin.Count()
			for range 2 {
				resp, out := postLines(n.Node("europe-1"), host)
				lines := bufio.NewReader(resp.Body)
				for i := range 3 {
					if line, err := lines.ReadString('\n'); i == 0 && !strings.HasPrefix(line, "{") ||
						i > 0 && line != fmt.Sprintln(i) || err != nil {
						t.Fatalf("%s: line %d is %q, %v", host, i, line, err)
					}
					fmt.Fprintln(out, i+1)
				}
				long := strings.Repeat("x", 1<<20) + "\n"
				go func() {
					for range 8 { // more than maxPost
						io.WriteString(out, long)
					}
					out.Close()
				}()
				if count, err := io.Copy(io.Discard, lines); count != int64(2+8*len(long)) || err != nil {
					t.Errorf("%s: %d bytes, %v", host, count, err)
				}
				if err := <-left; err != io.EOF {
					t.Errorf("%s: the origin's request ended with %v", host, err)
				}
			}
			if count := origin.Count() - asked; count != 2 {
				t.Errorf("%s: the origin got %d requests for two batches", host, count)
			}

			resp, out := postLines(n.Node("europe-1"), host)
			defer out.Close()
			go fmt.Fprintln(out, "die")
			if b, err := io.ReadAll(resp.Body); !errors.Is(err, io.ErrUnexpectedEOF) || !strings.HasSuffix(string(b), "die\n") {
				t.Errorf("%s: the origin aborted, and the client has %q, %v", host, b, err)
			}

			_, out = postLines(n.Node("europe-1"), host)
			out.CloseWithError(errors.New("the client breaks off"))
			if err := <-left; err == io.EOF {
				t.Errorf("%s: the origin saw an aborted upload as complete", host)
			}
		}
	})
}

package http_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// batchOf returns a batch of one ID that is length bytes long.
func batchOf(length int) string {
	const start, end = `{"ids":["a"]`, "}"
	return start + strings.Repeat(" ", length-len(start)-len(end)) + end
}

// postWithoutLength returns a POST of JSON whose length is unknown.
func postWithoutLength(target string, body io.Reader) *http.Request {
	r := httptest.NewRequest("POST", target, io.MultiReader(body))
	r.Host = "europe.test"
	r.Header.Set("Content-Type", apispec.JSON)
	return r
}

func TestBodyWithoutLengthIsCached(t *testing.T) {
	for _, version := range []int{1, 2, 3} {
		for _, length := range []int{20, 100 << 10, 4 << 20} {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				e := n.Edge("europe-1")

				var last *rig.Response
				for range 2 {
					r := postWithoutLength("/thing", strings.NewReader(batchOf(length)))
					r.ProtoMajor = version

					last = e.Send(r)
				}
				stated := e.Post("/thing", batchOf(length))

				if last.Status != http.StatusOK || last.Body != stated.Body || e.Origin.Count() != 1 {
					t.Errorf("HTTP/%d, %d bytes: %d %.80s after %d fetches, want 200 %.80s after one",
						version, length, last.Status, last.Body, e.Origin.Count(), stated.Body)
				}
			})
		}
	}
}

// The start of such a body is read in vain. It must neither be lost nor keep its memory.
func TestTooLongBodyWithoutLengthIsPassedOn(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Tagged(func(r *http.Request) (int, string) {
			count, err := io.Copy(io.Discard, r.Body)
			return http.StatusOK, fmt.Sprint(count, err)
		}))
		e := n.Edge("europe-1")
		start := batchOf(5 << 20)

		answers := make(chan string)
		var clients []*io.PipeWriter
		for range 4 { // more than the budget has room for
			body, client := io.Pipe()
			clients = append(clients, client)

			go func() {
				defer body.Close()

				w := e.Send(postWithoutLength("/thing", body))
				answers <- w.Body
			}()
			go io.WriteString(client, start)
			time.Sleep(time.Second)
		}

		for _, client := range clients {
			io.WriteString(client, "\n")
			client.Close()

			if got, want := <-answers, fmt.Sprint(len(start)+1, nil); got != want {
				t.Errorf("an upload of 5 MiB and a byte got %q, want %q", got, want)
			}
		}
	})
}

func TestStreamedUploadIsNotBuffered(t *testing.T) {
	for target, accept := range map[string]string{"/thing": apispec.NDJSON, "/other": apispec.JSON} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				http.NewResponseController(w).EnableFullDuplex()
				rig.Respond(200, "{}")(edgetest.Flushing{ResponseWriter: w}, r)
			})

			body, client := io.Pipe()
			defer client.Close()

			r := postWithoutLength(target, body)
			w := httptest.NewRecorder()
			r.ProtoMajor = 2
			r.Header.Set("Accept", accept)

			go e.ServeHTTP(w, r)
			synctest.Sleep(time.Second)

			if w.Body.String() != "{}" {
				t.Errorf("%s as %s: got %q during the upload, want the origin's answer", target, accept, w.Body)
			}
		})
	}
}

func TestStalledChunkedBatchTimesOut(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Configure(func(c *rig.Config) { c.BodyTimeout = 100 * time.Millisecond })
		n.Edges("europe-1")

		c, in := n.Node("europe-1").Connect()
		fmt.Fprint(c, "POST /thing HTTP/1.1\r\nHost: europe.test\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n")

		resp, err := http.ReadResponse(in, &http.Request{Method: "POST"})
		if err != nil || resp.StatusCode != http.StatusRequestTimeout {
			t.Errorf("a batch that stalls after one chunk got %v, %v; want 408", resp, err)
		}
	})
}

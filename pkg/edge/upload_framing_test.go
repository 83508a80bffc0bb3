package edge_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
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
	if testing.Short() {
		t.Skip("long: transfers large responses")
	}

	for _, version := range []int{1, 2, 3} {
		for _, length := range []int{20, 100 << 10, 4 << 20} {
			s := newEdge(t)

			var last *httptest.ResponseRecorder
			for range 2 {
				r := postWithoutLength("/thing", strings.NewReader(batchOf(length)))
				r.ProtoMajor = version

				last = httptest.NewRecorder()
				s.edge.ServeHTTP(last, r)
			}
			stated := s.request("POST", "/thing", batchOf(length), "Content-Type", apispec.JSON)

			if last.Code != http.StatusOK || last.Body.String() != stated.Body.String() || s.origin.total() != 1 {
				t.Errorf("HTTP/%d, %d bytes: %d %.80s after %d fetches, want 200 %.80s after one",
					version, length, last.Code, last.Body, s.origin.total(), stated.Body)
			}
		}
	}
}

// The start of such a body is read in vain. It must neither be lost nor keep its memory.
func TestTooLongBodyWithoutLengthIsPassedOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSyncEdge(t, origins{"a.test": func(r *http.Request) (int, string) {
			n, err := io.Copy(io.Discard, r.Body)
			return http.StatusOK, fmt.Sprint(n, err)
		}})
		start := batchOf(5 << 20)

		answers := make(chan string)
		var clients []*io.PipeWriter
		for range 4 { // more than the budget has room for
			body, client := io.Pipe()
			clients = append(clients, client)

			go func() {
				defer body.Close()

				w := httptest.NewRecorder()
				s.edge.ServeHTTP(w, postWithoutLength("/thing", body))
				answers <- w.Body.String()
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
		synctest.Test(t, func(t *testing.T) {
			s := newSyncEdge(t, origins{"a.test": func(*http.Request) (int, string) { return http.StatusOK, "{}" }})

			body, client := io.Pipe()
			defer client.Close()

			r, w := postWithoutLength(target, body), httptest.NewRecorder()
			r.ProtoMajor = 2
			r.Header.Set("Accept", accept)

			go s.edge.ServeHTTP(w, r)
			synctest.Wait()

			if w.Body.String() != "{}" {
				t.Errorf("%s as %s: got %q during the upload, want the origin's answer", target, accept, w.Body)
			}
		})
	}
}

func TestStalledChunkedBatchTimesOut(t *testing.T) {
	f := newFleet(t, testMap(t), []string{"europe-1"}, func(_ string, c *edge.Config) {
		c.BodyTimeout = 100 * time.Millisecond
	})

	c, in := dialServer(t, f.nodes["europe-1"])
	fmt.Fprint(c, "POST /thing HTTP/1.1\r\nHost: europe.test\r\nTransfer-Encoding: chunked\r\n\r\n1\r\n{\r\n")

	resp, err := http.ReadResponse(in, &http.Request{Method: "POST"})
	if err != nil || resp.StatusCode != http.StatusRequestTimeout {
		t.Errorf("a batch that stalls after one chunk got %v, %v; want 408", resp, err)
	}
}

package sockets

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// upload is a client in the middle of a chunked upload, for which it has got "100 Continue".
type upload struct {
	net.Conn
	in *bufio.Reader
}

// beginUpload sends one line to a full duplex handler. The handler calls respond while another goroutine waits for more
// of the body. That goroutine then delivers the rest.
func beginUpload(t *testing.T, n *simnet.Network, respond func(w http.ResponseWriter, rest <-chan string)) upload {
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).EnableFullDuplex()
		io.ReadFull(r.Body, make([]byte, len("first\n")))

		rest := make(chan string, 1)
		go func() {
			text, _ := io.ReadAll(r.Body)
			rest <- string(text)
		}()

		time.Sleep(time.Second)
		respond(w, rest)
	})}
	KeepFullDuplex(server)
	go server.Serve(n.Host("server").Listen(80))

	c, err := n.Host("client").Dial(t.Context(), "tcp", "server:80")
	if err != nil {
		t.Fatal(err)
	}

	u := upload{c, bufio.NewReader(c)}
	io.WriteString(u, "POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n")
	if interim := u.response(t); interim.StatusCode != http.StatusContinue {
		t.Fatalf("got %s, want 100 Continue", interim.Status)
	}

	u.send("first\n")
	return u
}

// send sends a chunk. An empty one ends the body.
func (u upload) send(text string) { fmt.Fprintf(u, "%x\r\n%s\r\n", len(text), text) }

func (u upload) response(t *testing.T) *http.Response {
	t.Helper()

	response, err := http.ReadResponse(u.in, &http.Request{Method: http.MethodPost})
	if err != nil {
		t.Fatal(err)
	}
	return response
}

func TestClientGetsFirstResultBeforeItSendsMore(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		u := beginUpload(t, n, func(w http.ResponseWriter, rest <-chan string) {
			w.WriteHeader(http.StatusProcessing)

			w.Header().Set("Trailer", "x-count")
			io.WriteString(w, "result\n")
			http.NewResponseController(w).Flush()

			io.WriteString(w, <-rest)
			w.Header().Set("X-Count", "2")
			w.Header().Set(http.TrailerPrefix+"X-Late", "yes")
		})

		if interim := u.response(t); interim.StatusCode != http.StatusProcessing {
			t.Fatalf("got %s, want 102 Processing", interim.Status)
		}

		response := u.response(t)
		body := bufio.NewReader(response.Body)
		if line, err := body.ReadString('\n'); line != "result\n" || response.Header.Get("Date") == "" {
			t.Fatalf("got %q, %v with the header %v", line, err, response.Header)
		}

		u.send("second\n")
		u.send("")
		if rest, err := io.ReadAll(body); string(rest) != "second\n" || err != nil {
			t.Errorf("the rest is %q, %v", rest, err)
		}
		if got, want := fmt.Sprint(response.Trailer), "map[X-Count:[2] X-Late:[yes]]"; got != want {
			t.Errorf("the trailers are %s, want %s", got, want)
		}
	})
}

func TestResponsesToAWaitingUpload(t *testing.T) {
	for _, c := range []struct {
		name    string
		respond func(http.ResponseWriter)
		status  int
		body    string
		err     error
	}{
		{name: "nothing written", respond: func(http.ResponseWriter) {}, status: 200},
		{name: "a refusal", status: 413, body: "too long\n",
			respond: func(w http.ResponseWriter) { http.Error(w, "too long", http.StatusRequestEntityTooLarge) }},
		{name: "a stated length", status: 200, body: "abc", respond: func(w http.ResponseWriter) {
			w.Header().Set("Content-Length", "3")
			io.WriteString(w, "abc")
		}},
		{name: "a status without a body", status: 204, respond: func(w http.ResponseWriter) {
			w.WriteHeader(204)
			io.WriteString(w, "abc")
		}},
		{name: "an abort", status: 200, body: "abc", err: io.ErrUnexpectedEOF, respond: func(w http.ResponseWriter) {
			io.WriteString(w, "abc")
			w.(http.Flusher).Flush()

			http.NewResponseController(w).SetReadDeadline(time.Now())
			synctest.Wait()
			panic(http.ErrAbortHandler)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			simnet.Run(t, func(t *testing.T, n *simnet.Network) {
				u := beginUpload(t, n, func(w http.ResponseWriter, _ <-chan string) { c.respond(w) })
				defer u.Close()

				response := u.response(t)
				body, err := io.ReadAll(response.Body)
				if response.StatusCode != c.status || string(body) != c.body || err != c.err || !response.Close {
					t.Errorf("got %s, %q, %v, and Close is %v", response.Status, body, err, response.Close)
				}

				if extra, _ := io.ReadAll(u.in); len(extra) > 0 {
					t.Errorf("the response is followed by %q", extra)
				}
			})
		})
	}
}

func TestResponseAfterTheUploadKeepsTheConnection(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		u := beginUpload(t, n, func(w http.ResponseWriter, rest <-chan string) { io.WriteString(w, <-rest) })
		u.send("second\n")
		u.send("")

		if response := u.response(t); response.Close || response.ContentLength != int64(len("second\n")) {
			t.Errorf("got the length %d, and Close is %v", response.ContentLength, response.Close)
		}
	})
}

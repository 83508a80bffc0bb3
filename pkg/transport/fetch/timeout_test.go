package fetch

import (
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/simnet"
)

// reports collects reported tries.
type reports struct {
	mu   sync.Mutex // guards list
	list []string
}

func (r *reports) add(a Try) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = append(r.list, fmt.Sprint(a.Source.Name, " ", a.Status, " ", a.Err))
}

// A silent source times out after Life. A source that signals progress gets the full timeout, and is not
// reported if it exceeds it.
func TestSilentSourceTimesOut(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		node := func(signs bool, takes time.Duration) Source {
			return serve(n, fmt.Sprintf("%t-%d", signs, takes), func(w http.ResponseWriter, r *http.Request) {
				if signs {
					w.WriteHeader(http.StatusProcessing)
				}
				answersAfter(takes, 200, "late")(w, r)
			})
		}
		origin := serve(n, "origin", answers(200, "origin"))

		for _, tt := range []struct {
			name         string
			node         Source
			wait         time.Duration
			want, report string
		}{
			{"silent", node(false, time.Hour), time.Minute, "origin", "sibling 0 fetch: no sign of life in time"},
			{"late without a sign", node(false, time.Second), time.Minute, "origin",
				"sibling 0 fetch: no sign of life in time"},
			{"late, with a sign", node(true, 600*time.Millisecond), time.Minute, "late", ""},
			{"with a sign, and then too late", node(true, time.Hour), 400 * time.Millisecond, "origin", ""},
		} {
			var lastReport reports
			var interim []int
			c := clientOn(n, Config{Node: "x", Report: lastReport.add})
			s := tt.node
			s.Kind, s.Name = Sibling, "sibling"
			s.Life = 200 * time.Millisecond
			a, err := c.Do(t.Context(), []Source{s, origin},
				Request{Method: "GET", Target: "/", Repeatable: true, Wait: tt.wait,
					Interim: func(status int, _ http.Header) { interim = append(interim, status) }})
			if err != nil {
				t.Errorf("%s: %v", tt.name, err)
				continue
			}
			body, _ := io.ReadAll(a.Response.Body)
			a.Response.Body.Close()
			first := ""
			if lastReport.list[0] != "origin 200 <nil>" && lastReport.list[0] != "sibling 200 <nil>" {
				first = lastReport.list[0]
			}
			if string(body) != tt.want || first != tt.report {
				t.Errorf("%s: %s, health was lastReport %q", tt.name, body, lastReport.list)
			}
			if len(interim) > 0 {
				t.Errorf("%s: a client would get %v, which was for us", tt.name, interim)
			}
		}
	})
}

// After a failed TLS handshake nothing was sent, so even an unsafe request goes to the next source.
func TestUnsentRequestFailsOver(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		var asked int
		serveTLS(n.Host("example.com"), false, func(http.ResponseWriter, *http.Request) { asked++ })
		broken := serve(n, "broken", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
		good := serve(n, "good", func(w http.ResponseWriter, r *http.Request) { io.Copy(w, r.Body) })
		client := New(Config{Pool: poolOf(dialerOn(n), x509.NewCertPool())})

		for _, tt := range []struct {
			name    string
			sources []Source
			unsent  bool
			want    string
		}{
			{"unknown certificate, then a good one", []Source{secureOrigin, good}, false, "content"},
			{"unknown certificate alone", []Source{secureOrigin}, true, ""},
			{"source aborts after the request", []Source{broken, good}, false, ""},
		} {
			for i := range tt.sources {
				tt.sources[i].Kind = Region
			}
			a, err := client.Do(t.Context(), tt.sources,
				Request{Method: "PUT", Target: "/", Body: struct{ io.Reader }{strings.NewReader("content")}, ContentLength: -1})
			var none *Error
			if err != nil && (!errors.As(err, &none) || none.Unsent != tt.unsent) || (err == nil) != (tt.want != "") {
				t.Errorf("%s: %v", tt.name, err)
			}
			if err == nil {
				if body, _ := io.ReadAll(a.Response.Body); string(body) != tt.want {
					t.Errorf("%s: %s", tt.name, body)
				}
				a.Response.Body.Close()
			}
		}
		if asked > 0 {
			t.Error("the request reached the source")
		}
	})
}

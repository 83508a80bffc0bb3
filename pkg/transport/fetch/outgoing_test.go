package fetch

import (
	"fmt"
	"net/http"
	"net/http/httptrace"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/simnet"
)

// clientThat returns a client whose sources call serve, and then respond with its status.
func clientThat(serve func(*http.Request) int) *Client {
	return New(Config{Transport: transportFunc(func(r *http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: serve(r), Header: http.Header{"Etag": {`"1"`}}, Body: http.NoBody}, nil
	})})
}

func TestFieldsForEachKindOfSource(t *testing.T) {
	for _, c := range []struct {
		kind          Kind
		shield        bool
		dataset, want string
	}{
		{Origin, false, "", "[] [] [102 103]"},
		{Origin, false, "old", "[] [old] [102 103]"},
		{Parent, false, "old", "[] [] [103]"},
		{Parent, true, "", "[?1] [] [103]"},
	} {
		var sent http.Header
		client := clientThat(func(r *http.Request) int {
			sent = r.Header
			for status := 100; status <= 103; status++ {
				httptrace.ContextClientTrace(r.Context()).Got1xxResponse(status, nil)
			}
			return 200
		})

		source := madeUpOrigin("a")
		source.Kind, source.Shield, source.Dataset = c.kind, c.shield, c.dataset

		var interim []int
		req := Request{Method: "GET", Target: "/", Interim: func(s int, _ http.Header) { interim = append(interim, s) }}
		if a, err := client.Do(t.Context(), []Source{source}, req); err == nil {
			a.Response.Body.Close()
		}

		if got := fmt.Sprint(sent[header.LastHop], sent[header.Dataset], interim); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestResumeSendsNoConditionOfTheClient(t *testing.T) {
	var sent http.Header
	client := clientThat(func(r *http.Request) int { sent = r.Header; return 500 })
	names := []string{"If-None-Match", "If-Modified-Since", "If-Match", "If-Unmodified-Since", "Accept-Encoding"}

	req := Request{Method: "GET", Target: "/", Header: http.Header{}}
	for _, name := range names {
		req.Header.Set(name, "1")
	}
	client.Resume(t.Context(), []Source{madeUpOrigin("a")}, req, 1, `"1"`, 2)

	hasCondition := slices.ContainsFunc(names, func(name string) bool { return sent[name] != nil })
	if hasCondition || sent.Get("Range") != "bytes=1-" || sent.Get("If-Range") != `"1"` {
		t.Errorf("sent %v", sent)
	}
}

func TestSlowGatewayTimeoutIsFinal(t *testing.T) {
	for took, want := range map[time.Duration]string{30 * time.Second: "b false", 31 * time.Second: "a true"} {
		synctest.Test(t, func(t *testing.T) {
			client := clientThat(func(r *http.Request) int {
				if r.URL.Host == "b.test" {
					return 200
				}
				time.Sleep(took)
				return 504
			})

			patient := madeUpOrigin("a")
			patient.Patience = time.Minute
			req := Request{Method: "GET", Target: "/", Repeatable: true}

			a, err := client.Do(t.Context(), []Source{patient, madeUpOrigin("b")}, req)
			if err != nil {
				t.Fatal(err)
			}
			defer a.Response.Body.Close()

			if got := fmt.Sprintf("%s %t", a.Source.Name, a.TimedOut); got != want {
				t.Errorf("after %s: got %s, want %s", took, got, want)
			}
		})
	}
}

func TestSourcesOwnTimeoutMakesARequestLate(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		client, source := clientOn(n, Config{}), serve(n, "a", hangs)
		source.Timeout = time.Second

		_, err := client.Do(t.Context(), []Source{source}, Request{Method: "GET", Target: "/", Repeatable: true})
		if failed, ok := err.(*Error); !ok || !failed.Late || failed.Unusable || failed.Unsafe {
			t.Errorf("got %#v", err)
		}
	})

	for err, want := range map[error]bool{ErrWaiting: true, errHeaderTimeout: true, errBusy: true, errNoLife: false} {
		if (Try{Err: err}).Late() != want {
			t.Errorf("%v: want %t", err, want)
		}
	}
}

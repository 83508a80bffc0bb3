package main

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/standin"
)

// get returns the error of a whole exchange. In synctest, the stand-in gets the request without a connection.
func get(sender *courtesy, address string) error {
	resp, err := (&http.Client{Transport: sender}).Get(address)
	if err != nil {
		return err
	}
	defer resp.Body.Close()

	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

const anyAddress = "http://127.0.0.1/info/ping"

func newPingServer() *standin.Server {
	return standin.New(standin.Config{Origin: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"ping":1}`)
	})})
}

func TestRequestsArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := newPingServer()
		sender := newCourtesy(server)

		start := time.Now()
		for range 51 {
			if err := get(sender, anyAddress); err != nil {
				t.Fatal(err)
			}
		}

		if took := time.Since(start); took != 10*time.Second {
			t.Errorf("51 requests took %v, want 10s", took)
		}
	})
}

func TestHostIsLeftAlone(t *testing.T) {
	for name, c := range map[string]struct {
		fault *standin.Fault
		want  int // requests that arrive, of two
	}{
		"429":          {&standin.Fault{Status: http.StatusTooManyRequests}, 1},
		"403":          {standin.Banned, 1},
		"broken":       {standin.BrokenConnection, 1},
		"silent":       {standin.LostRequest, 1},
		"stalled body": {standin.StalledBody, 2},
		"500":          {standin.InternalError, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			server := newPingServer()
			server.FailNext(c.fault)
			sender := newCourtesy(server)

			get(sender, anyAddress)
			err := get(sender, anyAddress)

			_, isSkipped := errors.AsType[notSent](err)
			if got := len(server.Log()); got != c.want || isSkipped != (c.want == 1) {
				t.Errorf("after %s: %d requests arrived, and the second gave %v; want %d", name, got, err, c.want)
			}
		})
	}
}

func TestLimitCountsEveryRequestThatArrives(t *testing.T) {
	for name, respond := range map[string]func(w http.ResponseWriter, r *http.Request, n int64){
		"redirects": func(w http.ResponseWriter, r *http.Request, n int64) {
			http.Redirect(w, r, fmt.Sprint("/", n), http.StatusFound)
		},
		"connections that break at their second request": func(_ http.ResponseWriter, _ *http.Request, n int64) {
			if n%2 == 0 {
				panic(http.ErrAbortHandler)
			}
		},
	} {
		var arrived atomic.Int64
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			respond(w, r, arrived.Add(1))
		}))

		sender := newCourtesy(server.Client().Transport)
		sender.interval = 0

		var err error
		for range 120 {
			err = get(sender, server.URL+"/file")
		}
		server.Close()

		if arrived.Load() > 100 || !strings.Contains(fmt.Sprint(err), "limit of 100") {
			t.Errorf("%s: %d requests arrived, and the last gave %v; want at most 100, and the limit", name,
				arrived.Load(), err)
		}
	}
}

func TestFailureIsOneShortLine(t *testing.T) {
	var out strings.Builder
	results := tally{out: &out, takeFailure: newCourtesy(nil).takeFailure}
	results.reporter("rest")("claim", "", errors.New("a\r\nok \x1b[2J"+strings.Repeat("x", 5000)))

	got := out.String()
	if !strings.HasPrefix(got, "FAIL  rest: claim: a  ok  [2Jx") || len(got) != maxLine+1 {
		t.Errorf("got %q, want one line of %d characters without control characters", got, maxLine)
	}
}

package fetch

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"runtime/debug"
	"strings"
	"testing"
	"testing/iotest"
	"time"
)

// The first region refuses the connection, so every request may go on. The second is slower than the third, which
// therefore wins only if both have the request at once.
func TestOnlyARepeatableRequestGoesToSeveralRegions(t *testing.T) {
	unbuffered := func() Request { return withUnbufferedBody(repeatable(), strings.NewReader("x")) }

	for name, c := range map[string]struct {
		req          Request
		regionFailed bool
		from         string
		after        time.Duration
	}{
		"repeatable":                      {repeatable(), false, "c", 300 * ms},
		"repeatable, after a failure":     {repeatable(), true, "c", 200 * ms},
		"not repeatable":                  {notRepeatable(), false, "b", 600 * ms},
		"not repeatable, after a failure": {notRepeatable(), true, "b", 600 * ms},
		"unbuffered":                      {unbuffered(), false, "b", 600 * ms},
		"unbuffered, after a failure":     {unbuffered(), true, "b", 600 * ms},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			c.req.RegionFailed = c.regionFailed
			s.expect(c.from, c.after, c.req, s.source(Region, "a", failsToConnectAfter(100*ms, errRefused)),
				s.source(Region, "b", respondsAfter(500*ms, 200)), s.source(Region, "c", respondsAfter(200*ms, 200)))

			if c.from == "b" && s.asked("c") > 0 {
				t.Error("two regions got the request")
			}
		})
	}

	onStage(t, "no region is left", func(t *testing.T, s *stage) {
		req := repeatable()
		req.RegionFailed = true
		s.expect("", 0, req)
	})
}

func TestLoneTryUsesTheCallersGoroutine(t *testing.T) {
	for name, kinds := range map[string][]Kind{"one origin": {Origin}, "two siblings": {Sibling, Sibling}} {
		onStage(t, name, func(t *testing.T, s *stage) {
			checksStack := func(r *http.Request) (*http.Response, error) {
				if !strings.Contains(string(debug.Stack()), "(*Client).Do(") {
					t.Error("the try has a goroutine of its own")
				}
				return respondsAfter(0, 200)(r)
			}

			var sources []Source
			for _, kind := range kinds {
				sources = append(sources, s.source(kind, "a", checksStack))
			}
			s.expect("a", 0, repeatable(), sources...)
		})
	}
}

func TestEachTryIsAnnounced(t *testing.T) {
	onStage(t, "two tries", func(t *testing.T, s *stage) {
		count := 0
		s.sending = func(Kind, string) { count++ }

		s.do(repeatable(), s.origin("a", respondsAfter(ms, 503)), s.origin("b", respondsAfter(ms, 200)))
		if count != 2 {
			t.Errorf("%d tries were announced, want 2", count)
		}
	})
}

func TestOnlyTheWinnerStaysOpen(t *testing.T) {
	onStage(t, "the loser is cancelled, and the winner's body can be read", func(t *testing.T, s *stage) {
		loser := make(chan context.Context, 1)
		a := s.origin("a", func(r *http.Request) (*http.Response, error) {
			loser <- r.Context()
			return neverResponds()(r)
		})

		answer, err := s.Do(t.Context(), []Source{a, s.origin("b", respondsAfter(ms, 200))}, repeatable())
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Response.Body.Close()

		if (<-loser).Err() == nil {
			t.Error("the loser still runs")
		}
		if _, err := answer.Response.Body.Read(make([]byte, 1)); err != nil {
			t.Errorf("reading the winner's body: %v", err)
		}
	})

	onStage(t, "the loser responds anyway", func(t *testing.T, s *stage) {
		a := s.origin("a", func(*http.Request) (*http.Response, error) {
			time.Sleep(time.Minute)
			return &http.Response{StatusCode: 200, Body: http.NoBody}, nil
		})
		s.expect("b", hedgeUnknown, repeatable(), a, s.origin("b", respondsAfter(0, 200)))
	})

	onStage(t, "error responses give way", func(t *testing.T, s *stage) {
		s.expect("d", 4*ms, repeatable(), s.origin("a", respondsAfter(ms, 421)), s.origin("b", respondsAfter(ms, 500)),
			s.origin("c", respondsAfter(ms, 503)), s.origin("d", respondsAfter(ms, 200)))
	})

	onStage(t, "the caller leaves as the response arrives", func(t *testing.T, s *stage) {
		ctx, leave := context.WithCancel(t.Context())
		b := s.origin("b", func(r *http.Request) (*http.Response, error) {
			defer leave()
			return respondsAfter(ms, 200)(r)
		})

		_, err := s.Do(ctx, []Source{s.origin("a", respondsAfter(ms, 503)), b}, repeatable())
		if !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want the caller's error", err)
		}
	})
}

func TestWhatAFailureTellsTheCaller(t *testing.T) {
	type flags struct{ unsent, unsafe, unusable, late bool }
	unbuffered := func() Request { return withUnbufferedBody(notRepeatable(), strings.NewReader("x")) }
	shortWait := repeatable()
	shortWait.Wait = time.Second

	for name, c := range map[string]struct {
		req           Request
		behaviour     transportFunc
		life, timeout time.Duration
		want          flags
	}{
		"refused":                 {req: unbuffered(), behaviour: failsAfter(0, errRefused), want: flags{unsent: true}},
		"refused, with body read": {req: unbuffered(), behaviour: readsBody(failsAfter(0, errRefused))},
		"reset": {req: notRepeatable(), behaviour: failsAfter(0, &net.OpError{Op: "read", Err: io.ErrClosedPipe}),
			want: flags{unsafe: true}},
		"closed within the header": {req: repeatable(), behaviour: failsAfter(0, io.ErrUnexpectedEOF)},
		"an interim status as the final one": {req: repeatable(), behaviour: respondsAfter(0, 101),
			want: flags{unusable: true}},
		"the caller's wait is over": {req: shortWait, behaviour: neverResponds()},
		"no sign of life":           {req: repeatable(), behaviour: neverResponds(), life: time.Second},
		"no sign of life, to the end": {req: repeatable(), behaviour: neverResponds(), life: never,
			want: flags{late: true}},
		"no sign of life, not repeatable": {req: notRepeatable(), behaviour: neverResponds(), life: time.Second,
			want: flags{unsafe: true, late: true}},
		"closed before its own timeout": {req: repeatable(), behaviour: failsAfter(0, io.EOF), timeout: time.Second},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			source := s.source(Sibling, "a", c.behaviour)
			source.Life, source.Timeout = c.life, c.timeout

			end := s.do(c.req, source)
			got := flags{end.failure.Unsent, end.failure.Unsafe, end.failure.Unusable, end.failure.Late}
			if len(end.failure.Tries) != 1 || got != c.want {
				t.Errorf("got %+v (%v), want %+v", got, end.err, c.want)
			}
		})
	}
}

func TestTotalTimeout(t *testing.T) {
	req := repeatable()
	req.Total = 5 * time.Second

	onStage(t, "no source starts after it", func(t *testing.T, s *stage) {
		end := s.expect("", req.Total, req, s.source(Sibling, "a", neverResponds()), s.origin("b", neverResponds()))
		if end.err != ErrTime || s.asked("b") > 0 {
			t.Errorf("got %v, and %d requests to the next source", end.err, s.asked("b"))
		}
	})

	for name, c := range map[string]struct {
		source     transportFunc
		wantUnsafe bool
	}{
		"a POST that was sent":     {neverResponds(), true},
		"a POST that was not sent": {failsToConnectAfter(never, errDialTimeout), false},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			post := notRepeatable()
			post.Total = req.Total

			end := s.expect("", post.Total, post, s.origin("a", c.source))
			if !errors.Is(end.err, ErrTime) || end.failure.Unsafe != c.wantUnsafe || end.failure.Late != c.wantUnsafe {
				t.Errorf("got %v (%+v), want ErrTime with Unsafe and Late: %t", end.err, end.failure, c.wantUnsafe)
			}
		})
	}

	onStage(t, "an earlier failure is the source's", func(t *testing.T, s *stage) {
		end := s.expect("", 0, req, s.origin("a", failsAfter(0, io.EOF)))
		if !errors.Is(end.err, io.EOF) {
			t.Errorf("got %v, want the source's error", end.err)
		}
	})
}

func TestWhatHealthChecksLearn(t *testing.T) {
	onStage(t, "not of a try that they cancelled", func(t *testing.T, s *stage) {
		a := s.source(Sibling, "a", neverResponds())
		a.Up = downAfter(t, time.Second)

		end := s.expect("", time.Second, repeatable(), a)
		if s.reported(errUnreachable) > 0 || end.failure.Unusable {
			t.Errorf("got %+v and %d reports", end.failure, s.reported(errUnreachable))
		}
	})

	onStage(t, "not of an edge that lacks the dataset", func(t *testing.T, s *stage) {
		a := s.source(Sibling, "a", respondsAfter(0, 200))
		a.Dataset = "other"

		s.expect("", 0, repeatable(), a)
		if s.reported(errOtherDataset) > 0 {
			t.Error("the edge was reported")
		}
	})

	onStage(t, "of a success, with its status", func(t *testing.T, s *stage) {
		end := s.expect("a", 0, repeatable(), s.origin("a", respondsAfter(0, 404)))
		if s.reported(nil) != 1 || end.answer.Tries[0].Status != 404 {
			t.Errorf("got %d reports, and the tries %+v", s.reported(nil), end.answer.Tries)
		}
	})
}

// downAfter returns a [Source.Up] for a source that health checks will find unreachable.
func downAfter(t *testing.T, wait time.Duration) context.Context {
	up, cancel := context.WithTimeout(t.Context(), wait)
	t.Cleanup(cancel)
	return up
}

func TestUnbufferedBody(t *testing.T) {
	broken := func() Request { return withUnbufferedBody(repeatable(), iotest.ErrReader(io.ErrClosedPipe)) }
	whole := func() Request { return withUnbufferedBody(repeatable(), strings.NewReader("x")) }

	onStage(t, "if it breaks off, the client is at fault", func(t *testing.T, s *stage) {
		end := s.do(broken(), s.origin("a", readsBody(failsAfter(0, io.EOF))))
		if !errors.Is(end.err, ErrRequestBody) || s.reported(io.EOF) > 0 {
			t.Errorf("got %v and %d reports", end.err, s.reported(io.EOF))
		}
	})

	onStage(t, "a response counts although it broke off", func(t *testing.T, s *stage) {
		s.expect("a", 0, broken(), s.origin("a", readsBody(respondsAfter(0, 413))))
	})

	onStage(t, "a 5xx is final", func(t *testing.T, s *stage) {
		s.expect("a", 0, whole(), s.origin("a", readsBody(respondsAfter(0, 503))), s.origin("b", respondsAfter(0, 200)))
	})

	onStage(t, "it is not hedged", func(t *testing.T, s *stage) {
		s.expect("a", 9*time.Second, whole(), s.origin("a", respondsAfter(9*time.Second, 200)),
			s.origin("b", respondsAfter(0, 200)))
	})

	onStage(t, "a closed idle connection is no failure", func(t *testing.T, s *stage) {
		closedIdle := func(r *http.Request) (*http.Response, error) {
			traceOf(r).GotConn(httptrace.GotConnInfo{Conn: &connection{}, Reused: true})
			return nil, io.EOF
		}

		s.expect("a", 0, whole(), s.origin("a", inTurn(readsBody(closedIdle), respondsAfter(0, 200))),
			s.origin("b", respondsAfter(0, 200)))
		if s.reported(io.EOF) > 0 {
			t.Error("the origin was reported")
		}
	})
}

func TestOnlyAnOriginThatCannotConnectInTimeIsBusy(t *testing.T) {
	for name, c := range map[string]struct {
		kind  Kind
		first transportFunc
		busy  bool
	}{
		"connect timeout":         {Origin, failsToConnectAfter(time.Second, errDialTimeout), true},
		"an edge":                 {Sibling, failsToConnectAfter(time.Second, errDialTimeout), false},
		"timeout when connected":  {Origin, failsAfter(time.Second, errDialTimeout), false},
		"refused":                 {Origin, failsToConnectAfter(time.Second, errRefused), false},
		"no error of the network": {Origin, failsToConnectAfter(time.Second, io.EOF), false},
	} {
		onStage(t, name, func(t *testing.T, s *stage) {
			s.keepSending("a", time.Second)

			end := s.do(repeatable(), s.source(c.kind, "a", inTurn(c.first, respondsAfter(0, 200))))
			if retried := end.err == nil; retried != c.busy {
				t.Errorf("got %v, want a retry: %t", end.err, c.busy)
			}
		})
	}
}

func TestRetriesOfABusyOriginEnd(t *testing.T) {
	onStage(t, "once the caller's wait has passed", func(t *testing.T, s *stage) {
		s.keepSending("a", time.Minute)
		req := repeatable()
		req.Wait = 2500 * ms

		s.expect("", 3*time.Second, req, s.origin("a", failsToConnectAfter(time.Second, errDialTimeout)))
	})
}

func TestOnlyA504OfAPatientSourceHasTimedOut(t *testing.T) {
	onStage(t, "a late 503", func(t *testing.T, s *stage) {
		a := s.origin("a", respondsAfter(40*time.Second, 503))
		a.Patience = time.Minute
		s.expect("b", 40*time.Second, repeatable(), a, s.origin("b", respondsAfter(0, 200)))
	})
}

package singleflight_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/util/singleflight"
)

const never = time.Hour

var errRefused = errors.New("refused")

// caller arrives at a second. Its own run would take some time, and then return the caller's name or an error.
type caller struct {
	name         string
	at           int
	takes        time.Duration
	fails, quick bool // quick work has another key
	leaves       int  // at this second, if not zero
}

// play returns what each caller gets and when, and which runs were overtaken.
func play(callers []caller, adjust func(*singleflight.Work[string])) string {
	var group singleflight.Group[bool, string]
	began := time.Now()

	results := make([]chan string, len(callers))
	overtaken := make(chan string, len(callers))

	for i, c := range callers {
		results[i] = make(chan string, 1)

		work := singleflight.Work[string]{Kind: singleflight.Kind{Name: "lookup"}}
		work.Run = func(ctx context.Context, _ func(string) bool) (string, error) {
			select {
			case <-time.After(c.takes):
			case <-ctx.Done():
				if context.Cause(ctx) == singleflight.ErrOvertaken {
					overtaken <- fmt.Sprintf("%s@%.0f ", c.name, time.Since(began).Seconds())
				}
				return "", ctx.Err()
			}

			if c.fails {
				return "", errRefused
			}
			return c.name, nil
		}

		go func() {
			time.Sleep(time.Duration(c.at) * time.Second)
			adjust(&work)

			ctx, cancel := context.WithCancel(context.Background())
			defer cancel()
			if c.leaves > 0 {
				time.AfterFunc(time.Duration(c.leaves-c.at)*time.Second, cancel)
			}

			got, shared, err := group.Do(ctx, c.quick, work)
			if err != nil {
				got = map[error]string{errRefused: "refused", context.Canceled: "left", singleflight.ErrLate: "late"}[err]
			} else if shared {
				got += "(shared)"
			}
			results[i] <- fmt.Sprintf("%s@%.0f ", got, time.Since(began).Seconds())
		}()
	}

	synctest.Sleep(3 * never)
	close(overtaken)

	story := ""
	for _, result := range results {
		story += <-result
	}
	story += "| "
	for run := range overtaken {
		story += run
	}
	return story
}

func TestSecondRun(t *testing.T) {
	responds := func(w *singleflight.Work[string]) { w.Responds = func(time.Time) bool { return true } }
	silent := func(*singleflight.Work[string]) {}
	lost := caller{name: "a", takes: never}

	for name, c := range map[string]struct {
		callers []caller
		adjust  func(*singleflight.Work[string])
		want    string
	}{
		"a young run is shared": {[]caller{{name: "a", takes: 9 * time.Second}, {name: "b", at: 4}}, responds,
			"a@9 a(shared)@9 | "},
		"a source that answers nothing gets no second request": {[]caller{lost, {name: "b", at: 60}}, silent,
			"a@3600 a(shared)@3600 | "},
		"the first answer wins": {[]caller{lost, {name: "b", at: 6}}, responds, "b(shared)@6 b@6 | a@6 "},
		"the older may still win": {[]caller{{name: "a", takes: 9 * time.Second}, {name: "b", at: 6, takes: never}},
			responds, "a@9 a(shared)@9 | b@9 "},
		"a failure goes only to its caller": {
			[]caller{{name: "a", takes: 9 * time.Second}, {name: "b", at: 6, fails: true}}, responds, "a@9 refused@6 | "},
		"prompt work of the same kind allows a retry, and the oldest stays": {
			[]caller{lost, {name: "q", at: 1, quick: true}, {name: "b", at: 6, takes: never}, {name: "r", at: 7, quick: true},
				{name: "c", at: 16, takes: time.Second}}, silent,
			"c(shared)@17 q@1 c(shared)@17 r@7 c@17 | b@16 a@17 "},
		"the newer gives way": {
			[]caller{lost, {name: "b", at: 6, takes: never}, {name: "c", at: 16, takes: time.Second}}, responds,
			"c(shared)@17 c(shared)@17 c@17 | b@16 a@17 "},
		"a second run gets twice the time": {
			[]caller{lost, {name: "b", at: 6, takes: 10 * time.Second}, {name: "c", at: 15}}, responds,
			"b(shared)@16 b@16 b(shared)@16 | a@16 "},
		"retries do not prolong a wait": {
			[]caller{{name: "a", takes: 30 * time.Second, fails: true}, {name: "b", at: 1},
				{name: "c", at: 20, takes: 25 * time.Second}},
			func(w *singleflight.Work[string]) {
				responds(w)
				w.Deadline = time.Now().Add(30 * time.Second)
			}, "refused@30 late@31 c@45 | "},
	} {
		synctest.Test(t, func(t *testing.T) {
			if got := play(c.callers, c.adjust); got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		})
	}
}

func TestRunThatOutlastsItsCallers(t *testing.T) {
	for _, c := range []struct {
		anew, sends bool
		want        string
	}{
		{want: "left@2 a@20 | "},
		{sends: true, want: "left@2 b@10 | a@10 "},
		{anew: true, want: "left@2 b@10 | "},
	} {
		synctest.Test(t, func(t *testing.T) {
			outlast := func(w *singleflight.Work[string]) {
				run := w.Run

				w.Anew = c.anew
				w.Responds = func(time.Time) bool { return true }
				w.Run = func(ctx context.Context, publish func(string) bool) (string, error) {
					if sent := singleflight.Outlast(ctx, func(bool) {}); c.sends {
						sent()
					}
					return run(ctx, publish)
				}
			}

			got := play([]caller{{name: "a", takes: 20 * time.Second, leaves: 2}, {name: "b", at: 10}}, outlast)
			if got != c.want {
				t.Errorf("%+v: got %q", c, got)
			}
		})
	}
}

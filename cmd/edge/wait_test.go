package main

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// stepLimit is the longest wait for one event. A node that has missed probes is distrusted for a minute of it.
const stepLimit = 2 * time.Minute

// eventually calls try until it succeeds, ever less often.
func eventually(t *testing.T, what string, try func() error) {
	t.Helper()
	begin := time.Now()

	for {
		waited := time.Since(begin)

		err := try()
		if err == nil {
			return
		}
		if waited > stepLimit {
			t.Fatalf("%s: not within %s: %v", what, stepLimit, err)
		}
		<-time.After(min(10*time.Millisecond+waited/2, time.Second/2))
	}
}

func waitUntilTrue(t *testing.T, what string, condition func() bool) {
	t.Helper()
	eventually(t, what, func() error {
		if !condition() {
			return errors.New("it has not happened")
		}
		return nil
	})
}

func (r *testNode) eventually(what string, try func() error) {
	r.t.Helper()
	eventually(r.t, r.config.Node+": "+what, try)
}

// shows waits until a page of the admin listener contains want.
func (r *testNode) shows(path, want string) {
	r.t.Helper()
	r.expectPage(r.config.Admin, path, want)
}

// await repeats look until its result contains want.
func (r *testNode) await(want string, look func() string) {
	r.t.Helper()
	r.eventually(want, func() error { return contains(look(), want) })
}

func (r *testNode) expectPage(at, path, want string) {
	r.t.Helper()
	r.eventually(path, func() error { return contains(r.get(at, path), want) })
}

func (r *testNode) expectOutput(want string, args ...string) {
	r.t.Helper()
	r.eventually(fmt.Sprint(args), func() error { return contains(r.command(args...), want) })
}

// contains returns an error unless s contains want.
func contains(s, want string) error {
	if !strings.Contains(s, want) {
		return fmt.Errorf("no %q in\n%s", want, s)
	}
	return nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

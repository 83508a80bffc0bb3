package health

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// Each letter is the vote of one observer on a node that Self does not probe: it serves, serves without VEP, drains or
// is unreachable.
func TestVerdictOnANodeThatOthersProbe(t *testing.T) {
	for votes, want := range map[string]string{
		"": "unknown []", "ssu": "serving []", "su": "unreachable []", "sd": "draining []", "du": "draining []",
		"duu": "unreachable []", "v": "serving [vep]", "vs": "serving []", "vvs": "serving [vep]", "vvsu": "serving [vep]",
	} {
		e := Electorate{Self: "self", Nodes: []Node{{"self", "a"}, {"far", "b"}}, Own: map[string]State{},
			Said: map[string]Said{}}
		for i, vote := range votes {
			name := fmt.Sprint("observer-", i)
			e.Nodes, e.Own[name] = append(e.Nodes, Node{name, "a"}), Serving
			e.Said[name] = map[rune]Said{
				'v': {Without: map[string][]string{"far": {"vep"}}},
				'd': {Not: map[string]State{"far": Draining}},
				'u': {Not: map[string]State{"far": Unreachable}},
			}[vote]
		}

		if v := Verdicts(e)["far"]; fmt.Sprintf("%s %s", v.State, v.Without) != want {
			t.Errorf("%q: %+v, want %s", votes, v, want)
		}
	}
}

func TestWarmedNodeServesAfterOneProbe(t *testing.T) {
	for warming, want := range map[bool]State{true: Serving, false: Draining} {
		m := newMachine(defaultRules, t0)
		m.step(sample{outcome: drains, warming: warming}, t0)
		m.step(sample{outcome: succeeded}, t0)
		if m.state != want {
			t.Errorf("warming %v: %s", warming, m.state)
		}
	}
}

func TestHoldTimeDoublesUpToEightMinutes(t *testing.T) {
	var l Losses
	now := t0

	// The last outage follows a steady period, so it counts as a first one.
	for i, minutes := range []time.Duration{1, 2, 4, 8, 8, 1} {
		if i == 5 {
			now = now.Add(10*time.Minute + time.Second)
			l.Update(nil, now)
		}

		l.Update([]string{"vep"}, now)
		lost := now
		for l.Update(nil, now); len(l.Now()) > 0 && now.Sub(lost) < time.Hour; l.Update(nil, now) {
			now = now.Add(time.Second)
		}
		if held := now.Sub(lost); held != minutes*time.Minute {
			t.Errorf("outage %d is held for %s, want %d minutes", i+1, held, minutes)
		}
	}
}

func TestProbeTimesFollowTheRoundTrip(t *testing.T) {
	for rtt, want := range map[time.Duration]string{0: "2s 2s 3s", 10: "150ms 1s 1s", 400: "550ms 1.4s 1.4s",
		2000: "2.55s 2s 3s"} {
		p := pace{maxTimeout: 2 * time.Second, assumedRTT: rtt * time.Millisecond}
		suspect := &target{slowestHead: p.assumedRTT, suspect: true}
		head := New(Config{}).planProbe(suspect, Target{ConnectOnly: true}, 0, false).timeout
		if got := fmt.Sprint(p.lateAfter(), p.timeout(), head); got != want {
			t.Errorf("%s: late, timeout and timeout of HEAD are %s, want %s", p.assumedRTT, got, want)
		}
	}
}

func TestTimeoutOfASlowTargetFollowsItsLatency(t *testing.T) {
	h := New(Config{})
	slow := &target{Patience: 30 * time.Second, machine: newMachine(defaultRules, t0)}

	for _, step := range []struct{ took, latency, limit time.Duration }{{16, 16, 30}, {3, 12, 25}, {10, 10, 21}} {
		h.probedSlowly(slow, result{took: step.took * time.Second, began: t0}, t0)

		plan := h.planProbe(slow, slow.Target, 2*time.Second, true)
		if slow.status().Latency != step.latency*time.Second || plan.timeout != step.limit*time.Second {
			t.Errorf("after %d s: latency %s, timeout %s", step.took, slow.status().Latency, plan.timeout)
		}
	}
}

func TestEachPartOfAResponseCountsAsAChange(t *testing.T) {
	for _, got := range []result{{release: "1"}, {tag: "1"}, {catalogue: "1"}, {body: Answer{NoOrigin: true}},
		{body: Answer{SlowOrigin: true}}, {body: Answer{Without: []string{"vep"}}}} {
		var edge target
		got.outcome = succeeded
		if !edge.readResponse(got, t0) || edge.readResponse(got, t0) {
			t.Errorf("%+v is not one change", got)
		}
	}

	if (OriginReport{Slow: true}).equal(OriginReport{}) {
		t.Error("a dataset's slow origin is no change")
	}
}

func TestChangedProbeResetsTheHistory(t *testing.T) {
	var known target
	for spec, want := range map[Target]bool{{URL: "a"}: false, {Host: "a"}: false, {ConnectOnly: true}: false,
		{Every: 1}: false, {Patience: 1}: true} {
		if known.sameProbe(spec) != want {
			t.Errorf("%+v: want %v", spec, want)
		}
	}
}

func TestOnlyAFailedDialHadNoConnection(t *testing.T) {
	if connected(&net.OpError{Op: "dial"}) || !connected(&net.OpError{Op: "read"}) || !connected(errors.New("status")) {
		t.Error("failures are told apart wrongly")
	}
}

func TestClassesOfOtherMachinesAreLimited(t *testing.T) {
	longest := strings.Repeat("x", 64)
	if got := validClasses([]string{longest + "x", longest, "\x7f", "é", "~"}); fmt.Sprint(got) != "["+longest+" ~]" {
		t.Errorf("%q", got)
	}

	var many []string
	for i := range 65 {
		many = append(many, fmt.Sprint(i))
	}
	if got := validClasses(many); len(got) != 64 {
		t.Errorf("%d classes", len(got))
	}
}

func TestOriginThatTimesOutIsToldFromOneThatRefuses(t *testing.T) {
	for _, cause := range []error{os.ErrDeadlineExceeded, errors.New("refused")} {
		h := New(Config{Failures: 1})
		spec := Target{ID: "a", ConnectOnly: true}
		h.targets["a"] = &target{Target: spec, machine: newMachine(h.rulesOf(spec), t0)}

		h.ReportFailure("a", &net.OpError{Op: "dial", Err: cause})
		if s := h.View().Status["a"]; s.State != Unreachable || s.TimedOut != os.IsTimeout(cause) {
			t.Errorf("%v: %+v", cause, s)
		}
	}
}

func TestOnlyTheSameServerPassesOnItsSlowness(t *testing.T) {
	h := New(Config{})
	h.targets["a"] = &target{server: server{address: "a"}, slowness: slowness{latency: time.Second}}

	for address, want := range map[string]bool{"a": true, "b": false} {
		added := &target{Patience: time.Minute, server: server{address: address}}
		h.inheritSlowness(added)
		if added.slowness.slow() != want {
			t.Errorf("at %s: want %v", address, want)
		}
	}
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestStatusRepeatsTheResponse(t *testing.T) {
	get := func(status int, body string, header ...string) result {
		c := &http.Client{Transport: transportFunc(respond(status, body, header...))}
		return New(Config{}).probe(t.Context(), c, Target{Kind: Edge, URL: "http://edge.test"}, time.Minute)
	}

	for body, want := range map[string]string{`{"no_origin":true}`: "true false", `{"slow_origin":true}`: "false true"} {
		var node target
		node.readResponse(get(200, body, "Ensembl-Release", "115", "ETag", "tag", "Mirror-Catalogue", "sum"), t0)

		s := node.status()
		if got := fmt.Sprint(s.NoOrigin, s.SlowOrigin); got != want || s.Release+s.Tag+s.Catalogue != "115tagsum" {
			t.Errorf("%s: %+v", body, s)
		}
	}

	for _, warming := range []bool{false, true} {
		got := get(503, fmt.Sprintf(`{"state":"draining","warming":%v}`, warming))
		if got.sample != (sample{outcome: drains, warming: warming}) {
			t.Errorf("warming %v: %+v", warming, got)
		}
	}
}

func TestServerOfATarget(t *testing.T) {
	for raw, want := range map[string]string{"http://a.test/x": "a.test:80", "https://a.test": "a.test:443",
		"https://[::1]:81": "[::1]:81", "ftp://a.test": "", "http:///x": ""} {
		if got, _ := authority(raw); got != want {
			t.Errorf("%s: %q, want %q", raw, got, want)
		}
	}

	if got := serverOf(Target{URL: "http://a.test:81/x", Host: "b.test"}); got != (server{"a.test:81", "b.test"}) {
		t.Errorf("a virtual host is %+v", got)
	}
}

func TestThirtyNodesAreAMesh(t *testing.T) {
	var nodes []Node
	for i := range 31 {
		nodes = append(nodes, Node{fmt.Sprint("b-", i), "b"})
	}
	for i := range 15 {
		nodes[i].Region = "a"
	}

	mesh, large := Observed(nodes[0], nodes[:30], nil), Observed(nodes[0], nodes, nil)
	if len(mesh) != 29 || len(large) >= 29 {
		t.Errorf("one of 30 nodes probes %d, and one of 31 probes %d", len(mesh), len(large))
	}
}

func TestLostClassesAreSorted(t *testing.T) {
	var l Losses
	l.Update(strings.Fields("j i h g f e d c b a"), t0)
	if len(l.Now()) != 10 || !slices.IsSorted(l.Now()) {
		t.Error(l.Now())
	}
}

func TestVotesOfOtherMachinesKeepTheirStates(t *testing.T) {
	for state, want := range map[State]State{Unknown: Unknown, Draining: Draining, Unreachable: Unreachable,
		Serving: Unreachable, "odd": Unreachable} {
		if said, _ := ReadSaid(Said{Not: map[string]State{"a": state}}.Encode(nil)); said.of("a") != want {
			t.Errorf("%s is read as %s", state, said.of("a"))
		}
	}
}

func TestHeldTargetServesAtTheTimeThatItNames(t *testing.T) {
	for name, outage := range map[string]sample{"a crash": {outcome: failed}, "a drain": {outcome: drains}} {
		m, now := newMachine(defaultRules, t0), t0
		repeat := func(s sample, times int) {
			for range times {
				now = now.Add(time.Second)
				m.step(s, now)
			}
		}

		repeat(sample{outcome: succeeded}, 1)
		for range 2 {
			repeat(outage, 3)
			if until := m.heldUntil(); !until.IsZero() {
				t.Errorf("%s: a target that is out is held until %v", name, until)
			}
			repeat(sample{outcome: succeeded, restarted: true}, 4)
		}

		until := m.heldUntil()
		for m.state != Serving {
			repeat(sample{outcome: succeeded}, 1)
		}
		if !now.Equal(until) || !m.heldUntil().IsZero() {
			t.Errorf("%s: it serves at %v, and was held until %v", name, now, until)
		}
	}
}

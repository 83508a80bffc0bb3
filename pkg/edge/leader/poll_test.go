package leader

import (
	"errors"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

func TestWhenAPollCountsAsFailed(t *testing.T) {
	running := func(d, latency time.Duration) origin {
		return origin{pollBegan: present.Add(-d), source: fetch.Source{Latency: latency}}
	}

	for _, c := range []struct {
		name   string
		origin origin
		want   bool
	}{
		{"none is running", origin{}, false},
		{"an error", origin{gotError: true}, true},
		{"a request has waited in vain", origin{keptRequestWaiting: true}, true},
		{"it is running", running(overdueAfter-1, 0), false},
		{"it is overdue", running(overdueAfter, 0), true},
		{"the origin is distant", running(overdueAfter, time.Millisecond), false},
	} {
		if got := c.origin.hasFailedPoll(present); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestSlowOriginGetsOnePollAtATime(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115, r115)
		n.run()

		slow, other := n.servers[0], n.servers[1]
		slow.serve(r115, time.Hour)
		slow.takeRequests()
		other.takeRequests()

		// Each of the other origin's polls ends with a new view, and wakes the waiting response.
		n.catchUp(slow, responseOf(r116))
		if got := other.takeRequests(); got != 1 {
			t.Errorf("the other origin got %d polls while a response waited", got)
		}

		n.PollNow()
		time.Sleep(time.Second)
		if got := slow.takeRequests(); got != 1 {
			t.Errorf("the slow origin got %d polls", got)
		}
	})
}

func TestNoRequestWaitsForAServerWithoutACatalogue(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115)
		site := &catalogueServer{source: fetch.Source{Kind: fetch.Origin, Name: "site",
			URL: &url.URL{Scheme: "http", Host: "site"}}}
		network.Host("site").Serve(http.NotFoundHandler())
		n.Origins = listing(n.servers[0], site)
		n.run()

		n.catchUp(site, responseOf(r116)) // its poll starts the next pause
		if waited := n.catchUp(site, responseOf(r117)); waited > 0 {
			t.Errorf("a response waits for %s", waited)
		}
	})
}

func TestMissedDeadlineMarksOnlyAMissingPoll(t *testing.T) {
	waitedFor := &origin{name: "a", round: 1}
	other := &origin{name: "b", round: 1}
	justPolled := &origin{name: "c", round: 2}

	p := &poller{Keeper: &Keeper{origins: []*origin{waitedFor, other, justPolled}}}
	p.recordMissedDeadline("a", 1)
	p.recordMissedDeadline("c", 1)

	for o, want := range map[*origin]bool{waitedFor: true, other: false, justPolled: false} {
		if o.hasFailedPoll(present) != want || o.owesPoll() != want {
			t.Errorf("%s: failed %t, owes a poll %t; want %t", o.name, o.hasFailedPoll(present), o.owesPoll(), want)
		}
	}
}

func TestOriginsAreObservedWithTheirHealth(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network, r115, r115)
		n.InReplicas = func(origin string) bool { return origin == "b" }

		e := n.observe([]fetch.Source{{Name: "b", Latency: time.Second}})
		a, b := e.origins[0], e.origins[1]
		if a.reachable || a.regional || !b.reachable || !b.regional {
			t.Errorf("got %+v and %+v", a, b)
		}
		if got := n.origins[1].allowForDistance(0); got != 2*time.Second {
			t.Errorf("the distant origin gets %s more", got)
		}
	})
}

func TestResultOfAPoll(t *testing.T) {
	simnet.Run(t, func(t *testing.T, network *simnet.Network) {
		n := newPolledNode(t, network)
		p, o := n.idlePoller(), &origin{}

		header := http.Header{"Mirror-Pull": {apispec.Pull{Serial: 2}.Field()},
			"Mirror-Upstream": {apispec.UpstreamStatus{State: apispec.UpstreamUp}.Field()}}
		p.recordPoll(o, 1, downloaded{header: header}, errors.New("no catalogue yet"))
		if o.pull == nil || o.mirror == nil {
			t.Errorf("the progress is %v, and the upstream server %v", o.pull, o.mirror)
		}

		n.savedHash = serial1.Hash
		p.recordPoll(o, 2, downloaded{version: serial1}, nil)
		if n.savedHash != "" {
			t.Error("a catalogue that the origin has confirmed is not saved again")
		}

		p.recordPoll(o, 3, downloaded{version: foreignSerial2}, nil)
		if !slices.Equal(o.keys, []string{"ours", "theirs"}) {
			t.Errorf("the origin was seen with the keys %q", o.keys)
		}
	})
}

func TestWhichTagOfAProbeStartsAPoll(t *testing.T) {
	e := seeing(up(r115), up(r116))
	origins := []*origin{{observation: e.origins[0], etag: `"a"`}, {observation: e.origins[1], etag: `"b"`}}
	k := keeperWith(newView(r115, serving("a", r115), e, origins))

	for i, c := range []struct {
		tag  string
		want bool
	}{
		{"b", true}, {"b", false}, {"a", false}, {"b", true}, {r115.Hash, false}, {"", false},
		{"unknown", true}, {"unknown", true},
	} {
		k.Notice(c.tag)
		if got := len(k.wake) > 0; got != c.want {
			t.Errorf("probe %d, with %q: a poll starts: %t", i+1, c.tag, got)
		}
		k.wake = make(chan struct{}, 1)
	}

	empty := New(Config{})
	empty.Notice("unknown")
	if len(empty.wake) > 0 {
		t.Error("an empty node starts a further poll")
	}
}

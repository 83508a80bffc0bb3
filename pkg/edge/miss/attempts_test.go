package miss

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe"
)

var errNoResponse = errors.New("no response")

// An ending is the way in which an attempt at a source ends.
type ending func(fetch.Source) (Reply, error)

// watchedBody is the body of a response.
type watchedBody struct {
	io.Reader
	closed bool
}

func (b *watchedBody) Close() error {
	b.closed = true
	return nil
}

func answerOf(source fetch.Source, status int) *fetch.Answer {
	return &fetch.Answer{Source: source,
		Response: &http.Response{StatusCode: status, Header: http.Header{}, ContentLength: -1, Body: new(watchedBody)}}
}

func accepted(source fetch.Source) (Reply, error) { return Reply{Answer: answerOf(source, 200)}, nil }

func inReserve(status int) ending {
	return func(source fetch.Source) (Reply, error) {
		return Reply{Answer: answerOf(source, status), reserve: true}, nil
	}
}

func failing(err error) ending { return func(fetch.Source) (Reply, error) { return Reply{}, err } }

func refusedFor(reason error) ending {
	return func(source fetch.Source) (Reply, error) { return Reply{}, refuse(answerOf(source, 200), reason) }
}

func worseThanCopy(source fetch.Source) (Reply, error) {
	return Reply{}, preferCopy(answerOf(source, 500), errFailing, "a detail")
}

// walked describes a walk.
type walked struct {
	Reply
	err      error
	asked    []string // the first source of each attempt
	attempts []attempt
}

// walkWith walks through the stage's steps. The attempts end in the given ways, and any further ones get no response.
// It checks that each response is either returned or closed.
func (s *stage) walkWith(ctx context.Context, stored httpcache.Lookup, endings ...ending) (w walked) {
	var answers []*fetch.Answer

	w.Reply, w.err = s.walk(ctx, s.sources(shareable), stored, func(_ context.Context, at attempt) (Reply, error) {
		w.asked, w.attempts = append(w.asked, at.sources[0].URL.Host), append(w.attempts, at)
		if len(w.asked) > len(endings) {
			return Reply{}, errNoResponse
		}

		got, err := endings[len(w.asked)-1](at.sources[0])
		if got.Answer != nil {
			answers = append(answers, got.Answer)
		}
		return got, err
	})

	for _, a := range answers {
		if closed := a.Response.Body.(*watchedBody).closed; closed == (a == w.Answer) {
			s.t.Errorf("after %q, the response of %s is closed: %t", w.asked, a.Source.Name, closed)
		}
	}
	return w
}

func TestWhatAWalkEndsWith(t *testing.T) {
	network := scene{nodes: everyNode, origins: []sceneOrigin{{host: "first"}, {host: "second"}}}
	lost, otherData := failing(errNoResponse), refusedFor(ErrOtherData)

	for _, c := range []struct {
		name     string
		changes  []change
		endings  []ending
		asked    []string
		wantFrom string
		wantErr  error
	}{
		{name: "a response", endings: []ending{accepted}, asked: neighbour, wantFrom: "asia-2"},
		{name: "no response", endings: []ending{failing(errPurged), lost, lost, failing(errPurged)},
			asked: []string{"asia-2", "first", "asia-2", "europe-1"}, wantErr: errNoResponse},
		{name: "a bypass", endings: []ending{failing(httpcache.ErrPass)}, asked: neighbour, wantErr: httpcache.ErrPass},
		{name: "a whole batch", endings: []ending{failing(gather.ErrWhole)}, asked: neighbour, wantErr: gather.ErrWhole},
		{name: "overload", changes: []change{overloaded}, asked: neighbour, wantErr: ErrOverloaded},

		{name: "a copy, then a response", endings: []ending{inReserve(200), accepted},
			asked: []string{"asia-2", "first"}, wantFrom: "first"},
		{name: "a copy, then an error", endings: []ending{inReserve(200), inReserve(500)},
			asked: []string{"asia-2", "first"}, wantFrom: "asia-2"},
		{name: "an error, then a copy", endings: []ending{lost, inReserve(500), lost, inReserve(200)},
			asked: []string{"asia-2", "first", "asia-2", "europe-1"}, wantFrom: "europe-1"},
		{name: "an error, then a sibling's copy", endings: []ending{lost, inReserve(500), accepted},
			asked: []string{"asia-2", "first", "asia-2"}, wantFrom: "asia-2"},
		{name: "two errors", endings: []ending{lost, inReserve(500), lost, inReserve(502)},
			asked: []string{"asia-2", "first", "asia-2", "europe-1"}, wantFrom: "first"},

		{name: "a refusal", endings: []ending{lost, otherData, accepted},
			asked: []string{"asia-2", "first", "second"}, wantFrom: "second"},
		{name: "a refusal, then no response", endings: []ending{lost, otherData},
			asked: []string{"asia-2", "first", "second", "asia-2", "europe-1"}, wantErr: ErrOtherData},
		{name: "the refusal of an upload", changes: []change{notResendable},
			endings: []ending{failing(&fetch.Error{Unsent: true}), otherData},
			asked:   []string{"asia-2", "first"}, wantErr: ErrOtherData},
		{name: "a refusal that ends the step", endings: []ending{lost, worseThanCopy},
			asked: []string{"asia-2", "first", "asia-2", "europe-1"}, wantErr: errFailing},
	} {
		network.run(t, func(s *stage) {
			s.apply(c.changes)
			got := s.walkWith(s.t.Context(), httpcache.Lookup{}, c.endings...)

			from := ""
			if got.Answer != nil {
				from = got.Answer.Source.URL.Host
			}
			if !slices.Equal(got.asked, c.asked) || from != c.wantFrom || !errors.Is(got.err, c.wantErr) {
				t.Errorf("%s: asked %q, got a response from %q and %v; want %q, %q and %v", c.name, got.asked, from, got.err,
					c.asked, c.wantFrom, c.wantErr)
			}
		})
	}
}

func TestWalkEndsWhenItsClientHasLeft(t *testing.T) {
	scene{nodes: everyNode}.run(t, func(s *stage) {
		ctx, leave := context.WithCancel(s.t.Context())
		leave()

		if got := s.walkWith(ctx, httpcache.Lookup{}); !slices.Equal(got.asked, neighbour) {
			t.Errorf("asked %q, want only the sibling", got.asked)
		}
	})
}

func TestOwnStaleCopyReplacesAFailure(t *testing.T) {
	for _, c := range []struct {
		ending     ending
		wantStatus int
		wantDetail string
	}{
		{failing(errNoResponse), 0, httpcache.InsteadOfError},
		{refusedFor(ErrOtherData), 0, httpcache.InsteadOfError},
		{worseThanCopy, 500, "a detail"},
	} {
		scene{nodes: europe}.run(t, func(s *stage) {
			got := s.walkWith(s.t.Context(), s.storeStaleCopy(), c.ending)
			if got.Response == nil || got.FwdStatus != c.wantStatus || got.Detail != c.wantDetail || len(got.asked) != 1 {
				t.Errorf("asked %q and got %+v, want the copy with %d and %q", got.asked, got.Response, c.wantStatus,
					c.wantDetail)
			}
		})
	}
}

func TestCopyThatIsPurgedDuringTheWalkIsNotServed(t *testing.T) {
	scene{}.run(t, func(s *stage) {
		stored := s.storeStaleCopy()
		purged(s)

		if got := s.walkWith(s.t.Context(), stored); got.err == nil {
			t.Errorf("got %+v, want an error", got.Response)
		}
	})
}

func TestTimeAndSourcesAfterARefusal(t *testing.T) {
	for _, c := range []struct {
		reason error
		want   []string
		left   time.Duration
	}{
		{ErrOtherData, []string{"second", "down"}, 90 * time.Second},
		{errUnconfirmed, []string{"second"}, 2 * time.Second},
	} {
		scene{origins: []sceneOrigin{{host: "first"}, {host: "second"}, downOrigin}}.run(t, func(s *stage) {
			slowly := func(source fetch.Source) (Reply, error) {
				time.Sleep(10 * time.Second)
				return refusedFor(c.reason)(source)
			}

			attempts := s.walkWith(s.t.Context(), httpcache.Lookup{}, slowly).attempts
			got, left := hostsOf(attempts[1].sources), time.Until(attempts[1].deadline)
			if !slices.Equal(got, c.want) || left != c.left || attempts[0].route == attempts[1].route {
				t.Errorf("%v: got %q for %s on the route %q, want %q for %s", c.reason, got, left, attempts[1].route, c.want,
					c.left)
			}
		})
	}
}

func TestOnlyAnOriginsDenialCountsAsHeld(t *testing.T) {
	const held = `mirrornet_negative_answers_total{node="asia-1",region="asia",result="held"}`
	denial, lost := refusedFor(errUnconfirmed), failing(errNoResponse)

	scene{nodes: neighbour, ownMetrics: observe.NewMetrics("asia-1", "asia")}.run(t, func(s *stage) {
		s.walkWith(s.t.Context(), httpcache.Lookup{}, denial, lost)
		s.walkWith(s.t.Context(), httpcache.Lookup{}, lost, denial)

		w := httptest.NewRecorder()
		s.metrics.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		if !strings.Contains(w.Body.String(), held+" 1\n") {
			t.Errorf("%s is not 1", held)
		}
	})
}

func TestWhatAFailedParentMeansForLaterSteps(t *testing.T) {
	for _, c := range []struct {
		name       string
		scene      scene
		wantShield bool
		wantLeft   time.Duration
	}{
		{"a parent", scene{nodes: europe, parent: true}, false, 10 * time.Second},
		{"a shield", scene{nodes: europe, shield: true}, true, 10 * time.Second},
	} {
		c.scene.run(t, func(s *stage) {
			hanging := func(fetch.Source) (Reply, error) {
				time.Sleep(95 * time.Second)
				return Reply{}, errNoResponse
			}

			next := s.walkWith(s.t.Context(), httpcache.Lookup{}, hanging).attempts[1]
			if left := time.Until(next.deadline); next.shieldFailed != c.wantShield || left != c.wantLeft {
				t.Errorf("%s: got %t and %s, want %t and %s", c.name, next.shieldFailed, left, c.wantShield, c.wantLeft)
			}
		})
	}
}

func TestStaleCopyShortensAStep(t *testing.T) {
	for _, c := range []struct {
		hasCopy, reachableOnly bool
		want                   time.Duration
		wantSources            int
	}{{false, true, 100 * time.Second, 2}, {true, false, time.Second, 2}, {true, true, time.Second, 1}} {
		scene{origins: []sceneOrigin{{host: "main"}, downOrigin}}.run(t, func(s *stage) {
			soFar := progress{began: time.Now()}
			if c.hasCopy {
				soFar.stored = s.storeStaleCopy()
			}

			st := s.originsStep()
			st.staleTimeout, st.reachableOnly = time.Second, c.reachableOnly
			st = s.begin(st, soFar)
			if got := time.Until(st.deadline); got != c.want || len(st.sources) != c.wantSources {
				t.Errorf("%+v: got %s for %q", c, got, hostsOf(st.sources))
			}
		})
	}
}

func TestRetriesShareOneShortWait(t *testing.T) {
	scene{origins: []sceneOrigin{publisher, nearReplica}}.run(t, func(s *stage) {
		slowly := func(fetch.Source) (Reply, error) {
			time.Sleep(900 * time.Millisecond)
			return Reply{}, errNoResponse
		}

		got := s.walkWith(s.t.Context(), httpcache.Lookup{}, failing(ErrOtherData), slowly)
		if len(got.asked) != 2 {
			t.Errorf("asked %q, want the origins and one retry", got.asked)
		}
	})
}

func TestWhichOriginsAreRetried(t *testing.T) {
	published := []sceneOrigin{publisher}

	for _, c := range []struct {
		name    string
		origins []sceneOrigin
		lost    bool // health checks give up the origins during the request
		ending  ending
		want    []string
	}{
		{"no response", published, false, failing(errNoResponse), nil},
		{"other data", published, false, failing(ErrOtherData), []string{"publisher"}},
		{"a failed health check", published, true, failing(errNoResponse), []string{"publisher"}},
		{"an error response", published, true, inReserve(500), nil},
		{"a better copy", published, true, worseThanCopy, nil},
		{"an old replica", []sceneOrigin{publisher, oldReplica}, false, failing(errNoResponse), []string{"old-replica"}},
		{"another old origin", []sceneOrigin{publisher, oldOrigin}, false, failing(ErrOtherData), []string{"publisher"}},
	} {
		scene{origins: c.origins}.run(t, func(s *stage) {
			if c.lost {
				s.loseOrigins()
			}

			if got := s.walkWith(s.t.Context(), httpcache.Lookup{}, c.ending).asked[1:]; !slices.Equal(got, c.want) {
				t.Errorf("%s: retried %q, want %q", c.name, got, c.want)
			}
		})
	}
}

func TestStepsAfterTheOriginsAreLost(t *testing.T) {
	after := func(d time.Duration) change { return func(*stage) { time.Sleep(d) } }
	lost, hung := []change{(*stage).loseOrigins}, []change{(*stage).loseOrigins, after(2 * time.Second)}
	downAtArrival := func(s *stage) { s.Snapshot.Down = true }
	noOrigins := scene{nodes: europe, nodesLackOrigins: true}

	for _, c := range []struct {
		name    string
		scene   scene
		changes []change
		want    []string
	}{
		{"a shield is skipped", scene{nodes: europe, shield: true}, lost, []string{"main", "europe-1"}},
		{"a parent is not", scene{nodes: europe, parent: true}, lost, []string{"europe-1", "main", "europe-1"}},
		{"a quick failure", noOrigins, lost, []string{"main", "europe-1"}},
		{"a long wait without a loss", noOrigins, []change{after(2 * time.Second)}, []string{"main", "europe-1"}},
		{"a hang", scene{nodes: everyNode}, hung, everyNode},
		{"a hang everywhere", noOrigins, hung, nil},
		{"a hang without other regions", scene{}, hung, []string{"main"}},
		{"a known outage", noOrigins, append([]change{downAtArrival}, hung...), []string{"main", "europe-1"}},
	} {
		c.scene.run(t, func(s *stage) {
			s.apply(c.changes)

			if got := s.walkWith(s.t.Context(), httpcache.Lookup{}); !slices.Equal(got.asked, c.want) || got.err == nil {
				t.Errorf("%s: asked %q and got %v, want %q and an error", c.name, got.asked, got.err, c.want)
			}
		})
	}
}

func TestShieldIsAskedIfTheOutageWasKnown(t *testing.T) {
	scene{origins: allDown}.run(t, func(s *stage) {
		if !s.parentMayHelp(attempt{kind: parentOrShield, sources: []fetch.Source{{Shield: true}}}) {
			t.Error("the shield is skipped")
		}
	})
}

func TestForwardedRequestNeverCountsAsHung(t *testing.T) {
	scene{}.run(t, func(s *stage) {
		forwarded(s)
		s.loseOrigins()
		time.Sleep(2 * time.Second)

		if s.originsHung() {
			t.Error("the origins count as hung")
		}
	})
}

func TestSourceWithoutHealthChecksIsUp(t *testing.T) {
	if !isUp(fetch.Source{}) {
		t.Error("the source counts as lost")
	}
}

func TestErrorResponseFromTheCacheIsNoStaleCopy(t *testing.T) {
	var p progress
	p.record(attempt{}, Reply{Response: &httpcache.Response{FwdStatus: 500}}, nil)

	if !p.failure.exists() || p.otherCopy.exists() {
		t.Errorf("got the failure %+v and the copy %+v", p.failure, p.otherCopy)
	}
}

func TestLimitedClientIsKeptFromOtherRegions(t *testing.T) {
	scene{nodes: europe}.run(t, func(s *stage) {
		s.Cache.LimitsClients = func() bool { return true }

		if got := s.walkWith(s.t.Context(), httpcache.Lookup{}, inReserve(429)); len(got.asked) != 1 {
			t.Errorf("asked %q, want only the origin", got.asked)
		}
	})
}

func TestStaleElementsAreTriedAfterAHang(t *testing.T) {
	scene{nodes: europe}.run(t, func(s *stage) {
		s.loseOrigins()
		time.Sleep(2 * time.Second)

		soFar := progress{began: time.Now(), hasRegions: true}
		if !s.isWorthTrying(attempt{step: s.begin(step{kind: staleElements}, soFar), progress: soFar}) {
			t.Error("the step is skipped")
		}
	})
}

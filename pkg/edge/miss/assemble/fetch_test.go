package assemble_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"testing"
	"testing/iotest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

// result returns a result that is fresh for a minute. fields are further pairs of a header's name and value.
func result(id, body string, fields ...string) elements.Result {
	h := http.Header{"Cache-Control": {"max-age=60"}}
	for pair := range slices.Chunk(fields, 2) {
		h.Set(pair[0], pair[1])
	}
	return elements.Result{ID: id, Header: h, Body: []byte(body), BatchOnly: body == ""}
}

// listOf returns the response of a source that sends the results.
func listOf(kind fetch.Kind, results ...elements.Result) *fetch.Answer {
	var list elements.Encoder
	for _, r := range results {
		list.Add(r)
	}

	h := http.Header{}
	body := list.Body(h)
	return &fetch.Answer{Source: source(kind)[0], Response: &http.Response{StatusCode: 200,
		Header: h, ContentLength: int64(len(body)), Body: io.NopCloser(bytes.NewReader(body))}}
}

// fixedResponse is a transport that has one response.
type fixedResponse struct{ *http.Response }

func (f fixedResponse) RoundTrip(*http.Request) (*http.Response, error) { return f.Response, nil }

// fetched describes one call of [assemble.Source.Fetch].
type fetched struct {
	*gather.Results
	sent *fetch.Request // nil if no source was asked
	err  error
}

// fetchOnce fetches the missing elements from a source with the given answer. prepare may change the batch first.
func (j *job) fetchOnce(t *testing.T, answer *fetch.Answer, prepare ...func(*gather.Results)) (f fetched) {
	j.Deadline = time.Now().Add(time.Minute)
	j.Send = func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
		f.sent = &out
		network := fetch.New(fetch.Config{Transport: fixedResponse{answer.Response}})
		return network.Do(ctx, []fetch.Source{answer.Source}, out)
	}

	f.Results = j.Read(t.Context())
	t.Cleanup(f.Close)
	for _, change := range prepare {
		change(f.Results)
	}

	f.err = j.Fetch(t.Context(), f.Results, f.Missing())
	return f
}

// storeA stores the element A, which is fresh for a minute.
func (j *job) storeA(t *testing.T, age time.Duration) {
	then := time.Now().Add(-age)
	j.Cache.Store.Put(t.Context(), &store.Response{Key: j.NewRequest(0, false).Key, Status: 200,
		Header: http.Header{"Cache-Control": {"max-age=60"}}, Body: store.NewBody([]byte(`"stored"`)),
		RequestTime: then, ResponseTime: then}, time.Hour)
}

func TestWhenASourceMaySendTheOrdinaryResponse(t *testing.T) {
	for _, c := range []struct {
		name                           string
		forClient, background, storedA bool
		want                           string
	}{
		{name: "for a client", forClient: true, want: elements.Whole},
		{name: "for another edge", want: elements.Part},
		{name: "in the background", forClient: true, background: true, want: elements.Part},
		{name: "for a part", forClient: true, storedA: true, want: elements.Part},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, nil, fetch.Origin)
			job.Whole = c.forClient
			job.Outgoing.Header.Set("If-None-Match", `"tag"`)
			if c.storedA {
				job.storeA(t, 0)
			}

			ordinary := listOf(fetch.Origin)
			ordinary.Response.Header.Set("Content-Type", apispec.JSON)
			got := job.fetchOnce(t, ordinary, func(batch *gather.Results) { batch.InBackground = c.background })

			_, isPassedOn := errors.AsType[*assemble.Other](got.err)
			mode, isConditional := got.sent.Header.Get(header.Elements), got.sent.Header["If-None-Match"] != nil
			if whole := c.want == elements.Whole; mode != c.want || isPassedOn != whole || isConditional != whole {
				t.Errorf("%s: sent %v and got %v, want the mode %q", c.name, got.sent.Header, got.err, c.want)
			}
		})
	}
}

func TestOnlyAClientTakesStaleElementsInAnOutage(t *testing.T) {
	for _, c := range []struct{ outage, background, wantSent bool }{
		{outage: true}, {wantSent: true}, {outage: true, background: true, wantSent: true},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, nil, fetch.Origin)
			job.fetchOnce(t, listOf(fetch.Origin, result("A", "1"), result("B", "1")))
			time.Sleep(2 * time.Minute)

			job.InOutage = c.outage
			got := job.fetchOnce(t, listOf(fetch.Origin), func(batch *gather.Results) { batch.InBackground = c.background })
			if (got.sent != nil) != c.wantSent {
				t.Errorf("%+v: got the opposite", c)
			}
		})
	}
}

func TestListThatLacksElements(t *testing.T) {
	fresh, expired := result("A", "1"), result("B", "1", "Age", "60")

	for _, c := range []struct {
		name        string
		kind        fetch.Kind
		results     []elements.Result
		cut         bool
		wantMissing int
		want        error
	}{
		{"a cut list", fetch.Origin, []elements.Result{fresh}, true, 1, nil},
		{"a list that is not cut", fetch.Origin, []elements.Result{fresh}, false, 1, incomplete{}},
		{"an empty cut list", fetch.Origin, nil, true, 2, incomplete{}},
		{"a region's cut list", fetch.Region, []elements.Result{fresh, expired}, true, 1, nil},
		{"an ID that nobody wants", fetch.Origin, []elements.Result{result("C", "1")}, false, 2, incomplete{}},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			answer := listOf(c.kind, c.results...)
			if c.cut {
				answer.Response.Header.Set(header.MoreElements, "1")
			}

			got := newJob(t, n, nil, c.kind).fetchOnce(t, answer)
			if got.err != c.want || len(got.Missing()) != c.wantMissing {
				t.Errorf("%s: %v are missing after %v, want %d and %v", c.name, got.Missing(), got.err, c.wantMissing, c.want)
			}
		})
	}
}

func TestWhichListsAreRead(t *testing.T) {
	stating := func(length int64) func(*http.Response) { return func(r *http.Response) { r.ContentLength = length } }
	breakingOff := func(r *http.Response) { r.Body = io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF)) }

	for _, c := range []struct {
		name   string
		change func(*http.Response)
		want   error
	}{
		{"of unknown length", stating(-1), nil},
		{"too long", stating(elements.MaxBytes + 1), gather.ErrWhole},
		{"longer than stated", stating(1), gather.ErrWhole},
		{"broken off", breakingOff, incomplete{}},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			answer := listOf(fetch.Origin, result("A", "1"), result("B", "1"))
			c.change(answer.Response)

			if got := newJob(t, n, nil, fetch.Origin).fetchOnce(t, answer); got.err != c.want {
				t.Errorf("%s: got %v, want %v", c.name, got.err, c.want)
			}
		})
	}
}

// The result for B is always good.
func TestWhatBecomesOfAResult(t *testing.T) {
	const stale = 2 * time.Minute

	other := result("A", "1", header.Release, "116")
	null, unstorableNull := result("A", ""), result("A", "", "Cache-Control", "no-store")

	for _, c := range []struct {
		name           string
		a              elements.Result
		storedFor      time.Duration // zero if A is not stored
		mirror, strict bool
		verdict        leader.Verdict

		want    gather.Provenance
		wantErr error
	}{
		{name: "a second result", a: result("A", "1"), storedFor: time.Second, want: gather.FromStore},
		{name: "a standby's", a: other, verdict: leader.Standby, storedFor: stale, strict: true, want: gather.FromStaleCopy},

		{name: "a null", a: null, storedFor: stale, want: gather.FromOrigin},
		{name: "a mirror's null beside a result", a: null, mirror: true, storedFor: stale, want: gather.FromStaleCopy},
		{name: "a mirror's result", a: result("A", "1"), mirror: true, storedFor: stale, want: gather.FromOrigin},
		{name: "a null with no-store", a: unstorableNull, wantErr: gather.ErrWhole},
		{name: "a mirror's null with no-store", a: unstorableNull, mirror: true, want: gather.FromOrigin},
		{name: "the same from a standby", a: unstorableNull, mirror: true, verdict: leader.Refused, wantErr: gather.ErrWhole},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, nil, fetch.Origin)
			job.Judge = func(fetch.Source, http.Header, bool) leader.Verdict { return c.verdict }
			job.Strict = func(fetch.Source) bool { return c.strict }
			if c.storedFor != 0 {
				job.storeA(t, c.storedFor)
			}

			answer := listOf(fetch.Origin, c.a, result("B", "1"))
			if c.mirror {
				answer.Response.Header.Set(header.Source, "upstream")
			}

			got := job.fetchOnce(t, answer)
			if from := got.Elements[0].From; from != c.want || got.err != c.wantErr {
				t.Errorf("%s: got the provenance %d and %v, want %d and %v", c.name, from, got.err, c.want, c.wantErr)
			}
		})
	}
}

func TestMirrorsNullIsStoredButAnswersNoGet(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		job := newJob(t, n, nil, fetch.Origin)
		job.fetchOnce(t, listOf(fetch.Origin, result("A", "", header.Source, "upstream"), result("B", "1")))

		forGet := job.Cache.Peek(t.Context(), job.NewRequest(0, false))
		forBatch := job.Cache.Peek(t.Context(), job.NewRequest(0, true))
		if forGet != nil || forBatch == nil {
			t.Errorf("stored for a GET: %t, for a batch: %t; want false and true", forGet != nil, forBatch != nil)
		}
	})
}

func TestResultKeepsItsOwnDate(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		date := func(ago time.Duration) string { return time.Now().Add(-ago).UTC().Format(http.TimeFormat) }

		answer := listOf(fetch.Origin, result("A", "1", "Date", date(20*time.Second)), result("B", "1"))
		answer.Response.Header.Set("Date", date(10*time.Second))

		got := newJob(t, n, nil, fetch.Origin).fetchOnce(t, answer)
		if a, b := got.Elements[0].Reuse.Age, got.Elements[1].Reuse.Age; a != 20*time.Second || b != 10*time.Second {
			t.Errorf("got the ages %s and %s, want 20s and 10s", a, b)
		}
	})
}

func TestSoftlyPurgedCopyIsFetchedAgainDespiteAMirror(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		purges := purge.New(purge.Config{})
		purges.Purge(t.Context(), purge.Request{All: true, Soft: true})

		job := newJob(t, n, nil, fetch.Parent)
		job.Cache.Purges, job.FromMirror = purges.Log(), true

		if got := job.fetchOnce(t, listOf(fetch.Parent, result("A", "1"), result("B", "1"))); len(got.Missing()) != 2 {
			t.Errorf("%v are missing, want both elements", got.Missing())
		}
	})
}

func TestNoSourceIsAskedIfANeighbourHasAllElements(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		job := newJob(t, n, servers{"sibling": {"A": human, "B": human}}, fetch.Origin)
		job.Neighbours = source(fetch.Sibling)

		if got := job.fetchOnce(t, listOf(fetch.Origin)); got.sent != nil {
			t.Errorf("sent %+v", got.sent)
		}
	})
}

func TestSlowNeighbourIsAwaitedOnlyForMissingElements(t *testing.T) {
	for _, c := range []struct {
		stored map[string]string
		want   time.Duration
	}{{map[string]string{"A": human, "B": human}, 0}, {map[string]string{"A": human}, time.Second}} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, servers{"sibling": c.stored}, fetch.Origin)
			job.Neighbours = append(source(fetch.Sibling), source(fetch.Region)...)
			n.Host(string(fetch.Region)).Freeze()
			defer n.Host(string(fetch.Region)).Thaw()

			began := time.Now()
			job.fetchOnce(t, listOf(fetch.Origin))
			if got := time.Since(began); got != c.want {
				t.Errorf("%v: waited %s, want %s", c.stored, got, c.want)
			}
		})
	}
}

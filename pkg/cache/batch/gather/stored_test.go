package gather_test

import (
	"fmt"
	"iter"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
)

// storedResponse describes the response under one key of an element. The zero value means that there is none.
type storedResponse struct {
	status  int
	body    string
	age     time.Duration
	control string // replaces max-age=60
	doubted bool
}

// Ages of a response that is fresh for a minute, and may replace an error for an hour.
const (
	fresh   = 10 * time.Second
	stale   = 2 * time.Minute
	staler  = 3 * time.Minute
	expired = 2 * time.Hour
)

func answer(body string, age time.Duration) storedResponse {
	return storedResponse{status: http.StatusOK, body: body, age: age}
}

func absence(age time.Duration) storedResponse { return answer("", age) }

func notFound(age time.Duration) storedResponse {
	return storedResponse{status: http.StatusNotFound, body: "error", age: age}
}

func doubted(s storedResponse) storedResponse {
	s.doubted = true
	return s
}

// storedJob returns a batch of one element, with these responses under its two keys.
func storedJob(t *testing.T, get, second storedResponse) *gather.Job {
	db := memory.New(memory.Config{})
	job := newRig(t, db).job("G")

	for batchOnly, s := range map[bool]storedResponse{false: get, true: second} {
		if s.status == 0 {
			continue
		}

		h := http.Header{"Cache-Control": {"max-age=60"}}
		if s.control != "" {
			h.Set("Cache-Control", s.control)
		}
		if s.doubted {
			h.Set("Doubted", "1")
		}

		then := time.Now().Add(-s.age)
		db.Put(t.Context(), &store.Response{Key: job.NewRequest(0, batchOnly).Key, Status: s.status, Header: h,
			Body: store.NewBody([]byte(s.body)), RequestTime: then, ResponseTime: then}, time.Hour)
	}
	return job
}

// nothing is what bodyOf returns for a missing response.
const nothing = "nothing"

func bodyOf(resp *httpcache.Response) string {
	if resp == nil {
		return nothing
	}
	body, _ := resp.Entry.Body.Identity()
	return string(body)
}

func TestWhatReadFindsUnderTwoKeys(t *testing.T) {
	var none storedResponse

	for name, c := range map[string]struct {
		get, second storedResponse
		want        string
		complete    bool
	}{
		"nothing":                      {none, none, nothing, false},
		"a stale answer":               {answer("get", stale), none, "get", false},
		"an expired answer":            {answer("get", expired), none, nothing, false},
		"a fresh error":                {notFound(fresh), none, nothing, false},
		"a stale second":               {none, answer("second", stale), "second", false},
		"an expired second":            {none, answer("second", expired), nothing, false},
		"an error as the second":       {none, notFound(fresh), nothing, false},
		"a doubted absence alone":      {none, doubted(absence(fresh)), "", true},
		"a doubt beside an error":      {notFound(fresh), doubted(absence(fresh)), "", true},
		"a doubt and an old answer":    {answer("get", expired), doubted(absence(fresh)), "get", false},
		"only an absence is doubted":   {answer("get", stale), doubted(answer("second", fresh)), "second", true},
		"stale answers of equal age":   {answer("get", stale), answer("second", stale), "get", false},
		"a younger error":              {notFound(stale), answer("second", staler), "second", false},
		"an older answer that is fine": {answer("get", staler), answer("second", expired), "get", false},
	} {
		synctest.Test(t, func(t *testing.T) {
			e := storedJob(t, c.get, c.second).Read(t.Context()).Elements[0]

			got, complete := bodyOf(e.Response), e.From != gather.Missing
			if got != c.want || complete != c.complete {
				t.Errorf("%s: got %q, complete is %t; want %q, %t", name, got, complete, c.want, c.complete)
			}
			if e.BatchOnly != (got == "second" || got == "") {
				t.Errorf("%s: BatchOnly is %t for %q", name, e.BatchOnly, got)
			}
		})
	}
}

func TestWhichStoredAnswerReplacesADoubtedAbsence(t *testing.T) {
	var none storedResponse

	for name, c := range map[string]struct {
		get, second storedResponse
		want        string
		from        gather.Provenance
	}{
		"nothing":           {none, none, nothing, gather.Missing},
		"an absence":        {none, absence(fresh), nothing, gather.Missing},
		"a fresh answer":    {answer("get", fresh), none, "get", gather.FromStore},
		"an expired answer": {answer("get", expired), answer("second", fresh), "get", gather.FromStaleCopy},
		"only the second":   {none, answer("second", stale), "second", gather.FromStaleCopy},
		"an older error":    {notFound(staler), answer("second", stale), "second", gather.FromStaleCopy},
		"a newer error":     {notFound(stale), answer("second", staler), nothing, gather.Missing},
	} {
		synctest.Test(t, func(t *testing.T) {
			results := &gather.Results{Job: storedJob(t, c.get, c.second)}
			results.Elements = make([]gather.Element, 1)

			used := results.UseStoredAnswer(t.Context(), 0)
			e := results.Elements[0]
			if got := bodyOf(e.Response); got != c.want || e.From != c.from || used != (c.want != nothing) {
				t.Errorf("%s: got %q from %d, used is %t; want %q from %d", name, got, e.From, used, c.want, c.from)
			}
		})
	}
}

func TestBatchOnlyJobSharesNothingWithGets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		job := storedJob(t, answer("get", fresh), answer("second", fresh))
		job.BatchOnly = true

		e := job.Read(t.Context()).Elements[0]
		if got := bodyOf(e.Response); got != "second" || !e.BatchOnly {
			t.Errorf("got %q, and BatchOnly is %t", got, e.BatchOnly)
		}
	})
}

func TestMissingElementIsStoredWithTheTagsOfItsGet(t *testing.T) {
	job := newRig(t, memory.New(memory.Config{})).job("G")
	job.Batch.Get.Tags = []string{"id:{id}"}
	job.Request.Endpoint = job.Batch.Get

	e := job.Read(t.Context()).Elements[0]
	if len(e.Get.Tags) == 0 || !slices.Equal(e.Get.Tags, e.Second.Tags) {
		t.Errorf("the tags are %q and %q", e.Get.Tags, e.Second.Tags)
	}
}

// readingOneAhead is a store that takes only the first of the announced keys.
type readingOneAhead struct{ store.Store }

func (s readingOneAhead) ReadAhead(keys iter.Seq[string]) store.Store {
	for range keys {
		break
	}
	return s
}

func TestStoreMayStopReadingAhead(t *testing.T) {
	newRig(t, readingOneAhead{memory.New(memory.Config{})}).check(someIDs(0, 3))
}

func TestWhichResultsTakeMemory(t *testing.T) {
	const length = elements.MaxBytes/2 + 1
	body := store.NewBody(make([]byte, length))

	for _, c := range []struct {
		tier     store.Tier
		budget   int64
		reserved int64 // after two results
		held     int   // the bodies that stay in memory
	}{
		{store.TierMemory, 1, 0, 2},
		{store.TierDisk, 1, 0, 0},
		{store.TierDisk, 10 * length, length, 1}, // the second would make the batch too long
	} {
		t.Run(fmt.Sprint(c.tier, c.budget), func(t *testing.T) {
			r := newRig(t, memory.New(memory.Config{}))
			r.engine.Budget.Limit = c.budget
			results := r.job("A", "B").Read(t.Context())

			held := 0
			for i := range results.Elements {
				hit := &httpcache.Response{Entry: &store.Response{Body: body}, Tier: c.tier, Hit: true}
				results.Put(i, hit, false, gather.FromStore)
				held += results.Elements[i].Entry.Body.Len() / length
			}

			if reserved := r.engine.Budget.Used(); reserved != c.reserved || held != c.held {
				t.Errorf("%d bytes are reserved and %d bodies held, want %d and %d", reserved, held, c.reserved, c.held)
			}
		})
	}
}

func TestClientThatAcceptsStaleResultsGetsAnExpiredOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		job := storedJob(t, storedResponse{}, answer("second", expired))
		job.Request.ClientHeader = http.Header{"Cache-Control": {"max-stale"}}

		if e := job.Read(t.Context()).Elements[0]; e.From != gather.FromStore {
			t.Errorf("got %q from %d", bodyOf(e.Response), e.From)
		}
	})
}

func TestAbsenceThatArrivesAfterTheLookupIsNotFetched(t *testing.T) {
	r := newRig(t, memory.New(memory.Config{}))
	job := r.job("G")
	results := job.Read(t.Context())

	r.adopt(job.NewRequest(0, true), http.Header{"Cache-Control": {"max-age=3600"}}, nil)
	if err := results.Complete(t.Context(), gather.Source{Fetch: r.fetch}); err != nil || len(r.asked) > 0 {
		t.Errorf("the source has got %d requests, and the error is %v", len(r.asked), err)
	}
}

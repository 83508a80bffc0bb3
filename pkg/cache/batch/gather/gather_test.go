package gather_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"iter"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/limit/budget"
)

// rig is an engine with a source, whose result for an ID is that ID, padded to a length.
type rig struct {
	*testing.T
	engine *gather.Engine
	index  *apispec.Index
	length int
	delay  time.Duration // of the first fetch

	mu    sync.Mutex
	asked []int // the number of IDs in each fetch
}

func newRig(t *testing.T, db store.Store) *rig {
	fresh, formats := apispec.Freshness{MaxAge: 60}, []string{apispec.JSON}

	index, err := apispec.NewIndex(&apispec.Catalogue{Endpoints: []apispec.Endpoint{
		{ID: "get", Method: "GET", Path: "/id/{id}", Formats: formats, Freshness: fresh,
			Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}}},
		{ID: "post", Method: "POST", Path: "/id", Formats: formats, Freshness: fresh, Body: &apispec.Body{ListOf: "ids",
			Safe: true, Elements: &apispec.Elements{Get: "get", Param: "id", Join: apispec.JoinList, Empty: "[]", Limit: 99}}},
	}})
	if err != nil {
		t.Fatal(err)
	}

	settings := httpcache.Settings{Timeout: time.Minute}
	cache := httpcache.New(httpcache.Config{Store: db, Now: time.Now,
		Settings: func() httpcache.Settings { return settings }})
	return &rig{T: t, index: index, engine: &gather.Engine{Cache: cache, Budget: new(budget.Budget)}}
}

func (r *rig) job(ids ...string) *gather.Job {
	post, _, _ := r.index.Resolve("POST", "/id", "", http.Header{"Content-Type": {apispec.JSON}})
	body, _ := json.Marshal(map[string][]string{"ids": ids})

	whole := &httpcache.Request{Kind: httpcache.Endpoint}
	whole.Policy.StaleIfError = time.Hour

	return &gather.Job{Engine: r.engine, Request: whole, Batch: elements.Split(r.index, post, elements.Fields(body)),
		Key:    func(target, accept string) string { return target + " " + accept },
		Doubts: func(h http.Header) bool { return h.Get("Doubted") != "" }}
}

func (r *rig) result(id string) []byte {
	return []byte(`"` + id + strings.Repeat(".", r.length) + `"`)
}

func (r *rig) adopt(p *httpcache.Request, h http.Header, body []byte) *httpcache.Response {
	outer := &fetch.Answer{Response: &http.Response{}, Source: fetch.Source{Kind: fetch.Origin}, RequestTime: time.Now()}
	return r.engine.Cache.NewAdopter(outer, http.StatusOK).Adopt(r.Context(), p, h, body)
}

func (r *rig) fetch(_ context.Context, results *gather.Results, wanted []int) error {
	r.mu.Lock()
	r.asked = append(r.asked, len(wanted))
	isFirst := len(r.asked) == 1
	r.mu.Unlock()

	if isFirst {
		time.Sleep(r.delay)
	}
	for _, i := range wanted {
		h := http.Header{"Cache-Control": {"max-age=3600"}}
		results.Put(i, r.adopt(results.Elements[i].Get, h, r.result(results.Batch.IDs[i])), false, gather.FromOrigin)
	}
	return nil
}

// check compares the joined response to a batch with the source's. It reports whether it was streamed.
func (r *rig) check(ids []string) (streamed bool) {
	r.Helper()

	results := r.job(ids...).Read(r.Context())
	defer results.Close()

	from := gather.Source{Fetch: r.fetch, Deadline: time.Now().Add(time.Hour)}
	if err := results.Complete(r.Context(), from); err != nil {
		r.Fatal(err)
	}

	got, long, err := results.Join(r.Context())
	if long != nil {
		got, err = io.ReadAll(long)
	}

	var want [][]byte
	for _, id := range ids {
		want = append(want, r.result(id))
	}
	if err != nil || string(got) != "["+string(bytes.Join(want, []byte(",")))+"]" {
		r.Errorf("%v: got %d bytes, which begin with %.40s, and the error %v", ids, len(got), got, err)
	}
	return long != nil
}

func someIDs(from, to int) (ids []string) {
	for i := from; i < to; i++ {
		ids = append(ids, fmt.Sprint("G", i))
	}
	return ids
}

func TestLongBatchUsesTheStore(t *testing.T) {
	race.SkipCostly(t)

	synctest.Test(t, func(t *testing.T) {
		diskTier, err := disk.Open(disk.Config{Dir: t.TempDir(), Synchronous: true, Timeout: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		defer diskTier.Close()

		for name, db := range map[string]store.Store{"memory": memory.New(memory.Config{Bytes: 256 << 20}),
			"disk": diskTier} {
			r := newRig(t, db)
			r.length = 1<<20 - 100
			r.engine.Budget.Limit = 4 << 20

			r.check(someIDs(0, 1))
			r.check(someIDs(0, 16))

			reordered := someIDs(0, 16)
			slices.Reverse(reordered)
			streamed := r.check(reordered)

			if want := []int{1, 6, 6, 3}; !slices.Equal(r.asked, want) || !streamed || r.engine.Budget.Used() != 0 {
				t.Errorf("%s: the fetches had %v IDs, want %v; streamed: %t; %d bytes are still reserved", name, r.asked, want,
					streamed, r.engine.Budget.Used())
			}
		}
	})
}

func TestResultsWithoutMemoryStayInTheStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		diskTier, err := disk.Open(disk.Config{Dir: t.TempDir(), Synchronous: true, Timeout: time.Minute})
		if err != nil {
			t.Fatal(err)
		}
		defer diskTier.Close()

		r := newRig(t, diskTier)
		r.length = 100 << 10
		r.engine.Budget.Limit = 300 << 10
		r.check(someIDs(0, 20))

		job := r.job(someIDs(0, 20)...)
		results := job.Read(t.Context())
		defer results.Close()

		held := 0
		for i, e := range results.Elements {
			held += e.Entry.Body.Len()
			diskTier.Delete(t.Context(), job.NewRequest(i, false).Key)
		}
		if held > int(r.engine.Budget.Limit) {
			t.Errorf("the batch holds %d bytes, and the budget has %d", held, r.engine.Budget.Limit)
		}

		_, long, _ := results.Join(t.Context())
		if body, err := io.ReadAll(long); err == nil {
			t.Errorf("after the results have left the store, the body ends well with %d bytes", len(body))
		}
	})
}

func TestOverlappingBatchesFetchEachElementOnce(t *testing.T) {
	for delay, want := range map[time.Duration][]int{2 * time.Second: {3, 1}, time.Minute: {3, 1, 2}} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, memory.New(memory.Config{}))
			r.delay = delay

			var clients sync.WaitGroup
			clients.Go(func() { r.check(someIDs(0, 3)) })

			time.Sleep(time.Second)
			r.check(someIDs(1, 4))
			clients.Wait()

			if !slices.Equal(r.asked, want) {
				t.Errorf("the first fetch takes %s: the fetches had %v IDs, want %v", delay, r.asked, want)
			}
		})
	}
}

func TestWaitingBatchListsTheOthersTries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, memory.New(memory.Config{}))
		r.delay = 2 * time.Second

		from := gather.Source{Deadline: time.Now().Add(time.Hour)}
		from.Fetch = func(ctx context.Context, results *gather.Results, wanted []int) error {
			try := trail.Of(ctx).Start(trail.Source{Name: "parent", IsNode: true})
			defer try.Respond(http.StatusOK, nil)
			return r.fetch(ctx, results, wanted)
		}

		var clients sync.WaitGroup
		for _, ids := range [][]string{someIDs(0, 3), someIDs(1, 3)} {
			clients.Go(func() {
				var own trail.Trail
				results := r.job(ids...).Read(t.Context())
				defer results.Close()
				err := results.Complete(trail.With(t.Context(), &own), from)

				const want = "edge asked parent: 200 after 2000 ms"
				if got := own.List("edge", nil).String(); got != want || err != nil {
					t.Errorf("%v: got %q and %v, want %q", ids, got, err, want)
				}
			})
			time.Sleep(time.Second)
		}
		clients.Wait()
	})
}

func TestWhichStoredResponseAnElementGets(t *testing.T) {
	type stored struct {
		body string
		age  int // the lifetime is 60 seconds
	}

	for name, c := range map[string]struct {
		get, second stored
		doubted     bool
		want        string
	}{
		"a fresh GET":              {get: stored{"1", 9}, second: stored{"2", 0}, want: "1 fresh"},
		"a fresh result":           {get: stored{"1", 99}, second: stored{"2", 9}, want: "2 fresh"},
		"the younger stale result": {get: stored{"1", 99}, second: stored{"2", 70}, want: "2 stale"},
		"the younger stale GET":    {get: stored{"1", 70}, second: stored{"2", 99}, want: "1 stale"},
		"a true absence":           {get: stored{"1", 99}, second: stored{"", 0}, want: " fresh"},
		"a doubted absence":        {get: stored{"1", 99}, second: stored{"", 0}, doubted: true, want: "1 stale"},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, memory.New(memory.Config{}))
			job := r.job("G")

			for batchOnly, s := range map[bool]stored{false: c.get, true: c.second} {
				h := http.Header{"Cache-Control": {"max-age=60"}, "Age": {fmt.Sprint(s.age)}}
				if c.doubted {
					h.Set("Doubted", "1")
				}
				r.adopt(job.NewRequest(0, batchOnly), h, []byte(s.body))
			}

			e := job.Read(t.Context()).Elements[0]
			body, _ := e.Entry.Body.Identity()

			got := string(body) + map[gather.Provenance]string{gather.FromStore: " fresh", gather.Missing: " stale"}[e.From]
			if got != c.want {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		})
	}
}

func TestOneUnstorableResultMakesItsBatchUnstorable(t *testing.T) {
	r := newRig(t, memory.New(memory.Config{}))
	results := r.job("A", "B", "C").Read(t.Context())

	for i, control := range []string{"max-age=9", "no-store", "max-age=9"} {
		entry := &store.Response{Header: http.Header{"Cache-Control": {control}}, Body: store.NewBody([]byte("1"))}
		results.Put(i, &httpcache.Response{Entry: entry}, false, gather.FromOrigin)
	}

	if h, _ := results.Header(); h.Get("Cache-Control") != "no-store" {
		t.Errorf("the joined header is %v, want no-store", h)
	}
}

// readingAhead is a store that counts the announced keys once one of them is read, which is when memcached gets them.
type readingAhead struct {
	store.Store
	keys atomic.Int64
}

func (s *readingAhead) ReadAhead(keys iter.Seq[string]) store.Store {
	count := sync.OnceFunc(func() { s.keys.Add(int64(len(slices.Collect(keys)))) })
	return announced{s.Store, count}
}

type announced struct {
	store.Store
	count func()
}

func (s announced) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	s.count()
	return s.Store.Get(ctx, key)
}

func TestOnlyMissingElementsCostASecondKey(t *testing.T) {
	db := &readingAhead{Store: memory.New(memory.Config{})}
	r := newRig(t, db)
	r.check(someIDs(0, 90))

	db.keys.Store(0)
	r.check(someIDs(0, 95))

	if got := db.keys.Load(); got != 100 {
		t.Errorf("a batch of 90 stored and 5 new elements read %d keys ahead, want 100", got)
	}
}

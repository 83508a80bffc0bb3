package miss

import (
	"cmp"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

// missWith returns a miss whose steps have 100 seconds together.
func missWith(w *topology.Snapshot) *miss {
	cache := httpcache.New(httpcache.Config{
		Settings: func() httpcache.Settings { return httpcache.Settings{Timeout: 100 * time.Second} },
	})
	req := &httpcache.Request{Kind: httpcache.Endpoint}
	return &miss{Fetcher: New(Config{Cache: cache}), Request: Request{Request: req, Snapshot: w}}
}

func TestEachStepGetsItsShareOfTheTime(t *testing.T) {
	for _, c := range []struct {
		kind                           kind
		triedParent                    bool
		patience, timeout, spent, want time.Duration // in seconds
	}{
		{kind: sibling, spent: 10, want: 90},
		{kind: parentOrShield, spent: 10, want: 90},
		{kind: parentOrShield, spent: 90, want: 50},
		{kind: parentOrShield, spent: 10, patience: 600, want: 590},
		{kind: ownOrigins, spent: 10, want: 90},
		{kind: ownOrigins, spent: 95, want: 50},
		{kind: ownOrigins, spent: 95, triedParent: true, want: 10},
		{kind: staleElements, spent: 95, want: 100},
		{kind: regions, spent: 10, timeout: 7, want: 7},
		{kind: regions, spent: 95, timeout: 7, want: 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := missWith(&topology.Snapshot{})
			m.patience = c.patience * time.Second

			st := step{kind: c.kind, sources: []fetch.Source{{}}, timeout: c.timeout * time.Second}
			st = m.begin(st, progress{began: time.Now().Add(-c.spent * time.Second), triedParent: c.triedParent})
			if got := time.Until(st.deadline); got != c.want*time.Second {
				t.Errorf("%+v: got %s", c, got)
			}
		})
	}
}

func TestErrorOfTheOriginsIsKept(t *testing.T) {
	var p progress

	for _, c := range []struct {
		kind         kind
		status, want int
	}{{regions, 502, 502}, {regions, 503, 502}, {ownOrigins, 500, 500}, {regions, 504, 500}, {regions, 200, 500}} {
		got := Reply{Answer: &fetch.Answer{Response: &http.Response{StatusCode: c.status, Body: http.NoBody}}}

		p.record(attempt{kind: c.kind}, got, nil)
		if p.failure.status() != c.want || p.otherCopy.exists() != (c.status == 200) {
			t.Errorf("%+v: the error is %d, and a copy exists: %t", c, p.failure.status(), p.otherCopy.exists())
		}
	}
}

func TestOutageShortensTheTimeoutsOfAForwardedRequest(t *testing.T) {
	m := missWith(new(topology.Snapshot))
	m.Hops = 1

	var got []time.Duration
	for _, s := range m.withOutageTimeouts([]fetch.Source{{}, {Timeout: time.Millisecond}, {Timeout: time.Hour}}) {
		got = append(got, s.Timeout)
	}

	want := []time.Duration{200 * time.Millisecond, time.Millisecond, 200 * time.Millisecond}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestWhatMayReportAnAbsence(t *testing.T) {
	for _, c := range []struct {
		method string
		status int
		length int64
		want   bool
	}{
		{"", 400, 9, true}, {"", 404, 9, true}, {"", 410, 9, true}, {"", 403, 0, false},
		{"", 200, 0, true}, {"", 200, 3, true}, {"", 200, 4, false}, {"", 200, -1, false}, {"POST", 200, 9, true},
	} {
		m := missWith(nil)
		m.Method = cmp.Or(c.method, "GET")

		if m.reportsAbsence(&http.Response{StatusCode: c.status, ContentLength: c.length}) != c.want {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}

func TestCountResults(t *testing.T) {
	for body, want := range map[string]int{`[1,null,{}]`: 2, `{"a":null,"b":0}`: 1, "null": 0, "[1,": -1, "": -1} {
		if got := countResults([]byte(body)); got != want {
			t.Errorf("%s: got %d, want %d", body, got, want)
		}
	}
}

func TestWhatMayBeARefusalByALimit(t *testing.T) {
	m := missWith(nil)
	m.Endpoint = &apispec.Endpoint{Freshness: apispec.Freshness{MaxAge: 60, Negative: 5}}
	long, short := m.Endpoint.Freshness.CacheControl(200), m.Endpoint.Freshness.CacheControl(400)

	for _, c := range []struct {
		status  int
		control string
		want    bool
	}{{400, "", true}, {413, "", true}, {404, short, false}, {200, short, true}, {200, long, false}} {
		resp := &http.Response{StatusCode: c.status, Header: http.Header{"Cache-Control": {c.control}}}
		if m.mayBeOverLimit(resp) != c.want {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}

func TestTimeoutsOfTheOriginsStep(t *testing.T) {
	const short, shorter = 900 * time.Millisecond, 200 * time.Millisecond

	for _, c := range []struct {
		hops             int
		down, busy, lost bool
		want, wantStale  time.Duration
	}{
		{}, {hops: 1}, {lost: true},
		{down: true, want: short},
		{down: true, hops: 1, want: shorter},
		{lost: true, hops: 1, want: shorter},
		{busy: true, wantStale: short},
	} {
		m := missWith(&topology.Snapshot{Down: c.down, Busy: c.busy})
		m.Hops, m.class = c.hops, "vep"
		if c.lost {
			m.Snapshot.LostClasses = []string{"vep"}
		}

		if st := m.originsStep(); st.timeout != c.want || st.staleTimeout != c.wantStale {
			t.Errorf("%+v: got %s and %s", c, st.timeout, st.staleTimeout)
		}
	}
}

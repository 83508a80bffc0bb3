package gather_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
)

// result describes the result of one element. An empty body makes it an absence.
type result struct {
	body   string
	age    time.Duration
	from   gather.Provenance
	fields []string // alternating names and values
}

func fetched(body string, fields ...string) result {
	return result{body: body, from: gather.FromOrigin, fields: fields}
}

func (r result) aged(age time.Duration) result {
	r.age = age
	return r
}

// resultsOf returns a batch with these results. Its IDs are G0, G1 and so on.
func resultsOf(t *testing.T, list ...result) *gather.Results {
	job := newRig(t, memory.New(memory.Config{})).job(someIDs(0, len(list))...)
	job.Release = "mixed"
	results := job.Read(t.Context())

	for i, r := range list {
		entry := &store.Response{Status: http.StatusOK, Header: http.Header{}, Body: store.NewBody([]byte(r.body))}
		for field := range slices.Chunk(r.fields, 2) {
			entry.Header.Set(field[0], field[1])
		}

		resp := &httpcache.Response{Entry: entry, Tier: store.TierMemory, Reuse: rfc9111.Reuse{Age: r.age}}
		results.Put(i, resp, false, r.from)
	}
	return results
}

func TestFieldsOfAJoinedResponse(t *testing.T) {
	const release, missing = header.Release, header.Missing

	for name, c := range map[string]struct {
		results []result
		field   string
		want    []string
	}{
		"other fields are the newest answer's": {[]result{
			fetched("", "X", "absent"), fetched("1", "X", "old").aged(9), fetched("2", "X", "new").aged(5),
			fetched("3", "X", "older").aged(7)}, "X", []string{"new"}},
		"or the first absence's": {[]result{fetched("", "X", "1"), fetched("", "X", "2")}, "X", []string{"1"}},

		"one release":  {[]result{fetched("1", release, "5"), fetched("2", release, "5")}, release, []string{"5"}},
		"two releases": {[]result{fetched("1", release, "5"), fetched("2", release, "6")}, release, []string{"mixed"}},
		"one is known": {[]result{fetched("1"), fetched("2", release, "5"), fetched("3")}, release, []string{"5"}},
		"an absence's": {[]result{fetched("1", release, "5"), fetched("", release, "6")}, release, []string{"5"}},
		"no release":   {[]result{fetched("1")}, release, nil},

		"missing data": {[]result{fetched("1", missing, "b, a"), fetched("2"), fetched("3", missing, "b")}, missing,
			[]string{"a, b"}},

		"all just fetched": {[]result{fetched("1")}, "Age", nil},
		"the oldest":       {[]result{fetched("1").aged(time.Minute), fetched("2")}, "Age", []string{"60"}},
		"just stored":      {[]result{{body: "1", from: gather.FromStore}}, "Age", []string{"0"}},
	} {
		if h, _ := resultsOf(t, c.results...).Header(); !slices.Equal(h.Values(c.field), c.want) {
			t.Errorf("%s: %s is %q, want %q", name, c.field, h.Values(c.field), c.want)
		}
	}
}

func TestTagsOfAJoinedResponse(t *testing.T) {
	h, idTags := resultsOf(t,
		fetched("1", "Cache-Tag", "id:G0, id:parent, species:a, G0"),
		fetched("2"),
		fetched("3", "Cache-Tag", "id:G2, id:parent, species:a, species:b"),
	).Header()

	if got := h.Get("Cache-Tag"); got != "species:a, G0, species:b" || !slices.Equal(idTags, []string{"id:parent"}) {
		t.Errorf("the tags are %q and %q", got, idTags)
	}
}

func TestOutcomeOfAResponse(t *testing.T) {
	for _, c := range []struct {
		status           int
		missing, control string
		want             httpcache.Outcome
	}{
		{200, "", "no-store", httpcache.Answered},
		{200, "variants", "max-age=60", httpcache.Answered},
		{200, "variants", "no-store", httpcache.Provisional},
		{503, "", "", httpcache.Failed},
	} {
		h := http.Header{header.Missing: {c.missing}, "Cache-Control": {c.control}}
		if got := gather.OutcomeOf(c.status, h); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestWhichBatchesAreJoinedWhileTheyAreSent(t *testing.T) {
	for name, c := range map[string]struct {
		result result
		budget int64
		want   bool
	}{
		"a short one":            {fetched("1"), 1 << 10, false},
		"one without memory":     {fetched("1"), 1, true},
		"a long one":             {fetched(strings.Repeat("1", elements.MaxBytes)), 1 << 30, true},
		"only an absence":        {fetched(""), 1, false},
		"only a missing element": {result{body: "1", from: gather.Missing}, 1, false},
	} {
		results := resultsOf(t, c.result)
		results.Budget.Limit = c.budget

		if _, long, err := results.Join(t.Context()); err != nil || (long != nil) != c.want {
			t.Errorf("%s: long is %t, want %t; the error is %v", name, long != nil, c.want, err)
		}
	}
}

func TestListForAnotherEdge(t *testing.T) {
	results := resultsOf(t,
		fetched("0"),
		result{body: "1", from: gather.Missing},
		fetched(strings.Repeat("2", elements.MaxBytes)),
		fetched("3").aged(time.Minute),
	)

	out := results.Encode(t.Context(), nil, nil)
	list, err := elements.Decode(out.Bytes, 10)
	if err != nil || len(list) != 2 || !out.Cut {
		t.Fatalf("got %d results and the error %v; cut is %t", len(list), err, out.Cut)
	}

	if list[0].ID != "G0" || list[0].Header.Get("Age") != "" || list[1].ID != "G3" || list[1].Header.Get("Age") != "60" {
		t.Errorf("got %+v", list)
	}
}

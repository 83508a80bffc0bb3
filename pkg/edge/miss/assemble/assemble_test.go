package assemble_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
)

const (
	human     = "Ensembl-Release: 115|Ensembl-Fingerprint: human=h"
	wheat     = "Ensembl-Release: 62|Ensembl-Fingerprint: wheat=w"
	otherData = "Ensembl-Release: 116|Ensembl-Fingerprint: human=x"
)

// servers holds the header lines of each server's elements, by the server's name and the ID. An element's body is the
// server's name.
type servers map[string]map[string]string

func (s servers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	var out elements.Encoder
	for _, id := range batch.IDs {
		lines, known := s[r.Host][id]
		if !known {
			continue
		}

		h := http.Header{"Cache-Control": {"max-age=60"}}
		for line := range strings.SplitSeq(lines, "|") {
			if name, value, ok := strings.Cut(line, ": "); ok {
				h.Set(name, value)
			}
		}
		out.Add(elements.Result{ID: id, Header: h, Body: fmt.Appendf(nil, "%q", r.Host)})
	}

	w.Header().Set("Date", time.Now().Add(-2*time.Second).UTC().Format(http.TimeFormat))
	out.Respond(w)
}

func source(kind fetch.Kind) []fetch.Source {
	return []fetch.Source{{Kind: kind, Name: string(kind), URL: &url.URL{Scheme: "http", Host: string(kind)}}}
}

// job is a batch and one attempt to fetch it.
type job struct {
	*gather.Job
	assemble.Source
	catalogue *leader.Version
}

// incomplete is the error for a response that lacks elements.
type incomplete struct{ otherData bool }

func (e incomplete) Error() string { return fmt.Sprint("incomplete, other data: ", e.otherData) }

// newJob returns a job for the IDs A and B, with one source.
func newJob(t *testing.T, n *simnet.Network, s servers, kind fetch.Kind) *job {
	fresh, formats := apispec.Freshness{MaxAge: 60}, []string{apispec.JSON}
	index, err := apispec.NewIndex(&apispec.Catalogue{Release: "115", OtherReleases: []string{"62"},
		Fingerprints: apispec.Fingerprints{"all": "a", "human": "h", "wheat": "w"},
		Endpoints: []apispec.Endpoint{
			{ID: "get", Method: "GET", Path: "/id/{id}", Formats: formats, Freshness: fresh,
				Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}}},
			{ID: "post", Method: "POST", Path: "/id", Formats: formats, Freshness: fresh,
				Body: &apispec.Body{ListOf: "ids", Safe: true,
					Elements: &apispec.Elements{Get: "get", Param: "id", Join: apispec.JoinList, Limit: 2}}},
		}})
	if err != nil {
		t.Fatal(err)
	}

	for _, server := range []fetch.Kind{fetch.Origin, fetch.Parent, fetch.Region, fetch.Sibling} {
		n.Host(string(server)).Serve(s)
	}

	cache := httpcache.New(httpcache.Config{Store: memory.New(memory.Config{Bytes: 4 << 20}), Now: time.Now,
		Settings: func() httpcache.Settings { return httpcache.Settings{} }})
	network := fetch.New(fetch.Config{Transport: n.Host("edge").Transport()})
	engine := &gather.Engine{Budget: new(budget.Budget), Cache: cache}

	version := &leader.Version{Index: index, Keys: cachekey.New(index)}
	post, _, _ := index.Resolve("POST", "/id", "", http.Header{"Content-Type": {apispec.JSON}})
	whole := &httpcache.Request{Kind: httpcache.Endpoint, Target: "/id", Endpoint: post.Endpoint, Data: version}
	whole.Policy.StaleIfError = time.Hour

	batch := elements.Split(index, post, elements.Fields([]byte(`{"ids":["A","B"]}`)))

	return &job{catalogue: version, Job: assemble.NewJob(engine, version, batch, whole, false), Source: assemble.Source{
		StaysOffDisk: func(fetch.Source) bool { return false },
		Network:      network, NeighbourWait: time.Second, Deadline: time.Now().Add(time.Minute),
		Outgoing: fetch.Request{Method: "POST", Header: http.Header{}},
		Send: func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
			return network.Do(ctx, source(kind), out)
		},
		Judge:  func(fetch.Source, http.Header, bool) leader.Verdict { return leader.Changed },
		Strict: func(fetch.Source) bool { return false },
		Refuse: func(_ *fetch.Answer, otherData bool) error { return incomplete{otherData} },
	}}
}

func (j *job) gather(t *testing.T) (*gather.Results, error) {
	results := j.Read(t.Context())

	err := results.Complete(t.Context(), gather.Source{Fetch: j.Fetch})
	if err != nil {
		results.Close()
	}
	return results, err
}

// outcome describes the joined body and the sources of its elements, or the failure.
func outcome(t *testing.T, job *job) (string, *http.Response) {
	a, err := job.gather(t)
	if lacking, ok := errors.AsType[incomplete](err); ok {
		return lacking.Error(), nil
	}
	if errors.Is(err, gather.ErrWhole) {
		return "whole", nil
	}
	if err != nil {
		t.Fatal(err)
	}

	answer, err := assemble.Response(t.Context(), a, job.catalogue.Index.Catalogue().Fingerprints)
	if err != nil {
		t.Fatal(err)
	}

	defer answer.Response.Body.Close()

	joined, isShort := answer.Response.Body.(*httpcache.Buffered)
	if !isShort {
		return "streamed", answer.Response
	}
	body, _ := joined.Body.Identity()
	return fmt.Sprintf("%s %v transient: %t", body, a.Split(), joined.Transient), answer.Response
}

func TestHeaderOfAJoinedBatch(t *testing.T) {
	for _, c := range []struct{ a, b, want string }{
		{human, human, "115|human=h||||2|[]"},
		{wheat, wheat + "|Age: 30", "62|wheat=w||||30|[]"},
		{human + "|Cache-Control: max-age=20", wheat, "115|all=a||||42|[]"},
		{wheat, human + "|Ensembl-Data: sample", "115|all=a|sample|||2|[]"},
		{human + "|Ensembl-Data: sample", human, "115|human=h|sample|||2|[]"},
		{human, "Ensembl-Source: local", "115|||local||2|[]"},
		{"Ensembl-Source: upstream", "Ensembl-Source: upstream", "|||upstream||2|[]"},
		{"Ensembl-Source: upstream", "Ensembl-Source: local", "|||local, upstream||2|[]"},
		{"Cache-Tag: id:A, id:G, s:1", "Cache-Tag: id:G, s:1, id:B, s:2, id:H", "||||s:1, s:2|2|[id:G id:H]"},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, servers{"origin": {"A": c.a, "B": c.b}}, fetch.Origin)
			_, resp := outcome(t, job)

			got := ""
			for _, name := range []string{header.Release, header.Fingerprint, header.Data,
				"Ensembl-Source", "Cache-Tag", "Age"} {
				got += resp.Header.Get(name) + "|"
			}
			got += fmt.Sprint(resp.Body.(*httpcache.Buffered).Tags)

			if got != c.want {
				t.Errorf("%+v: got %s", c, got)
			}
		})
	}
}

// The element A is always good. The numbers count the elements from the store, a peer and an origin, and stale ones.
func TestWhichElementsAreAccepted(t *testing.T) {
	const incomplete, expired = "incomplete, other data: false", "Age: 60"

	for _, c := range []struct {
		kind           fetch.Kind
		b              string
		verdict        leader.Verdict
		strict, mirror bool
		want           string
	}{
		{kind: fetch.Origin, b: expired, want: `["origin","origin"] {0 0 2 0} transient: false`},
		{kind: fetch.Origin, b: "Cache-Control: private", want: "whole"},
		{kind: fetch.Origin, b: otherData, verdict: leader.Changed, want: "whole"},
		{kind: fetch.Origin, b: otherData, verdict: leader.Standby, strict: true, want: "whole"},
		{kind: fetch.Origin, b: otherData, verdict: leader.Standby, want: `["origin","origin"] {0 0 2 0} transient: true`},
		{kind: fetch.Origin, b: otherData, verdict: leader.Refused, want: "incomplete, other data: true"},
		{kind: fetch.Parent, b: "Age: 59", want: `["parent","parent"] {0 2 0 0} transient: false`},
		{kind: fetch.Parent, b: otherData, verdict: leader.Standby, want: incomplete},
		{kind: fetch.Parent, b: "Cache-Control: private", want: incomplete},
		{kind: fetch.Parent, b: expired, want: incomplete},
		{kind: fetch.Parent, b: expired, mirror: true, want: `["parent","parent"] {0 1 0 1} transient: true`},
		{kind: fetch.Region, b: expired, want: `["region","region"] {0 1 0 1} transient: true`},
		{kind: fetch.Region, b: expired + "|Cache-Control: max-age=60, must-revalidate", want: incomplete},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, servers{string(c.kind): {"A": human, "B": c.b}}, c.kind)
			job.Judge = func(fetch.Source, http.Header, bool) leader.Verdict { return c.verdict }
			job.Strict, job.FromMirror = func(fetch.Source) bool { return c.strict }, c.mirror

			if got, _ := outcome(t, job); got != c.want || job.Budget.Used() != 0 {
				t.Errorf("%+v: got %s, with %d bytes reserved", c, got, job.Budget.Used())
			}
		})
	}
}

func TestNeighboursComeBeforeTheOrigin(t *testing.T) {
	for want, s := range map[string]servers{
		`["origin","sibling"] {0 1 1 0} transient: false`: {"sibling": {"B": human}, "origin": {"A": human, "B": human}},
		`["region","sibling"] {0 2 0 0} transient: false`: {"sibling": {"B": human}, "region": {"A": human}},
		"incomplete, other data: false":                   {"sibling": {"B": human}, "region": {"B": human}},
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, s, fetch.Origin)
			job.Neighbours = append(source(fetch.Sibling), source(fetch.Region)...)

			if got, _ := outcome(t, job); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		})
	}
}

func TestStaleElementsInAnOutage(t *testing.T) {
	for control, want := range map[string]string{
		"max-age=9":                  `["origin","origin"] {1 0 0 1} transient: true`,
		"max-age=9, must-revalidate": "incomplete, other data: false",
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			s := servers{"origin": {"A": human, "B": "Cache-Control: " + control}}
			job := newJob(t, n, s, fetch.Origin)
			outcome(t, job)

			time.Sleep(10 * time.Second)
			clear(s)
			job.InOutage = true
			if got, _ := outcome(t, job); got != want {
				t.Errorf("%s: got %s, want %s", control, got, want)
			}
		})
	}
}

func TestBatchWithoutMemory(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		job := newJob(t, n, servers{"origin": {"A": human, "B": human}}, fetch.Origin)

		for _, c := range []struct{ elementsAre, want string }{{"fetched", "whole"}, {"stored", "streamed"}} {
			job.Budget.Limit = 1
			if got, _ := outcome(t, job); got != c.want {
				t.Errorf("the elements are %s: got %s, want %s", c.elementsAre, got, c.want)
			}

			job.Budget.Limit = 0
			outcome(t, job)
		}
	})
}

// An error that says nothing about the elements goes to the caller. After any other, the batch is sent whole.
func TestErrorResponseToAPartOfABatch(t *testing.T) {
	for status, passedOn := range map[int]bool{421: true, 429: true, 500: true, 204: false, 400: false} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, nil, fetch.Origin)
			job.Send = func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
				answer, err := job.Network.Do(ctx, source(fetch.Origin), out)
				if err == nil {
					answer.Response.StatusCode = status
				}
				return answer, err
			}

			_, err := job.gather(t)
			_, isOther := errors.AsType[*assemble.Other](err)
			if isOther != passedOn || errors.Is(err, gather.ErrWhole) == passedOn {
				t.Errorf("%d: got %v", status, err)
			}
		})
	}
}

func TestAnotherEdgeGetsTheAgesAndTheEarlierHops(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		job := newJob(t, n, servers{"parent": {"A": "Age: 7", "B": "Age: 30"}}, fetch.Parent)
		send := job.Send
		job.Send = func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
			answer, err := send(ctx, out)
			for _, name := range []string{"Via", "Cache-Status", "X-Ratelimit-Remaining"} {
				answer.Response.Header.Set(name, "far")
			}
			return answer, err
		}

		for _, want := range []string{"[far near] [far near] [far] A 7 B 30", "[near] [near] [] A 17 B 40"} {
			a, err := job.gather(t)
			if err != nil {
				t.Fatal(err)
			}

			w := httptest.NewRecorder()
			h := w.Header()
			h["Via"], h["Cache-Status"] = []string{"near"}, []string{"near"}
			assemble.Respond(t.Context(), w, a)
			a.Close()

			got := fmt.Sprint(h["Via"], h["Cache-Status"], h["X-Ratelimit-Remaining"])
			results, _ := elements.Decode(w.Body.Bytes(), 2)
			for _, r := range results {
				got += " " + r.ID + " " + r.Header.Get("Age")
			}
			if got != want {
				t.Errorf("got %s, want %s", got, want)
			}
			time.Sleep(10 * time.Second)
		}
	})
}

func TestOnlyASuccessfulGetIsAnElement(t *testing.T) {
	for status, want := range map[int]string{
		200: `["stored","origin"] {1 0 1 0} transient: false`,
		400: `["origin","origin"] {0 0 2 0} transient: false`,
	} {
		simnet.Run(t, func(t *testing.T, n *simnet.Network) {
			job := newJob(t, n, servers{"origin": {"A": "", "B": ""}}, fetch.Origin)

			var get httpcache.Request
			job.Cache.SetKey(&get, job.catalogue.Keys.Get(job.Batch.Get, job.Batch.Targets[0], apispec.JSON))
			job.Cache.Store.Put(t.Context(), &store.Response{Key: get.Key, Status: status,
				Header: http.Header{"Cache-Control": {"max-age=60"}}, Body: store.NewBody([]byte(`"stored"`)),
				RequestTime: time.Now(), ResponseTime: time.Now()}, time.Hour)

			if got, _ := outcome(t, job); got != want {
				t.Errorf("%d: got %s, want %s", status, got, want)
			}
		})
	}
}

func TestRegionsPartLeavesTheOtherElementsMissing(t *testing.T) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		job := newJob(t, n, servers{"region": {"A": human, "B": human}}, fetch.Region)
		outcome(t, job)
		time.Sleep(2 * time.Minute)

		job.Deadline = time.Now().Add(time.Minute)
		results := job.Read(t.Context())
		defer results.Close()

		if err := job.Fetch(t.Context(), results, []int{0}); err != nil || len(results.Missing()) != 1 {
			t.Errorf("after a fetch of the first element, %v are missing, want the second; error %v", results.Missing(), err)
		}
	})
}

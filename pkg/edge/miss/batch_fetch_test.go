package miss

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// post turns the stage's request into a batch. mode is empty for a client's, or else what another edge asks for.
func (s *stage) post(mode string) {
	current := s.Catalogue.Current()
	s.Header = http.Header{"Content-Type": {apispec.JSON}}
	resolved, _, _ := current.Index.Resolve("POST", "/lookup", "", s.Header)

	s.Method, s.Target = "POST", "/lookup"
	s.Body, s.Endpoint = []byte(`{"ids":["A","B"]}`), resolved.Endpoint
	s.Data = current
	s.Batch = NewBatch(current, resolved, http.Header{header.Elements: {mode}}, mode != "")
}

// storeElements stores the same body for both elements of the batch. They are fresh for a minute.
func (s *stage) storeElements(age time.Duration, body []byte) {
	results := s.readElements(s.t.Context(), s.Request.Request)
	defer results.Close()

	then := time.Now().Add(-age)
	for i := range results.Elements {
		s.Cache.Store.Put(s.t.Context(), &store.Response{Key: results.NewRequest(i, false).Key, Status: 200,
			Header: http.Header{"Cache-Control": {"max-age=60"}}, Body: store.NewBody(body), RequestTime: then,
			ResponseTime: then}, time.Hour)
	}
}

func staleElementsStored(s *stage) { s.storeElements(2*time.Minute, []byte("1")) }
func failedToSplit(s *stage)       { s.Batch.unsplit.Store(true) }
func malformed(s *stage)           { s.Body = []byte("{") }
func blocked(s *stage)             { s.Block = func() error { return errors.New("blocked") } }

// batchServers play the origins and the other nodes. The nodes' stores are empty.
type batchServers struct {
	status      int  // of each response, if it is not zero
	cannotSplit bool // they send only the ordinary response

	mu      sync.Mutex
	modes   []string // of the requests, except the queries to a store
	queried []string // the nodes
}

func (b *batchServers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)
	mode := r.Header.Get(header.Elements)

	b.mu.Lock()
	defer b.mu.Unlock()

	if mode == elements.Stored {
		b.queried = append(b.queried, r.Host)
		elements.Decline(w)
		return
	}
	b.modes = append(b.modes, mode)

	switch {
	case b.status != 0:
		w.WriteHeader(b.status)
	case b.cannotSplit && mode == elements.Part:
		elements.Decline(w)
	case b.cannotSplit, mode != elements.Part && mode != elements.Whole:
		io.WriteString(w, "[1,1]")
	default:
		var list elements.Encoder
		for _, id := range batch.IDs {
			list.Add(elements.Result{ID: id, Header: http.Header{"Cache-Control": {"max-age=60"}}, Body: []byte("1")})
		}
		list.Respond(w)
	}
}

// seen returns the modes and the queried nodes so far.
func (b *batchServers) seen() (modes, queried []string) {
	b.mu.Lock()
	defer b.mu.Unlock()

	return slices.Clone(b.modes), slices.Clone(b.queried)
}

// sendBatchTo makes one attempt for the stage's batch.
func (s *stage) sendBatchTo(st step) (*fetch.Answer, error) {
	out := fetch.Request{Method: s.Method, Target: s.Target, Header: s.Header, Repeatable: true, Total: time.Minute,
		Body: strings.NewReader(string(s.Body)), ContentLength: int64(len(s.Body))}

	a, err := s.sendBatch(s.t.Context(), attempt{step: st}, s.Request.Request, out)
	if err == nil {
		a.Response.Body.Close()
	}
	return a, err
}

var withCatalogue = scene{origins: []sceneOrigin{mainOrigin}}

func TestHowAClientsBatchIsSent(t *testing.T) {
	unsplittable := func(s *stage) { s.Batch = nil }

	for _, c := range []struct {
		name        string
		changes     []change
		cannotSplit bool
		wantModes   []string
		wantJoined  bool
	}{
		{name: "in elements", wantModes: []string{elements.Whole}, wantJoined: true},
		{name: "the ordinary response", cannotSplit: true, wantModes: []string{elements.Whole}},
		{name: "a declined part", changes: []change{inBackground}, cannotSplit: true,
			wantModes: []string{elements.Part, elements.None}},
		{name: "after a failure to split", changes: []change{failedToSplit}, wantModes: []string{elements.None}},
		{name: "a malformed body", changes: []change{malformed}, wantModes: []string{elements.None}},
		{name: "a list without elements", changes: []change{unsplittable}, wantModes: []string{""}},
	} {
		withCatalogue.run(t, func(s *stage) {
			servers := &batchServers{cannotSplit: c.cannotSplit}
			s.serve(servers.ServeHTTP)
			s.post("")
			s.apply(c.changes)

			a, err := s.sendBatchTo(s.originsStep())
			if err != nil {
				s.t.Fatalf("%s: %v", c.name, err)
			}

			modes, _ := servers.seen()
			if joined := assemble.IsJoined(a.Response); !slices.Equal(modes, c.wantModes) || joined != c.wantJoined {
				t.Errorf("%s: sent %q, joined: %t; want %q, %t", c.name, modes, joined, c.wantModes, c.wantJoined)
			}
		})
	}
}

func TestStaleElementsReplaceABatchThatHasFailedWhole(t *testing.T) {
	withCatalogue.run(t, func(s *stage) {
		s.post("")
		s.apply([]change{staleElementsStored, failedToSplit})

		if a, err := s.sendBatchTo(step{kind: staleElements}); err != nil || !assemble.IsJoined(a.Response) {
			t.Errorf("got %v, want a joined response", err)
		}
	})
}

func TestWhichNeighboursAreQueried(t *testing.T) {
	queriedBefore := func(s *stage) { s.Batch.queried.Store(true) }
	fromNeighbour := func(s *stage) { s.Sender = "asia-3" }

	for _, c := range []struct {
		name    string
		kind    kind
		changes []change
		want    []string
	}{
		{"all but the source", parentOrShield, nil, []string{"asia-3"}},
		{"not the sender", parentOrShield, []change{fromNeighbour}, nil},
		{"the owner does it", sibling, nil, nil},
		{"too many hops", parentOrShield, []change{forwardedTwice}, nil},
		{"a client's directive", parentOrShield, []change{withDirective("no-cache")}, nil},
		{"only once", parentOrShield, []change{queriedBefore}, nil},
	} {
		scene{origins: withCatalogue.origins, nodes: []string{"asia-2", "asia-3"}}.run(t, func(s *stage) {
			servers := new(batchServers)
			s.serve(servers.ServeHTTP)
			s.post("")
			s.apply(c.changes)

			owner, _ := s.Snapshot.Owner(s.Key)
			s.sendBatchTo(step{kind: c.kind, sources: []fetch.Source{owner}})
			if _, got := servers.seen(); !slices.Equal(got, c.want) {
				t.Errorf("%s: queried %q, want %q", c.name, got, c.want)
			}
		})
	}
}

func TestBatchesShareFetchesByTheirFirstNode(t *testing.T) {
	replica, node := fetch.Source{Kind: fetch.Origin, Name: "replica"}, fetch.Source{Kind: fetch.Parent, Name: "node"}

	if got := keySource([]fetch.Source{replica, node}).Name; got != node.Name {
		t.Errorf("got %s, want the node", got)
	}
}

func TestWhatAnotherEdgeGetsForABatch(t *testing.T) {
	for _, c := range []struct {
		name, mode  string
		changes     []change
		status      int
		cannotSplit bool

		wantElements, wantAnswer bool
		want                     error
	}{
		{name: "a part", mode: elements.Part, wantElements: true},
		{name: "an error response", mode: elements.Part, status: 500, wantAnswer: true},
		{name: "a part that cannot be split", mode: elements.Part, cannotSplit: true, want: ErrDeclined},
		{name: "a batch that cannot", mode: elements.Whole, cannotSplit: true, want: gather.ErrWhole},
		{name: "overload", mode: elements.Part, changes: []change{overloaded}, want: gather.ErrWhole},
		{name: "a block", mode: elements.Part, changes: []change{blocked}, want: gather.ErrWhole},

		{name: "a query", mode: elements.Stored, changes: []change{overloaded, blocked}, wantElements: true},
		{name: "a malformed query", mode: elements.Stored, changes: []change{malformed}, want: ErrDeclined},
		{name: "a query without splitting", mode: elements.Stored, changes: []change{failedToSplit}, want: ErrDeclined},
	} {
		withCatalogue.run(t, func(s *stage) {
			s.serve((&batchServers{status: c.status, cannotSplit: c.cannotSplit}).ServeHTTP)
			s.post(c.mode)
			s.apply(c.changes)

			got, err := s.Elements(s.t.Context(), s.Request)
			if (got.Elements != nil) != c.wantElements || (got.Answer != nil) != c.wantAnswer || !errors.Is(err, c.want) {
				t.Errorf("%s: got %+v and %v, want %v", c.name, got, err, c.want)
			}

			got.drop()
			got.Elements.Close()
		})
	}
}

func TestElementsThatAreTooLongForOneList(t *testing.T) {
	long := make([]byte, elements.MaxBytes/2)

	for mode, want := range map[string]error{elements.Whole: gather.ErrWhole, elements.Part: ErrDeclined} {
		withCatalogue.run(t, func(s *stage) {
			s.post(mode)
			s.storeElements(0, long)

			if _, err := s.Elements(s.t.Context(), s.Request); !errors.Is(err, want) || !s.Batch.splits() {
				t.Errorf("%s: got %v, and the batch splits: %t; want %v and true", mode, err, s.Batch.splits(), want)
			}
		})
	}
}

func TestWhichBatchesSkipTheClientsQueue(t *testing.T) {
	for _, c := range []struct {
		name    string
		changes []change
		want    bool
	}{
		{"stored elements", []change{viaMirror, staleElementsStored}, true},
		{"missing elements", []change{viaMirror}, false},
		{"no mirror", []change{staleElementsStored}, false},
		{"a whole batch", []change{viaMirror, staleElementsStored, failedToSplit}, false},
		{"a malformed body", []change{viaMirror, malformed}, false},
	} {
		withCatalogue.run(t, func(s *stage) {
			s.post("")
			s.apply(c.changes)

			allStored := s.allStored()
			if got := allStored != nil && allStored(context.Background()); got != c.want {
				t.Errorf("%s: got %t", c.name, got)
			}
		})
	}
}

func TestRefusalOfElementsTellsWhy(t *testing.T) {
	for otherData, want := range map[bool]error{true: ErrOtherData, false: errInvalid} {
		if got := refuseElements(answerOf(fetch.Source{}, 200), otherData); !errors.Is(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestResponsesThatHaveNoElementsToDescribe(t *testing.T) {
	joined := new(Batch)
	joined.provenance.Store(&gather.Split{Origin: 1})

	for name, c := range map[string]struct {
		batch *Batch
		resp  *httpcache.Response
	}{
		"no batch":      {nil, new(httpcache.Response)},
		"a whole batch": {new(Batch), new(httpcache.Response)},
		"no response":   {joined, nil},
		"a stored copy": {joined, &httpcache.Response{FromStore: true}},
	} {
		if got := c.batch.describe(c.resp); got != c.resp {
			t.Errorf("%s: got %+v, want the same response", name, got)
		}
	}
}

func TestRequestThatIsNoBatch(t *testing.T) {
	b := NewBatch(nil, apispec.Request{Format: apispec.JSON, Endpoint: new(apispec.Endpoint)}, nil, false)
	if b != nil || b.WantsElements() {
		t.Errorf("got %+v, want nil", b)
	}

	if stored := missWith(nil).readElements(t.Context(), nil); stored != nil {
		t.Errorf("got the elements %+v", stored)
	}
}

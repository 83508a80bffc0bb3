package miss

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge/internal/assemble"
	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/rfc9111"
)

// minNeighbourWait is the shortest timeout for a query to other nodes' stores.
const minNeighbourWait = 100 * time.Millisecond

// Batch is the state of a POST whose elements may be cached separately. Fetches on other goroutines use it too.
type Batch struct {
	catalogue *leader.Version
	request   apispec.Request
	mode      string      // another edge's [elements.Field], or ""
	whole     atomic.Bool // it must not be split, or splitting has failed
	queried   atomic.Bool // the neighbours have been queried
	split     atomic.Pointer[gather.Split]
}

// NewBatch returns nil unless the catalogue allows splitting. It does not parse the body.
func NewBatch(current *leader.Version, req apispec.Request, client http.Header, fromEdge bool) *Batch {
	if !elements.Declared(req) {
		return nil
	}

	b := &Batch{catalogue: current, request: req}
	if fromEdge {
		b.mode = client.Get(elements.Field)
	}
	b.whole.Store(b.mode == elements.None || rfc9111.Request{Header: client}.NoStore())
	return b
}

// splits reports whether the elements are fetched separately. b may be nil.
func (b *Batch) splits() bool { return b != nil && !b.whole.Load() }

func (b *Batch) fingerprints() apispec.Fingerprints {
	return b.catalogue.Index.Catalogue().Fingerprints
}

// WantsElements reports whether another edge asks for separate results. b may be nil.
func (b *Batch) WantsElements() bool {
	return b != nil && (b.mode == elements.Stored || b.mode == elements.Whole || b.mode == elements.Part)
}

// describe returns resp, or a copy whose Cache-Status tells the sources of the elements. Either may be nil.
func (b *Batch) describe(resp *httpcache.Response) *httpcache.Response {
	if b == nil || resp == nil || resp.FromStore {
		return resp
	}
	s := b.split.Load()
	if s == nil {
		return resp
	}

	described := *resp
	described.Detail = fmt.Sprintf("elements: %d store + %d peer + %d origin", s.Store, s.Peer, s.Origin)

	switch {
	case s.Stale > 0:
		described.Fwd = "stale"
		described.FwdStatus = 0
		described.Detail = fmt.Sprintf("%s + %d stale", described.Detail, s.Stale)
	case s.Peer+s.Origin == 0:
		described.Hit = true
		described.Fwd = ""
		described.FwdStatus = 0
		described.Stored = false
	case s.Store > 0:
		described.Fwd = "partial"
	}
	return &described
}

// readElements returns the stored elements of the request, or nil if it has none. The caller closes them.
func (m *miss) readElements(ctx context.Context, req *httpcache.Request) *gather.Results {
	b := m.Batch
	if b == nil {
		return nil
	}

	split := elements.Split(b.catalogue.Index, b.request, elements.Fields(req.Body))
	if split == nil {
		return nil
	}
	return assemble.NewJob(&m.batches, b.catalogue, split, req, m.fromMirror).Read(ctx)
}

// allStored returns the argument of [Caller.AwaitTurn]. A batch of stored elements must not queue behind the client's
// requests to a slow server.
func (m *miss) allStored() func(context.Context) bool {
	if !m.fromMirror || !m.Batch.splits() {
		return nil
	}

	return func(ctx context.Context) bool {
		stored := m.readElements(ctx, m.Request.Request)
		defer stored.Close()

		return stored != nil && stored.Stock() != httpcache.Nothing
	}
}

// assemble gets the elements from the store and from the sources of an attempt. The error is [gather.ErrWhole] if the
// batch cannot be split. See [assemble.Source.Whole] for allowWhole.
func (m *miss) assemble(ctx context.Context, at attempt, req *httpcache.Request, out fetch.Request,
	allowWhole bool) (*gather.Results, error) {
	var batch *gather.Results
	if m.Batch.splits() || at.fromStore { // stale elements also replace a batch that has failed as a whole
		batch = m.readElements(ctx, req)
	}
	if batch == nil {
		return nil, gather.ErrWhole
	}
	batch.Renewal = m.renewal

	source := &assemble.Source{Outgoing: out, Deadline: time.Now().Add(out.Total), Network: m.Network, Judge: m.judge,
		Strict: m.Catalogue.MustNotMix, Refuse: refuseElements, Whole: allowWhole, FromMirror: m.fromMirror,
		InOutage: m.Snapshot.Down}
	source.Send = func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) { return at.send(m, ctx, at, out) }

	from := gather.Source{Sources: httpcache.Sources{State: httpcache.Barred}, Fetch: source.Fetch,
		Deadline: source.Deadline}
	if len(at.sources) > 0 { // a replica may precede the node that the batch waits for
		firstNode := slices.IndexFunc(at.sources, func(s fetch.Source) bool { return s.Kind.Edge() })
		from.Name = at.sources[max(firstNode, 0)].Name
		from.Sources = m.health()
	}

	mayQuery := len(at.sources) > 0 && !at.asksNeighbours && m.Hops < fetch.MaxHops && m.AcceptsCaches()
	if mayQuery && !m.Batch.queried.Swap(true) {
		nodes, originRTT := m.Snapshot.Neighbours(m.class, at.sources[0])
		source.NeighbourWait = min(max(minNeighbourWait, originRTT/2), out.Total/4)
		source.Neighbours = slices.DeleteFunc(nodes, func(n fetch.Source) bool {
			return n.Name == m.Sender || n.Name == at.sources[0].Name
		})
	}

	if err := batch.Complete(ctx, from); err != nil {
		batch.Close()
		return nil, err
	}
	return batch, nil
}

func refuseElements(a *fetch.Answer, otherData bool) error {
	if otherData {
		return refuse(a, ErrOtherData)
	}
	return refuse(a, errInvalid)
}

// sendBatch is like send, but sends only the elements that no store has, if it can.
func (m *miss) sendBatch(ctx context.Context, at attempt, req *httpcache.Request, out fetch.Request) (*fetch.Answer,
	error) {
	var answer *fetch.Answer
	began, err := time.Now(), gather.ErrWhole

	if m.Batch != nil {
		answer, err = m.join(ctx, at, req, out)
	}
	if other, ok := errors.AsType[*assemble.Other](err); ok {
		return m.keepStoredResults(ctx, out, other.Answer)
	}
	if !errors.Is(err, gather.ErrWhole) {
		return answer, err
	}

	if m.Batch != nil {
		m.Batch.whole.Store(true)
		out.Header, out.Total = assemble.WithMode(out.Header, elements.None), max(1, out.Total-time.Since(began))
	}

	if answer, err = at.send(m, ctx, at, out); err != nil {
		return nil, err
	}
	return m.keepStoredResults(ctx, out, answer)
}

// join returns the response that an origin would give to the whole batch.
func (m *miss) join(ctx context.Context, at attempt, req *httpcache.Request, out fetch.Request) (*fetch.Answer, error) {
	m.Batch.split.Store(nil)

	batch, err := m.assemble(ctx, at, req, out, true)
	if err != nil {
		return nil, err
	}

	answer, err := assemble.Response(ctx, batch, m.Batch.fingerprints())
	if err == nil {
		m.noteSplit(batch.Split())
	}
	return answer, err
}

func (m *miss) noteSplit(s gather.Split) {
	m.Batch.split.Store(&s)
	m.Metrics().BatchElements(s.Store, s.Peer, s.Origin, s.Stale)
}

// ErrDeclined means that a batch cannot be split for another edge.
var ErrDeclined = errors.New("miss: the batch has no separate results")

// Elements serves a request for which [Batch.WantsElements] holds. The reply has Elements, which the caller closes, and
// a Response that only describes their sources. Or it has an Answer that applies to the whole batch. After
// [gather.ErrWhole], the caller serves the batch like any other.
func (f *Fetcher) Elements(ctx context.Context, r Request) (Reply, error) {
	m := f.newMiss(ctx, r)
	storedOnly := m.Batch.mode == elements.Stored
	if (m.overloaded() || r.Block != nil) && !storedOnly { // any client can ask as an edge does
		return Reply{}, gather.ErrWhole
	}

	m.Caller.Processing()

	var got Reply
	var err error
	if !storedOnly {
		got, err = m.walk(ctx, m.sources(true), httpcache.Lookup{}, m.tryElements)
	} else if m.Batch.splits() {
		got.Elements = m.readElements(ctx, r.Request)
	}

	tooLong := got.Elements != nil && !storedOnly && !got.Elements.CanList(m.ClientHeader)
	if tooLong {
		got.Elements.Close()
		got, err = Reply{}, gather.ErrWhole
	}

	switch {
	case tooLong && m.Batch.mode == elements.Whole: // the ordinary response is joined from the same elements
	case errors.Is(err, gather.ErrWhole) && m.Batch.mode == elements.Whole:
		m.Batch.whole.Store(true)
	case errors.Is(err, gather.ErrWhole), storedOnly && got.Elements == nil:
		err = ErrDeclined
	case got.Elements != nil:
		m.noteSplit(got.Elements.Split())
		got.Response = m.Batch.describe(&httpcache.Response{Fwd: "uri-miss"})
	}
	return got, err
}

// tryElements makes an attempt for another edge. Such requests share the fetches of single elements.
func (m *miss) tryElements(ctx context.Context, at attempt) (Reply, error) {
	out := fetch.Request{Method: m.Method, Header: m.Header, Repeatable: true, Client: m.Client,
		Total: max(1, time.Until(at.deadline))}

	// Elements have their own compression, and an error goes to the other edge as it comes.
	out.Header = out.Header.Clone()
	out.Header.Del("Accept-Encoding")

	a, err := m.assemble(ctx, at, m.Request.Request, out, false)
	if other, ok := errors.AsType[*assemble.Other](err); ok {
		return m.acceptUnread(at, other.Answer)
	}
	return Reply{Elements: a}, err
}

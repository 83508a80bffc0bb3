package miss

import (
	"context"
	"net/http"
	"slices"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

// The owner of a key changes when nodes join or leave, and the stored response stays where it is. So a node whose
// origins have failed asks each sibling for its copy. This file has both sides of that request.
//
// The sibling answers as if its own origins had failed too.

// storesStep returns the step for the siblings' stores. ok is false if none of them can help.
func (m *miss) storesStep(responseIs sharing) (st step, ok bool) {
	if !m.cachesMayHelp(responseIs) {
		return step{}, false
	}

	// A batch queries its neighbours' stores by itself, element by element.
	if m.Batch != nil {
		return step{}, false
	}

	nodes := m.Snapshot.Stores(m.OwnerKey())
	return step{kind: siblingStores, sources: forStores(nodes)}, len(nodes) > 0
}

// forStores returns a new list of the nodes, which asks them only for what is stored.
func forStores(nodes []fetch.Source) []fetch.Source {
	nodes = slices.Clone(nodes)
	for i := range nodes {
		nodes[i].StoreOnly = true
		nodes[i].Timeout = hungWait // the node may give a sign of life and then hang, as on a dead disk
	}
	return nodes
}

// sendToStores asks siblings one at a time. Their order is the same for each request, so all ranges of a file come from
// one copy.
func (m *miss) sendToStores(ctx context.Context, at attempt, out fetch.Request) (*fetch.Answer, error) {
	if m.OpensForHtslib() && !at.remote {
		return m.openAtStores(ctx, at.sources, out)
	}
	return m.Network.Do(ctx, at.sources, out)
}

// isDoubtful reports whether a reply is a mirrored site's denial that no node has confirmed.
func (m *miss) isDoubtful(got Reply) bool {
	var h http.Header
	switch {
	case got.Answer != nil:
		h = got.Answer.Response.Header
	case got.Response != nil && !got.FromStore:
		h = got.Entry.Header
	default:
		return false
	}
	return m.Doubts(got.status(), h)
}

// storesInsteadOf returns another node's copy in place of a doubtful denial, or else that denial. A new node knows no
// other file of the site, so it cannot tell that the site denies them all. later lists the steps that are left.
func (m *miss) storesInsteadOf(ctx context.Context, denial Reply, later []step, try tryFunc) Reply {
	stores := slices.DeleteFunc(slices.Clone(later), func(st step) bool { return !st.asksStores })

	got, err := m.walk(ctx, stores, httpcache.Lookup{}, try)
	if err != nil {
		return denial
	}

	denial.drop()
	return got
}

// storeOnlySources lists the steps of a request with [Request.StoreOnly].
func (m *miss) storeOnlySources(responseIs sharing) []step {
	steps := []step{{kind: staleCopy}}
	if stores, ok := m.storesStep(responseIs); ok && !m.LastHop {
		steps = append(steps, stores)
	}
	return steps
}

// fromStore answers a request with [Request.StoreOnly] and [Request.LastHop].
func (m *miss) fromStore(ctx context.Context, stored httpcache.Lookup) (httpcache.Result, error) {
	// The caller reads such a file in parts. With a part missing, the response would break off, although the next
	// sibling may have all of them.
	if m.Cache.HasAllParts(ctx, m.Request.Request, stored) {
		return httpcache.Result{}, httpcache.ErrPass
	}
	if stored.InParts() {
		return httpcache.Result{}, &OnlyPartsError{head: stored.PartsHeader()}
	}
	return m.staleInsteadOf(ErrNotCached, stored)
}

package prefetch

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/protocol/apispec"
)

const (
	// batchShare keeps a batch well below its endpoint's limit, near which the public server often times out.
	batchShare = 4
	// maxBatch is the public server's limit for /variation, which is lower than its documentation says.
	maxBatch = 200

	// With this value of [header.Elements], a mirror answers a batch from its elements or with 204. Edges send it too.
	onlyElements = "part"
)

// postLimit finds the limit in Ensembl's message about a POST with too many elements.
var postLimit = regexp.MustCompile(`POST message too large.*a limit of ([1-9][0-9]{0,5}) `)

// group holds the IDs of the GET requests that differ in nothing else. A script may send them in any batches.
type group struct {
	target   string // of the POST
	listOf   string // the field of the body that holds the IDs
	size     atomic.Int64
	elements map[string]element // by ID
}

type element struct {
	Position
	id    string
	known bool // its GET has succeeded
}

// batch is a part of a group. Either all of its IDs are known, or none.
type batch struct {
	*group
	elements []element
	// companion is a known ID for a batch of unknown ones, if the group has one.
	companion string
}

// batchEndpoints returns the POST endpoints by the ID of their GET endpoint.
func batchEndpoints(c *apispec.Catalogue) map[string]*apispec.Endpoint {
	endpoints := map[string]*apispec.Endpoint{}
	for i, e := range c.Endpoints {
		if e.Body != nil && e.Body.Elements != nil {
			endpoints[e.Body.Elements.Get] = &c.Endpoints[i]
		}
	}

	return endpoints
}

// asBatch returns the POST that asks for the same as a GET, and the ID in it. ok is false if there is none.
func (l *List) asBatch(target string) (post apispec.Request, id string, ok bool) {
	get, err := l.resolve(target)
	if err != nil || get.Format != apispec.JSON || l.posts[get.Endpoint.ID] == nil {
		return post, "", false
	}

	post = get
	post.Endpoint, post.Path = l.posts[get.Endpoint.ID], maps.Clone(get.Path)

	param := post.Endpoint.Body.Elements.Param
	id = get.Path[param]
	delete(post.Path, param)

	hasOtherOption := slices.ContainsFunc(post.Query, func(v apispec.Value) bool {
		_, declared := post.Endpoint.Param(v.Name)
		return !declared
	})
	hasMainPath := len(post.Path) == strings.Count(post.Endpoint.Path, "{")

	return post, id, id != "" && hasMainPath && !hasOtherOption
}

// addToGroup notes the outcome of a GET request whose ID a script may also send by POST.
func (f *fetcher) addToGroup(at Position, target string, known bool) {
	post, id, ok := f.list.asBatch(target)
	if !ok {
		return
	}
	target = post.Target()

	f.mu.Lock()
	defer f.mu.Unlock()

	g := f.groups[target]
	if g == nil {
		body := post.Endpoint.Body
		g = &group{target: target, listOf: body.ListOf, elements: map[string]element{}}
		g.size.Store(int64(min(max(body.Elements.Limit/batchShare, 1), maxBatch)))
		f.groups[target] = g
	}

	g.elements[id] = element{at, id, known}
}

// batches divides the groups. The same list gives the same batches in each run.
func (f *fetcher) batches() []batch {
	var batches []batch

	for _, target := range slices.Sorted(maps.Keys(f.groups)) {
		g := f.groups[target]
		inOrder := slices.SortedFunc(maps.Values(g.elements), func(a, b element) int {
			return cmp.Or(a.Position.compare(b.Position), cmp.Compare(a.id, b.id))
		})

		known, unknown := batch{group: g}, batch{group: g}
		for _, e := range inOrder {
			if e.known {
				known.elements = append(known.elements, e)
				unknown.companion = cmp.Or(unknown.companion, e.id)
			} else {
				unknown.elements = append(unknown.elements, e)
			}
		}

		size := int(g.size.Load())
		batches = slices.Concat(batches, known.parts(size), unknown.parts(size))
	}

	return batches
}

func (b batch) parts(size int) []batch {
	var parts []batch
	for elements := range slices.Chunk(b.elements, size) {
		parts = append(parts, batch{b.group, elements, b.companion})
	}

	return parts
}

// post returns the POST for the batch's IDs and some more.
func (b batch) post(more ...string) call {
	var ids []string
	for _, e := range b.elements {
		ids = append(ids, e.id)
	}

	body, _ := json.Marshal(map[string][]string{b.listOf: append(ids, more...)}) // strings cannot fail

	return call{target: b.target, body: string(body)}
}

// fetchBatch makes the mirror store each element of a batch. After the GET requests, the mirror asks its server only
// for what those did not tell: how a batch treats an unknown ID, and the results that differ between GET and POST.
func (f *fetcher) fetchBatch(ctx context.Context, b batch) {
	count := len(b.elements)
	size := int(b.size.Load())
	known := b.elements[0].known
	if count > size {
		f.fetchParts(ctx, b, size)
		return
	}

	byElement := b.post()
	byElement.onlyElements = true
	r := f.fetch(ctx, byElement)

	// The ordinary response tells why the mirror lacks elements.
	if r.status == http.StatusNoContent {
		r = f.fetch(ctx, b.post())
		if r.status == http.StatusOK {
			r.status = http.StatusNoContent
		}
	}

	if limit := r.batchLimit(count); limit < count {
		b.size.Store(int64(limit))
		f.fetchParts(ctx, b, limit)
		return
	}

	// Some endpoints omit an unknown ID, but reject a batch that has no other. So the server must see a known one.
	needsCompanion := r.isRejection() && !known && b.companion != ""
	if needsCompanion {
		accompanied := b.post(b.companion)
		accompanied.onlyElements, accompanied.renew = true, true
		r = f.fetch(ctx, accompanied)
	}

	storedWhole := r.status == http.StatusNoContent
	problem := r.failure()

	switch {
	case ctx.Err() != nil:
		return
	case storedWhole && count > 1:
		f.fetchParts(ctx, b, (count+1)/2)
		return
	case (storedWhole || r.isRejection()) && !known:
		return // the server's answer to any batch with this ID is an error, like its answer to the GET
	case storedWhole:
		problem = "the mirror cannot store it by element, so only a batch of this one ID will work"
	case problem == "":
		return
	}

	f.mu.Lock()
	defer f.mu.Unlock()

	first := b.elements[0]
	what := fmt.Sprintf("POST %s for %s", b.target, first.id)
	if count > 1 {
		what += fmt.Sprintf(" and %d more", count-1)
	}

	f.result.FailedBatches++
	f.result.Problems = append(f.result.Problems, Problem{first.Position, what + ": " + problem})
}

func (f *fetcher) fetchParts(ctx context.Context, b batch, size int) {
	for _, part := range b.parts(size) {
		f.fetchBatch(ctx, part)
	}
}

// batchLimit returns the number of IDs that the server takes, as far as its response to a batch of count IDs tells.
func (r *response) batchLimit(count int) int {
	if r.status == http.StatusRequestEntityTooLarge { // from a proxy
		return (count + 1) / 2
	}

	found := postLimit.FindSubmatch(r.body)
	if found == nil {
		return count
	}

	limit, _ := strconv.Atoi(string(found[1])) // the pattern allows only digits

	return limit
}

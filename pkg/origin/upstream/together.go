package upstream

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/origin/upstream/monitor"
	"mirrornet/pkg/origin/upstream/queue"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rfc9111"
)

const (
	// failedParts is the number of parts into which a failing POST is divided, until the ID at fault is alone.
	failedParts = 4
	// An endpoint's GETs go alone for a while after uselessPosts POSTs in a row without any result. That time doubles
	// until a POST has a result.
	uselessPosts       = 8
	shortestSuspension = time.Second
	longestSuspension  = 5 * time.Minute
)

// postLimit finds the limit in Ensembl's message about a POST with too many elements.
var postLimit = regexp.MustCompile(`POST message too large.*a limit of ([0-9]{1,6}) `)

// noSuchPost lists the statuses with which a server, or a proxy before it, rejects a POST whatever its IDs.
var noSuchPost = []int{http.StatusForbidden, http.StatusNotFound, http.StatusMethodNotAllowed,
	http.StatusNotImplemented}

// postRecords holds what the API has shown about its POST endpoints.
type postRecords struct {
	off     bool
	divided atomic.Uint64 // names the parts of failed POSTs

	mu         sync.Mutex
	byEndpoint map[string]postRecord // by the ID of the GET endpoint
}

type postRecord struct {
	limit      int // the API's, or 0 if unknown
	useless    int // POSTs in a row
	suspended  time.Time
	suspension time.Duration // the length of the last one
}

// limit returns how many requests may share a job's turn.
func (p *postRecords) limit(j *job) int {
	if p.off || j.element == nil {
		return 1
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	record := p.byEndpoint[j.endpoint]
	switch {
	case time.Now().Before(record.suspended):
		return 1
	case record.limit > 0:
		return min(record.limit, j.element.Limit)
	}

	return j.element.Limit
}

// learn records whether a POST had results, and the limit that its response names, if any.
func (p *postRecords) learn(endpoint string, useful bool, limit int) {
	p.mu.Lock()
	defer p.mu.Unlock()

	record := p.byEndpoint[endpoint]
	record.useless++

	switch {
	case limit > 0:
		record = postRecord{limit: limit}
	case useful:
		record = postRecord{limit: record.limit}
	case record.useless >= uselessPosts:
		record.suspension = min(max(2*record.suspension, shortestSuspension), longestSuspension)
		record.useless, record.suspended = 0, time.Now().Add(record.suspension)
	}

	if p.byEndpoint == nil {
		p.byEndpoint = map[string]postRecord{}
	}
	p.byEndpoint[endpoint] = record
}

// share is what one job gets from a combined request. The zero share sends it back to the queue as it was.
type share struct {
	resp    *http.Response
	body    []byte
	alone   bool   // it needs a GET of its own
	part    string // the POST was of no use, and this is the job's smaller group
	passing bool   // the same POST may succeed later
}

// sendTogether sends the jobs of a turn as one POST, and gives each its share.
func (s *sender) sendTogether(ctx context.Context, turn *queue.Turn[*job]) {
	ctx, _, cancel := s.limit(ctx, s.timeout)
	defer cancel()

	jobs := turn.Values
	ids := make([]string, len(jobs))
	for i, j := range jobs {
		ids[i] = j.element.ID
	}
	ids = slices.Compact(slices.Sorted(slices.Values(ids)))

	post := combinedJob(jobs[0], ids)
	o := s.exchange(ctx, turn, post)
	o.discard() // its body is in o.body

	for i, share := range s.shares(jobs, ids, o) {
		jobs[i].hops = max(jobs[i].hops, post.hops) // bounds a loop of redirects
		share.alone = share.alone || (post.site != nil && !s.location.remembers(post))
		jobs[i].share <- share
	}
}

func combinedJob(first *job, ids []string) *job {
	target, _ := url.ParseRequestURI(first.element.Target) // it comes from a canonical request

	post := ownJob(first.request.URL, http.MethodPost, target)
	post.request.Header.Set("Content-Type", apispec.JSON)
	post.body = first.element.Body(ids)
	post.endpoint = "POST " + first.endpoint
	post.format = apispec.JSON
	post.hops = first.hops
	post.combined = true
	post.kind = monitor.Batch

	return post
}

func (s *sender) shares(jobs []*job, ids []string, o outcome) []share {
	first, shares := jobs[0], make([]share, len(jobs))
	if o.again {
		return shares
	}

	var portions []batches.Portion
	if !o.failed() {
		portions, _ = first.element.Rule.Split(ids, o.resp.StatusCode, o.body)
	}
	answered := portions != nil

	// A GET without a result goes alone, because only its own response can say "not found" (trust.go).
	results := map[string][]byte{}
	for i, p := range portions {
		if p.AnswersGet() {
			results[ids[i]] = p.Body
		}
	}
	if len(results) > 0 {
		s.monitor.GotResults()
	}

	limit := 0
	found := postLimit.FindSubmatch(o.body)
	if found != nil && !answered {
		limit, _ = strconv.Atoi(string(found[1]))
	}
	s.posts.learn(first.endpoint, len(results) > 0, limit)

	if limit > 0 && limit < len(jobs) {
		return shares
	}
	if o.failed() {
		s.retried.Add(1)
	}

	// Dividing cannot help if there is no such POST.
	noPost := !o.failed() && slices.Contains(noSuchPost, o.resp.StatusCode)
	division := s.posts.divided.Add(1)

	for i, j := range jobs {
		body, found := results[j.element.ID]
		switch {
		case found:
			s.combined.Add(1)
			shares[i] = share{resp: elementResponse(j.request, o.resp.Header, body), body: bytes.Clone(body)}
		case answered, noPost:
			shares[i].alone = true
		default:
			part := fmt.Sprintf("%s %d/%d", j.element.Group, division, i*failedParts/len(jobs))
			shares[i] = share{part: part, passing: o.failed()}
		}
	}

	return shares
}

func elementResponse(r *http.Request, header http.Header, body []byte) *http.Response {
	header = header.Clone()
	header.Set("Content-Length", strconv.Itoa(len(body)))
	header.Set("Cache-Status", rfc9111.CacheStatus{Cache: "queue", Detail: httpcache.CombinedDetail}.String())
	header.Del("ETag")
	header.Del("Content-Location")

	return newResponse(r, http.StatusOK, header, store.NewBody(body))
}

// awaitShare waits for the POST that carries a job. Its failure does not count as one of the job's attempts.
func (s *sender) awaitShare(ctx context.Context, j *job) (outcome, error) {
	var got share
	select {
	case got = <-j.share:
	case <-ctx.Done():
		return outcome{}, context.Cause(ctx)
	}

	switch {
	case got.resp != nil:
		return outcome{resp: got.resp, body: got.body}, nil
	case got.alone:
		j.element = nil
	case got.passing && j.failedPosts == 0:
		j.failedPosts++
	case got.part != "":
		j.group = got.part
	}

	if got.passing {
		return outcome{again: true}, s.waitBeforeRetry(ctx, firstBackOff/2)
	}
	return outcome{again: true}, nil
}

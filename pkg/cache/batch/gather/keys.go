package gather

import (
	"net/http"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
)

// An element has two cache keys:
//
//	key            is shared with                       holds
//	the GET's key  GET requests for the single element  an answer, or the GET's error response
//	second key     other batches only                   an absence, or an answer that differs from the GET's
//
// A parameter isSecondKey selects one of them. These constants name its values.
const (
	underGetKey    = false
	underSecondKey = true
)

// SecondType distinguishes the second key of an element. No request has it as its canonical Accept.
const SecondType = apispec.JSON + ";batch"

// keyOf returns one of the cache keys of element i.
func (j *Job) keyOf(i int, isSecondKey bool) string {
	// If the whole job is BatchOnly, a GET's response is of no use to it, and a GET must not get its results.
	if isSecondKey || j.BatchOnly {
		return j.Key(j.Batch.Targets[i], SecondType)
	}
	return j.Key(j.Batch.Targets[i], apispec.JSON)
}

// NewRequest returns the request that finds a result of element i. isSecondKey selects the second key.
func (j *Job) NewRequest(i int, isSecondKey bool) *httpcache.Request {
	whole := j.Request
	req := &httpcache.Request{Kind: whole.Kind, Method: http.MethodGet, Target: j.Batch.Targets[i],
		ClientHeader: whole.ClientHeader, Data: whole.Data, Policy: whole.Policy, Since: whole.Since,
		Dataset: whole.Dataset, Origins: whole.Origins, ForData: whole.ForData,
		Lasting: whole.Lasting, NoFallback: whole.NoFallback, StaleBefore: whole.StaleBefore}

	// An absence does not tell which species its ID would belong to, so a purge of any species must remove it. Only a
	// request for the second key accepts an absence. That holds in a BatchOnly job too, where both have the same key.
	req.InBatch = httpcache.InBatch{Target: whole.Target, ID: j.Batch.IDs[i], AnySpecies: isSecondKey}

	// The cache applies the rules of a request's endpoint. An edge gives its requests one, and a mirror does not. For an
	// element, the GET's endpoint takes the place of the batch's.
	if whole.Endpoint != nil {
		req.Endpoint = j.Batch.Get
	}

	j.Cache.SetKey(req, j.keyOf(i, isSecondKey))
	return req
}

package gather

import (
	"net/http"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/cache/httpcache"
)

// An element has two cache keys. These are the values of the parameter batchOnly, which selects one of them.
//
//	key        is shared with                       holds
//	getKey     GET requests for the single element  an answer, or the GET's error response
//	secondKey  other batches only                   an absence, or an answer that differs from the GET's
const (
	getKey    = false
	secondKey = true
)

// secondType distinguishes the second key of an element. No request has it as its canonical Accept.
const secondType = apispec.JSON + ";batch"

// keyOf returns one of the cache keys of element i.
func (j *Job) keyOf(i int, batchOnly bool) string {
	// If the whole job is BatchOnly, a GET's response is of no use to it, and a GET must not get its results.
	if batchOnly || j.BatchOnly {
		return j.Key(j.Batch.Targets[i], secondType)
	}
	return j.Key(j.Batch.Targets[i], apispec.JSON)
}

// NewRequest returns the request that finds a result of element i. batchOnly selects the second key.
func (j *Job) NewRequest(i int, batchOnly bool) *httpcache.Request {
	whole := j.Request
	req := &httpcache.Request{Method: http.MethodGet, Target: j.Batch.Targets[i], ClientHeader: whole.ClientHeader,
		Data: whole.Data, Policy: whole.Policy, Since: whole.Since, Dataset: whole.Dataset, Lasting: whole.Lasting,
		NoFallback: whole.NoFallback}

	// The second key may hold an absence. New data of any species can end that, so AnySpecies is set for it.
	req.InBatch = httpcache.InBatch{Target: whole.Target, ID: j.Batch.IDs[i], AnySpecies: batchOnly}
	if whole.Endpoint != nil {
		req.Endpoint = j.Batch.Get
	}

	j.Cache.SetKey(req, j.keyOf(i, batchOnly))
	return req
}

// Package upstream mirrors an Ensembl REST server. It provides an http.RoundTripper that caches by RFC 9111, and a
// handler that serves through it.
//
// A request passes through these files:
//
//	handler.go    takes it from a client
//	transport.go  makes it a call, and call.go names its response by the endpoint catalogue
//	mirror.go     puts it under the server's release, which follow.go and release.go know
//	get.go        serves what is stored, or shares a fetch
//	fetch.go      fetches a miss, also after its client has left
//	send.go       waits for a turn in the queue, and repeats a read after a passing error
//	together.go   sends GETs that wait together as one POST
//	exchange.go   makes one attempt; redirect.go follows a moved API, and outcome.go describes a failure
//	long.go       serves a long body while it arrives, and passes on a range that misses
//
// check.go pings an API that seems to fail, and trust.go decides what may be stored. batch.go builds a batch with
// package gather; part.go asks for its missing elements, and join.go responds. In an outage, alias.go looks for a
// response under the other names of the species, and purged.go ends the wait of a request that may not get one.
//
// # A mirror's releases
//
// A mirror switches when the server has named a newer release six times in a row. One of the server's machines may lag,
// so for two minutes new responses stay fresh only briefly, and are dropped if the old release shows again. The mirror
// also deletes the responses from after its last check, because they may be of the new release. It follows a return to
// an older release after 15 seconds, with an empty cache. While it knows no release, it stores nothing.
//
// A release that is [MirrorConfig.Inherited] ends with the server's first answer, as if the mirror had known none.
//
// # Redirects
//
// A redirect that keeps the path is followed with the same method and body, but never from HTTPS to HTTP. A retired
// archive redirects to a help page instead. A mirror's misses then get 502 with that page's address.
//
// # Decisions
//
// The mirror relies on how Ensembl's server and its clients behave: it stores batches by element, answers a full queue
// with 429, and combines GETs. The packages pace, batches and monitor explain the pacing, the batches and the API's
// state.
//
// If the API refuses requests (429 or 403), all requests pause, and no client sees the refusal.
//
// For a path outside the catalogue, the cache key includes the usual content negotiation headers. A response that
// varies by another header is not stored. This is stricter than RFC 9111 §4.1 and needs no second lookup.
package upstream

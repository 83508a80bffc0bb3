// Package httpcache is a shared HTTP cache (RFC 9111) with request collapsing. Packages edge and upstream use it.
// It knows nothing about the network: each request's [Backend] lists the sources and sends the requests.
//
// [Cache.Get] passes through these files in order:
//
//	cache.go     serves a hit, fresh or stale
//	storage.go   reads the store and has package rfc9111 evaluate freshness
//	purge.go     checks stored responses, and those of other edges, against later purges
//	stages.go    on a miss, tries each stage: sibling, origins, other regions
//	flight.go    collapses identical requests into one fetch, called a flight, and stores its response
//	sources.go   fetches from one stage, falls back to a stale response and checks a 404 (confirm.go)
//	load.go      sends the request, with validators, and reads the start of the body
//	storable.go  decides whether the response may be stored and shared
//	download.go  reads the rest of a long body while clients stream it
//
// partial.go and recorder.go store responses to requests that the caller forwards itself.
// elements.go reads and stores the elements of a batch.
//
// # Decisions
//
// A body of up to 1 MiB is read completely before clients get it, so a failed source can be replaced unnoticed.
// A longer body is streamed to all waiters from one copy. If its source fails, the download resumes with Range and
// If-Range. Without a strong ETag, the clients' responses are aborted.
//
// A response that is not storable goes only to the client that caused the fetch. The other waiters then fetch in
// parallel. Errors of catalogue endpoints are an exception, because those requests contain no client data.
//
// A response of another data release is not stored, and is not accepted from a sibling or parent.
package httpcache

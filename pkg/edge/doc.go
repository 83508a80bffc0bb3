// Package edge is the HTTP handler of a node. It locates the client and decides which region serves it. It then
// redirects, proxies, or responds from the cache, the origins or another node.
//
// An API request passes through these files in order:
//
//	routes.go   separates API requests from the node's own paths (site.go)
//	request.go  identifies the client (client.go, hop.go, steer.go) and chooses the dataset (dataset_choice.go)
//	decide.go   redirects, refuses, proxies (proxy.go) or continues
//	serve.go    calls the remaining steps and the cache, package httpcache
//	plan.go     builds the cache key; a request without a key goes to pass.go
//	stages.go   lists the sources for a miss
//	respond.go  writes the response; errors.go maps errors to status codes
//	lane.go     records a repeated hit for the fast path, package lane
//
// Gossip, health checks, GeoIP and the store are passed in through the interfaces in [Config]. Each step gets the
// fields of Config that it reads (edge.go).
//
// # Datasets
//
// A dataset has its own origins, catalogue, snapshot of the network and keys (dataset.go). The default dataset comes
// from Config, and further ones follow the region map (datasets.go). A request's dataset is chosen once. Later steps
// find it in the exchange, and see the path without the dataset's prefix.
//
// # Decisions
//
// A node whose origins are all down keeps its clients. Its hits are as fast as before, and a miss costs one hop to
// another region. Moving the clients would give them a cold cache and use up the capacity of other regions.
//
// With a catalogue, a fetch carries only the parts of the request that are in the cache key. Other headers therefore
// cannot change a stored response.
//
// While no origin responds, stale responses are served for at least a day unless they forbid it. RFC 9111 §4.2.4
// allows this for a disconnected cache.
//
// Mode [None] follows plain RFC 9111. Set-Cookie is stored, credentials follow §3.5, and a stale response replaces an
// error only after the request has tried an origin.
//
// A request from another edge never goes to a sibling or another region, only to a parent or an origin. Parents form
// no cycle, so two nodes never wait for each other.
package edge

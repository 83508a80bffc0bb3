// Package edge is the HTTP handler of a node. It locates the client and decides which region serves it. It then
// redirects, proxies, or responds from the cache, the origins or another node.
//
// An API request passes through these files in order:
//
//	routes.go      separates API requests from the node's own paths (site.go)
//	request.go     identifies the client (client.go, hop.go, steer.go) and chooses the dataset (dataset_choice.go)
//	decide.go      redirects, refuses, proxies (proxy.go) or continues; budget.go receives a request body first
//	serve.go       calls the remaining steps
//	plan.go        builds the canonical request and its cache key; a request without a key goes to pass.go
//	httpcache      looks in memory, memcached and on disk; a fresh hit goes straight to respond.go
//	internal/miss  gets any other response
//	respond.go     writes the response; errors.go maps errors to status codes
//	lane.go        records a repeated hit for the fast path, package lane
//
// A miss makes one list of sources (sources.go), and one loop tries them (walk.go):
//
//	the sibling that owns the key
//	near replicas, and the parent region or the shield
//	the origins
//	a stale copy
//	other regions; they come second if the origins are known to fail
//
// Identical requests share each attempt. One function accepts or refuses each response (accept.go): by its status, by
// the purges that its source knows, by its data and by its age. An accepted response is stored and delivered. After a
// refusal, the loop goes on.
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
package edge

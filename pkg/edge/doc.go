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
//	lane_hit.go    records a repeated hit for the fast path, package lane; lane.go describes these records
//
// A miss makes one list of sources (sources.go), and one loop tries them (walk.go):
//
//	the sibling that owns the key
//	near replicas, and the parent region or the shield
//	the origins
//	a stale copy
//	the stores of all siblings
//	other regions; they come second if the origins are known to fail
//	the stores of other regions, for a mirrored file
//
// Identical requests share each attempt. A list of rules accepts or refuses each response (rules.go): by its status, by
// the purges that its source knows, by its data and by its age. An accepted response is stored and delivered. After a
// refusal, the loop goes on.
//
// A mirror is an origin that fetches from a public API and stores the responses. Headers and messages for clients use
// that word for an edge or a region. The sample is the made-up data of an origin that has no real data.
//
// Gossip, health checks, GeoIP and the store are passed in through the interfaces in [Config]. Each step gets the
// fields of Config that it reads (edge.go).
//
// # Waits
//
// This table lists what a request can wait for, at an edge or a mirror, with the default settings. "Frozen" is the
// limit for a source that reacts to nothing, and "lost" for one that fails to answer only this request. "Body" is the
// limit for a silence within the body. A client that comes later needs no longer than the first. A batch asks its
// neighbours' stores first, so a frozen sibling costs it the limits of both rows.
//
//	wait for            frozen  lost   body  what follows
//	a sibling           1s      30s    30s   the next step
//	a parent            2s      15s    30s   its next node, and then the origins
//	the shield          1.5s    30s    30s   the origins
//	an origin           1s      1s     30s   the next origin is asked too; after timeouts.answer, the next step
//	another region      2s      5s     30s   the next region; after a lost request, a retry is sent too
//	a neighbour's store 100ms   100ms  100ms the sources; half the round trip to the origin, if that is longer
//	a sibling's copy    1s      2s     30s   the next sibling's; they are asked only after the origins have failed
//	a mirror            4s      -      30s   the next origin; a mirror that passes its probes gets 10m5s
//	a mirror's server   -       5s     5s    a retry is sent too, and the first answer wins; 504 after 10m
//	another's batch     -       5s     5s    the elements are fetched again, unless the sources are slow
//	a revalidation      900ms   900ms  900ms the stale response; 750ms at a mirror, or 3s for a client with directives
//	memcached           40ms    40ms   40ms  a miss
//	a turn at an edge   10s     -      -     the request goes ahead
//	a download site     10s     -      10s   the request takes the connection of the oldest download; a new one may go ahead
//	a turn at a mirror  20s     -      -     429
//	memory              20s     -      -     429
//	htslib's next seek  10s     10s    10s   its earlier request reads on
//	missed purges       2s      -      -     the request goes ahead
//	a sibling's switch  2s      -      -     the request goes ahead
//	a mirror's release  20s     -      -     429
//
// [httpcache.Decide] says whether a request waits at all. A body's limit is timeouts.body. After it, the body takes no
// new readers. If its length is unknown, its readers wait until its source is down or a new fetch has overtaken it, but
// at most for 10 minutes. Origins that are known to be down get 900ms, and so do the other regions after them.
// Streams and passed bodies without a length have no limit, because no other client waits for them.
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

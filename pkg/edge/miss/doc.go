// Package miss gets the responses that an edge has not stored fresh. A request passes through these files in order:
//
//	miss.go      serves a stale copy if [httpcache.Decide] says so, or else waits for the client's turn
//	sources.go   lists the sources, in steps; caches.go chooses the sibling, parent or shield, replicas.go the replicas
//	stores.go    adds the other nodes' stores, for the case that the origins fail; see also stores_htslib.go
//	             lost_class.go adds the last resort, for species with a release of their own
//	once.go      lists them for a form or an upload, which is sent only once
//	kinds.go     has the rules of each kind of step
//	walk.go      tries each step until a response is accepted
//	deadline.go  gives a step its share of the time
//	skip.go      skips a step that can no longer help; failed_origins.go leaves out the origins that keep failing
//	try.go       makes one attempt, which identical requests share
//	send.go      sends the request to the sources of a step; [fetch.Client.Do] hedges them
//	accept.go    collects the facts of the response; rules.go accepts it, keeps it in reserve or refuses it
//
// An attempt brings one response. Package fetch moves on to the step's next source after a failure. If the request is
// repeatable, it does so after a 5xx or 421 too, and returns that only if no source of the step does better. So of one
// origin's 503 and another's 404, this package sees the 404.
//
// A batch is a POST with a list of IDs, its elements (batch.go). An attempt asks only for the elements that no store
// has (batch_fetch.go). Another edge can get the elements separately (batch_for_edge.go). A batch never joins two
// versions of the data (batch_mixed.go).
//
// parts.go takes the same steps for the missing parts of a file. spares.go asks other steps while a site is silent.
// old_copies.go falls back on a mirror's softly purged copy while the server behind the mirror fails.
//
// A replica comes first if it is over 10 ms nearer than the usual way, or within 10 ms while the miss would leave the
// region. After its 421, the walk goes on. A body that cannot be sent twice goes only to a replica that is sure to have
// the data. A request outside the catalogue skips replicas, so a replica can pull through its own region's edge.
//
// A request with Authorization, Cache-Control or Pragma skips the shield.
//
// A miss for a mirror is not hedged, because a second mirror would ask the same server. A 400 or 404 replaces a stored
// 200 only if a second origin agrees, or the same one a second later.
//
// # Where a request is sent again
//
// These are all the places, from the outermost to the innermost:
//
//	place                     sends it again                               limit
//	[miss.follow]             if a purge has removed the stale copy        one further walk
//	[miss.recheckLater]       to confirm a denial, in the background       one walk, of the origins' step alone
//	[miss.walk]               to the next step, or the rest of a step      each step once; a refusal removes a source
//	[miss.storesInsteadOf]    to the stores, after a doubtful denial       one walk, which asks no origin
//	[miss.askSpares]          to other origins, beside a silent site       one walk for each attempt
//	[miss.tryShared]          if it lacks the copy that its flight chose   one further Join
//	[httpcache.Cache.Join]    if a shared response does not suit it        three shared flights, and then its own
//	package singleflight      if it joins an overdue flight                two runs at once; the delay doubles
//	[miss.load]               without gzip, after a corrupt body           once
//	[miss.ask]                for a mirror's softly purged copy            once; so does [miss.sendPastPurged]
//	[httpcache.Query]         without gzip or conditions, or past a purge  each once, and anew after dropping conditions
//	[miss.sendBatch]          unsplit, if the source cannot split it       once
//	[fetch.Client.Do]         to the next source, after a failure or hedge each source once, unless it could not connect
//
// Two more follow an accepted response. Package gather asks for the elements that a batch still lacks, and
// httpcache/resume.go for the rest of a broken body.
//
// Another node that gets the request has all these places too. So failed_origins.go limits their sum at each origin.
//
// # Words
//
// To refuse a response is to keep it from the client (refusal.go). The reserve holds the responses that serve only if
// no later step does better: another node's stale copy, and an error response. A denial is a 400 or 404. A split batch
// is fetched and stored element by element, and an unsplit one as a single response. [gather.ErrWhole] demands the
// latter. [elements.Whole] does not: see [batchMode]. A strict request follows only RFC 9111.
//
// The [topology.Snapshot] tells what health checks knew of this node's origins when the request arrived:
//
//	field        the origins                                         a client without a stale copy
//	Down         are all unreachable                                 waits for them only briefly
//	Busy         are all unreachable, but one shows signs of life    tries other origins first; Down is false
//	Slow         respond, but slowly                                 tries a region with faster origins first
//	LostClasses  respond, but none serves these classes of endpoint  tries the other regions first
//	OnlyPartial  that are reachable all lack some databases          may need another region, after a 421
//
// # Decisions
//
// Identical requests share each attempt, not the whole walk. A request from another edge has no step for the key's
// owner or for other regions, so it never joins such an attempt. Parents form no cycle, and a request for a sibling's
// store waits for nothing. Two nodes therefore never wait for each other.
//
// A request that bypasses the cache takes the same steps. It skips the sibling and the parent, unless it is for a
// range, or only the sibling has an origin.
//
// A form or an upload reaches at most one other node, even if it is read-only. Its client can send it again, and knows
// better whether that is worth the cost.
//
// This package sets the deadline of a step, and package fetch shares it among the step's sources. Fetch needs that code
// in any case, for uploads, resumed downloads and its other callers.
package miss

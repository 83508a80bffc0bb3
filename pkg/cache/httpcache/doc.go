// Package httpcache is a shared HTTP cache (RFC 9111) with request collapsing. Packages edge and upstream use it. It
// knows nothing about the network: the caller chooses the sources, and decides when a stale response will do.
//
// A caller takes these steps:
//
//	[Cache.LookUp]  reads the store (storage.go), applies purges (purge.go) and evaluates freshness (lookup.go)
//	[Cache.Join]    collapses identical requests into one fetch, called a flight (join.go)
//
// The flight (flight.go) runs the caller's function, and stores the response (storage_write.go). That function calls:
//
//	[Cache.Query]   gives the request its validators (query.go), and evaluates the response's header (evaluate.go)
//	[Cache.Read]    reads a body, or its first MiB or so (load.go); the flight reads the rest (download.go)
//
// kind.go says which rules apply to each kind of request.
// storable.go decides what may be stored or shared.
// origins.go tells a dataset's responses from those that other origins have left under its keys.
// inventory.go lists the stored files, and refusal.go tells why the disk tier has refused one.
// encoding.go decides which responses stay gzip, and gzip.go checks them.
// stall.go replaces a download that has stalled, and resume.go continues one that has broken off.
// long.go moves a body that has no room in memory to a file of the disk tier, and long_join.go adds late clients.
// parts.go serves ranges of a file from aligned parts on disk, and file_versions.go keeps a reader to one version.
// denials.go keeps the files of a mirrored site when that site denies them, and withdrawals.go stops serving them.
// partial.go and recorder.go store responses to other requests that the caller forwards itself.
// elements.go reads and stores the elements of a batch.
//
// # Terms
//
//	node       one running edge
//	source     any server that is asked: an origin or another edge
//	answer     a source's response before the cache has evaluated it; but [StaleAnswer] is a stored 200
//	catalogue  an origin's list of its API's endpoints, with their lifetimes
//	release    a version of the data that such an origin serves
//	mirror     an origin that stores and serves another server's responses (package upstream)
//	site       an origin without a catalogue, such as a download site; its requests are strict ([Kind.IsStrict])
//	mirrored   said of a site whose files the edges serve to everybody (the kind [File])
//	stamp      tells which purges preceded a fetch; a later hard purge removes the response, a soft one makes it stale
//	stalled    a body that gets no new bytes; stall.go says when it is marked as such, and when it is cut
//
// For bodies and files:
//
//	streamed   a body that clients read while it arrives
//	long body  one that is too long for memory; [Long] is such a body, but [Request.Long] is an option of package fetch
//	body file  holds a long body on disk ([store.Body.Source]); fanout, download.go and long*.go just say "file"
//	file key   the key under which a long body is stored for all hostnames ([Cache.SetFileKey])
//	file       elsewhere, what a site serves at one path; each content that it has had is a version
//	part       an aligned piece of such a file, stored by itself
//	head       the stored header of a file that is kept in parts, or its lookup; the method is written HEAD
//	partial    one stored 206, which is no part (partial.go)
//	index      the record that leads to a key's variants; htslib's indexes, such as a .tbi, are files
//	htslib     the library with which tabix, bcftools and samtools read remote files by range
//	opening    htslib's first request for a file, which has no range; each later one is a seek
//
// # Running fetches
//
// Six places record that a fetch is running. Each needs a rule for a fetch that is lost, so add no seventh.
//
//	place                  who waits                 what ends the wait
//	Cache.flights          identical requests        the answer to a retry (package singleflight), or Flight.Deadline
//	Cache.downloads        clients of a long body    a stall of BodyTimeout, or of 5 s without clients (stall.go)
//	Cache.revalidations    the next revalidation     singleflight.Overdue, which doubles each time
//	fileparts.Downloads    readers of the same part  the header's timeout, or BodyTimeout; each then fetches itself
//	gather.claims          overlapping batches       singleflight.Overdue, or their deadline if the source is slow
//	miss.Fetcher.fetching  nobody; it saves a turn   the end of the request that holds the turn
//
// # Decisions
//
// A body of up to 1 MiB is read completely before clients get it, so a failed source can be replaced unnoticed.
// A bigger one is streamed to all waiters from one copy. If its source fails, the download resumes with Range and
// If-Range. Without a strong ETag, the clients' responses are aborted.
//
// A response that is not storable goes only to the client that caused the fetch. The other waiters then fetch in
// parallel. Errors of catalogue endpoints are an exception, because those requests contain no client data. storable.go
// lists the others.
package httpcache

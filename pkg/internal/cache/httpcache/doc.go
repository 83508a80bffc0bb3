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
//	[Cache.Ask]     sends the request with validators (load.go), and evaluates the response's header (evaluate.go)
//	[Cache.Read]    reads a short body, or the start of a long one; the flight reads the rest (download.go)
//
// storable.go decides what may be stored or shared.
// encoding.go decides which responses stay gzip, and gzip.go checks them.
// stall.go replaces a download whose source has fallen silent, and resume.go continues one that has broken off.
// long.go moves a body that has no room in memory to a file of the disk tier, and long_join.go adds late clients.
// parts.go serves ranges of a file from aligned parts on disk, and file_versions.go keeps a reader to one version.
// partial.go and recorder.go store responses to other requests that the caller forwards itself.
// elements.go reads and stores the elements of a batch.
//
// # Terms
//
//	source   any server that is asked: an origin or another edge
//	site     an origin without a catalogue, such as a download site; its requests are strict ([Request.Strict])
//	htslib   the library with which tabix, bcftools and samtools read remote files by range
//	opening  htslib's first request for a file, which has no range; each later one is a seek
//	head     the stored header of a file that is kept in parts
//
// # Running fetches
//
// Six places record that a fetch is running. Each needs a rule for a fetch that is lost, so add no seventh.
//
//	place                  who waits                 what ends the wait
//	Cache.flights          identical requests        the answer to a retry (package flights), or Flight.Deadline
//	Cache.downloads        clients of a long body    a silence of BodyTimeout (stall.go)
//	Cache.revalidations    the next revalidation     flights.Overdue, which doubles each time
//	parts.Downloads        readers of the same part  the header's timeout, or BodyTimeout; each then fetches itself
//	gather.claims          overlapping batches       flights.Overdue, or their deadline if the source is slow
//	miss.Fetcher.fetching  nobody; it saves a turn   the end of the request that holds the turn
//
// # Decisions
//
// A body of up to 1 MiB is read completely before clients get it, so a failed source can be replaced unnoticed.
// A longer body is streamed to all waiters from one copy. If its source fails, the download resumes with Range and
// If-Range. Without a strong ETag, the clients' responses are aborted.
//
// A response that is not storable goes only to the client that caused the fetch. The other waiters then fetch in
// parallel. Errors of catalogue endpoints are an exception, because those requests contain no client data.
package httpcache

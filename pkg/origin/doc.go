// Package origin serves API modules over HTTP. Routes, input validation, content negotiation, caching headers, the
// OpenAPI document and the catalogue all derive from the modules' endpoint declarations (package apispec).
//
// This folder holds all that only the program origin has: this server, the API's modules, the commands and the mirror.
// It may import genome, cache, transport, protocol and util. No module in ensembl imports another, except that any may
// import vep, and no stage of vep imports another.
//
// An API request passes through these files:
//   - routes.go matches it to an endpoint.
//   - limit.go and admission.go apply the rate limit and the concurrency limits.
//   - dispatch.go validates it (input.go), calls the module and renders the body (render).
//   - response.go sends a buffered response, stream.go a long one, and lines.go a batch of lines.
//
// local_try.go judges each local answer, and decide.go has the rule: answer, forward or refuse. Beside an upstream
// server, combined.go asks the two in turn. combined_burst.go tells a short failure of that server from an outage.
//
// release.go replaces the served data. documents.go serves the documentation that describe generates.
//
// # Terms
//
// These words have one meaning in this folder and in genome:
//   - A local try is a request's turn at the local data. An attempt is any work that is repeated if it fails.
//   - A link is TLS between our programs, unless it is a link of a page or of the file system. An object xref is a row
//     of object_xref. The linked files of a manifest and BioMart's linked datasets keep their public names.
//   - A walk visits the nodes of a tree.
//   - A core, a worker or a server is busy while it has work.
//   - A transfer stalls if its body goes silent.
//
// # Memory
//
// Caches of genome data take up to half of the memory limit, and shrink to a sixteenth when requests need the room.
// Request bodies and unsent responses take up to a quarter (budget.go), and so do the responses of an upstream server.
// If requests in progress fill the memory, each endpoint starts further ones singly (memory_gate.go).
//
// # Partial replicas
//
// Status 421 must precede the body. So a replica computes a response over 1 MiB twice if it may need a missing
// database, and refuses a stream before its first line. With an upstream server, 421 remains for streams, for endpoints
// that are not forwarded, and for requests that may concern a species which only this server has.
//
// # Decisions
//
// chi routes only the fixed paths. API paths go through [apispec.Index.Resolve], which the edges also use. So origin
// and edge always agree on suffixes, separators, aliases and trailing slashes.
//
// The first MiB of a response is buffered. If the response fits, it gets a Content-Length and a strong ETag, and an
// error gets a proper status. A longer response is streamed to save memory. Its ETag is weak, and an error aborts the
// body.
//
// What decides an answer is an argument or a field of [ensembl.Call]. The context carries only what belongs to the
// whole request: its client, its memory, its span and its [genomedb.Trace].
//
// If-None-Match applies only to GET and HEAD. A POST to this API changes nothing, so 412 would not help the client.
//
// A form-encoded POST body counts as an empty object, as in the Perl server. Scripts that forget Content-Type get the
// same response from both servers.
//
// Health probes call real endpoints, but are not counted: the request count is meant to show client traffic. The
// response to a probe carries the catalogue's hash.
package origin

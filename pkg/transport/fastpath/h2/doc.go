// Package h2 is the fast path of package fastpath for HTTP/2. It is a layer between a TLS connection and Go's HTTP/2
// server. It serves aliases from inside the server's Read, with one write for all requests of one read.
// All other frames reach the server with their meaning unchanged, and the server reports all protocol errors.
//
// A request is a hit if it is one HEADERS frame that ends its stream, the same request in HTTP/1.1 has an alias, and
// the whole response can be sent at once. The layer therefore has no open streams. The server handles a response that
// is long, exceeds a flow-control window or would wait behind too much output.
//
// # Decisions
//
// The layer owns the HPACK table of requests, and the server receives literal fields. The server owns the HPACK table
// of responses, and hits use only the static table. Neither has to follow the other's table.
//
// The layer keeps the connection's send window and grants it to the server in portions, because a grant cannot be taken
// back. If the server runs low, Write interrupts Read, which delivers the next portion.
//
// The server learns of hits through a placeholder: an empty request on the stream of the last hit. The server rejects
// it without calling the handler, and the layer removes the rejection. The server then treats all earlier streams as
// closed and restarts its idle timer. A placeholder is sent only if one of these effects is needed.
//
// The server gets one SETTINGS frame at a time, without repeated settings. It would merge acknowledgements, and reject
// repetitions.
//
// Requests are converted to HTTP/1.1 text and responses from it. Both protocols thus share the rules of eligibility and
// the aliases.
package h2

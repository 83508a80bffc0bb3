// Package fastpath is a fast path below an unmodified net/http. It works on HTTP/1.1 over TCP ([Wrap]) and TLS
// ([WrapTLS]), from inside the connection's Read. A request takes the first of three ways that fits:
//
//  1. It has an alias, and the fast path repeats a recorded response. Package h2 does the same for HTTP/2.
//  2. It is a plain GET or HEAD, and Config.CallHandler is set. The fast path calls the server's handler itself.
//  3. It reaches net/http byte for byte.
//
// The fast path makes no decision of its own about a response. Differential tests and fuzzing hold it to net/http's
// bytes.
//
// # Aliases
//
// The handler puts an [Alias] into the [Table], consisting of a request key ([AppendForwardedKey]) and the response
// bytes. An alias is valid for one class of clients and one generation, until it expires. The generation is a counter
// that increases whenever an input of the handler's decisions changes.
//
// Aliases serve HTTP/1.1 GET and HEAD requests in origin-form that have one Host and fit net/http's 4 kB read buffer.
// Every header line must be "name: value" followed by CRLF. fieldOf sorts headers into five kinds:
//   - Deciding headers are part of the key, with their exact value. They must not be repeated.
//   - Harmless headers are skipped. A response that varies on one (RFC 9111 §4.1) must not become an alias; see
//     [Decides].
//   - Excluded headers, or any Connection other than keep-alive, rule out an alias. They include credentials,
//     cache directives and a sampled traceparent.
//   - For Cookie and for unknown headers, only their presence is part of the key.
//   - For most headers of proxies, too, only their presence is part of the key; see [AppendForwardedKey]. A trusted
//     proxy's X-Forwarded-For selects the client's class for each request.
//
// A client with a rate limit shares the aliases of its class. Its [Limit] counts each hit, and adds the header lines
// with its own figures. Refusals are the handler's.
//
// The key also holds the scheme and the protocol, so an alias crosses neither. A link ([Config.Link]) is read and
// written like HTTPS, but its scheme is http.
//
// # Calls of the handler
//
// A request is plain if its whole head is in the read buffer and has the form above, with any headers except
// Content-Length, Transfer-Encoding, Trailer, Expect and Upgrade. Connection may be keep-alive or close. The handler
// gets the request that net/http would make, and may keep it. The server's contexts, timeouts and ConnState hook apply,
// and net/http recovers a panic. Package internal/http1 parses the request and frames the response.
//
// A handler and its server can notice these differences:
//   - The ResponseWriter is neither a Hijacker nor a CloseNotifier, and its header map is reused after the call.
//   - A departed client cancels the context at the earliest 20 ms after the first call of Done or Err. Only then does
//     the fast path read from the connection, so a quick response needs no second goroutine.
//   - Server.Shutdown and Server.Close leave a running handler to [Listener.Drain].
//   - Server.SetKeepAlivesEnabled has no effect on the fast path's responses.
//
// # Interaction with net/http
//
// Between requests, net/http blocks in Read with an empty buffer. The fast path reads into that buffer, serves what it
// can and returns the remaining bytes. It buffers no input itself, so a handler that net/http calls can hijack the
// connection and loses nothing.
//
// The fast path relies on the following properties of net/http, and each has a test. With a series of Go that has not
// passed these tests, the fast path is not [Available], and net/http gets all requests and ordinary TLS connections.
//   - The ConnState hook runs before the first Read (StateNew), before a body is read (StateActive), and between a
//     response and the next Read (StateIdle).
//   - The bufio.Reader slides its data before it fills, so a Read into the entire buffer means that the buffer is
//     empty.
//   - The header deadline of a new connection is set before the first Read.
//   - The deadline for a request's body is set before StateActive.
//   - After StateIdle there is exactly one SetReadDeadline before the wait for the next request, and one more before
//     the head is read.
//   - Timeouts, EOF and net.OpErrors with Op "read" do not cause a 400.
//   - A ConnectionState method is called before the header deadline is set, and its result becomes Request.TLS.
//
// There is one known difference from plain net/http. After a POST, net/http tolerates empty lines before the next
// request. Requests served by the fast path do not end this tolerance, which RFC 9112 §2.2 recommends anyway.
//
// # Decisions
//
// On Linux, a connection's hits are served within one syscall.RawConn.Read, and TCP_INQ reports when the socket is
// drained. This saves one of three system calls per response. A handler runs outside that Read, which would block
// Close.
//
// The fast path never takes bytes back from net/http. A request goes to net/http if it is pipelined behind one that
// went there, or if it arrives during net/http's background read.
//
// Deadlines are lazy. A hit sets no timer; an old deadline is extended when it fires. A write deadline is set only if a
// write would block.
//
// Close lets a request in progress finish, because net/http considers the connection idle and Shutdown may close it at
// any time. To abort such requests after Server.Close, call [Listener.Drain] with a canceled context.
//
// If-None-Match and Range are deciding headers. A 304 or 206 has its own alias, so the fast path never compares entity
// tags or cuts a body.
//
// An edge marks a replayed response with "lane" in Server-Timing. It replays nothing over HTTP/3 or to htslib.
package fastpath

// Package lane is a fast path that serves cache hits below an unmodified net/http. It works on HTTP/1.1 over TCP
// ([Wrap]) and TLS ([WrapTLS]); package h2 adds HTTP/2. If a request matches one that was served before, the lane
// writes the response from inside the connection's Read. All other requests reach net/http byte for byte.
//
// The lane only repeats decisions that the handler made. The handler puts an [Alias] into the [Table], consisting of a
// request key ([AppendKey]) and the response bytes. An alias is valid for one class of clients and one generation,
// until it expires. The generation is a counter that increases whenever an input of the handler's decisions changes.
//
// # Eligible requests
//
// The lane serves HTTP/1.1 GET and HEAD requests in origin-form that have one Host and fit net/http's 4 kB read buffer.
// Every header line must be "name: value" followed by CRLF. fieldOf sorts headers into five kinds:
//   - Deciding headers are part of the key, with their exact value. They must not be repeated.
//   - Harmless headers are skipped. A response that varies on one (RFC 9111 §4.1) must not become an alias; see
//     [Decides].
//   - Excluded headers, or any Connection other than keep-alive, send the request to net/http. They include
//     credentials, cache directives and a sampled traceparent.
//   - For Cookie and for unknown headers, only their presence is part of the key; see [AppendSharedKey].
//   - For most headers of proxies, too, only their presence is part of the key; see [AppendForwardedKey]. A trusted
//     proxy's X-Forwarded-For selects the client's class for each request.
//
// The key also holds the scheme and the protocol, so an alias crosses neither.
//
// # Interaction with net/http
//
// Between requests, net/http blocks in Read with an empty buffer. The lane reads into that buffer, serves the hits and
// returns the remaining bytes. It buffers no input itself, so a handler that hijacks the connection loses nothing.
//
// The lane relies on these properties of net/http. Each has a test, which should be reviewed on every Go upgrade.
//   - The ConnState hook runs before the first Read (StateNew), before a body is read (StateActive), and between a
//     response and the next Read (StateIdle).
//   - The bufio.Reader slides its data before it fills, so a Read into the entire buffer means that the buffer is
//     empty.
//   - The header deadline of a new connection is set before the first Read.
//   - After StateIdle there is exactly one SetReadDeadline before the wait for the next request, and one more before
//     the head is read.
//   - Timeouts, EOF and net.OpErrors with Op "read" do not cause a 400.
//   - A ConnectionState method is called before the first deadline is set, and its result becomes Request.TLS.
//
// There is one known difference from plain net/http. After a POST, net/http tolerates empty lines before the next
// request. Requests served by the lane do not end this tolerance, which RFC 9112 §2.2 recommends anyway.
//
// # Decisions
//
// On Linux, a connection's hits are served within one syscall.RawConn.Read, and TCP_INQ reports when the socket is
// drained. This saves one of three system calls per response.
//
// The lane never takes bytes back from net/http. The handler serves a hit that is pipelined behind a miss or that
// arrives during net/http's background read.
//
// Deadlines are lazy. A hit sets no timer; an old deadline is extended when it fires. A write deadline is set only if a
// write would block.
//
// Close lets a response in progress finish, because net/http considers the connection idle and Shutdown may close it at
// any time. To abort such responses after Server.Close, call [Listener.Drain] with a canceled context.
//
// If-None-Match and Range are deciding headers. A 304 or 206 has its own alias, so the lane never compares entity tags
// or cuts a body.
package lane

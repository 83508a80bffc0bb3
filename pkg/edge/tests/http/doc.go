// Package http checks one edge as an HTTP server and cache:
//   - It stores, validates and invalidates as RFC 9111 says, and gives no client another's private response.
//   - The fast path sends the same response as net/http does, and logs and counts it alike.
//   - Uploads and streams arrive whole, and a slow client holds only a bounded amount of memory.
//   - Rate limits and blocks hit only the client that they name.
package http

//go:build linux

package main

import (
	"fmt"
	"slices"
)

// clientsGroup is the value of -rows that selects clientRows and the cleartext rows that they are compared with.
const clientsGroup = "clients"

// allGroup is the value of -rows that selects every row.
const allGroup = "all"

// counter in a header value stands for a number that differs in each request.
const counter = "{n}"

// browserHeaders are the headers of a fetch call in Chrome.
var browserHeaders = []string{
	"User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0 Safari/537.36",
	`Sec-Ch-Ua: "Chromium";v="131", "Not_A Brand";v="24"`, "Sec-Ch-Ua-Mobile: ?0", `Sec-Ch-Ua-Platform: "Linux"`,
	"Accept: application/json", "Origin: https://app.example", "Referer: https://app.example/",
	"Sec-Fetch-Site: cross-site", "Sec-Fetch-Mode: cors", "Sec-Fetch-Dest: empty",
	"Accept-Encoding: gzip, deflate, br, zstd", "Accept-Language: en-GB,en;q=0.9", "Priority: u=1, i",
}

// pythonHeaders are the headers of Python's requests, called as in Ensembl's examples.
var pythonHeaders = []string{"User-Agent: python-requests/2.32.3", "Accept-Encoding: gzip, deflate, br",
	"Accept: */*", "Connection: keep-alive", "Content-Type: application/json"}

// clientRows returns the rows with the protocols and headers of real clients. All use a 1 kB response.
func clientRows() []row {
	https, h2 := setup{TLS: true}, setup{TLS: true, HTTP2: true}
	list := []row{
		{name: "https", title: "HTTPS, HTTP/1.1", setup: https, goal: 1, stretch: 1.2},
		{name: "h2", title: "HTTP/2, 4 streams per connection", setup: h2, goal: 0.7, stretch: 1},
		{name: "h2-urls", title: "HTTP/2, Zipf over 5000 URLs", setup: h2, keys: 5000, goal: 0.7, stretch: 1},
		{name: "h2-browser", title: "HTTP/2, a browser's headers", setup: h2, headers: browserHeaders,
			goal: 0.7, stretch: 1},
		{name: "h3", title: "HTTP/3, 4 streams per connection", setup: setup{TLS: true, HTTP3: true},
			only: []string{caddyName}},
		{name: "balancer", title: "cleartext, a load balancer's headers with a new client in each request",
			setup: setup{Balancer: true}, headers: balancerHeaders, only: []string{"haproxy"}, goal: 1},
		{name: "cookie", title: "cleartext, a new cookie in each request",
			headers: []string{"Cookie: theme=dark; visit=" + counter}, goal: 1, stretch: 1.2},
		{name: "header", title: "cleartext, a new X-Request-Id in each request",
			headers: []string{"X-Request-Id: " + counter}, goal: 1, stretch: 1.2},
		{name: "browser", title: "HTTPS, a browser's headers", setup: https, headers: browserHeaders,
			goal: 1, stretch: 1.2},
		{name: "python", title: "HTTPS, the headers of Python's requests", setup: https, headers: pythonHeaders,
			goal: 1, stretch: 1.2},
		{name: "limit", title: "cleartext, each hit counts against a rate limit; nginx has limit_req",
			setup: setup{Limit: true}, only: []string{"nginx"}, goal: 1},
		{name: "limit-h2", title: "the same over HTTP/2, 4 streams per connection",
			setup: setup{Limit: true, TLS: true, HTTP2: true}, only: []string{"nginx"}, goal: 0.7, stretch: 1},
		// HAProxy's cache ignores Range.
		{name: "range", title: "a range of 100 bytes", kind: budget, setup: setup{Range: true}, goal: 30,
			headers: []string{fmt.Sprintf("Range: bytes=0-%d", rangeSize-1)}, only: []string{"nginx", "varnish", floorName}},
		// No peer revalidates at a client's request.
		{name: "max-age-0", title: "Cache-Control: max-age=0", kind: budget, revalidates: true, goal: 30,
			headers: []string{"Cache-Control: max-age=0"}, only: []string{floorName}},
		{name: "tls-new", title: "a full TLS handshake for each request", setup: https, reconnect: true, goal: 0.8},
		{name: "tls-resumed", title: "a resumed TLS handshake for each request", setup: https, reconnect: true,
			resume: true, goal: 0.8},
	}

	for i := range list {
		list[i].size = 1000
		list[i].conns = 32
		list[i].setup.CacheMB = 256
		list[i].client = true
	}
	return list
}

// selects reports whether -rows includes a row.
func (o options) selects(r row) bool {
	names := []string{r.name, allGroup}
	if r.kind == traffic {
		names = append(names, realGroup)
	}
	if r.client || slices.Contains([]string{"1kB", "10kB", "304", "500", "logs", "miss-1", "miss-32"}, r.name) {
		names = append(names, clientsGroup)
	}
	return len(o.rows) == 0 || slices.ContainsFunc(o.rows, func(name string) bool { return slices.Contains(names, name) })
}

// selectsMadeUp reports whether -rows includes a row with made-up bodies.
func (o options) selectsMadeUp() bool {
	return slices.ContainsFunc(rows(), func(r row) bool { return r.kind != traffic && o.selects(r) })
}

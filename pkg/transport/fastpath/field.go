package fastpath

import (
	"strings"
	"unsafe"

	"mirrornet/pkg/protocol/rfc9111"
)

// field classifies a request header.
type field int8

// The deciding headers, in key order.
const (
	accept field = iota
	acceptEncoding
	acceptLanguage
	contentType // the Ensembl API negotiates on it, even for GET
	origin
	secFetchMode
	xRequestedWith
	ifNoneMatch
	ifModifiedSince
	ifRange
	byteRange
	te
	forwardedProto
	cdnLoop
	deciding // number of deciding headers

	excluded   field = -1 // leaves the fast path
	harmless   field = -2
	host       field = -3
	connection field = -4 // only keep-alive is harmless
	cookies    field = -5 // the key records its presence, and the alias checks its value
	unknown    field = -6 // the key records whether the request has any such header

	// Headers of proxies. The key records their presence; see [AppendForwardedKey].
	forwardedFor field = -7 // its value selects the client's class
	via          field = -8
	traceParent  field = -9  // a sampled one leaves the fast path
	proxyDetail  field = -10 // any other

	userAgent field = -11 // harmless unless it is htslib's; Config.Hit gets its value
)

// lowerName maps letters, digits and the hyphen to lower case, and all other bytes to 0.
var lowerName = func() (table [256]byte) {
	for _, c := range "abcdefghijklmnopqrstuvwxyz0123456789-" {
		table[c], table[strings.ToUpper(string(c))[0]] = byte(c), byte(c)
	}
	return table
}()

// fieldOf classifies a header name for both the parser and appendKey. A header that can change the response to a hit
// must be deciding or excluded. TestRequestPathReadsKnownHeaders checks this.
func fieldOf[T string | []byte](name T) field {
	var lower [64]byte
	if len(name) > len(lower) {
		return excluded
	}
	for i := range len(name) {
		lower[i] = lowerName[name[i]]
		if lower[i] == 0 {
			return excluded
		}
	}
	return fieldOfLower(unsafe.String(&lower[0], len(name)))
}

func fieldOfLower(name string) field {
	switch name {
	case "host":
		return host
	case "connection":
		return connection
	case "accept":
		return accept
	case "accept-encoding":
		return acceptEncoding
	case "accept-language":
		return acceptLanguage
	case "content-type":
		return contentType
	case "origin":
		return origin
	case "sec-fetch-mode":
		return secFetchMode
	case "x-requested-with":
		return xRequestedWith
	case "if-none-match":
		return ifNoneMatch
	case "if-modified-since":
		return ifModifiedSince
	case "if-range":
		return ifRange
	case "range":
		return byteRange
	case "te":
		return te
	case "x-forwarded-proto":
		return forwardedProto
	case "cdn-loop":
		return cdnLoop
	case "x-forwarded-for":
		return forwardedFor
	case "via":
		return via
	case "traceparent":
		return traceParent
	case "forwarded", "x-forwarded-port", "x-forwarded-host", "tracestate":
		return proxyDetail
	case "x-real-ip", "x-request-id", "x-amzn-trace-id", "x-cloud-trace-context": // frequent; saves the searches below
		return unknown
	case "cookie":
		return cookies
	case "user-agent":
		return userAgent
	case "referer", "dnt", "priority", "upgrade-insecure-requests",
		"sec-fetch-dest", "sec-fetch-site", "sec-fetch-user", "sec-gpc":
		return harmless
	case "trailer", "expect", "upgrade", "http2-settings", "keep-alive", // framing and connection management
		"cache-control", "pragma": // their effect depends on the response's age
		return excluded
	}

	if strings.HasPrefix(name, "sec-ch-") {
		return harmless
	}
	for _, prefix := range excludedPrefixes {
		if strings.HasPrefix(name, prefix) {
			return excluded
		}
	}
	if rfc9111.IsCredential(name) {
		return excluded
	}
	if strings.HasPrefix(name, "x-forwarded-") {
		return proxyDetail
	}
	return unknown
}

var excludedPrefixes = []string{"content-", "transfer-", "if-", "proxy-", "access-control-", "mirror"}

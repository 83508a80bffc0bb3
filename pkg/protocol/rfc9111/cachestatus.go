package rfc9111

import "strconv"

// CacheStatus is one cache's member of the Cache-Status field (RFC 9211).
type CacheStatus struct {
	// Cache names the cache. Required.
	Cache string
	// Hit means that the request was not forwarded. If it is set, Fwd, FwdStatus, Stored and Collapsed are ignored.
	Hit bool
	// Fwd is the reason for forwarding: bypass, method, uri-miss, vary-miss, miss, request, stale or partial.
	Fwd string
	// FwdStatus is the upstream status if it differs from the status sent to the client. Zero is omitted.
	FwdStatus int
	// TTL is the remaining freshness in seconds, negative if stale. It is written only if HasTTL is set.
	TTL    int64
	HasTTL bool
	// Stored and Collapsed describe the forwarded request.
	Stored, Collapsed bool
	// Key and Detail are free text. Empty values are omitted.
	Key, Detail string
}

// String returns the member in RFC 8941 syntax, with a space before each parameter as in the RFC's examples. The result
// is always valid: unsupported bytes are percent-encoded, and an unknown Fwd becomes miss.
func (c CacheStatus) String() string {
	b := make([]byte, 0, 64)
	b = appendIdentifier(b, c.Cache)

	switch {
	case c.Hit:
		b = append(b, "; hit"...)
	case c.Fwd != "":
		b = append(b, "; fwd="...)
		b = append(b, fwdToken(c.Fwd)...)
		if c.FwdStatus > 0 && c.FwdStatus < 1000 {
			b = strconv.AppendInt(append(b, "; fwd-status="...), int64(c.FwdStatus), 10)
		}
	}

	if c.HasTTL {
		const most = 999_999_999_999_999 // RFC 8941 §3.3.1
		b = strconv.AppendInt(append(b, "; ttl="...), max(-most, min(c.TTL, most)), 10)
	}
	if c.Fwd != "" && !c.Hit {
		if c.Stored {
			b = append(b, "; stored"...)
		}
		if c.Collapsed {
			b = append(b, "; collapsed"...)
		}
	}

	if c.Key != "" {
		b = appendString(append(b, "; key="...), c.Key)
	}
	if c.Detail != "" {
		b = appendIdentifier(append(b, "; detail="...), c.Detail)
	}
	return string(b)
}

func fwdToken(s string) string {
	switch s {
	case "bypass", "method", "uri-miss", "vary-miss", "miss", "request", "stale", "partial":
		return s
	}
	return "miss"
}

// appendIdentifier appends s as a token if possible, and as a string otherwise.
func appendIdentifier(b []byte, s string) []byte {
	if s == "" || !(s[0] == '*' || class(s[0]) == 'a') {
		return appendString(b, s)
	}
	for i := range len(s) {
		if !isTokenByte(s[i]) && s[i] != ':' && s[i] != '/' {
			return appendString(b, s)
		}
	}
	return append(b, s...)
}

// appendString appends s as an sf-string. Bytes outside printable ASCII become %XX.
func appendString(b []byte, s string) []byte {
	const hex = "0123456789ABCDEF"
	b = append(b, '"')
	for i := range len(s) {
		switch c := s[i]; {
		case c == '"' || c == '\\':
			b = append(b, '\\', c)
		case c < ' ' || c > '~':
			b = append(b, '%', hex[c>>4], hex[c&15])
		default:
			b = append(b, c)
		}
	}
	return append(b, '"')
}

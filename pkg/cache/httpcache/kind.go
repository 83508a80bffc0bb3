package httpcache

import (
	"time"

	"mirrornet/pkg/protocol/rfc9111"
)

// Kind says what a request asks for, and so which rules apply to it. Each method is one rule.
// A request that bypasses the cache has a kind too, but no key.
type Kind uint8

const (
	// OtherPath is an edge's request to the API that has no canonical form. The sources get its client's own headers.
	// It is the zero value, because it assumes least about a response.
	OtherPath Kind = iota
	// Endpoint is an edge's canonical request to an endpoint of the catalogue. It holds nothing of its client.
	Endpoint
	// Site is a request of an edge with "catalogue: none". The sources get its client's own headers.
	Site
	// File is an edge's request for a file of a mirrored site. It holds nothing of its client.
	File
	// Upstream is a request of package upstream to another server's API.
	Upstream
)

// UsesVary reports whether a key holds variants, which Vary selects. Otherwise the key alone determines the response.
func (k Kind) UsesVary() bool { return k == OtherPath || k == Site || k == File }

// SharesErrors reports whether collapsed requests share a 5xx or 429 response.
func (k Kind) SharesErrors() bool { return k == Endpoint || k == Upstream }

// IsStrict reports whether RFC 9111 decides in place of the API's rules. The origins are then ordinary servers, and
// neither replicas nor mirrors.
func (k Kind) IsStrict() bool { return k == Site || k == File }

// UsesParts reports whether a long file may be stored and served in parts; see parts.go.
func (k Kind) UsesParts() bool { return k == Site || k == File }

// TracksVersions reports whether a response may be a version of a file. Its validator then tells it from the others,
// and the rules for htslib's way of reading apply; see file_versions.go.
func (k Kind) TracksVersions() bool { return k == Site || k == File }

// JudgesDenials reports whether only a file replaces a stored file; see denials.go and withdrawals.go.
func (k Kind) JudgesDenials() bool { return k == File }

// OutlastsOutages reports whether a copy stays until it is evicted, and serves at any age while the origins fail. That
// holds for another node's copy too, and after a soft purge.
func (k Kind) OutlastsOutages() bool { return k == File }

// defaultStaleIfError applies to responses without a stale-if-error directive. RFC 9111 §4.2.4 lets a
// disconnected cache serve stale responses, and a stale response is more useful than an error.
const defaultStaleIfError = 24 * time.Hour

// Policy returns the [Request.Policy] that a request of the kind starts with. The caller adds what depends on the
// endpoint or the method.
func (k Kind) Policy() rfc9111.Policy {
	policy := rfc9111.Policy{StaleIfError: defaultStaleIfError}

	switch k {
	case OtherPath:
		policy.GuardKeys = true
	case Endpoint:
		policy.Anonymous = true
	case Site:
		policy.GuardKeys = true
		policy.AllowSetCookie = true
		policy.StoreParts = true
		policy.StoreCORS = true
	case File:
		policy.StoreCORS = true
	}
	return policy
}

package fetch

import (
	"net/http"
	"strings"
)

// loopName is this software's cdn-id in CDN-Loop (RFC 8586 §2).
const loopName = "mirrornet"

// MaxHops is how many of this network's nodes a request may have passed.
const MaxHops = 2

// LastHopField marks a request that the receiving edge must not send to another edge. Such a request may exceed
// MaxHops by one. It needs no signature, because it can only prevent forwarding.
const LastHopField = "Mirror-Last-Hop"

// StoreOnlyField marks a request that the receiving edge answers as if all its sources had failed: with a stored
// response, or with an error. It may ask its siblings for their stores, unless the request has [LastHopField]. Such a
// request cannot loop, so MaxHops does not apply. It needs no signature either.
const StoreOnlyField = "Mirror-Store-Only"

func loopMember(node string) string {
	if node == "" {
		return loopName
	}
	return loopName + `; node="` + strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' || r == '"' || r == '\\' {
			return -1
		}
		return r
	}, node) + `"`
}

// Hops counts the edges that forwarded a request, by its CDN-Loop header.
func Hops(h http.Header) (n int) {
	for _, line := range h["Cdn-Loop"] {
		for member := range strings.SplitSeq(line, ",") {
			id, _, _ := strings.Cut(member, ";")
			if strings.EqualFold(strings.TrimSpace(id), loopName) {
				n++
			}
		}
	}
	return n
}

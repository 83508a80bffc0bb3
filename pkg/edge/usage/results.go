package usage

import "strings"

// Result says what the node that has served a request has made of it.
type Result uint8

const (
	NotUsage Result = iota // a redirect, or one of the node's own routes
	Hit                    // the node had the response
	Miss                   // it needed another server, whether that has answered or not
	Refused                // it has sent an error without asking a server, as for a client over its limit
)

// resultNames holds the values of the label cache, from [Hit] on.
var resultNames = [...]string{"hit", "miss", "refused"}

// Relayed returns the result of a request that another region has served. cacheStatus holds the Cache-Status lines of
// its response, whose last member is that node's (RFC 9211 §2). Only a page has none.
//
//	origin; hit, asia-1; fwd=uri-miss; stored   Miss
//	asia-1; hit; ttl=60                         Hit
//	asia-1; detail=failed                       Refused
func Relayed(cacheStatus []string) Result {
	if len(cacheStatus) == 0 {
		return NotUsage
	}

	line := cacheStatus[len(cacheStatus)-1]
	result, inQuotes := Refused, false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '"':
			inQuotes = !inQuotes
		case inQuotes && c == '\\':
			i++
		case inQuotes:
		case c == ',': // a later cache's member begins
			result = Refused
		case c == ';' && beginsParameter(line[i+1:], "hit"):
			result = Hit
		case c == ';' && beginsParameter(line[i+1:], "fwd"):
			result = Miss
		}
	}
	return result
}

// beginsParameter reports whether text begins with the parameter of that name.
func beginsParameter(text, name string) bool {
	rest, found := strings.CutPrefix(strings.TrimLeft(text, " "), name)
	return found && (rest == "" || strings.IndexByte("=;, ", rest[0]) >= 0)
}

package checker

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
)

// StaleBatch is the exemption of a batch that has stale elements, and says so.
const StaleBatch = "stale batch after a soft purge"

var (
	staleElements = regexp.MustCompile(`detail="elements: [^"]* \+ (\d+) stale"`)
	maxAge        = regexp.MustCompile(`max-age=(\d+)`)
)

// isStaleBatch reports whether a batch admits to its elements from before a purge. Such a batch is not stored, so it has
// no ttl. A node that has joined it counts the stale elements in Cache-Status, and that count must cover the old ones.
// For a client that has shared another's batch, only the age tells.
func isStaleBatch(a Answer, content []byte, p Purge) bool {
	if a.Body == "" {
		return false
	}

	declared := 0
	for _, match := range staleElements.FindAllStringSubmatch(a.cacheStatus(), -1) {
		declared += number(match[1])
	}
	if declared > 0 {
		return oldElements(content, p) <= declared
	}

	lifetime := maxAge.FindStringSubmatch(a.Header.Get("Cache-Control"))
	age := a.Header.Get("Age")
	return lifetime != nil && age != "" && number(age) >= number(lifetime[1])
}

// oldElements counts the results whose edition precedes a purge. Only a batch of lookups has marks, and its results are
// the values of an object.
func oldElements(content []byte, p Purge) (count int) {
	var results map[string]json.RawMessage
	if json.Unmarshal(content, &results) != nil {
		return 0
	}

	for _, result := range results {
		if editionOf(result).precedes(p) {
			count++
		}
	}
	return count
}

func (a Answer) cacheStatus() string { return strings.Join(a.Header.Values("Cache-Status"), ", ") }

// ownStatus returns the parameters of the last member of Cache-Status, which is that of the answer's node.
func (a Answer) ownStatus() []string {
	members := strings.Split(a.cacheStatus(), ", ")
	return strings.Split(members[len(members)-1], "; ")[1:]
}

// IsHit reports whether the answer's node had the response.
func (a Answer) IsHit() bool { return slices.Contains(a.ownStatus(), "hit") }

// checkFraming requires that a batch without a stated length goes through the cache, as any other does. A node that has
// just started may lack the catalogue, and then knows no batches.
func (c *Checker) checkFraming(a Answer, verdict *Verdict) {
	own := a.ownStatus()
	if !slices.Contains(own, "fwd=method") && !slices.Contains(own, "fwd=bypass") {
		return
	}

	c.mu.Lock()
	defer c.mu.Unlock()

	if !c.hadOutage(a.Begin.Add(-catchUp), a.End, func(o *outage) bool { return o.Process == a.Node }) {
		verdict.Violation, verdict.Reason = Uncached, "the batch had no stated length, and the node passed it on"
	}
}

package origin

import (
	"net/http"
	"strconv"
)

// Some responses are built from the mirror's answers, such as a search or a batch of local and upstream IDs. An edge
// learns from Age that a response is older than a purge, and then asks again with Cache-Control. So a purge reaches the
// mirror's answers only if the two fields pass through whatever is built from them.

// passDirectives gives the request for a part the client's Cache-Control.
func passDirectives(part, client *http.Request) {
	if directives := client.Header["Cache-Control"]; directives != nil {
		part.Header["Cache-Control"] = directives
	}
}

// takeAge makes a response at least as old as one of its parts.
func takeAge(whole, part http.Header) {
	age, err := strconv.Atoi(part.Get("Age"))
	if err != nil { // the part has just been fetched
		return
	}

	soFar, _ := strconv.Atoi(whole.Get("Age")) // zero without the field
	whole.Set("Age", strconv.Itoa(max(age, soFar)))
}

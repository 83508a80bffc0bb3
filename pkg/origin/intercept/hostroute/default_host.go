package hostroute

import (
	"net/http"
	"regexp"
	"strconv"

	"mirrornet/pkg/protocol/apispec"
)

// From version 2.69 on, biomaRt asks an archive in place of www if a script names no host.
const (
	defaultRelease = 116
	DefaultHost    = "jun2026.archive." + domain
	PinnedHost     = "e116." + domain // the archive's other name, which always promises its release
)

var biomaRtAgent = regexp.MustCompile(`^biomaRt R package \([^)]*\) version (\d+)\.(\d+)`)

func hasDefaultHost(agent string) bool {
	version := biomaRtAgent.FindStringSubmatch(agent)
	if version == nil {
		return false
	}

	major, _ := strconv.Atoi(version[1]) // the pattern admits only digits
	minor, _ := strconv.Atoi(version[2])
	return major > 2 || (major == 2 && minor >= 69)
}

// divertsDefault reports whether biomaRt's default host stands for www, because it would go past the user's data.
func (rt *Router) divertsDefault() bool {
	hasSite := rt.givenServerFor(apispec.Promise{}) != nil
	return hasSite && rt.givenServerFor(apispec.Promise{Release: defaultRelease}) == nil
}

// promiseTo returns what a host promises to the client of a request.
func (rt *Router) promiseTo(r *http.Request, host string) (apispec.Promise, bool) {
	promise, isKnown := apispec.PromiseOf(host)
	if hostname(host) == DefaultHost && hasDefaultHost(r.UserAgent()) && rt.divertsDefault() {
		promise.Release = 0
	}
	return promise, isKnown
}

package livecheck

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/words"
)

// checkAPI checks the default dataset.
func (c *checker) checkAPI(ctx context.Context) []Result {
	result, path := c.tryAPI(ctx, "", originGroup{states: c.Node.Origins})
	return []Result{result.of("api", path)}
}

// checkDatasets checks each declared dataset below its path prefix.
func (c *checker) checkDatasets(ctx context.Context) []Result {
	return each(c.setup.Datasets, func(d adminapi.Dataset) Result {
		origins := originGroup{dataset: d.Name, isArchive: d.IsArchive}
		for _, seen := range c.Node.Datasets {
			if seen.Name == d.Name {
				origins.states = seen.Origins
			}
		}

		result, _ := c.tryAPI(ctx, d.Name.Prefix(), origins)
		return result.of("dataset", string(d.Name))
	})
}

// tryAPI sends one API request below prefix twice. The second response should come from the cache. It returns the
// request's path, if there was one.
func (c *checker) tryAPI(ctx context.Context, prefix string, origins originGroup) (result Result, path string) {
	base, found := c.apiBase()
	if !found {
		return skipped("the region does not respond at its URL"), ""
	}
	base.url += prefix

	if slices.ContainsFunc(c.Node.Sites, func(s status.Site) bool { return s.Path == prefix }) {
		return c.trySite(ctx, base), "/"
	}

	upstream := origins.mirrorState()
	if upstream == apispec.UpstreamOffline && c.Path == "" {
		return c.tryOfflineMirror(ctx, base), releasePath
	}

	target, err := c.apiTarget(ctx, base)
	if err != nil {
		advice := fmt.Sprintf("Mend the URL and the ports first. A proxy must pass on %s.", prefix+apispec.WellKnown)
		if prefix != "" {
			advice = "Start the dataset's origins, and let this node through their firewall. " + advice
		}
		if origins.isArchive {
			advice = fmt.Sprintf("The node's first origin must serve the archive %s. There, origin data list shows the "+
				"archives, and origin data archive makes one.", origins.dataset)
		}
		return failed("the endpoint catalogue cannot be read: %s", c.cause(err)).advise("%s", advice), ""
	}
	if target == "" {
		return c.tryPing(ctx, base)
	}

	path, _, _ = strings.Cut(target, "?")
	result = c.judgeAPI(ctx, base, target)

	if result.State == Failed && upstream == apispec.UpstreamOffline {
		result = result.advise("The mirror is offline. %s", advice.Prefetch())
	} else if result.State == Failed && upstream != apispec.UpstreamUp {
		result = result.advise("The mirrored server is %s. To try a stored answer, name it with --path.", upstream)
	}
	return result, path
}

// tryPing checks an API for which no catalogue offers a request. An origin without data has no catalogue, and tells the
// reason in its response. Another API may lack this path, so only a failure of the server counts.
func (c *checker) tryPing(ctx context.Context, q request) (result Result, path string) {
	const ping = "/info/ping"
	q.url += ping + "?content-type=application/json&redirect=no"

	r, err := c.get(ctx, q)
	switch {
	case err != nil:
		return failed("%s", c.cause(err)).advise("Check the origins' load, or give a longer --timeout."), ping
	case r.StatusCode >= http.StatusBadGateway:
		return failedResponse(r), ping
	}
	return skipped("no endpoint catalogue offers a request; name one with --path"), ""
}

// trySite asks for the top listing of a mirrored site.
func (c *checker) trySite(ctx context.Context, base request) Result {
	top := base
	top.url += "/"

	r, err := c.get(ctx, top)
	if err == nil && (r.StatusCode == http.StatusForbidden || r.StatusCode == http.StatusNotFound) {
		return warning("the site answers %s for its top folder", r.Status).
			advise("Check the path of the dataset's origin. A site without listings still serves its files.")
	}
	return c.judgeAPI(ctx, base, "/")
}

// releasePath is the one request that a mirror answers without its server and its store.
const releasePath = "/info/data"

// tryOfflineMirror checks the way to a mirror that has only prefetched answers, which need not include a canary.
func (c *checker) tryOfflineMirror(ctx context.Context, q request) Result {
	q.url += releasePath + "?content-type=application/json&redirect=no"

	r, err := c.get(ctx, q)
	switch {
	case err != nil:
		return failed("%s", c.cause(err)).advise("Check the origins' load, or give a longer --timeout.")
	case r.StatusCode == http.StatusGatewayTimeout: // a mirror of several releases needs the stored answer
		return skipped("the offline mirror lacks this request; name a prefetched one with --path")
	case r.StatusCode != http.StatusOK:
		return failedResponse(r)
	}
	return ok("200 in %s from the offline mirror; to try a stored answer, name it with --path",
		words.Duration(r.took()))
}

// failedResponse quotes the error of a response. That may name a cause which the node's status does not show yet.
func failedResponse(r response) Result {
	return failed("the response is %s%s", r.Status, r.quotedError()).advise("Read the logs of the node and the origin.")
}

// quotedError returns the error in the body after a colon, or "".
func (r response) quotedError() string {
	var body struct{ Error string }
	json.Unmarshal(r.body, &body) // another body has no error to quote

	if body.Error == "" {
		return ""
	}
	return fmt.Sprintf(": %.1000s", body.Error)
}

// apiBase returns the way to the API: the regional URL if it works, else the node's own listener.
func (c *checker) apiBase() (request, bool) {
	s, v, found := c.regionalVisit()
	if found {
		return request{url: s.url.String(), at: v.address}, true
	}

	usable := c.Local && portOf(c.setup.HTTP) != "0"
	return request{url: "http://" + adminapi.LocalAddress(c.setup.HTTP), host: c.region.Host}, usable
}

// apiTarget returns the user's request, else a cacheable one that a healthy origin answers, else "".
func (c *checker) apiTarget(ctx context.Context, base request) (string, error) {
	if c.Path != "" || c.Node.Catalogue == nil {
		return c.Path, nil
	}

	base.url += apispec.WellKnown
	r, err := c.get(ctx, base)
	if err != nil {
		return "", err
	}
	return r.canary()
}

// canary parses a catalogue, and returns a cacheable request that a healthy origin answers, or "".
func (r response) canary() (string, error) {
	var catalogue apispec.Catalogue
	if r.StatusCode != http.StatusOK || json.Unmarshal(r.body, &catalogue) != nil {
		return "", fmt.Errorf("the response is %s without a catalogue%s", r.Status, r.quotedError())
	}

	for _, e := range catalogue.Endpoints {
		cacheable := e.Method == http.MethodGet && e.Freshness.MaxAge > 0
		if cacheable && len(e.Canaries) > 0 && strings.HasPrefix(e.Canaries[0], "/") {
			return e.Canaries[0], nil
		}
	}
	return "", nil
}

func (c *checker) judgeAPI(ctx context.Context, q request, target string) Result {
	separator := "?"
	if strings.Contains(target, "?") {
		separator = "&"
	}
	q.url += target + separator + "redirect=no"

	var replies [2]response
	for i := range replies {
		r, err := c.get(ctx, q)
		switch {
		case err != nil:
			return failed("%s", c.cause(err)).advise("Check the origins' load, or give a longer --timeout.")
		case r.StatusCode != http.StatusOK:
			return failedResponse(r)
		}
		replies[i] = r
	}

	cacheStatus := strings.Join(replies[1].Header.Values("Cache-Status"), ", ")
	switch hit := c.isHit(cacheStatus); {
	case !hit && strings.Contains(cacheStatus, "stale-if-error"):
		return warning("the cache serves an expired response, because its source fails (Cache-Status: %s)", cacheStatus).
			advise("The cache needs no change. It renews the response when the source is back.")
	case !hit && strings.Contains(cacheStatus, httpcache.OfOtherData):
		return warning("the response is not stored, because its origin has other data than the node serves").
			advise("The cache needs no change. Bring the leading origin back, or give all origins the same data.")
	case !hit:
		return warning("the second response is not from the cache (Cache-Status: %s)", cacheStatus).
			advise("Check the origin's Cache-Control header, and the node's cache settings.")
	}
	return ok("200 in %s, then a cache hit in %s", words.Duration(replies[0].took()), words.Duration(replies[1].took()))
}

func (r response) took() time.Duration { return r.received.Sub(r.sent).Round(100 * time.Microsecond) }

// isHit reports whether a Cache-Status header (RFC 9211) states a hit at a node of the network.
func (c *checker) isHit(cacheStatus string) bool {
	for entry := range strings.SplitSeq(cacheStatus, ",") {
		name, parameters, _ := strings.Cut(entry, ";")
		_, isNode := member(c.Node.Report, strings.Trim(name, ` "`))
		if isNode && strings.HasPrefix(strings.TrimSpace(parameters), "hit") {
			return true
		}
	}
	return false
}

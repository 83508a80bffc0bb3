package edge

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/util/words"
)

// maxPurgeWarnings limits the warnings in a receipt. Further ones are only counted.
const maxPurgeWarnings = 20

// purgeWarnings collects the items of a purge that may match no response.
type purgeWarnings struct {
	doubts  []rollout.Doubt
	omitted int
}

// add notes the problem of an item, unless the problem is empty.
func (w *purgeWarnings) add(list string, index int, problem string) {
	if problem == "" {
		return
	}

	if len(w.doubts) < maxPurgeWarnings {
		w.doubts = append(w.doubts, rollout.Doubt{Field: fmt.Sprintf("%s[%d]", list, index), Problem: problem})
	} else {
		w.omitted++
	}
}

func (w *purgeWarnings) list() (texts []string) {
	for _, d := range w.doubts {
		texts = append(texts, d.Field+": "+d.Problem)
	}
	if w.omitted == 0 {
		return texts
	}
	return append(texts, fmt.Sprintf("%s may match nothing", words.Count(w.omitted, "more item")))
}

// purgeIndex returns nil if no catalogue describes the API.
func (pl *planner) purgeIndex(ds *dataset) *apispec.Index {
	current := ds.keeper.Current()
	if pl.mode == None || current == nil {
		return nil
	}
	return current.Index
}

// urlWarning returns the reason why the purge of a URL may match nothing, or "". A * is legal in a URL, as in HGVS.
func (pl *planner) urlWarning(ds *dataset, text string, u *url.URL) string {
	if strings.Contains(text, "*") {
		return fmt.Sprintf("the * in %.80q is no wildcard; to purge many URLs, purge a prefix like /lookup/id/", text)
	}

	index := pl.purgeIndex(ds)
	if index == nil || strings.HasPrefix(u.Path, publishedPrefix) {
		return ""
	}

	endpoint, _, otherMethods := index.Match(http.MethodGet, u.EscapedPath())
	isBatch := len(otherMethods) > 0 && !strings.HasSuffix(u.Path, "/") // /lookup/id/ is meant as a prefix
	if endpoint == nil && !isBatch {
		return fmt.Sprintf("%.80q is the URL of no endpoint; check the path, or purge it as a prefix", text)
	}
	return ""
}

// prefixWarning returns the reason why the purge of a prefix may match nothing, or "".
func (pl *planner) prefixWarning(ds *dataset, prefix string) string {
	if strings.Contains(prefix, "*") {
		return fmt.Sprintf("the * in %.80q is no wildcard; end the prefix before it", prefix)
	}

	index := pl.purgeIndex(ds)
	if index == nil || strings.HasPrefix(prefix, publishedPrefix) {
		return ""
	}

	path, _ := url.PathUnescape(prefix) // the request is validated
	begins := func(pattern string) bool { return beginsPattern(path, pattern) }

	for _, endpoint := range index.Catalogue().Endpoints {
		if begins(endpoint.Path) || slices.ContainsFunc(endpoint.Aliases, begins) {
			return ""
		}
	}
	return fmt.Sprintf("no endpoint's path starts with %.80q; check the prefix", prefix)
}

// beginsPattern reports whether a path of a pattern, such as /lookup/id/{id}, can start with prefix.
func beginsPattern(prefix, pattern string) bool {
	for {
		written, prefixRest, prefixGoesOn := strings.Cut(prefix, "/")
		wanted, patternRest, patternGoesOn := strings.Cut(pattern, "/")
		isParameter := strings.HasPrefix(wanted, "{")

		switch {
		case !prefixGoesOn:
			return isParameter || strings.HasPrefix(wanted, written)
		case !isParameter && written != wanted:
			return false
		case !patternGoesOn:
			return apispec.PassesOver(wanted)
		}
		prefix, pattern = prefixRest, patternRest
	}
}

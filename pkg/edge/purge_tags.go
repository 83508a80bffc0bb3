package edge

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/transport/fetch"
)

const (
	// speciesPath, followed by any name of a species, gets a response that is tagged with its production name.
	speciesPath = "/info/assembly/"
	// speciesTimeout and maxSpeciesRequests limit the requests to the origins for one purge.
	speciesTimeout     = 2 * time.Second
	maxSpeciesRequests = 100
)

// A tagResolver finds the tags that the origin writes for those of one purge.
type tagResolver struct {
	planner   *planner
	dataset   *dataset
	catalogue *apispec.Catalogue
	fixed     map[string]string // the tags without a parameter, by their lower-case form
	kinds     map[string]bool   // the text before the colon of the other tags
	requests  int               // to the origins so far
}

func newTagResolver(pl *planner, ds *dataset, c *apispec.Catalogue) *tagResolver {
	r := &tagResolver{planner: pl, dataset: ds, catalogue: c, fixed: map[string]string{}}
	r.kinds = map[string]bool{"id": true, "species": true} // handlers add them to any response

	for _, release := range append([]string{c.Release}, c.OtherReleases...) {
		r.fixed[strings.ToLower("release:"+release)] = "release:" + release
	}

	for _, endpoint := range c.Endpoints {
		for _, tag := range endpoint.Tags {
			if kind, _, ok := strings.Cut(tag, ":{"); ok {
				r.kinds[kind] = true
			} else {
				r.fixed[strings.ToLower(tag)] = tag
			}
		}
	}
	return r
}

// resolvePurgeTags returns tags together with the origin's forms of them. It warns of those that may match nothing.
// Each tag stays in the purge as written, because an origin may send tags that its catalogue does not declare.
func (pl *planner) resolvePurgeTags(ctx context.Context, ds *dataset, tags []string,
	warnings *purgeWarnings) []string {
	current := ds.keeper.Current()

	var resolver *tagResolver
	if current != nil && len(tags) > 0 {
		resolver = newTagResolver(pl, ds, current.Index.Catalogue())
	}

	ctx, cancel := context.WithTimeout(ctx, speciesTimeout)
	defer cancel()

	resolved := slices.Clone(tags)
	for i, tag := range tags {
		var meant, problem string
		if strings.Contains(tag, "*") {
			problem = fmt.Sprintf("the * in %.80q is no wildcard; list each tag, or purge a prefix", tag)
		} else if resolver != nil {
			meant, problem = resolver.resolve(ctx, tag)
		}

		if meant != "" && meant != tag {
			resolved = append(resolved, meant)
		}
		warnings.add("tags", i, problem)
	}
	return resolved
}

// resolve returns the origin's form of a tag, and the reason why the tag may match nothing. Either may be empty.
func (r *tagResolver) resolve(ctx context.Context, tag string) (meant, problem string) {
	if fixed, ok := r.fixed[strings.ToLower(tag)]; ok {
		return fixed, ""
	}

	written, value, _ := strings.Cut(tag, ":")
	kind := strings.ToLower(written)

	switch {
	case isBareID(tag):
		meant = "id:" + withoutVersion(tag)
		return meant, fmt.Sprintf("%.80q is not a tag of this API, so it was taken for an ID; write %.80s", tag, meant)
	case kind == "release":
		return "", fmt.Sprintf("%.80q is not a release of the origin; write release:%s", tag, r.catalogue.Release)
	case value == "" || (!r.kinds[kind] && !r.kinds[written]):
		return "", fmt.Sprintf("%.80q is not a tag of this API; write id:ID, species:NAME or another tag from the "+
			"Cache-Tag header of a response", tag)
	case kind == "id":
		return "id:" + withoutVersion(value), ""
	case kind == "species":
		return r.resolveSpecies(ctx, value)
	}
	return kind + ":" + value, ""
}

// isBareID reports whether a tag looks like an ID that lacks its "id:".
func isBareID(tag string) bool {
	return !strings.Contains(tag, ":") && strings.ContainsAny(tag, "0123456789")
}

// withoutVersion removes a suffix such as .14. A response has the versioned tag only if its request had the version.
func withoutVersion(id string) string {
	bare, ok := strings.CutSuffix(strings.TrimRight(id, "0123456789"), ".")
	if ok && bare != "" {
		return bare
	}
	return id
}

// resolveSpecies returns the tag with the production name. The catalogue lists those; only the origin knows aliases.
func (r *tagResolver) resolveSpecies(ctx context.Context, name string) (meant, problem string) {
	if plain, err := url.PathUnescape(name); err == nil {
		name = plain
	}

	lower := strings.ToLower(name)
	if lower != apispec.AllData && r.catalogue.Fingerprints[lower] != "" {
		return "species:" + lower, ""
	}

	production, err := r.requestProductionName(ctx, name)
	if production != "" {
		return "species:" + production, ""
	}

	reason := "the origin names no species for it"
	if err != nil {
		reason = "the origin could not be asked for its species"
	}
	return "species:" + lower, fmt.Sprintf("%.80q matches only requests with this spelling, because %s; write a "+
		"production name like species:homo_sapiens, or purge a prefix", "species:"+name, reason)
}

// requestProductionName returns "" if the origin does not know the name, or does not tag its responses.
func (r *tagResolver) requestProductionName(ctx context.Context, name string) (string, error) {
	r.requests++
	if r.requests > maxSpeciesRequests || ctx.Err() != nil {
		return "", cmp.Or(ctx.Err(), fmt.Errorf("more than %d aliases", maxSpeciesRequests))
	}

	target := speciesPath + url.PathEscape(name)
	origins, _ := r.dataset.topology.Snapshot().Origins(apispec.ClassOf(target))

	answer, err := r.planner.fetcher.Do(ctx, origins, fetch.Request{
		Method: http.MethodHead, Target: target, Header: http.Header{"Accept": {apispec.JSON}}, Repeatable: true,
		ForAPI: true, ForData: true,
	})
	if err != nil {
		return "", err
	}
	answer.Response.Body.Close()

	status := answer.Response.StatusCode
	if httpcache.Unusable(status) || status == http.StatusMisdirectedRequest {
		return "", fmt.Errorf("status %d", status)
	}
	if status != http.StatusOK { // an error repeats the unknown name in its tags
		return "", nil
	}

	// The response has a tag with the requested spelling, and another if the production name differs.
	production := ""
	for tag := range strings.SplitSeq(answer.Response.Header.Get("Cache-Tag"), ",") {
		species, ok := strings.CutPrefix(strings.TrimSpace(tag), "species:")
		if ok && (production == "" || r.catalogue.Fingerprints[species] != "") {
			production = species
		}
	}
	return production, nil
}

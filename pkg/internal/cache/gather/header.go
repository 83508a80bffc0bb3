package gather

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/cache/httpcache"
)

// SourceField says who has answered at an origin with local data and an upstream server.
const SourceField = "Ensembl-Source"

// MissingField lists the data that an origin's response lacks.
const MissingField = "Ensembl-Missing"

// IsProvisional reports whether a response lacks data only for the moment, because its origin cannot reach the upstream
// server. The origin marks such a response no-store. An origin that never forwards the request always lacks the same
// data, and lets caches store its response.
func IsProvisional(h http.Header) bool {
	return h.Get(MissingField) != "" && strings.Contains(h.Get("Cache-Control"), "no-store")
}

// OutcomeOf returns the outcome of a fetch that has got a response.
func OutcomeOf(status int, h http.Header) httpcache.Outcome {
	switch {
	case httpcache.Unusable(status):
		return httpcache.Failed
	case IsProvisional(h):
		return httpcache.Provisional
	}
	return httpcache.Answered
}

// Header returns the header of the joined response, without an ETag. It starts from the header of the newest answer,
// and replaces the fields that describe all results together.
//
// idTags are the results' cache tags of the form "id:ID". They are too many for the field Cache-Tag.
func (r *Results) Header() (h http.Header, idTags []string) {
	h = r.newestAnswer().Entry.Header.Clone()
	h.Set("Date", r.Began.UTC().Format(http.TimeFormat))

	// These fields describe a single result.
	for _, name := range [...]string{"Age", "Cache-Tag", "Content-Length", "Etag"} {
		delete(h, name)
	}

	all := r.summarize()
	tags, idTags := r.cacheTags()

	setUnlessEmpty(h, apispec.ReleaseField, all.release)
	setUnlessEmpty(h, apispec.DataField, all.data)
	setUnlessEmpty(h, SourceField, all.source)
	setUnlessEmpty(h, MissingField, r.lacking())
	setUnlessEmpty(h, "Cache-Tag", strings.Join(tags, ", "))

	// A cache that stored the batch would also store the result that forbids this.
	if all.noStore {
		h.Set("Cache-Control", "no-store")
	}

	// The batch is as old as its oldest result. A stored result needs an Age even if that is zero (RFC 9111 §4).
	if all.age > 0 || r.Split().Store > 0 {
		h.Set("Age", Seconds(all.age))
	}
	return h, idTags
}

func setUnlessEmpty(h http.Header, name, value string) {
	if value != "" {
		h.Set(name, value)
	}
}

// newestAnswer returns the youngest element that has a body. If all are absent, it returns the first element.
func (r *Results) newestAnswer() *Element {
	var newest *Element

	for i := range r.Elements {
		e := &r.Elements[i]
		if e.Length == 0 {
			continue
		}
		if newest == nil || e.Reuse.Age < newest.Reuse.Age {
			newest = e
		}
	}
	return cmp.Or(newest, &r.Elements[0])
}

// summary describes all results of a batch together.
type summary struct {
	age     time.Duration // of the oldest result
	noStore bool          // at least one result must not be stored
	source  string        // the value of [SourceField]
	release string        // the value of [apispec.ReleaseField]
	data    string        // the value of [apispec.DataField]
}

func (r *Results) summarize() (all summary) {
	for i := range r.Elements {
		e := &r.Elements[i]
		own := e.Entry.Header

		all.age = max(all.age, e.Reuse.Age)
		all.source = commonValue(all.source, own.Get(SourceField), "local, upstream")
		if strings.Contains(own.Get("Cache-Control"), "no-store") {
			all.noStore = true
		}

		// The origin, too, takes the release only from the elements that it has found.
		if e.Length > 0 {
			all.release = commonValue(all.release, own.Get(apispec.ReleaseField), r.Release)
			all.data = cmp.Or(all.data, own.Get(apispec.DataField))
		}
	}
	return all
}

// commonValue combines two values of a header field. It ignores an empty one, and returns mixed if they differ.
func commonValue(a, b, mixed string) string {
	if a == "" || b == "" {
		return cmp.Or(a, b)
	}
	if a != b {
		return mixed
	}
	return a
}

// cacheTags returns each cache tag of the results once. Those of the form "id:ID" are in idTags, the others in tags.
func (r *Results) cacheTags() (tags, idTags []string) {
	seen := map[string]bool{"": true} // a result without tags yields one empty tag

	for i := range r.Elements {
		for tag := range strings.SplitSeq(r.Elements[i].Entry.Header.Get("Cache-Tag"), ", ") {
			if seen[tag] {
				continue
			}

			// A purge finds the element's own ID in the request, so that needs no tag.
			id, isID := strings.CutPrefix(tag, "id:")
			if isID && id == r.Batch.IDs[i] {
				continue
			}

			seen[tag] = true
			if isID {
				idTags = append(idTags, tag)
			} else {
				tags = append(tags, tag)
			}
		}
	}
	return tags, idTags
}

// lacking returns the value of [MissingField] for all results together.
func (r *Results) lacking() string {
	var all []string

	for i := range r.Elements {
		for value := range strings.SplitSeq(r.Elements[i].Entry.Header.Get(MissingField), ", ") {
			if value != "" {
				all = append(all, value)
			}
		}
	}

	slices.Sort(all)
	return strings.Join(slices.Compact(all), ", ")
}

// Seconds returns the value of an Age field.
func Seconds(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }

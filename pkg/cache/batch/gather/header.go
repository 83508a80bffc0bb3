package gather

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/header"
)

// bothSources is the value of [header.Source] for a batch with results of both kinds.
const bothSources = "local, upstream"

// IsProvisional reports whether a response lacks data only for the moment, because its origin cannot reach the upstream
// server. The origin marks such a response no-store. If the mark is not there, the lack is permanent, as at an origin
// that does not forward this request. Caches may then store the response.
func IsProvisional(h http.Header) bool {
	return h.Get(header.Missing) != "" && strings.Contains(h.Get("Cache-Control"), "no-store")
}

// OutcomeOf returns the outcome of a fetch that has got a response. In the cache's terms, a 404 is Answered too.
func OutcomeOf(status int, h http.Header) httpcache.Outcome {
	switch {
	case httpcache.Unusable(status):
		return httpcache.Failed
	case IsProvisional(h):
		return httpcache.Provisional
	}
	return httpcache.Answered
}

// Header returns the header of the joined response. It is that of the newest answer, with the Age of the oldest result.
// The release, the source, the tags and the kinds of data describe all results together.
//
// The lifetimes are not combined: Cache-Control is the newest answer's, unless a result has no-store. An edge replaces
// it and the Age, so that the batch expires with its first answer (package assemble). The caller also adds the ETag.
//
// idTags are the results' cache tags of the form "id:ID", without each element's tag for its own ID. They are too many
// for the field Cache-Tag.
func (r *Results) Header() (h http.Header, idTags []string) {
	h = r.newestAnswer().Entry.Header.Clone()
	h.Set("Date", r.Began.UTC().Format(http.TimeFormat))

	// These fields describe a single result.
	for _, name := range [...]string{"Age", "Cache-Tag", "Content-Length", "Etag"} {
		delete(h, name)
	}

	combined := r.summarize()
	tags, idTags := r.cacheTags()

	setUnlessEmpty(h, header.Release, combined.release)
	setUnlessEmpty(h, header.Data, combined.data)
	setUnlessEmpty(h, header.Source, combined.source)
	setUnlessEmpty(h, header.Missing, r.joinMissingFields())
	setUnlessEmpty(h, "Cache-Tag", strings.Join(tags, ", "))

	// A cache that stored the batch would also store the result that forbids this.
	if combined.noStore {
		h.Set("Cache-Control", "no-store")
	}

	// The batch is as old as its oldest result. A stored result needs an Age even if that is zero (RFC 9111 §4).
	if combined.age > 0 || r.Split().Store > 0 {
		h.Set("Age", Seconds(combined.age))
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
	source  string        // the value of [header.Source]
	release string        // the value of [header.Release]
	data    string        // the value of [header.Data]
}

func (r *Results) summarize() (combined summary) {
	for i := range r.Elements {
		e := &r.Elements[i]
		own := e.Entry.Header

		combined.age = max(combined.age, e.Reuse.Age)
		combined.source = commonValue(combined.source, own.Get(header.Source), bothSources)
		if strings.Contains(own.Get("Cache-Control"), "no-store") {
			combined.noStore = true
		}

		// The origin, too, takes the release only from the elements that it has found.
		if e.Length > 0 {
			combined.release = commonValue(combined.release, own.Get(header.Release), r.Release)

			// This field only marks made-up sample data. One such answer marks the whole batch.
			combined.data = cmp.Or(combined.data, own.Get(header.Data))
		}
	}
	return combined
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

// cacheTags returns the cache tags of the results, each once. It leaves out an element's tag for its own ID. Other tags
// of the form "id:ID" are in idTags, and the rest in tags.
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

// joinMissingFields returns the value of [header.Missing] for all results together.
func (r *Results) joinMissingFields() string {
	var values []string

	for i := range r.Elements {
		for value := range strings.SplitSeq(r.Elements[i].Entry.Header.Get(header.Missing), ", ") {
			if value != "" {
				values = append(values, value)
			}
		}
	}

	slices.Sort(values)
	return strings.Join(slices.Compact(values), ", ")
}

// Seconds returns the value of an Age field.
func Seconds(d time.Duration) string { return strconv.FormatInt(int64(d/time.Second), 10) }

package assemble

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
)

// summary collects what the joined response's header says about the elements.
type summary struct {
	age           time.Duration // at which the batch expires together with its first result
	fingerprint   string        // covers all elements
	otherData     bool          // an element does not match the catalogue, so the batch must not be stored
	release, data string        // Ensembl-Release and Ensembl-Data of the elements that were found
	source        string        // their Ensembl-Source
	// The "id:" tags are too many for a header, so they are separate. They omit the elements themselves, which a purge
	// finds in the request.
	tags, ids []string
	seen      map[string]bool
}

// prepare decompresses the bodies at the given positions and adds them to the summary. It skips prepared slots.
func (a *Assembly) prepare(positions []int) error {
	lifetime := time.Duration(a.job.Request.Endpoint.Freshness.MaxAge) * time.Second
	for _, i := range positions {
		s := &a.slots[i]
		if s.prepared {
			continue
		}
		body, err := s.found.Entry.Body.Identity()
		if err != nil {
			return ErrWhole
		}
		s.body, s.prepared = body, true
		a.summary.addAge(s, lifetime)
		a.summary.addRelease(s, a.job.Catalogue.Index.Catalogue().Release)
		a.summary.addSource(s.found.Entry.Header.Get(sourceField))
		a.summary.addFingerprint(s.found.Entry.Header.Get(apispec.FingerprintField), a.job.Catalogue.Index.Catalogue().Fingerprints)
		a.summary.addTags(s.found.Entry.Header.Get("Cache-Tag"), a.job.Batch.IDs[i])
	}
	return nil
}

// addAge ignores the short lifetime of an unknown element, because the origin gives such a batch the full lifetime too.
func (m *summary) addAge(s *slot, lifetime time.Duration) {
	m.age = max(m.age, s.found.Reuse.Age)
	if len(s.body) > 0 || s.found.Reuse.TTL <= 0 {
		m.age = max(m.age, lifetime-s.found.Reuse.TTL)
	}
}

// addRelease follows the origin's rule: elements of different releases share the main release, and one element of the
// sample marks the whole batch. Unknown elements do not count.
func (m *summary) addRelease(s *slot, main string) {
	if len(s.body) == 0 {
		return
	}

	h := s.found.Entry.Header
	m.data = cmp.Or(m.data, h.Get(apispec.DataField))

	release := h.Get(apispec.ReleaseField)
	if m.release != "" && m.release != release {
		release = main
	}
	m.release = release
}

// setRelease replaces the first element's release and sample mark in h.
func (m *summary) setRelease(h http.Header) {
	if m.release == "" {
		return
	}

	h.Set(apispec.ReleaseField, m.release)
	h.Del(apispec.DataField)
	if m.data != "" {
		h.Set(apispec.DataField, m.data)
	}
}

// sourceField says who has answered at an origin with local data and an upstream server.
const sourceField = "Ensembl-Source"

func (m *summary) addSource(source string) {
	if m.source != "" && source != "" && source != m.source {
		source = "local, upstream"
	}
	m.source = cmp.Or(source, m.source)
}

func (m *summary) addFingerprint(field string, current apispec.Fingerprints) {
	switch {
	case !current.Match(field):
		m.otherData = true
	case m.fingerprint == "":
		m.fingerprint = field
	case field != m.fingerprint:
		m.fingerprint = current.Field(apispec.AllData)
	}
}

func (m *summary) addTags(field, element string) {
	if m.seen == nil {
		m.seen = map[string]bool{"": true}
	}
	for tag := range strings.SplitSeq(field, ", ") {
		switch id, isID := strings.CutPrefix(tag, "id:"); {
		case isID && id == element, m.seen[tag]:
			continue
		case isID:
			m.ids = append(m.ids, tag)
		default:
			m.tags = append(m.tags, tag)
		}
		m.seen[tag] = true
	}
}

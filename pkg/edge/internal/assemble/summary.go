package assemble

import (
	"strings"
	"time"

	"mirrornet/pkg/apispec"
)

// summary collects what the joined response's header says about the elements.
type summary struct {
	age         time.Duration // at which the batch expires together with its first result
	fingerprint string        // covers all elements
	otherData   bool          // an element does not match the catalogue, so the batch must not be stored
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
		a.summary.addFingerprint(s.found.Entry.Header.Get(apispec.FingerprintField), a.job.Request.Fingerprints)
		a.summary.addTags(s.found.Entry.Header.Get("Cache-Tag"), a.job.Batch.IDs[i])
	}
	return nil
}

// addAge ignores the short lifetime of an unknown element, because the origin gives such a batch the full lifetime too.
func (m *summary) addAge(s *slot, lifetime time.Duration) {
	if m.age = max(m.age, s.found.Reuse.Age); len(s.body) > 0 || s.found.Reuse.TTL <= 0 {
		m.age = max(m.age, lifetime-s.found.Reuse.TTL)
	}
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

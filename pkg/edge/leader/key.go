package leader

import "slices"

// key returns the ID of the key with which the data was published, or "". v may be nil.
func (v *Version) key() string {
	if p := v.published(); p != nil {
		return p.Key
	}
	return ""
}

// isForeign reports whether a standby may have its data from another publisher than the leading origin. Its serial
// then says nothing.
//
// A standby in origins that has had the leading origin's key may have got the publisher's new key first.
func (s *state) isForeign(o observation) bool { return s.isForeignAt(o, o.version) }

// isForeignAt reports whether the data of v would be foreign if the origin o had it.
func (s *state) isForeignAt(o observation, v *Version) bool {
	sameKey := v.published() != nil && v.key() == s.Key
	if o.regional {
		return !sameKey
	}
	return bothPublished(v.data, s.Data) && !sameKey && !slices.Contains(o.keys, s.Key)
}

// isForeignRegional reports whether an origin is regional and foreign. A takeover passes it over.
//
// A new node that reaches only regional origins knows no key, and passes requests to them without caching.
func (s *state) isForeignRegional(o observation) bool { return o.regional && s.isForeign(o) }

// notePublication takes the key and the serial of the data in use from the origins that have its content.
//
// A leading origin that serves a publication's content from MariaDB has neither. Its replicas supply them.
func (s *state) notePublication(e event) {
	leader := s.leader(e)
	unpublished := leader.serves(s.Data) && leader.version.data.Serial == 0

	signed := e.first(func(o observation) bool {
		counts := o.name == s.Leader || unpublished || s.Key == ""
		return counts && s.sharesContent(o) && o.version.key() != ""
	})
	if signed != nil {
		s.Key = signed.version.key()
	}

	for _, o := range e.origins {
		if (unpublished || s.Data.Serial == 0) && o.responds() && s.sharesContent(o) && o.version.key() == s.Key {
			s.Data.Serial = max(s.Data.Serial, o.version.data.Serial)
		}
	}
}

package leader

import "slices"

// otherLimits returns the sorted names of an origin's limits that differ from those of the leading origin.
func (v *View) otherLimits(s originStatus) (names []string) {
	for name, want := range v.originStatus(v.Leader).limits {
		own, stated := s.limits[name]
		if stated && own != want {
			names = append(names, name)
		}
	}

	slices.Sort(names)
	return names
}

// Stricter reports whether an origin has a lower limit than the leading origin, or than one before it in the settings.
// It may then refuse a request that they would answer.
func (v *View) Stricter(origin string) bool {
	position := slices.IndexFunc(v.origins, func(s originStatus) bool { return s.name == origin })
	if position < 0 {
		return false
	}

	for i, other := range v.origins {
		if i >= position && other.name != v.Leader {
			continue
		}

		for name, own := range v.origins[position].limits {
			if own < other.limits[name] {
				return true
			}
		}
	}
	return false
}

package assembly

import (
	"slices"
	"strings"
)

// mapping is a path between coordinate systems, as declared in the meta table.
type mapping struct {
	systems []*CoordSystem // assembled first; each maps onto the next
	// many is true if a component may be used more than once ("#" instead of "|").
	many bool
}

// readMappings parses meta values such as "chromosome:X|contig" and "chromosome:X#contig".
func (cs *coordSystems) readMappings() {
	for _, text := range cs.db.Meta("assembly.mapping") {
		m := mapping{many: strings.Contains(text, "#")}
		for _, part := range strings.FieldsFunc(text, func(r rune) bool { return r == '|' || r == '#' }) {
			name, version, _ := strings.Cut(part, ":")
			c := cs.named(name, version)
			if c == nil {
				m.systems = nil
				break
			}
			m.systems = append(m.systems, c)
		}
		if len(m.systems) < 2 {
			continue
		}
		same := func(o mapping) bool { return o.first() == m.first() && o.last() == m.last() }
		if i := slices.IndexFunc(cs.mappings, same); i < 0 {
			cs.mappings = append(cs.mappings, m)
		} else if cs.mappings[i].steps() >= m.steps() { // the shorter path wins, then the later one
			cs.mappings[i] = m
		}
	}
}

func (m *mapping) first() *CoordSystem { return m.systems[0] }
func (m *mapping) last() *CoordSystem  { return m.systems[len(m.systems)-1] }

// steps returns the length of the path. A direct "#" mapping counts as two steps.
func (m *mapping) steps() int {
	if len(m.systems) == 2 && !m.many {
		return 1
	}
	return max(2, len(m.systems)-1)
}

// mappingPath returns a path between two coordinate systems, or nil. The path is a declared mapping in either
// direction, or two mappings that share a system.
func (cs *coordSystems) mappingPath(from, to *CoordSystem) *mapping {
	for i := range cs.mappings {
		if m := &cs.mappings[i]; m.first() == from && m.last() == to {
			return m
		}
	}
	for _, m := range cs.mappings {
		if m.first() == to && m.last() == from {
			m.systems = slices.Clone(m.systems)
			slices.Reverse(m.systems)
			return &m
		}
	}
	for _, middle := range cs.byRank {
		if cs.adjacent(from, middle) && cs.adjacent(middle, to) {
			return &mapping{systems: []*CoordSystem{from, middle, to}}
		}
	}
	return nil
}

// adjacent reports whether a one-step mapping joins x and y.
func (cs *coordSystems) adjacent(x, y *CoordSystem) bool {
	return slices.ContainsFunc(cs.mappings, func(m mapping) bool {
		return m.steps() == 1 && ((m.first() == x && m.last() == y) || (m.first() == y && m.last() == x))
	})
}

// leadsToComponent reports whether a step leads from the assembled system to the component system. If the step is not
// declared on its own, the longer mappings that contain it decide.
func (cs *coordSystems) leadsToComponent(from, to *CoordSystem) bool {
	follows := func(m mapping, x, y *CoordSystem) bool {
		i := slices.Index(m.systems, x)
		return i >= 0 && i+1 < len(m.systems) && m.systems[i+1] == y
	}
	for _, long := range []bool{false, true} {
		for _, m := range cs.mappings {
			isLong := len(m.systems) > 2
			if isLong != long {
				continue
			}

			switch {
			case follows(m, from, to):
				return true
			case follows(m, to, from):
				return false
			}
		}
	}
	return true
}

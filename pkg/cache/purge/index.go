package purge

// kind is the part of a response that a selector refers to.
type kind uint8

const (
	everything kind = iota
	byTag
	byURL
	byPrefix   // in a response's selectors, the text is the whole path
	byElement  // the path of a URL, which matches an element of a batch
	anySpecies // any species tag, which matches a batch that does not name its species
)

// selector is one property by which a purge finds responses.
type selector struct {
	kind kind
	text string
}

// scoped is a selector in one dataset. dataset is empty for the default one, and for the kind everything.
type scoped struct {
	dataset string
	selector
}

// lastPurge describes the latest purges of a selector. Zero means never.
type lastPurge struct {
	hard, soft uint64 // steps
	// issued is when an operator last issued a purge of the selector, in Unix milliseconds. That purge need not be
	// the one that arrived last. issuedHard is the same for hard purges.
	issued, issuedHard int64
}

// index finds the latest purges of a response, in a time that does not depend on the number of purges.
type index struct {
	last    map[scoped]lastPurge
	lengths map[int]int // the number of prefixes of each length
}

func newIndex() index { return index{map[scoped]lastPurge{}, map[int]int{}} }

func (idx index) add(a applied) {
	issued := a.operatorTime()

	for _, s := range a.Request.selectors() {
		last, known := idx.last[s]
		if !known && s.kind == byPrefix {
			idx.lengths[len(s.text)]++
		}

		if a.Soft {
			last.soft = a.step
		} else {
			last.hard = a.step
			last.issuedHard = max(last.issuedHard, issued)
		}
		last.issued = max(last.issued, issued)

		idx.last[s] = last
	}
}

// remove deletes the selectors of r that were not purged again after step.
func (idx index) remove(r Request, step uint64) {
	for _, s := range r.selectors() {
		if last, known := idx.last[s]; !known || max(last.hard, last.soft) > step {
			continue
		}
		delete(idx.last, s)
		if s.kind == byPrefix {
			idx.lengths[len(s.text)]--
			if idx.lengths[len(s.text)] == 0 {
				delete(idx.lengths, len(s.text))
			}
		}
	}
}

// match returns the latest purges of a subject with the given selectors.
func (idx index) match(subject *Subject, selectors []selector) (latest lastPurge) {
	if !subject.OnlyItems {
		latest = idx.last[scoped{kind: everything}]
	}

	try := func(s selector) {
		last := idx.last[scoped{subject.Dataset, s}]
		latest.hard = max(latest.hard, last.hard)
		latest.soft = max(latest.soft, last.soft)
		latest.issued = max(latest.issued, last.issued)
		latest.issuedHard = max(latest.issuedHard, last.issuedHard)
	}

	for _, s := range selectors {
		if s.kind != byPrefix {
			try(s)
			continue
		}
		if subject.OnlyItems {
			continue
		}

		for n := range idx.lengths {
			if n <= len(s.text) {
				try(selector{byPrefix, s.text[:n]})
			}
		}
	}
	return latest
}

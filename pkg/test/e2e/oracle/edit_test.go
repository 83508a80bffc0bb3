package oracle

import "fmt"

// edit replaces a span of a strand.
type edit struct {
	on *strand
	span
	alt string
}

func (e edit) String() string {
	e = e.forward()
	return fmt.Sprintf("%s:%d:%s:%s", e.on.name, e.start, e.ref(), e.alt)
}

func (e edit) ref() string { return e.on.bases[e.start:e.end] }

// growth returns the change of the strand's length.
func (e edit) growth() int { return len(e.alt) - (e.end - e.start) }

// flipped returns the same edit on the opposite strand.
func (e edit) flipped() edit {
	length := len(e.on.bases)
	return edit{e.on.opposite, span{length - e.end, length - e.start}, reverseComplement(e.alt)}
}

// along returns the same edit on either strand of its chromosome.
func (e edit) along(on *strand) edit {
	if e.on == on {
		return e
	}
	return e.flipped()
}

func (e edit) forward() edit {
	if e.on.reverse {
		return e.flipped()
	}
	return e
}

// widened returns the same edit with unchanged bases added, so that it covers a span.
func (e edit) widened(to span) edit {
	to = span{min(to.start, e.start), max(to.end, e.end)}
	return edit{e.on, to, e.on.bases[to.start:e.start] + e.alt + e.on.bases[e.end:to.end]}
}

func (e edit) padded(left, right int) edit { return e.widened(span{e.start - left, e.end + right}) }

// sameResult reports whether two edits give the same chromosome.
func sameResult(a, b edit) bool {
	if a.on != b.on && a.on != b.on.opposite {
		return false
	}

	b = b.along(a.on)
	return a.widened(b.span).alt == b.widened(a.span).alt
}

// trimmed removes the unchanged bases, first those at the start.
func (e edit) trimmed() edit {
	for e.start < e.end && e.alt != "" && e.on.bases[e.start] == e.alt[0] {
		e.start, e.alt = e.start+1, e.alt[1:]
	}
	for e.start < e.end && e.alt != "" && e.on.bases[e.end-1] == e.alt[len(e.alt)-1] {
		e.end, e.alt = e.end-1, e.alt[:len(e.alt)-1]
	}
	return e
}

// stepped moves a trimmed insertion or deletion one base towards the 3' end, if that gives the same chromosome.
func (e edit) stepped() (edit, bool) {
	if e.end == len(e.on.bases) {
		return e, false
	}

	next := e.on.bases[e.end : e.end+1]
	moved := edit{on: e.on, span: span{e.start + 1, e.end + 1}}
	switch {
	case e.alt == "" && e.start < e.end:
		return moved, e.on.bases[e.start] == next[0]
	case e.alt != "" && e.start == e.end:
		moved.alt = e.alt[1:] + next
		return moved, e.alt[0] == next[0]
	}
	return e, false
}

// slide returns a trimmed edit, and then each equivalent one towards the 3' end.
func (e edit) slide() []edit {
	all := []edit{e}
	for next, ok := e.stepped(); ok; next, ok = next.stepped() {
		all = append(all, next)
	}
	return all
}

// normal returns the leftmost trimmed form on the forward strand. Edits with the same result have the same one.
func (e edit) normal() edit {
	all := e.forward().trimmed().flipped().slide()
	return all[len(all)-1].flipped()
}

func (s span) contains(inner span) bool { return s.start <= inner.start && inner.end <= s.end }

// overlaps also holds for an empty span that lies between two bases of the other.
func (s span) overlaps(other span) bool { return s.start < other.end && other.start < s.end }

func (s span) length() int { return s.end - s.start }

// result returns a part of the edited strand.
func (e edit) result(part span) string {
	cut := func(bases string, from int) string {
		return bases[min(max(part.start-from, 0), len(bases)):min(max(part.end-from, 0), len(bases))]
	}
	return cut(e.on.bases[:e.start], 0) + cut(e.alt, e.start) + cut(e.on.bases[e.end:], e.start+len(e.alt))
}

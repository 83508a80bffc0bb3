package oracle

import (
	"slices"
	"strings"
)

// splicing is an edited transcript without its introns.
type splicing struct {
	tr     *transcript
	cdna   string
	change edit // of the reference's cDNA, trimmed

	// siteLost says that the first or last two bases of an intron have changed.
	siteLost bool
	// realigned says that the edit changes the length and replaces bases on both sides of a border.
	realigned bool
	// overhangs says that such a border is the end of an incomplete CDS.
	overhangs bool
	// choice says why there is this alternative to the first reading.
	choice exemption
}

// shortestIntron tells an intron from the bases that a CDS skips or reads twice at a ribosomal frameshift.
const shortestIntron = 4

// gaps returns what lies between the exons. A gap ends before its start if the exons overlap.
func (tr *transcript) gaps() (all []span) {
	for i, exon := range tr.exons[1:] {
		all = append(all, span{tr.exons[i].end, exon.start})
	}
	return all
}

func (s span) isIntron() bool { return s.length() >= shortestIntron }

// splicings returns the cDNAs that an edit may give. If it changes the length and covers borders of exons, then the
// first ones keep their distance from its start, and the others from its end.
func (tr *transcript) splicings(e edit) (all []splicing) {
	add := func(s splicing, choice exemption) {
		isKnown := slices.ContainsFunc(all, func(other splicing) bool {
			return other.cdna == s.cdna && other.siteLost == s.siteLost
		})
		if !isKnown {
			s.choice = choice
			all = append(all, s)
		}
	}

	add(tr.splice(e, tr.editedExons(e, e.end)), repeatInDoubt)
	if e.growth() == 0 {
		return all
	}

	for _, exon := range tr.exons {
		for _, border := range []int{exon.start, exon.end} {
			if e.start < border && border < e.end {
				add(tr.splice(e, tr.editedExons(e, border)), borderInDoubt)
			}
		}
	}

	// If the edit replaces a whole intron, nothing is left to splice its new bases out.
	for i, gap := range tr.gaps() {
		if gap.isIntron() && e.contains(gap) {
			exons := tr.editedExons(e, e.end)
			exons[i].end = exons[i+1].start
			add(tr.splice(e, exons), borderInDoubt)
		}
	}

	// An edit of the outermost bases of a gap may leave a longer exon, if the splice site recurs in the new bases.
	for i, gap := range tr.gaps() {
		isOutermost := e.start == gap.start || e.end == gap.end
		if !isOutermost || gap.length() <= 0 || e.growth() < 0 || e.length() == 0 {
			continue
		}

		exons := tr.editedExons(e, e.end)
		if e.start == gap.start {
			exons = tr.editedExons(e, e.start)
			exons[i].end += e.growth()
		} else {
			exons[i+1].start -= e.growth()
		}

		s := tr.splice(e, exons)
		if !s.siteLost {
			add(s, borderInDoubt)
		}
	}

	for _, exons := range tr.otherSlips(e) {
		add(tr.splice(e, exons), slipInDoubt)
	}

	// A start or stop codon at an end of the transcript may be made of bases that lay outside.
	nearStart := tr.hasStart && e.start < tr.span.start+3 && e.end > tr.span.start
	nearEnd := tr.hasStop && e.end > tr.span.end-3 && e.start < tr.span.end
	if nearStart || nearEnd {
		longer := tr.extendedOver(e.padded(3, 3).span)
		add(longer.splice(e, longer.editedExons(e, e.end)), flankInDoubt)
	}
	return all
}

// otherSlips returns the exons that an indel at a ribosomal frameshift may leave. The ribosome may slip as far as
// before. If the edit replaces the bases at which it slips, it may do so anywhere among the new ones, or not at all.
func (tr *transcript) otherSlips(e edit) (all [][]span) {
	for i, gap := range tr.gaps() {
		site := span{min(gap.start, gap.end), max(gap.start, gap.end)}
		if gap.isIntron() || !e.overlaps(span{site.start - 1, site.end + 1}) {
			continue
		}

		slip := func(at, distance int) {
			exons := tr.editedExons(e, e.end)
			exons[i].end = max(at, exons[i].start)
			exons[i+1].start = min(exons[i].end+distance, exons[i+1].end)
			all = append(all, exons)
		}
		slip(tr.editedExons(e, e.start)[i].end, gap.length())
		slip(tr.editedExons(e, e.end)[i].end, gap.length())

		if e.contains(site) {
			slip(e.start, 0)
			for at := range len(e.alt) + 1 {
				slip(e.start+at, gap.length())
			}
		}
	}
	return all
}

// editedExons returns the exons on the edited strand. The length changes just before the pivot, as far as it can.
func (tr *transcript) editedExons(e edit, pivot int) []span {
	place := func(border int) int {
		switch {
		case border <= e.start:
			return border
		case border >= e.end:
			return border + e.growth()
		case border < pivot:
			return min(border, e.start+len(e.alt))
		}
		return max(border+e.growth(), e.start)
	}

	exons := make([]span, len(tr.exons))
	for i, exon := range tr.exons {
		exons[i] = span{place(exon.start), place(exon.end)}
		exons[i].end = max(exons[i].end, exons[i].start)
	}
	if e.length() > 0 {
		return exons
	}

	// An insertion beside an intron belongs to the exon, because the splice site stays in the intron. An insertion
	// beside the transcript stays outside, and one beside a base that is read twice is read once.
	if e.start == tr.span.start {
		exons[0].start += e.growth()
	}
	for i, gap := range tr.gaps() {
		switch {
		case gap.length() > 0 && e.start == gap.start:
			exons[i].end += e.growth()
		case gap.length() < 0 && e.start == gap.end:
			exons[i+1].start += e.growth()
		}
	}
	return exons
}

// splice joins exons of the edited strand.
func (tr *transcript) splice(e edit, exons []span) splicing {
	var cdna strings.Builder
	cdna.Grow(len(tr.cdna) + len(e.alt))
	for _, exon := range exons {
		cdna.WriteString(e.result(exon))
	}
	s := splicing{tr: tr, cdna: cdna.String()}

	// The bases before and after the edit are as in the reference.
	head := min(tr.offset(e.start), sharedStart(s.cdna, tr.cdna))
	tail := min(len(tr.cdna)-tr.offset(e.end), sharedEnd(s.cdna[head:], tr.cdna[head:]))
	s.change = edit{&strand{bases: tr.cdna}, span{head, len(tr.cdna) - tail}, s.cdna[head : len(s.cdna)-tail]}.trimmed()

	crosses := func(border int) bool { return e.growth() != 0 && e.start < border && border < e.end }
	for i, gap := range tr.gaps() {
		if !gap.isIntron() || !e.overlaps(gap) {
			continue
		}

		edited := span{exons[i].end, exons[i+1].start}
		keepsSites := edited.isIntron() &&
			e.result(span{edited.start, edited.start + 2}) == tr.on.bases[gap.start:gap.start+2] &&
			e.result(span{edited.end - 2, edited.end}) == tr.on.bases[gap.end-2:gap.end]
		s.siteLost = s.siteLost || !keepsSites
		s.realigned = s.realigned || crosses(gap.start) || crosses(gap.end)
	}

	crossesStart := crosses(tr.span.start) || crosses(tr.position(tr.cds.start))
	s.overhangs = (!tr.hasStart && crossesStart) || (!tr.hasStop && crosses(tr.span.end))
	return s
}

// extendedOver returns a transcript whose outer exons go on until they cover a span. An incomplete CDS cannot go on.
func (tr *transcript) extendedOver(s span) *transcript {
	longer := *tr
	if tr.hasStart {
		longer.span.start = min(s.start, tr.span.start)
	}
	if tr.hasStop {
		longer.span.end = max(s.end, tr.span.end)
	}

	before, after := tr.on.bases[longer.span.start:tr.span.start], tr.on.bases[tr.span.end:longer.span.end]
	longer.cdna = before + tr.cdna + after
	longer.cds = span{tr.cds.start + len(before), tr.cds.end + len(before)}

	longer.exons = slices.Clone(tr.exons)
	longer.exons[0].start, longer.exons[len(tr.exons)-1].end = longer.span.start, longer.span.end

	longer.recoded = slices.Clone(tr.recoded)
	for i := range longer.recoded {
		longer.recoded[i].at += len(before)
	}
	return &longer
}

// sharedStart returns the number of letters with which both texts start.
func sharedStart(a, b string) (n int) {
	for n < len(a) && n < len(b) && a[n] == b[n] {
		n++
	}
	return n
}

// sharedEnd returns the number of letters with which both texts end.
func sharedEnd(a, b string) (n int) {
	for n < len(a) && n < len(b) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}

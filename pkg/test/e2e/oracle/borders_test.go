package oracle

import (
	"maps"
	"slices"
)

// border is a place of a coding transcript where rules meet. A record spans it if it covers the whole span.
type border struct {
	kind string
	on   *strand
	span
}

const (
	utrAndStart     = "5' UTR and start codon"
	stopAndUTR      = "stop codon and 3' UTR"
	bareStart       = "start codon without a UTR"
	bareStop        = "stop codon without a UTR"
	splitStart      = "start codon split by an intron"
	splitStop       = "stop codon split by an intron"
	incompleteStart = "incomplete start of a CDS"
	incompleteEnd   = "incomplete end of a CDS"
	intoDonor       = "CDS and donor site"
	beyondDonor     = "CDS and intron beyond the donor site"
	intoAcceptor    = "CDS and acceptor site"
	beyondAcceptor  = "CDS and intron beyond the acceptor site"
	wholeExon       = "whole short exon"
	wholeIntron     = "whole short intron"
	skippedBase     = "base that a CDS skips"
	doubledBase     = "base that a CDS reads twice"
	recodedCodon    = "recoded stop codon"
	twoCodons       = "two inner codons"
)

var borderKinds = []string{
	utrAndStart, stopAndUTR, bareStart, bareStop, splitStart, splitStop, incompleteStart, incompleteEnd, intoDonor,
	beyondDonor, intoAcceptor, beyondAcceptor, wholeExon, wholeIntron, skippedBase, doubledBase, recodedCodon,
	twoCodons,
}

func (b border) label() string {
	if b.on.reverse {
		return "border: " + b.kind + ", reverse strand"
	}
	return "border: " + b.kind + ", forward strand"
}

// findBorders lists the borders of a coding transcript.
func (tr *transcript) findBorders() (all []border) {
	const short = 100
	add := func(kind string, start, end int) { all = append(all, border{kind, tr.on, span{start, end}}) }
	coding := span{tr.position(tr.cds.start), tr.position(tr.cds.end-1) + 1}

	first, last := utrAndStart, stopAndUTR
	switch {
	case !tr.hasStart:
		first = incompleteStart
	case tr.cds.start == 0:
		first = bareStart
	}
	switch {
	case !tr.hasStop:
		last = incompleteEnd
	case tr.cds.end == len(tr.cdna):
		last = bareStop
	}
	add(first, coding.start-1, coding.start+1)
	add(last, coding.end-1, coding.end+1)

	for _, gap := range tr.gaps() {
		switch {
		case !coding.contains(gap):
			continue
		case gap.length() < 0:
			add(doubledBase, gap.end, gap.start)
			continue
		case !gap.isIntron():
			add(skippedBase, gap.start, gap.end)
			continue
		case gap.length() <= short:
			add(wholeIntron, gap.start-1, gap.end+1)
		}

		donor, acceptor := intoDonor, intoAcceptor
		switch before := tr.offset(gap.start); {
		case tr.hasStart && before < tr.cds.start+3:
			donor, acceptor = splitStart, splitStart
		case tr.hasStop && before > tr.cds.end-3:
			donor, acceptor = splitStop, splitStop
		}
		add(donor, gap.start-1, gap.start+1)
		add(acceptor, gap.end-1, gap.end+1)
		add(beyondDonor, gap.start-1, gap.start+3)
		add(beyondAcceptor, gap.end-3, gap.end+1)
	}

	for _, exon := range tr.exons {
		if exon.length() <= short && exon.overlaps(coding) {
			add(wholeExon, exon.start-1, exon.end+1)
		}
	}
	for _, r := range tr.recoded {
		add(recodedCodon, tr.position(r.at), tr.position(r.at)+1)
	}

	middle := tr.position(tr.cds.start + tr.phase + tr.cds.length()/6*3)
	add(twoCodons, middle-1, middle+1)
	return all
}

// bordersByLabel returns the borders of the genome that have room for a record.
func (g *genome) bordersByLabel() map[string][]border {
	all := map[string][]border{}
	for _, tr := range g.transcripts {
		for _, b := range tr.borders {
			if b.on.knownAround(span{b.start - margin/2, b.end + margin/2}) {
				all[b.label()] = append(all[b.label()], b)
			}
		}
	}
	return all
}

// records returns n records at borders, sorted by position. It draws each kind and strand in turn.
func (r *generator) records(n int) (all []*spelling) {
	borders := r.genome.bordersByLabel()
	labels := slices.Sorted(maps.Keys(borders))

	for len(all) < n {
		e := r.across(pick(r, borders[labels[len(all)%len(labels)]]...)).forward()
		if e.ref() == e.alt {
			continue
		}

		a := r.genome.newAllele(e)
		if a.on.knownAround(a.repeat.span) {
			all = append(all, &spelling{allele: a, form: "at a border", text: alone(e).vcf("."), stated: e.span})
		}
	}

	slices.SortStableFunc(all, func(a, b *spelling) int { return comparePlaces(a.edit, b.edit) })
	return all
}

// across returns an edit that spans a border, or a small one within a few bases of it.
func (r *generator) across(b border) edit {
	around := func() int { return pick(r, 0, r.IntN(3), r.IntN(9)) }
	e := edit{on: b.on, span: span{b.start - around(), b.end + around()}}
	ref := e.ref()

	switch percent := r.IntN(100); {
	case percent < 25: // two substitutions
		e.alt = r.substituted(r.substituted(ref, 0), len(ref)-1)
	case percent < 40: // one with padding
		e.alt = r.substituted(ref, pick(r, 0, len(ref)-1, r.IntN(len(ref))))
	case percent < 48:
		e.alt = r.bases(len(ref))
	case percent < 58: // a complex allele: a substitution at one end, and an indel near the other
		near := r.IntN(min(len(ref), 3))
		e.alt = pick(r,
			r.withIndel(r.substituted(ref, 0), len(ref)-1-near),
			r.withIndel(r.substituted(ref, len(ref)-1), near))
	case percent < 68: // an indel with padding
		e.alt = r.withIndel(ref, r.IntN(len(ref)))
	case percent < 72:
		e.alt = ""
	case percent < 76: // a duplication, which fits on either side of the border
		return edit{e.on, span{e.end, e.end}, ref}
	case percent < 84:
		e.alt = r.bases(r.between(1, 12))
	case percent < 92:
		e.alt = r.withIndel(ref, r.IntN(len(ref)))
		return e.trimmed()
	default:
		e.alt = r.substituted(ref, r.IntN(len(ref)))
		return e.trimmed()
	}
	return e
}

// substituted returns the bases with another one at an offset.
func (r *generator) substituted(bases string, at int) string {
	other := "ACGT"[r.IntN(4)]
	for other == bases[at] {
		other = "ACGT"[r.IntN(4)]
	}
	return bases[:at] + string(other) + bases[at+1:]
}

// withIndel inserts or deletes a few bases at an offset.
func (r *generator) withIndel(bases string, at int) string {
	length := pick(r, 1, 2, 3, 3, 4, 6)
	if r.IntN(2) == 0 {
		return bases[:at] + r.bases(length) + bases[at:]
	}
	return bases[:at] + bases[min(at+length, len(bases)):]
}

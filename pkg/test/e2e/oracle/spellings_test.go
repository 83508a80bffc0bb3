package oracle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// spelling is one way to write an allele.
type spelling struct {
	*allele
	form string
	text string
	// stated is the part of the forward strand in which the text places the change.
	stated span
	// line is set for a VCF line with several alleles.
	line *record
}

// record holds alleles that replace the same span of a forward strand.
type record struct {
	alleles []edit
	own     int // the index of the allele under test
}

func (r record) alts() (list []string) {
	for _, e := range r.alleles {
		list = append(list, e.alt)
	}
	return list
}

// anchored adds the base before the alleles if one of them is empty, as VCF requires.
func (r record) anchored() record {
	if r.alleles[0].ref() != "" && !slices.Contains(r.alts(), "") {
		return r
	}

	longer := record{own: r.own}
	for _, e := range r.alleles {
		longer.alleles = append(longer.alleles, e.padded(1, 0))
	}
	return longer
}

func (r record) vcf(id string) string {
	r = r.anchored()
	e := r.alleles[0]
	return fmt.Sprintf("%s\t%d\t%s\t%s\t%s\t.\t.\t.", e.on.name, e.start+1, id, e.ref(), strings.Join(r.alts(), ","))
}

func alone(e edit) record { return record{alleles: []edit{e}} }

func orDash(bases string) string { return cmp.Or(bases, "-") }

// alignment returns a placement or the whole repeat, sometimes with padding.
func (r *generator) alignment(a *allele) edit {
	e := pick(r, a.edit, a.placements[len(a.placements)-1], pick(r, a.placements...), a.repeat)
	if r.IntN(3) == 0 {
		return e.padded(r.IntN(4), r.IntN(4))
	}
	return e
}

// withOthers returns a record with e and one or two short alleles near its start, in any order.
func (r *generator) withOthers(e edit) record {
	all, covered := []edit{e}, e.span
	for wanted := r.between(2, 3); len(all) < wanted; {
		start := e.start + r.between(-3, 3)
		other := edit{e.on, span{start, start + r.IntN(4)}, r.bases(r.IntN(3))}
		if r.IntN(4) == 0 {
			other.alt = other.ref() + other.ref()
		}

		repeated := slices.ContainsFunc(all, func(earlier edit) bool { return sameResult(earlier, other) })
		if !repeated && other.ref() != other.alt {
			all = append(all, other)
			covered = span{min(covered.start, other.start), max(covered.end, other.end)}
		}
	}

	own := r.IntN(len(all))
	all[0], all[own] = all[own], all[0]
	for i := range all {
		all[i] = all[i].widened(covered)
	}
	return record{all, own}
}

// leftAligned is the spelling with which the others are compared.
func (a *allele) leftAligned() *spelling {
	return &spelling{allele: a, form: "left-aligned", text: alone(a.edit).vcf("."), stated: a.span}
}

// otherSpellings returns the spellings besides the left-aligned one.
func (r *generator) otherSpellings(a *allele) (all []*spelling) {
	add := func(form string, e edit, text string) {
		all = append(all, &spelling{allele: a, form: form, text: text, stated: e.span})
	}
	addVCF := func(form string, e edit) { add(form, e, alone(e).vcf(".")) }

	if len(a.placements) > 1 {
		addVCF("right-aligned", a.placements[len(a.placements)-1])
		addVCF("full repeat", a.repeat)
	}
	addVCF("padded on the left", pick(r, a.placements...).padded(r.between(1, 6), 0))
	addVCF("padded on the right", pick(r, a.placements...).padded(r.IntN(2), r.between(1, 6)))

	e := r.alignment(a)
	minus := orDash(e.flipped().ref()) + "/" + orDash(e.flipped().alt)
	add("minus strand", e, fmt.Sprintf("%s %d %d %s -", e.on.name, e.start+1, e.end, minus))

	e = r.alignment(a)
	add("SPDI", e, e.String())

	e = r.alignment(a)
	gnomAD := alone(e).anchored().alleles[0]
	add("gnomAD", e, fmt.Sprintf("%s-%d-%s-%s", e.on.name, gnomAD.start+1, gnomAD.ref(), gnomAD.alt))

	e = pick(r, a.placements...)
	n := r.numberingFor(a, e)
	name := n.name(e)
	if strings.HasSuffix(name, "dup") { // either copy may be the new one
		e = e.along(n.on).padded(len(e.alt), 0).forward()
	}
	add("HGVS", e, name)

	line := r.withOthers(pick(r, a.placements...)).anchored()
	add("multi-allelic", line.alleles[0], line.vcf("."))
	all[len(all)-1].line = &line
	return all
}

// numberingFor returns the numbering of the chromosome, or of a transcript that contains a placement.
func (r *generator) numberingFor(a *allele, e edit) numbering {
	if len(a.transcripts) > 0 && r.IntN(3) > 0 {
		tr := pick(r, a.transcripts...)
		if tr.span.contains(e.padded(1, 1).along(tr.on).span) {
			return numbering{on: tr.on, tr: tr}
		}
	}
	return numbering{on: e.on}
}

// labels returns the texts by which a response may name an allele of a VCF line: whole, without the anchor, or trimmed
// from either side.
func labels(e edit) []string {
	return []string{e.alt, orDash(e.alt[1:]), orDash(e.trimmed().alt), orDash(e.flipped().trimmed().flipped().alt)}
}

// hasDistinctLabel reports whether the allele under test can be told from the others, however they are trimmed.
func (r record) hasDistinctLabel() bool {
	own := labels(r.alleles[r.own])
	for i, e := range r.alleles {
		shared := slices.ContainsFunc(labels(e), func(label string) bool { return slices.Contains(own, label) })
		if i != r.own && shared {
			return false
		}
	}
	return true
}

package oracle

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// allele is one case of the test.
type allele struct {
	edit // in normal form
	// placements are all trimmed edits with the same result, from left to right.
	placements []edit
	// repeat covers all placements.
	repeat      edit
	transcripts []*transcript               // those that repeat touches
	readings    map[*transcript][][]reading // by placement; filled on demand
}

// readingsAt returns what the i-th placement does to a coding transcript.
func (a *allele) readingsAt(tr *transcript, i int) []reading {
	if a.readings == nil {
		a.readings = map[*transcript][][]reading{}
	}
	if a.readings[tr] == nil {
		for _, e := range a.placements {
			a.readings[tr] = append(a.readings[tr], tr.readingsOf(e))
		}
	}
	return a.readings[tr][i]
}

func (g *genome) newAllele(e edit) *allele {
	a := &allele{edit: e.normal()}
	a.placements = a.slide()
	a.repeat = a.widened(a.placements[len(a.placements)-1].span)
	a.transcripts = g.touching(a.repeat)
	return a
}

// generator draws alleles and their spellings.
type generator struct {
	*rand.Rand
	genome          *genome
	coding, unusual []*transcript
}

func newGenerator(g *genome, seed, stream uint64) *generator {
	r := &generator{Rand: rand.New(rand.NewPCG(seed, stream)), genome: g}
	for _, tr := range g.transcripts {
		if !tr.coding() {
			continue
		}
		r.coding = append(r.coding, tr)

		incomplete := !tr.hasStart || !tr.hasStop
		oneIntron := len(tr.exons) == 2 // few genes of yeast have one
		if incomplete || oneIntron || tr.on.code != standardCode || len(tr.recoded) > 0 {
			r.unusual = append(r.unusual, tr)
		}
	}
	return r
}

func pick[T any](r *generator, list ...T) T { return list[r.IntN(len(list))] }

// between includes both limits.
func (r *generator) between(low, high int) int { return low + r.IntN(high-low+1) }

// margin is the room for padding and other alleles between an allele and an N or the end of its chromosome.
const margin = 32

// alleles returns n alleles, sorted by position.
func (r *generator) alleles(n int) []*allele {
	var all []*allele
	for len(all) < n {
		e, ok := r.draw()
		if !ok || e.ref() == e.alt {
			continue
		}

		a := r.genome.newAllele(e)
		if a.on.knownAround(a.repeat.span) {
			all = append(all, a)
		}
	}

	slices.SortStableFunc(all, func(a, b *allele) int { return comparePlaces(a.edit, b.edit) })
	return all
}

func comparePlaces(a, b edit) int {
	if a.on != b.on {
		return strings.Compare(a.on.name, b.on.name)
	}
	return a.start - b.start
}

func (s *strand) knownAround(at span) bool {
	inside := at.start >= margin && at.end+margin <= len(s.bases)
	return inside && !strings.Contains(s.bases[at.start-margin:at.end+margin], "N")
}

// draw returns an edit at or near a landmark. It fails near unknown bases.
func (r *generator) draw() (edit, bool) {
	on, landmark := r.landmark()
	if r.IntN(6) == 0 {
		return r.inRepeat(on, landmark-r.IntN(20))
	}

	kind := pick(r, "snv", "snv", "mnv", "ins", "ins", "del", "del", "dup", "delins", "inv")
	replaced := r.length()
	switch kind {
	case "snv":
		replaced = 1
	case "ins":
		replaced = 0
	case "mnv", "inv":
		replaced++
	}

	start := landmark - r.IntN(replaced+1) + pick(r, 0, 0, r.between(-4, 4))
	e := edit{on: on, span: span{start, start + replaced}}
	if !on.knownAround(e.span) {
		return e, false
	}

	switch kind {
	case "snv", "mnv":
		e.alt = r.bases(replaced)
	case "ins", "delins":
		e.alt = r.bases(r.length())
	case "dup":
		e.alt, e.start = e.ref(), e.end
	case "inv":
		e.alt = reverseComplement(e.ref())
	}
	return e, true
}

// landmark returns a place where the rules of prediction or naming change, or else any codon or base of a transcript.
func (r *generator) landmark() (*strand, int) {
	tr := r.transcript(pick(r, r.coding, r.coding, r.unusual))

	switch percent := r.IntN(100); {
	case len(tr.recoded) > 0 && percent < 50:
		return tr.on, tr.position(pick(r, tr.recoded...).at + r.IntN(3))
	case percent < 30:
		return tr.on, tr.position(r.between(tr.cds.start, tr.cds.end-1))
	case percent < 44:
		return tr.on, tr.position(tr.cds.start + r.IntN(4))
	case percent < 64:
		return tr.on, tr.position(tr.cds.end - r.IntN(8))
	case percent < 78:
		exon := pick(r, tr.exons...)
		return tr.on, pick(r, exon.start, exon.end)
	}

	tr = r.transcript(r.genome.transcripts)
	exon := pick(r, tr.exons...)
	return tr.on, pick(r, exon.start, exon.end, tr.span.start, tr.span.end, r.between(tr.span.start, tr.span.end))
}

// transcript draws from a list. It favours genes with few transcripts, because the others make long responses.
func (r *generator) transcript(list []*transcript) *transcript {
	for {
		tr := pick(r, list...)
		if r.IntN(r.genome.isoforms[tr.gene]) < 2 {
			return tr
		}
	}
}

// inRepeat deletes or adds units of the next tandem repeat.
func (r *generator) inRepeat(on *strand, from int) (edit, bool) {
	const reach = 200
	if !on.knownAround(span{from, from + reach}) {
		return edit{}, false
	}

	for start := from; start < from+reach; start++ {
		for period := 1; period <= 6; period++ {
			length := max(3*period, 5)
			if on.bases[start:start+length-period] != on.bases[start+period:start+length] {
				continue
			}

			units := r.between(1, 3)
			deletion := edit{on: on, span: span{start, start + units*period}}
			insertion := edit{on, span{start, start}, strings.Repeat(on.bases[start:start+period], units)}
			return pick(r, deletion, insertion), true
		}
	}
	return edit{}, false
}

func (r *generator) length() int {
	switch percent := r.IntN(100); {
	case percent < 25:
		return 1
	case percent < 65:
		return r.between(2, 6)
	case percent < 80:
		return 3 * r.between(1, 6)
	case percent < 94:
		return r.between(7, 40)
	}
	return r.between(41, 400)
}

// bases returns random bases, which often contain a start or stop codon.
func (r *generator) bases(n int) string {
	bases := make([]byte, n)
	for i := range bases {
		bases[i] = "ACGT"[r.IntN(4)]
	}

	if n >= 3 && r.IntN(3) == 0 {
		copy(bases[r.IntN(n-2):], pick(r, "TAA", "TAG", "TGA", "ATG"))
	}
	return string(bases)
}

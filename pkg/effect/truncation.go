package effect

import (
	"slices"
	"strings"
)

// VEP rates some alleles below HIGH although they end the protein early or shift its frame. The functions in this file
// translate the edited transcript and correct these alleles, under all rules. docs/ensembl-differences.md lists the
// cases.

// correctStop corrects the stop flags of an allele that lies in the CDS and begins before the stop codon.
func (s *site) correctStop(d *codingFlags) {
	doubtful := d.stopRetained || strings.Contains(d.ref, "*")
	unchanged := s.grows == 0 && d.ref == d.alt
	if !d.read || !doubtful || unchanged || d.partial || d.stopLost {
		return
	}

	terms := s.p.truncation(Edit{s.cdna.span(), onStrand(s.v.Alt, s.p.Strand)}, 0)
	if terms != 0 {
		d.stopRetained, d.stopGained = false, terms == SetOf(StopGained)
	}
}

// hiddenTerms returns stop_gained, frameshift_variant, stop_lost or start_lost for an allele that VEP does not
// translate, because it reaches into an intron or a UTR, or past the transcript. If the allele can be spliced in two
// ways, both must truncate the protein.
func (s *site) hiddenTerms() Terms {
	p := s.p
	translated := s.cds.first.ok && s.cds.last.ok && (s.cds.count == 1 || p.exons.contain(s.v.Range))
	if translated {
		return p.shiftsIntoStop(Edit{s.cdna.span(), onStrand(s.v.Alt, p.Strand)})
	}
	if p.CodingStart == 0 || isSNV(s.v) || len(s.v.Ref) != s.v.End-s.v.Start+1 {
		return 0
	}

	v := s.v.Trim()
	if v.Ref == v.Alt || !p.codes(v.Range) || !isACGT(v.Alt) {
		return 0
	}

	mapped := p.onTranscript(v.Range)
	if !mapped.any {
		return 0
	}

	switch {
	case v.Ref == "":
		return p.splicedTerms(&v, mapped.span(), v.Alt)
	case p.exons.contain(v.Range):
		return p.splicedTerms(&v, mapped.all, v.Alt)
	case len(v.Ref) == len(v.Alt):
		return p.splicedTerms(&v, mapped.all, p.exonicPart(&v))
	case p.splicedTerms(&v, mapped.all, "") == 0:
		return 0
	}
	return p.splicedTerms(&v, mapped.all, v.Alt)
}

// shiftsIntoStop returns frameshift_variant for an insertion into an incomplete last codon, if the shifted frame ends
// within the known bases.
func (p *Prepared) shiftsIntoStop(e Edit) Terms {
	beforeLastCodon := p.beforeFrame() + 3*p.senseCodons()
	inLastCodon := len(p.cds)%3 != 0 && e.Start > beforeLastCodon
	if !inLastCodon || e.growth() < 0 || e.growth()%3 == 0 {
		return 0
	}

	codons := p.appendEdited(nil, e, beforeLastCodon, len(p.Spliced)+e.growth())
	if !slices.Contains(p.table.Translate(codons), '*') {
		return 0
	}
	return SetOf(Frameshift)
}

// exonicPart returns the new bases of a substitution that lie in exons.
func (p *Prepared) exonicPart(v *Variant) string {
	var bases strings.Builder
	for i := p.exons.search(v.Start); i < len(p.exons) && p.exons[i].Start <= v.End; i++ {
		bases.WriteString(cut(v.Alt, max(p.exons[i].Start-v.Start, 0), p.exons[i].End-v.Start+1))
	}
	return bases.String()
}

// splicedTerms is hiddenTerms for a variant that replaces an interval of the cDNA. alt is on the forward strand.
func (p *Prepared) splicedTerms(v *Variant, at Range, alt string) Terms {
	e := Edit{at, onStrand(alt, p.Strand)}
	if e.End < p.CodingStart {
		return 0
	}

	before, after := v.Start < p.Start, v.End > p.End
	if p.Strand < 0 {
		before, after = after, before
	}

	indel, noStart := len(v.Ref) != len(v.Alt), p.StartNotFound || p.StartPhase > 0
	switch {
	case indel && (after || e.End > p.CodingEnd):
		if p.endsWithStop() && p.beginsBeforeStop(e) && !p.reread(e, 0).same {
			return SetOf(StopLost)
		}
		return 0
	case indel && noStart && (before || e.Start < p.CodingStart):
		return 0 // the frame is unknown
	case noStart || e.Start > p.CodingStart+2:
		return p.truncation(e, 0) | p.shiftsIntoStop(e)
	case before && v.Alt == "":
		return SetOf(StartLost) // all bases from the transcript's start into the start codon are deleted
	}
	return p.truncationFromStart(e)
}

// truncationFromStart is truncation for an edit of the start codon. The codon may keep its distance from either end of
// the cDNA. If both positions have a start codon, both proteins must be truncated.
func (p *Prepared) truncationFromStart(e Edit) (terms Terms) {
	was := cut(p.Spliced, p.CodingStart-1, p.CodingStart+2)
	for _, moved := range [...]int{0, e.growth()} {
		var buffer [3]byte
		from := p.CodingStart - 1 + moved
		codon := string(p.appendEdited(buffer[:0], e, from, from+3))
		if codon != "ATG" && (codon != was || !isACGT(was)) {
			continue
		}

		terms = p.truncation(e, moved)
		if terms == 0 {
			break
		}
	}
	return terms
}

// truncation returns frameshift_variant or stop_gained if an edit of the cDNA before the stop codon has that effect.
// Translation starts moved bases later than in the reference.
func (p *Prepared) truncation(e Edit, moved int) Terms {
	if !p.beginsBeforeStop(e) {
		return 0
	}

	r := p.reread(e, moved)
	switch {
	case r.same:
		return 0
	case (e.growth()-moved)%3 != 0:
		return SetOf(Frameshift)
	case r.early:
		return SetOf(StopGained)
	}
	return 0
}

// growth returns the number of bases that an edit adds.
func (e Edit) growth() int { return len(e.Seq) - (e.End - e.Start + 1) }

// appendEdited appends bases [from, to) of the edited cDNA.
func (p *Prepared) appendEdited(dst []byte, e Edit, from, to int) []byte {
	return appendParts(dst, from, to, cut(p.Spliced, 0, e.Start-1), e.Seq, cut(p.Spliced, e.End, len(p.Spliced)))
}

// endsWithStop reports whether the last codon of the CDS is a stop codon.
func (p *Prepared) endsWithStop() bool {
	n := len(p.cds)
	return n >= 3 && n%3 == 0 && p.table.Codon(p.cds[n-3], p.cds[n-2], p.cds[n-1]) == '*'
}

// senseCodons returns the number of whole codons before the stop codon.
func (p *Prepared) senseCodons() int {
	if p.endsWithStop() {
		return len(p.cds)/3 - 1
	}
	return len(p.cds) / 3
}

// beforeFrame returns the number of cDNA bases before the first codon. It is negative if that codon lacks bases.
func (p *Prepared) beforeFrame() int { return p.CodingStart - 1 - p.StartPhase }

// beginsBeforeStop reports whether an edit begins at or before the last sense codon, or is inserted directly after it.
func (p *Prepared) beginsBeforeStop(e Edit) bool {
	return min(e.Start, e.End) <= p.beforeFrame()+3*p.senseCodons()
}

// reading describes the translation of an edited transcript.
type reading struct {
	same  bool // the protein is unchanged
	early bool // residues are lost, because a new stop codon precedes the reference's
}

// reread translates the edited cDNA. Translation starts moved bases later than in the reference.
func (p *Prepared) reread(e Edit, moved int) (r reading) {
	frame, sense := p.beforeFrame()+moved, p.senseCodons()
	was := func(number int) byte {
		aa := p.table.Codon(p.cds[3*number-3], p.cds[3*number-2], p.cds[3*number-1])
		if aa == '*' {
			return 'U' // a stop codon inside the CDS is read through
		}
		return aa
	}
	now := func(number int) byte {
		var buffer [3]byte
		codon := p.appendEdited(buffer[:0], e, frame+3*number-3, frame+3*number)
		switch {
		case len(codon) < 3:
			return 0
		case number <= sense && string(codon) == p.cds[3*number-3:3*number]:
			return was(number)
		}
		return p.table.Codon(codon[0], codon[1], codon[2])
	}

	first := max(residue(e.Start-frame), 1)
	if first == 1 && p.StartPhase > 0 {
		first = 2
	}

	changed := first
	for changed <= sense && now(changed) == was(changed) {
		changed++
	}
	if changed > sense {
		return reading{same: p.endsWithStop() && now(changed) == '*'}
	}

	// Search the new codons, up to the one that takes the place of the last sense codon.
	added := (e.growth() - moved) / 3
	last := min(residue(e.Start+len(e.Seq)-frame), sense+added)
	for number := first; number <= last && !r.early; number++ {
		aa := now(number)
		r.early = aa == '*' || (aa == 'U' && added != 0) // a second TGA beside selenocysteine
	}
	return r
}

package effect

import "strings"

// site holds the intermediate results for one allele on one transcript.
type site struct {
	p *Prepared
	v *Variant

	// low and high are the first and last affected base. For an insertion they are the flanking bases.
	low, high int
	insertion bool
	grows     int // change in length; negative for deletions

	cdna, cds mapping
	pep       Range // protein positions; 0 outside the CDS

	splice splice

	codonChange // set by readCodons for coding alleles
}

// overlaps reports whether two intervals share a base. An insertion overlaps only an interval that contains both
// flanking bases.
func overlaps(a, b Range) bool { return a.End >= b.Start && a.Start <= b.End }

// Predict returns the consequence of an allele for the transcript. It leaves the HGVS names empty; see [Prepared.Name].
//
// It describes the allele as it is written, like VEP. [Prepared.Judge] gives all spellings one impact.
//
// An allele outside the transcript is upstream or downstream at any distance. Use [Consequence.Near] to apply a limit.
func (p *Prepared) Predict(v *Variant) (c Consequence) {
	p.PredictInto(&c, v)
	return c
}

// PredictInto is like Predict, but overwrites c instead of returning a copy.
func (p *Prepared) PredictInto(c *Consequence, v *Variant) {
	*c = Consequence{}
	if v.Kind != Small {
		*c = p.predictStructural(v)
		return
	}
	if !overlaps(v.Range, p.Range) {
		c.Terms, c.Distance = p.flanking(v)
		return
	}

	canShortcut := p.regular && v.Moved == 0
	if canShortcut && predictShortcut(p, v, c) {
		return
	}

	var s site
	s.init(p, v)
	if s.place(c) {
		s.readCodons()
		c.Codons, c.AminoAcids = s.codonText(), s.residueText()
	}
	c.Terms = s.terms()
	if c.Terms == 0 {
		c.Terms = fallbackTerm(c.Introns)
	}
}

// fallbackTerm returns the term of a variant in a transcript to which no other applies. VEP 115 says intergenic.
func fallbackTerm(introns Numbers) Terms {
	// Only here do the two bases of a splice site count as intron.
	//   ATG GCT [gtaagt...cag] TAA, <DUP> c.6+1_6+2: intron
	if introns.Of > 0 {
		return SetOf(Intron)
	}

	// The transcript is coding, because the others have a term for all their bases.
	return SetOf(CodingTranscript)
}

// flanking returns the term and distance of a variant outside the transcript. The distance is measured from the
// unshifted position.
func (p *Prepared) flanking(v *Variant) (Terms, int) {
	r := v.given()
	distance := min(abs(r.Start-p.Start), abs(r.Start-p.End), abs(r.End-p.Start), abs(r.End-p.End))
	if (v.End < p.Start) == (p.Strand > 0) {
		return SetOf(UpstreamGene), distance
	}
	return SetOf(DownstreamGene), distance
}

func abs(n int) int { return max(n, -n) }

// init sets the fields that do not depend on exons.
func (s *site) init(p *Prepared, v *Variant) {
	s.p = p
	s.v = v
	s.low, s.high = v.Start, v.End
	if v.Start > v.End {
		s.low, s.high = v.End, v.Start
		s.insertion = true
	}
	s.grows = len(v.Alt) - (v.End - v.Start + 1)
}

// place sets the exons, introns and positions in c. It reports whether the variant overlaps the CDS.
func (s *site) place(c *Consequence) (coding bool) {
	p := s.p
	s.readSplice()
	s.number(c)
	if !s.splice.exon {
		return false
	}
	s.cdna = p.onTranscript(s.v.Range)
	c.CDNA = s.cdna.span()

	// Across an RNA edit, the transcript loses another number of bases than the genome. Asking for several parts first
	// is a shortcut.
	inSeveralParts := s.cdna.count > 1 && c.CDNA.Start > 0 && c.CDNA.End > 0
	if inSeveralParts && s.v.Kind == Small && p.exons.contain(s.v.Range) {
		s.grows = len(s.v.Alt) - (c.CDNA.End - c.CDNA.Start + 1)
	}

	if p.CodingStart == 0 || !overlaps(Range{s.low, s.high}, p.coding) {
		return false
	}
	s.cds = p.inCoding(s.cdna)
	c.CDS = s.cds.span()
	s.pep = Range{residue(c.CDS.Start), residue(c.CDS.End)}
	c.Protein = s.pep
	return true
}

// residue converts a CDS position to a protein position.
func residue(base int) int { return (base + 2) / 3 }

// number sets the exon and intron numbers. A shifted variant must overlap the exon or intron at its unshifted position
// too.
func (s *site) number(c *Consequence) {
	p := s.p
	given := s.v.given()
	n := len(s.p.exons)

	for i := p.exons.search(s.low - p.stretch); i < n && p.exons[i].Start <= s.high+p.stretch; i++ {
		if overlaps(given, p.exons[i].Range) {
			c.Exons.add(p.exons[i].number, n)
		}
	}
	for i := max(p.exons.search(s.low), 1); i < n && p.exons[i-1].End < s.high; i++ {
		// An allele that has shifted out of an intron loses its number, on either strand.
		//   acg [gtaagt...cag] gca, n.4-1del shifts to n.4del and has no intron number
		in := p.exons.intron(i)
		if in.Start <= in.End && overlaps(given, in) && s.low <= in.End {
			c.Introns.add(min(p.exons[i].number, p.exons[i-1].number), n-1)
		}
	}
}

func (n *Numbers) add(number, of int) {
	if n.Of == 0 {
		*n = Numbers{number, number, of}
		return
	}
	n.First, n.Last = min(n.First, number), max(n.Last, number)
}

// covers reports whether the variant covers the whole transcript.
func (s *site) covers() bool { return s.v.Start <= s.p.Start && s.v.End >= s.p.End }

// terms returns the terms of a small variant.
func (s *site) terms() (t Terms) {
	p, v := s.p, s.v
	covers := s.covers()
	if covers && s.grows < 0 {
		return SetOf(TranscriptAblation)
	}
	if covers && repeats(v.Ref, v.Alt) {
		return SetOf(TranscriptAmplification)
	}
	if s.inMature() {
		return SetOf(MatureMiRNA)
	}
	t = s.splice.terms(p.Strand)
	if p.codes(Range{v.Start - 1, v.End + 1}) { // the allele may add bases to the exon beside it
		t |= s.codingTerms()
	}
	return t | s.regionTerms(covers)
}

// repeats reports whether alt consists of two or more copies of ref.
func repeats(ref, alt string) bool {
	// Shortcut: the check of the remainder spares most alleles the copies.
	return ref != "" && len(alt) > len(ref) && len(alt)%len(ref) == 0 && strings.Repeat(ref, len(alt)/len(ref)) == alt
}

func (s *site) inMature() bool {
	for _, m := range s.p.mature {
		if s.p.Biotype == "miRNA" && overlaps(s.v.Range, m) {
			return true
		}
	}
	return false
}

// regionTerms returns the terms that depend only on the position.
func (s *site) regionTerms(covers bool) (t Terms) {
	p, r := s.p, s.v.Range
	// A frameshift intron counts as part of the cDNA.
	read := s.cdna.any || s.splice.short

	switch {
	case p.CodingStart > 0:
		if read {
			five := (s.insertion && r.Start == p.coding.Start) || overlaps(r, Range{p.Start, p.coding.Start - 1})
			three := (s.insertion && r.End == p.coding.End) || overlaps(r, Range{p.coding.End + 1, p.End})
			if p.Strand < 0 {
				five, three = three, five
			}
			if five {
				t |= SetOf(FivePrimeUTR)
			}
			if three {
				t |= SetOf(ThreePrimeUTR)
			}
		}
		if covers && p.Biotype == "protein_coding" {
			t |= SetOf(CodingTranscript)
		}
	case !covers && s.inExon():
		t |= SetOf(NoncodingTranscriptExon)
	case p.Biotype != "protein_coding":
		t |= SetOf(NoncodingTranscript)
	case covers:
		t |= SetOf(CodingTranscript)
	}

	// Only an RNA edit leaves an exonic base without a cDNA position. Asking for one first is a shortcut.
	editedCoding := p.CodingStart > 0 && len(p.RNAEdits) > 0
	if editedCoding && !read && p.exons.contain(Range{s.low, s.high}) {
		t |= s.termOfDeleted()
	}

	if s.splice.intron {
		t |= SetOf(Intron)
	}
	if p.Biotype == "nonsense_mediated_decay" {
		t |= SetOf(NMDTranscript)
	}
	return t
}

func (s *site) inExon() bool {
	i := s.p.exons.search(s.v.Start)
	return overlaps(s.v.Range, s.p.exons[i].Range)
}

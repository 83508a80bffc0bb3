package effect

import (
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/util/words"
)

// LocateProtein returns the smallest nucleotide changes that cause the protein change n, ordered by alternative codon.
// If there are several and ambiguous is false, it returns an error.
func (p *Prepared) LocateProtein(n hgvs.Name, genome Bases, ambiguous bool) ([]Variant, error) {
	_, description, _ := strings.Cut(n.Text, "p.")
	unknown := errorf("Could not parse HGVS protein notation %s:p.%s", unversioned(n.Reference), description)
	switch n.Type {
	case hgvs.Frameshift:
		return nil, errorf("Frameshifts are not supported for HGVS protein input")
	case hgvs.Insertion:
		return nil, unknown
	}

	places, codons, ok := p.codonsOf(n.Start.Base, n.End.Base, p.withOwnBases(genome))
	if !ok {
		length := ""
		if p.protein != "" {
			length = fmt.Sprintf(". The protein of %s has %s", p.ID,
				words.Count(len(strings.TrimSuffix(p.protein, "*")), "residue"))
		}
		return nil, errorf("Unable to find the genomic reference sequence for protein %s%s", unversioned(n.Reference),
			length)
	}
	if n.Type == hgvs.Deletion {
		return p.deleteResidues(n, codons, genome)
	}
	if n.Start != n.End || (n.Ref == "" && n.Type != hgvs.Replacement) {
		return nil, unknown
	}

	is := p.table.Codon(codons[0], codons[1], codons[2])
	if n.Ref != "" && (len(n.Ref) > 1 || !p.hasResidue(n.Start.Base, codons, n.Ref[0])) {
		return nil, errorf("%s", p.otherResidue(n.Start.Base, codons, n.Ref))
	}

	to := n.Alt
	switch n.Type {
	case hgvs.Same:
		to = n.Ref
	case hgvs.Duplication:
		to = "dup"
	case hgvs.Unknown:
		to = "?"
	}
	all := p.changes(codons, to, places, genome)
	switch {
	case len(all) == 0:
		return nil, errorf("Could not determine nucleotide change from peptide change %c -> %s", is, to)
	case len(all) > 1 && !ambiguous:
		return nil, errorf("Could not uniquely determine nucleotide change from %s", n.Text)
	}
	return all, nil
}

// otherResidue returns the sentences for a name that states the wrong residue. The first is Ensembl's.
func (p *Prepared) otherResidue(position int, codon, stated string) string {
	translated := p.table.Codon(codon[0], codon[1], codon[2])
	found := translated
	if position <= len(p.protein) {
		found = p.protein[position-1]
	}

	return fmt.Sprintf("Sequence translated from reference (%s -> %c) does not match input sequence (%s). Residue %d is "+
		"%s in %s, not %s. Check the position and the transcript", codon, translated, stated, position,
		hgvs.ThreeLetters(string(found)), p.ID, hgvs.ThreeLetters(stated))
}

// hasResidue reports whether a codon encodes a residue, or the protein has it by an edit such as selenocysteine.
func (p *Prepared) hasResidue(position int, codon string, residue byte) bool {
	edited := position <= len(p.protein) && p.protein[position-1] == residue
	return edited || p.table.Codon(codon[0], codon[1], codon[2]) == residue
}

// deleteResidues returns the variant of a protein deletion, whose residues have the given codons.
func (p *Prepared) deleteResidues(n hgvs.Name, codons string, genome Bases) ([]Variant, error) {
	if len(n.Ref) > len(codons)/3 {
		return nil, contradictionf("The name states %s, but its positions span %d", words.Count(len(n.Ref), "residue"),
			len(codons)/3)
	}

	for i := range len(n.Ref) {
		at := i
		if i > 0 && i == len(n.Ref)-1 {
			at = len(codons)/3 - 1
		}

		codon := codons[3*at : 3*at+3]
		if !strings.Contains(codon, "N") && !p.hasResidue(n.Start.Base+at, codon, n.Ref[i]) {
			return nil, contradictionf("%s", p.otherResidue(n.Start.Base+at, codon, n.Ref[i:i+1]))
		}
	}

	at, ok := p.deletionInOneExon(3*n.Start.Base-3, len(codons))
	if !ok {
		return nil, contradictionf("The residues are encoded by more than one exon of %s, so the name does not say which "+
			"bases are deleted. Write a c. or g. name", p.ID)
	}

	ref := target{strand: 1}.read(genome, at)
	return []Variant{{Range: at, Ref: ref}}, nil
}

// deletionInOneExon returns a genomic interval whose deletion has the effect of deleting length bases of the CDS from
// index from. If those bases enclose an intron, it moves them by the fewest bases that leave the same protein.
func (p *Prepared) deletionInOneExon(from, length int) (Range, bool) {
	protein := func(from int) string { return string(p.table.Translate([]byte(p.cds[:from] + p.cds[from+length:]))) }

	for _, move := range []int{0, 1, -1, 2, -2, 3, -3} {
		start := from + move
		inCDS := start >= p.StartPhase && max(start, from)+length <= len(p.cds)
		if move != 0 && (!inCDS || protein(start) != protein(from)) {
			continue
		}

		first := p.CodingStart + start - p.StartPhase
		parts := p.appendOnGenome(nil, Range{first, first + length - 1})
		if len(parts) == 1 {
			return parts[0], true
		}
	}
	return Range{}, false
}

// codonsOf returns the genomic positions and the bases of residues first to last, in transcript order.
func (p *Prepared) codonsOf(first, last int, genome Bases) (places []int, codons string, ok bool) {
	inProtein := first >= 1 && first <= last && last*3 <= len(p.cds)+2
	if !inProtein {
		return nil, "", false
	}
	var b strings.Builder
	for i := first*3 - 3; i < last*3; i++ {
		place, ok := p.pieces.genomic(p.CodingStart+i-p.StartPhase, p.Strand)
		if !ok {
			return nil, "", false
		}
		places = append(places, place)
		base := genome.Base(place)
		if p.Strand < 0 {
			base = complement[base]
		}
		b.WriteByte(base)
	}
	return places, b.String(), true
}

// changes returns the smallest changes that make codon encode the residue to.
func (p *Prepared) changes(codon, to string, places []int, genome Bases) (all []Variant) {
	const bases = "ACGT"
	best := 4
	for i := range 64 {
		other := []byte{bases[i>>4], bases[i>>2&3], bases[i&3]}
		if to != string(p.table.Codon(other[0], other[1], other[2])) || codon == string(other) {
			continue
		}
		first, last := 0, 2
		for codon[first] == other[first] {
			first++
		}
		for codon[last] == other[last] {
			last--
		}
		if last-first > best {
			continue
		}
		if last-first < best {
			best, all = last-first, nil
		}
		all = append(all, p.replace(places[first:last+1], other[first:last+1], genome))
	}
	return all
}

// replace returns the variant that puts new bases at the given positions. An intron between them is preserved. If the
// genome has the new bases already, the reference allele is the transcript's.
func (p *Prepared) replace(places []int, with []byte, genome Bases) (v Variant) {
	v.Range = Range{min(places[0], places[len(places)-1]), max(places[0], places[len(places)-1])}
	forward := target{strand: 1}
	v.Ref = forward.read(genome, v.Range)

	alt := []byte(v.Ref)
	for i, place := range places {
		alt[place-v.Start] = onStrand(string(with[i:i+1]), p.Strand)[0]
	}

	v.Alt = string(alt)
	if v.Ref == v.Alt {
		v.Ref = forward.read(p.withOwnBases(genome), v.Range)
	}
	return v
}

package effect

import (
	"fmt"

	"mirrornet/pkg/hgvs"
)

func errorf(format string, args ...any) error {
	return &hgvs.Error{Sentence: fmt.Sprintf(format, args...)}
}

func contradictionf(format string, args ...any) error {
	return &hgvs.Error{Sentence: fmt.Sprintf(format, args...), Contradiction: true}
}

// maxNameSpan limits the genomic length of a name. Above maxSpelledOut, its variant is structural and holds no bases.
const maxNameSpan, maxSpelledOut = 10_000_000, 1_000_000

// Located is the variant that a name describes, with sentences about what is doubtful. Most names have none.
type Located struct {
	Variant

	// Ambiguity says how a name with more than one reading was read.
	Ambiguity string
	// Mismatch says that the transcript and the genome have different bases, and which were used.
	Mismatch string
	// Misfit says that the transcript lacks an intron that the name states. The name is probably of another transcript.
	Misfit string
}

// Locate returns the variant that a g. or m. name describes. Like [Prepared.Locate] and [Prepared.LocateProtein], it
// checks the bases that the name states, and returns errors of type [*hgvs.Error]. A deletion, duplication or inversion
// of more than a million bases is a structural variant.
func Locate(n hgvs.Name, genome Bases) (Variant, error) {
	found, err := Resolve(n, genome)
	return found.Variant, err
}

// Resolve is like [Locate], but also reports what is doubtful.
func Resolve(n hgvs.Name, genome Bases) (Located, error) {
	lowest := 1
	if n.Type == hgvs.Insertion {
		lowest = 0
	}

	hasOffset := n.Start.Offset != 0 || n.End.Offset != 0
	afterStop := n.Start.After || n.End.After
	if n.Start.Base < lowest || hasOffset || afterStop {
		return Located{}, errorf("Could not parse the HGVS notation %s", n.Text)
	}
	return target{Range: Range{n.Start.Base, n.End.Base}, name: n, strand: 1, genome: genome, own: genome}.locate()
}

// Locate returns the variant that a c. or n. name describes.
func (p *Prepared) Locate(n hgvs.Name, genome Bases) (Variant, error) {
	found, err := p.Resolve(n, genome)
	if found.Misfit != "" {
		return Variant{}, contradictionf("%s", found.Misfit)
	}
	return found.Variant, err
}

// Resolve is like [Prepared.Locate], but also reports what is doubtful. It counts past an intron that does not exist.
//
// If the first codon is incomplete, a coding substitution has two readings. VEP's counts the missing bases, and wins if
// it fits. The other counts from the first base of the CDS, as the names of all other changes do.
func (p *Prepared) Resolve(n hgvs.Name, genome Bases) (Located, error) {
	replacesOneBase := n.Numbering == 'c' && n.Type == hgvs.Substitution && n.Start == n.End
	inCDS := isCoding(n.Start) && n.Start.Base <= len(p.cds)
	if p.StartPhase == 0 || !replacesOneBase || !inCDS {
		return p.resolve(n, genome)
	}

	plain, plainErr := p.resolve(n, genome)
	plainFits := plainErr == nil && n.Start.Base <= p.cdsLength()
	plainNumber := p.withMissingBases(n.Start).Base

	n.Start.Base -= p.StartPhase
	n.End = n.Start
	found, err := p.resolve(n, genome)
	fits := err == nil && n.Start.Base > 0

	switch {
	case fits && plainFits:
		found.Ambiguity = fmt.Sprintf("The first codon of %s is incomplete, and the name fits whether or not the missing "+
			"bases are counted. They were counted, as Ensembl's VEP does. For the other base, write c.%d", p.ID, plainNumber)
	case plainFits:
		plain.Ambiguity = fmt.Sprintf("The first codon of %s is incomplete, and the name fits only if the missing bases "+
			"are not counted. Ensembl's VEP counts them, so it was read as c.%d", p.ID, plainNumber)
		return plain, nil
	case n.Start.Base <= 0:
		return plain, plainErr
	}
	return found, err
}

func (p *Prepared) resolve(n hgvs.Name, genome Bases) (Located, error) {
	if (n.Start.After || n.End.After) && p.CodingStart == 0 {
		return Located{}, contradictionf("%s is not coding, so it has no position after a stop codon. Write an n. name",
			p.ID)
	}

	start, end, err := p.anchors(n)
	if err != nil {
		return Located{}, err
	}

	t := target{name: n, strand: p.Strand, genome: genome, own: p.withOwnBases(genome)}
	t.Range = Range{start + n.Start.Offset*p.Strand, end + n.End.Offset*p.Strand}
	if p.Strand < 0 {
		t.Start, t.End = t.End, t.Start
	}

	misfit := p.whyOffsetIsWrong(n, n.Start, start)
	if misfit == "" {
		misfit = p.whyOffsetIsWrong(n, n.End, end)
	}

	stated := statedLength(n)
	lacksEnd := n.Start == n.End && stated > 1
	if lacksEnd && misfit == "" && p.onTranscript(t.first(stated)).count > 1 {
		return Located{}, contradictionf("The name states %d bases but one position, and they cross the end of an exon. "+
			"Write the first and the last position", stated)
	}
	if min(t.Start, t.End) < 1 {
		return Located{}, contradictionf("The name reaches past the end of the sequence of %s", p.ID)
	}

	found, err := t.locate()
	if err == nil && found.Ambiguity == "" {
		found.Ambiguity = p.otherNumbering(n)
	}
	found.Misfit = misfit
	return found, err
}

// anchors returns the genomic positions of a name's two positions without their offsets. A range can reach past one
// end of the transcript, unless that position claims to be coding.
func (p *Prepared) anchors(n hgvs.Name) (start, end int, err error) {
	first, last := p.cdnaPosition(n.Start, n.Numbering), p.cdnaPosition(n.End, n.Numbering)
	start, hasStart := p.pieces.genomic(first, p.Strand)
	end, hasEnd := p.pieces.genomic(last, p.Strand)

	fivePrime, threePrime := p.Start, p.End
	if p.Strand < 0 {
		fivePrime, threePrime = p.End, p.Start
	}

	length := p.pieces.length()
	untranslatedEnd := n.End.After || !p.countsFromCDS(n.End, n.Numbering)
	switch {
	case hasEnd && first < 1:
		start, hasStart = fivePrime-(1-first)*p.Strand, true
	case last > length && untranslatedEnd:
		end, hasEnd = threePrime+(last-length)*p.Strand, true
	}

	inTranscript := min(first, last) >= 1 && max(first, last) <= length
	mapped := hasStart && hasEnd
	if inTranscript && !mapped {
		return 0, 0, errorf("%s has a base at this position that the genome lacks. Write a g. name", p.ID)
	}
	if !mapped || n.Start.Base == 0 || n.End.Base == 0 {
		return 0, 0, errorf("Unable to map the cDNA coordinates %d-%d to genomic coordinates for Transcript %s",
			p.cdsPosition(n.Start), p.cdsPosition(n.End), p.ID)
	}
	return start, end, nil
}

func (p *Prepared) cdsLength() int { return p.CodingEnd - p.CodingStart + 1 }

// cdsPosition returns a position relative to the start codon, even if it lies after the stop codon.
func (p *Prepared) cdsPosition(at hgvs.Position) int {
	if at.After {
		return p.cdsLength() + at.Base
	}
	return at.Base
}

// countsFromCDS reports whether a position counts from the start or stop codon, and not from the first base.
func (p *Prepared) countsFromCDS(at hgvs.Position, numbering byte) bool {
	return p.CodingStart > 0 && (numbering != 'n' || at.After)
}

// cdnaPosition maps an HGVS position to the cDNA. It ignores the offset.
func (p *Prepared) cdnaPosition(at hgvs.Position, numbering byte) int {
	first := 1
	if p.countsFromCDS(at, numbering) {
		first = p.CodingStart
	}

	position := p.cdsPosition(at)
	if position < 0 { // there is no position 0
		return first + position
	}
	return first + position - 1
}

// whyOffsetIsWrong explains why the offset of a position does not lead into an intron or out of the transcript. anchor
// is the genomic position from which it counts.
func (p *Prepared) whyOffsetIsWrong(n hgvs.Name, at hgvs.Position, anchor int) string {
	if at.After && at.Base < 0 {
		return fmt.Sprintf("%s is not a position", at.Append(nil))
	}
	if at.Offset == 0 {
		return ""
	}

	step := at.Offset * p.Strand
	i := min(p.exons.search(anchor), len(p.exons)-1)

	atBorder := anchor == p.exons[i].Start
	reachesExon := i > 0 && anchor+step <= p.exons[i-1].End
	if step > 0 {
		atBorder = anchor == p.exons[i].End
		reachesExon = i+1 < len(p.exons) && anchor+step >= p.exons[i+1].Start
	}

	switch looksLikeRange := n.Start == n.End && at.Base > 0 && -at.Offset > at.Base; {
	case !atBorder && looksLikeRange:
		return fmt.Sprintf("%c.%s is a position in an intron, but %s has no intron there. Write a range as %d_%d",
			n.Numbering, at.Append(nil), p.ID, at.Base, -at.Offset)
	case !atBorder:
		return fmt.Sprintf("%c.%s is a position in an intron, but %s has no intron there", n.Numbering, at.Append(nil), p.ID)
	case reachesExon:
		return fmt.Sprintf("%c.%s is a position in an intron, but that intron of %s is shorter", n.Numbering,
			at.Append(nil), p.ID)
	}
	return ""
}

// otherNumbering says how a name was counted whose numbering is not the one for its place.
func (p *Prepared) otherNumbering(n hgvs.Name) string {
	pastStop := func(at hgvs.Position) bool { return !at.After && at.Base > p.cdsLength() }

	switch coding := p.CodingStart > 0; {
	case coding && n.Numbering == 'n':
		return fmt.Sprintf("%s is coding, but the name has n. It was counted from the first base of the transcript", p.ID)
	case !coding && n.Numbering == 'c':
		return fmt.Sprintf("%s is not coding, but the name has c. It was counted from the first base of the transcript",
			p.ID)
	case coding && (pastStop(n.Start) || pastStop(n.End)):
		return fmt.Sprintf("The coding sequence of %s ends at c.%d. The name was counted on into the 3' UTR", p.ID,
			p.cdsLength())
	}
	return ""
}

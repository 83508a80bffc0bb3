package effect

import (
	"fmt"

	"mirrornet/pkg/genome/bio/hgvs"
)

// This file finds the interval of an HGVS name, and locate_change.go makes the variant at that interval.
// locate_position.go maps c. and n. positions. compare.go explains how the examples are written.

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

// Resolve is like [Locate], but also reports what is doubtful.
func Resolve(n hgvs.Name, genome Bases) (Located, error) {
	// Only an insertion has a flank before the first base, as in g.0_1insA.
	lowest := 1
	if n.Type == hgvs.Insertion {
		lowest = 0
	}

	if n.Start.Base < lowest || needsTranscript(n.Start) || needsTranscript(n.End) {
		return Located{}, errorf("Could not parse the HGVS notation %s", n.Text)
	}
	return target{Range: Range{n.Start.Base, n.End.Base}, name: n, strand: 1, genome: genome, own: genome}.locate()
}

// needsTranscript reports whether a position counts from an exon or a stop codon, as 5+1 and *5 do.
func needsTranscript(at hgvs.Position) bool { return at.Offset != 0 || at.After }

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
	if p.hasTwoReadings(n) {
		return p.resolveBothReadings(n, genome)
	}
	return p.resolve(n, genome)
}

// hasTwoReadings reports whether a name substitutes one base of a CDS whose first codon is incomplete.
func (p *Prepared) hasTwoReadings(n hgvs.Name) bool {
	if p.StartPhase == 0 || n.Numbering != 'c' {
		return false
	}

	replacesOneBase := n.Type == hgvs.Substitution && n.Start == n.End
	inCDS := isCoding(n.Start) && n.Start.Base <= len(p.cds)
	return replacesOneBase && inCDS
}

// resolveBothReadings chooses the reading whose base is the one that the name states. The examples are of the CDS
// TG GCT TAA, whose first codon lacks one base. Its first base is c.2 for VEP 115, and c.1 in the plain reading.
func (p *Prepared) resolveBothReadings(n hgvs.Name, genome Bases) (Located, error) {
	plain, plainErr := p.resolve(n, genome)
	plainFits := plainErr == nil && n.Start.Base <= p.cdsLength()
	plainNumber := p.withMissingBases(n.Start).Base // VEP's number for the base of the plain reading

	n.Start.Base -= p.StartPhase
	n.End = n.Start
	namesMissingBase := n.Start.Base <= 0

	byVEP, err := p.resolve(n, genome)
	vepFits := err == nil && !namesMissingBase

	switch {
	// Most such names come from VEP, so its reading wins.
	//   c.3G>A is the G of TG, and gets a warning
	case vepFits && plainFits:
		byVEP.Ambiguity = fmt.Sprintf("The first codon of %s is incomplete, and the name fits whether or not the missing "+
			"bases are counted. They were counted, as Ensembl's VEP does. For the other base, write c.%d", p.ID, plainNumber)
		return byVEP, nil

	// The result will name this base by another number, so the warning gives that.
	//   c.4C>A is the C of GCT, and gets a warning
	case plainFits:
		plain.Ambiguity = fmt.Sprintf("The first codon of %s is incomplete, and the name fits only if the missing bases "+
			"are not counted. Ensembl's VEP counts them, so it was read as c.%d", p.ID, plainNumber)
		return plain, nil

	// By VEP's count, the number falls on a missing base. So the error is that of the plain count.
	//   c.1G>A is refused, because the first base is T
	case namesMissingBase:
		return plain, plainErr
	}

	// VEP's reading alone fits, or none does.
	//   c.5C>A is the C of GCT
	return byVEP, err
}

// resolve returns the variant of a name whose c. positions count from the first base of the CDS.
func (p *Prepared) resolve(n hgvs.Name, genome Bases) (Located, error) {
	//   acgtacgt, n.*1del is refused
	countsFromStop := n.Start.After || n.End.After
	if countsFromStop && p.CodingStart == 0 {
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

	// The stated bases may go on in the intron or in the next exon. A misfit is reported instead, as the likelier cause.
	//   ATG GCT [gtaagt...cag] TAA, c.6del2 is refused
	if misfit == "" && p.leavesExonWithoutEnd(t) {
		return Located{}, contradictionf("The name states %d bases but one position, and they cross the end of an exon. "+
			"Write the first and the last position", statedLength(n))
	}

	//   ATG GCT TAA at base 2 of its sequence, c.-2_1del is refused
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

// leavesExonWithoutEnd reports whether a name has one position but several bases, and these cross the end of an exon.
func (p *Prepared) leavesExonWithoutEnd(t target) bool {
	stated := statedLength(t.name)
	lacksEnd := t.name.Start == t.name.End && stated > 1
	return lacksEnd && p.onTranscript(t.first(stated)).count > 1
}

// otherNumbering says how a name was counted whose numbering is not the one for its place.
func (p *Prepared) otherNumbering(n hgvs.Name) string {
	coding := p.CodingStart > 0
	pastStop := func(at hgvs.Position) bool { return !at.After && at.Base > p.cdsLength() }

	switch {
	//   acgtacgt, c.2del is n.2del
	case !coding && n.Numbering == 'c':
		return fmt.Sprintf("%s is not coding, but the name has c. It was counted from the first base of the transcript",
			p.ID)
	case !coding:
		return ""

	//   cc ATG GCT TAA, n.4del is c.2del
	case n.Numbering == 'n':
		return fmt.Sprintf("%s is coding, but the name has n. It was counted from the first base of the transcript", p.ID)

	//   ATG GCT TAA gc, c.10del is c.*1del
	case pastStop(n.Start), pastStop(n.End):
		return fmt.Sprintf("The coding sequence of %s ends at c.%d. The name was counted on into the 3' UTR", p.ID,
			p.cdsLength())
	}
	return ""
}

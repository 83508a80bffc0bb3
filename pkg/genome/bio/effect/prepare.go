package effect

import (
	"errors"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio"
)

// Prepared is a transcript with precomputed data for predictions. It is safe for concurrent use. The Transcript must
// not be modified.
type Prepared struct {
	*Transcript
	Range // on the genome

	// exons are in genomic order on both strands.
	exons exonList
	// pieces are the exons, split where RNA edits insert or delete bases.
	pieces pieceList
	// stretch is the margin around an exon that counts as exonic. It is 0 unless the transcript has a frameshift intron
	// (see maxShortIntron).
	stretch      int
	exonsOverlap bool // some bases are read twice, as where a ribosome slips back
	regular      bool // the shortcuts in shortcut.go apply

	coding    Range  // on the genome; zero if non-coding
	frame     string // the CDS and the 3' UTR, padded with N if the first codon is incomplete
	cds       string // the part of frame before the UTR
	protein   string
	table     *bio.CodonTable
	nameID    string // versioned IDs for HGVS names
	proteinID string
	mature    []Range // genomic intervals of the mature miRNA
}

// exonList holds a transcript's exons in genomic order.
type exonList []exon

type exon struct {
	Range
	number int
	cdna   int // cDNA position of its 5' base, without RNA edits
}

// cdnaAt returns the cDNA position of one of the exon's bases. It ignores RNA edits.
func (e *exon) cdnaAt(place, strand int) int {
	if strand > 0 {
		return e.cdna + place - e.Start
	}
	return e.cdna + e.End - place
}

// maxShortIntron is the maximum length of a frameshift intron. Such a gap between two exons stands for bases that a
// ribosome skips, or for an error of the assembly.
const maxShortIntron = 13

// isSpliced reports whether the gap between two exons is a true intron, with splice sites.
func isSpliced(gap Range) bool { return gap.End-gap.Start+1 > maxShortIntron }

// Prepare validates a transcript and precomputes the data for predictions.
func Prepare(t *Transcript) (*Prepared, error) {
	p := &Prepared{Transcript: t, nameID: versioned(t.ID, t.Version), proteinID: versioned(t.ProteinID, t.ProteinVersion)}
	if err := p.prepare(); err != nil {
		return nil, fmt.Errorf("transcript %s: %w", t.ID, err)
	}
	return p, nil
}

func (p *Prepared) prepare() error {
	if p.Strand != 1 && p.Strand != -1 {
		return fmt.Errorf("its Strand is %d; give 1 or -1", p.Strand)
	}
	if len(p.Exons) == 0 {
		return errors.New("it has no exons")
	}
	if err := p.placeExons(); err != nil {
		return err
	}

	table, ok := bio.Codons(p.GeneticCode)
	if !ok {
		return fmt.Errorf("GeneticCode is %d, which is not an NCBI translation table", p.GeneticCode)
	}
	p.table = table

	for _, m := range p.MatureMiRNA {
		p.mature = p.appendOnGenome(p.mature, m)
	}
	p.regular = allowsShortcuts(p)

	if p.CodingStart == 0 && p.CodingEnd == 0 {
		return nil
	}
	return p.prepareCoding()
}

// prepareCoding splits the spliced sequence, and maps the CDS to the genome.
func (p *Prepared) prepareCoding() error {
	if p.CodingStart < 1 || p.CodingEnd < p.CodingStart || p.CodingEnd > len(p.Spliced) {
		return fmt.Errorf("the coding part %d to %d lies outside the spliced sequence of %d bases", p.CodingStart,
			p.CodingEnd, len(p.Spliced))
	}
	if need := p.pieces.length(); need > len(p.Spliced) {
		return fmt.Errorf("the spliced sequence has %d bases, and its exons %d", len(p.Spliced), need)
	}
	if p.StartPhase < 0 || p.StartPhase > 2 {
		return fmt.Errorf("StartPhase is %d; give 0, 1 or 2", p.StartPhase)
	}

	p.frame = strings.Repeat("N", p.StartPhase) + p.Spliced[p.CodingStart-1:]
	p.cds = p.frame[:p.StartPhase+p.CodingEnd-p.CodingStart+1]

	p.protein = p.Protein
	if p.protein == "" {
		p.protein = p.translated()
	}

	var buffer [32]Range
	parts := p.appendOnGenome(buffer[:0], Range{p.CodingStart, p.CodingEnd})
	if len(parts) == 0 {
		return errors.New("its CDS does not map to the genome")
	}

	p.coding = parts[0]
	for _, r := range parts {
		p.coding = Range{min(p.coding.Start, r.Start), max(p.coding.End, r.End)}
	}
	return nil
}

// translated translates the CDS and applies the protein edits.
func (p *Prepared) translated() string {
	aa := p.table.Translate([]byte(p.cds))
	if n := len(aa); n > 0 && aa[n-1] == '*' {
		aa = aa[:n-1]
	}
	for _, e := range p.ProteinEdits {
		if e.Start >= 1 && e.End >= e.Start-1 && e.End <= len(aa) {
			aa = append(aa[:e.Start-1:e.Start-1], append([]byte(e.Seq), aa[e.End:]...)...)
		}
	}
	return string(aa)
}

// placeExons fills exons and pieces.
func (p *Prepared) placeExons() error {
	t := p.Transcript
	n := len(t.Exons)
	p.exons = make([]exon, n)

	cdna := 1
	for i, e := range t.Exons {
		if e.Start < 1 || e.End < e.Start {
			return fmt.Errorf("exon %d lies from %d to %d", i+1, e.Start, e.End)
		}
		at := i
		if t.Strand < 0 {
			at = n - 1 - i
		}
		p.exons[at] = exon{e, i + 1, cdna}
		cdna += e.End - e.Start + 1
	}

	for i := 1; i < n; i++ {
		gap := p.exons[i].Start - p.exons[i-1].End - 1
		if p.exons[i].Start <= p.exons[i-1].Start {
			return errors.New("its exons are not in the order of transcription")
		}
		if gap >= 1 && gap <= maxShortIntron {
			p.stretch = maxShortIntron - 1
		}
		p.exonsOverlap = p.exonsOverlap || gap < 0
	}

	p.Range = Range{p.exons[0].Start, p.exons[n-1].End}
	p.placePieces()
	return nil
}

// search returns the index, in genomic order, of the first exon that ends at or after a position.
func (l exonList) search(place int) int {
	low, high := 0, len(l)
	for low < high {
		if mid := (low + high) / 2; l[mid].End < place {
			low = mid + 1
		} else {
			high = mid
		}
	}
	return low
}

// contain reports whether an interval lies in one exon.
func (l exonList) contain(r Range) bool {
	i := l.search(r.Start)
	return i < len(l) && r.Start >= l[i].Start && r.End <= l[i].End
}

// intron returns the intron before exon i in genomic order.
func (l exonList) intron(i int) Range { return Range{l[i-1].End + 1, l[i].Start - 1} }

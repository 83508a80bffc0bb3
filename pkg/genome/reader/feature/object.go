package feature

import (
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
)

// Gene is a row of the gene table with the joined fields of its summary.
type Gene struct {
	ID          int64
	StableID    string
	Version     *int64 // nil if unversioned
	At          assembly.Slice
	Biotype     string
	Source      string
	Logic       string // logic_name of the analysis
	Description *string
	Name        string // label of the display xref, or ""
	// Canonical is the versioned stable ID of the canonical transcript, or "" if that transcript is missing.
	Canonical   string
	canonicalID int64
}

// Transcript is a transcript with its exons in reading direction.
type Transcript struct {
	ID          int64
	StableID    string
	Version     *int64
	At          assembly.Slice
	Biotype     string
	Source      string
	Logic       string
	Description *string
	Name        string
	Gene        string // stable id of its gene
	Canonical   bool   // it is its gene's canonical transcript
	// Predicted transcripts have no gene, and are coding from end to end.
	Predicted bool

	Exons []*Exon
	// Translation is the canonical translation, or nil.
	Translation *Translation
	// Alternatives are the non-canonical translations.
	Alternatives []*Translation
	Attributes   []Attribute

	canonicalTranslation int64
}

// Attribute is a row of an attrib table.
type Attribute struct{ Code, Value string }

// Exon is a row of the exon table.
type Exon struct {
	ID       int64
	StableID string
	Version  *int64
	At       assembly.Slice
	Phase    int
}

// Translation is the coding range of a protein, from base Start of exon First to base End of exon Last.
type Translation struct {
	ID          int64
	StableID    string
	Version     *int64
	First, Last *Exon
	Start, End  int64
	Attributes  []Attribute
}

// GenomicStart and GenomicEnd return the translation's lowest and highest genomic position. Across the origin of a
// circular sequence, the start is greater than the end.
func (t *Translation) GenomicStart() int64 {
	start, _ := t.bounds()
	return start
}

func (t *Translation) GenomicEnd() int64 {
	_, end := t.bounds()
	return end
}

func (t *Translation) bounds() (start, end int64) {
	first, last := t.First.position(t.Start), t.Last.position(t.End)

	switch {
	case t.First.At.Strand != t.Last.At.Strand:
		ends := []int64{first, t.First.position(t.First.At.Length()), t.Last.position(1), last}
		return slices.Min(ends), slices.Max(ends)
	case t.First.At.Forward():
		return first, last
	}
	return last, first
}

// position returns the genomic position of the exon's n-th base.
func (e *Exon) position(n int64) int64 {
	base, inside := e.At.Sub(n, n)

	switch {
	case inside:
		return base.Start
	case e.At.Forward():
		return e.At.Start + n - 1
	}
	return e.At.End - n + 1
}

// Has reports whether an attribute with the code exists.
func Has(all []Attribute, code string) bool {
	return slices.ContainsFunc(all, func(a Attribute) bool { return a.Code == code })
}

// MANE returns the attribute that names the transcript's RefSeq match.
func (t *Transcript) MANE() (Attribute, bool) {
	for _, a := range t.Attributes {
		if strings.Contains(a.Code, "MANE") {
			return a, true
		}
	}
	return Attribute{}, false
}

// Introns returns the genomic intervals between the transcript's exons.
func (t *Transcript) Introns() []assembly.Slice {
	var out []assembly.Slice
	for i := 1; i < len(t.Exons); i++ {
		a, b := t.Exons[i-1].At, t.Exons[i].At
		descending := !a.Forward()
		if a.Strand != b.Strand {
			descending = a.Start > b.Start
		}
		if descending {
			a, b = b, a
		}

		intron := t.At
		intron.Start, intron.End = a.End+1, b.Start-1
		if intron.Wraps() && intron.Length() > t.At.Length() { // the exons overlap
			intron.End = a.End
		}
		out = append(out, intron)
	}
	return out
}

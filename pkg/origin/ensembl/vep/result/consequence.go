package result

import (
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Consequence is the effect of an allele on a transcript, a regulatory feature or a motif. If all three are nil, it is
// intergenic.
type Consequence struct {
	Allele *variant.Allele
	Terms  effect.Terms
	Picked bool

	// These are set only for a row that stands alone.
	InCanonical effect.Terms // those in the canonical transcript of the gene
	OtherGenes  []string     // as in HDAC10:stop_gained

	Transcript *annotation.Transcript
	Regulatory *annotation.Regulatory
	Motif      *annotation.Motif

	Moved        effect.Variant // the allele after any requested shift
	OnTranscript effect.Consequence
	OnMotif      effect.MotifConsequence
}

// TermSet holds the names, impact and encoding of a set of terms.
type TermSet struct {
	Terms  effect.Terms
	Names  []string
	Impact string
	JSON   []byte // see AppendTerms
}

// Intergenic reports whether the consequence has no feature.
func (c *Consequence) Intergenic() bool {
	return c.Transcript == nil && c.Regulatory == nil && c.Motif == nil
}

// Overlap records how much of a feature a structural allele covers.
func Overlap(a *variant.Allele, r effect.Range, to *Feature) {
	if !a.IsStructural() || a.Kind == effect.Breakpoint {
		return
	}
	length := min(a.End, r.End) - max(a.Start, r.Start) + 1
	if length > 0 {
		to.Overlap = length
		to.Percentage = NumberOf(rounded(100*float64(length)/float64(r.End-r.Start+1), 2))
	}
}

func rounded(f float64, digits int) float64 {
	f, _ = strconv.ParseFloat(strconv.FormatFloat(f, 'f', digits, 64), 64)
	return f
}

// spanningTerms are the terms of an allele that overlaps a CDS, although both its ends may lie outside.
var spanningTerms = effect.SetOf(effect.CodingSequence, effect.CodingTranscript, effect.StartLost, effect.StopLost,
	effect.TranscriptAblation, effect.TranscriptAmplification)

// InCDS reports whether the allele overlaps the CDS of the transcript.
func (c *Consequence) InCDS() bool {
	if c.Transcript == nil || c.Transcript.CodingStart == 0 {
		return false
	}
	return c.OnTranscript.CDS != effect.Range{} || c.Terms&spanningTerms != 0
}

// Grade ranks a TSL or APPRIS value such as tsl1 or principal1. Alternative isoforms rank after principal ones. Values
// without a number rank last.
func Grade(text string) int {
	i := strings.IndexAny(text, "0123456789")
	if i < 0 {
		return 100
	}
	digits := text[i:]
	if j := strings.IndexFunc(digits, func(r rune) bool { return r < '0' || r > '9' }); j >= 0 {
		digits = digits[:j]
	}
	n, err := strconv.Atoi(digits)
	if err != nil || n == 0 {
		return 100
	}
	if strings.HasPrefix(text, "a") {
		n += 10
	}
	return n
}

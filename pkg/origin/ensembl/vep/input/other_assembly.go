package input

import (
	"cmp"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file counts the evidence of variants for the score, and applies the verdict to them.

// genomePart is what gets a verdict of its own. hg19 and GRCh37 differ only in the mitochondrion, and GRCh37 and
// GRCh38 in all but it.
type genomePart int

const (
	chromosomes genomePart = iota
	mitochondrion
)

func partNamed(sequence string) genomePart {
	if assembly.IsMitochondrion(sequence) {
		return mitochondrion
	}
	return chromosomes
}

// partOfText is like partNamed for a line that begins with the name of its sequence.
func partOfText(text string) genomePart {
	rest := text
	if beginsWithChr(text) {
		rest = text[len("chr"):]
	}
	if rest == "" || rest[0]|' ' != 'm' {
		return chromosomes
	}

	end := strings.IndexAny(text, "\t :-_,;")
	return partNamed(text[:max(end, 0)])
}

func partOf(v *variant.Variant) genomePart {
	if v.On == nil {
		return partOfText(v.Input)
	}
	if len(v.On.Name) <= len("22") && v.On.Name[0] <= '9' { // the common case
		return chromosomes
	}
	return partNamed(v.On.Name)
}

// tally holds the evidence on a part of the genome.
type tally struct {
	alleles, anchors counts
	clues            clues
	claim            string // see [Claims.against]
}

func (t *tally) add(e variant.Evidence) {
	c := &t.alleles
	if e.Has(variant.OfAnchor) {
		c = &t.anchors
	}

	switch {
	case e.Has(variant.RefFits):
		c.fits++
	case e.Has(variant.RefFitsEither):
		c.either++
	case e.Has(variant.RefIsSwapped):
		c.swapped++
		t.clues.add(e)
	case e.Has(variant.RefIsForeign):
		c.neither++
		t.clues.add(e)
	}
}

func (t *tally) merge(other tally) {
	t.alleles, t.anchors = t.alleles.plus(other.alleles), t.anchors.plus(other.anchors)
	t.clues.merge(other.clues)
	t.claim = cmp.Or(t.claim, other.claim)
}

// finding judges all the evidence at once.
func (t *tally) finding() Finding {
	isContradicted := t.claim != ""
	return t.explain(levelOf(score(t.alleles.plus(t.anchors), isContradicted), score(t.alleles, isContradicted)))
}

// Verdict holds the finding for each part of the genome.
type Verdict [2]Finding

func verdictOf(parts *[2]tally) Verdict {
	return Verdict{parts[chromosomes].finding(), parts[mitochondrion].finding()}
}

func (v *Verdict) hasDoubt() bool { return v[chromosomes].IsDoubt() || v[mitochondrion].IsDoubt() }

// Claims holds what an input says about its assembly, if that contradicts the genome.
type Claims struct {
	Header *StatedAssembly // may be nil
	Title  string          // see [ensembl.Line.Doubt]
}

// against returns the sentence by which a part is of another assembly, or "".
func (c Claims) against(part genomePart) string {
	if part == mitochondrion {
		return c.Header.againstMitochondrion()
	}
	return cmp.Or(c.Title, c.Header.againstChromosomes())
}

// ApplyVerdict warns or rejects those of some variants whose position is in doubt. header may be nil.
func (r *Reader) ApplyVerdict(all []*variant.Variant, verdict *Verdict, header *StatedAssembly) {
	if !verdict.hasDoubt() && header == nil {
		return
	}

	for _, v := range all {
		if !dependsOnAssembly(v) {
			continue
		}

		part := partOf(v)
		switch f := verdict[part]; {
		case f.level == refused:
			v.Reject(variant.OtherAssembly, f.sentence(r.Data, part), f.advice(r.Data, part))

		// Beside an error, the code means that the input is refused. So a variant with an error of its own gets none.
		case f.level == warned && v.WhyNotAnnotated() == "":
			v.Warn(variant.OtherAssembly, "%s", f.warning(r.Data, part))

		case f.level == undecided:
			header.warnOfLength(v)
		}
	}
}

// dependsOnAssembly tells a position on the genome from an ID, and from a name on a transcript.
func dependsOnAssembly(v *variant.Variant) bool {
	switch {
	case v.Evidence != variant.NoEvidence:
		return true
	case v.Refusal != "" || v.Stored:
		return hasPosition(v.Input)
	}
	return true
}

// JudgeBatch gives the variants of a batch one verdict.
func (r *Reader) JudgeBatch(all []*variant.Variant) {
	if r.Options.OwnAssembly {
		return
	}

	var parts [2]tally
	for _, v := range all {
		parts[partOf(v)].add(v.Evidence)
	}
	r.ApplyVerdict(all, new(verdictOf(&parts)), nil)
}

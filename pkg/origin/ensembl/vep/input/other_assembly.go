package input

import (
	"cmp"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// On another assembly, three of four reference alleles differ from the genome. The fourth matches by chance, so the
// verdict concerns every variant with a position, and not only those that differ.

const (
	// minMismatches is the smallest number of wrong reference alleles that shows another assembly.
	minMismatches = 3
	// minConfirming is the smallest number of alleles that overrules a header.
	minConfirming = 20
)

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

// tally counts reference alleles.
type tally struct {
	checked    int
	mismatches int
	foreign    int // the mismatches at which the genome has no allele of the variant
	lucky      int // the alleles that fit, but had two chances to
}

func (t *tally) add(e variant.Evidence) {
	switch e {
	case variant.RefFitsEither:
		t.lucky++
	case variant.RefIsSwapped:
		t.mismatches++
	case variant.RefIsForeign, variant.AnchorDiffers:
		t.mismatches++
		t.foreign++
	}
	t.checked++
}

func (t *tally) merge(other tally) {
	t.checked += other.checked
	t.mismatches += other.mismatches
	t.foreign += other.foreign
	t.lucky += other.lucky
}

// misfit returns the evidence of a reference allele in whose place the genome has found.
func misfit(found, alt string) variant.Evidence {
	switch {
	case found == "" || !variant.IsACGT(found): // an N of the genome contradicts nothing
		return variant.NoEvidence
	case found == alt:
		return variant.RefIsSwapped
	}
	return variant.RefIsForeign
}

// finding is what the reference alleles say about the assembly of a part.
type finding int

const (
	undecided  finding = iota
	mostlyFits         // a length in the header that proves nothing needs no warning
	confirmed          // whatever the header says
	ofOtherAssembly
)

func (t tally) finding() finding {
	switch {
	case t.showsOtherAssembly():
		return ofOtherAssembly
	case t.checked >= minConfirming && 10*t.foreign <= t.checked:
		return confirmed
	case 3*t.foreign < t.checked: // on another assembly, the genome has no allele of half the variants
		return mostlyFits
	}
	return undecided
}

// showsOtherAssembly reports whether most reference alleles are wrong.
func (t tally) showsOtherAssembly() bool {
	// PLINK and tables of associations swap alleles on the right assembly too. On another, chance makes only one
	// mismatch in three look swapped.
	if t.mismatches < minMismatches || 3*t.foreign < t.mismatches {
		return false
	}

	// With two chances, almost half of another assembly's alleles fit. So such a fit counts half.
	fitting := t.checked - t.mismatches
	return 2*t.mismatches > 2*fitting-t.lucky
}

// tallies holds the evidence on a part of the genome.
type tallies struct {
	alleles tally
	anchors tally // the bases before structural variants
	outside int   // structural variants that begin beyond the end of their sequence
}

func (t *tallies) add(e variant.Evidence) {
	switch {
	case e.IsOfAllele():
		t.alleles.add(e)
	case e == variant.AnchorFits, e == variant.AnchorDiffers:
		t.anchors.add(e)
	case e == variant.AnchorIsOutside:
		t.outside++
	}
}

func (t *tallies) merge(other tallies) {
	t.alleles.merge(other.alleles)
	t.anchors.merge(other.anchors)
	t.outside += other.outside
}

// finding lets anchors speak for the genome. Callers also write wrong ones on the right assembly, so these count
// against it only beside wrong alleles or positions.
func (t tallies) finding() finding {
	all := t.alleles
	all.merge(t.anchors)
	byAlleles, byAll := t.alleles.finding(), all.finding()

	switch {
	case byAlleles == ofOtherAssembly:
		return byAll
	case byAll == ofOtherAssembly && (t.outside == 0 || byAlleles == confirmed):
		return byAlleles
	}
	return max(byAlleles, byAll)
}

// Verdict holds the finding for each part of the genome.
type Verdict [2]finding

func verdictOf(parts [2]tallies) Verdict {
	return Verdict{parts[chromosomes].finding(), parts[mitochondrion].finding()}
}

func (v Verdict) findsOther() bool {
	return v[chromosomes] == ofOtherAssembly || v[mitochondrion] == ofOtherAssembly
}

// allelesDoubt returns the sentence for a part of which most reference alleles are wrong.
func allelesDoubt(data *source.Data, part genomePart) string {
	switch {
	case data.Lift != nil:
		return fmt.Sprintf("Most reference alleles of this input differ from %s after the lift, so it is probably not of %s",
			data.Version, data.Lift.Name)
	case part == mitochondrion:
		return fmt.Sprintf("Most mitochondrial reference alleles of this input differ from %s, so they are probably of "+
			"another sequence, such as hg19's chrM", data.Version)
	}
	return fmt.Sprintf("Most reference alleles of this input differ from %s, so it is probably of another assembly",
		data.Version)
}

func assemblyRemedy(data *source.Data, part genomePart) string {
	if data.Lift != nil {
		return "Correct or remove " + AssemblyParam
	}

	override := fmt.Sprintf("To annotate the variants that fit all the same, write %s=%s", AssemblyParam, data.Version)
	if part == mitochondrion {
		return "Convert their positions. " + override
	}
	return "To lift it over, name its assembly with " + AssemblyParam + ". " + override
}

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

// ContradictGenome reports whether the claims would reject any variant.
func (c Claims) ContradictGenome() bool {
	return c.against(chromosomes) != "" || c.against(mitochondrion) != ""
}

// ApplyVerdict rejects those of some variants whose position is of another assembly.
func (r *Reader) ApplyVerdict(all []*variant.Variant, verdict Verdict, claims Claims) {
	if !verdict.findsOther() && claims == (Claims{}) {
		return
	}

	for _, v := range all {
		if !dependsOnAssembly(v) {
			continue
		}

		part := partOf(v)
		cause := claims.against(part)
		switch {
		case verdict[part] == confirmed:
			continue
		case verdict[part] == ofOtherAssembly:
			cause = cmp.Or(cause, allelesDoubt(r.Data, part))
		case cause == "" && verdict[part] == undecided:
			claims.Header.warnOfLength(v)
		}

		if cause != "" {
			v.Reject(variant.OtherAssembly, cause, assemblyRemedy(r.Data, part))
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

// JudgeBatch rejects the variants of a batch if most of their reference alleles are wrong.
func (r *Reader) JudgeBatch(all []*variant.Variant) {
	if r.Options.OwnAssembly {
		return
	}

	var parts [2]tallies
	for _, v := range all {
		parts[partOf(v)].add(v.Evidence)
	}
	r.ApplyVerdict(all, verdictOf(parts), Claims{})
}

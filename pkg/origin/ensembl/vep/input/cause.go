package input

import (
	"cmp"
	"fmt"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file tells the user why reference alleles differ, and what to do. It has no part in the verdict.

// cause is a fault of an input on the right assembly.
type cause struct {
	name   string           // in a [Report]
	clue   variant.Evidence // which each of its misfits has
	clause string           // with a place for "probably"
	remedy string
}

const swappedCause = "swapped"

// causes lists the faults. The first wins if several explain as many misfits.
var causes = [...]cause{
	{swappedCause, variant.RefIsSwapped, "its alleles are %s swapped", swapRemedy},
	{"counting", variant.FitsOtherCounting, "its names with colons %s count otherwise than they were read",
		"Begin it with ##counts-from=0 if they are SPDI, or with ##counts-from=1 if they count as VCF does"},
	{"from_zero", variant.FitsOneLater, "its positions %s count from 0", "Add 1 to each position"},
	{"strand", variant.FitsOtherStrand, "it %s mixes both strands", "Write all alleles as those of the forward strand"},
}

// convincingMisfits is the number of misfits that another assembly would hardly give the same clue.
const convincingMisfits = 5

// misfit returns the evidence of a reference allele in whose place the genome has found.
func misfit(found, ref, alt string) variant.Evidence {
	if !variant.IsACGT(found) { // an N of the genome contradicts nothing
		return variant.NoEvidence
	}

	e := variant.RefIsForeign
	if found == alt {
		e = variant.RefIsSwapped
	}
	if variant.Forward(found, -1) == ref {
		e |= variant.FitsOtherStrand
	}
	return e
}

// misfitAt is like misfit for alleles of the forward strand at a position.
func misfitAt(genome effect.Bases, start int, ref, alt string) variant.Evidence {
	e := misfit(basesAt(genome, start, len(ref)), ref, alt)
	if e != variant.NoEvidence && basesAt(genome, start+1, len(ref)) == ref {
		e |= variant.FitsOneLater
	}
	return e
}

func basesAt(genome effect.Bases, start, length int) string {
	bases := make([]byte, length)
	for i := range bases {
		bases[i] = genome.Base(start + i)
	}
	return string(bases)
}

// clues counts the misfits that each cause would explain.
type clues struct {
	misfits   int
	explained [len(causes)]int
}

func (c *clues) add(e variant.Evidence) {
	c.misfits++
	for i := range causes {
		if e.Has(causes[i].clue) {
			c.explained[i]++
		}
	}
}

func (c *clues) merge(other clues) {
	c.misfits += other.misfits
	for i, n := range other.explained {
		c.explained[i] += n
	}
}

// likeliest returns the cause that explains nine in ten misfits, or nil.
func (c *clues) likeliest() *cause {
	best := 0
	for i, n := range c.explained {
		if n > c.explained[best] {
			best = i
		}
	}

	if c.misfits == 0 || 10*c.explained[best] < 9*c.misfits {
		return nil
	}
	return &causes[best]
}

// Finding is the verdict on a part of the genome, with its reason.
type Finding struct {
	level level
	claim string // see [Claims.against]
	cause *cause // nil if only another assembly explains the misfits

	isOwnAssembly bool // the cause rules another assembly out
}

// explain adds the reason to a level.
func (t *tally) explain(l level) Finding {
	f := Finding{level: l}
	if !f.IsDoubt() {
		return f
	}
	if t.claim != "" {
		f.claim = t.claim
		return f
	}

	f.cause = t.clues.likeliest()
	if f.cause == nil {
		return f
	}

	// If A/G fits in neither order, the genome has T or C on any assembly.
	isAlwaysSo := f.cause.clue == variant.FitsOtherStrand && t.alleles.either > 0
	f.isOwnAssembly = t.clues.misfits >= convincingMisfits && !isAlwaysSo
	return f
}

// IsDoubt reports whether the finding warns or refuses.
func (f Finding) IsDoubt() bool { return f.level >= warned }

// Refuses reports whether the consequences or values are withheld.
func (f Finding) Refuses() bool { return f.level == refused }

// MayBeOtherAssembly reports whether a lift may be the remedy.
func (f Finding) MayBeOtherAssembly() bool { return !f.isOwnAssembly }

// Remedy returns the remedy of a cause on the right assembly, or "".
func (f Finding) Remedy() string {
	if f.cause == nil {
		return ""
	}
	return f.cause.remedy
}

// sentence tells what was found in a part of an input, and names the likely cause.
func (f Finding) sentence(data *source.Data, part genomePart) string {
	if f.claim != "" {
		return f.claim
	}

	amount := "Some"
	if f.Refuses() {
		amount = "Too many"
	}

	alleles, genome := "reference alleles", data.Version
	other := "it is %s of another assembly"
	switch {
	case part == mitochondrion:
		alleles, other = "mitochondrial reference alleles", "they are %s of another sequence, such as hg19's chrM"
	case data.Lift != nil:
		genome, other = genome+" after the lift", "it is %s of another assembly than the one that you named"
	}
	return fmt.Sprintf("%s %s of this input differ from %s, so %s", amount, alleles, genome, f.conclusion(other))
}

// warning returns the text for a variant that keeps its consequences.
func (f Finding) warning(data *source.Data, part genomePart) string {
	return f.sentence(data, part) + ". " + f.advice(data, part)
}

// conclusion names the likely cause. other is the clause for another assembly.
func (f Finding) conclusion(other string) string {
	certainty := "perhaps"
	if f.Refuses() {
		certainty = "probably"
	}

	switch {
	case f.cause == nil:
		return fmt.Sprintf(other, certainty)
	case f.isOwnAssembly:
		return fmt.Sprintf(f.cause.clause, certainty)
	}
	return fmt.Sprintf(f.cause.clause, "perhaps") + ", unless " + strings.Replace(other, " %s", "", 1)
}

// advice returns the remedy of each cause that the sentence names, and the way to overrule the verdict.
func (f Finding) advice(data *source.Data, part genomePart) string {
	remedies := ""
	if f.cause != nil {
		remedies = f.cause.remedy + ". "
	}

	// The parameter has one value, so it cannot overrule the verdict on a lift.
	if data.Lift != nil && f.isOwnAssembly {
		return remedies + "Otherwise correct or remove " + AssemblyParam
	}
	if data.Lift != nil {
		return remedies + "Correct or remove " + AssemblyParam
	}

	switch {
	case f.isOwnAssembly:
	case part == mitochondrion:
		remedies += "Convert the positions of another sequence. "
	default:
		remedies += "To lift it over, name its assembly with " + AssemblyParam + ". "
	}

	purpose := "To end this warning"
	if f.Refuses() {
		purpose = "To annotate the variants that fit all the same"
	}
	return fmt.Sprintf("%s%s, write %s=%s", remedies, purpose, AssemblyParam, data.Version)
}

// tableSentence is like sentence for the sampled rows of a table of scores, and adds the remedy.
func (f Finding) tableSentence(t *tally) string {
	const lift = "Use a table of this assembly, or lift it over. " + AssemblyParam + " lifts only variants"

	differ := fmt.Sprintf("The reference allele differs in %d of %d compared rows, so %s", t.clues.misfits,
		t.alleles.total(), f.conclusion("it is %s of another assembly"))
	sentence := cmp.Or(f.claim, differ)

	switch {
	case f.cause == nil:
	case f.cause.clue == variant.RefIsSwapped: // the parameter either_order concerns only variants
		sentence += ". Check which of its columns are ref and alt. If its values hold in either order, add " +
			"match: either_order to its settings"
	default:
		sentence += ". " + f.cause.remedy
	}

	if f.isOwnAssembly {
		return sentence + ". " + AssemblyParam + " changes no table"
	}
	return sentence + ". " + lift
}

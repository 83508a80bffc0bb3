package input

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/vep/internal/source"
	"mirrornet/pkg/ensembl/vep/internal/variant"
	"mirrornet/pkg/genomedb/annotation/database"
)

// On another assembly, three of four reference alleles differ from the genome. The fourth matches by chance, so the
// verdict is given to every variant and not only to those that differ.

// minMismatches is the smallest number of wrong reference alleles that suggests another assembly.
const minMismatches = 3

// tally counts reference alleles.
type tally struct {
	checked    int
	mismatches int
	foreign    int // the mismatches at which the genome has no allele of the variant
	lucky      int // the alleles that fit, but had two positions to fit at
}

// evidence is what the reference allele of one input says about the assembly.
type evidence int

const (
	noEvidence evidence = iota
	refFits
	refFitsEither // NAME:POSITION:REF:ALT fits if it counts from 0 or from 1
	refIsSwapped  // the genome has the alternative allele
	refIsForeign  // the genome has no allele of the variant
)

func evidenceOf(v *variant.Variant) evidence {
	switch {
	case !v.RefChecked:
		return noEvidence
	case v.ContradictsGenome():
		return misfit(v.Swapped)
	case v.TwoReadings:
		return refFitsEither
	}
	return refFits
}

func misfit(isSwapped bool) evidence {
	if isSwapped {
		return refIsSwapped
	}
	return refIsForeign
}

func tallyOf(all []evidence) (t tally) {
	for _, e := range all {
		switch e {
		case noEvidence:
			continue
		case refFitsEither:
			t.lucky++
		case refIsSwapped:
			t.mismatches++
		case refIsForeign:
			t.mismatches++
			t.foreign++
		}
		t.checked++
	}
	return t
}

// otherAssembly reports whether most reference alleles are wrong. PLINK and tables of associations swap alleles on the
// right assembly too. On another, chance makes only one mismatch in three look swapped.
func (t tally) otherAssembly() bool {
	if t.mismatches < minMismatches || 3*t.foreign < t.mismatches {
		return false
	}

	// With two positions to fit at, almost half of another assembly's alleles fit. So such a fit counts half.
	fitting := t.checked - t.mismatches
	return 2*t.mismatches > 2*fitting-t.lucky
}

// fits reports whether the genome mostly has an allele of the variants. On another assembly, it has none for half.
func (t tally) fits() bool { return 3*t.foreign < t.checked }

// AllelesDoubt returns the sentence for an input of which most reference alleles are wrong.
func AllelesDoubt(data *source.Data) string {
	if data.Lift != nil {
		return fmt.Sprintf("Most reference alleles of this input differ from %s after the lift, so it is probably not of %s",
			data.Version, data.Lift.Name)
	}
	return fmt.Sprintf("Most reference alleles of this input differ from %s, so it is probably of another assembly",
		data.Version)
}

// WarnOfAssembly tells a variant that most reference alleles of its input are wrong.
func (r *Reader) WarnOfAssembly(v *variant.Variant) {
	if v.Lifted != 0 || v.RefChecked {
		v.Warn(variant.OtherAssembly, "%s", AllelesDoubt(r.Data))
	}
}

// CheckAssembly warns all variants of a batch if most of their reference alleles are wrong.
func (r *Reader) CheckAssembly(all []*variant.Variant) {
	found := slices.Clone(r.misfits)
	for _, v := range all {
		found = append(found, evidenceOf(v))
	}

	if tallyOf(found).otherAssembly() {
		for _, v := range all {
			r.WarnOfAssembly(v)
		}
	}
}

// FailsOnWrongRef reports whether a line is in a form that gets an error, and no result, for a wrong reference allele.
func FailsOnWrongRef(text string) bool {
	if PlainSeparator(text) != 0 {
		return false
	}
	return isGenomicName(text) || strings.Count(text, ":") == 3
}

// noteMisfit counts a name that is refused because the genome has other bases than its reference allele.
func (r *Reader) noteMisfit(found, alt string) {
	// An N of the genome contradicts nothing.
	if found != "" && variant.IsACGT(found) {
		r.misfits = append(r.misfits, misfit(found == alt))
	}
}

const (
	// A stream's first sampleAll lines are sampled, and then one line in sampleEvery.
	sampleAll   = 50
	sampleEvery = 100

	recentSamples = 64
)

// AssemblyChecker samples a stream in input order. The verdict on a line depends on the recent samples up to that
// line, and not on how the lines are grouped.
type AssemblyChecker struct {
	sampler *Reader
	list    string // the endpoint's list field
	recent  []evidence

	mu      sync.Mutex
	changes assemblyVerdicts
}

// NewAssemblyChecker returns a checker that reads lines as the workers of a request do.
func NewAssemblyChecker(own source.Data, filter source.Filter, options Options, list string) *AssemblyChecker {
	own.Recent, options.Strict = &source.RecentReads{}, false

	// On the workers' source, the samples would read all bases ahead, and so on only one core.
	databases, ok := own.Source.(*database.Source)
	if ok {
		own.Source = databases.Only(database.Details{})
	}
	sampler := &Reader{Data: &own, Filter: filter, Options: options, Genome: new(source.Window)}
	return &AssemblyChecker{sampler: sampler, list: list}
}

// Inspect samples a group of lines. It implements [ensembl.Lines.Inspect].
func (checker *AssemblyChecker) Inspect(ctx context.Context, lines []ensembl.Line) error {
	for _, line := range lines {
		if line.Number > sampleAll && line.Number%sampleEvery != 0 {
			continue
		}

		found, err := checker.read(ctx, line)
		reportedLater := errors.As(err, new(*ensembl.Error))
		if err != nil && !reportedLater {
			return err
		}
		if found != noEvidence {
			checker.add(line, found)
		}
	}
	return nil
}

// read returns the evidence of a line's first variant. A line with an error may have some too.
func (checker *AssemblyChecker) read(ctx context.Context, line ensembl.Line) (evidence, error) {
	r := checker.sampler
	text, err := r.OrderedElement(ctx, line, checker.list)
	if errors.Is(err, errNeitherFits) {
		return refIsForeign, nil
	}

	// Other lines would need a costly search.
	if err != nil || !hasPosition(text) {
		return noEvidence, err
	}

	r.Reset()
	if err := r.Read(ctx, text, UsualFormat(checker.list), IDLookup{}); err != nil {
		return noEvidence, err
	}
	if len(r.misfits) > 0 {
		return r.misfits[0], nil
	}

	if err := r.Validate(ctx); err != nil || len(r.All) == 0 {
		return noEvidence, err
	}
	return evidenceOf(r.All[0]), nil
}

func (checker *AssemblyChecker) add(line ensembl.Line, found evidence) {
	if len(checker.recent) == recentSamples {
		checker.recent = slices.Delete(checker.recent, 0, 1)
	}
	checker.recent = append(checker.recent, found)

	t := tallyOf(checker.recent)
	now := undecided
	switch {
	case line.Unordered && !t.fits() && t.foreign >= minMismatches:
		now = LacksAlleles
	case t.otherAssembly():
		now = OfOtherAssembly
	case t.fits():
		now = ofThisAssembly
	}

	checker.mu.Lock()
	defer checker.mu.Unlock()
	if now != checker.changes.At(line.Number) {
		checker.changes = append(checker.changes, verdictChange{line.Number, now})
	}
}

// Verdict is what the reference alleles say about the assembly of an input.
type Verdict int

const (
	undecided Verdict = iota
	ofThisAssembly
	OfOtherAssembly
	LacksAlleles // like OfOtherAssembly, for unordered alleles
)

// assemblyVerdicts lists the lines at which the verdict changes.
type assemblyVerdicts []verdictChange

type verdictChange struct {
	line int
	to   Verdict
}

// Verdicts returns the verdicts on all inspected lines. The checker may be nil.
func (checker *AssemblyChecker) Verdicts() assemblyVerdicts {
	if checker == nil {
		return nil
	}

	checker.mu.Lock()
	defer checker.mu.Unlock()
	return checker.changes
}

// At returns the verdict on a line.
func (changes assemblyVerdicts) At(line int) Verdict {
	before, _ := slices.BinarySearchFunc(changes, line+1, func(c verdictChange, line int) int { return c.line - line })
	if before == 0 {
		return undecided
	}
	return changes[before-1].to
}

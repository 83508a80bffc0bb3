package input

import (
	"context"
	"errors"
	"math/bits"
	"regexp"
	"slices"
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
}

// otherAssembly reports whether most reference alleles are wrong. PLINK and tables of associations swap alleles on the
// right assembly too. On another, chance makes only one mismatch in three look swapped.
func (t tally) otherAssembly() bool {
	return t.mismatches >= minMismatches && 2*t.mismatches > t.checked && 3*t.foreign >= t.mismatches
}

// fits reports whether the genome mostly has an allele of the variants. On another assembly, it has none for half.
func (t tally) fits() bool { return 3*t.foreign < t.checked }

// WarnOfAssembly tells a variant that most reference alleles of its input are wrong.
func (r *Reader) WarnOfAssembly(v *variant.Variant) {
	switch {
	case v.Lifted != 0:
		v.Warn(variant.OtherAssembly,
			"Most reference alleles of this input differ from %s after the lift, so it is probably not of %s",
			r.Data.Version, r.Data.Lift.Name)
	case v.RefChecked:
		v.Warn(variant.OtherAssembly,
			"Most reference alleles of this input differ from %s, so it is probably of another assembly",
			r.Data.Version)
	}
}

// CheckAssembly warns all variants of a batch if most of their reference alleles are wrong.
func (r *Reader) CheckAssembly(all []*variant.Variant) {
	var t tally
	for _, v := range all {
		if v.RefChecked {
			t.checked++
		}
		if v.ContradictsGenome() {
			t.mismatches++
		}
		if v.ContradictsGenome() && !v.Swapped {
			t.foreign++
		}
	}

	if t.otherAssembly() {
		for _, v := range all {
			r.WarnOfAssembly(v)
		}
	}
}

const (
	// A stream's first sampleAll lines are sampled, and then one line in sampleEvery.
	sampleAll   = 50
	sampleEvery = 100
)

// AssemblyChecker samples a stream in input order. The verdict on a line depends on the last 64 samples up to that
// line, and not on how the lines are grouped.
type AssemblyChecker struct {
	sampler             *Reader
	mismatches, foreign uint64 // a bit for each recent sample
	samples             int

	mu      sync.Mutex
	changes assemblyVerdicts
}

// NewAssemblyChecker returns a checker that reads lines as the workers of a request do.
func NewAssemblyChecker(own source.Data, filter source.Filter, options Options) *AssemblyChecker {
	own.Recent, options.Strict = &source.RecentReads{}, false

	// On the workers' source, the samples would read all bases ahead, and so on only one core.
	databases, ok := own.Source.(*database.Source)
	if ok {
		own.Source = databases.Only(database.Details{})
	}
	return &AssemblyChecker{sampler: &Reader{Data: &own, Filter: filter, Options: options, Genome: new(source.Window)}}
}

// startsWithPosition matches a sequence name and a position. Other lines would need a costly search.
var startsWithPosition = regexp.MustCompile(`^\W*\w[\w.]*[\s:_,;"-]+\d`)

// Inspect samples a group of lines. It implements [ensembl.Lines.Inspect].
func (checker *AssemblyChecker) Inspect(ctx context.Context, lines []ensembl.Line) error {
	for _, line := range lines {
		if line.Number > sampleAll && line.Number%sampleEvery != 0 {
			continue
		}

		v, err := checker.read(ctx, line)
		reportedLater := errors.As(err, new(*ensembl.Error))
		if err != nil && !reportedLater {
			return err
		}
		if errors.Is(err, errNeitherFits) {
			checker.add(line, true, true)
		} else if v != nil && v.RefChecked {
			checker.add(line, v.ContradictsGenome(), v.ContradictsGenome() && !v.Swapped)
		}
	}
	return nil
}

// read returns the first variant of a line, or nil.
func (checker *AssemblyChecker) read(ctx context.Context, line ensembl.Line) (*variant.Variant, error) {
	text, err := checker.sampler.OrderedElement(ctx, line, "variants")
	if err != nil || !startsWithPosition.MatchString(text) {
		return nil, err
	}

	r := checker.sampler
	r.Reset()
	if err := r.Read(ctx, text, UsualFormat("variants"), IDLookup{}); err != nil {
		return nil, err
	}
	if err := r.Validate(ctx); err != nil || len(r.All) == 0 {
		return nil, err
	}
	return r.All[0], nil
}

func (checker *AssemblyChecker) add(line ensembl.Line, isMismatch, isForeign bool) {
	checker.samples++
	checker.mismatches <<= 1
	checker.foreign <<= 1
	if isMismatch {
		checker.mismatches |= 1
	}
	if isForeign {
		checker.foreign |= 1
	}

	t := tally{min(checker.samples, 64), bits.OnesCount64(checker.mismatches), bits.OnesCount64(checker.foreign)}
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

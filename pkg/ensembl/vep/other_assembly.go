package vep

import (
	"context"
	"errors"
	"math/bits"
	"regexp"
	"slices"
	"sync"

	"mirrornet/pkg/ensembl"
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

func (q *request) warnOfAssembly(v *variant) {
	if v.refChecked {
		v.warn(otherAssembly, "Most reference alleles of this input differ from %s, so it is probably of another assembly",
			q.version)
	}
}

// checkAssembly warns all variants of a batch if most of their reference alleles are wrong.
func (q *request) checkAssembly(all []*variant) {
	var t tally
	for _, v := range all {
		if v.refChecked {
			t.checked++
		}
		if v.contradictsGenome() {
			t.mismatches++
		}
		if v.contradictsGenome() && !v.swapped {
			t.foreign++
		}
	}

	if t.otherAssembly() {
		for _, v := range all {
			q.warnOfAssembly(v)
		}
	}
}

func (v *variant) contradictsGenome() bool { return v.refChecked && v.warnings.has(refMismatch) }

const (
	// A stream's first sampleAll lines are sampled, and then one line in sampleEvery.
	sampleAll   = 50
	sampleEvery = 100
)

// assemblyChecker samples a stream in input order. The verdict on a line depends on the last 64 samples up to that
// line, and not on how the lines are grouped.
type assemblyChecker struct {
	sampler             *reader
	mismatches, foreign uint64 // a bit for each recent sample
	samples             int

	mu      sync.Mutex
	changes assemblyVerdicts
}

func newAssemblyChecker(q *request) *assemblyChecker {
	own := *q
	own.recent, own.strict = &recentReads{}, false

	// On the workers' source, the samples would read all bases ahead, and so on only one core.
	databases, ok := q.source.(*database.Source)
	if ok {
		own.source = databases.Only(database.Details{})
	}
	return &assemblyChecker{sampler: newReader(&own)}
}

// startsWithPosition matches a sequence name and a position. Other lines would need a costly search.
var startsWithPosition = regexp.MustCompile(`^\W*\w[\w.]*[\s:_,;"-]+\d`)

// inspect samples a group of lines. It implements [ensembl.Lines.Inspect].
func (j *assemblyChecker) inspect(ctx context.Context, lines []ensembl.Line) error {
	for _, line := range lines {
		if line.Number > sampleAll && line.Number%sampleEvery != 0 {
			continue
		}

		v, err := j.read(ctx, line)
		reportedLater := errors.As(err, new(*ensembl.Error))
		if err != nil && !reportedLater {
			return err
		}
		if v != nil && v.refChecked {
			j.add(line.Number, v)
		}
	}
	return nil
}

// read returns the first variant of a line, or nil.
func (j *assemblyChecker) read(ctx context.Context, line ensembl.Line) (*variant, error) {
	text, err := element(line, "variants")
	if err != nil || !startsWithPosition.MatchString(text) {
		return nil, err
	}

	r := j.sampler
	r.reset()
	if err := r.read(ctx, text, usualFormat("variants"), idLookup{}); err != nil {
		return nil, err
	}
	if err := r.validate(ctx); err != nil || len(r.all) == 0 {
		return nil, err
	}
	return r.all[0], nil
}

func (j *assemblyChecker) add(line int, v *variant) {
	j.samples++
	j.mismatches <<= 1
	j.foreign <<= 1
	if v.contradictsGenome() {
		j.mismatches |= 1
	}
	if v.contradictsGenome() && !v.swapped {
		j.foreign |= 1
	}

	t := tally{min(j.samples, 64), bits.OnesCount64(j.mismatches), bits.OnesCount64(j.foreign)}
	now := undecided
	switch {
	case t.otherAssembly():
		now = ofOtherAssembly
	case t.fits():
		now = ofThisAssembly
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	if now != j.changes.at(line) {
		j.changes = append(j.changes, verdictChange{line, now})
	}
}

// verdict is what the reference alleles say about the assembly of an input.
type verdict int

const (
	undecided verdict = iota
	ofThisAssembly
	ofOtherAssembly
)

// assemblyVerdicts lists the lines at which the verdict changes.
type assemblyVerdicts []verdictChange

type verdictChange struct {
	line int
	to   verdict
}

// verdicts returns the verdicts on all inspected lines. j may be nil.
func (j *assemblyChecker) verdicts() assemblyVerdicts {
	if j == nil {
		return nil
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	return j.changes
}

// at returns the verdict on a line.
func (changes assemblyVerdicts) at(line int) verdict {
	before, _ := slices.BinarySearchFunc(changes, line+1, func(c verdictChange, line int) int { return c.line - line })
	if before == 0 {
		return undecided
	}
	return changes[before-1].to
}

package input

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/util/textfile"
)

const (
	// A stream's first FirstLines lines are sampled, and then one in sampleEvery and all of the mitochondrion.
	FirstLines  = 50
	sampleEvery = 100

	// WholeList is the most lines that are judged as one list.
	WholeList = 2000

	recentSamples = 64
)

// The page Annotate sends a long list in parts. With these header lines, it asks for one verdict on all lines of a
// request, or for none.
const (
	judgeWholeLine = "##assembly-verdict=whole"
	judgeNotLine   = "##assembly-verdict=none"
)

// AssemblyChecker samples a stream in input order. The verdict on a line depends on the recent samples up to that
// line, and not on how the lines are grouped. The first lines can be judged together.
type AssemblyChecker struct {
	sampler *Reader
	list    string // the endpoint's list field

	together  int // see JudgeTogether
	surveyed  int // lines
	kept      int // their bytes
	inspected int // lines
	recent    [2][]variant.Evidence
	isSettled bool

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
	return &AssemblyChecker{sampler: sampler, list: list, isSettled: options.OwnAssembly}
}

// JudgeTogether gives at least so many first lines one verdict. They wait for it.
func (checker *AssemblyChecker) JudgeTogether(lines int) {
	checker.together = max(checker.together, lines)
}

// ReadHeader follows the comments that say how to judge. It reports whether the input is judged at all.
func (checker *AssemblyChecker) ReadHeader(comments []string) (isJudged bool) {
	for _, comment := range comments {
		switch strings.TrimSpace(comment) {
		case judgeWholeLine:
			checker.JudgeTogether(WholeList)
		case judgeNotLine:
			checker.isSettled = true
		}
	}
	return !checker.isSettled
}

// Survey holds back the lines that are judged together, so that Inspect gets them as one group.
func (checker *AssemblyChecker) Survey(lines []ensembl.Line) ensembl.SurveyState {
	for _, line := range lines {
		checker.surveyed++
		checker.kept += len(line.Text) + lineOverhead
	}

	if checker.surveyed >= checker.together || checker.kept >= maxKept {
		return ensembl.SurveyEnded
	}
	return ensembl.SurveyWaits
}

// Inspect samples a group of lines. It reports whether they give reason to doubt the assembly.
func (checker *AssemblyChecker) Inspect(ctx context.Context, lines []ensembl.Line) (doubts bool, _ error) {
	if checker.isSettled {
		return false, nil
	}
	isFirstGroup := checker.inspected == 0

	for _, line := range lines {
		checker.inspected++
		isSampled := checker.inspected <= max(FirstLines, checker.together) || checker.inspected%sampleEvery == 0
		if !isSampled && partOfText(line.Text) != mitochondrion {
			continue
		}

		part, found, err := checker.read(ctx, line)
		reportedLater := errors.As(err, new(*ensembl.Error))
		if err != nil && !reportedLater {
			return false, err
		}
		if found == variant.NoEvidence {
			continue
		}

		isShared := isFirstGroup && checker.inspected <= checker.together
		verdict := checker.add(line.Number, part, found, isShared)

		// A mitochondrion has so few variants that its first misfit counts.
		doubts = doubts || verdict.findsOther() || (part == mitochondrion && found == variant.RefIsForeign)
	}
	return doubts, nil
}

// read returns the evidence of a line's first variant. A line with an error may have some too.
func (checker *AssemblyChecker) read(ctx context.Context, line ensembl.Line) (genomePart, variant.Evidence, error) {
	r := checker.sampler
	r.Reset(line)

	text, err := r.OrderedElement(ctx, line, checker.list)
	if len(r.All) > 0 { // neither allele fits
		return partOf(r.All[0]), r.All[0].Evidence, err
	}

	// Other lines would need a costly search.
	if err != nil || textfile.IsComment(text) || !hasPosition(text) {
		return chromosomes, variant.NoEvidence, err
	}

	if err := r.Read(ctx, text, UsualFormat(checker.list), IDLookup{}); err != nil {
		return chromosomes, variant.NoEvidence, err
	}

	err = r.Validate(ctx)
	if len(r.All) == 0 {
		return chromosomes, variant.NoEvidence, err
	}
	return partOf(r.All[0]), r.All[0].Evidence, err
}

// add returns the verdict after a sample. If it is shared, it also holds for all earlier lines.
func (checker *AssemblyChecker) add(line int, part genomePart, found variant.Evidence, isShared bool) Verdict {
	recent := append(checker.recent[part], found)
	if !isShared {
		recent = slices.Delete(recent, 0, max(len(recent)-recentSamples, 0))
	}
	checker.recent[part] = recent

	var t tally
	for _, e := range recent {
		t.add(e)
	}

	checker.mu.Lock()
	defer checker.mu.Unlock()
	before := checker.changes.At(line)

	// Some alleles in a row fit another assembly by chance, so it takes more to end a verdict than to avoid it.
	if !isShared && before[part] == ofOtherAssembly && 4*t.foreign >= t.checked {
		return before
	}

	now := before
	now[part] = t.finding()
	switch {
	case isShared:
		checker.changes = assemblyVerdicts{{0, now}}
	case now != before:
		checker.changes = append(checker.changes, verdictChange{line, now})
	}
	return now
}

// Settle ends the sampling with the verdict on the whole input.
func (checker *AssemblyChecker) Settle(whole Verdict) {
	checker.mu.Lock()
	defer checker.mu.Unlock()

	checker.isSettled = true
	checker.changes = assemblyVerdicts{{0, whole}}
}

// assemblyVerdicts lists the lines at which the verdict changes.
type assemblyVerdicts []verdictChange

type verdictChange struct {
	line int
	to   Verdict
}

// Verdicts returns the verdicts on all inspected lines.
func (checker *AssemblyChecker) Verdicts() assemblyVerdicts {
	checker.mu.Lock()
	defer checker.mu.Unlock()
	return checker.changes
}

// At returns the verdict on a line.
func (changes assemblyVerdicts) At(line int) Verdict {
	before, _ := slices.BinarySearchFunc(changes, line+1, func(c verdictChange, line int) int { return c.line - line })
	if before == 0 {
		return Verdict{}
	}
	return changes[before-1].to
}

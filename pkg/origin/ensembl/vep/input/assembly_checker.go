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
	// A stream's lines are sampled until FirstLines of them have shown an allele, and then one in sampleEvery. So are
	// all lines of the mitochondrion, and all that a verdict rejects, so that it ends as soon as it is wrong.
	FirstLines  = 50
	sampleEvery = 100

	// WholeList is the most lines that are judged as one list.
	WholeList = 2000

	recentSamples = 64
	// endingRun is the number of samples in a row that must have an allele of the genome to end a verdict.
	endingRun = 5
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
	alleles   int // the samples of small variants on chromosomes
	watchedTo int // the last line that is sampled because of a verdict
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
func (checker *AssemblyChecker) Survey(ctx context.Context, lines []ensembl.Line) (ensembl.SurveyState, error) {
	for _, line := range lines {
		checker.surveyed++
		checker.kept += len(line.Text) + lineOverhead

		// Only the first group is read here, because later ones are surveyed while Inspect uses the sampler.
		isHeld := checker.surveyed <= checker.together && checker.kept < maxKept
		if !isHeld || checker.isSettled || checker.together >= WholeList || !hasPosition(line.Text) {
			continue
		}

		part, found, err := checker.sampleAlone(ctx, line)
		if err != nil {
			return ensembl.SurveyEnded, err
		}

		// A record that tells nothing, such as a block of a gVCF file, must not leave the verdict to a few others.
		if part != chromosomes || !found.IsOfAllele() {
			checker.together++
		}
	}

	if checker.surveyed >= checker.together || checker.kept >= maxKept {
		return ensembl.SurveyEnded, nil
	}
	return ensembl.SurveyWaits, nil
}

// Inspect samples a group of lines. It reports whether they give reason to doubt the assembly.
func (checker *AssemblyChecker) Inspect(ctx context.Context, lines []ensembl.Line) (doubts bool, _ error) {
	if checker.isSettled {
		return false, nil
	}
	isFirstGroup := checker.inspected == 0

	for _, line := range lines {
		checker.inspected++
		if !checker.isDue() && partOfText(line.Text) != mitochondrion {
			continue
		}

		part, found, err := checker.sample(ctx, line)
		if err != nil {
			return false, err
		}
		if found == variant.NoEvidence {
			continue
		}

		isShared := isFirstGroup && checker.inspected <= checker.together
		verdict := checker.add(line.Number, part, found, isShared)
		if part == chromosomes && found.IsOfAllele() {
			checker.alleles++
		}

		// A verdict may also end by chance, so the lines after it are watched too.
		if verdict[chromosomes] == ofOtherAssembly {
			checker.watchedTo = checker.inspected + FirstLines
		}

		// A mitochondrion has so few variants that its first misfit counts.
		doubts = doubts || verdict.findsOther() || (part == mitochondrion && found == variant.RefIsForeign)
	}
	return doubts, nil
}

// isDue reports whether the line that is being inspected is a sample.
func (checker *AssemblyChecker) isDue() bool {
	line := checker.inspected
	lacksEvidence := checker.alleles < FirstLines && line <= WholeList
	return lacksEvidence || line <= max(checker.together, checker.watchedTo) || line%sampleEvery == 0
}

// sampleAlone is like sample for a line whose list is still voting. To ask for the outcome would end the vote.
func (checker *AssemblyChecker) sampleAlone(ctx context.Context, line ensembl.Line) (genomePart, variant.Evidence,
	error) {
	options := &checker.sampler.Options
	defer func(vote *Majority) { options.Majority = vote }(options.Majority)

	options.Majority = nil
	return checker.sample(ctx, line)
}

// sample is like read, but leaves out the line's own fault, which is reported when it is annotated.
func (checker *AssemblyChecker) sample(ctx context.Context, line ensembl.Line) (genomePart, variant.Evidence, error) {
	part, found, err := checker.read(ctx, line)
	if errors.As(err, new(*ensembl.Error)) {
		return part, found, nil
	}
	return part, found, err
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

	var t tallies
	for _, e := range recent {
		t.add(e)
	}

	checker.mu.Lock()
	defer checker.mu.Unlock()
	before := checker.changes.At(line)

	// Some alleles in a row fit another assembly by chance, so it takes more to end a verdict than to avoid it.
	latest := recent[max(len(recent)-endingRun, 0):]
	if !isShared && before[part] == ofOtherAssembly && slices.Contains(latest, variant.RefIsForeign) {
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

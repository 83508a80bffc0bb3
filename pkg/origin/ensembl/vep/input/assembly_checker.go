package input

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/util/textfile"
)

const (
	// FirstAlleles is the number of alleles that get one verdict, if the client can wait for it.
	FirstAlleles = 50
	// WholeList is the most lines that get one verdict.
	WholeList = 2000

	// sampleEvery is the distance between the samples of a stream that leaves no doubt.
	sampleEvery = 100
)

// The page Annotate sends a long list in parts. With these header lines, it asks for one verdict on all lines of a
// request, with its [Report], or for none.
const (
	judgeWholeLine = "##assembly-verdict=whole"
	judgeNotLine   = "##assembly-verdict=none"
)

// AsksForReport reports whether the comments of a header ask for a [Report].
func AsksForReport(comments []string) bool { return hasLine(comments, judgeWholeLine) }

// IsFromPage reports whether the comments of a header are those of the page Annotate.
func IsFromPage(comments []string) bool {
	return hasLine(comments, judgeWholeLine) || hasLine(comments, judgeNotLine)
}

func hasLine(comments []string, line string) bool {
	return slices.ContainsFunc(comments, func(comment string) bool { return strings.TrimSpace(comment) == line })
}

// runningTally is a tally whose sums can be bounded.
type runningTally struct {
	tally
	withAnchors, without sums
}

func (t *runningTally) add(e variant.Evidence) {
	var one tally
	one.add(e)
	t.merge(one)
	t.withAnchors, t.without = t.withAnchors.plus(one.alleles).plus(one.anchors), t.without.plus(one.alleles)
}

// contradict counts the first claim against the genome. claim may be "".
func (t *runningTally) contradict(claim string) {
	if t.claim == "" && claim != "" {
		t.claim = claim
		t.withAnchors, t.without = t.withAnchors.contradicted(), t.without.contradicted()
	}
}

// conclude returns the finding on the latest lines.
func (t *runningTally) conclude() Finding {
	l := levelOf(t.withAnchors.score(), t.without.score())
	t.withAnchors, t.without = t.withAnchors.bounded(), t.without.bounded()

	// The slips so far tell nothing about the cause of a later doubt.
	if t.leavesNoDoubt() {
		t.clues = clues{}
	}
	return t.explain(l)
}

func (t *runningTally) leavesNoDoubt() bool { return t.withAnchors.score() <= -bound }

// AssemblyChecker samples a stream in input order. The verdict on a line depends on the samples up to that line, and
// not on how the lines are grouped. The first lines can be judged together.
type AssemblyChecker struct {
	sampler *Reader
	list    string // the endpoint's list field

	awaited  int // the alleles that Survey still waits for
	together int // the lines that it has held back
	kept     int // their bytes

	inspected int // lines
	silent    int // the samples since the last that had evidence
	parts     [2]runningTally
	verdict   Verdict
	isSettled bool

	stated    *StatedAssembly               // may be nil
	sequences map[string]*assembly.Sequence // those of the samples, by name; nil unless a [Report] is asked for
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

// JudgeTogether gives at least so many first alleles one verdict. Their lines wait for it.
func (checker *AssemblyChecker) JudgeTogether(alleles int) {
	checker.awaited = max(checker.awaited, alleles)
}

// ReadHeader follows the comments that say how to judge. It reports whether the input is judged at all.
func (checker *AssemblyChecker) ReadHeader(comments []string) (isJudged bool) {
	if AsksForReport(comments) {
		checker.JudgeTogether(WholeList)
		checker.sequences = map[string]*assembly.Sequence{}
	}
	if hasLine(comments, judgeNotLine) {
		checker.Settle(Verdict{})
	}

	if checker.isSettled {
		checker.awaited = 0
	}
	return !checker.isSettled
}

// Follow takes the options as the header has left them, and counts that header's claims. stated may be nil.
func (checker *AssemblyChecker) Follow(options Options, stated *StatedAssembly) {
	checker.stated = stated
	checker.sampler.Options.SharesMitochondrion = options.SharesMitochondrion
	checker.parts[chromosomes].contradict(stated.againstChromosomes())
	checker.parts[mitochondrion].contradict(stated.againstMitochondrion())
}

// Survey holds back the lines that are judged together, so that Inspect gets them in its first group.
func (checker *AssemblyChecker) Survey(ctx context.Context, lines []ensembl.Line) (ensembl.SurveyState, error) {
	waits := func() bool { return checker.awaited > 0 && checker.together < WholeList && checker.kept < maxKept }

	for i := 0; i < len(lines) && waits(); i++ {
		checker.together++
		checker.kept += len(lines[i].Text) + lineOverhead
		if checker.awaited >= WholeList { // no allele ends the wait
			continue
		}

		part, found, err := checker.sampleAlone(ctx, lines[i])
		if err != nil {
			return ensembl.SurveyEnded, err
		}

		// A record that tells nothing, such as a block of a gVCF file, must not leave the verdict to a few others.
		if part == chromosomes && found != variant.NoEvidence && !found.Has(variant.OfAnchor) {
			checker.awaited--
		}
	}

	if waits() {
		return ensembl.SurveyWaits, nil
	}
	return ensembl.SurveyEnded, nil
}

// Inspect returns the verdicts on a group of lines. It reports whether they give reason to judge a whole file.
func (checker *AssemblyChecker) Inspect(ctx context.Context, lines []ensembl.Line) (_ Verdicts, doubts bool, _ error) {
	verdicts := Verdicts{{0, checker.verdict}}
	if checker.isSettled {
		return verdicts, false, nil
	}

	for i, line := range lines {
		checker.inspected++
		checker.parts[chromosomes].contradict(line.Doubt)
		if partOfText(line.Text) != mitochondrion && (!checker.isDue() || checker.changesNothing(ctx, line)) {
			continue
		}

		part, found, err := checker.sample(ctx, line)
		if err != nil {
			return nil, false, err
		}
		checker.parts[part].add(found)

		checker.silent++
		if found != variant.NoEvidence {
			checker.silent = 0
		}

		// A mitochondrion has so few variants that its first misfit counts.
		doubts = doubts || (part == mitochondrion && found.Has(variant.RefIsForeign))
		if checker.inspected < checker.together {
			continue
		}

		now := Verdict{checker.parts[chromosomes].conclude(), checker.parts[mitochondrion].conclude()}
		switch {
		case checker.inspected == checker.together:
			verdicts[0].to = now
		case now != checker.verdict:
			verdicts = append(verdicts, verdictChange{i, now})
		}
		checker.verdict = now
		doubts = doubts || now.hasDoubt()
	}
	return verdicts, doubts || checker.parts[chromosomes].claim != "", nil
}

// isDue reports whether the line that is being inspected is a sample.
func (checker *AssemblyChecker) isDue() bool {
	t := &checker.parts[chromosomes]
	switch {
	// Two assemblies can begin alike, so fitting lines leave a claim against the genome standing.
	case t.claim != "", checker.inspected <= checker.together, checker.inspected%sampleEvery == 0:
		return true

	// A sample reads its line a second time, which is in vain for a list of IDs or of intervals.
	case checker.silent >= WholeList:
		return false
	}
	return !t.leavesNoDoubt() || t.alleles.total()+t.anchors.total() < FirstAlleles
}

// changesNothing spares most lines below an outweighed claim their second reading: a fit cannot lower bounded sums.
func (checker *AssemblyChecker) changesNothing(ctx context.Context, line ensembl.Line) bool {
	t, lowest := &checker.parts[chromosomes], sums{-bound, -bound - swapBits}
	isOutweighed := t.claim != "" && t.withAnchors == lowest && t.without == lowest
	return isOutweighed && checker.inspected > checker.together && checker.sampler.fitsPlainly(ctx, line.Text)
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
	err := checker.readSample(ctx, line)
	all := checker.sampler.All
	if len(all) == 0 {
		return chromosomes, variant.NoEvidence, err
	}

	checker.noteSequence(all[0])
	return partOf(all[0]), all[0].Evidence, err
}

// readSample gives the sampler the validated variants of a line, if that states a position.
func (checker *AssemblyChecker) readSample(ctx context.Context, line ensembl.Line) error {
	r := checker.sampler
	r.Reset(line)

	// Other lines would need a costly search.
	text, err := r.OrderedElement(ctx, line, checker.list)
	if err != nil || textfile.IsComment(text) || !hasPosition(text) {
		return err
	}

	if err := r.Read(ctx, text, UsualFormat(checker.list), IDLookup{}); err != nil {
		r.All = r.All[:0]
		return err
	}
	return r.Validate(ctx)
}

// Settle ends the sampling with the verdict on the whole input. It returns the new verdicts on the latest group.
func (checker *AssemblyChecker) Settle(whole Verdict) Verdicts {
	checker.verdict, checker.isSettled = whole, true
	return Verdicts{{0, whole}}
}

// Verdicts lists the lines of a group at which the verdict changes. It begins with the first line.
type Verdicts []verdictChange

type verdictChange struct {
	line int // an index into the group
	to   Verdict
}

// At returns the verdict on the i-th line of the group.
func (changes Verdicts) At(i int) *Verdict {
	after, _ := slices.BinarySearchFunc(changes, i+1, func(c verdictChange, i int) int { return c.line - i })
	return &changes[after-1].to
}

package vep

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
)

// This file judges whether a stream is of another assembly. That takes as many lines as can be had:
//
//	input                   its verdict
//	a JSON batch            is that on all its elements
//	a file                  is that on all its lines, which are read once more if a sample raises a doubt
//	a pipe, a body of a     is that on its first alleles together, and then follows the latest samples
//	known length, or one
//	with a doubtful header
//	any other stream        follows the latest samples, because its client may wait for each result

// judgedStream is a request whose lines get a verdict on their assembly.
type judgedStream struct {
	*request

	checker  *input.AssemblyChecker
	orders   *input.OrderChecker
	stated   *input.StatedAssembly // nil unless the header differs from the genome
	isJudged bool                  // nothing has overridden the verdict on the assembly

	isReported bool // the client asks for the verdict as data

	verdicts sync.Map // of each group between inspect and takeVerdicts, by the number of its first line
}

// groupVerdicts holds what is found for each line of a group.
type groupVerdicts struct {
	assembly input.Verdicts
	isMixed  []bool // the input often swaps REF and ALT
}

// followAssembly adds the verdict to the steps of a stream, whose Header must call readClaims.
func (s *judgedStream) followAssembly(l *ensembl.Lines, c ensembl.Call, list string) {
	s.checker = input.NewAssemblyChecker(s.data, s.filter, s.input, list)
	s.orders = input.NewOrderChecker(s.checker)
	s.orders.WaitsForList = l.Given != nil || s.local.ReadAgain != nil

	if l.Given != nil {
		s.checker.JudgeTogether(input.WholeList)
	}
	if s.local.Assembly != nil || c.HasLength {
		s.checker.JudgeTogether(input.FirstAlleles)
	}

	vote, recount := l.Survey, l.Inspect
	l.Survey = func(ctx context.Context, lines []ensembl.Line) (ensembl.SurveyState, error) {
		own, err := s.checker.Survey(ctx, lines)
		own = max(own, s.orders.Survey(lines))
		if vote == nil || err != nil {
			return own, err
		}

		state, err := vote(ctx, lines)

		// The report has the outcome of the vote, so no later line can join that.
		if s.isReported && state == ensembl.SurveyContinues {
			return own, err
		}
		return max(own, state), err
	}

	l.Inspect = func(ctx context.Context, lines []ensembl.Line) error {
		if recount != nil {
			if err := recount(ctx, lines); err != nil {
				return err
			}
		}
		return s.inspect(ctx, lines)
	}

	l.AsksForVerdict, l.Verdict = input.AsksForReport, s.report
}

// report implements [ensembl.Lines.Verdict].
func (s *judgedStream) report(ctx context.Context) (string, error) {
	report, err := s.checker.Report(ctx, &s.data)
	if err != nil {
		return "", err
	}

	text, err := json.Marshal(report)
	return string(text), err
}

// readClaims compares what the header and the titles say about the assembly with the genome.
func (s *judgedStream) readClaims(ctx context.Context, comments []string, h *varfile.Header,
	first ensembl.Line) (err error) {
	s.isReported, s.input.OnPage = input.AsksForReport(comments), input.IsFromPage(comments)
	s.orders.WaitsForList = s.orders.WaitsForList || s.input.OnPage
	s.isJudged = s.checker.ReadHeader(comments)
	if !s.isJudged {
		return nil
	}

	// The alleles of the first lines may overrule them.
	s.stated, err = input.CheckStatedAssembly(ctx, &s.data, h)
	if s.stated != nil || first.Doubt != "" {
		s.checker.JudgeTogether(input.FirstAlleles)
	}
	s.checker.Follow(s.input, s.stated)
	return err
}

// inspect samples a group of lines, and judges a whole file if they raise a doubt.
func (s *judgedStream) inspect(ctx context.Context, lines []ensembl.Line) error {
	if s.local.onlyCounts || len(lines) == 0 {
		return nil
	}

	verdicts, doubts, err := s.checker.Inspect(ctx, lines)
	if err != nil {
		return err
	}

	isMixed, doubtsOrder, err := s.orders.Inspect(ctx, lines)
	if err != nil {
		return err
	}

	if (doubts || doubtsOrder) && s.local.ReadAgain != nil {
		whole, err := s.judgeFile(ctx)
		if err != nil {
			return err
		}
		verdicts = s.checker.Settle(whole)
		isMixed = slices.Repeat([]bool{s.orders.Settle(s.local.Assembly)}, len(lines))
	}

	s.verdicts.Store(lines[0].Number, groupVerdicts{verdicts, isMixed})
	return nil
}

// takeVerdicts returns the verdicts on an inspected group, or none if it is only counted.
func (s *judgedStream) takeVerdicts(lines []ensembl.Line) groupVerdicts {
	if s.local.onlyCounts || len(lines) == 0 {
		return groupVerdicts{}
	}

	verdicts, _ := s.verdicts.LoadAndDelete(lines[0].Number)
	return verdicts.(groupVerdicts)
}

// judgeFile returns the verdict on the whole input, or the error that ends the stream if that is refused.
func (s *judgedStream) judgeFile(ctx context.Context) (input.Verdict, error) {
	// A table is read in the same way only if a command would be told about it.
	whole, ignore := new(input.Census), func(string) {}
	again := FileOptions{Assembly: whole, onlyCounts: true, Remark: ignore, OfferColumns: ignore}
	if err := s.local.ReadAgain(ctx, again); err != nil {
		return input.Verdict{}, err
	}

	verdict := s.local.Assembly.Adopt(whole)
	if reason, _ := whole.Refusal(); reason != "" {
		return verdict, ensembl.BadRequest("%s", reason)
	}
	return verdict, nil
}

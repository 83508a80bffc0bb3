package vep

import (
	"context"
	"slices"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
)

// This file judges whether a stream is of another assembly. That takes as many lines as can be had:
//
//	input             its verdict
//	a JSON batch      is that on all its elements
//	a file            is that on all its lines, which are read once more if a sample raises a doubt
//	a pipe            is that on its first alleles together, and then follows the recent samples
//	any other stream  follows the recent samples, because its client may wait for each result

// judgedStream is a request whose lines get a verdict on their assembly.
type judgedStream struct {
	*request

	checker      *input.AssemblyChecker
	stated       *input.StatedAssembly // nil unless the header differs from the genome
	isJudged     bool                  // nothing has overridden the verdict on the assembly
	wasReadAgain bool                  // see [FileOptions.ReadAgain]
}

// followAssembly adds the verdict to the steps of a stream, whose Header must call readClaims.
func (s *judgedStream) followAssembly(l *ensembl.Lines, list string) {
	s.checker = input.NewAssemblyChecker(s.data, s.filter, s.input, list)
	if l.Given != nil {
		s.checker.JudgeTogether(input.WholeList)
	}
	if s.local.Assembly != nil {
		s.checker.JudgeTogether(input.FirstLines)
	}

	vote, recount := l.Survey, l.Inspect
	l.Survey = func(ctx context.Context, lines []ensembl.Line) (ensembl.SurveyState, error) {
		own, err := s.checker.Survey(ctx, lines)
		if vote == nil || err != nil {
			return own, err
		}

		state, err := vote(ctx, lines)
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
}

// readClaims compares what the header and the titles say about the assembly with the genome.
func (s *judgedStream) readClaims(ctx context.Context, comments []string, h *varfile.Header,
	first ensembl.Line) (err error) {
	s.isJudged = s.checker.ReadHeader(comments)
	if !s.isJudged {
		return nil
	}

	// The alleles of the first lines may overrule them.
	s.stated, err = input.CheckStatedAssembly(ctx, &s.data, h)
	if s.stated != nil || first.Doubt != "" {
		s.checker.JudgeTogether(input.FirstLines)
	}
	return err
}

// claimsOf returns what contradicts the genome in the header, and in the title above a line.
func (s *judgedStream) claimsOf(line ensembl.Line) input.Claims {
	if !s.isJudged {
		return input.Claims{}
	}
	return input.Claims{Header: s.stated, Title: line.Doubt}
}

// inspect samples a group of lines, and judges a whole file if they raise a doubt.
func (s *judgedStream) inspect(ctx context.Context, lines []ensembl.Line) error {
	if s.local.onlyCounts || s.wasReadAgain || !s.isJudged {
		return nil
	}

	doubts, err := s.checker.Inspect(ctx, lines)
	if err != nil || s.local.ReadAgain == nil {
		return err
	}

	hasClaim := func(line ensembl.Line) bool { return s.claimsOf(line).ContradictGenome() }
	if !doubts && !slices.ContainsFunc(lines, hasClaim) {
		return nil
	}
	return s.judgeFile(ctx)
}

// judgeFile ends the stream if its whole input is of another assembly.
func (s *judgedStream) judgeFile(ctx context.Context) error {
	s.wasReadAgain = true

	// A table is read in the same way only if a command would be told about it.
	whole, ignore := new(input.Census), func(string) {}
	again := FileOptions{Assembly: whole, onlyCounts: true, Remark: ignore, OfferColumns: ignore}
	if err := s.local.ReadAgain(ctx, again); err != nil {
		return err
	}

	s.checker.Settle(s.local.Assembly.Adopt(whole))
	if reason := whole.OtherAssembly(); reason != "" {
		return ensembl.BadRequest("%s", reason)
	}
	return nil
}

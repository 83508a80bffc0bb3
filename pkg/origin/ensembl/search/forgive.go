package search

import (
	"context"
	"regexp"
	"slices"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/search/geneindex"
)

const maxSuggestions = 5

// rsID matches a variant's name. A gene with a similar name is not what its user means.
var rsID = regexp.MustCompile(`(?i)^rs ?\d+$`)

// wantsMore reports whether the search has no exact result, and room for others.
func (f *findings) wantsMore() bool {
	return len(f.results) < f.limit && !slices.ContainsFunc(f.results, func(r searchResult) bool { return r.Exact })
}

// addDescribed adds the genes that were found by their descriptions, after those that were found by name.
func (s *localSearch) addDescribed(ctx context.Context, genes []geneindex.Gene) error {
	for _, g := range genes {
		if !s.wantsMore() {
			return nil
		}
		if slices.ContainsFunc(s.results, func(r searchResult) bool { return r.ID == g.ID }) {
			continue
		}

		r, err := s.geneResult(ctx, g)
		if err != nil {
			return err
		}

		r.Matched, r.MatchedText = byDescription, g.Description
		s.add(r)
	}
	return nil
}

// suggest lists the genes that a text without a match among the names may mean. Words that descriptions have are no
// typing error, but "brca 1" is still another spelling of a name.
func (s *localSearch) suggest(ctx context.Context, isDescribed bool) error {
	if rsID.MatchString(s.text) {
		return nil
	}

	matches := s.genes.Respelt(s.text)
	if len(matches) == 0 && !isDescribed {
		matches = append(s.genes.Mistyped(s.text), s.genes.Mentioned(s.text)...)
	}

	for _, m := range matches {
		isSame := func(r searchResult) bool { return r.ID == m.ID || r.Name == m.Symbol }
		if len(s.suggestions) == min(s.limit, maxSuggestions) || slices.ContainsFunc(s.suggestions, isSame) {
			continue
		}

		r, err := s.matchResult(ctx, m)
		if err != nil {
			return err
		}
		s.suggestions = append(s.suggestions, r)
	}
	return nil
}

// localGuesses returns the local search of a text that [localSearch.reportMiss] sent to an upstream server in vain. It
// returns nil unless that search has found descriptions or similar names.
func localGuesses(ctx context.Context, c ensembl.Call) *localSearch {
	if c.Genome == nil {
		return nil
	}

	species, isLoaded := c.Genome.Resolve(c.Path["species"])
	if !isLoaded || species.Core() == nil || !species.Core().FromAnnotation() {
		return nil
	}

	s, err := searchLocally(ctx, c)
	if err != nil { // the upstream server's response stands
		return nil
	}

	isDescribed := len(s.results) > 0 && s.results[0].Matched == byDescription
	if !isDescribed && len(s.suggestions) == 0 {
		return nil
	}
	return s
}

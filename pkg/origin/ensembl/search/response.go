package search

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/util/boolean"
)

// searchResponse lists exact matches first, then names that begin with the text, then descriptions. A text without a
// match gets status 200 and no results, with suggestions if it looks misspelt.
type searchResponse struct {
	Species     string         `json:"species"`
	Query       string         `json:"query"`
	Unambiguous bool           `json:"unambiguous"`
	ExactOnly   bool           `json:"exact_only"`
	Notes       []string       `json:"notes"`
	Results     []searchResult `json:"results"`
	Suggestions []searchResult `json:"suggestions,omitempty"`
}

type searchResult struct {
	Type         resultType `json:"type"`
	ID           string     `json:"id"`
	Name         string     `json:"name"`
	Description  string     `json:"description,omitempty"`
	Biotype      string     `json:"biotype,omitempty"`
	Location     string     `json:"location,omitempty"`
	Alternative  bool       `json:"alternative,omitempty"`
	GeneID       string     `json:"gene_id,omitempty"`
	GeneName     string     `json:"gene_name,omitempty"`
	TranscriptID string     `json:"transcript_id,omitempty"`
	Matched      matchKind  `json:"matched"`
	MatchedText  string     `json:"matched_text"`
	Exact        bool       `json:"exact"`
}

type resultType string

const (
	geneType        resultType = "gene"
	transcriptType  resultType = "transcript"
	translationType resultType = "translation"
	exonType        resultType = "exon"
	variantType     resultType = "variant"
	intervalType    resultType = "interval"
)

// matchKind says what the text of a query is to a result.
type matchKind string

const (
	byID          matchKind = "id"
	bySymbol      matchKind = "symbol"
	bySynonym     matchKind = "synonym"
	byXref        matchKind = "xref"
	byNotation    matchKind = "notation"
	byLocation    matchKind = "location"
	byDescription matchKind = "description"
)

// findings collects the results and notes for a query.
type findings struct {
	query
	species string

	results     []searchResult
	suggestions []searchResult
	notes       []string
}

func (f *findings) add(r searchResult) {
	r.Name = cmp.Or(r.Name, r.ID)
	f.results = append(f.results, r)
}

func (f *findings) note(format string, args ...any) {
	f.notes = append(f.notes, fmt.Sprintf(format, args...))
}

// noteVersion tells if the query names another version of an ID than the data has. current is 0 if the ID has none.
func (f *findings) noteVersion(id, typed string, current int64) {
	if typed != "" && current > 0 && typed != strconv.FormatInt(current, 10) {
		f.note("This release has version %d of %s, not version %s.", current, id, typed)
	}
}

// hasOutcome reports whether the search has a result, or a reason why there is none.
func (f *findings) hasOutcome() bool { return len(f.results)+len(f.notes) > 0 }

// answer returns the best results. exactOnly means that no names were completed.
func (f *findings) answer(exactOnly bool) ensembl.Answer {
	slices.SortStableFunc(f.results, f.compare)

	response := searchResponse{
		Species: f.species, Query: f.text, ExactOnly: exactOnly,
		Notes: append([]string{}, f.notes...), Results: []searchResult{}, Suggestions: f.suggestions,
	}

	if len(f.results) > 0 {
		hasRival := len(f.results) > 1 && f.compare(f.results[0], f.results[1]) == 0
		response.Unambiguous = f.results[0].Exact && !hasRival
		response.Results = f.results[:min(len(f.results), f.limit)]
	}
	return ensembl.Answer{Value: response, Tags: idTags(slices.Concat(response.Results, f.suggestions))}
}

// idTags lets the purge of an ID remove the searches that show it.
func idTags(results []searchResult) (tags []string) {
	for _, r := range results {
		if r.Matched == byLocation || r.Matched == byNotation {
			continue
		}

		for _, id := range []string{r.ID, r.GeneID} {
			tag := "id:" + url.PathEscape(id)
			if id != "" && !slices.Contains(tags, tag) {
				tags = append(tags, tag)
			}
		}
	}
	return tags
}

// compare puts the better result first. Results that are not exact keep the order of the gene index.
func (f *findings) compare(a, b searchResult) int {
	if !a.Exact || !b.Exact {
		return boolean.TrueFirst(a.Exact, b.Exact)
	}

	return cmp.Or(
		cmp.Compare(a.matchRank(), b.matchRank()),
		boolean.TrueFirst(!a.Alternative, !b.Alternative),
		boolean.TrueFirst(a.MatchedText == f.text, b.MatchedText == f.text), // the fly's Dl and dl are different genes
	)
}

// matchRank is lower for a name that identifies its result more surely.
func (r searchResult) matchRank() int {
	switch {
	case r.Matched == byID && r.Type != variantType:
		return 0
	case r.Matched == bySynonym || r.Matched == byXref:
		return 2
	}
	return 1
}

func formatLocation(sequence string, start, end int64) string {
	return sequence + ":" + strconv.FormatInt(start, 10) + "-" + strconv.FormatInt(end, 10)
}

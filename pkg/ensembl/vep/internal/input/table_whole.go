package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/internal/idlist"
	"mirrornet/pkg/internal/lists"
)

// This file reads tables that name a variant in one cell, or by a transcript or gene and its change.

// rank orders the names of a variant by how exactly they state it. A bare change lacks its transcript or gene.
type rank int

const (
	unranked rank = iota
	idRank
	bareProteinRank
	proteinRank
	bareCodingRank
	transcriptRank
	genomeRank
)

var rankPatterns = []struct {
	rank    rank
	pattern *regexp.Regexp
}{
	{idRank, regexp.MustCompile(`^(?:[Rr][Ss]|CA|COS[MV]|[en]sv)\d+$`)},
	{transcriptRank, regexp.MustCompile(`:[cnr]\.`)},
	{bareCodingRank, regexp.MustCompile(`(?:^| )[cmnr]\.`)},
	{proteinRank, regexp.MustCompile(`:p\.`)},
	{bareProteinRank, regexp.MustCompile(`(?:^| )(?:p\.|[A-Z](?:[a-z]{2})?\d+[A-Za-z*=]+$)`)},
	{genomeRank, wholeVariant},
}

func rankOf(cell string) rank {
	for _, p := range rankPatterns {
		if p.pattern.MatchString(cell) {
			return p.rank
		}
	}
	return unranked
}

// A gene's column has a title such as gene or symbol, and a transcript's one such as transcript, refseq or feature.
var (
	geneTitle       = regexp.MustCompile(`(?i)(?:^|[^a-z])gene(?:s|name|id)?(?:$|[^a-z])|symbol`)
	transcriptTitle = regexp.MustCompile(
		`(?i)(?:transcript|refseq|^feature)(?:.?(?:stable|id|name|accession|version|mrna))*$`)
	transcriptCell = regexp.MustCompile(`^(?:ENS[A-Z]*T|[NX][MR]_)\d+(?:\.\d+)?$`)
)

// wholeColumns holds the columns from which a row's variant is picked.
type wholeColumns struct {
	genes, transcripts []int
	variants           []int
	spares             []int // those of variants whose titles promise none, until search has judged them
	needsSearch        bool  // a transcript or a name may stand under any title
}

// chooseWhole looks for the columns that hold whole variants. It reports false if the titles name only parts.
func (t *table) chooseWhole(first idlist.Row) (*table, bool) {
	t.whole = slices.IndexFunc(t.Cells(), func(title string) bool { return title != "" })
	if t.whole < 0 {
		return nil, true
	}
	if !geneTitle.MatchString(t.Cell(t.whole)) { // CA2 is a gene, too
		t.variants = []int{t.whole}
		t.align(first)
	}

	leading := rankOf(t.cell(first, t.whole))
	hasRowNames := t.whole > 0 || (first.IsQuoted() && first.MayHaveName(t.Row))
	hasParts := t.siteRoles() > 1 || (len(t.columns) == 0 && len(t.Cells()) > 3)

	switch {
	case t.isAligned && (leading == idRank || leading == genomeRank):
		return t, true
	case t.isAligned || t.whole == t.column(wholeRole):
	case hasParts && t.haveFixedOrder() && !first.MayHaveName(t.Row):
		return nil, true
	case hasParts && (len(t.columns) > 0 || hasRowNames):
		return nil, false
	case t.has(wholeRole):
		t.whole = t.column(wholeRole)
	default:
		t.whole = max(t.whole, t.column(idRole))
	}

	t.sortColumns()
	t.needsSearch = t.Len() > 1
	t.align(first)
	return t, true
}

func (t *table) sortColumns() {
	t.variants = nil
	for column, title := range t.Cells() {
		followsReference := column > 0 &&
			(geneTitle.MatchString(t.Cell(column-1)) || transcriptTitle.MatchString(t.Cell(column-1)))
		_, isTitled := slices.BinarySearch(t.columns[wholeRole], column)
		isProved := t.isAligned && column == t.whole

		switch {
		case transcriptTitle.MatchString(title) && !isProved:
			t.transcripts = append(t.transcripts, column)
		case geneTitle.MatchString(title):
			t.genes = append(t.genes, column)
		case isTitled || isProved:
			t.variants = append(t.variants, column)
		case followsReference || !t.has(wholeRole):
			t.variants, t.spares = append(t.variants, column), append(t.spares, column)
		}
	}
}

// search completes the proposal with the columns whose values, in the first rows, are names or accessions. It leaves
// out a column that would displace a name with a better title.
func (t *table) search(rows []idlist.Row) {
	titled := slices.DeleteFunc(t.variants, func(column int) bool { return slices.Contains(t.spares, column) })
	isNeeded, displaces := map[int]bool{}, map[int]bool{}

	for _, row := range rows {
		chosen, best := -1, unranked
		for i, column := range slices.Concat(titled, t.spares) {
			r := rankOf(t.cell(row, column))
			if r > best && (i < len(titled) || best == unranked || r == bareCodingRank) {
				chosen, best = column, r
			} else if r >= max(best, idRank) && t.cell(row, column) != t.cell(row, chosen) {
				displaces[column] = true
			}
		}

		isNeeded[chosen] = true
		if best >= bareCodingRank && strings.HasPrefix(t.cell(row, chosen+1), "p.") {
			isNeeded[chosen+1] = true
		}
		if i := slices.IndexFunc(row.Cells(), transcriptCell.MatchString); i >= t.shift {
			t.transcripts = lists.AppendNew(t.transcripts, i-t.shift)
		}
	}

	t.variants, t.needsSearch = titled, false
	for column := range t.Len() {
		if isNeeded[column] && !displaces[column] {
			t.variants = lists.AppendNew(t.variants, column)
		}
	}
	if len(t.variants) == 0 {
		t.variants = []int{t.whole}
	}
}

// pick returns the most exact name in a row, and whether that is a variant. Two equally exact names are an error.
func (t *table) pick(row idlist.Row, shift int) (name string, fits bool, err error) {
	value := func(column int) string { return cleanCell(row.Cell(column + shift)) }
	chosen, best := t.whole, unranked

	for _, column := range t.variants {
		switch r := rankOf(value(column)); {
		case r > best:
			chosen, best = column, r
			err = nil
		case r == best && r > unranked && value(column) != value(chosen):
			err = fmt.Errorf("the columns '%s' and '%s' hold different variants, and only one can be read",
				t.nameOf(chosen), t.nameOf(column))
		}
	}

	name = value(chosen)
	if name == "" || best == idRank || best == genomeRank {
		return name, best > unranked, err
	}
	protein := value(chosen + 1)
	if best >= bareCodingRank && strings.HasPrefix(protein, "p.") && slices.Contains(t.variants, chosen+1) {
		name += " " + protein // it is compared with the result
	}

	gene, transcript := t.references(row, shift)
	if gene != "" {
		name = strings.TrimPrefix(strings.TrimPrefix(name, gene+":"), gene+" ")
	}

	reference, isWhole := cmp.Or(transcript, gene), wholeVariant.MatchString(name)
	if isWhole || reference == "" {
		return name, isWhole || (t.needsSearch && best == bareCodingRank), err
	}
	return reference + " " + name, best > unranked, err
}

// references returns a row's gene and transcript. A bare change counts on the transcript, or else on the gene.
func (t *table) references(row idlist.Row, shift int) (gene, transcript string) {
	first := func(columns []int) (value string) {
		for _, column := range columns {
			value = cmp.Or(value, strings.Trim(cleanCell(row.Cell(column+shift)), ".-"))
		}
		return value
	}

	return first(t.genes), first(t.transcripts)
}

// wholeVariant returns a row's variant. A list with a title may also have variants of several cells.
func (t *table) wholeVariant(text string, row idlist.Row) (string, error) {
	name, fits, err := t.pick(row, t.shift)
	isEven := len(row.Cells()) <= t.Len()+t.shift
	isRow := isEven && fits && strings.IndexByte(text, t.separator) >= 0

	switch {
	case !t.isChosen && (row.Len() == 1 || (t.whole+t.shift == 0 && !isRow)):
		return text, nil
	case name == "" || name[0] == '#' || (!isEven && !fits):
		return "", errors.New("its column of variants is empty or shifted")
	}
	return name, err
}

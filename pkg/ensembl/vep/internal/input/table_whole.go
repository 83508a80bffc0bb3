package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/internal/collection/lists"
	"mirrornet/pkg/internal/genomics/idlist"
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
	spares             []int // their titles promise no variant

	// The rows have had their names and accessions in these columns, whatever the titles are.
	readNames, readAccessions []int
}

var errOnlyParts = errors.New("the titles name only parts of a variant")

// chooseWhole looks for the columns that hold whole variants.
func (t *table) chooseWhole(first idlist.Row) (*table, error) {
	t.whole = slices.IndexFunc(t.Cells(), func(title string) bool { return title != "" })
	if t.whole < 0 {
		return nil, nil
	}
	if !geneTitle.MatchString(t.Cell(t.whole)) { // CA2 is a gene, too
		t.variants = []int{t.whole}
		t.align(first)
	}

	leading := rankOf(t.cell(first, t.whole))
	hasRowNames := t.whole > 0 || (first.IsQuoted && first.MayHaveName(t.Row))
	hasParts := t.siteRoles() > 1 || (len(t.columns) == 0 && len(t.Cells()) > 3)

	switch {
	case t.isAligned && (leading == idRank || leading == genomeRank):
		return t, nil
	case t.isAligned || t.whole == t.column(wholeRole):
	case hasParts && t.haveFixedOrder() && !first.MayHaveName(t.Row):
		return nil, nil
	case hasParts && (len(t.columns) > 0 || hasRowNames):
		return nil, errOnlyParts
	case t.has(wholeRole):
		t.whole = t.column(wholeRole)
	default:
		t.whole = max(t.whole, t.column(idRole))
	}

	t.sortColumns()
	t.align(first)
	_, _, err := t.pick(first, t.shift)
	return t, err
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
			t.spares = append(t.spares, column)
		}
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
	for _, column := range t.spares {
		if r := rankOf(value(column)); r > best && (best == unranked || r == bareCodingRank) {
			chosen, best = column, r
			err = nil
		}
	}
	if t.isAligned && best > unranked {
		t.readNames = lists.AppendNew(t.readNames, chosen)
	}

	name = value(chosen)
	if name == "" || best == idRank || best == genomeRank {
		return name, best > unranked, err
	}

	mayReadNext := t.isAligned && (!t.isChosen || slices.Contains(t.variants, chosen+1))
	if protein := value(chosen + 1); mayReadNext && best >= bareCodingRank && strings.HasPrefix(protein, "p.") {
		name += " " + protein // it is compared with the result
		t.readNames = lists.AppendNew(t.readNames, chosen+1)
	}

	gene, transcript := t.references(row, shift)
	if gene != "" {
		name = strings.TrimPrefix(strings.TrimPrefix(name, gene+":"), gene+" ")
	}

	reference, isWhole := cmp.Or(transcript, gene), wholeVariant.MatchString(name)
	if isWhole || reference == "" {
		return name, isWhole, err
	}
	return reference + " " + name, best > unranked, err
}

// references returns a row's gene and transcript. A bare change counts on the transcript, or else on the gene. Unless
// the user has chosen the columns, an accession is a transcript under any title.
func (t *table) references(row idlist.Row, shift int) (gene, transcript string) {
	first := func(columns []int) (value string) {
		for _, column := range columns {
			value = cmp.Or(value, strings.Trim(cleanCell(row.Cell(column+shift)), ".-"))
		}
		return value
	}

	gene, transcript = first(t.genes), first(t.transcripts)
	if i := slices.IndexFunc(row.Cells(), transcriptCell.MatchString); i >= shift && transcript == "" && !t.isChosen {
		transcript = row.Cell(i)
		if t.isAligned {
			t.readAccessions = lists.AppendNew(t.readAccessions, i-shift)
		}
	}
	return gene, transcript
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

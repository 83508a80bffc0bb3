package input

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/lists"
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

func isRanked(cell string) bool { return rankOf(cell) > unranked }

// standsAlone reports whether a name needs neither a gene nor a transcript.
func (r rank) standsAlone() bool { return r == idRank || r == genomeRank }

var transcriptCell = regexp.MustCompile(`^(?:ENS[A-Z]*T|[NX][MR]_)\d+(?:\.\d+)?$`)

// wholeColumns holds the columns from which a row's variant is picked.
type wholeColumns struct {
	genes, transcripts []int
	variants           []int
	spares             []int // their titles promise no variant

	// The rows have had their names and accessions in these columns, whatever the titles are.
	readNames, readAccessions []int
}

var errOnlyParts = errors.New("the titles name only parts of a variant")

// chooseWhole looks for the columns that hold whole variants. It returns nil if the rows are to be read as they are.
func (t *table) chooseWhole(first idlist.Row) (*table, error) {
	t.whole = slices.IndexFunc(t.Cells(), func(title string) bool { return title != "" })
	if t.whole < 0 {
		return nil, nil
	}

	// The first column may hold the variants under any title but a gene's: CA2 looks like an ID of ClinGen.
	if !geneTitle.MatchString(t.Cell(t.whole)) {
		t.variants = []int{t.whole}
		t.align(first)
	}

	// Beside a leading rs699 or 7-100-A-C, the other columns only describe the variant.
	if t.isAligned && rankOf(t.cell(first, t.whole)).standsAlone() {
		return t, nil
	}

	beginsWithVariant := t.isAligned || t.whole == t.column(wholeRole)
	if !beginsWithVariant && t.mayHaveParts() {
		// "Chr, Coordinate, From, To" is read as a list is.
		isListed := t.haveFixedOrder() || t.beginWithPlaceOnAssembly()
		if isListed && !t.mayHaveName(first) {
			return nil, nil
		}

		// In any other order, the user must say which column is which.
		hasRowNames := t.whole > 0 || (first.IsQuoted && t.mayHaveName(first))
		if len(t.columns) > 0 || hasRowNames {
			return nil, errOnlyParts
		}
	}

	if !beginsWithVariant {
		t.whole = t.likeliestColumn()
	}

	t.sortColumns()
	t.align(first)
	_, _, err := t.pick(first, t.shift)
	return t, err
}

// beginWithPlaceOnAssembly is true of "Chr, Pos (hg38), From, To, Gene". Versions up to 0.8.0 read the rows below such
// titles as a list, and so they must not be refused.
func (t *titles) beginWithPlaceOnAssembly() bool {
	if t.column(chromRole) != 0 || t.column(posRole) != 1 {
		return false
	}
	return t.siteRoles() == 2 && hasDigit(t.Cell(0)+t.Cell(1))
}

// mayHaveParts reports whether the columns may hold a position and alleles, also under R's titles V1 to V4.
func (t *titles) mayHaveParts() bool {
	if len(t.columns) == 0 {
		return len(t.Cells()) > 3
	}
	return t.siteRoles() > 1
}

// likeliestColumn returns the column that is read if no cell of a row looks like a variant.
func (t *table) likeliestColumn() int {
	if t.has(wholeRole) {
		return t.column(wholeRole)
	}
	return max(t.whole, t.column(idRole))
}

func isReferenceTitle(title string) bool {
	return geneTitle.MatchString(title) || transcriptTitle.MatchString(title)
}

// sortColumns fills wholeColumns by the titles.
func (t *table) sortColumns() {
	t.variants = nil
	for column, title := range t.Cells() {
		_, isTitled := slices.BinarySearch(t.columns[wholeRole], column)
		isProved := t.isAligned && column == t.whole

		switch {
		case isProved: // even under the title Transcript, as NM_1.2:c.4G>A may stand
			t.variants = append(t.variants, column)
		case transcriptTitle.MatchString(title):
			t.transcripts = append(t.transcripts, column)
		case geneTitle.MatchString(title):
			t.genes = append(t.genes, column)
		case isTitled:
			t.variants = append(t.variants, column)
		case !t.has(wholeRole): // no title tells, so any column may have the variant
			t.spares = append(t.spares, column)
		case isReferenceTitle(t.Cell(column - 1)): // a change often follows its gene, under any title
			t.spares = append(t.spares, column)
		}
	}
}

// mostExact returns the column of a row's most exact name, and its rank. Two equally exact names are an error.
func (t *table) mostExact(row idlist.Row, shift int) (chosen int, best rank, err error) {
	value := func(column int) string { return cleanCell(row.Cell(column + shift)) }
	chosen = t.whole

	for _, column := range t.variants {
		r := rankOf(value(column))
		if r == unranked || r < best {
			continue
		}

		if r > best {
			chosen, best = column, r
			err = nil
		} else if value(column) != value(chosen) {
			err = fmt.Errorf("the columns '%s' and '%s' hold different variants, and only one can be read",
				t.nameOf(chosen), t.nameOf(column))
		}
	}

	// A sample such as P53L may look like a variant. So under an unknown title, only c.4G>A displaces another name.
	for _, column := range t.spares {
		r := rankOf(value(column))
		isCredible := best == unranked || r == bareCodingRank
		if r > best && isCredible {
			chosen, best = column, r
			err = nil
		}
	}
	return chosen, best, err
}

// pick returns the most exact name in a row, with its gene or transcript, and whether that is a variant.
func (t *table) pick(row idlist.Row, shift int) (name string, fits bool, err error) {
	chosen, best, err := t.mostExact(row, shift)
	name, fits = cleanCell(row.Cell(chosen+shift)), best > unranked
	if t.isAligned && fits {
		t.readNames = lists.AppendNew(t.readNames, chosen)
	}
	if name == "" || best.standsAlone() {
		return name, fits, err
	}

	// The p.V2I beside c.4G>A is compared with the result.
	next := cleanCell(row.Cell(chosen + 1 + shift))
	hasProtein := best >= bareCodingRank && strings.HasPrefix(next, "p.")
	if hasProtein && t.mayRead(chosen+1) {
		name += " " + next
		t.readNames = lists.AppendNew(t.readNames, chosen+1)
	}

	// The gene in ARSA:c.4G>A must not hide the row's transcript.
	gene, transcript := t.references(row, shift)
	if gene != "" {
		name = strings.TrimPrefix(strings.TrimPrefix(name, gene+":"), gene+" ")
	}

	if wholeVariant.MatchString(name) {
		return name, true, err
	}

	reference := cmp.Or(transcript, gene)
	if reference == "" {
		return name, false, err
	}
	return reference + " " + name, fits, err
}

// mayRead reports whether a column may add to a row's variant. If the user has chosen the columns, no other may.
func (t *table) mayRead(column int) bool {
	if t.isChosen {
		return slices.Contains(t.variants, column)
	}
	return t.isAligned
}

// references returns a row's gene and transcript. A bare change counts on the transcript, or else on the gene.
func (t *table) references(row idlist.Row, shift int) (gene, transcript string) {
	first := func(columns []int) (value string) {
		for _, column := range columns {
			value = cmp.Or(value, strings.Trim(cleanCell(row.Cell(column+shift)), ".-"))
		}
		return value
	}

	gene, transcript = first(t.genes), first(t.transcripts)
	if transcript != "" || t.isChosen {
		return gene, transcript
	}

	// An accession such as NM_1.2 is a transcript under any title, but not as the name of a row.
	accession := slices.IndexFunc(row.Cells(), transcriptCell.MatchString)
	if accession < shift {
		return gene, ""
	}

	if t.isAligned {
		t.readAccessions = lists.AppendNew(t.readAccessions, accession-shift)
	}
	return gene, row.Cell(accession)
}

// wholeVariant returns a row's variant. text is the whole row.
func (t *table) wholeVariant(text string, row idlist.Row) (string, error) {
	name, fits, err := t.pick(row, t.shift)
	isEven := len(row.Cells()) <= t.Len()+t.shift

	// A list below a title may have variants of several cells, such as 7 100 A C.
	hasSeparator := strings.IndexByte(text, t.separator) >= 0
	isRow := isEven && fits && hasSeparator
	mayBeListed := row.Len() == 1 || (t.whole+t.shift == 0 && !isRow)
	if mayBeListed && !t.isChosen {
		return text, nil
	}

	// A name with # would pass for a comment, and get no error.
	isMissing := name == "" || name[0] == '#'
	isShifted := !isEven && !fits
	if isMissing || isShifted {
		return "", errors.New("its column of variants is empty or shifted")
	}
	return name, err
}

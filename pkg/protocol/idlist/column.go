package idlist

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/util/textfile/idtitles"
)

// This file finds the column of the IDs.

var (
	// systematicName also matches AT1G01010 and YAL001C.
	systematicName = regexp.MustCompile(`^\S*\d{3}\S*$`)
	ensemblID      = regexp.MustCompile(`^ENS[A-Z]+\d{11}`)
	// otherSubject matches the titles of names that look systematic, but name no genes, as S001 and rs113488022 do.
	otherSubject = regexp.MustCompile(`(?i)sample|patient|subject|individual|donor|case|barcode|cell|strain|clone|` +
		`drug|compound|disease|phenotype|pathway|variant|mutation|snp|rsid|chr|position|peak`)
	// ncbiTitle matches the titles under which integers are surely IDs.
	ncbiTitle = regexp.MustCompile(`(?i)entrez|ncbi|gene.?id`)
	// vagueTitle may also stand above numbers of rows.
	vagueTitle = regexp.MustCompile(`(?i)^\W*` + idtitles.Words.VagueTitles.Pattern() + `s?$`)
)

// choose returns the column of the IDs, from 0. wanted is the client's choice, or "".
func (t *table) choose(wanted string) (int, error) {
	if wanted == "" {
		return t.guess()
	}

	number, err := strconv.Atoi(wanted)
	if err == nil && number >= 1 && number <= t.width() {
		return number - 1, nil
	}

	titled := slices.IndexFunc(t.titles, func(title string) bool { return strings.EqualFold(title, wanted) })
	if titled < 0 {
		return 0, t.refuse(fmt.Sprintf("The table has no column '%.100s'", wanted))
	}
	return titled, nil
}

// guess returns the only likely column of IDs.
func (t *table) guess() (int, error) {
	candidates := t.candidates()
	if len(candidates) == 0 {
		return 0, t.refuse("No column of the table looks like IDs")
	}

	first := candidates[0]
	if t.kind(first) == integer {
		return t.guessBesideIntegers(first, candidates[1:])
	}
	if t.titles == nil && first == 0 && t.hasLikeColumns() {
		return 0, t.refuse("The text may be a table, or a list with several IDs on each line")
	}

	titled := slices.DeleteFunc(candidates, func(column int) bool { return !t.hasIDTitle(column) })
	if len(titled) == 0 {
		return first, nil
	}
	if titled[0] == first {
		return t.guessAmongTitled(first, titled[1:])
	}
	return t.guessBesideTitled(first, titled)
}

// guessAmongTitled decides if the first candidate has the title of IDs, as some others may have.
func (t *table) guessAmongTitled(first int, others []int) (int, error) {
	isVague := func(column int) bool { return vagueTitle.MatchString(t.title(column)) }
	rival := slices.IndexFunc(others, func(column int) bool { return !isVague(column) && t.kind(column) != integer })

	// The title does not tell whose names these are: Name,Gene / Ann Miller,ACT1
	if rival >= 0 && isVague(first) && !areStableIDs(t.title(first), valuesOf(t.body, first), false) {
		return 0, t.refuseEither(first, others[rival])
	}
	return first, nil
}

// guessBesideTitled decides between the first candidate and later ones that have the title of IDs.
func (t *table) guessBesideTitled(first int, titled []int) (int, error) {
	// ID and Name may belong to the first column, so any other title is the better sign: Drug,Name,Gene
	plain := slices.IndexFunc(titled, func(column int) bool { return !vagueTitle.MatchString(t.title(column)) })

	values := valuesOf(t.body, first)
	hasStableIDs := areStableIDs(t.title(first), values, plain >= 0)

	// R makes the names of rows unique, so a second CCL2 becomes CCL21. A column that repeats them is the original.
	isRowNames := t.title(first) == ""
	isSame := slices.Equal(values, valuesOf(t.body, titled[0]))
	if isRowNames && (isSame || !hasStableIDs) {
		return titled[0], nil
	}

	// Symbols beside stable IDs may be missing or outdated: ,baseMean,symbol / ENSG00000100312,2.5,NA
	if hasStableIDs {
		return first, nil
	}

	// Counts would find unrelated genes of NCBI Gene: Sample,Genes / liver,673
	best := titled[max(plain, 0)]
	if t.kind(best) == integer && !ncbiTitle.MatchString(t.title(best)) {
		return 0, t.refuseEither(first, best)
	}
	return best, nil
}

// areStableIDs judges a column of names. hasRival tells that another one has a title such as Gene or Symbol.
func areStableIDs(title string, values []string, hasRival bool) bool {
	if count(values, systematicName.MatchString) < len(values) {
		return false
	}

	// Ensembl's own IDs are certain even under a title such as "Drug target".
	if slices.ContainsFunc(values, ensemblID.MatchString) {
		return true
	}
	if otherSubject.MatchString(title) {
		return false
	}

	// Plasmids, wells and dates have three digits too: Plasmid,Gene / pAB100,ACT1
	return title == "" || isColumnName(title) || !hasRival
}

// candidates returns the columns that may hold IDs.
func (t *table) candidates() (columns []int) {
	for column := range min(t.width(), sampleColumns) {
		values := valuesOf(t.body, column)
		if len(values) == 0 || kindOfColumn(values) == decimal {
			continue
		}

		numbersRows := len(columns) == 0 && countsUp(values) && !t.hasIDTitle(column)
		if !numbersRows {
			columns = append(columns, column)
		}
	}
	return columns
}

// guessBesideIntegers decides if the first candidate has integers. A sorted or filtered table keeps its rows' numbers.
func (t *table) guessBesideIntegers(first int, others []int) (int, error) {
	texts := slices.DeleteFunc(slices.Clone(others), func(column int) bool { return t.kind(column) == integer })
	titled := slices.IndexFunc(texts, t.hasIDTitle)

	isRowNames := t.titles != nil && t.title(first) == ""
	isCounter := countsRows(slices.DeleteFunc(valuesOf(t.body, first), func(v string) bool { return !isNumber(v) }))

	switch {
	case titled >= 0 && vagueTitle.MatchString(t.title(first)) && !isCounter:
		return 0, t.refuseEither(first, texts[titled])
	case t.hasIDTitle(first) && (!isCounter || len(others) == 0):
		return first, nil
	case titled >= 0:
		return texts[titled], nil
	case len(others) == 0 && !isRowNames:
		return first, nil
	}
	return 0, t.refuse(fmt.Sprintf("The numbers in column %d may be IDs or numbers of rows", first+1))
}

func (t *table) kind(column int) kind { return kindOfColumn(valuesOf(t.body, column)) }

func (t *table) hasIDTitle(column int) bool { return isIDTitle(t.title(column)) }

// mayBeID reports whether a column's title may be its first ID. The row of "BRAF <0.001" looks like a header too.
func (t *table) mayBeID(column int) bool {
	title := t.title(column)
	if title == "" || t.title(0) == "" || isColumnName(title) {
		return false
	}

	isWords := func(value string) bool { return kindOfValue(value) == words }
	return !isWords(title) || slices.ContainsFunc(valuesOf(t.body, column), isWords)
}

func (t *table) refuseEither(one, other int) error {
	return t.refuse(fmt.Sprintf("Column %d or column %d may hold the IDs", one+1, other+1))
}

// refuse adds the choices to a reason.
func (t *table) refuse(reason string) error {
	const mostListed = 8

	var columns []string
	for column := range min(t.width(), mostListed) {
		sample := strings.TrimPrefix(t.title(column)+": "+t.body[0].Cell(column), ": ")
		columns = append(columns, fmt.Sprintf("%d (%.50s)", column+1, strings.ToValidUTF8(sample, "?")))
	}

	return refuse("%s. Set %s to the title or number of the column with the IDs, or to %s if every cell is an ID. "+
		"The columns begin: %s", reason, ColumnParam, allCells, strings.Join(columns, ", "))
}

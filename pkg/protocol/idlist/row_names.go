package idlist

import (
	"regexp"
	"slices"
	"strings"
)

// This file decides whether the titles stand above their columns, or one column to the left.
//
// R's write.table begins each row with a name for which the header has no cell. But a remark beside a table, or a
// separator at the end of its lines, also makes rows longer than the titles. In the examples, a slash ends a line.

// alignedTitles returns the title of each column.
func alignedTitles(header Row, below []Row) []string {
	titles := header.Cells()
	if lacksFirstTitle(header, below) {
		return append([]string{""}, titles...)
	}
	return titles
}

// footnote matches a cell that begins with a mark, or has several words.
var footnote = regexp.MustCompile(`^\W| `)

// lacksFirstTitle reports whether the rows begin with names that have no cell in the header.
func lacksFirstTitle(header Row, below []Row) bool {
	titles := header.Cells()
	first := firstTitled(header)

	// The names of the rows have their empty title already: ,gene / 1,BRAF
	if first > 0 && len(valuesOf(below, first-1)) > 0 {
		return false
	}

	// A footnote tells nothing about the columns: * adjusted for age
	isFootnote := func(r Row) bool { return r.width() == first+1 && footnote.MatchString(r.Cell(first)) }
	rows := slices.DeleteFunc(slices.Clone(below), isFootnote)

	// A few longer rows have a remark, or a separator within a value: hit,call / A,up,check / B,up
	longer := count(rows, func(r Row) bool { return len(r.cells) > len(titles) })
	if 2*longer <= len(rows) {
		return false
	}

	// A spreadsheet makes all rows as long as the one with a remark: hit,call, / 1,up,check / 2,up,
	isFromSheet := len(header.cells) > len(titles)
	isFilled := 2*count(rows, func(r Row) bool { return r.Cell(len(titles)) != "" }) > len(rows)
	if isFromSheet && !isFilled {
		return false
	}

	// Unless it is told not to, R quotes its titles and the name of each row: "hit","note" / "1","A",
	hasQuotesOfR := strings.HasPrefix(header.Text, `"`) && strings.HasPrefix(rows[0].Text, `"`)
	areAllLonger := longer == len(rows) && !isFromSheet
	if hasQuotesOfR && areAllLonger {
		return true
	}

	// Usual titles show which values are theirs: Rank,Gene / 1,BRAF,check stays, and gene,lfc / 1,BRAF,1.5 moves.
	inPlace := misfits(titles, rows, 0)
	moved := misfits(titles, rows, 1)
	if inPlace != moved {
		return moved < inPlace
	}

	// R's table has passed through a spreadsheet if the rows are numbered, and end in no remarks: hit,call, / 1,A,UP
	untitled := kindOf(valuesOf(rows, len(titles)))
	if isFromSheet {
		return kindOf(valuesOf(rows, first)).isNumeric() && untitled != words
	}

	// Numbers are no remarks: WT1,KO1 / BRAF,12,7
	if untitled.isNumeric() {
		return true
	}

	// R gives each row a name, but people remark only on some: hit,call / A,up,new / B,up,new / C,up
	if !areAllLonger {
		return false
	}

	// A separator ends each line, and a few have a remark after it: batch,hit / 7,A,check / 3,B,
	hasOnlyRemarks := untitled == none || untitled == words
	return isFilled || !hasOnlyRemarks
}

// firstTitled returns the column of the first title.
func firstTitled(header Row) int {
	return max(0, slices.IndexFunc(header.cells, func(title string) bool { return title != "" }))
}

// FitBetterInPlace reports whether usual titles would contradict more values if they moved one column to the right.
func FitBetterInPlace(titles []string, rows []Row) bool {
	return misfits(titles, rows, 0) < misfits(titles, rows, 1)
}

// misfits counts the titles that contradict their values, if each moves to the right by some columns.
func misfits(titles []string, rows []Row, shift int) (n int) {
	for column, title := range titles[:min(len(titles), sampleColumns)] {
		if contradicts(title, valuesOf(rows, column+shift)) {
			n++
		}
	}
	return n
}

var (
	// integerTitle matches the titles of IDs that may stand above NCBI's IDs, or above counts of genes.
	integerTitle = regexp.MustCompile(`(?i)entrez|ncbi|id|s$`)
	// amountTitle matches those that may stand above measured amounts.
	amountTitle = regexp.MustCompile(`(?i)^(?:protein|transcript)s?$`)

	// nameOrVariant matches BRAF and 7-100-A-C.
	nameOrVariant = regexp.MustCompile(`^[A-Za-z]|[-_:>/][ACGT]+$`)
)

// contradicts reports whether a usual title cannot be that of some values.
func contradicts(title string, values []string) bool {
	k := kindOfColumn(values)
	promisesIDs := isIDTitle(title) && !amountTitle.MatchString(title)

	switch k {
	case decimal: // gene / 1.5
		return promisesIDs
	case integer: // gene / 12
		return promisesIDs && !integerTitle.MatchString(title)
	case none:
		return false
	}

	// The values are text, and no bounds such as <0.001: Rank / BRAF
	return isNumberTitle(title) && count(values, nameOrVariant.MatchString) == len(values)
}

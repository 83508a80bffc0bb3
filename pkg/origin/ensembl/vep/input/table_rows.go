package input

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/protocol/idlist/iditem"
)

// This file finds the cells of a row, and decides whether it needs rewriting.

// cut splits a row.
func (t *titles) cut(text string) idlist.Row {
	row, _ := idlist.CutRow(text, t.separator)
	if t.isChosen {
		return row
	}

	// A row that was typed may have another separator than the titles.
	for _, separator := range []byte(idlist.Separators) {
		if row.Len() != 1 || row.IsOpen {
			break
		}
		row, _ = idlist.CutRow(text, separator)
	}
	return row
}

// fits reports whether a row has a variant in the table's columns, if these are shifted.
func (t *table) fits(row idlist.Row, shift int) bool {
	if t.whole >= 0 {
		_, fits, _ := t.pick(row, shift)
		return fits
	}

	ref, _ := cutAlleles(row.Cell(max(t.ref, t.alleles) + shift))
	if !holdsPosition(row.Cell(t.pos+shift)) || !holdsBases(ref) {
		return false
	}

	// One column too far right, the end passes for the position and ALT for REF. But REF then stands under the end.
	if t.end >= 0 && holdsBases(row.Cell(t.end+shift)) {
		return false
	}

	// A numeric ID after the position can mislead in the same way.
	if shift != 0 && t.id == t.pos+1 {
		return !holdsBases(row.Cell(t.id + shift))
	}
	return true
}

// holdsPosition accepts 100, 7:100 and 7:100-102.
func holdsPosition(cell string) bool {
	interval := cell[strings.LastIndexByte(cell, ':')+1:]
	start, _, _ := strings.Cut(interval, "-")
	_, ok := spelling.Position(wholeNumber(start))
	return ok
}

func holdsBases(cell string) bool { return cell != "." && spelling.IsBases(allele(cell)) }

// align learns from the first row with a variant whether the rows have names, as those of R's write.table.
func (t *table) align(row idlist.Row) {
	if t.isAligned {
		return
	}

	fitsAsTitled := t.fits(row, 0)
	fitsShifted := t.mayHaveName(row) && t.fits(row, 1)
	t.isAligned = fitsAsTitled || fitsShifted
	if !fitsShifted {
		return
	}

	// If both readings fit, only a cell without a title shows that the row has a name.
	if !fitsAsTitled || t.hasUntitledCell(row) {
		t.shift = 1
	}
}

func (t *table) hasUntitledCell(row idlist.Row) bool {
	// After a row's number, an empty last cell counts too.
	if isNumber(row.Cell(0)) && row.Len() > t.Len() {
		return true
	}
	return len(row.Cells()) > len(t.Cells())
}

func (t *table) cell(row idlist.Row, column int) string {
	if column < 0 {
		return ""
	}
	return cleanCell(row.Cell(column + t.shift))
}

// cleanCell returns "" for a missing value.
func cleanCell(cell string) string {
	if strings.ContainsFunc(cell, func(r rune) bool { return r < '0' || r > 'z' }) { // most cells need no cleaning
		cell = strings.Join(strings.Fields(iditem.Clean(cell)), " ")
	}

	if isMissing(cell) {
		return ""
	}
	return cell
}

// rewrite returns the variant of a row. text is the whole row.
func (t *table) rewrite(text string, row idlist.Row) (string, error) {
	t.align(row)
	if t.whole >= 0 {
		return t.wholeVariant(text, row)
	}
	if t.isReadAsWritten(text, row) {
		return text, nil
	}

	// The neighbouring cells could give another valid variant.
	if t.isUneven(row) && t.mayHaveMoved(row) {
		width := len(row.Cells()) - t.shift
		return "", fmt.Errorf("it has %d cells below %d titles. Save the table with tabs", width, t.Len())
	}

	fields, err := t.fields(row)
	if err == nil && t.records != nil {
		fields = t.appendSamples(fields, row)
	}
	return strings.Join(fields, "\t"), err
}

// isReadAsWritten reports whether a row needs no rewriting.
func (t *table) isReadAsWritten(text string, row idlist.Row) bool {
	// The parsers would take the cells in their usual order, and not in the given roles.
	if t.isChosen || t.isUnordered {
		return false
	}
	return t.isOfOtherFormat(row) || t.isRecord(text, row)
}

// isUneven reports whether the number of a row's cells suggests that one was split or lost.
func (t *table) isUneven(row idlist.Row) bool {
	hasMore := len(row.Cells())-t.shift > t.Len()
	hasFewer := row.Len()-t.shift < t.Len()

	switch t.separator {
	case '\t': // no value contains a tab
		return false
	case ' ': // an empty cell vanishes between spaces
		return hasMore || hasFewer
	}
	return hasMore
}

// mayHaveMoved reports whether a separator within a cell may have moved a row's position or alleles.
func (t *table) mayHaveMoved(row idlist.Row) bool {
	own := slices.DeleteFunc([]int{t.chrom, t.pos, t.end, t.ref, t.alt, t.alleles}, func(c int) bool { return c < 0 })
	last := slices.Max(own)

	// Any other column before the variant's last may be the one that was split.
	areLeading := last < len(own) || t.haveFixedOrder()
	if !areLeading {
		return true
	}

	// The alleles themselves may be split, as C,G is in CSV without quotes.
	return spelling.IsBases(strings.Trim(t.cell(row, last+1), ".-"))
}

// hasVCFColumns reports whether the titles are those of VCF, up to ALT or at least up to INFO.
func (t *table) hasVCFColumns() bool {
	if [...]int{t.chrom, t.pos, t.id, t.ref, t.alt} != [...]int{0, 1, 2, 3, 4} {
		return false
	}
	if t.Len() == 5 {
		return true
	}
	return [...]int{t.qual, t.filter, t.column(infoRole)} == [...]int{5, 6, 7} && t.end < 0
}

// isRecord reports whether a row has the columns of VCF, and no value that R has changed. It then keeps its samples.
func (t *table) isRecord(text string, row idlist.Row) bool {
	if !t.hasVCFColumns() || t.shift > 0 {
		return false
	}

	// The parser of VCF reads one line, and does not split it at bars.
	if t.separator == '|' || strings.Contains(text, "\n") {
		return false
	}

	// CSV without quotes splits a list of alleles, and a record would then lack all but the first.
	if t.isUneven(row) && t.mayHaveMoved(row) {
		return false
	}

	// Samples are copied to the output, so they must be valid VCF already.
	isPlain := t.separator == '\t' && !row.IsQuoted
	if t.records != nil && !isPlain {
		return false
	}

	// R writes 1e+05 for a position, and TRUE or NA for an allele.
	if strings.ContainsAny(row.Cell(t.pos), "eE") {
		return false
	}
	ref, alt := row.Cell(t.ref), row.Cell(t.alt)
	return allele(ref) == ref && allele(alt) == alt
}

// isOfOtherFormat reports whether a line is no row of the table, but may be an ID, a name or a record of VCF.
func (t *table) isOfOtherFormat(row idlist.Row) bool {
	// The formats with several cells begin with the place. Below other titles, such a line is a faulty row.
	beginsWithPlace := t.chrom == 0 && t.pos == 1
	if !beginsWithPlace || t.shift > 0 {
		return row.Len() == 1
	}

	// A list may have 7 100 A/C, but only with a plain position and without quotes or commas.
	width := len(row.Cells())
	endsWithAlleles := width == 3 && t.alleles == 2
	if endsWithAlleles && t.fits(row, 0) {
		_, isPosition := spelling.Position(row.Cell(1))
		return isPosition && slices.Equal(strings.Fields(row.Text), row.Cells())
	}

	// The line is too short for a place and two alleles.
	if width < 4 {
		return true
	}

	// A record of VCF has its ID where these titles have ref.
	if t.ref == 2 && width > t.Len() {
		return row.Cell(2) == "." || spelling.IsKnownID(row.Cell(2))
	}
	return false
}

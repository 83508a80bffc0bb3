package input

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/lists"
)

// This file tells titles, captions and comments from the rows of a table.

// readComment looks for titles in a comment above the rows. It returns the line to pass on.
func (r *tableReader) readComment(line ensembl.Line) ensembl.Line {
	r.comment = withoutCommentMark(line.Text)
	if key := declaredDetail.FindStringSubmatch(line.Text); key != nil {
		r.declared = lists.AppendNew(r.declared, key[1])
	}

	if isColumnLine(line.Text) {
		return r.readColumnLine(line)
	}
	if r.choice != nil {
		return line
	}

	isMetadata := strings.HasPrefix(line.Text, "##")
	if isMetadata || r.hasCertainTitles() {
		return line
	}

	t := findTitles(r.comment)
	if t == nil {
		return line
	}
	t.line = line.Number
	r.titles, r.inComment = t, true

	// This is a VCF file that was saved as CSV.
	if t.haveSamples() {
		return r.restoreHeader(line)
	}
	return line
}

// numberSign matches a # that fills the first cell, as the title above the numbers of the rows.
var numberSign = regexp.MustCompile(`^#[\t,;]`)

func withoutCommentMark(text string) string {
	if numberSign.MatchString(text) {
		return text
	}
	return strings.TrimLeft(text, "# ")
}

// hasCertainTitles reports whether titles wait for their first row, and cannot be a mere remark.
func (r *tableReader) hasCertainTitles() bool { return r.titles != nil && !r.inComment }

// readTitles reports whether a line has titles, and if so ends the table above it.
func (r *tableReader) readTitles(line ensembl.Line) bool {
	if r.choice != nil {
		return r.readChosenTitles(line)
	}

	t := r.titlesIn(line.Text)
	if t == nil || !r.mayReplaceTitles(t) {
		return false
	}
	r.table = nil

	// A quoted title has a line break.
	if t.IsOpen {
		t = titlesAt(r.complete(line.Text, t.separator, nil), t.separator)
	}

	t.line = line.Number
	r.titles, r.inComment = t, false
	return true
}

// readChosenTitles is readTitles for chosen columns. Joined files repeat their titles, perhaps in another order.
func (r *tableReader) readChosenTitles(line ensembl.Line) bool {
	t := titlesAt(line.Text, r.layout.separator)
	isRepeated := t.Text == r.layout.Text
	if !isRepeated && !r.choice.isTitledBy(t) {
		return false
	}

	t.line = line.Number
	r.titles, r.table = t, nil
	return true
}

// titlesIn returns the titles in the current line, or nil.
func (r *tableReader) titlesIn(text string) *titles {
	t := findTitles(text)

	// Only the first line of a file may wait for the line below it.
	followsVariants := r.listed > 0 || r.table != nil
	if followsVariants || r.hasCertainTitles() {
		return t
	}

	// Several titles show their separator themselves.
	if t != nil && !t.mayBeSingle() {
		return t
	}

	// The line is a variant, whose client may be waiting for the result.
	if titlesAt(text, ' ').haveValues() {
		return t
	}

	below, _ := r.peek(0)
	return cmp.Or(titlesAbove(text, below), t)
}

// mayBeSingle reports whether the titles may be one title, such as Variant ID.
func (t *titles) mayBeSingle() bool {
	areTwoWords := t.separator == ' ' && t.Len() == 2
	return t.Len() == 1 || areTwoWords
}

// mayReplaceTitles reports whether new titles count. A stray word must not replace those that name a variant's parts.
func (r *tableReader) mayReplaceTitles(t *titles) bool {
	// Within a table, a faulty row may hold a word such as SNP.
	if r.table != nil {
		isRepeated := slices.Equal(t.Cells(), r.table.Cells())
		if !isRepeated && t.siteRoles() < 3 {
			return false
		}
	}

	if !r.hasCertainTitles() {
		return true
	}

	// A first row without a variant may have one such word, as "Control,none,SNP" has.
	mayBeRow := t.siteRoles() < 2 && len(t.Cells()) <= len(r.titles.Cells())
	if mayBeRow && !r.titles.mayBeSingle() && t.separator == r.titles.separator {
		isRepeated := slices.Equal(t.Cells(), r.titles.Cells())
		if isRepeated || !r.areProvedBelow(t) {
			return isRepeated
		}
	}

	// Of two rows of titles, the one that names more parts counts.
	return t.siteRoles() >= r.titles.siteRoles()
}

// areProvedBelow reports whether new titles stand above variants, and above no fewer than the earlier titles do.
func (r *tableReader) areProvedBelow(t *titles) bool {
	if !t.has(wholeRole) {
		return false
	}

	r.peek(judgedRows)
	rows := r.firstRows(t, idlist.Row{})
	return t.variantsIn(rows) >= max(r.titles.variantsIn(rows), 1)
}

// variantsIn counts the variants in the columns whose titles promise whole ones.
func (t *titles) variantsIn(rows []idlist.Row) (n int) {
	for _, row := range rows {
		for _, column := range t.columns[wholeRole] {
			if isRanked(row.Cell(column)) {
				n++
			}
		}
	}
	return n
}

// longestCaption limits the bytes of a line that is examined as a caption.
const longestCaption = 2000

// phrase matches the start of "Table S1" and "My variants".
var phrase = regexp.MustCompile(`^"?(?:\pL\p{Ll}+:? |\pL+:? \pL\p{Ll}+\b)`)

// isPhrase reports whether a line begins with words, and is no variant.
func isPhrase(text string) bool {
	if len(text) > longestCaption || !phrase.MatchString(text) {
		return false
	}

	// The name of a gene or a sequence can look like a word.
	if hgvs.Resembles(text) {
		return false
	}
	e := spelling.Recognise(text, spelling.Unknown)
	return e.Fields == nil && !spelling.IsKnownID(e.Text)
}

// isCaption reports whether a line is a phrase above the titles of a table. Any other phrase must get an error.
func (r *tableReader) isCaption(text string) bool {
	isBelowTitles := r.titles != nil && r.titles.siteRoles() > 1
	if r.listed > 0 || isBelowTitles {
		return false
	}
	if !isPhrase(text) {
		return false
	}

	for i := range mostLinesAbove {
		below, ok := r.peek(i)
		if findTitles(below) != nil {
			return true
		}
		if !ok || len(below) > longestCaption {
			return false
		}

		// The variants begin without titles.
		if !isBlank(below) && !isPhrase(below) {
			return false
		}
	}
	return false
}

// areRemark reports whether the words of a comment fail to describe the first row.
func (t *titles) areRemark(below string) bool {
	row, _ := idlist.CutRow(below, t.separator)
	if row.Len() == 1 || row.Len() < len(t.Cells()) {
		return true
	}

	// Below the title #, a further cell is a remark beside the table.
	if len(row.Cells()) > t.Len() {
		return !numberSign.MatchString(t.Text)
	}

	// A sentence has spaces, and some words that are no titles.
	if t.separator != ' ' || len(t.columns) == t.Len() {
		return false
	}

	// A label such as "format:" stands above no column.
	if strings.HasSuffix(t.Cell(0), ":") {
		return true
	}

	// A sentence may have the row's width by chance, so its words must also lead to a variant.
	table, _ := newTable(t, row)
	if table == nil {
		return true
	}
	lacksColumns := table.alt == unknownColumn || table.chrom == unknownColumn
	return lacksColumns || !table.fits(row, 0)
}

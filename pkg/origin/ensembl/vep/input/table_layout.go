package input

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/textfile"
)

// This file finds the cells of a table whatever its titles are, in order to choose, show or repeat them.

// firstLines is the beginning of a table, with any captions.
type firstLines struct {
	texts  []string
	number int // of the first line
}

// readAhead returns a line and those that follow it, without passing them on.
func (r *tableReader) readAhead(first ensembl.Line) firstLines {
	const mostLines = 1000

	texts := []string{first.Text}
	size := len(first.Text)
	for i := 0; i < mostLines && size < ensembl.MaxLine; i++ {
		text, ok := r.peek(i)
		if !ok {
			break
		}

		texts = append(texts, text)
		size += len(text)
	}
	return firstLines{texts, first.Number}
}

// titles reads the i-th line as titles. A quoted title may continue on the next lines.
func (l firstLines) titles(i int, separator byte) *titles {
	end := min(i+mostLinesAbove, len(l.texts))
	t := titlesAt(strings.Join(l.texts[i:end], "\n"), separator)
	t.line = l.number + i + strings.Count(t.Text, "\n")
	return t
}

// chosenTitles returns the line that has all titles of a choice, or nil.
func (l firstLines) chosenTitles(choice Choice) *titles {
	for _, separator := range []byte(idlist.Separators) {
		for i := range min(len(l.texts), mostLinesAbove+1) {
			t := l.titles(i, separator)

			// A vector of R has one title, so only the numbered row below it shows the separator.
			numbered := titlesAbove(l.texts[i], at(l.texts, i+1))
			if t.Len() == 1 && numbered != nil {
				t = l.titles(i, numbered.separator)
			}

			if choice.isTitledBy(t) {
				return t
			}
		}
	}
	return nil
}

// findLayout returns the titles of the table that begins with a line. They are empty if it has none.
func (r *tableReader) findLayout(first ensembl.Line) *titles {
	lines := r.readAhead(first)
	if t := lines.chosenTitles(r.choice); t != nil {
		return t
	}

	separator, header, width := idlist.Layout(strings.Join(lines.texts, "\n"))
	top := lines.titles(header, separator)
	if findTitles(lines.texts[header]) != nil {
		return top
	}

	// Unknown words are titles too, unless that would drop a variant in their line or above it.
	hasValues := slices.ContainsFunc(slices.Concat(top.Cells(), lines.texts[:header]), isPositionOrVariant)
	if width > 1 && !hasValues {
		return top
	}

	// Many programs write their titles as a comment.
	comment := titlesAt(r.comment, separator)
	fitsRows := width > 1 && comment.Len() == width
	if fitsRows || r.choice.isTitledBy(comment) {
		return comment
	}

	emptyTitles := `""` + strings.Repeat(string(separator)+`""`, width-1)
	return titlesAt(emptyTitles, separator)
}

func isPositionOrVariant(cell string) bool {
	afterChromosome := cell[strings.IndexByte(cell, ':')+1:]
	return isNumber(afterChromosome) || isRanked(cell)
}

// nextReported is like next, but tells a command how the rows are read.
func (r *tableReader) nextReported() (ensembl.Line, error) {
	line, err := r.next()
	if err != nil {
		r.remarkOnColumns()
		return line, err
	}
	if r.layout == nil {
		return line, nil
	}

	if !r.isRow(line) {
		// The user's table returns with one line of titles, and then only rows.
		if r.Titles != nil {
			line.Text = ""
		}

		// Unknown titles would pass for an ID, and get advice about rsIDs. Every variant has a digit.
		if line.Number == r.layout.line && line.Text != "" && !hasDigit(line.Text) {
			line.Fault = "The line has no variant, and no known titles of columns"
		}
		return line, nil
	}

	if r.first == nil {
		r.reportColumns()
	}
	r.remarkOnIDs(line)

	if r.Titles == nil {
		return line, nil
	}
	return r.withUserCells(line)
}

// isRow reports whether a line that next has returned is a row of the user's table.
func (r *tableReader) isRow(line ensembl.Line) bool {
	// If the titles are unknown, next passes them on as if they were variants.
	hasBegun := r.first != nil || r.latest != nil
	if !hasBegun && line.Number <= r.layout.line {
		return false
	}

	// Only the user's own table has a place for a row that is commented out.
	if textfile.IsComment(line.Text) {
		above := cmp.Or(r.latest, tableOf(r.layout))
		return r.Titles != nil && r.titles == nil && above.hasMarkedRow(r.row)
	}
	return !isBlank(line.Text)
}

// remarkOnColumns names the columns that were read. It comes last, because any row may be the first to fill one.
func (r *tableReader) remarkOnColumns() {
	t := r.latest
	if t == nil {
		return
	}
	r.latest = nil

	// The column has only the place of INFO.
	if !t.has(infoRole) && !t.hasInfo {
		t.info = -1
	}
	r.Remark("The table was read as " + r.spell(t.choice()))

	if names := t.leftOut(); len(names) > 0 && r.Titles == nil {
		r.Remark("These columns are left out: " + strings.Join(names, ", ") + ". --format appended keeps them.")
	}
}

// remarkOnIDs says once which alleles an ID stands for.
func (r *tableReader) remarkOnIDs(line ensembl.Line) {
	if r.hasIDs || r.first.Len() <= 1 {
		return
	}

	name, _, _ := strings.Cut(line.Text, string(r.first.separator))
	r.hasIDs = spelling.IsKnownID(strings.Trim(name, `"`))

	switch {
	case r.hasIDs && line.Alleles != "":
		r.Remark("Each ID stands only for the alleles in its row. Your genotypes were not read.")
	case r.hasIDs:
		r.Remark("Each ID stands for all its known alleles. Your alleles and genotypes were not read.")
	}
}

// reportColumns tells the command the titles, and how to choose other columns. It is called at the first row.
func (r *tableReader) reportColumns() {
	t := cmp.Or(r.latest, tableOf(r.layout))
	row := t.cut(r.row)
	r.first = t.titles

	if r.latest == nil {
		t.markMissing()
	}

	// A list and a VCF file leave nothing to choose.
	if row.Len() > 1 && !varfile.AreTitles(varfile.SplitTitles(r.comment)) {
		r.Offer(r.offer(t, row) + r.offerOtherForm(t))
	}

	if r.Titles != nil {
		r.reportTitles(t, row)
	}
}

package input

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/idlist"
	"mirrornet/pkg/util/textfile"
)

// This file reads the lines below the titles that begin with #. Below "Sample,Chr,Pos,Ref,Alt" or "Chr,Pos,Ref,Alt":
//
//	#3a,7,100,T,C    is a row like any other
//	#7,100,T,C       is commented out; it keeps its place in the user's table, without a result
//	# checked twice  is a comment, because it has neither the table's number of cells nor a variant in its columns

// isMarked reports whether a line begins with #. A spreadsheet puts quotes around a comment that has a separator.
func isMarked(text string) bool { return textfile.IsComment(strings.TrimPrefix(text, `"`)) }

// standsByItself reports whether a line is a comment, or has the cells of a whole row.
func (t *titles) standsByItself(text string) bool {
	row, _ := idlist.CutRow(text, t.separator)
	return isMarked(text) || row.Len() >= t.Len()
}

// holdMarkedRow reports whether a line that begins with # has the number of cells of these titles. t may be nil.
func (t *titles) holdMarkedRow(text string) bool {
	if t == nil || t.Len() < 2 {
		return false
	}

	// A spreadsheet fills this line of the header up with empty cells.
	if _, ok := statedCounting(text); ok {
		return false
	}

	// Joined files repeat their titles.
	if slices.Equal(titlesAt(withoutCommentMark(text), t.separator).Cells(), t.Cells()) {
		return false
	}

	// A row may begin with a name that has no title.
	row, _ := idlist.CutRow(text, t.separator)
	hasAll := row.Len() >= cmp.Or(len(t.Cells()), t.Len())
	return hasAll && len(row.Cells()) <= t.Len()+1
}

// hasMarkedRow reports whether a line that begins with # is a row of the table. Programs leave out empty last cells,
// so a line of any width is a row if it has a variant in the table's columns.
func (t *table) hasMarkedRow(text string) bool {
	if t.holdMarkedRow(text) {
		return true
	}

	// In a sentence, a word such as rs699 may stand in a column of variants by chance.
	if t.whole >= 0 && t.separator == ' ' {
		return false
	}

	row, _ := idlist.CutRow(text, t.separator)
	mayHaveName := !t.isAligned && t.mayHaveName(row)
	return row.Len() > 1 && (t.fits(row, t.shift) || (mayHaveName && t.fits(row, 1)))
}

// wouldHaveMarkedRow is like hasMarkedRow for titles that wait for their first row.
func (r *tableReader) wouldHaveMarkedRow(text string) bool {
	if r.titles == nil {
		return false
	}
	if r.titles.holdMarkedRow(text) {
		return true
	}

	row, _ := idlist.CutRow(text, r.titles.separator)
	t, err := r.proposeTable(r.titles, []idlist.Row{row})
	return t != nil && err == nil && t.hasMarkedRow(text)
}

// isFirstMarkedRow reports whether a line that begins with # is the first row of a table. It extends the line to
// that row.
func (r *tableReader) isFirstMarkedRow(line *ensembl.Line) bool {
	if r.hasCertainTitles() {
		r.cut(r.titles, line)
	}
	if !r.wouldHaveMarkedRow(line.Text) {
		return false
	}

	// Of several comments above the rows, the last may have the titles.
	return !r.inComment || findTitles(withoutCommentMark(line.Text)) == nil
}

// prose matches "# withdrawn", but no name such as "# 3a" or "#control".
var prose = regexp.MustCompile(`\s\pL[\p{Ll}\p{Lo}]`)

// isCommentedOut reports whether the # of a row stands before a part of its variant, or before a mere remark.
func (t *table) isCommentedOut(row idlist.Row) bool {
	if len(row.Cells()) == 1 {
		return true
	}

	t.align(row)
	if prose.MatchString(row.Cell(0)) && !t.fits(row, t.shift) {
		return true
	}

	read := []int{t.whole, t.chrom, t.pos, t.end, t.ref, t.alt, t.firstAlt, t.alleles, t.strand}
	return t.shift == 0 && slices.Contains(slices.Concat(read, t.variants, t.genes, t.transcripts), 0)
}

// asComment removes the quote that would hide a line's #, and the line breaks that would end the comment.
func asComment(line ensembl.Line) ensembl.Line {
	line.Text = strings.ReplaceAll(strings.TrimPrefix(line.Text, `"`), "\n", " ")
	return line
}

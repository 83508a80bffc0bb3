package input

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/idlist"
)

// This file reads the lines below the titles that begin with #. Below "Sample,Chr,Pos,Ref,Alt" or "Chr,Pos,Ref,Alt":
//
//	#3a,7,100,T,C    is a row like any other
//	#7,100,T,C       is commented out; it keeps its place in the user's table, without a result
//	# checked twice  is a comment, because it lacks the table's number of cells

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

	// A quoted cell may continue on the next line, and a row may begin with a name that has no title.
	row, _ := idlist.CutRow(text, t.separator)
	hasAll := row.Len() >= cmp.Or(len(t.Cells()), t.Len()) || (row.IsOpen && row.Len() > 1)
	return hasAll && len(row.Cells()) <= t.Len()+1
}

// isFirstMarkedRow reports whether a line that begins with # is the first row of a table.
func (r *tableReader) isFirstMarkedRow(text string) bool {
	if !r.titles.holdMarkedRow(text) {
		return false
	}

	// Of several comments above the rows, the last may have the titles.
	return !r.inComment || findTitles(withoutCommentMark(text)) == nil
}

// isCommentedOut reports whether the # of a row stands before a part of its variant, or before a mere remark.
func (t *table) isCommentedOut(row idlist.Row) bool {
	if len(row.Cells()) == 1 {
		return true
	}

	t.align(row)
	read := []int{t.whole, t.chrom, t.pos, t.end, t.ref, t.alt, t.firstAlt, t.alleles, t.strand}
	return t.shift == 0 && slices.Contains(slices.Concat(read, t.variants, t.genes, t.transcripts), 0)
}

// asComment removes the quote that would hide a line's #.
func asComment(line ensembl.Line) ensembl.Line {
	line.Text = strings.TrimPrefix(line.Text, `"`)
	return line
}

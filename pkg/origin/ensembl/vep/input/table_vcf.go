package input

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/protocol/idlist"
)

// This file reads the tables whose titles begin with CHROM, POS, ID, REF and ALT. PLINK writes them, and so does a user
// who inserts or deletes a column of a VCF file. Their titles tell which column is QUAL, FILTER or INFO.

// recordColumns tells which columns of a table follow INFO in its records: FORMAT and the samples, if any.
type recordColumns struct{ format, end int }

// isColumnLine reports whether a comment begins as the line #CHROM of VCF does.
func isColumnLine(text string) bool {
	names := varfile.SplitTitles(text)
	return beginLikeVCF(names) && strings.EqualFold(names[0], "#CHROM")
}

func beginLikeVCF(names []string) bool {
	return len(names) > altColumn && varfile.AreTitles(names[:altColumn+1])
}

// haveSamples reports whether the titles are those of a VCF file with genotypes.
func (t *titles) haveSamples() bool { return beginLikeVCF(t.Cells()) && t.named("FORMAT") >= 0 }

// readColumnLine reads the line #CHROM, and returns the line to pass on.
func (r *tableReader) readColumnLine(line ensembl.Line) ensembl.Line {
	// The chosen cells have no samples, so the output must not name any.
	if r.choice != nil {
		line.Text = ""
		return line
	}

	t := findTitles(r.comment)

	// The records of VCF need no rewriting. Their titles are needed only to repeat them.
	if varfile.AreTitles(varfile.SplitTitles(line.Text)) {
		r.listed = mostLinesAbove + 1
		if r.Titles != nil {
			r.layout = t
		}
		return line
	}
	if t == nil {
		return line
	}

	t.line = line.Number
	r.titles = t
	return r.restoreHeader(line)
}

// restoreHeader returns VCF's line #CHROM in place of the waiting titles, and has their rows written as records.
func (r *tableReader) restoreHeader(line ensembl.Line) ensembl.Line {
	t := r.titles
	t.records, r.inComment = &recordColumns{}, false

	names := []string{"#CHROM", "POS", "ID", "REF", "ALT"}
	if t.haveSamples() || t.named("FILTER") >= 0 {
		names = append(names, "QUAL", "FILTER", "INFO")
	}

	// The user's own table repeats the samples itself.
	if t.haveSamples() && r.Titles == nil {
		all := t.allCells(t.Row)
		*t.records = recordColumns{t.named("FORMAT"), len(all)}
		names = append(names, all[t.records.format:]...)
	}

	line.Text = strings.Join(names, "\t")
	return line
}

// allCells returns the cells of a row, without empty ones at the end. A cohort has more than an [idlist.Row] keeps.
func (t *titles) allCells(row idlist.Row) []string {
	if !row.IsFull() {
		return row.Cells()
	}

	cells := idlist.PaddedCells(row.Text, t.separator)
	for len(cells) > 0 && strings.TrimSpace(cells[len(cells)-1]) == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

// appendSamples appends a row's FORMAT and samples to its fixed columns.
func (t *table) appendSamples(fields []string, row idlist.Row) []string {
	cells := t.allCells(row)
	for column := t.records.format; column < t.records.end; column++ {
		fields = append(fields, cmp.Or(cleanCell(at(cells, column+t.shift)), "."))
	}
	return fields
}

// leftOut names the columns that the records of a table lack, if its titles begin like those of VCF.
func (t *table) leftOut() (names []string) {
	if t.isChosen || !beginLikeVCF(t.Cells()) {
		return nil
	}

	end := len(t.Cells())
	if t.haveSamples() {
		end = t.named("FORMAT")
	}

	for column := altColumn + 1; column < end; column++ {
		if !slices.Contains([]int{t.qual, t.filter, t.info, t.end}, column) {
			names = append(names, t.nameOf(column))
		}
	}
	return names
}

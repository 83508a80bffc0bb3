package input

import (
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/idlist"
)

// This file gives the cells with which the output repeats the user's table. A sample of VCF gets a further column with
// only its genotype, because a spreadsheet cannot filter for the 0/1 in 0/1:12,9:99.

// These columns of VCF count from 0.
const (
	formatColumn = columns
	firstSample  = formatColumn + 1
)

const genotypeSuffix = "_GT"

// reportTitles fixes the number of the user's columns, and tells the command their titles.
func (r *tableReader) reportTitles(t *table, first idlist.Row) {
	// A later row may be wider, or be the first to show that the rows have names.
	for _, row := range r.firstRows(t.titles, first) {
		r.width = max(r.width, len(row.Cells()))
		if t == r.table {
			t.align(row)
		}
	}

	names := append(make([]string, t.shift), idlist.PaddedCells(t.Text, t.separator)...)
	r.width = max(r.width, len(names))
	names = withWidth(names, r.width)

	// Chosen columns may place the variant elsewhere than CHROM to ALT do.
	if t.isOfVCF() && r.choice == nil && r.FoundVCF != nil {
		r.FoundVCF()
	}

	if t.isOfVCF() && t.haveSamples() {
		for _, sample := range samplesToSplit(names[firstSample:]) { // t has only the first columns of a cohort
			names = append(names, strings.TrimSpace(sample)+genotypeSuffix)
			r.samples++
		}
	}

	titles, _ := r.Cells.OfUser(names)
	r.Titles(titles)
}

// samplesToSplit returns those of the titles after FORMAT that get a column of genotypes. A table that was annotated
// before goes on with its results, and may have such columns already.
func samplesToSplit(titles []string) []string {
	if results := slices.Index(titles, "vep_LINE"); results >= 0 {
		titles = titles[:results]
	}
	for len(titles) > 0 && strings.TrimSpace(titles[len(titles)-1]) == "" {
		titles = titles[:len(titles)-1]
	}

	if len(titles) > 0 && slices.Contains(titles, titles[0]+genotypeSuffix) {
		return nil
	}
	return titles
}

// isOfVCF reports whether the titles are those of a VCF file. A table may have CHROM to ALT and other columns.
func (t *table) isOfVCF() bool {
	return t.shift == 0 && vcfTitles.MatchString(strings.Join(t.Cells(), " ")) && t.column(infoRole) == columns-1
}

// withUserCells adds the cells that the output repeats.
func (r *tableReader) withUserCells(line ensembl.Line) (ensembl.Line, error) {
	// The cells of a second table would stand below the titles of the first.
	if r.latest != nil && !slices.Equal(r.latest.Cells(), r.first.Cells()) {
		return line, ensembl.BadRequest("Line %d belongs to a second table. Give each table its own file", line.Number)
	}

	cells := withWidth(idlist.PaddedCells(r.row, r.first.separator), r.width)
	if r.samples > 0 {
		at := slices.Index(strings.Split(strings.TrimSpace(cells[formatColumn]), ":"), "GT")
		for _, sample := range cells[firstSample:][:r.samples] {
			cells = append(cells, itemOf(sample, at))
		}
	}

	line.Row, line.Guarded = r.Cells.OfUser(cells)
	return line, nil
}

// withWidth returns exactly width cells. Further cells join the last.
func withWidth(cells []string, width int) []string {
	cells = append(cells, make([]string, max(width-len(cells), 0))...)
	if strings.Join(cells[width:], "") != "" {
		cells[width-1] = strings.TrimSpace(strings.Join(cells[width-1:], " "))
	}
	return cells[:width]
}

// itemOf returns the item of a sample's cell that has an index in FORMAT, or "" if there is none.
func itemOf(sample string, index int) string {
	for item := range strings.SplitSeq(sample, ":") {
		if index == 0 {
			return strings.TrimSpace(item)
		}
		index--
	}
	return ""
}

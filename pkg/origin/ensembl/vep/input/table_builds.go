package input

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/util/textfile"
)

// This file heeds a column that names each row's assembly. What it means depends on its values:
//
//	the column names      as in                           a row of another assembly
//	several assemblies    ClinVar's variant_summary.txt   gets an error, and is not judged
//	only one              a MAF file, also a lifted one   is in doubt, as below a header; its alleles may overrule that
//
// The column is ignored if the title of the positions names their assembly. The dashboard's annotate/assembly.js has
// the same rules.

var assemblyTitle = regexp.MustCompile(vocabulary.Assembly)

// These limit the search for a second assembly. A server holds the lines of many clients, and a command of only one.
const (
	linesAheadOfStream, bytesAheadOfStream   = 1000, ensembl.MaxLine
	linesAheadOfCommand, bytesAheadOfCommand = 200_000, 64 << 20
)

// assemblyColumn is such a column of the current table.
type assemblyColumn struct {
	titles *titles
	column int

	first      string // the assembly of the first row that names one
	isSeveral  bool
	isSearched bool // the rows ahead were searched for a second assembly

	named    map[string]string     // the assemblies of the first few values
	findings map[string]rowFinding // by assembly; they are too slow to work out for each row
}

// rowFinding is what a row of an assembly is told. It is empty unless that is another one than is wanted.
type rowFinding struct{ fault, doubt string }

// assemblyColumnOf returns nil unless some titles have such a column. places has the columns of the position, or -1.
func assemblyColumnOf(t *titles, places ...int) *assemblyColumn {
	// Beside pos_hg38, the column tells from which assembly each row was lifted.
	if slices.ContainsFunc(places, func(place int) bool { return place >= 0 && len(assembliesIn(t.Cell(place))) == 1 }) {
		return nil
	}

	column := slices.IndexFunc(t.Cells(), func(title string) bool {
		return len(title) <= longestTitle && assemblyTitle.MatchString(withoutNoise(title))
	})
	if column < 0 {
		return nil
	}
	return &assemblyColumn{titles: t, column: column, named: map[string]string{}, findings: map[string]rowFinding{}}
}

// placeColumns returns the columns that tell where a row's variant is. Some may be -1.
func (t *table) placeColumns() []int {
	if t.whole >= 0 {
		return []int{t.whole}
	}
	return []int{t.pos, t.end, t.chrom}
}

// read notes and returns the common assembly that a row names, or "".
func (c *assemblyColumn) read(row string, shift int) string {
	const mostRemembered = 100

	cell := c.titles.cut(row).Cell(c.column + shift)
	if len(cell) > longestTitle {
		return ""
	}

	name, isKnown := c.named[cell]
	if !isKnown {
		name = assemblyInCell(cell)
	}
	if !isKnown && len(c.named) < mostRemembered {
		c.named[cell] = name
	}

	c.first = cmp.Or(c.first, name)
	c.isSeveral = c.isSeveral || (name != "" && name != c.first)
	return name
}

func assemblyInCell(cell string) string {
	// MAF writes only the number of the build.
	if isNumber(cell) && len(cell) == len("37") {
		cell = "b" + cell
	}

	if named := assembliesIn(cell); len(named) == 1 {
		return named[0]
	}
	return ""
}

// withAssemblyOfRow gives a line an error or a doubt if its row names another assembly.
func (r *tableReader) withAssemblyOfRow(line ensembl.Line) ensembl.Line {
	c := r.assemblies
	if c == nil || isBlank(line.Text) || textfile.IsComment(line.Text) {
		return line
	}

	shift := 0
	if r.table != nil {
		shift = r.table.shift
	}
	found := c.findingOn(c.read(r.row, shift), cmp.Or(r.StatedAssembly, r.Assembly))

	// An ID holds on every assembly.
	if found.fault == "" || line.Fault != "" || !hasPosition(line.Text) {
		return line
	}

	r.searchSecondAssembly(shift)
	switch {
	case c.isSeveral:
		line.Fault, line.Unordered = found.fault, false
	case r.StatedAssembly == "":
		line.Doubt = found.doubt
	}
	return line
}

// findingOn compares the assembly that a row names, if any, with the one that is wanted in all rows.
func (c *assemblyColumn) findingOn(named, wanted string) rowFinding {
	found, isKnown := c.findings[named]
	if isKnown {
		return found
	}

	if named != "" && named != wanted && otherAssemblyOf([]string{named}, wanted) != "" {
		title := c.titles.Cell(c.column)
		found.doubt = fmt.Sprintf("The column '%.60s' names %s, but this genome is %s", title, named, wanted)
		found.fault = fmt.Sprintf("The row is of %s, and only the rows of %s are annotated. To get the others, name their "+
			"assembly with %s. If all rows are lifted already, rename the column '%.60s'", named, wanted, AssemblyParam, title)
	}
	c.findings[named] = found
	return found
}

// searchSecondAssembly reads ahead once, because a table may be sorted by its assemblies.
func (r *tableReader) searchSecondAssembly(shift int) {
	c := r.assemblies
	if c.isSearched {
		return
	}
	c.isSearched = true

	lines, bytes := linesAheadOfStream, bytesAheadOfStream
	if r.Remark != nil {
		lines, bytes = linesAheadOfCommand, bytesAheadOfCommand
	}

	for i := 0; i < lines && bytes > 0 && !c.isSeveral; i++ {
		text, ok := r.peek(i)
		if !ok {
			return
		}

		bytes -= len(text)
		if !textfile.IsComment(text) {
			c.read(text, shift)
		}
	}
}

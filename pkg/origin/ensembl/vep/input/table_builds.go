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
// The dashboard's annotate/assembly.js has the same rules.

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

	named map[string]string // the assemblies of the first few values
}

// assemblyColumnOf returns nil unless some titles have such a column.
func assemblyColumnOf(t *titles) *assemblyColumn {
	column := slices.IndexFunc(t.Cells(), func(title string) bool {
		return len(title) <= longestTitle && assemblyTitle.MatchString(withoutNoise(title))
	})
	if column < 0 {
		return nil
	}
	return &assemblyColumn{titles: t, column: column, named: map[string]string{}}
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
	named, wanted := c.read(r.row, shift), cmp.Or(r.StatedAssembly, r.Assembly)

	// An ID holds on every assembly.
	isOther := named != "" && named != wanted && otherAssemblyOf([]string{named}, wanted) != ""
	if !isOther || line.Fault != "" || !hasPosition(line.Text) {
		return line
	}

	r.searchSecondAssembly(shift)
	switch {
	case c.isSeveral:
		line.Unordered = false
		line.Fault = fmt.Sprintf("The row is of %s, and only the rows of %s are annotated. To get the others, name their "+
			"assembly with %s", named, wanted, AssemblyParam)
	case r.StatedAssembly == "":
		line.Doubt = fmt.Sprintf("The column '%.60s' names %s, but this genome is %s", c.titles.Cell(c.column), named, wanted)
	}
	return line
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

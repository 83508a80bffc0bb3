package scores

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/format/fasta"
	"mirrornet/pkg/genome/format/tabix"
)

// table is a file of a source. One of File, rows and fasta holds its data.
type table struct {
	*tabix.File
	rows  map[string][][]string // the cells of the lines, by transcript or gene
	fasta *fasta.File

	name, version string
	detected      string            // the assembly, if the file tells it
	sequences     map[string]string // the table's sequence names by normalized name
	names         []string          // column names
	header        []string

	spellings []spelling            // of all sequences, in the file's order
	similar   map[string][]spelling // by roughName
	pinned    string                // if set, every query reads this sequence; see Source.On

	numbers       map[string]string // see declaredFields
	ofTranscripts map[string]bool   // whether a column has an item for each transcript, where that is known

	cells      map[string]placed
	values     []placed // in the order of Outputs
	only, skip []placed
	attributes placed

	// learnShape sets these.
	impliesAlleles bool // the settings leave the match open, and the table has alleles
	padsAlleles    bool // some rows are not in their shortest form
	isDense        bool // most rows lie within usualPadding of the one before
	basesAt        int  // the column of ref, or else of alt
	endAt          int  // the column of a row's last position, or 0
	order          order
}

// placed is a cell with its 1-based column numbers. They are 0 if the table lacks the column.
type placed struct {
	cell
	at, withAt int
	regexp     *regexp.Regexp

	number     string // as in the header of a VCF file
	staysWhole bool   // its lists are not of the row's transcripts
}

func (p placed) isWholeCell() bool { return p.part == 0 && p.key == "" && p.regexp == nil }

func (t *table) isVCF() bool {
	return t.File != nil && (t.Columns().VCF || slices.Contains(t.names, "INFO"))
}

func (t *table) close() {
	if t.File != nil {
		t.File.Close()
	}
	if t.fasta != nil {
		t.fasta.Close()
	}
}

// openIndexed opens a table with a tabix index. line is that of the file's name in the settings.
func (t *table) openIndexed(s *settings, line int) (err error) {
	t.File, err = tabix.Open(t.name)
	if err != nil && s.match == byPosition && s.has("gene", "transcript") {
		return lineError(line, "%w. If the table has no positions, write match: name", err)
	}
	if err != nil {
		return lineError(line, "%w", err)
	}

	header, err := t.Header()
	if err != nil {
		return lineError(line, "%w", err)
	}

	for _, text := range slices.Backward(header) {
		t.names = columnNames(text)
		if len(t.names) > 1 {
			break
		}
	}

	t.version = t.Version()
	t.detected = t.assembly(header)
	t.header, t.numbers = header, declaredFields(header)

	for _, name := range t.Sequences() {
		t.addSequence(spelling{name, name})
	}

	if err := t.checkSorted(s.chromosome, t.Columns().Sequence); err != nil {
		return err
	}
	if err := t.checkSorted(s.position, t.Columns().Start); err != nil {
		return err
	}
	if err := t.placeAll(s); err != nil {
		return err
	}

	if err := t.learnShape(s); err != nil {
		return lineError(line, "%w", err)
	}
	if err := t.checkCommas(s); err != nil {
		return lineError(line, "%s: %w", t.name, err)
	}
	return nil
}

func columnNames(line string) []string { return strings.Split(strings.TrimLeft(line, "# "), "\t") }

// checkSorted reports an error if a setting names another column than the index does.
func (t *table) checkSorted(column setting, indexed int) error {
	if column.text == "" {
		return nil
	}

	n, err := t.column(column.text)
	switch {
	case err != nil:
		return lineError(column.line, "%w", err)
	case n != indexed:
		return lineError(column.line,
			"%s is column %d, and %s is sorted and indexed by column %d: name that one, or sort the table and run "+
				"tabix again", column.text, n, t.name, indexed)
	}
	return nil
}

// placeAll resolves the columns named in the settings.
func (t *table) placeAll(s *settings) (err error) {
	place := func(c cell) placed {
		p, e := t.place(c)
		if e != nil && err == nil {
			err = lineError(cmp.Or(c.column.line, s.line), "%w", e)
		}
		return p
	}

	t.cells = map[string]placed{}
	for _, name := range cellNames {
		c := s.cells[name]
		older := name == "transcript" && c.column.line == 0 && s.match == byAllele // as REVEL's tables once were
		c.optional = c.optional || older

		p := place(c)
		if p.at != 0 {
			t.cells[name] = p
		}
	}

	for _, v := range s.values {
		p := place(v.cell)
		if v.Type == Number && p.number != eachAllele { // the settings say that an allele has one number
			p.number = eachAlt
		}
		t.values = append(t.values, p)
	}
	if len(s.values) > 0 && !slices.ContainsFunc(t.values, func(p placed) bool { return p.at != 0 }) {
		place(cell{column: s.values[0].column}) // at least one of the optional columns is needed
	}

	filters := func(all []filter) (list []placed) {
		for _, f := range all {
			p := place(cell{column: f.column, pattern: f.pattern, optional: f.column.line == 0})
			if p.at != 0 {
				list = append(list, p)
			}
		}
		return list
	}

	t.only = filters(s.only)
	t.skip = filters(s.skip)
	t.attributes = place(cell{column: s.attributes})
	return err
}

// place resolves the columns of a cell.
func (t *table) place(c cell) (p placed, err error) {
	p.cell = c
	if c.column.text == "" {
		return p, nil
	}

	p.at, err = t.column(c.column.text)
	for _, other := range c.others {
		if p.at == 0 {
			p.at, _ = t.column(other)
		}
	}
	if p.at == 0 && !c.optional {
		return p, err
	}

	p.staysWhole = staysWhole(at(t.names, p.at))
	p.number = eachAlt // a plain table that lists alleles has no other way to give each a value
	if t.isVCF() {
		p.number = t.numbers[c.key]
	}

	if c.pattern != "" {
		p.regexp = regexp.MustCompile(c.pattern) // checked with the settings
	}
	if c.with == "" {
		return p, nil
	}
	p.withAt, err = t.column(c.with)
	return p, err
}

// column resolves a case-insensitive column name or a column number.
func (t *table) column(text string) (int, error) {
	for i, name := range t.names {
		if strings.EqualFold(strings.TrimSpace(name), strings.TrimLeft(text, "#")) {
			return i + 1, nil
		}
	}

	headless := len(t.names) < 2
	n, err := strconv.Atoi(text)

	switch {
	case err == nil && n > 0 && (n <= len(t.names) || headless):
		return n, nil
	case headless:
		return 0, fmt.Errorf("%s has no column %s: it has no header line, so use column numbers starting at 1", t.name,
			text)
	}
	return 0, errors.New(t.name + " has no column " + text + ": its columns are " +
		strings.Join(t.names[:min(len(t.names), 30)], ", "))
}

// passes reports whether the row passes the filters only and skip.
func (r *Row) passes() bool {
	for _, f := range r.table.only {
		if !f.regexp.MatchString(at(r.cells, f.at)) {
			return false
		}
	}
	return !slices.ContainsFunc(r.table.skip, func(f placed) bool { return f.regexp.MatchString(at(r.cells, f.at)) })
}

package output

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
)

// File is the form of a response in VCF or TSV. It does not change after the header is read.
type File struct {
	varfile.Layout
	data    *source.Data
	TSV     bool
	table   *varfile.Table // nil unless TSV has one of VEP's layouts
	escape  varfile.Escaping
	Own     varfile.TSV // for TSV in its own layout
	Fields  []string    // names of the columns
	columns []column
	runs    []run

	separator     byte   // between columns
	separators    string // one for each column
	plugins       bool   // some columns are those of plugins
	namesVariants bool   // nameColumn is among the columns

	source, command string // for the header
}

// NewFile returns the file for the format of a request, or nil for NDJSON.
func NewFile(c ensembl.Call, data *source.Data, o Options) *File {
	if c.Format != apispec.VCF && c.Format != apispec.TSV {
		return nil
	}

	f := &File{data: data, TSV: c.Format == apispec.TSV, plugins: len(o.PluginColumns) > 0,
		source: describeSource(c, data), command: cmp.Or(o.Command, parametersOf(c))}
	f.separator = '|'
	if f.TSV {
		f.separator = '\t'
	}

	// In a table that people read, empty cells would make every variant look novel. Programs expect the field elsewhere.
	columns := o.chosenColumns(data)
	isCommandsTable := o.Command != "" && f.TSV && o.Table == OwnTable && o.Fields == nil
	if isCommandsTable && !data.LooksUpKnown() {
		columns = slices.DeleteFunc(columns, func(c column) bool { return c.name == knownColumn })
	}
	f.addColumns(columns...)

	f.escape = varfile.CSQEscaping(o.NoEscape)
	if f.TSV {
		f.table, f.escape = newTable(&o, f.Fields), varfile.TableEscaping(o.NoEscape)
	}
	return f
}

func (f *File) addColumns(columns ...column) {
	for _, c := range columns {
		f.Fields = append(f.Fields, c.name)
	}

	f.columns = append(f.columns, columns...)
	f.runs = runsOf(f.columns)
	f.separators = strings.Repeat(string(f.separator), len(f.columns))
	f.namesVariants = slices.Contains(f.Fields, nameColumn)
}

// NumberAlleles adds ALLELE_NUM if the options have left it out. It must precede [File.Header].
func (f *File) NumberAlleles() {
	if !slices.Contains(f.Fields, onlyAlleleNumber.name) {
		f.addColumns(onlyAlleleNumber)
	}
}

// forSpreadsheets reports whether the file is TSV in its own layout.
func (f *File) forSpreadsheets() bool { return f.TSV && f.table == nil }

// CountGuarded counts the cells of finished rows that have got an apostrophe. f may be nil.
func (f *File) CountGuarded(rows []byte) {
	if f != nil && f.forSpreadsheets() {
		f.Own.CountGuarded(rows)
	}
}

// Header takes the layout of the input's header, and returns the header of the response.
func (f *File) Header(ctx context.Context, h *varfile.Header, warnings []string) ([]byte, error) {
	f.Layout = h.Layout
	a := varfile.Annotation{Source: f.source, Command: f.command, Fields: f.Fields, Warnings: warnings}
	if f.table != nil {
		return f.table.AppendHeader(nil, a), nil
	}
	if f.TSV {
		return f.Own.AppendHeader(nil, f.Fields), nil
	}

	var err error
	if !h.Declared() {
		a.Contigs, err = f.contigs(ctx)
	}
	return h.AppendVCF(nil, a), err
}

// maxContigs limits the sequences that a generated header declares.
const maxContigs = 1000

// contigs returns the longest top-level sequences.
func (f *File) contigs(ctx context.Context) (list []varfile.Contig, err error) {
	all, err := holdings.WithAttribute(ctx, f.data.Species.Core(), "toplevel")
	for _, on := range all {
		list = append(list, varfile.Contig{Name: on.Name, Length: on.Length})
	}
	return varfile.Longest(slices.Values(list), maxContigs), err
}

// Line is a line of the input, as far as a file repeats it.
type Line struct {
	Text   string
	Number int
	Record varfile.Record // set if the line is VCF, also if its alleles were swapped and IsVCF is false
	IsVCF  bool
}

// AppendError appends the record or row of a line that has no result.
func (f *File) AppendError(dst []byte, line ensembl.Line, in Line, message string, doubts variant.Warnings) []byte {
	if strings.HasPrefix(message, "variant skipped (") { // the input stands beside the message
		_, message, _ = strings.Cut(message, "): ")
	}
	remarks := remarksOf(doubts)
	remarks.Error = cmp.Or(message, "The line cannot be read")

	in.Text = line.Text
	if line.Cut {
		in.Text = strings.ToValidUTF8(line.Text[:100], "") + "…"
	}

	if f.table != nil {
		return f.appendTableError(dst, &in, remarks)
	}
	if f.TSV {
		return f.AppendEmptyRow(dst, &in, remarks)
	}
	if !in.IsVCF {
		in.Record = f.Generate(varfile.Site{}, in.Text)
	}
	return in.Record.AppendEnd(in.Record.AppendStart(dst), remarks)
}

// AppendEmptyRow appends a row of TSV without a consequence.
func (f *File) AppendEmptyRow(dst []byte, in *Line, remarks varfile.Remarks) []byte {
	// CHROM to ALT are on the loaded assembly in every row.
	site := in.Record
	if f.data.Lift != nil {
		site = varfile.Record{}
	}
	return f.Own.AppendRowEnd(append(f.appendRowStart(dst, in, site), f.emptyCells()...), in.Record, remarks)
}

// AppendAbort ends a file that is incomplete.
func (f *File) AppendAbort(dst []byte, message string) []byte {
	if f.TSV {
		return varfile.AppendLastLine(dst, message)
	}
	return f.Layout.AppendAbort(dst, message)
}

// AppendUnchanged appends a line that states no variant. Only VCF keeps it. f may be nil.
func (f *File) AppendUnchanged(dst []byte, line *Line) []byte {
	if f == nil || f.TSV || !line.IsVCF {
		return dst
	}
	return line.Record.AppendEnd(line.Record.AppendStart(dst), varfile.Remarks{})
}

// AppendComment appends a comment that follows the first variant. It is kept only if the input is VCF.
func (f *File) AppendComment(dst []byte, line ensembl.Line) []byte {
	if f == nil || !f.Declared() {
		return dst
	}
	return append(append(dst, cmp.Or(line.Whole, line.Text)...), '\n')
}

func (f *File) emptyCells() string { return f.separators[1:] }

func (f *File) appendRowStart(dst []byte, line *Line, r varfile.Record) []byte {
	return f.Own.AppendRowStart(dst, line.Number, line.Shown(), r.Site())
}

// Shown returns the text of the column INPUT.
func (line *Line) Shown() string {
	if line.IsVCF {
		return strings.Join(line.Record.Site(), " ")
	}
	return line.Text
}

package vep

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/ensembl/vep/internal/varfile"
	"mirrornet/pkg/genomedb/holdings"
)

// file writes the results of a stream as VCF or TSV. It does not change after the header is read.
type file struct {
	varfile.Layout
	list   string // the endpoint's list field
	tsv    bool
	fields []string // names of the columns
	runs   []run

	separator  byte   // between columns
	separators string // one for each column
	plugins    bool   // some columns are those of plugins
	sample     bool   // the genome is invented
}

// newFile returns the writer for the format of a request, or nil for NDJSON.
func (q *query) newFile(c ensembl.Call, list string) *file {
	if c.Format != apispec.VCF && c.Format != apispec.TSV {
		return nil
	}

	columns := q.columns()
	f := &file{list: list, tsv: c.Format == apispec.TSV, runs: runsOf(columns), plugins: len(q.pluginColumns()) > 0,
		sample: c.Genome.Data() == apispec.SampleData && !q.species.Core().FromAnnotation()}
	f.separator = '|'
	if f.tsv {
		f.separator = '\t'
	}
	f.separators = strings.Repeat(string(f.separator), len(columns))

	for _, c := range columns {
		f.fields = append(f.fields, c.name)
	}
	return f
}

// readHeader checks the header of a stream and returns that of the response. It implements [ensembl.Lines.Header].
func (q *query) readHeader(ctx context.Context, comments []string, first ensembl.Line) ([]byte, error) {
	h := varfile.ReadHeader(comments, cmp.Or(first.Whole, first.Text))
	if err := q.checkStatedAssembly(ctx, h); err != nil {
		return nil, err
	}

	f := q.file
	if f == nil {
		return nil, nil
	}
	f.Layout = h.Layout
	if f.tsv {
		return varfile.AppendTSVHeader(nil, f.fields), nil
	}

	a := varfile.Annotation{Source: q.describeSource(), Fields: f.fields}
	if q.stated != nil {
		a.Warnings = []string{q.stated.summary}
	}

	var err error
	if !h.Declared() {
		a.Contigs, err = q.contigs(ctx)
	}
	return h.AppendVCF(nil, a), err
}

// describeSource names the program and the data, in the form of VEP's header line.
func (q *query) describeSource() string {
	text := fmt.Sprintf(`"mirrornet" species=%q assembly=%q release=%q`, q.species.Name, q.version,
		q.species.Core().ReleaseName())
	if q.cache != nil {
		text += fmt.Sprintf(" cache=%q", q.cache.Info().Release)
	}
	if q.file.sample {
		text += ` data="sample genome with invented sequences"`
	}
	return text
}

// maxContigs limits the sequences that a generated header declares.
const maxContigs = 1000

// contigs returns the longest top-level sequences.
func (q *query) contigs(ctx context.Context) (list []varfile.Contig, err error) {
	all, err := holdings.WithAttribute(ctx, q.species.Core(), "toplevel")
	for _, s := range all {
		list = append(list, varfile.Contig{Name: s.Name, Length: s.Length})
	}
	return longest(list, maxContigs), err
}

// longest returns up to n contigs. It keeps their order unless it must drop some.
func longest(list []varfile.Contig, n int) []varfile.Contig {
	if len(list) <= n {
		return list
	}

	slices.SortStableFunc(list, func(a, b varfile.Contig) int { return cmp.Compare(b.Length, a.Length) })
	return list[:n]
}

// inputLine is a line of a stream, ready to be read as a variant.
type inputLine struct {
	text   string
	number int
	err    error

	record varfile.Record // set if isVCF
	isVCF  bool
}

// parse extracts the variant from a line. Of a VCF line, it keeps the record. f may be nil.
func (f *file) parse(line ensembl.Line, list string) inputLine {
	in := inputLine{number: line.Number}
	in.text, in.err = element(line, list)
	if f == nil {
		return in
	}

	in.record, in.isVCF = f.Parse(cmp.Or(line.Whole, in.text))
	if in.isVCF {
		in.text, in.err = in.record.Variant(), nil
	}
	return in
}

// AppendError implements [ensembl.LineFormat].
func (f *file) AppendError(dst []byte, line ensembl.Line, message string) []byte {
	if strings.HasPrefix(message, "variant skipped (") { // the input stands beside the message
		_, message, _ = strings.Cut(message, "): ")
	}
	remarks := varfile.Remarks{Error: cmp.Or(message, "The line cannot be read")}

	in := f.parse(line, f.list)
	in.text = line.Text
	if line.Cut {
		in.text = strings.ToValidUTF8(line.Text[:100], "") + "…"
	}

	if f.tsv {
		dst = append(in.appendRowStart(dst, in.record), f.emptyCells()...)
		return varfile.AppendRowEnd(dst, remarks)
	}
	if !in.isVCF {
		in.record = f.Generate(varfile.Site{}, in.text)
	}
	return in.record.AppendEnd(in.record.AppendStart(dst), remarks)
}

// AppendAbort implements [ensembl.LineFormat].
func (f *file) AppendAbort(dst []byte, message string) []byte {
	if f.tsv {
		return varfile.AppendLastLine(dst, message)
	}
	return f.Layout.AppendAbort(dst, message)
}

// appendUnchanged appends a line that states no variant. Only VCF keeps it. f may be nil.
func (f *file) appendUnchanged(dst []byte, in *inputLine) []byte {
	if f == nil || f.tsv || !in.isVCF {
		return dst
	}
	return in.record.AppendEnd(in.record.AppendStart(dst), varfile.Remarks{})
}

// appendComment appends a comment that follows the first variant. It is kept only if the input is VCF.
func (f *file) appendComment(dst []byte, line ensembl.Line) []byte {
	if f == nil || !f.Declared() {
		return dst
	}
	return append(append(dst, cmp.Or(line.Whole, line.Text)...), '\n')
}

func (f *file) emptyCells() string { return f.separators[1:] }

func (in *inputLine) appendRowStart(dst []byte, r varfile.Record) []byte {
	if in.isVCF {
		return r.AppendRowStart(dst, in.number, r.Input())
	}
	return r.AppendRowStart(dst, in.number, in.text)
}

// appendToFile appends the records or rows of the current line.
func (q *annotator) appendToFile(ctx context.Context, dst []byte, in *inputLine) (_ []byte, err error) {
	if in.isVCF && !q.file.tsv {
		return q.appendRecord(ctx, dst, in.record, q.all)
	}

	for i, v := range q.all {
		record := in.record
		if !in.isVCF {
			q.genome.reset(ctx, q.source, v.on.Name)
			record = q.file.Generate(v.site(&q.genome), in.text)
			if q.genome.err != nil {
				return nil, q.genome.err
			}
		}

		if q.file.tsv {
			dst, err = q.appendRows(ctx, dst, in, record, v)
		} else {
			dst, err = q.appendRecord(ctx, dst, record, q.all[i:i+1])
		}
		if err != nil {
			return nil, err
		}
	}
	return dst, nil
}

// appendRecord appends a line of VCF with the consequences of some variants.
func (q *annotator) appendRecord(ctx context.Context, b []byte, r varfile.Record, of []*variant) ([]byte, error) {
	b = r.AppendStart(b)
	withoutCSQ := len(b)
	b = varfile.AppendKey(b, varfile.CSQ)
	entries := len(b)

	var all warnings
	for _, v := range of {
		var list warnings
		var err error
		if b, list, err = q.appendConsequences(ctx, b, v, ','); err != nil {
			return nil, err
		}
		for _, w := range list {
			all = all.with(w)
		}
	}

	if len(b) == entries {
		b = b[:withoutCSQ]
	} else {
		b = b[:len(b)-1] // the last comma
	}
	return r.AppendEnd(b, all.remarks()), nil
}

// appendRows appends a row of TSV for each consequence of a variant, or one row if it has none.
func (q *annotator) appendRows(ctx context.Context, b []byte, in *inputLine, r varfile.Record, v *variant) ([]byte,
	error) {
	cells, list, err := q.appendConsequences(ctx, q.row.cells[:0], v, '\n')
	if err != nil {
		return nil, err
	}
	if len(cells) == 0 {
		cells = append(append(cells, q.file.emptyCells()...), '\n')
	}
	q.row.cells = cells

	start, end := in.appendRowStart(nil, r), varfile.AppendRowEnd(nil, list.remarks())
	for row := range bytes.Lines(cells) {
		b = append(append(append(b, start...), row[:len(row)-1]...), end...)
	}
	return b, nil
}

func (list warnings) remarks() (r varfile.Remarks) {
	r.Warnings, r.Codes = list.columns()
	return r
}

// site returns a variant's position and alleles for a generated record.
func (v *variant) site(genome *window) varfile.Site {
	s := varfile.Site{Sequence: v.on.Name}
	if !strings.ContainsAny(v.name, ", \t") { // a row of a table is named after itself
		s.ID = v.name
	}
	s.Position, s.Ref, s.Alts = v.inVCF(genome)

	switch {
	case v.structural:
		s.End = v.End
	case len(s.Alts) == 0 || !spelling.IsBases(s.Ref): // the alleles are not public, as COSMIC's
		s.Position, s.Ref, s.Alts = v.Start, string(genome.Base(v.Start)), nil
	case s.Position == 0: // at the start of a sequence, the anchor base follows
		anchor := string(genome.Base(len(s.Ref)))
		s.Position, s.Ref = 1, s.Ref[1:]+anchor
		for i, alt := range s.Alts {
			s.Alts[i] = alt[1:] + anchor
		}
	}
	return s
}

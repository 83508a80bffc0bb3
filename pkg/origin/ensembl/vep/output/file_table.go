package output

import (
	"bytes"
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/util/lists"
)

// This file selects the columns of a file, and writes VEP's two tables.

// Table is a layout of TSV. Package vep publishes it.
type Table int

const (
	OwnTable Table = iota
	TabTable
	ExtraTable
)

// tableStart names the columns that start VEP's tables.
var tableStart = strings.Fields(`Uploaded_variation Location Allele Gene Feature Feature_type Consequence cDNA_position
	CDS_position Protein_position Amino_acids Codons Existing_variation IMPACT DISTANCE STRAND FLAGS`)

const nameColumn = "Uploaded_variation"

// inputColumns name the variant. They are in CSQ only on request.
var inputColumns = []column{
	{nameColumn, ofAllele, func(b []byte, r *row) []byte { return append(b, r.variantName...) }},
	{"Location", ofAllele, func(b []byte, r *row) []byte {
		return append(b, r.variant.Sequence+":"+variant.Places(r.variant.Start, r.variant.End)...)
	}},
}

// onlyAlleleNumber is ALLELE_NUM for a row that may sum up a variant. It is empty if that has several alleles.
var onlyAlleleNumber = column{"ALLELE_NUM", ofAllele, func(b []byte, r *row) []byte {
	if r.variant.AltNumber == 0 && len(r.variant.Each) > 1 {
		return b
	}
	return appendAlleleNumber(b, r)
}}

// nameForRows returns the value of nameColumn for a variant with a number of rows.
func (w *Writer) nameForRows(v *variant.Variant, rows int) (string, error) {
	name := v.Name
	if name == "" || name == "." || strings.ContainsAny(name, ", \t") {
		name = v.Sequence + "_" + strconv.Itoa(v.Start) + "_" + v.AlleleString()
	}

	if result.MustShortenAlleles(v, rows, len(name)) {
		name = variant.Abridged(name)
	}
	return name, w.Size.Add(v, rows*max(len(name)-result.ConsequenceSize, 0))
}

// chosenColumns returns the columns of a file in their order.
func (o *Options) chosenColumns(data *source.Data) (chosen []column) {
	available, names := o.columns(data), o.Fields
	if o.sumsUp() {
		available = append(inSummary(available), liftColumns(data)...)
	}
	if names == nil && o.Table == OwnTable {
		return available
	}

	if names == nil {
		names = slices.Clone(tableStart)
		for _, c := range available {
			names = lists.AppendNew(names, c.name)
		}
	}

	available = append(available, inputColumns...)
	if o.OneRow {
		available = append(available, onlyAlleleNumber)
	}

	for _, name := range names {
		i := slices.IndexFunc(available, func(c column) bool { return c.name == name })
		if i >= 0 {
			chosen = append(chosen, available[i])
			continue
		}

		chosen = append(chosen, column{name, ofFeature, func(b []byte, _ *row) []byte { return b }})
		if o.EmptyField != nil && o.Fields != nil {
			o.EmptyField(name)
		}
	}
	return chosen
}

// newTable returns the layout of one of VEP's tables, or nil if the options ask for none. Unless they name the fields,
// the last is the codes of the warnings.
func newTable(o *Options, fields []string) *varfile.Table {
	if o.Table == OwnTable {
		return nil
	}
	if o.Fields != nil {
		return &varfile.Table{Fields: fields, Columns: len(fields)}
	}

	t := &varfile.Table{Fields: append(slices.Clone(fields), "WARNING_CODES"), Columns: len(fields) + 1}
	if o.Table == ExtraTable {
		t.Columns = slices.Index(tableStart, "IMPACT")
	}
	return t
}

// appendTableError appends the row of VEP's table for a line without a result. Only Extra has a place for the reason.
func (f *File) appendTableError(dst []byte, in *Line, remarks varfile.Remarks) []byte {
	values := map[string]string{nameColumn: strings.Join(strings.Fields(variant.Abridged(in.Shown())), "_")}
	if site := in.Record.Site(); in.IsVCF {
		values["Location"] = site[0] + ":" + site[1]
		if site[2] != "." && site[2] != "" {
			values[nameColumn] = site[2]
		}
	}

	var cells []byte
	for _, name := range f.Fields {
		cells = append(f.escape.Apply(append(cells, values[name]...), len(cells)), '\t')
	}
	cells[len(cells)-1] = '\n'

	// A row that begins with # would pass for a comment.
	cells = bytes.TrimLeft(cells, "#")

	codes := append([]string{string(variant.NotAnnotated)}, remarks.Codes...)
	dst = f.table.AppendRows(dst, cells, strings.Join(codes, ","))
	if f.table.Columns == len(f.table.Fields) {
		return dst
	}

	dst = append(dst[:len(dst)-1], ";ERROR="...)
	return append(f.escape.Apply(append(dst, remarks.Error...), len(dst)), '\n')
}

// appendTableRows appends a row of VEP's table for each consequence of some variants.
func (w *Writer) appendTableRows(ctx context.Context, b []byte, t *varfile.Table, of []*variant.Variant) (
	[]byte, error) {
	for _, v := range of {
		cells, list, err := w.appendConsequences(ctx, w.row.cells[:0], v, '\n')
		if err != nil {
			return nil, err
		}

		w.row.cells = cells
		b = t.AppendRows(b, cells, strings.Join(remarksOf(list).Codes, ","))
	}
	return b, nil
}

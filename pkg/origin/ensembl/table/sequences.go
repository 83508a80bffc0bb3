package table

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/protocol/apispec"
)

// sequenceColumns get their text for each request, from [request.addSequence].
var sequenceColumns = about(transcriptOf, []column{
	{name: "protein_sequence", description: "Amino acids of the transcript's protein, without the stop",
		product: genetable.Protein},
	{name: "cdna_sequence", description: "Bases of the spliced transcript, with its UTRs", product: genetable.CDNA},
	{name: "cds_sequence", description: "Coding bases of the transcript, with the stop codon", product: genetable.CDS},
})

var products = map[string]genetable.Product{"protein": genetable.Protein, "cdna": genetable.CDNA, "cds": genetable.CDS}

var typeParam = apispec.Param{Name: "type", In: apispec.InQuery, Type: apispec.String, Default: "protein",
	Description: "The sequence to send: protein, cdna or cds", Examples: []string{"cdna"}}

// sequenceCell holds one sequence of the row that is being written.
type sequenceCell struct {
	product genetable.Product
	letters []byte
}

// addSequence makes the request read a sequence for each row.
func (r *request) addSequence(product genetable.Product) *sequenceCell {
	cell := &sequenceCell{product: product}
	r.sequences = append(r.sequences, cell)
	return cell
}

func (s *sequenceCell) text(*genetable.Row) string { return string(s.letters) }

func (s *sequenceCell) fill(ctx context.Context, from *genetable.Sequences, row *genetable.Row) (err error) {
	s.letters = nil
	if row.Transcript != nil {
		s.letters, err = from.Product(ctx, row.Gene, row.Transcript, s.product)
	}
	return err
}

// readType prepares a request for FASTA.
func (r *request) readType(c ensembl.Call) error {
	name := cmp.Or(strings.TrimSpace(batch.Option(c, "type")), typeParam.Default)

	product, known := products[strings.ToLower(name)]
	if !known {
		return ensembl.BadRequest("type is '%.100s'. Write protein, cdna or cds", name)
	}

	r.addSequence(product)
	r.export.Coding = r.export.Coding || product != genetable.CDNA
	r.export.Details |= genetable.TranscriptSource | genetable.TranscriptProtein
	return nil
}

// fasta writes a record for each row. Its title is the versioned ID, as in /sequence, and then name=value for each
// column that has a value. An input without rows has its own name and no letters.
type fasta struct {
	columns  []column
	sequence *sequenceCell
}

func (fasta) appendHeader(b []byte) []byte { return b }

func (f fasta) appendRow(b []byte, row *genetable.Row) []byte {
	b = f.appendName(append(b, '>'), row)

	for i := range f.columns {
		value := strings.Map(blankControl, f.columns[i].plain(row))
		if value == "" {
			continue
		}
		if strings.ContainsAny(value, ` "`) {
			value = `"` + strings.ReplaceAll(value, `"`, `""`) + `"`
		}

		b = append(append(b, ' '), f.columns[i].name...)
		b = append(append(b, '='), value...)
	}
	b = append(b, '\n')

	for line := range slices.Chunk(f.sequence.letters, bio.FASTAWidth) {
		b = append(append(b, line...), '\n')
	}
	return b
}

// appendName appends the title's first word, which other programs take for the record's name.
func (f fasta) appendName(b []byte, row *genetable.Row) []byte {
	name, version := row.Input, int64(genetable.None)

	switch t := row.Transcript; {
	case t == nil:
	case f.sequence.product == genetable.Protein && t.Protein != "":
		name, version = t.Protein, t.ProteinVersion
	default:
		name, version = t.ID, t.Version
	}

	for _, r := range name {
		if unicode.IsSpace(r) || unicode.IsControl(r) {
			r = '_'
		}
		b = append(b, string(r)...)
	}

	if version == genetable.None {
		return b
	}
	return strconv.AppendInt(append(b, '.'), version, 10)
}

// plain returns a cell as text.
func (c *column) plain(row *genetable.Row) string {
	switch {
	case !c.applies(row):
		return ""
	case c.text != nil:
		return c.text(row)
	case c.list != nil:
		return strings.Join(c.list(row), listSeparator)
	}

	number := c.number(row)
	if number == genetable.None {
		return ""
	}
	return strconv.FormatInt(number, 10)
}

package genevariants

import (
	"bytes"
	"encoding/csv"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spreadsheet"
	"mirrornet/pkg/protocol/apispec"
)

// answer returns the table in a format. species is the name by which it is purged.
func (t *table) answer(format, species string) ensembl.Answer {
	a := ensembl.Answer{Tags: []string{"species:" + species, "id:" + t.GeneID}}

	switch format {
	case apispec.TSV:
		a.Text = t.delimited('\t')
	case apispec.CSV:
		a.Text = t.delimited(',')
	default:
		a.Value = t
	}
	return a
}

// listSeparator joins the values of a list, as in /table.
const listSeparator = "|"

// delimited writes TSV or CSV. The columns of evidence that is not loaded are left out, because an empty cell says that
// there is none.
func (t *table) delimited(separator rune) []byte {
	var text bytes.Buffer
	w := csv.NewWriter(&text)
	w.Comma = separator

	columns := t.columns()
	cells := make([]string, len(columns))
	for i, c := range columns {
		cells[i] = c.name
	}
	w.Write(cells) // writing to a buffer cannot fail

	for _, r := range t.Variants {
		for i, c := range columns {
			cells[i] = asText(c.cell(r))
		}
		w.Write(cells)
	}

	w.Flush()
	return text.Bytes()
}

type column struct {
	name string
	cell func(*row) string
}

func (t *table) columns() []column {
	columns := []column{
		{"id", func(r *row) string { return r.ID }},
		{"other_ids", func(r *row) string { return strings.Join(r.OtherIDs, listSeparator) }},
		{"seq_region_name", func(*row) string { return t.Sequence }},
		{"start", func(r *row) string { return strconv.Itoa(r.Start) }},
		{"end", func(r *row) string { return strconv.Itoa(r.End) }},
		{"ref", func(r *row) string { return r.Ref }},
		{"alt", func(r *row) string { return r.Alt }},
		{"consequence", func(r *row) string { return r.Consequence }},
		{"consequence_in", func(*row) string { return t.ConsequenceIn }},
		{"transcript_id", func(r *row) string { return r.Transcript }},
		{"hgvsc", func(r *row) string { return r.HGVSc }},
		{"hgvsp", func(r *row) string { return r.HGVSp }},
	}

	for _, evidence := range t.Loaded {
		columns = append(columns, evidenceColumns[evidence]...)
	}
	return columns
}

var evidenceColumns = map[string][]column{
	"frequency": {
		{"frequency", frequencyCell},
		{"frequency_in", func(r *row) string { return r.FrequencyIn }},
	},
	"clinical_significance": {
		{"clinical_significance", func(r *row) string { return strings.Join(r.Clinical, listSeparator) }},
	},
}

func frequencyCell(r *row) string {
	if r.Frequency == nil {
		return ""
	}
	return strconv.FormatFloat(*r.Frequency, 'g', -1, 64)
}

// asText keeps a cell on one line, and keeps a spreadsheet from taking it for a formula.
func asText(cell string) string {
	cell = strings.Map(func(c rune) rune { return max(c, ' ') }, cell)
	if spreadsheet.IsFormula([]byte(cell)) {
		return "'" + cell
	}
	return cell
}

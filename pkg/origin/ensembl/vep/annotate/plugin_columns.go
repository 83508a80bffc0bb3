package annotate

import (
	"context"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl/vep/plugin"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// ScoreColumn is a column of CSQ and TSV that a source fills.
type ScoreColumn struct {
	Index int    // in plugins.ScoreColumns
	Value string // name of the source's value
}

// Columns returns the columns that the plugins add to CSQ and TSV, named as in VEP's files.
func (p *Plugins) Columns() (names []string) {
	if p.Blosum {
		names = append(names, "BLOSUM62")
	}
	if p.NMD {
		names = append(names, "NMD")
	}
	if p.VRS {
		names = append(names, "GA4GH_VRS")
	}
	return append(names, p.ScoreColumns...)
}

// AppendPluginCells appends the text of each of PluginColumns for a consequence. Items of a list are joined by &.
func (an *Annotator) AppendPluginCells(ctx context.Context, cells []string, v *variant.Variant,
	c *result.Consequence) ([]string,
	error) {
	s := an.subjectOf(c)
	add := func(text string, present bool) {
		if !present {
			text = ""
		}
		cells = append(cells, text)
	}

	if an.Plugins.Blosum {
		score, ok := plugin.Blosum62(s.AminoAcids)
		add(strconv.Itoa(score), ok)
	}
	if an.Plugins.NMD {
		add(nmdEscaping, s.escapesNMD(c))
	}
	if an.Plugins.VRS {
		allele := an.vrsOf(c.Allele)
		text, _ := json.Marshal(allele)
		add(string(text), allele != nil)
	}

	first := len(cells)
	cells = append(cells, make([]string, len(an.Plugins.ScoreColumns))...)
	for i, source := range an.Plugins.Scores {
		if source.Custom() {
			for _, column := range source.Columns {
				cell := &cells[first+column.Index]
				*cell = withCustom(*cell, c.Allele.Rows[i], column.Value)
			}
			continue
		}

		records, err := an.records(ctx, i, v, c, s.Target)
		if err != nil {
			return nil, err
		}

		for _, column := range source.Columns {
			if cell := &cells[first+column.Index]; *cell == "" {
				*cell = joined(records, column.Value)
			}
		}
	}
	return cells, nil
}

// joined lists a value of each record. A record without it has NA, so that the lists of a source stay aligned.
func joined(records [][]scores.Value, name string) string {
	texts, found := make([]string, len(records)), false
	for i, record := range records {
		texts[i] = "NA"

		at := slices.IndexFunc(record, func(v scores.Value) bool { return v.Name == name })
		if at >= 0 {
			texts[i], found = record[at].Text, true
		}
	}

	if !found {
		return ""
	}
	return strings.Join(texts, "&")
}

// withCustom adds a field of each record of --custom to a cell, or its name if field is "". As in VEP, a record without
// the field has no place in the list, and commas separate the items.
func withCustom(cell string, rows []scores.Row, field string) string {
	var texts []string
	if cell != "" {
		texts = append(texts, cell)
	}

	for _, row := range rows {
		record := row.Annotation()
		at := slices.IndexFunc(record.Fields, func(v scores.Value) bool { return v.Name == field })

		switch {
		case field == "":
			texts = append(texts, record.Name)
		case at >= 0:
			texts = append(texts, record.Fields[at].Text)
		}
	}
	return strings.Join(texts, ",")
}

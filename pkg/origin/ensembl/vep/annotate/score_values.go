package annotate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/util/redact"
)

// loadRows reads the rows of an allele in each source.
func (an *Annotator) loadRows(ctx context.Context, v *variant.Variant, a *variant.Allele) error {
	a.Rows = make([][]scores.Row, len(an.Plugins.Scores))
	for i, s := range an.Plugins.Scores {
		if a.Kind != effect.Small && s.OmitsStructural() {
			v.Warn(variant.OptionIgnored, "%s was ignored: this server has no such scores for structural variants", s.Name)
			continue
		}

		on, err := an.scoresOn(ctx, i, v.On.Name)
		if err != nil {
			return err
		}

		rows, err := on.FindAll(ctx, scores.Query{Chromosome: v.On.Name, Variant: a.Variant, Position: v.Stated.Start,
			Genome: an.Genome, Reverse: v.Strand < 0, Cover: s.Cover})
		switch {
		case errors.Is(err, scores.ErrTooManyRows):
			v.Warn(variant.OptionIgnored, "%s was ignored: its table has more than %d rows for this variant", s.Name,
				scores.MaxRows)
		case errors.Is(err, scores.ErrSwapped):
			v.Warn(variant.OptionIgnored, "%s was ignored: its row has REF and ALT swapped, which would invert a "+
				"frequency. If its values hold in either order, add match: either_order to its settings", s.Name)
		case err != nil:
			return unreadable(ctx, s.Name, err)
		}

		a.Rows[i] = rows
		if s.PerVariant() && len(rows) > 0 {
			an.noteMatch(i)
		}
	}
	return nil
}

// unreadable logs the error of a table, and returns the one for the client.
func unreadable(ctx context.Context, name string, err error) error {
	if ctx.Err() != nil {
		return err
	}

	slog.Error("scores cannot be read", "source", name, "err", redact.Cause(err))
	return &ensembl.Error{Status: http.StatusServiceUnavailable, Message: "The scores of " + name +
		" cannot be read at the moment. The error is logged. Retry without the " + name + " parameter."}
}

// records returns the values of the i-th source for a consequence.
func (an *Annotator) records(ctx context.Context, i int, v *variant.Variant, c *result.Consequence, t scores.Target) (
	[][]scores.Value, error) {
	rows, err := an.rowsFor(ctx, i, v, c, t)
	if err != nil {
		return nil, err
	}

	s := &an.Plugins.Scores[i]
	records := s.Records(rows, t, s.Value)
	if len(records) > 0 && slices.ContainsFunc(records[0], isFromTable) {
		an.noteMatch(i)
	}
	return records, nil
}

// isFromTable is false for the mark of a sequence that a FASTA file lacks.
func isFromTable(v scores.Value) bool { return v.Text != "?" }

// rowsFor returns the rows of the i-th source that may describe a consequence.
func (an *Annotator) rowsFor(ctx context.Context, i int, v *variant.Variant, c *result.Consequence, t scores.Target) (
	[]scores.Row, error) {
	if !an.Plugins.Scores[i].PerTranscript() {
		return c.Allele.Rows[i], nil
	}

	sequence := v.On.Name
	if c.Allele.OnOtherSequence(v) {
		sequence = c.Allele.MateOn
	}

	s, err := an.scoresOn(ctx, i, sequence)
	if err != nil {
		return nil, err
	}

	rows, err := s.FindFor(ctx, sequence, t)
	if err != nil {
		return nil, unreadable(ctx, s.Name, err)
	}
	return rows, nil
}

// FirstScores returns the values of each source's first record for a consequence.
func (an *Annotator) FirstScores(ctx context.Context, v *variant.Variant, c *result.Consequence) (
	values []scores.Value, _ error) {
	for i := range an.Plugins.Scores {
		records, err := an.records(ctx, i, v, c, an.subjectOf(c).Target)
		if err != nil {
			return nil, err
		}
		if len(records) > 0 {
			values = append(values, records[0]...)
		}
	}
	return values, nil
}

// appendScores appends the requested scores of a consequence.
func (an *Annotator) appendScores(ctx context.Context, f result.Fields, v *variant.Variant, c *result.Consequence,
	t scores.Target) (result.Fields,
	error) {
	seen := map[string]bool{}
	repeated := func(name string) bool { // sources of one parameter may share fields
		taken := seen[name]
		seen[name] = true
		return taken
	}

	for i, s := range an.Plugins.Scores {
		if s.PerVariant() {
			continue
		}

		records, err := an.records(ctx, i, v, c, t)
		if err != nil {
			return nil, err
		}
		if len(records) == 0 {
			continue
		}

		if s.Object == "" {
			for n, value := range records[0] {
				records[0][n].Name = cmp.Or(s.Renamed[value.Name], value.Name)
			}
			f = appendValues(f, slices.DeleteFunc(records[0], func(v scores.Value) bool { return repeated(v.Name) }))
			continue
		}

		if repeated(s.Object) {
			continue
		}
		if s.List() {
			f = result.AppendList(appendKey(f, s.Object), "", records, appendObject)
		} else {
			f = appendObject(records[0], appendKey(f, s.Object))
		}
	}
	return f, nil
}

func appendKey(b []byte, name string) []byte {
	return append(ensembl.AppendText(append(b, ','), name), ':')
}

// appendValues appends JSON fields, each with a leading comma.
func appendValues(b []byte, values []scores.Value) []byte {
	for _, v := range values {
		b = appendKey(b, v.Name)
		if v.Type == scores.Text {
			b = ensembl.AppendText(b, v.Text)
		} else {
			b = result.Scalar(v.Text).Append(b)
		}
	}
	return b
}

// appendObject appends a JSON object. values must not be empty.
func appendObject(values []scores.Value, b []byte) []byte {
	comma := len(b)
	b = appendValues(b, values)
	b[comma] = '{'
	return append(b, '}')
}

// customAnnotations returns the records of each table that describes variants, not consequences.
func (an *Annotator) customAnnotations(v *variant.Variant) (all map[string][]result.CustomAnnotation) {
	for i, s := range an.Plugins.Scores {
		var name string
		var found []result.CustomAnnotation

		switch {
		case s.Custom():
			name, found = s.Object, customRecords(v, i)
		case s.PerVariant():
			name, found = s.Name, coveredVariants(v, i, s)
		}
		if len(found) == 0 {
			continue
		}

		if all == nil {
			all = map[string][]result.CustomAnnotation{}
		}
		all[name] = append(all[name], found...)
	}
	return all
}

// coveredVariants returns the structural variants that a variant covers in the i-th source.
func coveredVariants(v *variant.Variant, i int, s RequestedScores) (found []result.CustomAnnotation) {
	var rows []scores.Row
	for _, a := range v.Each {
		rows = append(rows, a.Rows[i]...)
	}

	for _, record := range s.Records(rows, scores.Target{}, s.Value) {
		one := result.CustomAnnotation{Fields: map[string]any{}}
		for _, value := range record {
			if value.Name == "name" {
				one.Name = result.Scalar(value.Text)
			} else {
				one.Fields[value.Name] = result.Scalar(value.Text)
			}
		}
		found = append(found, one)
	}
	return found
}

// customRecords returns a variant's records in the i-th source, which is of --custom. A record that overlaps several
// alleles is listed once.
func customRecords(v *variant.Variant, i int) (found []result.CustomAnnotation) {
	ownerOf := map[string]*variant.Allele{} // the first allele that a record overlaps

	for _, a := range v.Each {
		for _, row := range a.Rows[i] {
			record := row.Annotation()
			one := result.CustomAnnotation{Name: result.Scalar(record.Name), Fields: map[string]any{}}

			if record.OfAllele {
				one.Allele = a.Text
			} else {
				key := fmt.Sprint(*record)
				ownerOf[key] = cmp.Or(ownerOf[key], a)
				if ownerOf[key] != a {
					continue
				}
			}

			for _, field := range record.Fields {
				one.Fields[field.Name] = result.Scalar(field.Text)
				if field.Name == "FILTER" {
					one.Fields[field.Name] = strings.Split(field.Text, ";")
				}
			}
			found = append(found, one)
		}
	}
	return found
}

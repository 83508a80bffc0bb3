package biomart

import (
	"context"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/martquery"
)

// plan is the checked part of a query that concerns one dataset. Its runs must not overlap.
type plan struct {
	*dataset
	format     martquery.Format
	uniqueRows bool

	columns       []*attribute
	tableOfColumn []int // an index of tables, or noTable

	level      level
	conditions [exonLevel + 1][]condition
	tables     []*joined
	settings   map[string][]string // the values of all filters, by name
	applied    []string            // the names of the filters that are boolean or have values

	reader genetable.Reader
	chosen *genetable.Choice // nil for all genes
	order  *idOrder          // nil without an ID filter

	// distinctInGene is set if uniqueRows need only compare the lines of each part of a gene.
	distinctInGene bool
	// isLinked is set if the query has two datasets, so that the plan gives only a part of each line.
	isLinked bool
}

const noTable = -1

// condition reports whether a row passes a filter.
type condition = func(*row) bool

// joined is a side table in a query.
type joined struct {
	*sideTable
	level      level
	conditions []condition // on its records

	multiplies          bool // it has a column, or a filter with values
	required, forbidden bool // a feature must have a record, or must have none
}

func newPlan(ctx context.Context, d *dataset, q *martquery.Query, asked martquery.Dataset) (*plan, error) {
	s, err := d.schema(ctx)
	if err != nil {
		return nil, err
	}

	p := &plan{dataset: d, format: q.Format, uniqueRows: q.UniqueRows, settings: map[string][]string{}}
	p.reader.DB = d.species.Core()
	p.reader.Keep = s.hasGene
	p.reader.Assembly, err = assembly.Of(ctx, p.reader.DB)
	if err != nil {
		return nil, err
	}

	for _, f := range asked.Filters {
		p.settings[f.Name] = append(p.settings[f.Name], f.Values...)
	}

	if err := checkSequenceNames(p.settings); err != nil {
		return nil, err
	}
	if err := s.checkGroups(ctx, asked, q.Count); err != nil {
		return nil, s.withAllLacks(ctx, d, asked, err)
	}
	if err := p.addColumns(ctx, s, asked.Attributes, q.Count); err != nil {
		return nil, s.withAllLacks(ctx, d, asked, err)
	}
	for _, f := range asked.Filters {
		if err := p.addFilter(ctx, s, f); err != nil {
			return nil, s.withAllLacks(ctx, d, asked, err)
		}
	}
	if err := p.checkForecastFilters(ctx); err != nil {
		return nil, err
	}

	if !q.UniqueRows && p.reader.Details&genetable.XrefNegation != 0 { // each code repeats its term's row
		p.reader.Details |= genetable.XrefEvidence
	}
	if !p.hasSequence() {
		p.reader.Details |= genetable.BareTranscripts
	}
	if q.Count {
		p.order = nil
	}
	if p.order != nil {
		p.applyOrder()
	}

	identifiesGene := slices.ContainsFunc(p.columns, func(a *attribute) bool { return a.identifies })
	p.isLinked = len(q.Datasets) > 1
	p.distinctInGene = q.UniqueRows && identifiesGene && p.partsDiffer() && !p.isLinked
	return p, p.noteWrongForecasts(ctx)
}

// addColumns finds the attributes. For a count, it only checks that they exist.
func (p *plan) addColumns(ctx context.Context, s *schema, names []string, isCount bool) error {
	for _, name := range names {
		a := s.attribute(name)

		switch {
		case a == nil:
			return s.notFound("Attribute", name)
		case isCount:
			continue
		case a.pointer:
			return ensembl.BadRequest("Attribute %s is a filter. Send it as one, with a number of bases", name)
		case a.sequence != nil && p.hasSequence():
			return ensembl.BadRequest("Attributes %s and %s are both sequences. Ask for one in each query",
				p.columns[0].name, name)
		}

		table, err := p.use(ctx, &a.provider)
		if err != nil {
			return about("Attribute", name, err)
		}
		if table != noTable {
			p.tables[table].multiplies = true
		}

		at := len(p.columns)
		if a.sequence != nil {
			at = 0
		}
		p.columns, p.tableOfColumn = slices.Insert(p.columns, at, a), slices.Insert(p.tableOfColumn, at, table)
	}
	return nil
}

func (p *plan) hasSequence() bool { return len(p.columns) > 0 && p.columns[0].sequence != nil }

// notFound returns the error for an attribute or filter that is not declared.
func (s *schema) notFound(kind, name string) error {
	for _, explain := range s.explainers {
		if err := explain(name); err != nil {
			return about(kind, name, err)
		}
	}
	return ensembl.BadRequest("%s %.100s NOT FOUND", kind, name)
}

// about puts the name of an attribute or filter before an error for the client.
func about(kind, name string, err error) error {
	refusal, isRefusal := errors.AsType[*ensembl.Error](err)
	if !isRefusal || !isUsageError(err) {
		return err
	}
	return refusal.After("%s %.100s:", kind, name)
}

// use makes the plan read a source. It returns the index of its side table, or noTable.
func (p *plan) use(ctx context.Context, source *provider) (int, error) {
	if source.check != nil {
		if err := source.check(ctx, p.dataset); err != nil {
			return noTable, err
		}
	}

	p.level = max(p.level, source.level)
	p.reader.Details |= source.details | detailsOfLevel[source.level]
	if source.table == nil {
		return noTable, nil
	}

	known := slices.IndexFunc(p.tables, func(t *joined) bool { return t.sideTable == source.table })
	if known >= 0 {
		return known, nil
	}

	if source.table.request != nil {
		source.table.request(&p.reader)
	}
	p.tables = append(p.tables, &joined{sideTable: source.table, level: source.level})
	return len(p.tables) - 1, nil
}

var detailsOfLevel = [...]genetable.Details{
	transcriptLevel: genetable.GeneTranscripts,
	exonLevel:       genetable.TranscriptExons,
}

func (p *plan) addFilter(ctx context.Context, s *schema, asked martquery.Filter) error {
	f := s.filter(asked.Name)
	if f == nil {
		return s.notFound("Filter", asked.Name)
	}

	var err error
	hasValues := slices.ContainsFunc(asked.Values, func(v string) bool { return v != "" })

	switch {
	case f.isBoolean():
		err = p.addBooleanFilter(ctx, f, asked)
	case asked.Excluded != martquery.NotSet && !hasValues:
		err = ensembl.BadRequest(`It takes values. Write value="…" in place of excluded`)
	case hasValues:
		err = p.addValueFilter(ctx, f, asked.Values)
	default: // as at Ensembl, a filter without values keeps all rows
		return nil
	}

	p.applied = append(p.applied, f.name)
	return about("Filter", f.name, err)
}

// booleanValues has the words that clients send as the value of a boolean filter.
var booleanValues = map[string]martquery.Excluded{
	"only": martquery.Only, "included": martquery.Only, "true": martquery.Only, "1": martquery.Only,
	"excluded": martquery.Others, "false": martquery.Others, "0": martquery.Others,
}

func (p *plan) addBooleanFilter(ctx context.Context, f *filter, asked martquery.Filter) error {
	excluded := asked.Excluded
	if excluded == martquery.NotSet && len(asked.Values) == 1 {
		excluded = booleanValues[strings.ToLower(asked.Values[0])]
	}
	if excluded == martquery.NotSet {
		return ensembl.BadRequest(`It is boolean. Write excluded="0" to keep what has the property, or excluded="1"`)
	}
	mustHave := excluded == martquery.Only

	table, err := p.use(ctx, &f.provider)
	if err != nil {
		return err
	}

	if f.cell == nil {
		t := p.tables[table]
		t.required, t.forbidden = t.required || mustHave, t.forbidden || !mustHave
		return nil
	}

	var value []byte
	p.addCondition(f, table, func(r *row) bool {
		value = f.cell(value[:0], r)
		return (len(value) > 0) == mustHave
	})
	return nil
}

func (p *plan) addValueFilter(ctx context.Context, f *filter, values []string) error {
	table, err := p.use(ctx, &f.provider)
	if err != nil {
		return err
	}

	values, err = genetable.ReplaceAliases(ctx, p.species.Core(), f.by, values)
	if err != nil {
		return err
	}

	switch {
	case f.test != nil:
		keeps, err := f.test(ctx, p.dataset, values)
		if err != nil {
			return err
		}
		p.addCondition(f, table, keeps)
	case f.cell != nil:
		p.addCondition(f, table, equalsAny(f.cell, values))
	}

	if f.choose == nil {
		return nil
	}
	chosen, err := f.choose(ctx, p.dataset, values, p.settings)
	if err != nil {
		return err
	}

	p.chosen = p.chosen.And(chosen)
	if f.kind == idListFilter {
		p.offerOrder(&idOrder{filter: f, table: table, values: len(values), found: chosen})
	}
	return nil
}

func (p *plan) addCondition(f *filter, table int, keeps condition) {
	readsOnlyGene := f.level == geneLevel && f.details == 0

	switch {
	case table != noTable:
		t := p.tables[table]
		t.conditions, t.multiplies = append(t.conditions, keeps), true

	case readsOnlyGene: // the reader then skips the other genes' details
		var r row
		earlier := p.reader.Keep
		p.reader.Keep = func(g *genetable.Gene) bool {
			r.gene = g
			return keeps(&r) && earlier(g)
		}

	default:
		p.conditions[f.level] = append(p.conditions[f.level], keeps)
	}
}

// equalsAny returns the condition that a cell is one of some values. It ignores the case of ASCII letters.
func equalsAny(cell func([]byte, *row) []byte, values []string) condition {
	wanted := make(map[string]bool, len(values))
	for _, v := range values {
		wanted[string(lower([]byte(v)))] = v != ""
	}

	var value []byte
	return func(r *row) bool {
		value = lower(cell(value[:0], r))
		return wanted[string(value)]
	}
}

// lower changes the ASCII letters of b to lower case.
func lower(b []byte) []byte {
	for i, c := range b {
		if 'A' <= c && c <= 'Z' {
			b[i] = c + ('a' - 'A')
		}
	}
	return b
}

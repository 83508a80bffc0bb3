package biomart

import (
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// The lists of attributes and filters must be sent before the large tables are downloaded, and a client checks each
// query against them. So they follow a [genetable.Forecast]:
//
//	tables                      the lists have         a query for a wrong forecast
//	deferred                    the forecast           needs the tables
//	loaded on demand            the forecast and more  an attribute gets empty cells, with Ensembl-Missing;
//	                                                   a filter is refused
//	loaded, on any other origin what they hold         is refused
//
// The second row keeps a script's second run like its first.

// loadsOnDemand reports whether downloads add to the dataset. They never add to the core of annotation files.
func (d *dataset) loadsOnDemand() bool {
	return d.loadable != nil && !d.species.Core().FromAnnotation()
}

// expected returns what the dataset's species probably has.
func (d *dataset) expected(ctx context.Context) (*genetable.Summary, error) {
	core := d.species.Core()
	forecast, err := genetable.ForecastOf(ctx, core)
	if err != nil {
		return nil, err
	}

	s := &genetable.Summary{Databases: forecast.Databases, Attributes: map[string]bool{}}
	for _, flag := range transcriptFlags {
		if slices.Contains(forecast.Codes, flag.code) && datakind.EnsemblMayHave(d.species, flag.data) {
			s.Attributes[flag.code] = true
		}
	}

	for _, a := range forecast.Analyses {
		isKnown := slices.ContainsFunc(knownAnalyses, func(known analysis) bool { return known.name == a.Name })
		if isKnown || slices.Contains(forecast.OfDomains, a.Name) {
			s.Analyses = append(s.Analyses, a)
		}
	}

	s.InterPro = forecast.InterPro && len(s.Analyses) > 0
	s.Evidence = core.HasTable("ontology_xref")
	return s, nil
}

// summaryForQueries returns what a query may ask for.
func (d *dataset) summaryForQueries(ctx context.Context) (*genetable.Summary, error) {
	held, err := genetable.SummaryOf(ctx, d.species.Core())
	if err != nil || !d.loadsOnDemand() {
		return held, err
	}

	expected, err := d.expected(ctx)
	if err != nil {
		return nil, err
	}
	return union(*held, expected), nil
}

// summaryForLists returns what the lists of attributes and filters offer.
func (d *dataset) summaryForLists(ctx context.Context) (*genetable.Summary, error) {
	core := d.species.Core()
	held, err := genetable.SummaryOf(ctx, core)
	if err != nil {
		return nil, err
	}
	if !d.loadsOnDemand() && !slices.Contains(d.genome.Incomplete(), core) {
		return held, nil
	}

	expected, err := d.expected(ctx)
	if err != nil {
		return nil, err
	}

	// The summary of a deferred table denies nothing, so it would offer MANE for chicken.
	listed := *held
	if core.Defers("transcript_attrib") {
		listed.Attributes = expected.Attributes
	}
	if core.Defers("protein_feature") {
		listed.Analyses = expected.Analyses
		listed.InterPro = expected.InterPro
	}
	if core.Defers(coregroup.GeneObjectXrefs) {
		listed.Databases = expected.Databases
	}
	if !d.loadsOnDemand() {
		return &listed, nil
	}

	// The lists name the level of each external database, which is known only after its download.
	all := union(listed, expected)
	for i := range all.Databases {
		all.Databases[i].Level = genetable.GeneXrefs
	}
	return all, nil
}

// union adds to a copy of a summary what is expected.
func union(s genetable.Summary, expected *genetable.Summary) *genetable.Summary {
	s.InterPro = s.InterPro || expected.InterPro
	s.Evidence = s.Evidence || expected.Evidence

	s.Attributes = maps.Clone(s.Attributes)
	maps.Copy(s.Attributes, expected.Attributes)

	s.Analyses = mergeByName(s.Analyses, expected.Analyses, func(a genetable.Analysis) string { return a.Name })
	s.Databases = mergeByName(s.Databases, expected.Databases, func(d genetable.ExternalDatabase) string { return d.Name })
	return &s
}

// mergeByName returns a new sorted list. Of two elements with one name, it keeps that of the first list.
func mergeByName[T any](first, second []T, name func(T) string) []T {
	compare := func(a, b T) int { return strings.Compare(strings.ToLower(name(a)), strings.ToLower(name(b))) }

	all := slices.Concat(first, second)
	slices.SortStableFunc(all, compare)
	return slices.CompactFunc(all, func(a, b T) bool { return compare(a, b) == 0 })
}

// checkForecastFilters refuses a filter whose data the species turns out not to have, as any other origin does. The
// filter would match nothing, and a client would take that for a result.
func (p *plan) checkForecastFilters(ctx context.Context) error {
	if len(p.applied) == 0 || !p.loadsOnDemand() {
		return nil
	}

	held, err := p.declare(ctx, func(ctx context.Context) (*genetable.Summary, error) {
		return genetable.SummaryOf(ctx, p.species.Core())
	})
	if err != nil {
		return err
	}

	for _, name := range p.applied {
		f := held.filter(name)

		// Only the forecast has declared it, as it does for an external database whose records belong to no gene.
		if f == nil {
			return ensembl.BadRequest("Filter %.100s: No gene of %s has such data. Leave it out", name, p.species.Name)
		}
		if f.check == nil {
			continue
		}

		if err := f.check(ctx, p.dataset); err != nil {
			return about("Filter", name, err)
		}
	}
	return nil
}

// noteWrongForecasts has Ensembl-Missing name the data that a plan reads, but that the species turns out not to have.
func (p *plan) noteWrongForecasts(ctx context.Context) error {
	held, err := genetable.SummaryOf(ctx, p.species.Core())
	if err != nil || !p.loadsOnDemand() {
		return err
	}

	note := func(data ensembl.Data) {
		genomedb.TraceOf(ctx).Want(datakind.EmptyPrefix + datakind.Lack{Data: data}.Label())
	}

	for _, flag := range transcriptFlags {
		_, isHeld := held.Attributes[flag.code]
		if !isHeld && slices.Contains(p.reader.Attributes, flag.code) {
			note(flag.data)
		}
	}

	for _, name := range p.reader.Analyses {
		if !slices.ContainsFunc(held.Analyses, func(a genetable.Analysis) bool { return a.Name == name }) {
			note(datakind.Domains + ensembl.Data(":"+name))
		}
	}
	if p.reader.Details&genetable.ProteinInterPro != 0 && !held.InterPro {
		note(datakind.InterPro)
	}

	for _, name := range p.reader.Databases {
		if _, isHeld := held.Database(name); !isHeld {
			note(datakind.External(name))
		}
	}
	return nil
}

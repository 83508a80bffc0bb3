package vep

import (
	"context"
	"errors"
	"strconv"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/vep/internal/annotate"
	"mirrornet/pkg/ensembl/vep/internal/output"
	"mirrornet/pkg/ensembl/vep/internal/source"
	"mirrornet/pkg/ensembl/vep/internal/variant"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/annotation/database"
)

// speciesOf opens the species in the path of a call.
func speciesOf(ctx context.Context, c ensembl.Call) (source.SpeciesData, error) {
	s, err := source.OpenSpecies(ctx, c.Genome, c.VEPCache, c.Path["species"])
	s.MaxSize = int(c.Limits.StructuralVariant)
	return s, err
}

// request holds the options and the data sources of one request. It does not change once a variant has been read, so
// all workers of the request share it.
type request struct {
	options
	data    source.Data
	plugins annotate.Plugins

	replacedColumns []string         // see output.Options
	warnings        variant.Warnings // for every result
}

// outputOptions returns the options of the output, with what the plugins and the request's warnings add to it.
func (q *request) outputOptions() output.Options {
	o := q.output
	o.AnyPlugin = q.plugins.Any()
	o.PluginColumns = q.plugins.Columns()
	o.ReplacedColumns = q.replacedColumns
	o.Warnings = q.warnings
	return o
}

// readRequest parses the options of a call to /vep, and opens the annotation source that they select.
func (m *module) readRequest(ctx context.Context, c ensembl.Call, s source.SpeciesData) (*request, error) {
	o, err := readOptions(c)
	if err != nil {
		return nil, err
	}

	q := &request{data: source.Data{SpeciesData: s}, options: o}
	m.preparePlugins(c, q)
	q.warnOfMissingData(c)

	q, err = m.withSources(ctx, *q)
	if err != nil {
		return nil, err
	}
	q.setScoreColumns()
	return q, nil
}

// withSources returns q with the annotation source that its options select.
func (m *module) withSources(ctx context.Context, q request) (*request, error) {
	databases, err := m.databases.Source(ctx, q.data.Registry, q.data.Species, q.collection)
	if err != nil {
		return nil, err
	}
	databases = databases.Only(q.details())

	q.data.Source = databases
	q.data.Transcripts = databases
	q.data.Recent = &source.RecentReads{}
	q.data.Collection = q.collection
	q.data.Rules = effect.RulesOf(q.data.Species.Core().Release())
	if q.input.NamesOnly {
		return &q, nil
	}

	cache, isCached, err := q.data.Caches.Source(q.data.Species.Name, q.data.Version, q.collection, databases.Bases)
	if refusal, lacksCache := errors.AsType[*genomedb.Refusal](err); lacksCache {
		return nil, ensembl.BadRequest("%s. %s", refusal.Message, q.data.Species.Core().Advice().AddVEPCache())
	}
	if isCached && err == nil {
		release, _ := strconv.Atoi(cache.Info().Release)
		q.data.Cache = cache
		q.data.Source = cache
		q.data.Rules = effect.RulesOf(release)
	}

	// Without transcripts, every variant would be reported as intergenic.
	_, isLoaded := q.data.Species.Database("otherfeatures")
	if q.collection == annotation.RefSeq && !isCached && !isLoaded {
		return nil, ensembl.BadRequest("This server has no RefSeq transcripts of %s. %s", q.data.Species.Name,
			q.data.Species.Core().Advice().AddRefSeq())
	}
	return &q, err
}

// details returns the fields of transcripts that the options need. Picking compares CCDS IDs, and scores may be listed
// by RefSeq accession.
func (q *request) details() database.Details {
	shown := q.output.CCDS || q.output.RefSeq || q.output.UniProt
	return database.Details{References: shown || q.annotate.Choice != annotate.Everything || len(q.plugins.Scores) > 0,
		Domains:   q.output.Domains,
		Phenotype: q.local.GenePhenotype}
}

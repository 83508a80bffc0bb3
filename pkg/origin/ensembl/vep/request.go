package vep

import (
	"context"
	"errors"
	"strconv"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/advice"
)

// speciesOf opens the species in the path of a call.
func speciesOf(ctx context.Context, c ensembl.Call) (source.SpeciesData, error) {
	if err := refuseUndeclaredAssembly(c); err != nil {
		return source.SpeciesData{}, err
	}

	s, err := source.OpenSpecies(ctx, c.Genome, c.VEPCache, c.Path["species"])
	s.MaxSize = int(c.Limits.StructuralVariant)
	s.OnDemand = c.OnDemand()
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
func (req *request) outputOptions() output.Options {
	o := req.output
	o.AnyPlugin = req.plugins.Any()
	o.PluginColumns = req.plugins.Columns()
	o.ReplacedColumns = req.replacedColumns
	o.Warnings = req.warnings
	return o
}

// readRequest parses the options of a call to /vep, and opens the annotation source that they select.
func (m *module) readRequest(ctx context.Context, c ensembl.Call, s source.SpeciesData) (*request, error) {
	o, err := readOptions(c)
	if err != nil {
		return nil, err
	}

	req := &request{data: source.Data{SpeciesData: s}, options: o}
	if err := req.findFilterTranscript(ctx, batch.Option(c, "transcript_id")); err != nil {
		return nil, err
	}

	m.preparePlugins(c, req)
	req.warnOfMissingData(c)

	req, err = m.withSources(ctx, *req)
	if err != nil {
		return nil, err
	}
	if err := req.describeKnown(ctx, c); err != nil {
		return nil, err
	}
	o.local.Gaps.start(req)

	if err := req.refuseFalseScores(ctx); err != nil {
		return nil, err
	}
	req.setScoreColumns()

	isToldOnce := o.local.Unmet != nil // by a command, which knows whether the user has named an option
	if isToldOnce || req.data.Cache != nil {
		return req, nil
	}
	return req, req.warnOfEmptyFields(ctx, c)
}

// withSources returns req with the annotation source that its options select.
func (m *module) withSources(ctx context.Context, req request) (*request, error) {
	databases, err := m.databases.Source(ctx, req.data.Registry, req.data.Species, req.collection)
	if err != nil {
		return nil, err
	}
	databases = databases.Only(req.details())
	databases.OnDemand = req.data.OnDemand

	req.data.Source = databases
	req.data.Transcripts = databases
	req.data.Recent = &source.RecentReads{}
	req.data.Collection = req.collection
	req.data.Rules = effect.RulesOf(req.data.Species.Core().Release())
	if req.input.NamesOnly {
		return &req, req.checkGencodeFilter(ctx)
	}

	cache, isCached, err := req.data.Caches.Source(req.data.Species.Name, req.data.Version, req.collection,
		databases.Bases)
	if refusal, lacksCache := errors.AsType[*genomedb.Refusal](err); lacksCache {
		lack := advice.No("vep-cache", req.data.Species.Name, req.data.Species.Core().Advice().AddVEPCache())
		return nil, genomedb.RefuseFor(lack, "%s.", refusal.Message)
	}
	if isCached && err == nil {
		release, _ := strconv.Atoi(cache.Info().Release)
		req.data.Cache = cache
		req.data.Source = cache
		req.data.Rules = effect.RulesOf(release)
	}

	// Without transcripts, every variant would be reported as intergenic.
	_, isLoaded := req.data.Species.Database("otherfeatures")
	if req.collection == annotation.RefSeq && !isCached && !isLoaded {
		return nil, datakind.Lack{Data: datakind.OtherFeatures, Species: req.data.Species}.Refusal(req.data.Registry)
	}
	if err != nil {
		return nil, err
	}
	return &req, req.checkGencodeFilter(ctx)
}

// details returns the fields of transcripts that the options need. Picking compares CCDS IDs, and scores may be listed
// by RefSeq accession.
func (req *request) details() database.Details {
	shown := req.output.CCDS || req.output.RefSeq || req.output.UniProt
	return database.Details{
		References: shown || req.annotate.Choice != annotate.Everything || len(req.plugins.Scores) > 0,
		Domains:    req.output.Domains,
		Phenotype:  req.local.GenePhenotype,
	}
}

package vep

import (
	"context"
	"errors"
	"strconv"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/annotation/cached"
	"mirrornet/pkg/genomedb/annotation/database"
	"mirrornet/pkg/genomedb/assembly"
)

// speciesData is what the server has of a species, whatever the options.
type speciesData struct {
	species  *genomedb.Species
	registry *genomedb.Registry
	assembly *assembly.Assembly
	version  string          // assembly name
	maxSize  int             // of a structural variant, in bases; 0 for the default, negative for no limit
	caches   *cached.Folders // all VEP caches of the server; may be nil
}

// openSpecies finds a species by a name or alias. caches may be nil.
func openSpecies(ctx context.Context, registry *genomedb.Registry, caches *cached.Folders, name string) (
	speciesData, error) {
	species, ok := registry.Resolve(name)
	if !ok {
		return speciesData{}, ensembl.BadRequest("Can not find internal name for species '%s'", name)
	}

	core, ok := species.Database("core")
	if !ok {
		return speciesData{}, registry.RefuseSpeciesWithout(species.Name, "core")
	}

	sequences, err := assembly.Of(ctx, core)
	return speciesData{species: species, registry: registry, assembly: sequences, caches: caches,
		version: core.MetaFirst("assembly.default")}, err
}

// speciesOf opens the species in the path of a call.
func speciesOf(ctx context.Context, c ensembl.Call) (speciesData, error) {
	s, err := openSpecies(ctx, c.Genome, c.VEPCache, c.Path["species"])
	s.maxSize = int(c.Limits.StructuralVariant)
	return s, err
}

// request holds the options and the data sources of one request. It does not change once a variant has been read, so
// all workers of the request share it.
type request struct {
	speciesData
	options
	plugins
	warnings warnings // for every result

	source      annotation.Source
	cache       *cached.Source // nil if the source is the databases
	transcripts annotation.Names
	rules       effect.Rules
	recent      *recentReads
}

// readRequest parses the options of a call to /vep, and opens the annotation source that they select.
func (m *module) readRequest(ctx context.Context, c ensembl.Call, s speciesData) (*request, error) {
	o, err := readOptions(c)
	if err != nil {
		return nil, err
	}

	q := &request{speciesData: s, options: o}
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
	databases, err := m.databases.Source(ctx, q.registry, q.species, q.collection)
	if err != nil {
		return nil, err
	}
	databases = databases.Only(q.details())

	q.source, q.transcripts, q.recent = databases, databases, &recentReads{}
	q.rules = effect.RulesOf(q.species.Core().Release())
	if q.namesOnly {
		return &q, nil
	}

	cache, isCached, err := q.caches.Source(q.species.Name, q.version, q.collection, databases.Bases)
	if refusal, lacksCache := errors.AsType[*genomedb.Refusal](err); lacksCache {
		return nil, ensembl.BadRequest("%s. %s", refusal.Message, q.species.Core().Advice().AddVEPCache())
	}
	if isCached && err == nil {
		release, _ := strconv.Atoi(cache.Info().Release)
		q.cache, q.source, q.rules = cache, cache, effect.RulesOf(release)
	}

	// Without transcripts, every variant would be reported as intergenic.
	_, isLoaded := q.species.Database("otherfeatures")
	if q.collection == annotation.RefSeq && !isCached && !isLoaded {
		return nil, ensembl.BadRequest("This server has no RefSeq transcripts of %s. %s", q.species.Name,
			q.species.Core().Advice().AddRefSeq())
	}
	return &q, err
}

// details returns the fields of transcripts that the options need. Picking compares CCDS IDs, and scores may be listed
// by RefSeq accession.
func (q *request) details() database.Details {
	shown := q.ccds || q.refseq || q.uniprot
	return database.Details{References: shown || q.choice != everything || len(q.scores) > 0, Domains: q.domains,
		Phenotype: q.local.GenePhenotype}
}

// reference returns the bases of an interval on a strand. The interval must not exceed maxAlleleLength.
func (q *request) reference(ctx context.Context, on *assembly.Sequence, at effect.Range, strand int) (string, error) {
	if at.End < at.Start {
		return "", nil
	}
	found, err := q.source.Bases(ctx, on.Name, at.Start, at.End)
	return forward(found, strand), err
}

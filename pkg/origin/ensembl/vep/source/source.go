// Package source holds the data that the stages of /vep read: a species, its transcripts and its bases.
package source

import (
	"cmp"
	"context"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// SpeciesData is what the server has of a species, whatever the options.
type SpeciesData struct {
	Species  *genomedb.Species
	Registry *genomedb.Registry
	Assembly *assembly.Assembly
	Version  string          // Assembly name
	MaxSize  int             // of a structural variant, in bases; 0 for the default, negative for no limit
	Caches   *cached.Folders // all VEP caches of the server; may be nil
	OnDemand bool            // see [ensembl.Call.OnDemand]
}

// Data holds the data that a request reads. It is safe for concurrent use.
type Data struct {
	SpeciesData

	Collection  annotation.Collection
	Source      annotation.Source
	Cache       *cached.Source // nil if the source is the databases
	Transcripts annotation.Names
	Rules       effect.Rules
	Recent      *RecentReads
	Lift        *assembly.Lift // nil unless the input is on another assembly

	Known KnownState

	// These are set only for VCF and TSV.
	Editions    string   // see [Data.ReadEditions]
	Populations []string // those in which the source has frequencies
	Cohorts     []vcfstore.CohortColumn
}

// CompleteCacheHolds reports whether a complete cache has files of a part for a sequence. Ensembl omits a scaffold on
// which nothing lies. It decides that apart for RefSeq's transcripts and for its own data.
func (d *Data) CompleteCacheHolds(ctx context.Context, part vepcache.Part, on *assembly.Sequence) (bool, error) {
	some, err := d.Cache.Holds(ctx, part, on.Name)
	if some || err != nil {
		return some, err
	}

	chromosome, err := d.Assembly.Karyotype(ctx, on)
	if chromosome || on.System.Name == "chromosome" || err != nil {
		return true, err
	}

	if d.Cache.Has(on.Name) {
		return d.Cache.Info().Kind == vepcache.Ensembl, nil
	}

	databases, ok := d.Transcripts.(annotation.Source)
	if !ok {
		return true, nil
	}
	transcripts, err := databases.Transcripts(ctx, on.Name, 1, int(on.Length))
	return len(transcripts) > 0, err
}

// Variants opens the variation database of the species, to look up names.
func (s *SpeciesData) Variants(ctx context.Context, names []string) (*variation.Reader, error) {
	trace := genomedb.TraceOf(ctx)
	trace.Want("variation") // a VEP cache cannot be searched by ID

	db, ok := s.Species.Database("variation")
	if !ok {
		for _, name := range names {
			trace.Miss(name)
		}
		return nil, s.LacksVariation(ctx)
	}
	return &variation.Reader{DB: db, Assembly: s.Assembly}, nil
}

// Title returns the sequence name to use in HGVS and SPDI. This is the RefSeq accession if the database has one.
func (d *Data) Title(ctx context.Context, on *assembly.Sequence) (string, error) {
	if title, ok := d.Recent.titles.Load(on.ID); ok {
		return title.(string), nil
	}
	core, _ := d.Species.Database("core")
	synonyms, err := holdings.Synonyms(ctx, core, on.ID)
	if err != nil {
		return "", err
	}
	title := on.Name
	for _, y := range synonyms[on.ID] {
		if y.DBName != nil && *y.DBName == "RefSeq_genomic" {
			title = y.Name
			break
		}
	}
	d.Recent.titles.Store(on.ID, title)
	return title, nil
}

// Accession is like [Data.Title], but also knows the chromosomes of human and mouse, for which a genome from annotation
// files has no synonyms.
func (d *Data) Accession(ctx context.Context, on *assembly.Sequence) (string, error) {
	title, err := d.Title(ctx, on)
	if title != on.Name || err != nil {
		return title, err
	}

	name := on.Name
	if assembly.IsMitochondrion(name) {
		name = "MT"
	}
	chromosome, isKnown := refseq.Named(d.Version, name)
	if !isKnown || on.IsMitochondrionOfHg19() {
		return title, nil
	}

	// A name with the accession must lead back to this sequence, and not to another spelling beside it.
	found, err := d.Assembly.Find(ctx, chromosome.Accession, nil)
	if found == nil || found.ID != on.ID {
		return title, err
	}
	return chromosome.Accession, nil
}

// Omitted returns the transcripts of an interval that cannot be modelled. A VEP cache logs its own when it is read.
func (d *Data) Omitted(ctx context.Context, sequence string, low, high int) ([]*database.Omitted, error) {
	databases, ok := d.Source.(*database.Source)
	if !ok {
		return nil, nil
	}
	return databases.Omitted(ctx, sequence, low, high)
}

// ExpectReturns tells the databases whether the input is shuffled; see [database.Source.ExpectReturns].
func (d *Data) ExpectReturns(returns bool) {
	if databases, ok := d.Transcripts.(*database.Source); ok {
		databases.ExpectReturns(returns)
	}
}

// Locate looks up the references of HGVS names in bulk; see [database.Source.Locate].
func (d *Data) Locate(ctx context.Context, names []string) map[string]database.Locus {
	databases, ok := d.Transcripts.(*database.Source)
	if !ok {
		return nil
	}
	return databases.Locate(ctx, names)
}

// OpenSpecies finds a species by a name or alias. caches may be nil.
func OpenSpecies(ctx context.Context, registry *genomedb.Registry, caches *cached.Folders, name string) (
	SpeciesData, error) {
	species, ok := registry.Resolve(name)
	if !ok {
		return SpeciesData{}, ensembl.BadRequest("Can not find internal name for species '%s'", name)
	}

	core, ok := species.Database("core")
	if !ok {
		return SpeciesData{}, registry.RefuseSpeciesWithout(species.Name, "core")
	}

	sequences, err := assembly.Of(ctx, core)
	return SpeciesData{Species: species, Registry: registry, Assembly: sequences, Caches: caches,
		Version: core.MetaFirst("assembly.default")}, err
}

// Reference returns the bases of an interval on a strand. The interval must not exceed input.MaxAlleleLength.
func (d *Data) Reference(ctx context.Context, on *assembly.Sequence, at effect.Range, strand int) (string, error) {
	if at.End < at.Start {
		return "", nil
	}
	found, err := d.Source.Bases(ctx, on.Name, at.Start, at.End)
	return variant.Forward(found, strand), err
}

// LacksVariation returns the error for a variant's ID in a species without known variants.
func (s *SpeciesData) LacksVariation(ctx context.Context) error {
	type key struct{} // each line of a stream may ask

	refusal, err := genomedb.Cached(ctx, s.Species.Core(), key{}, func(context.Context) (error, int64, error) {
		refusal := datakind.Lack{Data: datakind.VariantIDs, Species: s.Species}.Refusal(s.Registry)
		return refusal, 2 * int64(len(refusal.Message)), nil
	})
	return cmp.Or(err, refusal)
}

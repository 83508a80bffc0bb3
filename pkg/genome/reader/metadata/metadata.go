// Package metadata describes the genomes of a release. It reads Ensembl's metadata database. Without that database, it
// derives the same facts from the loaded core databases.
//
// # Decisions
//
// The list of genomes is read once and searched in memory. A release has about 35,000 genomes, but tens of millions of
// sequences, so sequences stay in the database.
package metadata

import (
	"context"
	"slices"
	"strings"
	"weak"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/util/lists"
)

// Genome is an annotated assembly of an organism. The JSON names are the columns of the metadata database. Unknown
// values are nil, and flags are 0 or 1.
type Genome struct {
	Name              string  `json:"name"`
	DisplayName       string  `json:"display_name"`
	ScientificName    string  `json:"scientific_name"`
	URLName           string  `json:"url_name"`
	TaxonomyID        int64   `json:"taxonomy_id"`
	SpeciesTaxonomyID int64   `json:"species_taxonomy_id"`
	Strain            *string `json:"strain"`
	Serotype          *string `json:"serotype"`
	Reference         *string `json:"reference"`
	Division          string  `json:"division"`
	Genebuild         string  `json:"genebuild"`

	AssemblyAccession *string `json:"assembly_accession"`
	AssemblyName      string  `json:"assembly_name"`
	AssemblyDefault   string  `json:"assembly_default"`
	AssemblyUCSC      *string `json:"assembly_ucsc"`
	AssemblyLevel     string  `json:"assembly_level"`
	BaseCount         int64   `json:"base_count"`

	HasPanCompara       int `json:"has_pan_compara"`
	HasVariations       int `json:"has_variations"`
	HasMicroarray       int `json:"has_microarray"`
	HasPeptideCompara   int `json:"has_peptide_compara"`
	HasGenomeAlignments int `json:"has_genome_alignments"`
	HasSynteny          int `json:"has_synteny"`
	HasOtherAlignments  int `json:"has_other_alignments"`
	WebsitePacked       int `json:"website_packed"`

	AssemblyID    *int64 `json:"assembly_id"`
	OrganismID    *int64 `json:"organism_id"`
	DataReleaseID *int64 `json:"data_release_id"`

	// The following fields are set only in an expanded genome.
	Sequences       []GenomeSequence            `json:"sequences,omitzero"`
	Annotations     map[string]string           `json:"annotations,omitzero"`
	Features        map[string]map[string]int64 `json:"features,omitzero"`
	OtherAlignments map[string]map[string]int64 `json:"other_alignments,omitzero"`
	Variations      map[string]map[string]int64 `json:"variations,omitzero"`
	Compara         []ComparaAnalysis           `json:"compara,omitzero"`

	id            int64
	shortDivision string
	aliases       []string
}

// GenomeSequence is a sequence of an assembly with its INSDC accession.
type GenomeSequence struct {
	Name      string  `json:"name"`
	Accession *string `json:"acc"`
}

// ComparaAnalysis is a set of gene trees or a pairwise alignment.
type ComparaAnalysis struct {
	Method    string   `json:"method"`
	Division  string   `json:"division"`
	DBName    string   `json:"dbname"`
	SetName   *string  `json:"set_name"`
	IsPan     int      `json:"is_pan_compara"`
	IsPeptide int      `json:"is_peptide_compara"`
	IsDNA     int      `json:"is_dna_compara"`
	Genomes   []string `json:"genomes"`
}

// genomeLister is the metadata database or the set of core databases.
type genomeLister interface {
	list(context.Context) (*release, error)
	// complete fills in the fields that list leaves out.
	complete(ctx context.Context, g *Genome, expand bool) error
	// withSequence returns a test for genomes that have a sequence name or accession between from and to.
	withSequence(ctx context.Context, from, to string) (func(*Genome) bool, error)
}

type release struct {
	genomes        []*Genome
	genomesVersion *int
}

// Reader finds the genomes of one registry. Searches ignore case. Pass their results to [Reader.Describe] to get all
// fields. A Reader is safe for concurrent use.
type Reader struct {
	*release
	registry *genomedb.Registry
	source   genomeLister
}

// Open returns the reader of a registry. The first call reads the list of genomes.
func Open(ctx context.Context, registry *genomedb.Registry) (r *Reader, err error) {
	r = &Reader{registry: registry, source: cores{registry}}
	if db, ok := registry.Database("metadata"); ok && db.HasTable("data_release") {
		r.source = extended{database{db, registry.Release()}, cores{registry}}
	}
	r.release, err = cached(ctx, registry, "genomes", func(ctx context.Context) (*release, int, error) {
		list, err := r.source.list(ctx)
		if err != nil {
			return nil, 0, err
		}
		return list, genomeSize * len(list.genomes), nil
	})
	return r, err
}

const genomeSize = 640 // bytes, roughly

type cacheKey struct {
	registry weak.Pointer[genomedb.Registry] // weak, so that the cache does not retain a replaced release
	name     string
}

var cache memory.LRU[cacheKey]

func cached[V any](ctx context.Context, r *genomedb.Registry, name string,
	read func(context.Context) (value V, size int, err error)) (V, error) {
	found, err := cache.Get(ctx, cacheKey{weak.Make(r), name}, func(ctx context.Context) (any, int64, error) {
		value, size, err := read(ctx)
		return value, int64(size), err
	})
	value, _ := found.(V)
	return value, err
}

// Describe returns a complete copy of a search result. If expand is set, it adds sequences and statistics.
func (r *Reader) Describe(ctx context.Context, found *Genome, expand bool) (*Genome, error) {
	g := *found
	return &g, r.source.complete(ctx, &g, expand)
}

// GenomesVersion returns the release number of Ensembl Genomes, or nil.
func (r *Reader) GenomesVersion() *int { return r.genomesVersion }

// Divisions returns the sorted names of the divisions that have genomes.
func (r *Reader) Divisions() []string {
	names := []string{}
	for _, g := range r.genomes {
		names = lists.AppendNew(names, g.Division)
	}
	slices.Sort(names)
	return names
}

func (r *Reader) filter(keep func(*Genome) bool) (found []*Genome) {
	for _, g := range r.genomes {
		if keep(g) {
			found = append(found, g)
		}
	}
	return found
}

// Named finds genomes by production name, or else by alias. A model organism has a genome in several divisions.
func (r *Reader) Named(_ context.Context, name string) ([]*Genome, error) {
	if found := r.filter(func(g *Genome) bool { return strings.EqualFold(g.Name, name) }); found != nil {
		return found, nil
	}
	species, loaded := r.registry.Resolve(name)
	return r.filter(func(g *Genome) bool { return (loaded && g.Name == species.Name) || among(name, g.aliases...) }), nil
}

// InDivision finds genomes by a division's name or abbreviation, such as EnsemblPlants or EPl.
func (r *Reader) InDivision(_ context.Context, name string) ([]*Genome, error) {
	return r.filter(func(g *Genome) bool { return among(name, g.Division, g.shortDivision) }), nil
}

// WithAssembly finds genomes by assembly accession. The version is optional.
func (r *Reader) WithAssembly(_ context.Context, accession string) ([]*Genome, error) {
	return r.filter(func(g *Genome) bool {
		if g.AssemblyAccession == nil {
			return false
		}
		unversioned, _, _ := strings.Cut(*g.AssemblyAccession, ".")
		return among(accession, *g.AssemblyAccession, unversioned)
	}), nil
}

// WithSequence finds genomes by the name or accession of a sequence. The version is optional.
func (r *Reader) WithSequence(ctx context.Context, accession string) ([]*Genome, error) {
	// Unlike LIKE, a range uses an index on every engine and has no wildcards.
	for _, bounds := range [][2]string{{accession, accession}, {accession + ".0", accession + ".999999"}} {
		has, err := r.source.withSequence(ctx, bounds[0], bounds[1])
		if err != nil {
			return nil, err
		}
		if found := r.filter(has); found != nil {
			return found, nil
		}
	}
	return nil, nil
}

func among(name string, list ...string) bool {
	return lists.ContainsFold(list, name)
}

// expandSequences initialises the fields of an expanded genome, and reads its sequences with a query.
func (g *Genome) expandSequences(ctx context.Context, db *genomedb.Database, query string, args ...any) error {
	type counts = map[string]map[string]int64
	g.Sequences = []GenomeSequence{}
	g.Compara = []ComparaAnalysis{}
	g.Annotations = map[string]string{}
	g.Features = counts{}
	g.OtherAlignments = counts{}
	g.Variations = counts{}

	return db.Each(ctx, query, args, func(scan func(...any) error) error {
		var s GenomeSequence
		err := scan(&s.Name, &s.Accession)
		g.Sequences = append(g.Sequences, s)
		return err
	})
}

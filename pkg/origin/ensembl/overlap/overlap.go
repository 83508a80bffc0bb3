package overlap

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

const group = "Overlap"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML, apispec.GFF3, apispec.BED}

var (
	kinds = apispec.Param{Name: "feature", In: apispec.InQuery, Type: apispec.String, Repeated: true, CaseBlind: true,
		Description: "Feature types to return: band, gene, transcript, cds, exon, repeat, simple, misc, mane, variation, " +
			"somatic_variation, structural_variation, somatic_structural_variation, constrained, regulatory, motif",
		Examples: []string{"gene", "transcript"}}
	biotype = apispec.Param{Name: "biotype", In: apispec.InQuery, Type: apispec.String, Repeated: true,
		Description: "Filter genes, transcripts, exons and CDS features by biotype", Examples: []string{"protein_coding"}}
	from      = spec.Query("source", "Filter genes by source", "ensembl")
	dbType    = spec.Query("db_type", "Database type to search", "core", "otherfeatures")
	logicName = spec.Query("logic_name", "Filter by the logic name of an analysis")
	miscSet   = spec.Query("misc_set", "Filter miscellaneous features by set", "cloneset_30k")
	soTerm    = apispec.Param{
		Name:        "so_term",
		In:          apispec.InQuery,
		Type:        apispec.String,
		Repeated:    true,
		Description: "Filter variants by consequence, given as a Sequence Ontology term or accession",
		Examples:    []string{"SO:0001650"},
	}
	speciesSet     = spec.Query("species_set", "Species set for constrained elements", "mammals")
	variantSet     = spec.Query("variant_set", "Filter variants by the short name of a variant set", "ClinVar")
	trimUpstream   = spec.Flag("trim_upstream", "Omit features that extend past the region's upstream end")
	trimDownstream = spec.Flag("trim_downstream", "Omit features that extend past the region's downstream end")
	objectType     = spec.Query("object_type", "Object type of the stable ID", "gene")
	species        = spec.Query("species", "Species of the stable ID", "homo_sapiens")
	system         = spec.Query("coord_system", "Coordinate system of the region", "contig")
	systemVersion  = spec.Query("coord_system_version", "Coordinate system version of the region", "GRCh38")

	pathID     = spec.Path("id", "Stable ID of a gene, transcript or exon, with or without version", "ENSG00000157764")
	pathRegion = spec.Path("region", "Genomic region as name:start..end, optionally followed by :strand", "X:1..1000:1",
		"X:1..1000:-1", "X:1..1000")
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	m := &module{sources: sources(), onProteins: onProteins()}
	return ensembl.NewModule("overlap", []ensembl.Endpoint{
		{Spec: getID, Handle: m.getID, Uses: uses, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/overlap/id/ENSG00000176515?feature=gene"),
			ensembl.Examples(apispec.BED, "/overlap/id/ENSG00000176515?feature=transcript;feature=exon"))},
		{Spec: getRegion, Handle: m.getRegion, Uses: uses, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON,
				"/overlap/region/human/6:1078245-1108340?feature=gene;feature=transcript;feature=cds;feature=exon"),
			ensembl.Examples(apispec.GFF3,
				"/overlap/region/human/6:1078245-1108340?feature=gene;feature=transcript;feature=cds;feature=exon"),
			ensembl.Examples(apispec.JSON,
				"/overlap/region/human/6:1000000-1003000?feature=variation;so_term=intergenic_variant"),
			ensembl.Examples(apispec.GFF3, "/overlap/region/human/1:76429380-76430144?feature=regulatory"))},
		{Spec: getTranslation, Handle: m.getTranslation, Uses: uses, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/overlap/translation/ENSP00000371073?type=Superfamily",
				"/overlap/translation/ENSP00000371073?feature=transcript_variation;type=missense_variant",
				"/overlap/translation/ENSP00000371073?feature=somatic_transcript_variation"),
			ensembl.Examples(apispec.XML,
				"/overlap/translation/ENSP00000371073?feature=translation_exon;feature=residue_overlap"))},
	})
}

var (
	getID = apispec.Endpoint{
		ID: "overlap_id", Group: group, Method: "GET", Path: "/overlap/id/{id}",
		Summary: "List features that overlap a gene, transcript or exon",
		Params: []apispec.Param{pathID, kinds, biotype, dbType, logicName, miscSet, objectType, soTerm, from, species,
			speciesSet, trimDownstream, trimUpstream, variantSet},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"overlap", "id:{id}"},
		Examples: []apispec.Example{
			{Target: "/overlap/id/ENSG00000157764?feature=gene", ContentType: apispec.JSON},
			{Target: "/overlap/id/ENST00000288602?feature=transcript;feature=exon", ContentType: apispec.BED},
		},
	}
	getRegion = apispec.Endpoint{
		ID: "overlap_region", Group: group, Method: "GET", Path: "/overlap/region/{species}/{region}",
		Summary: "List features that overlap a region",
		Params: []apispec.Param{spec.Species, pathRegion, kinds, biotype, system, systemVersion, dbType, logicName,
			miscSet, soTerm, from, speciesSet, trimDownstream, trimUpstream, variantSet},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"overlap", "species:{species}"},
		Canaries: []string{"/overlap/region/human/7:100000-130000?feature=gene;content-type=application/json"},
		Examples: []apispec.Example{
			{Target: "/overlap/region/human/7:100000-130000?feature=gene;feature=transcript;feature=cds;feature=exon",
				ContentType: apispec.JSON},
			{Target: "/overlap/region/human/7:100000-130000?feature=gene;feature=transcript;feature=cds;feature=exon",
				ContentType: apispec.GFF3},
			{Target: "/overlap/region/human/7:100000-200000?feature=variation;so_term=missense_variant",
				ContentType: apispec.JSON},
			{Target: "/overlap/region/human/7:100000-200000?feature=regulatory;feature=motif", ContentType: apispec.GFF3},
		},
	}
)

// module holds the caches that the handlers share.
type module struct {
	genes      database.Cache // for the consequences of variants from a VCF file
	sources    map[string]featureFinder
	onProteins map[string]onProtein
}

func (m *module) getID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	id := c.Path["id"]
	f := c.Finder()
	filter := feature.NewFilter(c.Query.Get("species"), c.Query.Get("db_type"), c.Query.Get("object_type"),
		c.Query.Has("object_type"))
	found, failed, err := f.Find(ctx, []string{id}, filter)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if e := failed[id]; e != nil {
		return ensembl.Answer{}, e
	}
	o := found[id]
	at, ok := o.Slice()
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("%s", id)
	}
	at.Strand = 1
	q := &query{Call: c, Core: o.Reader, Slice: at, finder: f, genes: &m.genes}
	q.Species, _ = c.Genome.Resolve(o.Species)
	return m.answer(ctx, q)
}

func (m *module) getRegion(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	f := c.Finder()
	name := c.Path["species"]
	if _, ok := c.Genome.Resolve(name); !ok && owns(c.Genome, name) {
		return ensembl.Answer{}, ensembl.BadRequest("Do not know anything about the species %s and core database", name)
	}
	r, err := f.Reader(ctx, name, "core")
	if err != nil {
		return ensembl.Answer{}, err
	}
	at, err := r.Assembly.Slice(ctx, c.Path["region"], assembly.System{
		Name: c.Query.Get("coord_system"), Version: c.Query.Get("coord_system_version")})
	if err != nil {
		return ensembl.Answer{}, err
	}
	if most := c.Limits.WithDefaults().Overlap; at.Length() > most {
		return ensembl.Answer{}, ensembl.BadRequest("%d is greater than the maximum allowed length of %d. "+
			"Request smaller regions of sequence", at.Length(), most)
	}
	q := &query{Call: c, Core: r, Slice: at, finder: f, genes: &m.genes}
	q.Species, _ = c.Genome.Resolve(name)
	return m.answer(ctx, q)
}

// owns reports whether name owns a database, as "multi" does.
func owns(reg *genomedb.Registry, name string) bool {
	return slices.ContainsFunc(reg.Databases(), func(d *genomedb.Database) bool {
		return strings.EqualFold(d.Owner, name)
	})
}

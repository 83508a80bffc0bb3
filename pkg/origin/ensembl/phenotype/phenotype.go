package phenotype

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/phenotype"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

const group = "Phenotype annotations"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

func flag(name, byDefault, description string) apispec.Param {
	return apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.Boolean, Default: byDefault,
		Description: description}
}

var (
	species      = spec.Path("species", "Species name or alias", "homo_sapiens", "human")
	source       = spec.Query("source", "Filter by annotation source", "ClinVar")
	children     = flag("include_children", "0", "Include annotations of the term's direct children")
	pubmed       = flag("include_pubmed_id", "0", "Include PubMed IDs")
	review       = flag("include_review_status", "0", "Include the review status")
	submitter    = flag("include_submitter", "0", "Include submitter names")
	trait        = flag("trait", "1", "Include traits and diseases")
	tumour       = flag("tumour", "1", "Include mutations observed in tumours, with the tumour type")
	nonSpecified = flag("non_specified", "1", "Include annotations without a specific phenotype, such as 'not provided'")
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	return ensembl.NewModule("phenotype", []ensembl.Endpoint{
		{Spec: getAccession, Handle: serveAccession, Uses: uses, Answer: new([]association),
			Elsewhere: ensembl.Examples(apispec.JSON,
				"/phenotype/accession/homo_sapiens/Orphanet:15",
				"/phenotype/accession/homo_sapiens/Orphanet:101934?include_children=1")},
		{Spec: getGene, Handle: serveGene, Uses: uses, Answer: []association{}, Elsewhere: slices.Concat(
			ensembl.Examples(apispec.JSON, "/phenotype/gene/homo_sapiens/FOXF2?include_associated=1",
				"/phenotype/gene/homo_sapiens/ENSG00000137273?include_overlap=1"),
			ensembl.Examples(apispec.XML, "/phenotype/gene/homo_sapiens/FOXF2"))},
		{Spec: getRegion, Handle: serveRegion, Uses: uses, Answer: []object{}, Elsewhere: ensembl.Examples(apispec.JSON,
			"/phenotype/region/homo_sapiens/13:86442400-86442410?feature_type=Variation",
			"/phenotype/region/homo_sapiens/6:1312000-1315000?only_phenotypes=1")},
		{Spec: getTerm, Handle: serveTerm, Uses: uses, Answer: new([]association),
			Elsewhere: ensembl.Examples(apispec.JSON,
				"/phenotype/term/homo_sapiens/Brugada%20syndrome", "/phenotype/term/homo_sapiens/Brugada%20syndrome?source=DGVa")},
	})
}

var (
	getAccession = apispec.Endpoint{
		ID: "phenotype_accession", Group: group, Method: "GET", Path: "/phenotype/accession/{species}/{accession}",
		Summary: "List phenotype annotations for an ontology accession",
		Params: []apispec.Param{species, spec.Path("accession", "Ontology term accession", "EFO:0003900"), children, pubmed,
			review, source},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"phenotype", "species:{species}"},
		Canaries: []string{"/phenotype/accession/human/EFO:0003900?content-type=application/json"},
		Examples: ensembl.Examples(apispec.JSON, "/phenotype/accession/homo_sapiens/EFO:0003900",
			"/phenotype/accession/homo_sapiens/EFO:0003900?include_children=1"),
	}
	getGene = apispec.Endpoint{
		ID: "phenotype_gene", Group: group, Method: "GET", Path: "/phenotype/gene/{species}/{gene}",
		Summary: "List phenotype annotations for a gene",
		Params: []apispec.Param{species, spec.Path("gene", "Gene symbol or stable ID", "BRAF", "ENSG00000157764"),
			flag("include_associated", "0", "Include phenotypes of variants reported as associated with the gene"),
			flag("include_overlap", "0", "Include phenotypes of features that overlap the gene"),
			pubmed, review, submitter, nonSpecified, trait, tumour},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"phenotype", "species:{species}"},
		Canaries: []string{"/phenotype/gene/human/BRAF?content-type=application/json"},
		Examples: slices.Concat(
			ensembl.Examples(apispec.JSON, "/phenotype/gene/homo_sapiens/BRAF?include_associated=1",
				"/phenotype/gene/homo_sapiens/ENSG00000157764?include_overlap=1"),
			ensembl.Examples(apispec.XML, "/phenotype/gene/homo_sapiens/BRAF")),
	}
	getRegion = apispec.Endpoint{
		ID: "phenotype_region", Group: group, Method: "GET", Path: "/phenotype/region/{species}/{region}",
		Summary: "List phenotype annotations in a region, grouped by feature",
		Params: []apispec.Param{species, spec.Path("region", "Genomic region as name:start-end, at most 10 megabases",
			"7:100000-200000", "7:100000-200000:-1"),
			{Name: "feature_type", In: apispec.InQuery, Type: apispec.String, Description: "Filter by object type",
				Examples: types},
			pubmed, review, submitter, nonSpecified,
			flag("only_phenotypes", "0", "Return only phenotype descriptions and ontology accessions"), trait, tumour},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"phenotype", "species:{species}"},
		Canaries: []string{"/phenotype/region/human/7:100000-200000?content-type=application/json"},
		Examples: ensembl.Examples(apispec.JSON, "/phenotype/region/homo_sapiens/7:100000-200000?feature_type=Variation",
			"/phenotype/region/homo_sapiens/7:100000-200000?only_phenotypes=1"),
	}
	getTerm = apispec.Endpoint{
		ID: "phenotype_term", Group: group, Method: "GET", Path: "/phenotype/term/{species}/{term}",
		Summary: "List phenotype annotations for an ontology term name",
		Params: []apispec.Param{species, spec.Path("term", "Term name or synonym; % matches any text and _ any character",
			"coffee consumption"), children, pubmed, review, source},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"phenotype", "species:{species}"},
		Canaries: []string{"/phenotype/term/human/coffee%20consumption?content-type=application/json"},
		Examples: ensembl.Examples(apispec.JSON, "/phenotype/term/homo_sapiens/coffee%20consumption",
			"/phenotype/term/homo_sapiens/coffee%20consumption?source=NHGRI-EBI%20GWAS%20catalog"),
	}
)

// types are the types of objects that have phenotypes.
var types = []string{"Gene", "QTL", "RegulatoryFeature", "StructuralVariation", "SupportingStructuralVariation",
	"Variation"}

// uses returns the data of a request. The ontology gives the accession of a term's name, and a term's children.
func uses(c ensembl.Call) ensembl.Uses {
	u := ensembl.Requiring(datakind.Phenotypes, ensembl.Dumps)
	wantsChildren := c.Endpoint.ID == getAccession.ID && c.Query.Bool("include_children")
	u.NameIf(c.Endpoint.ID == getTerm.ID || wantsChildren, datakind.Ontology)
	return u
}

// hasPhenotypes reports whether a variation database can tell that something has no phenotype. One that was loaded from
// a VCF file has only empty tables of them.
func hasPhenotypes(db *genomedb.Database) bool {
	return len(db.VariantFiles()) == 0 && db.HasTable("phenotype_feature")
}

// variationOf finds the variation database of a species.
func variationOf(ctx context.Context, c ensembl.Call, s *genomedb.Species) (*genomedb.Database, error) {
	db, ok := s.Database("variation")
	if !ok || !hasPhenotypes(db) {
		return nil, datakind.Lack{Data: datakind.Phenotypes, Species: s}.Refusal(c.Genome)
	}
	return db, db.CheckHeld(ctx)
}

// answer returns a streamed list, tagged with the species.
func answer(s *genomedb.Species, each func(context.Context, func(string, any) error) error) ensembl.Answer {
	return ensembl.Answer{Tags: []string{"species:" + s.Name}, Series: &ensembl.Series{Each: each}}
}

// options selects the optional attributes of an annotation.
type options struct{ pubmed, review, submitters bool }

// boolParam returns a boolean parameter. A repeated parameter is true, as in the Perl server.
func boolParam(c ensembl.Call, name string, byDefault bool) bool {
	switch len(c.Query.All(name)) {
	case 0:
		return byDefault
	case 1:
		return c.Query.Bool(name)
	}
	return true
}

func optionsOf(c ensembl.Call) options {
	return options{boolParam(c, "include_pubmed_id", false), boolParam(c, "include_review_status", false),
		boolParam(c, "include_submitter", false)}
}

// classes returns the phenotype classes that the request selects.
func classes(c ensembl.Call) (phenotype.Classes, error) {
	wanted := phenotype.Classes{Trait: boolParam(c, "trait", true), Tumour: boolParam(c, "tumour", true),
		NonSpecified: boolParam(c, "non_specified", true)}
	if wanted == (phenotype.Classes{}) {
		return wanted, ensembl.BadRequest("trait, tumour and non_specified are all 0, which leaves no phenotypes. " +
			"Set at least one of them to 1")
	}
	return wanted, nil
}

package variation

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	model "mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
)

const group = "Variation"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	flags = []apispec.Param{
		spec.Flag("genotypes", "Include sample genotypes"),
		spec.Flag("genotyping_chips", "Include the genotyping chips that cover the variant"),
		spec.Flag("phenotypes", "Include associated phenotypes"),
		spec.Flag("pops", "Include allele frequencies by population"),
		spec.Flag("population_genotypes", "Include genotype frequencies by population"),
	}
	pathSpecies = spec.Path("species", "Species name or alias", "homo_sapiens", "human")
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	m := &module{cohorts: new(memory.LRU[any])}
	usesCitations := ensembl.Requiring(datakind.Citations, ensembl.Dumps).Always
	return ensembl.NewModule("variation", []ensembl.Endpoint{
		{Spec: getID, Handle: m.getID, Uses: idUses, Answer: ensembl.Either{variant{}, structural{}},
			Elsewhere: ensembl.Examples(apispec.JSON,
				"/variation/human/rs2299222", "/variation/human/rs2299222?genotypes=1",
				"/variation/human/rs2299222?genotyping_chips=1",
				"/variation/human/rs2299222?phenotypes=1", "/variation/human/rs2299222?pops=1",
				"/variation/human/rs7698608?population_genotypes=1")},
		{Spec: postIDs, Handle: m.postIDs, Uses: idUses, Answer: map[string]summary{},
			Elsewhere: ensembl.Batch("/variation/homo_sapiens", `{"ids": ["rs142276873", "COSM946275", "esv93078"]}`)},
		{Spec: getPMID, Handle: m.getPMID, Uses: usesCitations, Answer: []variant{},
			Elsewhere: ensembl.Examples(apispec.JSON, "/variation/human/pmid/22779046")},
		{Spec: getPMCID, Handle: m.getPMCID, Uses: usesCitations, Answer: []variant{},
			Elsewhere: ensembl.Examples(apispec.JSON, "/variation/human/pmcid/PMC3392070")},
	})
}

var (
	getID = apispec.Endpoint{
		ID: "variation_id", Group: group, Method: "GET", Path: "/variation/{species}/{id}",
		Summary: "Look up a variant by ID",
		Aliases: []string{"/variation/{species}", "/variation/{species}/{id}/{rest...}"},
		Params: append([]apispec.Param{pathSpecies, spec.Path("id", "ID or synonym of a variant or structural variant",
			"rs56116432", "esv1815690"),
			spec.Rest}, flags...),
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"variation", "species:{species}"},
		Canaries: []string{"/variation/human/rs56116432?content-type=application/json"},
		Examples: ensembl.Examples(apispec.JSON, "/variation/human/rs56116432", "/variation/human/rs56116432?genotypes=1",
			"/variation/human/rs699?genotyping_chips=1", "/variation/human/rs699?phenotypes=1",
			"/variation/human/rs56116432?pops=1",
			"/variation/human/rs56116432?population_genotypes=1"),
	}
	postIDs = apispec.Endpoint{
		ID: "variation_post", Group: group, Method: "POST", Path: "/variation/{species}",
		Summary: "Look up several variants by ID (unknown IDs are omitted)",
		Aliases: []string{"/variation/{species}/{rest...}"},
		Params:  append([]apispec.Param{pathSpecies, spec.Rest}, flags...),
		Body: &apispec.Body{ListOf: "ids", MaxItems: 1000, Safe: true, Fields: []apispec.Param{
			{Name: "ids", Type: apispec.String, Required: true, Repeated: true, Description: "Variant IDs"}},
			Elements: &apispec.Elements{Get: getID.ID, Param: "id", Join: apispec.JoinObject, NameField: "name", Empty: "{}"}},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"variation", "species:{species}"},
		Examples: ensembl.Batch("/variation/homo_sapiens", `{"ids": ["rs56116432", "COSM476", "esv1815690"]}`),
	}
	getPMID  = cited("pmid", "PubMed ID", "26318936")
	getPMCID = cited("pmcid", "PubMed Central ID", "PMC5002951")
)

func cited(by, description, example string) apispec.Endpoint {
	path := "/variation/{species}/" + by
	return apispec.Endpoint{
		ID: "variation_" + by + "_get", Group: group, Method: "GET", Path: path + "/{" + by + "}",
		Summary: "List the variants that a publication cites, by " + description,
		Aliases: []string{path, path + "/{" + by + "}/{rest...}"},
		Params:  []apispec.Param{pathSpecies, spec.Path(by, description, example), spec.Rest},
		Formats: formats, Freshness: spec.PerRelease, Tags: []string{"variation", "species:{species}"},
		Examples: ensembl.Examples(apispec.JSON, "/variation/human/"+by+"/"+example),
	}
}

// module holds the caches that the handlers share.
type module struct {
	genes   database.Cache // for the consequences of variants from a VCF file
	cohorts *memory.LRU[any]
}

// open finds the variation database of the path's species.
func (m *module) open(ctx context.Context, c ensembl.Call) (*model.Reader, error) {
	name := c.Path["species"]
	s, ok := c.Genome.Resolve(name)
	if !ok {
		return nil, ensembl.BadRequest("Can not find internal name for species '%s'", name)
	}
	db, ok := s.Database("variation")
	if !ok {
		return nil, c.Genome.RefuseWithoutVariants(s.Name)
	}
	if !db.HasTable("variation_synonym") { // the sample genome of earlier versions
		lack := advice.No("variation", s.Name, "The operator of this server can load it again")
		return nil, genomedb.RefuseFor(lack, "The variation database of %s lacks tables.", s.Name)
	}
	core, _ := s.Database("core")
	a, err := assembly.Of(ctx, core)
	if err != nil {
		return nil, err
	}
	return m.genes.Variants(ctx, c.Genome, db, a)
}

func tags(r *model.Reader) []string { return []string{"species:" + r.DB.Owner} }

func idUses(c ensembl.Call) ensembl.Uses {
	u := ensembl.Requiring(datakind.VariantIDs, ensembl.Files) // a VCF file that has the ID is its source
	u.ServerFiles = true
	u.NameIf(c.Query.Bool("phenotypes"), datakind.Phenotypes)
	u.NameIf(c.Query.Bool("genotyping_chips"), datakind.VariantSets)

	species, loaded := c.Genome.Resolve(c.Path["species"])
	wantsGenotypes := c.Query.Bool("genotypes") || c.Query.Bool("population_genotypes")
	u.NameIf(wantsGenotypes && loaded && len(c.VariantFiles.Of(species)) == 0, datakind.Genotypes)
	return u
}

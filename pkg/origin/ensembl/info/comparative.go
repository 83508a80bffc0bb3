package info

import (
	"context"
	"regexp"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// comparaEndpoints returns the /info/compara endpoints.
func comparaEndpoints() []ensembl.Endpoint {
	compara := apispec.Param{
		Name:        "compara",
		In:          apispec.InQuery,
		Type:        apispec.String,
		Default:     "vertebrates",
		CaseBlind:   true,
		Description: "Comparative genomics database, as listed by /info/comparas",
	}
	return []ensembl.Endpoint{
		get("info_compara_methods", "/info/compara/methods", "List comparative genomics methods by class", methods,
			map[string][]string{}, func(e *apispec.Endpoint) {
				e.Params = []apispec.Param{spec.Query("class", "Filter classes by regular expression", "GenomicAlign"), compara}
				e.Examples = example("/info/compara/methods", "/info/compara/methods?class=Homology")
			}),
		get("info_compara_species_sets", "/info/compara/species_sets/{method}",
			"List the species sets analysed with a method", speciesSets, new([]speciesSet), func(e *apispec.Endpoint) {
				e.Params = []apispec.Param{{Name: "method", In: apispec.InPath, Type: apispec.String, Required: true,
					CaseBlind:   true,
					Description: "Method, as listed by /info/compara/methods", Examples: []string{"EPO"}}, compara}
				e.Examples = example("/info/compara/species_sets/EPO")
			}),
	}
}

// comparaOf finds the database that the request names.
func comparaOf(c ensembl.Call) (*genomedb.Database, error) {
	name := c.Value("compara")
	owner := name
	if owner == "" || strings.EqualFold(owner, "vertebrates") {
		owner = "multi"
	}
	if db, ok := c.Genome.Owned(owner, "compara"); ok {
		return db, nil
	}
	if owner == "multi" {
		return nil, c.Genome.RefuseWithout("compara")
	}
	return nil, ensembl.BadRequest("Can not find internal name for species '%s'", name)
}

func methods(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	db, err := comparaOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	class, err := regexp.Compile(c.Query.Get("class"))
	if err != nil {
		return ensembl.Answer{}, ensembl.BadRequest("class '%s' is not a regular expression", c.Query.Get("class"))
	}
	types := map[string][]string{}
	all, err := holdings.Methods(ctx, db)
	for _, m := range all {
		if class.MatchString(m.Class) {
			types[m.Class] = append(types[m.Class], m.Type)
		}
	}
	return ensembl.Answer{Value: types}, err
}

type speciesSet struct {
	Name    string   `json:"name"`
	Method  string   `json:"method"`
	Group   string   `json:"species_set_group"`
	Species []string `json:"species_set"`
}

func speciesSets(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	db, err := comparaOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	sets, err := holdings.SpeciesSets(ctx, db, c.Path["method"])
	list := []speciesSet{}
	for _, s := range sets {
		list = append(list, speciesSet(*s))
	}
	return ensembl.Answer{Value: list}, err
}

package info

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	model "mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/optional"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// variation returns the /info/variation endpoints.
func variation() []ensembl.Endpoint {
	filter := func(description string, examples ...string) apispec.Param {
		return apispec.Param{Name: "filter", In: apispec.InQuery, Type: apispec.String, Description: description,
			Examples: examples}
	}

	list := []ensembl.Endpoint{
		get("info_variation", "/info/variation/{species}", "List the variant sources of a species", variationSources,
			[]source{}, func(e *apispec.Endpoint) {
				e.Params = []apispec.Param{filter("Filter by source name", "dbSNP"),
					spec.Flag("loaded", "Tell whether the species has frequencies and clinical significance")}
				ofSpecies(e)
				e.Examples = example("/info/variation/homo_sapiens", "/info/variation/homo_sapiens?filter=dbSNP")
			}),
		get("info_variation_consequence_types", "/info/variation/consequence_types", "List variant consequence types",
			consequenceTypes, []consequence{}, func(e *apispec.Endpoint) {
				e.Params = []apispec.Param{spec.Flag("rank", "Include the severity rank; 1 is the most severe")}
				e.Examples = example("/info/variation/consequence_types?rank=1")
			}),
		get("info_variation_populations", "/info/variation/populations/{species}", "List the populations of a species",
			populations, []peoples{}, func(e *apispec.Endpoint) {
				p := filter("Set to LD to list only populations with linkage disequilibrium data", "LD")
				p.Allowed = []string{"LD"}
				e.Params = []apispec.Param{p}
				ofSpecies(e)
				e.Examples = example("/info/variation/populations/homo_sapiens?filter=LD")
			}),
		get("info_variation_population_name", "/info/variation/populations/{species}/{population_name}",
			"Get a population and its individuals", population, []peoples{}, func(e *apispec.Endpoint) {
				e.Params = []apispec.Param{spec.Path("population_name", "Name of a population", "1000GENOMES:phase_3:ASW")}
				ofSpecies(e)
				e.Examples = example("/info/variation/populations/homo_sapiens/1000GENOMES:phase_3:ASW")
			}),
	}

	list[3].Elsewhere = example("/info/variation/populations/homo_sapiens/BUSHMAN:BANTU")
	return list
}

// variationOf returns the variation database of the species in the path. ok is false if there is no such database.
func variationOf(c ensembl.Call) (s *genomedb.Species, db *genomedb.Database, ok bool, err error) {
	name := c.Path["species"]
	s, ok = c.Genome.Resolve(name)
	if !ok {
		if !ownsAny(c.Genome, name) {
			return nil, nil, false, ensembl.BadRequest("Can not find internal name for species '%s'", name)
		}
		return nil, nil, false, nil
	}
	db, ok = s.Database("variation")
	return s, db, ok, nil
}

type source struct {
	Name        string    `json:"name"`
	Version     *string   `json:"version,omitempty"`
	Description *string   `json:"description"`
	URL         *string   `json:"url"`
	Type        *string   `json:"type,omitempty"`
	Somatic     *string   `json:"somatic_status,omitempty"`
	DataTypes   []*string `json:"data_types,omitempty"`
	Loaded      []string  `json:"loaded,omitzero"`
}

func variationSources(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	s, db, ok, err := variationOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("Variation sources not found for %s", c.Path["species"])
	}
	sources, err := model.Sources(ctx, db, optional.Query(c, "filter"))
	if err != nil {
		return ensembl.Answer{}, err
	}
	if c.Query.Has("filter") {
		if len(sources) == 0 {
			return ensembl.Answer{}, ensembl.BadRequest("Variation source '%s' not found for %s",
				c.Query.Get("filter"), c.Path["species"])
		}
		sources = sources[:1]
	}

	var loaded []string
	if c.Query.Bool("loaded") {
		loaded, err = loadedEvidence(ctx, c.Genome, s, db)
		if err != nil {
			return ensembl.Answer{}, err
		}
	}

	list := []source{}
	for _, s := range sources {
		list = append(list, source{s.Name, s.Version, s.Description, s.URL, s.Kind, s.Somatic, s.DataTypes, loaded})
	}
	return tagged(s, list), nil
}

// loadedEvidence lists what the variants of a species come with. db is its variation database.
func loadedEvidence(ctx context.Context, reg *genomedb.Registry, s *genomedb.Species, db *genomedb.Database) ([]string,
	error) {
	known, err := new(database.Cache).Source(ctx, reg, s, annotation.Ensembl)
	if err != nil {
		return nil, err
	}
	frequencies, clinical, err := known.HasEvidence(ctx)
	if err != nil {
		return nil, err
	}
	populations, err := model.Populations(ctx, db) // /variation also reports those that /vep leaves out
	if err != nil {
		return nil, err
	}

	loaded := []string{}
	if frequencies || len(populations) > 0 {
		loaded = append(loaded, "frequency")
	}
	if clinical {
		loaded = append(loaded, "clinical_significance")
	}
	return loaded, nil
}

type consequence struct {
	Accession   string `json:"SO_accession"`
	Term        string `json:"SO_term"`
	Label       string `json:"label"`
	Description string `json:"description"`
	Rank        string `json:"consequence_ranking,omitempty"`
}

func consequenceTypes(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
	list := []consequence{}
	for _, x := range model.Consequences() {
		if !c.Query.Bool("rank") {
			x.Rank = ""
		}
		list = append(list, consequence{x.Accession, x.Term, x.Label, x.Description, x.Rank})
	}
	return ensembl.Answer{Value: list}, nil
}

type individual struct {
	Name   *string `json:"name"`
	Gender *string `json:"gender,omitempty"`
}

type peoples struct {
	Name        *string      `json:"name"`
	Description *string      `json:"description"`
	Size        *int64       `json:"size"`
	Individuals []individual `json:"individuals,omitempty"`
}

func populationsOf(c ensembl.Call) (*genomedb.Species, *genomedb.Database, error) {
	s, db, ok, err := variationOf(c)
	if err == nil && !ok {
		err = ensembl.BadRequest("Species %s does not have population data.", c.Path["species"])
	}
	return s, db, err
}

func populations(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	s, db, err := populationsOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	var found []model.Population
	switch f := optional.Query(c, "filter"); {
	case f == nil:
		found, err = model.Populations(ctx, db)
	case *f == "LD":
		found, err = model.LDPopulations(ctx, db)
	default:
		err = ensembl.BadRequest("Unknown filter option '%s'", *f)
	}
	if err != nil {
		return ensembl.Answer{}, err
	}
	if len(found) == 0 {
		genomedb.TraceOf(ctx).Need(string(datakind.Populations))
	}

	list := []peoples{}
	for _, p := range found {
		list = append(list, peoples{Name: p.Name, Description: p.Description, Size: p.Size})
	}
	return tagged(s, list), nil
}

func population(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	s, db, err := populationsOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	p, ok, err := model.PopulationNamed(ctx, db, c.Path["population_name"])
	if err == nil && !ok {
		err = ensembl.BadRequest("Population '%s' not found.", c.Path["population_name"])
	}
	if err != nil {
		return ensembl.Answer{}, err
	}
	people, err := model.Individuals(ctx, db, p.ID)
	if err != nil {
		return ensembl.Answer{}, err
	}
	out := peoples{Name: p.Name, Description: p.Description, Size: p.Size}
	for _, i := range people {
		out.Individuals = append(out.Individuals, individual{i.Name, i.Gender})
	}
	return tagged(s, []peoples{out}), nil
}

// ownsAny reports whether name owns a database, as "multi" does without being a species.
func ownsAny(r *genomedb.Registry, name string) bool {
	return slices.ContainsFunc(r.Databases(), func(db *genomedb.Database) bool {
		return strings.EqualFold(db.Owner, name)
	})
}

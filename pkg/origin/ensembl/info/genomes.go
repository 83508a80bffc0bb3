package info

import (
	"context"
	"maps"
	"net/url"
	"slices"

	"mirrornet/pkg/genome/reader/metadata"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/apispec"
)

// genomes returns the endpoints of genome metadata.
func genomes() []ensembl.Endpoint {
	list := []ensembl.Endpoint{
		aboutRelease("info_eg_version", "/info/eg_version", "Get the Ensembl Genomes version", versionOfGenomes),
		aboutRelease("info_divisions", "/info/divisions", "List Ensembl divisions", divisions),
	}
	for _, s := range genomeSearches {
		list = append(list, s.endpoint())
	}
	return list
}

type genomesVersion struct {
	Version *int `json:"version"`
}

func versionOfGenomes(_ context.Context, _ ensembl.Call, r *metadata.Reader) genomesVersion {
	return genomesVersion{r.GenomesVersion()}
}

// divisions returns those of the loaded and the offered species.
func divisions(ctx context.Context, c ensembl.Call, r *metadata.Reader) []string {
	names := slices.AppendSeq(r.Divisions(), maps.Values(offeredSpecies(ctx, c, "")))
	slices.Sort(names)
	return slices.Compact(names)
}

func aboutRelease[T any](
	id, path, summary string, read func(context.Context, ensembl.Call, *metadata.Reader) T,
) ensembl.Endpoint {
	var response T
	return get(id, path, summary, func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
		datakind.WantAllSpecies(ctx, c)

		r, err := metadata.Open(ctx, c.Genome)
		if err != nil {
			return ensembl.Answer{}, err
		}
		return ensembl.Answer{Value: read(ctx, c, r)}, nil
	}, response, func(e *apispec.Endpoint) { e.Examples = example(path) })
}

// genomeSearch is an endpoint that finds genomes by its last path segment.
type genomeSearch struct {
	id, prefix, summary string
	param, description  string
	examples            []string // the first that finds a genome is published
	find                func(*metadata.Reader, context.Context, string) ([]*metadata.Genome, error)
	notFound            string // error format of an endpoint that returns one genome; "" for a list
}

var genomeSearches = []genomeSearch{{
	id: "info_genome", prefix: "/info/genomes/", summary: "Look up a genome by name",
	param: "genome_name", description: "Production name or alias of a genome",
	examples: []string{"homo_sapiens", "arabidopsis_thaliana"},
	find:     (*metadata.Reader).Named, notFound: "Genome %s not found",
}, {
	id: "info_genomes_division", prefix: "/info/genomes/division/", summary: "List the genomes in a division",
	param: "division_name", description: "Division, as listed by /info/divisions",
	examples: []string{"EnsemblPlants", "EnsemblVertebrates"},
	find:     (*metadata.Reader).InDivision,
}, {
	id: "info_genomes_assembly", prefix: "/info/genomes/assembly/", summary: "Look up a genome by assembly ID",
	param: "assembly_id", description: "INSDC accession of an assembly, with or without its version",
	examples: []string{"GCA_000001405", "GCA_000001735"},
	find:     (*metadata.Reader).WithAssembly, notFound: "Genome with assembly accession %s not found",
}, {
	id: "info_genomes_accession", prefix: "/info/genomes/accession/", summary: "Find genomes by sequence accession",
	param: "accession", description: "Accession of a sequence, with or without its version",
	examples: []string{"U00096", "NC_000007", "NC_000006"},
	find:     (*metadata.Reader).WithSequence,
}, {
	id: "info_genomes_taxonomy", prefix: "/info/genomes/taxonomy/", summary: "List the genomes in a taxon",
	param: "taxon_name", description: "Taxon name or NCBI taxon ID",
	examples: []string{"Homo sapiens", "Arabidopsis"},
	find:     (*metadata.Reader).InTaxon,
}}

func (s genomeSearch) endpoint() ensembl.Endpoint {
	var targets []string
	for _, value := range s.examples {
		targets = append(targets, s.prefix+url.PathEscape(value))
	}
	e := get(s.id, s.prefix+"{"+s.param+"}", s.summary, s.handle, []metadata.Genome{}, nil)
	e.Spec.Params = []apispec.Param{
		{Name: s.param, In: apispec.InPath, Type: apispec.String, Required: true, Description: s.description,
			Examples: s.examples},
		{Name: "expand", In: apispec.InQuery, Type: apispec.Boolean,
			Description: "Include each genome's sequences and statistics. The response can be very large"},
	}
	e.Spec.Examples, e.Elsewhere = example(targets[0]), example(targets[1:]...)
	if s.notFound != "" {
		e.Answer = metadata.Genome{}
	}
	return e
}

// refusal returns the error of a search for one genome that finds none.
func (s genomeSearch) refusal(ctx context.Context, c ensembl.Call) error {
	refusal := ensembl.BadRequest(s.notFound, c.Path[s.param])

	name := c.Path["genome_name"]
	if name == "" || !datakind.AwaitsSpecies(c) {
		return refusal
	}

	species := datakind.FindSpecies(ctx, c.Loadable, name)
	if _, isLoaded := c.Genome.Resolve(species.Name); species.Name != "" && !isLoaded {
		return species.Refusal(c.Genome, "core").After("%s.", refusal.Message)
	}
	return refusal
}

func (s genomeSearch) handle(ctx context.Context, c ensembl.Call) (a ensembl.Answer, err error) {
	r, err := metadata.Open(ctx, c.Genome)
	if err != nil {
		return a, err
	}
	found, err := s.find(r, ctx, c.Path[s.param])
	if s.notFound == "" || len(found) == 0 {
		datakind.WantAllSpecies(ctx, c)
	}

	expand := c.Value("expand") == "1"
	switch {
	case err != nil:
	case s.notFound != "" && len(found) == 0:
		err = s.refusal(ctx, c)
	case s.notFound != "":
		a.Value, err = r.Describe(ctx, found[0], expand)
	default:
		a.Series = &ensembl.Series{Each: func(ctx context.Context, add func(string, any) error) error {
			for _, g := range found {
				g, err := r.Describe(ctx, g, expand)
				if err != nil {
					return err
				}
				if err := add("", g); err != nil {
					return err
				}
			}
			return nil
		}}
	}
	return a, err
}

// Package info serves /info, which describes the service and its data.
package info

import (
	"context"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// For /info, text/plain means YAML, as in the Perl server.
var (
	formats         = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.Plain, apispec.HTML}
	assemblyFormats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}
)

const group = "Information"

// fresh is the default cache lifetime. While no origin is reachable, a response may be served for a week.
var fresh = apispec.Freshness{MaxAge: 3600, StaleWhileRevalidate: 3600, StaleIfError: 7 * 86400, Negative: 60}

var species = spec.Path("species", "Species name or alias", "homo_sapiens", "human")

// Module returns the module's endpoints.
func Module() ensembl.Module {
	return ensembl.NewModule("info", slices.Concat(
		service(), contentEndpoints(), assembly(), biotypes(), comparaEndpoints(), genomes(), variation()))
}

type handle = func(context.Context, ensembl.Call) (ensembl.Answer, error)

// get returns a GET endpoint with this module's defaults. answer is a value of the response type.
func get(id, path, summary string, h handle, answer any, change func(*apispec.Endpoint)) ensembl.Endpoint {
	e := apispec.Endpoint{ID: id, Group: group, Method: "GET", Path: path, Summary: summary,
		Formats: formats, Freshness: fresh, Tags: []string{"info"}}
	if change != nil {
		change(&e)
	}
	return ensembl.Endpoint{Spec: e, Handle: h, Answer: answer, Uses: usesByID[id]}
}

// usesByID has the endpoints that read more than a core database always has.
var usesByID = map[string]func(ensembl.Call) ensembl.Uses{
	"info_assembly":        usesBands,
	"info_assembly_region": usesBands,
	"info_external_dbs":    ensembl.Uses{Optional: []ensembl.Data{datakind.Xrefs}}.Always, // it lists what is loaded

	"info_compara_methods":           ensembl.Naming(datakind.Compara),
	"info_compara_species_sets":      ensembl.Naming(datakind.Compara),
	"info_variation":                 ensembl.Naming(datakind.Variation),
	"info_variation_populations":     ensembl.Naming(datakind.Variation),
	"info_variation_population_name": ensembl.Naming(datakind.Variation),
}

func usesBands(c ensembl.Call) (u ensembl.Uses) {
	u.NameIf(c.Query.Bool("bands"), datakind.Bands)
	return u
}

// ofSpecies adds the species to the path and the tags.
func ofSpecies(e *apispec.Endpoint) {
	e.Params = append([]apispec.Param{species}, e.Params...)
	e.Tags = append(e.Tags, "species:{species}")
}

func example(targets ...string) []apispec.Example { return ensembl.Examples(apispec.JSON, targets...) }

// service returns the endpoints that describe the service itself.
func service() []ensembl.Endpoint {
	return []ensembl.Endpoint{
		get("info_ping", "/info/ping", "Check that the service and its database are up", ping, map[string]int{},
			func(e *apispec.Endpoint) {
				e.Freshness = apispec.Freshness{} // a cached ping is useless
				e.Tags = nil
				e.Canaries = []string{"/info/ping?content-type=application/json"}
				e.Examples = example("/info/ping")
			}),
		get("info_rest", "/info/rest", "Get the REST API version",
			func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
				version := ensembl.VersionFor(c.Genome.SoftwareRelease())
				return ensembl.Answer{Value: map[string]string{"release": version}}, nil
			}, map[string]string{}, func(e *apispec.Endpoint) { e.Examples = example("/info/rest") }),
		get("info_software", "/info/software", "Get the Ensembl software version",
			func(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
				return ensembl.Answer{Value: map[string]int{"release": c.Genome.SoftwareRelease()}}, nil
			}, map[string]int{}, func(e *apispec.Endpoint) { e.Examples = example("/info/software") }),
		get("info_data", "/info/data", "List the available data releases", releases, map[string][]int{},
			func(e *apispec.Endpoint) {
				e.Canaries = []string{"/info/data?content-type=application/json"}
				e.Examples = example("/info/data")
			}),
	}
}

func ping(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	if c.Genome.Ping(ctx) == nil {
		return ensembl.Answer{Value: map[string]int{"ping": 1}}, nil
	}
	return ensembl.Answer{}, &ensembl.Error{Status: 410, Message: "Database is unavailable"}
}

// releases lists the species' releases. Clients read the first, so an added genome comes last, and one without a
// number is listed only if it is the first.
func releases(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
	list, seen := []int{}, map[int]bool{}
	for _, s := range c.Genome.SearchOrder() {
		if s.Core().ReleaseName() == genomedb.NoRelease && len(list) > 0 {
			continue
		}
		if !seen[s.Release] {
			seen[s.Release] = true
			list = append(list, s.Release)
		}
	}

	if len(list) == 0 && c.Genome.Release() != 0 {
		list = append(list, c.Genome.Release())
	}
	return ensembl.Answer{Value: map[string][]int{"releases": list}}, nil
}

// resolve returns the species named in the path and its core database.
func resolve(c ensembl.Call) (*genomedb.Species, *genomedb.Database, error) {
	name := c.Path["species"]
	if s, ok := c.Genome.Resolve(name); ok {
		if core, ok := s.Database("core"); ok {
			return s, core, nil
		}
	}
	return nil, nil, ensembl.BadRequest("Can not find internal name for species '%s'", name)
}

// resolveAdaptor is like resolve, with the error message that some endpoints of the Perl server use instead.
func resolveAdaptor(c ensembl.Call) (*genomedb.Species, *genomedb.Database, error) {
	s, core, err := resolve(c)
	if err != nil {
		return nil, nil, ensembl.BadRequest("Could not fetch adaptor for species %s", c.Path["species"])
	}
	return s, core, nil
}

// tagged returns an answer tagged with the species' production name, because the path may contain an alias.
func tagged(s *genomedb.Species, v any) ensembl.Answer {
	return ensembl.Answer{Value: v, Tags: []string{"species:" + s.Name}}
}

// numberOrText returns s as an integer if it is one, and unchanged otherwise.
func numberOrText(s string) any {
	if n, err := strconv.ParseInt(s, 10, 64); err == nil {
		return n
	}
	return s
}

package datakind

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/coregroup"
)

// OtherSpecies is the value of Ensembl-Missing for a response to which species that are not loaded could add.
const OtherSpecies = "other-species"

// Divisions are those whose species can be listed. The main site is "".
var Divisions = []string{"", "plants", "fungi", "metazoa", "protists"}

// DivisionTitle returns the API's name of one of [Divisions], such as EnsemblPlants.
func DivisionTitle(division string) string {
	if division == "" {
		return "EnsemblVertebrates"
	}
	return "Ensembl" + strings.ToUpper(division[:1]) + division[1:]
}

// WithLoadable returns the context of a request to an origin that offers the species of a list.
func WithLoadable(ctx context.Context, list coregroup.Lister) context.Context {
	return coregroup.OnDemand(ctx, list)
}

// Loadable is [coregroup.Loadable].
func Loadable(ctx context.Context, division string) ([]string, error) {
	return coregroup.Loadable(ctx, division)
}

// OffersSpecies reports whether an origin loads species on demand.
func OffersSpecies(ctx context.Context) bool { return coregroup.IsOnDemand(ctx) }

// AwaitsSpecies reports whether an origin offers further species or has none. Its loaded species are then nobody's
// choice, and clients take its answers to be about all of Ensembl's.
func AwaitsSpecies(ctx context.Context, genome *genomedb.Registry) bool {
	return OffersSpecies(ctx) || !genome.HasSpecies()
}

// WantAllSpecies marks the response to a request about all species, if the origin awaits some.
func WantAllSpecies(ctx context.Context, genome *genomedb.Registry) {
	if AwaitsSpecies(ctx, genome) {
		genomedb.TraceOf(ctx).Want(OtherSpecies)
	}
}

// Species is one of Ensembl's species. The zero value is an unknown one.
type Species struct {
	Name     string // production name
	Division string // "" for the main site
}

// Known returns the species of a production name in package knownspecies.
func Known(name string) Species { return Species{name, knownspecies.Division(name)} }

// FindSpecies returns the known or loadable species that a request's name means.
func FindSpecies(ctx context.Context, name string) Species {
	if known := knownspecies.Named(name); known != "" {
		return Known(known)
	}

	name = strings.ReplaceAll(strings.ToLower(name), " ", "_")
	for _, division := range Divisions {
		names, _ := Loadable(ctx, division) // the request is refused either way
		if slices.Contains(names, name) {
			return Species{name, division}
		}
	}
	return Known(knownspecies.Meant(name))
}

// Refusal says that the species is not loaded, and how to load it with a kind of database.
func (s Species) Refusal(genome *genomedb.Registry, kind string) *genomedb.Refusal {
	advise := genome.Advice(s.Name)
	advise.Division = s.Division
	if s.Name != "homo_sapiens" { // only human has a site for each assembly
		advise.Assembly = ""
	}

	return genomedb.RefuseFor(advise.NoDumps(s.Name, kind).Of(core), "This server has no genes of %s.", s.Name)
}

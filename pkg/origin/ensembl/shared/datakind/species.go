package datakind

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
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

// AwaitsSpecies reports whether an origin offers further species or has none. Its loaded species are then nobody's
// choice, and clients take its answers to be about all of Ensembl's.
func AwaitsSpecies(c ensembl.Call) bool { return c.OnDemand() || !c.Genome.HasSpecies() }

// WantAllSpecies marks the response to a request about all species, if the origin awaits some.
func WantAllSpecies(ctx context.Context, c ensembl.Call) {
	if AwaitsSpecies(c) {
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
func FindSpecies(ctx context.Context, loadable ensembl.Loadable, name string) Species {
	if known := knownspecies.Named(name); known != "" {
		return Known(known)
	}

	name = strings.ReplaceAll(strings.ToLower(name), " ", "_")
	for _, division := range Divisions {
		names, _ := loadable.In(ctx, division) // the request is refused either way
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

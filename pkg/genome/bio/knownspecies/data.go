package knownspecies

import (
	"slices"
	"strings"
)

const (
	human      = "homo_sapiens"
	mouse      = "mus_musculus"
	fly        = "drosophila_melanogaster"
	worm       = "caenorhabditis_elegans"
	yeast      = "saccharomyces_cerevisiae"
	thaleCress = "arabidopsis_thaliana"
)

// isOf reports whether a production name is that of a species or of one of its strains.
func isOf(productionName, species string) bool {
	rest, found := strings.CutPrefix(strings.ToLower(productionName), species)
	return found && (rest == "" || rest[0] == '_')
}

// Has reports whether Ensembl may have some data for a species. It can deny mane, tsl, gencode-basic, gencode-primary,
// ccds, appris and the versions of IDs. Which species have bands or variation changes with the release.
func Has(productionName, data string) bool {
	switch strings.ToLower(data) {
	case "mane":
		return isOf(productionName, human)
	case "tsl", "gencode-basic", "gencode-primary", "ccds":
		return isOf(productionName, human) || isOf(productionName, mouse)
	case "gene-versions", "transcript-versions", "protein-versions":
		return !isOf(productionName, yeast)
	case "appris": // it covers a growing number of the main site's animals
		return Division(productionName) == "" && !isOf(productionName, yeast)
	}
	return true
}

// outgroups are the species of the main site that a division may compare with its own.
var outgroups = []string{human, fly, worm, yeast, "ciona_savignyi"}

// Compares reports whether Ensembl's marts may have homologies between two species.
func Compares(a, b string) bool {
	mayBeAnywhere := func(name string) bool { return Named(name) == "" || slices.Contains(outgroups, Named(name)) }
	return mayBeAnywhere(a) || mayBeAnywhere(b) || Division(a) == Division(b)
}

// authority names the genes of one species.
type authority struct {
	prefix  string // of its external databases
	species string
	lendsTo string // the division whose other species may have its records too
}

var authorities = []authority{
	{"hgnc", human, ""},
	{"mgi", mouse, ""},
	{"rgd", "rattus_norvegicus", ""},
	{"zfin", "danio_rerio", ""},
	{"flybase", fly, "metazoa"},
	{"wormbase", worm, "metazoa"},
	{"sgd", yeast, "fungi"},
	{"pombase", "schizosaccharomyces_pombe", "fungi"},
	{"tair", thaleCress, "plants"},
}

// HasExternalDB reports whether Ensembl may have cross-references of a species to a database. It denies another species'
// naming authority, except to the species that have none and borrow names, as the chicken does from HGNC.
func HasExternalDB(productionName, name string) bool {
	name = strings.ToLower(name)
	if name == "ccds" {
		return Has(productionName, name)
	}

	isOwn := func(a authority) bool { return isOf(productionName, a.species) }
	for _, a := range authorities {
		if strings.HasPrefix(name, a.prefix) && !isOwn(a) {
			mayBorrow := Named(productionName) == "" || Division(productionName) == a.lendsTo
			return mayBorrow && !slices.ContainsFunc(authorities, isOwn)
		}
	}
	return true
}

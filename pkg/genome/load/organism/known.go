package organism

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/knownspecies"
)

// species is a popular species. Files often name only its assembly or its taxon.
type species struct {
	name              string
	mitochondrialCode int
	taxa              []int  // the species, then its reference strains
	assemblies        string // prefixes of their names
}

var popular = []species{
	{"homo_sapiens", 2, []int{9606}, "GRCh3 T2T-CHM13 hg19 hg38"},
	{"mus_musculus", 2, []int{10090}, "GRCm3 mm10 mm39"},
	{"rattus_norvegicus", 2, []int{10116}, "GRCr8 mRatBN Rnor_"},
	{"danio_rerio", 2, []int{7955}, "GRCz1"},
	{"gallus_gallus", 2, []int{9031}, "GRCg bGalGal"},
	{"sus_scrofa", 2, []int{9823}, "Sscrofa"},
	{"bos_taurus", 2, []int{9913}, "ARS-UCD"},
	{"ovis_aries", 2, []int{9940}, "ARS-UI_Ramb Oar_rambouillet"},
	{"canis_lupus_familiaris", 2, []int{9615}, "ROS_Cfam CanFam"},
	{"felis_catus", 2, []int{9685}, "Felis_catus F.catus"},
	{"equus_caballus", 2, []int{9796}, "EquCab"},
	{"oryctolagus_cuniculus", 2, []int{9986}, "OryCun"},
	{"pan_troglodytes", 2, []int{9598}, "Pan_tro"},
	{"macaca_mulatta", 2, []int{9544}, "Mmul_"},
	{"xenopus_tropicalis", 2, []int{8364}, "UCB_Xtro"},
	{"meleagris_gallopavo", 2, []int{9103}, "Turkey_"},
	{"taeniopygia_guttata", 2, []int{59729}, "bTaeGut"},
	{"drosophila_melanogaster", 5, []int{7227}, "BDGP"},
	{"caenorhabditis_elegans", 5, []int{6239}, "WBcel"},
	{"saccharomyces_cerevisiae", 3, []int{4932, 559292}, "R64 sacCer"},
	{"schizosaccharomyces_pombe", 4, []int{4896, 284812}, "ASM294v"},
	{"arabidopsis_thaliana", 1, []int{3702}, "TAIR"},
	{"oryza_sativa", 1, []int{4530, 39947}, "IRGSP"},
	{"zea_mays", 1, []int{4577}, "Zm-B73"},
	{"plasmodium_falciparum", 4, []int{5833, 36329}, "ASM276v"},
	{"escherichia_coli", 0, []int{562, 511145}, "ASM584v"},
	{"sars_cov_2", 0, []int{2697049}, "ASM985889v"},
}

// formerNames maps common names to the production names that they had in earlier releases of Ensembl. There, today's
// name is absent or means another breed.
var formerNames = map[string]string{"sheep": "ovis_aries_rambouillet"}

// isNickname reports whether a name is a common one, but not the usual one. Nicknames select popular species, but never
// rename a genome. A user's own species of such a name comes first.
func isNickname(name string) bool {
	return slices.Index(knownspecies.CommonNames(knownspecies.Named(name)), name) > 0
}

// commonName returns the usual name of a popular species, such as "zebra finch", or "".
func commonName(productionName string) string {
	return strings.ReplaceAll(cmp.Or(knownspecies.CommonNames(productionName)...), "_", " ")
}

// FormerName returns the name to prefer to [ProductionName] where the data has it, or "". It is the production name
// that a common name had in earlier releases, or a nickname itself.
func FormerName(common string) string {
	if isNickname(common) {
		return common
	}
	return formerNames[common]
}

// ProductionName resolves the common name or nickname of a popular species, such as zebra_finch or fly. It returns
// other names unchanged.
func ProductionName(name string) string {
	if isNickname(name) {
		return knownspecies.Named(name)
	}
	return byCommonName(name)
}

func byCommonName(name string) string {
	known := knownspecies.Named(name)
	if commonName(known) == strings.ReplaceAll(name, "_", " ") {
		return known
	}
	return name
}

// recognize finds a popular species by its name, or else by taxon or assembly. It returns the zero value for others.
func recognize(name string, taxon int, assemblies ...string) species {
	for _, s := range popular {
		if name == s.name || strings.HasPrefix(name, s.name+"_") {
			return s
		}
	}

	for _, s := range popular {
		if slices.Contains(s.taxa, taxon) || slices.ContainsFunc(assemblies, s.hasAssembly) {
			return s
		}
	}
	return species{}
}

func (s species) hasAssembly(name string) bool {
	for prefix := range strings.FieldsSeq(s.assemblies) {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return false
}

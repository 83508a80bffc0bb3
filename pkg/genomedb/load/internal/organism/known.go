package organism

import (
	"cmp"
	"slices"
	"strings"
)

// species is a popular species. Files often name only its assembly or its taxon.
type species struct {
	name, common      string
	mitochondrialCode int
	taxa              []int  // the species, then its reference strains
	assemblies        string // prefixes of their names
}

var popular = []species{
	{"homo_sapiens", "human", 2, []int{9606}, "GRCh3 T2T-CHM13 hg19 hg38"},
	{"mus_musculus", "mouse", 2, []int{10090}, "GRCm3 mm10 mm39"},
	{"rattus_norvegicus", "rat", 2, []int{10116}, "GRCr8 mRatBN Rnor_"},
	{"danio_rerio", "zebrafish", 2, []int{7955}, "GRCz1"},
	{"gallus_gallus", "chicken", 2, []int{9031}, "GRCg bGalGal"},
	{"sus_scrofa", "pig", 2, []int{9823}, "Sscrofa"},
	{"bos_taurus", "cow", 2, []int{9913}, "ARS-UCD"},
	{"ovis_aries", "sheep", 2, []int{9940}, "ARS-UI_Ramb Oar_rambouillet"},
	{"canis_lupus_familiaris", "dog", 2, []int{9615}, "ROS_Cfam CanFam"},
	{"felis_catus", "cat", 2, []int{9685}, "Felis_catus F.catus"},
	{"equus_caballus", "horse", 2, []int{9796}, "EquCab"},
	{"oryctolagus_cuniculus", "rabbit", 2, []int{9986}, "OryCun"},
	{"pan_troglodytes", "chimpanzee", 2, []int{9598}, "Pan_tro"},
	{"macaca_mulatta", "macaque", 2, []int{9544}, "Mmul_"},
	{"xenopus_tropicalis", "frog", 2, []int{8364}, "UCB_Xtro"},
	{"meleagris_gallopavo", "turkey", 2, []int{9103}, "Turkey_"},
	{"taeniopygia_guttata", "zebra finch", 2, []int{59729}, "bTaeGut"},
	{"drosophila_melanogaster", "fruitfly", 5, []int{7227}, "BDGP"},
	{"caenorhabditis_elegans", "worm", 5, []int{6239}, "WBcel"},
	{"saccharomyces_cerevisiae", "yeast", 3, []int{4932, 559292}, "R64 sacCer"},
	{"schizosaccharomyces_pombe", "fission yeast", 4, []int{4896, 284812}, "ASM294v"},
	{"arabidopsis_thaliana", "thale cress", 1, []int{3702}, "TAIR"},
	{"oryza_sativa", "rice", 1, []int{4530, 39947}, "IRGSP"},
	{"zea_mays", "maize", 1, []int{4577}, "Zm-B73"},
	{"plasmodium_falciparum", "", 4, []int{5833, 36329}, "ASM276v"},
	{"escherichia_coli", "", 0, []int{562, 511145}, "ASM584v"},
	{"sars_cov_2", "", 0, []int{2697049}, "ASM985889v"},
}

// formerNames maps common names to the production names that they had in earlier releases of Ensembl. There, today's
// name is absent or means another breed.
var formerNames = map[string]string{"sheep": "ovis_aries_rambouillet"}

// nicknames select popular species, but never rename a genome. A user's own species of such a name comes first.
var nicknames = map[string]string{
	"fly": "drosophila_melanogaster", "fruit_fly": "drosophila_melanogaster", "drosophila": "drosophila_melanogaster",
	"chimp": "pan_troglodytes", "cattle": "bos_taurus", "c_elegans": "caenorhabditis_elegans",
	"budding_yeast": "saccharomyces_cerevisiae", "arabidopsis": "arabidopsis_thaliana", "corn": "zea_mays",
}

// FormerName returns the name to prefer to [ProductionName] where the data has it, or "". It is the production name
// that a common name had in earlier releases, or a nickname itself.
func FormerName(common string) string {
	if nicknames[common] != "" {
		return common
	}
	return formerNames[common]
}

// ProductionName resolves the common name or nickname of a popular species, such as zebra_finch or fly. It returns
// other names unchanged.
func ProductionName(name string) string { return cmp.Or(nicknames[name], byCommonName(name)) }

func byCommonName(name string) string {
	common := strings.ReplaceAll(name, "_", " ")
	for _, s := range popular {
		if s.common != "" && s.common == common {
			return s.name
		}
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

// Package knownspecies says which species, assemblies and kinds of data Ensembl has. Its functions ignore case.
package knownspecies

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
)

//go:embed species.tsv
var speciesFile string

// species is a line of that file.
type species struct {
	division    string
	assemblies  []string
	commonNames []string
	taxon       string
	display     string
	martDisplay string // the display name in MartRelease, if it differs
	aliases     []string
}

type index struct {
	species  map[string]species // by production name
	byName   map[string]string  // production names
	byAlias  map[string]string  // likewise
	byPrefix map[string]string  // likewise, by the prefix in upper case
}

var table = sync.OnceValue(func() index {
	x := index{map[string]species{}, map[string]string{}, map[string]string{}, map[string]string{}}

	_, lines, _ := strings.Cut(speciesFile, "\n")
	for line := range strings.Lines(lines) {
		var cells [10]string
		copy(cells[:], strings.Split(strings.TrimSpace(line), "\t"))

		name := cells[0]
		s := species{commonNames: strings.Fields(cells[4]), taxon: cells[5], display: cells[6], martDisplay: cells[7]}
		s.aliases = strings.FieldsFunc(cells[8], func(r rune) bool { return r == '|' })
		if cells[1] != "main" {
			s.division = cells[1]
		}
		for assembly := range strings.FieldsSeq(cells[2]) {
			s.assemblies = append(s.assemblies, assemblyKey(assembly))
		}

		x.species[name] = s
		x.byName[name] = name
		for _, common := range s.commonNames {
			x.byName[common] = name
		}
		for _, alias := range append(strings.Fields(cells[9]), s.aliases...) {
			x.byAlias[nameKey(alias)] = name
		}
		for prefix := range strings.FieldsSeq(cells[3]) {
			x.byPrefix[strings.ToUpper(prefix)] = name
		}
	}
	return x
})

func find(productionName string) species { return table().species[strings.ToLower(productionName)] }

// Named resolves a production name, a scientific name, or a popular common name such as mouse. It returns "" for others.
func Named(name string) (productionName string) { return table().byName[nameKey(name)] }

// Meant resolves an alias such as hsapiens or 9606. Only the species' own database can tell whether the API accepts it.
func Meant(alias string) (productionName string) { return table().byAlias[nameKey(alias)] }

func nameKey(name string) string { return strings.ReplaceAll(strings.ToLower(name), " ", "_") }

// CommonNames returns the names of a popular species, such as zebra_finch. The usual one is the first.
func CommonNames(productionName string) []string {
	return slices.Clone(find(productionName).commonNames)
}

// Aliases returns a species' common names, its recorded aliases and further ones, sorted and each once.
func Aliases(productionName string, further ...string) []string {
	s := find(productionName)
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.commonNames, s.aliases, further))))
}

// Division returns plants, metazoa, fungi, protists or bacteria. It returns "" for an unknown species and for one of the
// main site, which also has yeast, the fruit fly and the worm.
func Division(productionName string) string { return find(productionName).division }

// InDivision returns the production names for which [Division] gives a value, in any order.
func InDivision(division string) (names []string) {
	for name, s := range table().species {
		if s.division == division {
			names = append(names, name)
		}
	}
	return names
}

// Taxon returns a species' ID in NCBI's taxonomy, or "".
func Taxon(productionName string) string { return find(productionName).taxon }

// MartRelease is the release of the earlier display names. The others are those of release 115.
const MartRelease = 111

// DisplayName returns Ensembl's name for people, such as Atlantic salmon. It makes one for a species without a record.
func DisplayName(productionName string, release int) string {
	s := find(productionName)
	switch {
	case s.martDisplay != "" && release > 0 && release <= MartRelease:
		return s.martDisplay
	case s.display != "":
		return s.display
	}

	name := append(CommonNames(productionName), productionName)[0]
	first := min(len(name), 1)

	return strings.ToUpper(name[:first]) + strings.ReplaceAll(name[first:], "_", " ")
}

// HasAssembly reports whether Ensembl has or had a species in an assembly. Patch levels and UCSC's names count.
func HasAssembly(productionName, assembly string) bool {
	return slices.Contains(find(productionName).assemblies, assemblyKey(assembly))
}

// assemblyKey drops the patch level and the separators of words, in which Ensembl's lists and files differ.
func assemblyKey(name string) string {
	name = strings.ToLower(name)
	if unpatched, isPatch := strings.CutSuffix(strings.TrimRightFunc(name, unicode.IsDigit), ".p"); isPatch {
		name = unpatched
	}
	return separators.Replace(name)
}

var separators = strings.NewReplacer(" ", "", "_", "", "-", "")

// ownID matches the IDs that Ensembl gives genes, transcripts, proteins and exons. One of its groups is the prefix.
var ownID = regexp.MustCompile(`^(?:(ENS[A-Z]*)[GTPE]\d{11}|(MGP_[A-Z0-9]+_)[GTPE]\d{7})(?:\.\d+)?(?:_PAR_Y)?$`)

// importedIDs are the forms of the IDs that Ensembl takes from a species' own database.
var importedIDs = []struct {
	species string
	form    *regexp.Regexp
}{
	{fly, regexp.MustCompile(`^FB(GN|TR|PP)\d{7}$`)},
	{worm, regexp.MustCompile(`^WBGENE\d{8}$`)},
	{yeast, regexp.MustCompile(`^Y[A-P][LR]\d{3}[WC](-[A-Z])?(_MRNA)?$`)},
	{thaleCress, regexp.MustCompile(`^AT[1-5CM]G\d{5}(\.\d+)?$`)},
	{"oryza_sativa", regexp.MustCompile(`^OS\d\d[GT]\d{7}(-\d\d)?$`)},
	{"zea_mays", regexp.MustCompile(`^ZM00001EB\d{6}(_[TP]\d{3})?$`)},
}

// OfID returns the species of a gene's, transcript's, protein's or exon's stable ID, or "" if its form does not tell.
// Breeds share a prefix, which gives the reference.
func OfID(id string) (productionName string) {
	id = strings.ToUpper(id)
	if match := ownID.FindStringSubmatch(id); match != nil {
		return table().byPrefix[match[1]+match[2]]
	}

	for _, imported := range importedIDs {
		if imported.form.MatchString(id) {
			return imported.species
		}
	}
	return ""
}

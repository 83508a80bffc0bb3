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
}

type index struct {
	species  map[string]species // by production name
	byName   map[string]string  // production names
	byPrefix map[string]string  // likewise, by the prefix in upper case
}

var table = sync.OnceValue(func() index {
	x := index{map[string]species{}, map[string]string{}, map[string]string{}}

	_, lines, _ := strings.Cut(speciesFile, "\n")
	for line := range strings.Lines(lines) {
		var cells [5]string
		copy(cells[:], strings.Split(strings.TrimSpace(line), "\t"))

		name := cells[0]
		s := species{commonNames: strings.Fields(cells[4])}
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
		for prefix := range strings.FieldsSeq(cells[3]) {
			x.byPrefix[strings.ToUpper(prefix)] = name
		}
	}
	return x
})

func find(productionName string) species { return table().species[strings.ToLower(productionName)] }

// Named resolves a production name, a scientific name, or a popular common name such as mouse. It returns "" for others.
func Named(name string) (productionName string) {
	return table().byName[strings.ReplaceAll(strings.ToLower(name), " ", "_")]
}

// CommonNames returns the names of a popular species, such as zebra_finch. The usual one is the first.
func CommonNames(productionName string) []string {
	return slices.Clone(find(productionName).commonNames)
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

// DisplayName returns a name for people, such as Zebra finch or Accipiter nisus.
func DisplayName(productionName string) string {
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

// Package refseq knows RefSeq's accessions of the chromosomes of human and mouse, and the names of their assemblies.
package refseq

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Chromosome is a chromosome of one assembly.
type Chromosome struct {
	Assembly  string // such as GRCh38
	Name      string // as Ensembl writes it: 22, X, MT
	Accession string // with its version
}

// assemblies lists the versions of consecutive accessions: those of the autosomes, X and Y.
var assemblies = []struct {
	name          string
	first         int
	versions      []int
	mitochondrion string
}{
	{"GRCh38", 1, []int{11, 12, 12, 12, 10, 12, 14, 11, 12, 11, 10, 12, 11, 9, 10, 10, 11, 10, 10, 11, 9, 11, 11, 10},
		"NC_012920.1"},
	{"GRCh37", 1, []int{10, 11, 11, 11, 9, 11, 13, 10, 11, 10, 9, 11, 10, 8, 9, 9, 10, 9, 9, 10, 8, 10, 10, 9},
		"NC_012920.1"},
	{"GRCm39", 67, []int{7, 8, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 8}, "NC_005089.1"},
	{"GRCm38", 67, []int{6, 7, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 6, 7, 7}, "NC_005089.1"},
}

var chromosomes = listChromosomes()

func listChromosomes() (all []Chromosome) {
	for _, a := range assemblies {
		autosomes := len(a.versions) - 2

		for i, version := range a.versions {
			name := strconv.Itoa(i + 1)
			if i >= autosomes {
				name = []string{"X", "Y"}[i-autosomes]
			}
			all = append(all, Chromosome{a.name, name, fmt.Sprintf("NC_%06d.%d", a.first+i, version)})
		}
		all = append(all, Chromosome{a.name, "MT", a.mitochondrion})
	}
	return all
}

var byStem = indexStems()

func indexStems() map[string][]Chromosome {
	index := map[string][]Chromosome{}
	for _, c := range chromosomes {
		index[stem(c.Accession)] = append(index[stem(c.Accession)], c)
	}
	return index
}

func stem(accession string) string {
	unversioned, _, _ := strings.Cut(accession, ".")
	return strings.ToUpper(unversioned)
}

// Versions returns the chromosomes that have any version of an accession. The caller must not modify the slice.
func Versions(accession string) []Chromosome {
	if len(accession) < 3 || accession[2] != '_' {
		return nil
	}
	return byStem[stem(accession)]
}

// In returns the chromosome of an assembly that has any version of an accession. See [Chromosome.Is].
func In(assembly, accession string) (Chromosome, bool) {
	return find(Versions(accession), assembly, func(Chromosome) bool { return true })
}

// Named returns the chromosome of an assembly that has a name, such as X or chrX.
func Named(assembly, name string) (Chromosome, bool) {
	name = strings.TrimPrefix(name, "chr")
	return find(chromosomes, assembly, func(c Chromosome) bool { return c.Name == name })
}

func find(list []Chromosome, assembly string, wanted func(Chromosome) bool) (Chromosome, bool) {
	if len(list) == 0 {
		return Chromosome{}, false
	}

	canonical := CanonicalAssembly(assembly)
	i := slices.IndexFunc(list, func(c Chromosome) bool { return strings.EqualFold(c.Assembly, canonical) && wanted(c) })
	if i < 0 {
		return Chromosome{}, false
	}

	otherMitochondrion := list[i].Name == "MT" && strings.EqualFold(assembly, "hg19") // it has NC_001807
	return list[i], !otherMitochondrion
}

// Is reports whether an accession is c's, with its version or with none. Another version is of another assembly.
func (c Chromosome) Is(accession string) bool {
	return strings.EqualFold(accession, c.Accession) || strings.EqualFold(accession, stem(c.Accession))
}

var (
	assemblyPatch = regexp.MustCompile(`(?i)\.p\d+$`)

	// assemblyAliases maps the names of UCSC and others, in lower case, to Ensembl's.
	assemblyAliases = map[string]string{
		"hg18": "ncbi36", "b36": "ncbi36", "hg19": "grch37", "b37": "grch37", "hs37d5": "grch37", "hg38": "grch38",
		"b38": "grch38", "mm9": "ncbim37", "mm10": "grcm38", "mm39": "grcm39",
	}
)

// CanonicalAssembly returns one spelling, in lower case, for all names of an assembly.
func CanonicalAssembly(name string) string {
	name = strings.ToLower(assemblyPatch.ReplaceAllString(name, ""))
	if alias, ok := assemblyAliases[name]; ok {
		return alias
	}
	return name
}

package genomedb

import (
	"regexp"
	"strconv"
	"strings"
)

// ancestral is the owner of the core database of ancestral sequences. Only the API's species list treats it as a
// species.
const ancestral = "ancestral_sequences"

// databaseName matches Ensembl's database names: homo_sapiens_core_115_38, aedes_aegypti_lvpagwg_core_62_115_3 (Ensembl
// Genomes release, Ensembl release, assembly), ensembl_compara_115 and ensembl_compara_plants_62_115. The release is
// optional, as in homo_sapiens_core.
var databaseName = regexp.MustCompile(`^([a-z][a-z0-9_]*?)_(core|otherfeatures|cdna|rnaseq|vega|variation|funcgen|compara|ontology|stable_ids|ancestral|metadata)(?:((?:_[a-z]+)*)_(\d+(?:_[0-9a-z]+)*))?$`)

// ParseName parses an Ensembl database name. If the name has no release, release is 0. For other names, ok is false.
func ParseName(name string) (e Entry, release int, ok bool) {
	m := databaseName.FindStringSubmatch(name)
	if m == nil {
		return Entry{}, 0, false
	}
	e = Entry{Name: name, Owner: m[1], Kind: m[2]}
	multiSpecies := e.Owner == "ensembl" || e.Owner == "ensemblgenomes" || e.Owner == "multi"
	if multiSpecies {
		e.Owner = "multi"
		if division := strings.TrimPrefix(m[3], "_"); division != "" {
			e.Owner = division
		}
	}
	if e.Kind == "ancestral" {
		e.Owner, e.Kind = ancestral, "core"
	}
	if m[4] == "" {
		return e, 0, true
	}
	numbers := releaseNumbers(m[4], multiSpecies)
	release, err := strconv.Atoi(numbers[len(numbers)-1])
	return e, release, err == nil
}

// releaseNumbers returns the releases in a name's numeric suffix: the Ensembl Genomes release, if any, and then the
// Ensembl release.
func releaseNumbers(text string, multiSpecies bool) []string {
	numbers := strings.Split(text, "_")
	if !multiSpecies && len(numbers) > 1 { // the last number is the assembly version
		numbers = numbers[:len(numbers)-1]
	}
	return numbers
}

// genomesRelease returns the Ensembl Genomes release in a database name, or 0.
func genomesRelease(name string) int {
	m := databaseName.FindStringSubmatch(name)
	if m == nil || m[4] == "" {
		return 0
	}
	numbers := releaseNumbers(m[4], m[1] == "ensembl" || m[1] == "ensemblgenomes" || m[1] == "multi")
	if len(numbers) < 2 {
		return 0
	}
	n, _ := strconv.Atoi(numbers[0])
	return n
}

// ancestralDivision returns "plants" for ensembl_ancestral_plants_62_115. It returns "" for the vertebrates' ancestral
// database and for other kinds.
func ancestralDivision(name string) string {
	if rest, ok := strings.CutPrefix(name, "ensembl_ancestral_"); ok {
		return strings.TrimRight(rest, "_0123456789")
	}
	return ""
}

// Conflicts reports whether a registry can hold only one of two databases. An owner has one database of each kind,
// except that each division has its own ancestral sequences.
func (e Entry) Conflicts(other Entry) bool {
	return e.Owner == other.Owner && e.Kind == other.Kind && ancestralDivision(e.Name) == ancestralDivision(other.Name)
}

package load

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// kinds are the database kinds that are valid folder names.
var kinds = []string{"core", "otherfeatures", "cdna", "rnaseq", "vega", "variation", "funcgen", "compara", "ontology",
	"stable_ids", "ancestral", "production", "metadata", "taxonomy", "mart"}

var (
	// published matches Ensembl's database names: homo_sapiens_core_115_38, aedes_aegypti_lvpagwg_core_62_115_3,
	// ensembl_compara_115.
	published = regexp.MustCompile(`^([a-z][a-z0-9_]*?)_(core|otherfeatures|cdna|rnaseq|vega|variation|funcgen|` +
		`compara|ontology|stable_ids|ancestral|production|metadata|taxonomy)((?:_[a-z]+)*)_(\d+)(_[0-9a-z]+)*$`)
	word = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9_]*$`)
)

// identify derives a database from its folder, which has Ensembl's database name or the form owner/kind. Releases
// missing from the name are 0.
func identify(dir, base, parent string) (e genomedb.Entry, release, genomes int, err error) {
	base, parent = databaseName(base), databaseName(parent)
	if m := published.FindStringSubmatch(base); m != nil {
		e = genomedb.Entry{Name: base, Owner: m[1], Kind: m[2]}
		if e.Owner == "ensembl" || e.Owner == "ensemblgenomes" || e.Owner == "ncbi" || e.Owner == "multi" {
			e.Owner = "multi"
			if division := strings.TrimPrefix(m[3], "_"); division != "" {
				e.Owner = division // ensembl_compara_plants_62_115
			}
		}
		if e.Kind == "ancestral" {
			e.Owner, e.Kind = "ancestral_sequences", "core"
		}
		release, genomes = releasesOf(base[len(m[1])+1+len(m[2])+len(m[3]):], e.Owner == "multi" || m[3] != "")
		return e, release, genomes, nil
	}
	if !slices.Contains(kinds, base) || !word.MatchString(parent) {
		return e, 0, 0, fmt.Errorf("%s: cannot tell which database this is: name the folder as Ensembl does "+
			"(homo_sapiens_core_115_38), or species/kind with one of the kinds %s",
			dir, strings.Join(kinds, ", "))
	}
	return genomedb.Entry{Name: parent + "_" + base, Owner: parent, Kind: base}, 0, 0, nil
}

// releasesOf parses a name's numeric suffix. A species has _115_38 (release, assembly) or _62_115_3 (Ensembl Genomes
// release first). A shared database has _115 or _62_115.
func releasesOf(numbers string, shared bool) (release, genomes int) {
	parts := strings.Split(strings.TrimPrefix(numbers, "_"), "_")
	number := func(s string) int {
		n, _ := strconv.Atoi(s) // 0 if s is not a number
		return n
	}
	if (shared && len(parts) > 1) || len(parts) > 2 {
		return number(parts[1]), number(parts[0])
	}
	return number(parts[0]), 0
}

package effect

import (
	"mirrornet/pkg/genome/bio/hgvs"
)

// Locate returns the variant that a g. or m. name describes. Like [Prepared.Locate] and [Prepared.LocateProtein], it
// checks the bases that the name states, and returns errors of type [*hgvs.Error]. A deletion, duplication or inversion
// of more than a million bases is a structural variant.
func Locate(n hgvs.Name, genome Bases) (Variant, error) {
	found, err := Resolve(n, genome)
	return found.Variant, err
}

package annotation

import (
	"regexp"
	"strconv"
)

var (
	accession     = regexp.MustCompile(`^[A-Z]{2}_\d+`)
	mitochondrial = regexp.MustCompile(`^\d{4}$|^(rna-)?[A-Z0-9]{3,}$`)
	hasVersion    = regexp.MustCompile(`\.\d+$`)
)

// Curated reports whether a transcript's ID or display name is a RefSeq identifier.
func Curated(id, displayName, chromosome string) bool {
	return accession.MatchString(id) || (chromosome == "MT" && mitochondrial.MatchString(id)) ||
		accession.MatchString(displayName) || (len(displayName) == 4 && isNumber(displayName))
}

func isNumber(s string) bool {
	_, err := strconv.ParseUint(s, 10, 32)
	return err == nil
}

// Version returns n, or 0 if id already ends with a version.
func Version(id string, n int) int {
	if hasVersion.MatchString(id) {
		return 0
	}
	return n
}

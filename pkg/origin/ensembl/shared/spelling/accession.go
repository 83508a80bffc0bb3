package spelling

import "regexp"

var (
	refSeqOrLRG = regexp.MustCompile(`(?i)^(?:(?:N[CGTWZ]|AC)_[A-Z]*|LRG_)\d+(?:\.\d+)?$`)
	genBank     = regexp.MustCompile(`(?i)^[A-Z]{1,6}\d{5,}(?:\.\d+)?$`)
)

// IsAccession reports whether the written name of a sequence is an accession, as in true SPDI. own is the genome's name
// of that sequence, if it is known. A scaffold such as KI270728.1 has no other name, so there it tells nothing.
func IsAccession(written, own string) bool {
	return refSeqOrLRG.MatchString(written) || (written != own && genBank.MatchString(written))
}

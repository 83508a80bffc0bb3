package variant

import (
	"fmt"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// Places formats an interval. An insertion is written as its flanking positions.
func Places(start, end int) string {
	switch {
	case start == end:
		return strconv.Itoa(start)
	case start > end:
		start, end = end, start
	}
	return fmt.Sprintf("%d-%d", start, end)
}

// Substitution reports whether change replaces one letter with another, as in K/R.
func Substitution(change string) bool {
	letter := func(c byte) bool { return c >= 'A' && c <= 'Z' }
	return len(change) == 3 && letter(change[0]) && change[1] == '/' && letter(change[2])
}

// SplitAlleles splits a list at commas and slashes.
func SplitAlleles(list string) []string {
	return strings.Split(strings.ReplaceAll(list, ",", "/"), "/")
}

func RangeOf(start, end int) effect.Range { return effect.Range{Start: start, End: end} }

// Abridged returns the beginning of a long input.
func Abridged(input string) string {
	const limit = 100
	if len(input) <= limit {
		return input
	}
	return strings.ToValidUTF8(input[:limit], "") + "…"
}

// Excerpt returns a user's text for a sentence, shortened if it is long.
func Excerpt(text string) string {
	const limit = 40
	if len(text) > limit {
		text = strings.ToValidUTF8(text[:limit], "") + "…"
	}
	return "'" + text + "'"
}

// AmbiguityCodes are the IUPAC codes for a choice of two or three bases.
const AmbiguityCodes = "BDHKMRSVWY"

// IsNucleotides reports whether an allele in upper case has only bases, ambiguity codes and dashes.
func IsNucleotides(allele string) bool { return strings.Trim(allele, "ACGTN-"+AmbiguityCodes) == "" }

// BaseIndex maps A, C, G and T to 1 to 4. A table avoids branches, which random bases would mispredict.
var BaseIndex = [256]uint8{'A': 1, 'C': 2, 'G': 3, 'T': 4}

// IsACGT reports whether s consists of one or more of A, C, G and T.
func IsACGT(s string) bool {
	for i := range len(s) {
		if BaseIndex[s[i]] == 0 {
			return false
		}
	}
	return s != ""
}

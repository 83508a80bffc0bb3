package display

import (
	"slices"
	"strings"

	"mirrornet/pkg/util/words"
)

// Suffix returns joint followed by text without its final period, or "" if text is empty.
func Suffix(joint, text string) string {
	if text == "" {
		return ""
	}
	return joint + strings.TrimSuffix(text, ".")
}

// Listed joins names as "a, b and c". A longer list becomes "a, b and 2 others".
func Listed(names []string) string {
	const most = 3
	if len(names) > most {
		names = append(slices.Clone(names[:most-1]), Counted(len(names)-most+1, "other", "others"))
	}
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}

// Sentence gives text a capital and a period, unless it is empty.
func Sentence(text string) string {
	if text == "" {
		return ""
	}
	return Capital(Suffix("", text)) + "."
}

// Counted formats a number with its noun, as in "1,200 answers".
func Counted(n int, one, many string) string {
	return Thousands(n) + " " + words.Noun(n, one, many)
}

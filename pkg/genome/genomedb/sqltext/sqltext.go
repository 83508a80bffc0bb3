// Package sqltext treats text as the databases do, so that readers can match rows with what they asked for.
package sqltext

import "strings"

// Fold removes what the databases ignore when they compare text: case and trailing spaces.
func Fold(text string) string {
	return strings.ToLower(strings.TrimRight(text, " "))
}

// FoldASCII changes only ASCII letters to lower case, like SQLite's NOCASE.
func FoldASCII(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, text)
}

// OrEmpty returns the text of a nullable column, or "" for NULL.
func OrEmpty(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// Split returns the members of a comma-separated list, such as the value of a SET column.
func Split(list string) []string {
	if list == "" {
		return nil
	}
	return strings.Split(list, ",")
}

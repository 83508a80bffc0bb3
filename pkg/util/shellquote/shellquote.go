// Package shellquote quotes the words of commands that a message tells the user to run.
package shellquote

import (
	"regexp"
	"strings"
)

var plain = regexp.MustCompile(`^[\w./:@%=+,-]+$`)

// Word returns text as one word of a POSIX shell. It adds quotes only if the text needs them.
func Word(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return Quoted(text)
}

// Quoted is like [Word], but always adds quotes.
func Quoted(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

package xref

import (
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// matching returns a LIKE condition if text contains one of wildcards, and an equality otherwise.
func matching(column, text, wildcards string) (condition string, arg any) {
	if strings.ContainsAny(text, wildcards) {
		return column + " LIKE ? ESCAPE '|'", genomedb.Like(text)
	}
	return column + " = ?", trim(text)
}

// trim removes trailing spaces, which the databases ignore.
func trim(s string) string { return strings.TrimRight(s, " ") }

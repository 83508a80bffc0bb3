package cli

import (
	_ "embed"
	"strings"
)

//go:embed releases.txt
var releases string

// Version returns the version that the linker has set. For "dev", it returns the last one of releases.txt.
func Version(linked string) string {
	if linked != "dev" {
		return linked
	}

	words := strings.Fields(releases)
	return words[len(words)-1]
}

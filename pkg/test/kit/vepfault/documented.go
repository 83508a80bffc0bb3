package vepfault

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// Example is a row of the tables in docs/ensembl-differences.md or in this package's README.md. VEP and Ours hold the
// values that their cells quote.
type Example struct {
	Input     string
	VEP, Ours []string
	Reason    string
}

// OnChromosome22 reports whether the input is a variant of GRCh38. The others are of Ensembl's test databases.
func (e Example) OnChromosome22() bool { return strings.HasPrefix(e.Input, "22 ") }

var quoted = regexp.MustCompile("`([^`]+)`")

// Examples returns the rows of the page's tables.
func Examples(page string) (all []Example) {
	values := func(cell string) (list []string) {
		for _, m := range quoted.FindAllStringSubmatch(cell, -1) {
			list = append(list, m[1])
		}
		return list
	}

	for line := range strings.Lines(page) {
		cells := strings.Split(line, "|")
		if strings.HasPrefix(line, "| `") && len(cells) == 6 {
			all = append(all, Example{values(cells[1])[0], values(cells[2]), values(cells[3]), strings.TrimSpace(cells[4])})
		}
	}
	return all
}

// Documented returns the usual examples, which the manual has, and the rare ones. root is the repository's folder.
func Documented(root string) (all []Example, err error) {
	for _, name := range []string{"docs/ensembl-differences.md", "pkg/test/kit/vepfault/README.md"} {
		page, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return nil, err
		}
		all = append(all, Examples(string(page))...)
	}
	return all, nil
}

package input

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/idlist"
)

// This file heeds a title that names an assembly, such as "Pos (hg19)". One reference allele in four fits another
// assembly by chance, so the alleles of a short table cannot show what its title says.

// titleWords is like referenceNames, but a title may join its words, as PosHg19 does.
var titleWords = sync.OnceValue(func() map[string]*regexp.Regexp {
	return assemblyPatterns(func(words string) *regexp.Regexp { return regexp.MustCompile(`(?i)` + words) })
})

// anyAssembly matches the name of a common assembly, with its patch level.
var anyAssembly = sync.OnceValue(func() *regexp.Regexp {
	words := strings.Join(slices.Sorted(maps.Values(vocabulary.Assemblies)), "|")
	return regexp.MustCompile(`(?i)(?:` + words + `)(?:\.p\d+)?`)
})

var buildWord = regexp.MustCompile(`(?i)build[ _.]?`)

// abbreviated turns "build 37" into b37.
func abbreviated(title string) string { return buildWord.ReplaceAllString(title, "b") }

// withoutAssemblies removes the names of assemblies from a title.
func withoutAssemblies(title string) string {
	// Each name has a digit, and most titles have none.
	if len(title) > longestTitle || !hasDigit(title) {
		return title
	}
	return anyAssembly().ReplaceAllString(abbreviated(title), "")
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

// assembliesIn returns the common assemblies that a title names.
func assembliesIn(title string) (list []string) {
	if !hasDigit(title) {
		return nil
	}

	for name, words := range titleWords() {
		if words.MatchString(abbreviated(title)) {
			list = append(list, name)
		}
	}
	return list
}

// titleClaim is what the title of a column says about the assembly.
type titleClaim struct {
	namesOne bool
	doubt    string // a sentence if that is not the genome's
}

// readClaims compares the titles with the genome's assembly. own is empty if the user has stated the assembly.
func (t *titles) readClaims(own string) {
	if own == "" {
		return
	}

	t.claims = map[int]titleClaim{}
	for column, title := range t.Cells() {
		named := assembliesIn(title)
		if len(named) == 0 {
			continue
		}

		claim := titleClaim{namesOne: true}
		if other := otherAssemblyOf(named, own); other != "" {
			claim.doubt = fmt.Sprintf("The title '%.60s' names %s, but this genome is %s", title, other, own)
		}
		t.claims[column] = claim
	}
}

// doubtOf returns the doubt of the first of some columns whose title names an assembly.
func (t *titles) doubtOf(columns ...int) string {
	for _, column := range columns {
		if claim := t.claims[column]; claim.namesOne {
			return claim.doubt
		}
	}
	return ""
}

// positionDoubt returns a sentence if the title above a row's position names another assembly, and otherwise "".
func (t *table) positionDoubt(row idlist.Row) string {
	if len(t.claims) == 0 {
		return ""
	}

	// A table may name the assembly only once, as in "hg19_chr, pos".
	if t.whole < 0 {
		return t.doubtOf(t.placeColumns()...)
	}

	// The spaces in "Variant ID (hg19)" above a list separate no columns.
	if t.separator == ' ' && row.Len() != t.Len()+t.shift {
		return t.doubtOf(slices.Sorted(maps.Keys(t.claims))...)
	}

	column, _, _ := t.mostExact(row, t.shift)
	return t.doubtOf(column)
}

// withDoubt adds a doubt about the assembly to a line whose variant depends on one.
func withDoubt(line ensembl.Line, doubt string) ensembl.Line {
	if doubt != "" && hasPosition(line.Text) {
		line.Doubt = doubt
	}
	return line
}

// hasPosition reports whether a variant begins with a place on the genome. An ID and a c., n., p. or m. name hold on
// every assembly.
func hasPosition(text string) bool {
	// A later cell of a record may hold any name.
	if PlainSeparator(text) != 0 || isGenomicName(text) {
		return true
	}

	// This spares the patterns most rows of a table, which are rewritten to begin with a chromosome and a position.
	name, rest, _ := strings.Cut(text, "\t")
	position, _, _ := strings.Cut(rest, "\t")
	if isNumber(strings.TrimPrefix(name, "chr")) && isNumber(position) {
		return true
	}
	return beginsWithPlace.MatchString(text) && !otherName.MatchString(text)
}

var (
	beginsWithPlace = regexp.MustCompile(`^\W*\w[\w.]*[\s:_,;"-]+\d`)
	otherName       = regexp.MustCompile(`^\W*rs\d|^\S*(?:^|[\s:])[cmnpr]\.`)
)

func isGenomicName(text string) bool {
	return strings.Contains(text, ":g.") || strings.Contains(text, " g.")
}

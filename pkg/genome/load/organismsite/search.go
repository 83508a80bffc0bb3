package organismsite

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"unicode"

	"mirrornet/pkg/protocol/advice"
)

// maxCandidates limits the list in the error for an ambiguous name.
const maxCandidates = 10

// closeness says how well a query describes a genome.
type closeness int

const (
	unrelated   closeness = iota
	partOfWords           // each word of the query occurs in the genome's names
	wholeWords            // each occurs as a whole word
	wholeName             // the query is one of the names
)

type match struct {
	Genome
	closeness closeness
}

// Search returns the genomes whose names contain all words of query, the closest first. They lack the paths that
// Download needs.
func (s *Site) Search(ctx context.Context, query string) ([]Genome, error) {
	matches, _, err := s.search(ctx, query)
	return genomesOf(matches), err
}

// searchAdvice recommends a search of this site.
func (s *Site) searchAdvice(query string) string {
	if s.URL.String() == DefaultURL {
		return advice.SearchGenomes("", query)
	}
	return advice.SearchGenomes(s.URL.Redacted(), query)
}

// Find returns the one genome that an accession or a name stands for. If there are several, the error lists them.
func (s *Site) Find(ctx context.Context, query string) (Genome, error) {
	matches, best, err := s.search(ctx, query)
	if err != nil {
		return Genome{}, err
	}
	if len(matches) == 0 {
		return Genome{}, fmt.Errorf("%s lists no genome %q; %s", s.indexURL(), query, s.searchAdvice(""))
	}

	matches = slices.DeleteFunc(matches, func(m match) bool { return m.closeness < best.closeness })
	if len(matches) == 1 && best.closeness >= wholeWords {
		return best.Genome, nil
	}

	var list strings.Builder
	shown := matches[:min(len(matches), maxCandidates)]
	WriteTable(&list, genomesOf(shown))
	if len(matches) > len(shown) {
		fmt.Fprintf(&list, "and %d more; %s", len(matches)-len(shown), s.searchAdvice(query))
	}
	return Genome{}, fmt.Errorf("%q does not name exactly one genome; write one of these accessions:\n%s",
		query, strings.TrimSpace(list.String()))
}

// search returns the sorted matches. Only best keeps its paths, which make up most of the index.
func (s *Site) search(ctx context.Context, query string) (matches []match, best match, err error) {
	query = normalize(query)
	err = s.eachGenome(ctx, func(g Genome) {
		m := match{g, g.closenessTo(query)}
		if m.closeness > best.closeness {
			best = m
		}
		if m.closeness != unrelated {
			matches = append(matches, match{g.withoutPaths(), m.closeness})
		}
	})

	// The index does not mark reference assemblies. They tend to have variants and the most gene sets.
	slices.SortFunc(matches, func(a, b match) int {
		return cmp.Or(
			cmp.Compare(b.closeness, a.closeness),
			trueFirst(a.hasVariants(), b.hasVariants()),
			cmp.Compare(len(b.GeneSets), len(a.GeneSets)),
			cmp.Compare(a.Species, b.Species),
			cmp.Compare(a.Accession, b.Accession))
	})
	return matches, best, err
}

func genomesOf(matches []match) []Genome {
	genomes := make([]Genome, len(matches))
	for i, m := range matches {
		genomes[i] = m.Genome
	}
	return genomes
}

func (g Genome) withoutPaths() Genome {
	g.GeneSets = slices.Clone(g.GeneSets)
	for i, set := range g.GeneSets {
		g.GeneSets[i] = GeneSet{Provider: set.Provider, Date: set.Date, HasVariants: set.HasVariants}
	}
	return g
}

func (g Genome) hasVariants() bool {
	return slices.ContainsFunc(g.GeneSets, func(s GeneSet) bool { return s.HasVariants })
}

var versionedAccession = regexp.MustCompile(`^(gc[af] \d+ )\d+$`)

// closenessTo compares the genome's names with a normalized query.
func (g Genome) closenessTo(query string) closeness {
	names := []string{g.Accession, g.Assembly, g.Species, g.ScientificName, g.CommonName, strconv.Itoa(g.TaxonID)}
	for i := range names {
		names[i] = normalize(names[i])
	}

	if query == "" {
		return partOfWords
	}
	if slices.Contains(names, query) {
		return wholeName
	}

	// Another version of an accession is only a suggestion.
	accession := versionedAccession.FindStringSubmatch(query)
	if accession != nil {
		if strings.HasPrefix(names[0], accession[1]) {
			return partOfWords
		}
		return unrelated
	}

	text := " " + strings.Join(names, " ") + " "
	result := wholeWords
	for word := range strings.FieldsSeq(query) {
		if !strings.Contains(text, word) {
			return unrelated
		}
		if !strings.Contains(text, " "+word+" ") {
			result = partOfWords
		}
	}
	return result
}

// normalize returns the words of a name in lower case, without punctuation.
func normalize(name string) string {
	name = strings.ToLower(strings.ReplaceAll(name, "'", ""))
	words := strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return strings.Join(words, " ")
}

// WriteTable prints a line for each genome.
func WriteTable(w io.Writer, genomes []Genome) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "ACCESSION\tSPECIES\tCOMMON NAME\tASSEMBLY\tGENE SETS")

	for _, g := range genomes {
		var sets []string
		for _, set := range g.GeneSets {
			name := set.String()
			if set.HasVariants {
				name += " (with variants)"
			}
			sets = append(sets, name)
		}

		cells := []string{g.Accession, g.ScientificName, g.CommonName, g.Assembly, strings.Join(sets, ", ")}
		for i, cell := range cells {
			cells[i] = cmp.Or(strings.Join(strings.FieldsFunc(cell, unicode.IsControl), " "), "-")
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	return table.Flush()
}

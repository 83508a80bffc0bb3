//go:build linux

package main

import (
	"context"
	"fmt"
	"strings"
	"time"
)

// lookups are the references for a suggestion.
var lookups = []endpoint{
	{path: "/lookup/id/{stable_id}", want: `"end":{seq_region_end}`, keys: genes},
	{path: "/lookup/symbol/human/{display_label}", want: `"display_name":"{display_label}"`, keys: symbols},
}

// searchKind is a kind of text that a search box sends.
type searchKind struct {
	name string
	endpoint
}

var geneSearches = []searchKind{
	{"one letter", searchFor("{letter}", `"exact":false`, letters)},
	{"the beginning of a symbol", searchFor("{beginning}", `"name":"{beginning}`, beginnings)},
	{"a symbol", searchFor("{display_label}", `"name":"{display_label}"`, symbols)},
	{"a synonym", searchFor("{synonym}", `"matched_text":"{synonym}"`, rowsOf("core", "external_synonym"))},
	{"a gene's ID", searchFor("{stable_id}", `"id":"{stable_id}"`, genes)},
	{"a transcript's ID", searchFor("{stable_id}", `"id":"{stable_id}"`, transcripts)},
	{"a RefSeq ID", searchFor("{dbprimary_acc}", `"matched":"xref"`, xrefs.where("dbprimary_acc", "NM_"))},
	{"an interval", searchFor("chr{1kb}", `"id":"{1kb}"`, genes)},
	{"an HGVS name", searchFor("{stable_id}:c.4del", `"matched":"notation"`, mRNAs)},
	{"a word that all descriptions have", searchFor("{word}", `"matched":"description"`, commonWords)},
	{"several words", searchFor("prot+family+{family}", `family {family}"`, families)},
	{"a misspelt symbol", searchFor("{misspelt}", `"suggestions":[`, misspellings)},
	unknownName,
}

var variantSearches = []searchKind{{"an rsID", searchFor("{name}", `"id":"{name}"`, knownSNVs)}, unknownName}

var unknownName = searchKind{"an unknown name", searchFor("{display_label}X", `"results":[]`, symbols)}

func searchFor(text, want string, keys keySource) endpoint {
	return endpoint{path: "/search/human?q=" + text, want: want, keys: keys}
}

// letters returns the letters with which all generated symbols, synonyms and IDs begin.
func letters(keyring, int) (keys []key, _ error) {
	for _, letter := range "GOEgoe" {
		keys = append(keys, key{"letter": string(letter)})
	}
	return keys, nil
}

// beginnings returns symbols without their last two characters.
func beginnings(k keyring, n int) ([]key, error) {
	keys, err := symbols(k, n)
	for _, own := range keys {
		symbol := own["display_label"]
		own["beginning"] = symbol[:len(symbol)-2]
	}
	return keys, err
}

// commonWords returns the words that match the most genes.
func commonWords(keyring, int) (keys []key, _ error) {
	for _, word := range []string{"invented", "protein", "family"} {
		for length := 3; length <= len(word); length++ {
			keys = append(keys, key{"word": word[:length]})
		}
	}
	return keys, nil
}

// families returns the numbers with which the descriptions end.
func families(k keyring, n int) ([]key, error) {
	keys, err := genes(k, n)
	for _, own := range keys {
		description, _, _ := strings.Cut(own["description"], " [")
		own["family"] = description[strings.LastIndex(description, " ")+1:]
	}
	return keys, err
}

// misspellings returns symbols with their second and third letters swapped.
func misspellings(k keyring, n int) ([]key, error) {
	keys, err := symbols(k, n)
	for _, own := range keys {
		symbol := own["display_label"]
		own["misspelt"] = symbol[:1] + symbol[2:3] + symbol[1:2] + symbol[3:]
	}
	return keys, err
}

func (b *bench) search(ctx context.Context) error {
	return b.compareSearches(ctx, "Search", withGenes, geneSearches)
}

func (b *bench) searchVariants(ctx context.Context) error {
	return b.compareSearches(ctx, "Search with known variants", withVariants, variantSearches)
}

func (b *bench) compareSearches(ctx context.Context, title string, last stage, searches []searchKind) error {
	g, folder, err := b.release(ctx, last)
	if err != nil {
		return err
	}
	at := site{serving(folder.dir), generatedKeys(g)}

	first, err := b.firstSearch(ctx, at.target)
	if err != nil {
		return err
	}

	t := table{title: title, head: []string{"Request", "CPU", "Ratio", "CPU, from disk", "Ratio, from disk"},
		note: fmt.Sprintf("Means for keys that the origin has not seen. The ratio is to the CPU time of the cheaper "+
			"lookup. An origin's first search reads all %s genes, which takes %s of CPU.", count(g.Genes), duration(first))}

	cheapest := searchCost{cached: time.Hour, fromDisk: time.Hour}
	for _, e := range lookups {
		cost, err := b.costOf(ctx, e, at, folder.dir)
		if err != nil {
			return err
		}

		t.add(e.title(), duration(cost.cached), "", duration(cost.fromDisk), "")
		cheapest = searchCost{min(cheapest.cached, cost.cached), min(cheapest.fromDisk, cost.fromDisk)}
	}

	worst, worstFromDisk := goal{unit: "×", limit: 2}, goal{unit: "×", limit: 2}
	for _, s := range searches {
		cost, err := b.costOf(ctx, s.endpoint, at, folder.dir)
		if err != nil {
			return err
		}

		factor, fromDisk := ratio(cost.cached, cheapest.cached), ratio(cost.fromDisk, cheapest.fromDisk)
		t.add("search for "+s.name, duration(cost.cached), times(factor), duration(cost.fromDisk), times(fromDisk))

		if factor > worst.measured {
			worst.name, worst.measured = title+": a suggestion against a lookup, at worst: "+s.name, factor
		}
		if fromDisk > worstFromDisk.measured {
			worstFromDisk.name, worstFromDisk.measured = title+": the same from disk, at worst: "+s.name, fromDisk
		}
	}

	fmt.Fprint(b.out, &t)
	b.goals = append(b.goals, worst, worstFromDisk)
	return nil
}

// searchCost is the mean CPU time of a request, with the data in the page cache and without.
type searchCost struct{ cached, fromDisk time.Duration }

// costOf asks two new origins. The first starts with an empty page cache, and fills it for the second.
func (b *bench) costOf(ctx context.Context, e endpoint, at site, dir string) (cost searchCost, err error) {
	dropDatabases(dir)

	for _, cpu := range []*time.Duration{&cost.fromDisk, &cost.cached} {
		answers, err := b.askEnough(ctx, e, at)
		if err != nil {
			return cost, err
		}

		each, _ := mean(answers)
		*cpu = each.CPU
	}
	return cost, nil
}

func (b *bench) firstSearch(ctx context.Context, t target) (cpu time.Duration, err error) {
	_, err = b.withServer(ctx, "first search", t, func(s *server) error {
		a, err := s.measure(ctx, request{path: "/search/human?q=G", want: []string{`"matched":"symbol"`}})
		cpu = a.CPU
		return err
	})
	return cpu, err
}

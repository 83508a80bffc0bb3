package genetable

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/protocol/idlist/iditem"
	"mirrornet/pkg/util/lists"
)

// This file reads the bare numbers of a list. NCBI Gene, OMIM and others use the same numbers for different genes, and
// a list is from one of them. So a number that this database lacks must not get another's gene.

// usualNumbers is the database that wins if several know equally many numbers.
const usualNumbers = "EntrezGene"

func isBareNumber(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// numberResolver returns the resolver for the bare numbers among some inputs, or nil if no external database knows any.
func (r *resolver) numberResolver(ctx context.Context, inputs []string) (*resolver, error) {
	numbers := bareNumbers(inputs)
	if len(numbers) == 0 || !hasXrefs(r.DB) {
		return nil, nil
	}

	known, err := r.knownNumbers(ctx, numbers)
	if err != nil || len(known) == 0 {
		return nil, err
	}

	usualFirst := slices.Insert(slices.Sorted(maps.Keys(known)), 0, usualNumbers)
	best := slices.MaxFunc(usualFirst, func(a, b string) int { return cmp.Compare(len(known[a]), len(known[b])) })

	// A lab's own genome may have numbers as its IDs and names.
	n := &resolver{Export: r.Export, prefixes: r.prefixes}
	n.steps = []step{{byStableID, n.stableIDs, false}, {byStableID, n.aliases, false}, {bySymbol, n.symbols, false},
		{byExternalID, n.externalIDs, false}, {bySymbol, n.transcriptNames, false}}
	n.databases, err = databasesNamed(ctx, r.DB, []string{best})
	return n, err
}

// bareNumbers returns the distinct numbers among the readings of some inputs.
func bareNumbers(inputs []string) (numbers []string) {
	inputs = slices.DeleteFunc(slices.Clone(inputs), iditem.IsPlain)

	for group := range groupsOf(inputs) {
		for _, r := range group.all {
			if isBareNumber(r.text) {
				numbers = append(numbers, r.text)
			}
		}
	}
	return lists.SortedSet(numbers)
}

// knownNumbers returns, by the name of an external database, the numbers by which it names a loaded feature.
func (r *resolver) knownNumbers(ctx context.Context, numbers []string) (map[string]map[string]bool, error) {
	names, err := databasesNamed(ctx, r.DB, nil)
	if err != nil {
		return nil, err
	}

	known := map[string]map[string]bool{}
	add := func(scan scanFunc) error {
		var number string
		var database, unused int64
		err := scan(&number, &database, &unused, &unused, &unused, &unused)

		name := names[database]
		if known[name] == nil {
			known[name] = map[string]bool{}
		}
		known[name][number] = true
		return err
	}

	for _, column := range externalIDColumns {
		for _, query := range xrefQueries(r.DB, "{xref} x", column, "x.external_db_id", "") {
			if err := genomedb.EachOf(ctx, r.DB, query, nil, numbers, add); err != nil {
				return nil, err
			}
		}
	}
	return known, nil
}

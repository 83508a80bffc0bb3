package genetable

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/typedcase"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/idalias"
	"mirrornet/pkg/util/lists"
)

// result is what one input names.
type result struct {
	match      Match
	selections []selection
	typed      bool // the name has the input's case
}

// hit is a feature that has a name.
type hit struct {
	selection
	name     string // as the database spells it
	sequence int64
	version  int64 // None if the name has no versions
}

// search finds the features of some names. The result's keys are folded.
type search func(ctx context.Context, names []string) (map[string][]hit, error)

// resolver finds the features that inputs name.
type resolver struct {
	*Export
	steps     []step
	databases map[int64]string // nil, unless the inputs belong to one external database
	numbers   *resolver        // if set, it finds the bare numbers
	prefixes  map[idPrefix]bool
}

// step is one way to read an input. The first step that finds an input decides, unless it finds a stable ID in another
// case and a later step finds the typed one.
type step struct {
	match  Match
	search search
	// versioned steps look for the input without its version. They report another version as such.
	versioned bool
}

func newResolver(ctx context.Context, ex *Export, inputs []string, database string) (_ *resolver, err error) {
	r := &resolver{Export: ex, prefixes: map[idPrefix]bool{}}

	if database != "" {
		r.steps = []step{{byExternalID, r.externalIDs, false}, {byExternalID, r.accessions, true}}
		r.databases, err = databasesNamed(ctx, ex.DB, []string{database})
		return r, err
	}

	r.steps = []step{
		{byStableID, r.stableIDs, false},
		{byStableID, r.aliases, false},
		{bySymbol, r.symbols, false},
		{bySymbol, r.transcriptNames, false}, // yeast's IMP2 is YMR035W, although YIL154C has a transcript of that name
		{byStableID, r.stableIDs, true},
		{byExternalID, r.externalIDs, false},
		{bySynonym, r.synonyms, false},
		{byExternalID, r.accessions, true},
	}
	r.numbers, err = r.numberResolver(ctx, inputs)
	return r, err
}

// maxHits limits the features of one input, and so the memory for a group of inputs. Broad ontology terms exceed it.
const maxHits = 5000

// longestName is the width of the widest column that is searched.
const longestName = 512

// resolve returns a result for each input. Equal inputs share their selections.
func (r *resolver) resolve(ctx context.Context, inputs []string) ([]result, error) {
	names, numbers := make(map[string]bool, len(inputs)), map[string]bool{}
	for _, input := range inputs {
		switch {
		case len(input) > longestName:
		case r.numbers != nil && isBareNumber(input):
			numbers[input] = true
		default:
			names[input] = true
		}
	}

	found := make(map[string]result, len(inputs))
	if err := r.tryAll(ctx, names, found); err != nil {
		return nil, err
	}
	if r.numbers != nil {
		if err := r.numbers.tryAll(ctx, numbers, found); err != nil {
			return nil, err
		}
	}

	results := make([]result, len(inputs))
	for i, input := range inputs {
		results[i] = found[input]
	}
	return results, nil
}

func (r *resolver) tryAll(ctx context.Context, open map[string]bool, found map[string]result) error {
	for _, s := range r.steps {
		if err := r.try(ctx, s, open, found); err != nil {
			return err
		}
	}
	return nil
}

// try moves the inputs that a step finds from open to found.
func (r *resolver) try(ctx context.Context, s step, open map[string]bool, found map[string]result) error {
	names := make([]string, 0, len(open))
	for input := range open {
		name, _ := s.read(input)
		if name != "" {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}

	hits, err := s.search(ctx, lists.SortedSet(names))
	if err == nil && s.match != byStableID {
		err = r.dropLRGs(ctx, hits)
	}
	if err != nil {
		return err
	}

	for input := range open {
		name, version := s.read(input)
		named := hits[sqltext.FoldASCII(name)]
		if len(named) == 0 {
			continue
		}

		// Other databases spell a synonym or a label in cases of their own.
		if s.match == byStableID || s.match == bySymbol {
			named = typedcase.Prefer(named, name, func(h hit) string { return h.name })
		}

		_, hasResult := found[input]
		typed := slices.ContainsFunc(named, func(h hit) bool { return h.name == name })
		if hasResult && !typed {
			continue
		}
		if typed || s.match != byStableID {
			delete(open, input)
		}

		if len(named) > maxHits {
			found[input] = result{match: tooMany}
			continue
		}

		match := s.match
		mayBeSame := func(h hit) bool { return h.version <= 0 || h.version == version }
		if s.versioned && !slices.ContainsFunc(named, mayBeSame) {
			match = otherVersion
		}
		selections, err := r.selectionsOf(ctx, named)
		if err != nil {
			return err
		}

		found[input] = result{match, selections, typed}
	}
	return nil
}

// read returns the name to search for an input, or "" if the step does not apply.
func (s step) read(input string) (name string, version int64) {
	if !s.versioned {
		return input, None
	}

	stem, suffix, _ := strings.CutLast(input, ".")
	number, err := strconv.ParseUint(suffix, 10, 31)
	isDecimal := strings.Trim(stem, "0123456789") == ""
	if err != nil || isDecimal {
		return "", None
	}
	return stem, int64(number)
}

// selectionsOf returns the distinct parts of genes that hits select at the export's level. Genes on the reference
// assembly come first. A gene's ID selects all its transcripts, and any other ID only its own feature.
func (r *resolver) selectionsOf(ctx context.Context, hits []hit) ([]selection, error) {
	alternative := map[int64]int{} // by gene: 1 if it is not on the reference assembly
	list := make([]selection, len(hits))

	for i, h := range hits {
		on, err := r.Assembly.Sequence(ctx, h.sequence)
		if err != nil {
			return nil, err
		}
		if !r.Assembly.Reference(on) {
			alternative[h.gene] = 1
		}

		list[i] = h.selection
		if r.Level != Exons {
			list[i].exon = 0
		}
		if r.Level == Genes {
			list[i].transcript = 0
		}
	}

	slices.SortFunc(list, func(a, b selection) int {
		return cmp.Or(cmp.Compare(alternative[a.gene], alternative[b.gene]), cmp.Compare(a.gene, b.gene),
			cmp.Compare(a.transcript, b.transcript), cmp.Compare(a.exon, b.exon))
	})

	kept := list[:0]
	var previous selection
	for _, s := range list {
		if previous.contains(s) {
			continue
		}

		s.continues = s.gene == previous.gene
		kept, previous = append(kept, s), s
	}
	return kept, nil
}

func (s selection) contains(other selection) bool {
	hasTranscript := s.transcript == 0 || s.transcript == other.transcript
	hasExon := s.exon == 0 || s.exon == other.exon
	return s.gene == other.gene && hasTranscript && hasExon
}

// collect runs queries whose rows have a name, its version, the keys of a gene, transcript and exon, and a sequence.
func (r *resolver) collect(ctx context.Context, queries []string, args []any,
	names []string) (map[string][]hit, error) {
	found := map[string][]hit{}
	return found, r.collectInto(ctx, found, queries, args, names)
}

func (r *resolver) collectInto(ctx context.Context, found map[string][]hit, queries []string, args []any,
	names []string) error {
	var name string
	var version sql.NullString // text in the xref table
	var h hit
	add := func(scan scanFunc) error {
		err := scan(&name, &version, &h.gene, &h.transcript, &h.exon, &h.sequence)
		h.version = versionNumber(version)
		h.name = strings.TrimRight(name, " ")
		name = sqltext.FoldASCII(h.name)
		if earlier := found[name]; len(earlier) <= maxHits {
			found[name] = append(earlier, h)
		}
		return err
	}

	for _, query := range queries {
		if err := genomedb.EachOf(ctx, r.DB, query, args, names, add); err != nil {
			return err
		}
	}
	return nil
}

func versionNumber(text sql.NullString) int64 {
	if !text.Valid {
		return None
	}

	number, err := strconv.ParseInt(text.String, 10, 64)
	if err != nil {
		return None
	}
	return number
}

// aliases finds the further IDs that an annotation file gave its features.
func (r *resolver) aliases(ctx context.Context, names []string) (map[string][]hit, error) {
	stableIDs := map[string]string{} // by name; a gene wins
	for _, objectType := range []string{"Translation", "Transcript", "Gene"} {
		resolved, err := idalias.Resolve(ctx, r.DB, objectType, names)
		if err != nil {
			return nil, err
		}
		maps.Copy(stableIDs, resolved)
	}

	hits, err := r.stableIDs(ctx, lists.SortedSet(slices.Collect(maps.Values(stableIDs))))
	found := map[string][]hit{}
	for name, id := range stableIDs {
		if sqltext.FoldASCII(name) == sqltext.FoldASCII(id) { // no alias, but the ID in another case
			continue
		}

		for _, h := range typedcase.Prefer(hits[sqltext.FoldASCII(id)], id, func(h hit) string { return h.name }) {
			h.name = name
			found[sqltext.FoldASCII(name)] = append(found[sqltext.FoldASCII(name)], h)
		}
	}
	return found, err
}

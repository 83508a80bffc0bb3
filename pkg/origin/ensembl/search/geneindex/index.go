// Package geneindex finds genes by the first letters of their symbols, synonyms and stable IDs, by the words of
// their descriptions, and by misspelt names.
//
// # Decisions
//
// The index is in memory, and is read when it is first needed. The databases' own index of labels would not do: it
// mixes the genes' symbols with millions of other cross-references, and its order depends on the server's collation.
//
// All texts are parts of one string. The index therefore has no pointers for the garbage collector to follow.
package geneindex

import (
	"cmp"
	"slices"
)

// Kind is the kind of a gene's name.
type Kind uint8

const (
	Symbol Kind = iota
	Synonym
	StableID
)

// Gene is what a list of suggestions shows of a gene.
type Gene struct {
	ID, Symbol, Description, Biotype string

	Sequence    int64 // seq_region_id
	Start, End  int64
	Alternative bool // on a patch, a haplotype or an LRG
	LRG         bool // a copy of another gene, which only its stable ID finds
}

// Match is a gene with the name by which it was found.
type Match struct {
	Gene
	Kind  Kind
	Name  string
	Exact bool // the text is the whole name, apart from case
}

// Index holds the current genes of one database. It is safe for concurrent use.
type Index struct {
	text  string
	genes []storedGene // by row
	tiers [tierCount][]name

	described  wordIndex
	spellings  []spelling // sorted
	mayBeSpelt filter
}

// span is a part of Index.text.
type span struct{ start, end uint32 }

func (s span) length() int { return int(s.end - s.start) }

type storedGene struct {
	id, symbol, description, biotype span

	row, sequence int64
	start, end    uint32
	alternative   bool
	coding        bool
	lrg           bool
}

// name is an entry of a tier. A tier is sorted by name, ignoring case, and then by stable ID.
type name struct {
	span
	gene int32 // position in Index.genes
}

// A tier holds the names that rank equally. Each Kind has four: genes of the reference come before alternative ones,
// and protein-coding genes before others.
const (
	tiersPerKind = 4
	tierCount    = 3 * tiersPerKind
)

func tierOf(kind Kind, g *storedGene) int {
	tier := int(kind) * tiersPerKind
	if g.alternative {
		tier += 2
	}
	if !g.coding {
		tier++
	}
	return tier
}

// MaxExact limits the exact matches of one search. Hundreds of genes are named Y_RNA.
const MaxExact = 100

// Search returns the exact matches of a text. It then adds genes with a name that begins with the text, until there are
// limit matches. Each gene appears once. Case is ignored.
func (ix *Index) Search(text string, limit int) []Match {
	var remaining [tierCount][]name // of each tier, the names from text on
	for tier, names := range ix.tiers {
		remaining[tier] = ix.from(names, text)
	}

	matches := make([]Match, 0, limit)
	seen := make([]int32, 0, limit)

	collect := func(kind Kind, exact bool, limit int) {
		for _, names := range remaining[kind*tiersPerKind:][:tiersPerKind] {
			for _, n := range names {
				whole := ix.at(n.span)
				if len(matches) >= limit || !fits(whole, text, exact) {
					break
				}

				if !slices.Contains(seen, n.gene) {
					seen = append(seen, n.gene)
					matches = append(matches, Match{ix.unpack(&ix.genes[n.gene]), kind, whole, len(whole) == len(text)})
				}
			}
		}
	}

	for _, kind := range []Kind{StableID, Symbol, Synonym} {
		collect(kind, true, MaxExact)
	}
	for _, kind := range []Kind{Symbol, Synonym, StableID} {
		collect(kind, false, limit)
	}
	return matches
}

// from returns the names of a tier that do not sort before a text.
func (ix *Index) from(names []name, text string) []name {
	first, _ := slices.BinarySearchFunc(names, text, func(n name, text string) int {
		return compareFolded(ix.at(n.span), text)
	})
	return names[first:]
}

// Gene returns the gene with a gene_id.
func (ix *Index) Gene(row int64) (Gene, bool) {
	i, found := findRow(ix.genes, row)
	if !found {
		return Gene{}, false
	}
	return ix.unpack(&ix.genes[i]), true
}

func findRow(genes []storedGene, row int64) (position int, found bool) {
	return slices.BinarySearchFunc(genes, row, func(g storedGene, row int64) int { return cmp.Compare(g.row, row) })
}

func (ix *Index) at(s span) string { return ix.text[s.start:s.end] }

func (ix *Index) unpack(g *storedGene) Gene {
	return Gene{
		ID: ix.at(g.id), Symbol: ix.at(g.symbol), Description: ix.at(g.description), Biotype: ix.at(g.biotype),
		Sequence: g.sequence, Start: int64(g.start), End: int64(g.end), Alternative: g.alternative, LRG: g.lrg,
	}
}

// fits reports whether a name begins with a text. If exact is set, it must also end there.
func fits(name, text string, exact bool) bool {
	if len(name) < len(text) || (exact && len(name) > len(text)) {
		return false
	}
	return compareFolded(name[:len(text)], text) == 0
}

// compareFolded compares bytes, and ignores the case of ASCII letters.
func compareFolded(a, b string) int {
	for i := range min(len(a), len(b)) {
		if a[i] == b[i] {
			continue
		}

		x, y := lower(a[i]), lower(b[i])
		if x != y {
			return cmp.Compare(x, y)
		}
	}
	return cmp.Compare(len(a), len(b))
}

func lower(c byte) byte {
	if c >= 'A' && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

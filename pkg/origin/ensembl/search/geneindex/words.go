package geneindex

import (
	"iter"
	"maps"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/util/lists"
)

// wordIndex lists the genes of each word of the descriptions. It names a gene by its rank, so a search can stop at the
// first genes that have all words.
type wordIndex struct {
	ranked []int32 // positions in Index.genes, the best first
	words  []span  // sorted, ignoring case
	starts []int32 // the genes of words[i] are ranks[starts[i]:starts[i+1]]
	ranks  []int32
}

// wordsOf yields the offset and the text of each word.
func wordsOf(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		start := 0
		for end := 0; end <= len(text); end++ {
			if end < len(text) && isInWord(text[end]) {
				continue
			}
			if end > start && !yield(start, text[start:end]) {
				return
			}
			start = end + 1
		}
	}
}

func isInWord(c byte) bool { return isLetter(c) || (c >= '0' && c <= '9') }

func isLetter(c byte) bool { return (c|' ' >= 'a' && c|' ' <= 'z') || c >= utf8.RuneSelf }

// rankDescribed returns the genes that have a description, in the order of the tiers. Within a tier, a short
// description comes first, because the typed words are more of it. The rest of the order is alphabetical.
func (ix *Index) rankDescribed() []int32 {
	const longest = 255 // longer descriptions rank equally
	var groups [tiersPerKind][longest + 1][]int32

	for _, kind := range []Kind{Symbol, StableID} {
		for tier, names := range ix.tiers[kind*tiersPerKind:][:tiersPerKind] {
			for _, n := range names {
				g := &ix.genes[n.gene]
				length := min(g.description.length(), longest)

				isListed := kind == StableID && g.symbol.length() > 0
				if length > 0 && !isListed && !g.lrg {
					groups[tier][length] = append(groups[tier][length], n.gene)
				}
			}
		}
	}

	var lists [][]int32
	for tier := range groups {
		lists = append(lists, groups[tier][:]...)
	}
	return slices.Concat(lists...)
}

func (ix *Index) indexWords() wordIndex {
	type entry struct {
		span
		ranks []int32
	}

	w := wordIndex{ranked: ix.rankDescribed()}
	entries := map[string]*entry{}
	total := 0

	var folded []byte
	for rank, gene := range w.ranked {
		description := ix.genes[gene].description

		for offset, word := range wordsOf(ix.at(description)) {
			folded = appendLower(folded[:0], word)

			e := entries[string(folded)]
			if e == nil {
				start := description.start + uint32(offset)
				e = &entry{span: span{start, start + uint32(len(word))}}
				entries[string(folded)] = e
			}
			e.ranks = append(e.ranks, int32(rank))
			total++
		}
	}

	w.words = make([]span, 0, len(entries))
	w.starts = make([]int32, 1, len(entries)+1)
	w.ranks = make([]int32, 0, total)
	for _, word := range slices.Sorted(maps.Keys(entries)) {
		w.words = append(w.words, entries[word].span)
		w.ranks = append(w.ranks, entries[word].ranks...)
		w.starts = append(w.starts, int32(len(w.ranks)))
	}
	return w
}

func appendLower(b []byte, text string) []byte {
	for i := range len(text) {
		b = append(b, lower(text[i]))
	}
	return b
}

// term is a typed word: the part of wordIndex.words that begins with it.
type term struct {
	first, end int
	isWhole    bool // the first of them is the word itself
}

func (ix *Index) termOf(word string) term {
	words := ix.described.words
	first, isWhole := slices.BinarySearchFunc(words, word, func(s span, word string) int {
		return compareFolded(ix.at(s), word)
	})
	count, _ := slices.BinarySearchFunc(words[first:], word, func(s span, word string) int {
		if fits(ix.at(s), word, false) {
			return -1
		}
		return 1
	})
	return term{first, first + count, isWhole}
}

// asDescribed spells Greek letters and British words as descriptions do.
var asDescribed = strings.NewReplacer("α", "alpha", "β", "beta", "γ", "gamma", "δ", "delta", "ε", "epsilon",
	"ζ", "zeta", "κ", "kappa", "aem", "em", "oes", "es", "our", "or", "sulph", "sulf")

// termsOf returns nil if no description has one of the words, or if the text has only numbers and short words.
func (ix *Index) termsOf(text string) (terms []term) {
	const shortestTelling = 3
	isTelling := false

	for _, word := range wordsOf(text) {
		t := ix.termOf(word)
		if t.first == t.end {
			word = asDescribed.Replace(strings.ToLower(word))
			t = ix.termOf(word)
		}
		if t.first == t.end && len(word) > shortestTelling+1 {
			t = ix.termOf(strings.TrimSuffix(word, "s"))
		}
		if t.first == t.end {
			return nil
		}

		isTelling = isTelling || (len(word) >= shortestTelling && strings.Trim(word, "0123456789") != "")
		terms = lists.AppendNew(terms, t)
	}

	if !isTelling {
		return nil
	}
	return terms
}

// Described returns the best genes whose description has, for each word of a text, a word that begins with it. Whole
// words come before beginnings.
func (ix *Index) Described(text string, limit int) (genes []Gene) {
	terms := ix.termsOf(text)
	if terms == nil {
		return nil
	}

	whole := slices.Clone(terms)
	for i, t := range whole {
		if t.isWhole {
			whole[i].end = t.first + 1
		}
	}

	var ranks []int
	for _, pass := range slices.CompactFunc([][]term{whole, terms}, slices.Equal) {
		for rank := range ix.described.withAll(pass) {
			if !slices.Contains(ranks, rank) {
				ranks = append(ranks, rank)
				genes = append(genes, ix.unpack(&ix.genes[ix.described.ranked[rank]]))
			}
			if len(genes) == limit {
				return genes
			}
		}
	}
	return genes
}

// withAll yields the ranks of the genes that have all terms, in ascending order.
func (w *wordIndex) withAll(terms []term) iter.Seq[int] {
	size := (len(w.ranked) + 63) / 64
	common, own := make([]uint64, size), make([]uint64, size) // a bit for each rank

	for i, t := range terms {
		clear(own)
		for _, rank := range w.ranks[w.starts[t.first]:w.starts[t.end]] {
			own[rank>>6] |= 1 << (rank & 63)
		}

		if i > 0 {
			for j := range own {
				own[j] &= common[j]
			}
		}
		common, own = own, common
	}

	return func(yield func(int) bool) {
		for i, set := range common {
			for ; set != 0; set &= set - 1 {
				if !yield(64*i + bits.TrailingZeros64(set)) {
					return
				}
			}
		}
	}
}

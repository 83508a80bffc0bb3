package geneindex

import (
	"hash/maphash"
	"iter"
	"regexp"
	"slices"
	"strings"
)

// spelling stands for a symbol or synonym. From the highest bit, it holds the hash of the name's skeleton, its tier,
// and its position there. The lower half therefore ranks the names.
type spelling uint64

const positionBits = 28

var seed = maphash.MakeSeed()

func hashOf(skeleton []byte) spelling { return spelling(maphash.Bytes(seed, skeleton)) << 32 }

// appendSkeleton appends a name without case and punctuation. It writes the letter O as a zero.
func appendSkeleton(b []byte, name string) []byte {
	for i := range len(name) {
		c := lower(name[i])
		if c == 'o' {
			c = '0'
		}
		if isInWord(c) {
			b = append(b, c)
		}
	}
	return b
}

// indexSpellings returns the sorted spellings of all symbols and synonyms.
func (ix *Index) indexSpellings() []spelling {
	tiers := ix.tiers[:StableID*tiersPerKind]

	count := 0
	for _, names := range tiers {
		count += len(names)
	}

	spellings := make([]spelling, 0, count)
	var skeleton []byte
	for tier, names := range tiers {
		for i, n := range names {
			skeleton = appendSkeleton(skeleton[:0], ix.at(n.span))
			spellings = append(spellings, hashOf(skeleton)|spelling(tier<<positionBits|i))
		}
	}

	slices.Sort(spellings)
	return spellings
}

// filter has a bit for the hash of each spelling. Most of the hundreds of guesses at a typo then need no binary search.
type filter []uint64

func filterOf(spellings []spelling) filter {
	f := make(filter, len(spellings)/4+1)
	for _, s := range spellings {
		word, bit := f.place(s)
		f[word] |= bit
	}
	return f
}

func (f filter) place(s spelling) (word, bit uint64) {
	hash := uint64(s >> 32)
	return (hash * uint64(len(f))) >> 32, 1 << (hash % 64)
}

func (f filter) has(s spelling) bool {
	word, bit := f.place(s)
	return f[word]&bit != 0
}

func (ix *Index) nameOf(s spelling) (Kind, name) {
	tier := uint32(s) >> positionBits
	return Kind(tier / tiersPerKind), ix.tiers[tier][s&(1<<positionBits-1)]
}

// withSkeletons returns the genes that have a name with one of some skeletons, in the order of the tiers.
func (ix *Index) withSkeletons(skeletons iter.Seq[[]byte]) (matches []Match) {
	var found []spelling
	var own []byte

	for skeleton := range skeletons {
		hash := hashOf(skeleton)
		if !ix.mayBeSpelt.has(hash) {
			continue
		}

		first, _ := slices.BinarySearch(ix.spellings, hash)

		for _, s := range ix.spellings[first:min(first+MaxExact, len(ix.spellings))] {
			if s>>32 != hash>>32 {
				break
			}

			_, n := ix.nameOf(s)
			own = appendSkeleton(own[:0], ix.at(n.span))
			if slices.Equal(own, skeleton) {
				found = append(found, s-hash)
			}
		}
	}

	slices.Sort(found)
	for _, s := range found[:min(len(found), MaxExact)] {
		kind, n := ix.nameOf(s)
		matches = append(matches, Match{Gene: ix.unpack(&ix.genes[n.gene]), Kind: kind, Name: ix.at(n.span)})
	}
	return matches
}

var (
	// asInSymbols abbreviates Greek letters, as in TGFB1.
	asInSymbols = strings.NewReplacer("α", "a", "β", "b", "γ", "g", "δ", "d", "ε", "e", "ζ", "z", "κ", "k",
		"alpha", "a", "beta", "b", "gamma", "g", "delta", "d", "epsilon", "e", "zeta", "z", "kappa", "k")

	// date matches what a spreadsheet makes of a symbol such as SEPT2.
	date   = regexp.MustCompile(`^0?(\d\d?)-([a-z]{3})$`)
	months = map[string][]string{"mar": {"march", "marc"}, "sep": {"sept", "sep"}, "oct": {"oct"}, "dec": {"dec"}}
)

// Respelt returns the genes with a name that a text only writes in another way: with other spaces or punctuation, with
// O for 0, with a Greek letter, or as a spreadsheet's date.
func (ix *Index) Respelt(text string) []Match {
	text = strings.ToLower(text)
	readings := []string{text, asInSymbols.Replace(text)}

	if m := date.FindStringSubmatch(text); m != nil {
		for _, stem := range months[m[2]] {
			readings = append(readings, stem+m[1])
		}
	}

	var skeletons [][]byte
	for _, reading := range slices.Compact(readings) {
		skeleton := appendSkeleton(nil, reading)
		if len(skeleton) > 0 {
			skeletons = append(skeletons, skeleton)
		}
	}

	// A stable ID has no other slips, because the IDs beside it belong to unrelated genes.
	return append(ix.withSkeletons(slices.Values(skeletons)), ix.named(string(appendSkeleton(nil, text)), StableID)...)
}

// Mistyped returns the genes with a name that differs from a text by one slip. Swapped neighbours come first, and then
// a missing, extra or wrong character.
func (ix *Index) Mistyped(text string) []Match {
	const shortest, longest = 3, 30

	typed := appendSkeleton(nil, text)
	if len(typed) < shortest || len(typed) > longest {
		return nil
	}
	return append(ix.withSkeletons(swaps(typed)), ix.withSkeletons(edits(typed))...)
}

// swaps yields a skeleton with each pair of neighbours swapped. It reuses the slice.
func swaps(typed []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		b := make([]byte, len(typed))

		for i := range len(typed) - 1 {
			copy(b, typed)
			b[i], b[i+1] = b[i+1], b[i]
			if !yield(b) {
				return
			}
		}
	}
}

// edits yields a skeleton with each character removed, inserted or replaced. It reuses the slice.
func edits(typed []byte) iter.Seq[[]byte] {
	const alphabet = "0123456789abcdefghijklmnpqrstuvwxyz"

	return func(yield func([]byte) bool) {
		var b []byte
		splice := func(start, end int, with string) bool {
			b = append(append(append(b[:0], typed[:start]...), with...), typed[end:]...)
			return yield(b)
		}

		for i := range len(typed) + 1 {
			isInside := i < len(typed)
			if isInside && !splice(i, i+1, "") {
				return
			}

			for j := range len(alphabet) {
				c := alphabet[j : j+1]
				if !splice(i, i, c) || (isInside && !splice(i, i+1, c)) {
					return
				}
			}
		}
	}
}

// Mentioned returns the genes whose symbol is one of several words of a text, as in "BRAF gene" or "BRAF, KRAS".
func (ix *Index) Mentioned(text string) (matches []Match) {
	const shortest, mostWords = 3, 8

	words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" ,;/()", r) })
	for _, word := range words[:min(len(words), mostWords)] {
		if len(word) >= shortest {
			matches = append(matches, ix.named(word, Symbol)...)
		}
	}
	return matches
}

// named returns the genes with a whole name of one kind. The matches are not exact, because the text is a guess.
func (ix *Index) named(text string, kind Kind) (matches []Match) {
	for _, names := range ix.tiers[kind*tiersPerKind:][:tiersPerKind] {
		names = ix.from(names, text)
		if len(names) > 0 && fits(ix.at(names[0].span), text, true) {
			n := names[0]
			matches = append(matches, Match{Gene: ix.unpack(&ix.genes[n.gene]), Kind: kind, Name: ix.at(n.span)})
		}
	}
	return matches
}

package geneset

import (
	"slices"

	"mirrornet/pkg/genome/format/gff"
)

// canonicalTags mark a gene's canonical transcript. An earlier one wins.
var canonicalTags = []string{"Ensembl_canonical", "MANE_Select", "RefSeq_Select"}

// Canonical returns the index of the canonical transcript of a gene of a [Set].
func Canonical(gene *gff.Gene) int { return max(taggedCanonical(gene), 0) }

func taggedCanonical(gene *gff.Gene) int {
	for _, tag := range canonicalTags {
		for i, t := range gene.Transcripts {
			if hasTag(t, tag) {
				return i
			}
		}
	}
	return -1
}

// hasCanonicalTags reports whether the annotation has Ensembl's tag, and has it in each gene with several transcripts.
func (s *Set) hasCanonicalTags() (found bool) {
	isTagged := func(t *gff.Transcript) bool { return hasTag(t, canonicalTags[0]) }

	for _, gene := range s.Genes {
		switch {
		case slices.ContainsFunc(gene.Transcripts, isTagged):
			found = true
		case len(gene.Transcripts) > 1:
			return false
		}
	}
	return found
}

// chooseCanonical tags a transcript of each gene that has several and no tag. It prefers the longest complete CDS, then
// the longest CDS, and then the longest transcript.
func (s *Set) chooseCanonical() {
	for _, gene := range s.Genes {
		if len(gene.Transcripts) == 1 || taggedCanonical(gene) >= 0 {
			continue
		}

		best := slices.MaxFunc(gene.Transcripts, func(a, b *gff.Transcript) int {
			return slices.Compare(s.rankingLengths(a), s.rankingLengths(b))
		})
		addTag(best, canonicalTags[0])
		s.infer("canonical transcripts, by the longest whole CDS or else the longest transcript", gene.Line)
	}
}

// rankingLengths returns the lengths of a transcript's valid CDS, of any CDS, and of its exons.
func (s *Set) rankingLengths(t *gff.Transcript) []int {
	if t.CDS == nil {
		return []int{0, 0, splicedLength(t)}
	}

	coding := t.CDS.End - t.CDS.Start + 1
	incomplete := hasTag(t, startNotFound) || hasTag(t, endNotFound)
	if incomplete || s.innerStops[t] > 0 || t.Biotype != "protein_coding" {
		return []int{0, coding, splicedLength(t)}
	}
	return []int{coding, coding, splicedLength(t)}
}

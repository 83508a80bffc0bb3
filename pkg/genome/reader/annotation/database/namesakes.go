package database

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/genecopies"
	"mirrornet/pkg/genome/bio/refseq"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
)

// This file finds the different genes that share a name, and tells them from the copies of one gene.

// ofSymbol places a gene, and the other genes that have its symbol.
func (s *shared) ofSymbol(ctx context.Context, r *feature.Reader, first *feature.Gene) (loci []placed, _ error) {
	labelled, err := r.AllGenesByLabel(ctx, []string{first.Name})
	if err != nil {
		return nil, err
	}

	others := slices.DeleteFunc(labelled[first.Name], func(g *feature.Gene) bool { return g.ID == first.ID })
	genes := withoutCopies(s.assembly, append([]*feature.Gene{first}, others...),
		func(g *feature.Gene) *assembly.Sequence { return g.At.On })

	byID := map[string]*feature.Gene{}
	for _, g := range genes {
		byID[g.StableID] = g
	}

	for _, g := range genes {
		original := byID[genecopies.Original(g.StableID)]
		if original != nil && isNumberedCopy(g.Canonical, original.Canonical) {
			continue
		}

		locus, err := s.ofGene(ctx, r.DB, g)
		if err != nil {
			return nil, err
		}
		loci = append(loci, locus)
	}
	return loci, nil
}

// isNumberedCopy reports whether a transcript's ID is another's with a number, as NM_000009_2 is. The annotation file
// has then placed one gene twice. The gene's ID alone does not tell, because unrelated genes of one symbol get numbers
// too.
func isNumberedCopy(transcript, other string) bool {
	suffix, hasPrefix := strings.CutPrefix(transcript, version.ReplaceAllString(other, ""))
	return hasPrefix && copyNumber.MatchString(suffix)
}

var (
	version    = regexp.MustCompile(`\.\d+$`)
	copyNumber = regexp.MustCompile(`^(\.\d+)?[-_]\d+(\.\d+)?$`) // the version may stand on either side
)

// byIDs places the transcripts that share a cross-reference, with one locus for each sequence.
func (s *shared) byIDs(ctx context.Context, r *feature.Reader, ids []string) (loci []placed, _ error) {
	found, err := r.BareTranscriptsByID(ctx, ids)
	if err != nil {
		return nil, err
	}

	var all []*feature.Transcript
	for _, id := range ids {
		if found[id] != nil {
			all = append(all, found[id])
		}
	}

	all = withoutCopies(s.assembly, all, func(t *feature.Transcript) *assembly.Sequence { return t.At.On })
	for len(all) > 0 {
		locus := placeAll(all...)
		loci = append(loci, locus)
		all = slices.DeleteFunc(all, func(t *feature.Transcript) bool { return t.At.On.Name == locus.sequence })
	}
	return loci, nil
}

// withoutCopies returns the features of one name, without those on patches, in LRGs, and on Y beside one on X. If all
// are such copies, those on the sequence of the first stand for the gene.
func withoutCopies[F any](a *assembly.Assembly, all []F, on func(F) *assembly.Sequence) []F {
	isOnX := slices.ContainsFunc(all, func(f F) bool { return isChromosome(on(f), "X") })

	originals := slices.DeleteFunc(slices.Clone(all), func(f F) bool {
		isLRG := strings.EqualFold(on(f).System.Name, "lrg")
		isPseudoautosomal := isOnX && isChromosome(on(f), "Y")
		return !a.Reference(on(f)) || isLRG || isPseudoautosomal
	})
	if len(originals) > 0 {
		return originals
	}
	return slices.DeleteFunc(slices.Clone(all), func(f F) bool { return on(f).ID != on(all[0]).ID })
}

// isChromosome reports whether a sequence has a chromosome's name as Ensembl, UCSC or NCBI write it.
func isChromosome(on *assembly.Sequence, name string) bool {
	isNamed := func(c refseq.Chromosome) bool { return c.Name == name }
	return strings.TrimPrefix(on.Name, "chr") == name || slices.ContainsFunc(refseq.Versions(on.Name), isNamed)
}

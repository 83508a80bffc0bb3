package input

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// geneReading is what an HGVS name means in one gene.
type geneReading struct {
	preferred annotation.Placed
	variants  []*variant.Variant
}

func (g geneReading) String() string {
	return fmt.Sprintf("%s (%s:%d)", g.preferred.GeneID, g.variants[0].Sequence, g.variants[0].Start)
}

// onGenes resolves a c., n. or p. name in the one gene that it fits. Different genes may share a symbol or a protein.
func (r *Reader) onGenes(ctx context.Context, in hgvs.Input, ref hgvsReference) ([]*variant.Variant, error) {
	if !ref.gene {
		return r.onTranscripts(ctx, in, ref)
	}

	var readings []geneReading
	var firstMisfit error
	for _, transcripts := range genesFor(in, ref.transcripts) {
		ref.transcripts = transcripts
		found, err := r.onTranscripts(ctx, in, ref)
		_, isWrongName := errors.AsType[*hgvs.Error](err)

		switch {
		case err == nil:
			readings = append(readings, geneReading{transcripts[0], found})
		case !isWrongName:
			return nil, err
		case firstMisfit == nil:
			firstMisfit = err
		}
	}

	if len(readings) == 0 {
		return nil, firstMisfit
	}
	return r.joinReadings(ctx, ref.name, readings)
}

// genesFor groups transcripts by gene, in their order. A c. or p. name means the genes that code for a protein, and an
// n. name the others, unless there are none of that kind.
func genesFor(in hgvs.Input, transcripts []annotation.Placed) (genes [][]annotation.Placed) {
	for _, t := range transcripts {
		i := slices.IndexFunc(genes, func(gene []annotation.Placed) bool { return gene[0].GeneID == t.GeneID })
		if i < 0 {
			i, genes = len(genes), append(genes, nil)
		}
		genes[i] = append(genes[i], t)
	}

	meant := slices.DeleteFunc(slices.Clone(genes), func(gene []annotation.Placed) bool {
		isCoding := slices.ContainsFunc(gene, func(t annotation.Placed) bool { return t.CodingStart > 0 })
		return isCoding == (in.Numbering == 'n')
	})
	if len(meant) == 0 {
		return genes
	}
	return meant
}

// joinReadings returns the variants of the genes that a name fits, or an error if two genes disagree.
func (r *Reader) joinReadings(ctx context.Context, name string, readings []geneReading) ([]*variant.Variant, error) {
	// The recoder sets that option by itself, so its client has not asked for the variants of several genes.
	wantsAll := r.Options.AmbiguousHGVS && !r.Options.NamesOnly

	first := readings[0]
	joined := first.variants
	for _, other := range readings[1:] {
		both := slices.Concat(joined, other.variants)
		distinct, err := r.distinctAlleles(ctx, both)
		if err != nil {
			return nil, err
		}

		// Two genes at one locus may share the exon, and so the variant.
		sharesVariant := len(distinct) < len(both)
		if !sharesVariant && !wantsAll {
			return nil, contradiction("The name fits two genes, %s and %s. Write a transcript in place of %s, such as "+
				"%s or %s", first, other, name, first.preferred.ID, other.preferred.ID)
		}
		joined = distinct
	}
	return joined, nil
}

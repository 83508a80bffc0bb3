package vep

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb/annotation"
)

// GenePredictor predicts the consequences of small alleles in the transcripts of one gene. It serves one goroutine.
type GenePredictor struct {
	annotator   annotator
	transcripts []*annotation.Transcript // by ID

	worst, other consequence
	names        []byte
}

// GenePrediction is the most severe consequence of an allele in a gene.
type GenePrediction struct {
	Term         string // Sequence Ontology term; empty if no transcript is near
	Transcript   string // the ID of the transcript that has it
	HGVSc, HGVSp string // without the ID of the transcript or protein
}

// ForGene returns a predictor for the gene with a stable ID, which lies on an interval of a sequence. The predictor
// reads under ctx.
func (p *Predictor) ForGene(ctx context.Context, from Sources, id, sequence string, at effect.Range) (*GenePredictor,
	error) {
	species, err := openSpecies(ctx, from.Genome, from.Caches, from.Species)
	if err != nil {
		return nil, err
	}
	q, err := p.module.withSources(ctx, request{speciesData: species,
		options: options{upstream: distance, downstream: distance}})
	if err != nil {
		return nil, err
	}

	nearby, err := q.source.Transcripts(ctx, sequence, at.Start, at.End)
	if err != nil {
		return nil, err
	}

	g := &GenePredictor{annotator: annotator{request: q, genome: &window{}}}
	g.annotator.genome.reset(ctx, q.source, sequence)

	for _, t := range nearby {
		if t.GeneID == id && q.wants(t) {
			g.transcripts = append(g.transcripts, t)
		}
	}
	slices.SortFunc(g.transcripts, func(a, b *annotation.Transcript) int { return cmp.Compare(a.ID, b.ID) })
	return g, nil
}

// Has reports whether consequences can be predicted for a transcript of the gene.
func (g *GenePredictor) Has(transcript string) bool {
	return slices.ContainsFunc(g.transcripts, func(t *annotation.Transcript) bool { return t.ID == transcript })
}

// Leftmost returns the spelling of an allele that all equal alleles share.
func (g *GenePredictor) Leftmost(v effect.Variant) (effect.Variant, error) {
	genome := g.annotator.genome
	v = v.Leftmost(genome)
	return v, genome.err
}

// Predict returns the most severe consequence of an allele. Of the transcripts that have it, the preferred one wins,
// and then the lowest ID.
func (g *GenePredictor) Predict(v effect.Variant, preferred string) (GenePrediction, error) {
	an := &g.annotator
	a := &allele{Variant: v}
	a.Rules = an.rules

	worst, other := &g.worst, &g.other
	worst.transcript = nil
	for _, t := range g.transcripts {
		if !an.near(t, a.Range) {
			continue
		}
		an.onTranscript(other, t, a, an.genome)

		wins := worst.transcript == nil || other.terms.Worst() < worst.terms.Worst()
		winsTie := !wins && other.terms.Worst() == worst.terms.Worst() && t.ID == preferred
		if wins || winsTie {
			worst, other = other, worst
		}
	}
	if worst.transcript == nil {
		return GenePrediction{}, an.genome.err
	}

	var protein int
	g.names, protein, _ = worst.transcript.AppendNames(g.names[:0], &worst.moved, &worst.onTranscript, an.genome)
	names := string(g.names)

	return GenePrediction{Term: worst.terms.Worst().String(), Transcript: worst.transcript.ID,
		HGVSc: withoutReference(names[:protein]), HGVSp: withoutReference(names[protein:])}, an.genome.err
}

// withoutReference returns the change of an HGVS name. The reference's ID may have colons too.
func withoutReference(name string) string { return name[strings.LastIndexByte(name, ':')+1:] }

package vep

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// GenePredictor predicts the consequences of small alleles in the transcripts of one gene. It serves one goroutine.
type GenePredictor struct {
	annotator   annotate.Annotator
	transcripts []*annotation.Transcript // by ID

	worst, other result.Consequence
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
	species, err := source.OpenSpecies(ctx, from.Genome, from.Caches, from.Species)
	if err != nil {
		return nil, err
	}
	req, err := p.module.withSources(ctx, defaultRequest(species))
	if err != nil {
		return nil, err
	}

	nearby, err := req.data.Source.Transcripts(ctx, sequence, at.Start, at.End)
	if err != nil {
		return nil, err
	}

	g := &GenePredictor{annotator: annotate.Annotator{Data: &req.data, Filter: req.filter, Genome: &source.Window{}}}
	g.annotator.Genome.Reset(ctx, req.data.Source, sequence)

	for _, t := range nearby {
		if t.GeneID == id && req.filter.Wants(t) {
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
	genome := g.annotator.Genome
	v = v.Leftmost(genome)
	return v, genome.Err
}

// Predict returns the most severe consequence of an allele. Of the transcripts that have it, the preferred one wins,
// and then the lowest ID.
func (g *GenePredictor) Predict(v effect.Variant, preferred string) (GenePrediction, error) {
	an := &g.annotator
	a := &variant.Allele{Variant: v}
	a.Rules = an.Data.Rules

	worst, other := &g.worst, &g.other
	worst.Transcript = nil
	for _, t := range g.transcripts {
		if !an.Filter.Near(t, a.Range) {
			continue
		}
		an.OnTranscript(other, t, a, an.Genome)

		wins := worst.Transcript == nil || other.Terms.Worst() < worst.Terms.Worst()
		winsTie := !wins && other.Terms.Worst() == worst.Terms.Worst() && t.ID == preferred
		if wins || winsTie {
			worst, other = other, worst
		}
	}
	if worst.Transcript == nil {
		return GenePrediction{}, an.Genome.Err
	}

	var protein int
	g.names, protein, _ = worst.Transcript.AppendNames(g.names[:0], &worst.Moved, &worst.OnTranscript, an.Genome)
	names := string(g.names)

	return GenePrediction{Term: worst.Terms.Worst().String(), Transcript: worst.Transcript.ID,
		HGVSc: withoutReference(names[:protein]), HGVSp: withoutReference(names[protein:])}, an.Genome.Err
}

// withoutReference returns the change of an HGVS name. The reference's ID may have colons too.
func withoutReference(name string) string { return name[strings.LastIndexByte(name, ':')+1:] }

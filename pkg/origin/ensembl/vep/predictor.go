package vep

import (
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Predictor predicts variant consequences for other modules, with the default options of /vep. The zero value is ready,
// and it is safe for concurrent use.
type Predictor struct{ module module }

// Sources names the data of a prediction.
type Sources struct {
	Genome  *genomedb.Registry
	Species string           // a name or an alias
	Caches  *cached.Folders  // if nil, transcripts and known variants come from the databases
	Scores  []*scores.Source // tables for the species' assembly whose values are added to each transcript

	OnDemand bool // see [ensembl.Call.OnDemand]; it matters only for HGVS names
}

// Prediction is the result for one variant.
type Prediction struct {
	Input      string
	Sequence   string
	Start, End int
	Alleles    string // as the field allele_string

	Transcripts []TranscriptPrediction

	// Frequencies has an element for each known variant at the place, by allele and population. Values are JSON values.
	Frequencies []map[string]map[string]any
}

// TranscriptPrediction is the consequence of one allele in one transcript.
type TranscriptPrediction struct {
	Terms  []string // Sequence Ontology terms
	Scores []scores.Value
}

// Predict annotates variants in any of the formats of /vep. An invalid variant has no result.
func (p *Predictor) Predict(ctx context.Context, from Sources, variants []string) ([]Prediction, error) {
	list, err := p.predict(ctx, from, variants)
	if _, nothingValid := errors.AsType[*ensembl.Error](err); nothingValid {
		return nil, nil
	}
	return list, err
}

func (p *Predictor) predict(ctx context.Context, from Sources, inputs []string) (list []Prediction, err error) {
	species, err := source.OpenSpecies(ctx, from.Genome, from.Caches, from.Species)
	if err != nil {
		return nil, err
	}

	species.OnDemand = from.OnDemand
	wanted := defaultRequest(species)
	for _, s := range from.Scores {
		wanted.plugins.Scores = append(wanted.plugins.Scores, wanted.readScoreOption(s, "1"))
	}
	req, err := p.module.withSources(ctx, wanted)
	if err != nil {
		return nil, err
	}

	if err := req.dropFalseScores(ctx); err != nil {
		return nil, err
	}

	w := newWorker(req)
	if err := w.reader.ReadAll(ctx, inputs, spelling.Unknown); err != nil {
		return nil, err
	}
	variants, err := w.reader.FinishBatch(ctx)
	if err != nil {
		return nil, err
	}

	for _, v := range variants {
		if v.WhyNotAnnotated() != "" {
			continue
		}

		one, err := predictionOf(ctx, &w.annotator, v)
		if err != nil {
			return nil, err
		}
		list = append(list, one)
	}
	return list, nil
}

// defaultRequest returns a request with the default options of /vep. It has no sources yet.
func defaultRequest(species source.SpeciesData) request {
	filter := source.Filter{Upstream: source.DefaultDistance, Downstream: source.DefaultDistance}
	return request{data: source.Data{SpeciesData: species}, filter: filter}
}

// predictionOf annotates a variant, and copies the result out of the annotator's buffers.
func predictionOf(ctx context.Context, an *annotate.Annotator, v *variant.Variant) (Prediction, error) {
	all, err := an.Annotate(ctx, v)
	if err != nil {
		return Prediction{}, err
	}

	r := &an.Result
	p := Prediction{Input: r.Input, Sequence: r.Sequence, Start: r.Start, End: r.End, Alleles: r.Alleles}
	for _, known := range r.Known {
		known.SetFrequencies()
		p.Frequencies = append(p.Frequencies, known.Frequencies)
	}

	for _, c := range all {
		if c.Transcript == nil {
			continue
		}

		t := TranscriptPrediction{Terms: slices.Clone(an.TermSet(c.Terms).Names)}
		if t.Scores, err = an.FirstScores(ctx, v, c); err != nil {
			return Prediction{}, err
		}
		p.Transcripts = append(p.Transcripts, t)
	}
	return p, an.Genome.Err
}

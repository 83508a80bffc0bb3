package database

import (
	"context"
	"crypto/md5"
	"encoding/hex"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/genestore"
	"mirrornet/pkg/genome/reader/variation"
)

// describe adds to genes what their own database does not tell: the collection, phenotypes and predictions.
func (s *shared) describe(ctx context.Context, set geneSet, models []*genestore.Gene) ([]*gene, error) {
	withPhenotype, err := s.genesWithPhenotypes(ctx, set, models)
	if err != nil {
		return nil, err
	}
	predicted, err := s.hasPredictions(ctx)
	if err != nil {
		return nil, err
	}

	collection := ""
	switch {
	case set.merged && set.db == s.refseq:
		collection = "RefSeq"
	case set.merged:
		collection = "Ensembl"
	}

	genes := make([]*gene, len(models))
	for i, model := range models {
		genes[i] = &gene{Gene: model, details: set.details, size: model.Size()}
		if genes[i].omitted, err = s.omittedOf(ctx, set.db, model); err != nil {
			return nil, err
		}

		for j := range model.Transcripts {
			t := &model.Transcripts[j]
			t.Collection, t.Phenotype = collection, withPhenotype[model.GeneID]
			if predicted && t.Protein != "" {
				t.Predictions = s.predictions(t.Protein)
			}
		}
	}
	return genes, nil
}

// omittedOf returns and reports the transcripts of a gene that cannot be modelled.
func (s *shared) omittedOf(ctx context.Context, db *genomedb.Database, g *genestore.Gene) (list []*Omitted, _ error) {
	for _, o := range g.Omitted {
		stored, err := (&feature.Reader{DB: db, Assembly: s.assembly}).TranscriptsByID(ctx, []string{o.ID})
		if err != nil {
			return nil, err
		}

		list = append(list, &Omitted{ID: o.ID, Reason: o.Reason, parts: o.Parts, exons: exonsOf(stored[o.ID], o.Parts)})
		if s.skipped != nil {
			s.skipped(fmt.Errorf("%s: transcript %s: %s", db.Name, o.ID, o.Reason))
		}
	}
	return list, nil
}

// exonsOf returns the exons that a transcript has on its own sequence. It returns nil unless the transcript is stored
// at parts, and not on a contig or in another PAR.
func exonsOf(t *feature.Transcript, parts []effect.Range) (exons []effect.Range) {
	if t == nil || !slices.Equal(rangesOf(t.At), parts) {
		return nil
	}

	for _, x := range t.Exons {
		if x.At.On.ID == t.At.On.ID {
			exons = append(exons, rangesOf(x.At)...)
		}
	}
	return exons
}

func rangesOf(at assembly.Slice) (list []effect.Range) {
	for _, part := range at.Parts() {
		list = append(list, effect.Range{Start: int(part.Start), End: int(part.End)})
	}
	return list
}

// genesWithPhenotypes returns the IDs of the genes for which a phenotype is known.
func (s *shared) genesWithPhenotypes(ctx context.Context, set geneSet, genes []*genestore.Gene) (map[string]bool,
	error) {
	if !set.details.Phenotype || s.known == nil || !s.known.HasTable("phenotype_feature") {
		return nil, nil
	}

	ids := make([]string, len(genes))
	for i, g := range genes {
		ids[i] = g.GeneID
	}

	found := map[string]bool{}
	err := genomedb.EachOf(ctx, s.known, `SELECT DISTINCT object_id FROM {phenotype_feature}
		WHERE type = 'Gene' AND is_significant = 1 AND object_id IN (%s)`, nil, ids,
		func(scan func(...any) error) error {
			var id string
			err := scan(&id)
			found[id] = true
			return err
		})
	return found, err
}

// hasPredictions reports whether any protein has SIFT or PolyPhen scores. Few species have them, and the others need no
// query for each protein.
func (s *shared) hasPredictions(ctx context.Context) (bool, error) {
	if s.known == nil || !s.known.HasTable("translation_md5") {
		return false, nil
	}

	has, err := s.parts.Get(ctx, key{db: s.known, kind: predictions}, func(ctx context.Context) (any, int64, error) {
		var first *int64
		err := s.known.QueryRow(ctx, `SELECT MIN(translation_md5_id) FROM {translation_md5}`).Scan(&first)
		return first != nil, 0, err
	})
	if err != nil {
		return false, err
	}
	return has.(bool), nil
}

// predictions returns a function that loads a protein's SIFT and PolyPhen scores on first use.
func (s *shared) predictions(protein string) func(context.Context, string) (*variation.Predictions, error) {
	return func(ctx context.Context, analysis string) (*variation.Predictions, error) {
		sum := md5.Sum([]byte(protein))
		name := hex.EncodeToString(sum[:])
		all, err := s.parts.Get(ctx, key{db: s.known, kind: predictions, text: name},
			func(ctx context.Context) (any, int64, error) {
				r := variation.Reader{DB: s.known, Assembly: s.assembly}
				found, err := r.Predictions(ctx, name)
				return found, int64(len(found)) * int64(len(protein)) * 40, err // 20 numbers of 2 bytes for each residue
			})
		if err != nil {
			return nil, err
		}
		return all.(map[string]*variation.Predictions)[analysis], nil
	}
}

package database

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/annotation"
)

// Transcripts implements [annotation.Source].
func (s *Source) Transcripts(ctx context.Context, sequence string, start, end int) ([]*annotation.Transcript, error) {
	var all []*annotation.Transcript
	for _, set := range s.geneSets() {
		genes, err := s.genes(ctx, set, sequence, start, end)
		if err != nil {
			return nil, err
		}

		list := transcriptsTouching(genes, min(start, end), max(start, end))
		if set.db == s.refseq {
			list = oneByName(list)
		}

		if all == nil {
			all = list
		} else {
			all = append(all, list...)
		}
	}
	return all, nil
}

// geneSets returns the parts of the source's collection.
func (s *Source) geneSets() []geneSet {
	switch s.collection {
	case annotation.RefSeq:
		return []geneSet{{db: s.refseq, details: s.details}}
	case annotation.Merged:
		return []geneSet{{db: s.core, merged: true, details: s.details}, {db: s.refseq, merged: true, details: s.details}}
	}
	return []geneSet{{db: s.core, details: s.details}}
}

// transcriptsTouching returns the transcripts of genes that overlap an interval.
func transcriptsTouching(genes []*gene, start, end int) []*annotation.Transcript {
	most := 0
	for _, g := range genes {
		most += len(g.Transcripts)
	}
	if most == 0 {
		return nil
	}

	list := make([]*annotation.Transcript, 0, most)
	for _, g := range genes {
		for i := range g.Transcripts {
			t := &g.Transcripts[i]
			if t.Start <= end && t.End >= start {
				list = append(list, t)
			}
		}
	}
	return list
}

// oneByName removes duplicate RefSeq IDs. It keeps the transcript whose source is ensembl, or else the first.
func oneByName(list []*annotation.Transcript) []*annotation.Transcript {
	best := map[string]*annotation.Transcript{}
	for _, t := range list {
		b := best[t.ID]
		if b == nil || (b.Source != "ensembl" && t.Source == "ensembl") {
			best[t.ID] = t
		}
	}
	return slices.DeleteFunc(list, func(t *annotation.Transcript) bool { return best[t.ID] != t })
}

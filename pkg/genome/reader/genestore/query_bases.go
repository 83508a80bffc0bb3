package genestore

import (
	"cmp"
	"context"
	"slices"
	"sort"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
)

// exonBases holds the bases around the exons of a batch, sorted by sequence and start.
type exonBases []run

// run is an interval with exons that are close together.
type run struct {
	at    assembly.Slice // forward
	bases []byte
}

// maxGap is the greatest distance between two exons of a run. Reading that many bases costs less than another query.
const maxGap = 8 << 10

// readExonBases reads the exons of the coding and the edited transcripts.
func readExonBases(ctx context.Context, a *assembly.Assembly, byGene map[int64][]*feature.Transcript) (exonBases,
	error) {
	var exons []assembly.Slice
	for _, transcripts := range byGene {
		for _, t := range transcripts {
			if t.Translation == nil && !feature.Has(t.Attributes, rnaEdit) {
				continue
			}
			for _, x := range t.Exons {
				if x.At.Start <= x.At.End {
					exons = append(exons, assembly.Slice{On: x.At.On, Start: x.At.Start, End: x.At.End, Strand: 1})
				}
			}
		}
	}
	slices.SortFunc(exons, compareStarts)

	var runs exonBases
	for _, x := range exons {
		last := len(runs) - 1
		if last >= 0 && runs[last].at.On.ID == x.On.ID && x.Start <= runs[last].at.End+maxGap {
			runs[last].at.End = max(runs[last].at.End, x.End)
		} else {
			runs = append(runs, run{at: x})
		}
	}

	for i := range runs {
		var err error
		if runs[i].bases, err = a.AppendUpper(ctx, nil, runs[i].at); err != nil {
			return nil, err
		}
	}
	return runs, nil
}

func compareStarts(a, b assembly.Slice) int {
	return cmp.Or(cmp.Compare(a.On.ID, b.On.ID), cmp.Compare(a.Start, b.Start))
}

// of returns the bases of one of the exons, in upper case and in reading direction.
func (runs exonBases) of(_ context.Context, exon assembly.Slice) ([]byte, error) {
	if exon.End < exon.Start { // effect.Prepare refuses it
		return nil, nil
	}

	next := sort.Search(len(runs), func(i int) bool { return compareStarts(runs[i].at, exon) > 0 })
	within := runs[next-1]
	bases := within.bases[exon.Start-within.at.Start : exon.End-within.at.Start+1]

	if exon.Forward() {
		return slices.Clone(bases), nil
	}
	return bio.ReverseComplement(bases), nil
}

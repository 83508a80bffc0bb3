package variation

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// Transcripts finds a species' transcripts by interval and by ID.
type Transcripts interface {
	// Overlapping returns the transcripts on a 1-based, inclusive interval.
	Overlapping(ctx context.Context, sequence string, start, end int) ([]*effect.Prepared, error)
	// WithID returns the transcript with a stable ID, or nil, and the name of its sequence.
	WithID(ctx context.Context, id string) (t *effect.Prepared, sequence string, err error)
}

// flank is the distance up to which a variant is upstream or downstream of a transcript. It is VEP's default.
const flank = 5000

// changes returns the alternative alleles of a short variant. As in VEP, an indel with one alternative is trimmed.
func (f fileReader) changes(v *vcfstore.Variant) (list []effect.Variant) {
	at := effect.Range{Start: int(v.Start), End: int(v.End)}
	for _, alt := range v.Alleles[1:] {
		ref, alt := strings.Trim(v.Alleles[0], "-"), strings.Trim(alt, "-")
		list = append(list, effect.Variant{Range: at, Ref: ref, Alt: alt, Rules: f.rules})
	}

	if len(list) == 1 && len(list[0].Ref) != len(list[0].Alt) {
		list[0] = list[0].Trim()
	}
	return list
}

// consequences returns the comma-separated terms of all alleles on all transcripts.
func (f fileReader) consequences(ctx context.Context, v *vcfstore.Variant) (string, error) {
	if f.transcripts == nil || v.Structural() {
		return "", nil
	}

	near, err := f.transcripts.Overlapping(ctx, v.On.Name, max(int(v.Start)-flank, 1), int(v.End)+flank)
	if err != nil {
		return "", err
	}

	var terms effect.Terms
	var c effect.Consequence
	for _, change := range f.changes(v) {
		for _, t := range near {
			inReach := change.End >= t.Start-flank && change.Start <= t.End+flank
			if inReach {
				t.PredictInto(&c, &change)
				terms |= c.Terms
			}
		}
	}

	terms = cmp.Or(terms, effect.SetOf(effect.Intergenic))
	return terms.String(), nil
}

// effects predicts what the table transcript_variation would hold for the variants within a transcript.
func (f fileReader) effects(ctx context.Context, a *assembly.Assembly, s effectSearch) ([]*Effect, error) {
	t, sequence, err := f.transcripts.WithID(ctx, s.transcript)
	if t == nil {
		return nil, err
	}

	on, err := a.Find(ctx, sequence, nil)
	if on == nil {
		return nil, err
	}

	intervals := []effect.Range{t.Range}
	if s.coding {
		intervals = aroundExons(t)
	}

	var out []*Effect
	seen := map[int64]bool{} // a deletion may span two exons
	for _, at := range intervals {
		slice := assembly.Slice{On: on, Start: int64(at.Start), End: int64(at.End), Strand: 1}
		err := f.onSlice(ctx, slice, ShortSites, func(v *vcfstore.Variant) error {
			if seen[v.ID] {
				return nil
			}
			seen[v.ID] = true

			e := f.predictEffect(t, v, s.terms)
			if e != nil {
				out = append(out, e)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// aroundExons returns the intervals that hold a transcript's exons, in genomic order. Nearby exons share an interval,
// because each costs a seek in the file.
func aroundExons(t *effect.Prepared) (intervals []effect.Range) {
	const margin = 100 // also covers insertions at the ends, and introns so short that they count as exonic

	exons := slices.Clone(t.Exons)
	slices.SortFunc(exons, func(a, b effect.Range) int { return cmp.Compare(a.Start, b.Start) })

	for _, x := range exons {
		at := effect.Range{Start: max(x.Start-margin, t.Start), End: min(x.End+margin, t.End)}

		last := len(intervals) - 1
		if last >= 0 && at.Start <= intervals[last].End {
			intervals[last].End = max(intervals[last].End, at.End)
		} else {
			intervals = append(intervals, at)
		}
	}
	return intervals
}

// predictEffect returns the effect of the alleles that have one of the terms, or nil.
func (f fileReader) predictEffect(t *effect.Prepared, v *vcfstore.Variant, terms Terms) (e *Effect) {
	onStrand := func(bases string) string {
		switch {
		case bases == "":
			return "-"
		case t.Strand < 0:
			return string(bio.ReverseComplement([]byte(bases)))
		}
		return bases
	}

	for _, change := range f.changes(v) {
		c := t.Predict(&change)
		if c.Terms == 0 || !terms.has(c.Terms.String()) {
			continue
		}

		reference, alternative := alleles(onStrand(change.Ref)+"/"+onStrand(change.Alt), c.Codons, c.AminoAcids)
		if e == nil {
			e = &Effect{VariantID: v.ID, Alleles: []Allele{reference}, CDNAStart: int64(c.CDNA.Start),
				CDSStart: int64(c.CDS.Start), CDSEnd: int64(c.CDS.End),
				ProteinStart: int64(c.Protein.Start), ProteinEnd: int64(c.Protein.End)}
		}
		e.Alleles = append(e.Alleles, alternative)

		worst := c.Terms.Worst().String()
		if worse(worst, e.Consequence) {
			e.Consequence = worst
		}
	}
	return e
}

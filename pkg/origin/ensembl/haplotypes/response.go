package haplotypes

import (
	"cmp"
	"context"
	"crypto/md5"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
)

type transcriptHaplotypes struct {
	Transcript       string         `json:"transcript_id"`
	Count            int            `json:"total_haplotype_count"`
	PopulationCounts map[string]int `json:"total_population_counts"`
	LeftOut          int            `json:"samples_left_out,omitempty"` // whose haplotypes are unknown
	CDS              []*haplotype   `json:"cds_haplotypes"`
	Proteins         []*haplotype   `json:"protein_haplotypes"`
}

type haplotype struct {
	Name                  string                    `json:"name"`
	Type                  string                    `json:"type"`
	Hex                   string                    `json:"hex"`         // MD5 of the sequence
	OtherHexes            map[string]int            `json:"other_hexes"` // the matching haplotypes of the other type
	Count                 int                       `json:"count"`
	Frequency             ensembl.Number            `json:"frequency"`
	PopulationCounts      map[string]int            `json:"population_counts"`
	PopulationFrequencies map[string]ensembl.Number `json:"population_frequencies"`
	HasIndel              int                       `json:"has_indel"`
	Diffs                 []haplotypeDiff           `json:"diffs"`
	Variants              []string                  `json:"contributing_variants"`
	Flags                 *[]string                 `json:"flags,omitempty"` // only for proteins
	Samples               map[string]int            `json:"samples,omitempty"`
	Sequence              string                    `json:"seq,omitempty"`
	Aligned               []string                  `json:"aligned_sequences,omitempty"`

	edits []*edit
}

type haplotypeDiff struct {
	Diff          string   `json:"diff"`
	Variant       string   `json:"variation_feature,omitempty"`
	VariantID     int64    `json:"variation_feature_id,omitempty"`
	SIFT          string   `json:"sift_prediction,omitempty"`
	SIFTScore     *float64 `json:"sift_score,omitempty"`
	PolyPhen      string   `json:"polyphen_prediction,omitempty"`
	PolyPhenScore *float64 `json:"polyphen_score,omitempty"`
}

const (
	// maxLetters limits the sequences in one response.
	maxLetters = 100_000_000
	// alignmentMargin is how much further than its indels require an alignment may shift a sequence.
	alignmentMargin = 32
)

// builder groups chromosome copies into haplotypes.
type builder struct {
	*genotypes
	predictions                              map[string]*variation.Predictions
	withSamples, withSequence, withAlignment bool

	cds, proteins map[string]*haplotype // by Hex
	letters       int                   // of the sequences in the response
}

func digest(sequence string) string { return fmt.Sprintf("%x", md5.Sum([]byte(sequence))) }

func (b *builder) build(ctx context.Context) (*transcriptHaplotypes, error) {
	b.cds, b.proteins = map[string]*haplotype{}, map[string]*haplotype{}
	totals, byPath := map[string]int{}, map[*path][]*haplotype{}
	for _, s := range b.samples {
		for _, p := range s.copies {
			if byPath[p] == nil {
				byPath[p] = b.haplotypesOf(p)
			}
			for _, h := range byPath[p] {
				if b.withSamples {
					h.Samples[s.name]++
				}
				s.countIn(h.PopulationCounts)
			}
			s.countIn(totals)
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}
		if b.letters > maxLetters {
			return nil, ensembl.BadRequest("The haplotype sequences of %s exceed %d MB. "+
				"Omit sequence and aligned_sequences, and use the diffs", b.ref.StableID, maxLetters/1_000_000)
		}
	}
	return &transcriptHaplotypes{Transcript: b.ref.StableID, Count: totals[everyone], PopulationCounts: totals,
		LeftOut: b.leftOut, CDS: finish(b.cds, totals), Proteins: finish(b.proteins, totals)}, nil
}

func (s *sample) countIn(counts map[string]int) {
	for _, population := range s.populations {
		counts[population]++
	}
}

// haplotypesOf returns the coding haplotype and the protein haplotype of a chromosome copy.
func (b *builder) haplotypesOf(p *path) []*haplotype {
	bases, edits := b.ref.apply(p.edits())
	residues := b.ref.proteinOf(bases, edits)
	cdsHex, proteinHex := digest(bases), digest(residues)
	if b.cds[cdsHex] == nil {
		h, _ := b.newHaplotype("cds", b.ref.StableID, b.ref.cds, bases, edits)
		for i, d := range h.Diffs {
			if v := b.variants[d.Diff]; v != nil {
				h.Diffs[i].Variant, h.Diffs[i].VariantID = v.Name, v.ID
			}
		}
		b.cds[cdsHex] = h
	}
	if b.proteins[proteinHex] == nil {
		id := cmp.Or(b.ref.Translation.StableID, b.ref.StableID+".p")
		h, changes := b.newHaplotype("protein", id, b.ref.protein, residues, edits)
		b.annotateProtein(h, changes)
		b.proteins[proteinHex] = h
	}
	cds, protein := b.cds[cdsHex], b.proteins[proteinHex]
	cds.OtherHexes[proteinHex], protein.OtherHexes[cdsHex] = 1, 1
	cds.edits = append(cds.edits, edits...)
	for _, e := range edits {
		if b.ref.affectsProtein(e) {
			protein.edits = append(protein.edits, e)
		}
	}
	return []*haplotype{cds, protein}
}

func (b *builder) newHaplotype(kind, id, ref, sequence string, edits []*edit) (*haplotype, []change) {
	h := &haplotype{Type: kind, OtherHexes: map[string]int{}, PopulationCounts: map[string]int{},
		PopulationFrequencies: map[string]ensembl.Number{}, Samples: map[string]int{}, Diffs: []haplotypeDiff{},
		Variants: []string{}}
	shift := 0
	for _, e := range edits {
		shift += max(e.growth(), -e.growth())
	}
	aligned := pad(ref, sequence)
	if shift > 0 {
		h.HasIndel, aligned = 1, align(ref, sequence, shift+alignmentMargin)
	}
	changes := aligned.changes()
	names := make([]string, len(changes))
	for i, c := range changes {
		names[i] = c.String()
		h.Diffs = append(h.Diffs, haplotypeDiff{Diff: names[i]})
	}
	h.Name = id + ":" + cmp.Or(strings.Join(names, ","), "REF")
	if b.withSequence {
		h.Sequence, b.letters = sequence, b.letters+len(sequence)
	}
	if b.withAlignment {
		h.Aligned, b.letters = aligned[:], b.letters+2*len(aligned[0])
	}
	return h, changes
}

// annotateProtein sets the flags, and the scores of single substitutions before the first indel.
func (b *builder) annotateProtein(h *haplotype, changes []change) {
	sift, polyPhen := b.predictions[variation.SIFT], b.predictions[variation.PolyPhen]
	flags := []string{}
	for i, c := range changes {
		if len(c.ref) != len(c.alt) {
			break
		}
		if len(c.alt) > 1 {
			continue
		}

		d := &h.Diffs[i]
		at := int64(c.column)
		residue := c.alt[0]

		d.SIFT, d.SIFTScore = sift.Verdict(variation.SIFT, at, residue), sift.Score(at, residue)
		d.PolyPhen, d.PolyPhenScore = polyPhen.Verdict(variation.PolyPhen, at, residue), polyPhen.Score(at, residue)
		if d.SIFT == "deleterious" || d.PolyPhen == "probably damaging" {
			flags = []string{"deleterious_sift_or_polyphen"}
		}
	}

	if strings.Contains(h.Name, "*") {
		flags = append(flags, "stop_change")
	}
	if h.HasIndel == 1 {
		flags = append(flags, "indel")
	}
	h.Flags = &flags
}

// finish fills in frequencies and variants, and sorts the haplotypes by descending count.
func finish(byHex map[string]*haplotype, totals map[string]int) []*haplotype {
	for hex, h := range byHex {
		for population, n := range h.PopulationCounts {
			h.PopulationFrequencies[population] = ensembl.Number(n) / ensembl.Number(totals[population])
		}
		h.Hex = hex
		h.Count = h.PopulationCounts[everyone]
		h.Frequency = h.PopulationFrequencies[everyone]

		slices.SortFunc(h.edits, func(a, b *edit) int {
			return cmp.Or(byPosition(a, b), cmp.Compare(a.variant.Name, b.variant.Name))
		})
		for _, e := range h.edits {
			h.Variants = append(h.Variants, e.variant.Name)
		}
		h.Variants = slices.Compact(h.Variants)
	}
	return slices.SortedFunc(maps.Values(byHex), func(a, b *haplotype) int {
		return cmp.Or(b.Count-a.Count, cmp.Compare(a.Hex, b.Hex))
	})
}

package database

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/omitted"
)

// Omitted is a transcript for which no consequences can be predicted. [Source.Named] returns it as an error.
type Omitted struct {
	ID     string
	Reason string
	parts  []effect.Range // two if the transcript crosses the origin of a circular sequence
	exons  []effect.Range // nil if they are unknown
}

func (o *Omitted) Error() string {
	return "Consequences for transcript " + o.ID + " cannot be predicted: " + o.Reason
}

// Overlaps reports whether the transcript overlaps an interval of its sequence.
func (o *Omitted) Overlaps(start, end int) bool { return overlapsAny(o.parts, start, end) }

// MayHaveExon reports whether an interval overlaps an exon. If the exons are unknown, they may be anywhere.
func (o *Omitted) MayHaveExon(start, end int) bool {
	if o.exons == nil {
		return o.Overlaps(start, end)
	}
	return overlapsAny(o.exons, start, end)
}

func overlapsAny(list []effect.Range, start, end int) bool {
	return slices.ContainsFunc(list, func(r effect.Range) bool { return r.Start <= end && r.End >= start })
}

// Omitted returns the transcripts of an interval that [Source.Transcripts] leaves out because it cannot model them,
// and those that the load left out.
func (s *Source) Omitted(ctx context.Context, sequence string, start, end int) (list []*Omitted, err error) {
	for _, set := range s.geneSets() {
		genes, err := s.genes(ctx, set, sequence, start, end)
		if err != nil {
			return nil, err
		}
		list = append(list, omittedTouching(genes, start, end)...)

		unloaded, err := s.unloaded(ctx, set.db, sequence, start, end)
		if err != nil {
			return nil, err
		}
		list = append(list, unloaded...)
	}
	return list, nil
}

// unloaded returns the transcripts of an interval that the load of a database left out. db may be nil.
func (s *Source) unloaded(ctx context.Context, db *genomedb.Database, sequence string,
	start, end int) (list []*Omitted, err error) {
	if db == nil {
		return nil, nil
	}
	on, err := s.sequence(ctx, sequence)
	if on == nil || err != nil {
		return nil, err
	}
	index, err := omitted.Of(ctx, db)
	if err != nil {
		return nil, err
	}

	for _, span := range index.Overlapping(on.Name, start, end) {
		t, parts := span.Transcript, []effect.Range{{Start: span.Start, End: span.End}}
		o := &Omitted{ID: t.ID, Reason: t.Reason(), parts: parts}

		for _, exon := range t.Exons {
			if exon.Sequence == on.Name {
				o.exons = append(o.exons, effect.Range{Start: exon.Start, End: exon.End})
			}
		}
		list = append(list, o)
	}
	return list, nil
}

// whyUnloaded returns an [*Omitted] if the load left out the transcript with a name.
func (s *Source) whyUnloaded(ctx context.Context, name string) error {
	index, err := omitted.Of(ctx, s.core)
	if err != nil {
		return err
	}

	t := index.Named(name)
	if t == nil {
		return nil
	}
	return &Omitted{ID: t.ID, Reason: t.Reason()}
}

// omittedTouching returns the omitted transcripts that overlap an interval, one for each ID.
func omittedTouching(genes []*gene, start, end int) (list []*Omitted) {
	for _, g := range genes {
		for _, o := range g.omitted {
			listed := slices.ContainsFunc(list, func(other *Omitted) bool { return other.ID == o.ID })
			if !listed && o.Overlaps(start, end) {
				list = append(list, o)
			}
		}
	}
	return list
}

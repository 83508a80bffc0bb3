package database

import (
	"context"
	"fmt"
	"slices"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/annotation"
	"mirrornet/pkg/genomedb/feature"
)

// Omitted is a transcript for which no consequences can be predicted. [Source.Named] returns it as an error.
type Omitted struct {
	ID     string
	Reason string
	parts  []effect.Range // two if the transcript crosses the origin of a circular sequence
}

func (o *Omitted) Error() string {
	return "Consequences for transcript " + o.ID + " cannot be predicted: " + o.Reason
}

// Overlaps reports whether the transcript overlaps an interval of its sequence.
func (o *Omitted) Overlaps(start, end int) bool {
	return slices.ContainsFunc(o.parts, func(r effect.Range) bool { return r.Start <= end && r.End >= start })
}

// Omitted returns the transcripts of an interval that [Source.Transcripts] leaves out because it cannot model them.
func (s *Source) Omitted(ctx context.Context, sequence string, start, end int) ([]*Omitted, error) {
	switch s.collection {
	case annotation.RefSeq:
		return s.omitted(ctx, s.refseq, transcripts, sequence, start, end)
	case annotation.Merged:
		list, err := s.omitted(ctx, s.core, merged, sequence, start, end)
		if err != nil {
			return nil, err
		}
		more, err := s.omitted(ctx, s.refseq, merged, sequence, start, end)
		return append(list, more...), err
	}
	return s.omitted(ctx, s.core, transcripts, sequence, start, end)
}

func (s *shared) omitted(ctx context.Context, db *genomedb.Database, k kind, sequence string, start,
	end int) (list []*Omitted, err error) {
	if db == nil {
		return nil, nil
	}
	on, err := s.assembly.Find(ctx, sequence, nil)
	if on == nil || err != nil {
		return nil, err
	}

	for n := int64(max(start, 1)-1) >> bits[k]; n<<bits[k] < min(int64(end), on.Length); n++ {
		f, err := featuresOf(ctx, s, db, k, on, n, s.transcriptLoader(db, k))
		if err != nil {
			return nil, err
		}

		for _, o := range f.omitted {
			listed := slices.ContainsFunc(list, func(other *Omitted) bool { return other.ID == o.ID })
			if !listed && o.Overlaps(start, end) {
				list = append(list, o)
			}
		}
	}
	return list, nil
}

// obstacle explains why a transcript's exons are not one run along one strand. It returns "" if they are.
func obstacle(g *gene, t *feature.Transcript) string {
	for _, x := range t.Exons {
		_, mapped := g.place.CarryPart(x.At.Start, x.At.End, x.At.Strand)
		switch {
		case !mapped || x.At.On.ID != t.At.On.ID:
			return "its exons lie on several sequences"
		case x.At.Strand != t.Exons[0].At.Strand:
			return "its exons lie on both strands"
		}
	}

	if t.At.Wraps() {
		return "it crosses the origin of a circular sequence"
	}
	return ""
}

// omit records a transcript that cannot be modelled.
func (l *loader) omit(g *gene, t *feature.Transcript, reason string) {
	o := &Omitted{ID: t.StableID, Reason: reason}
	for _, part := range t.At.Parts() {
		at, ok := g.place.CarryPart(part.Start, part.End, part.Strand)
		if ok {
			o.parts = append(o.parts, effect.Range{Start: int(at.Start), End: int(at.End)})
		}
	}
	l.unmodelled = append(l.unmodelled, o)

	if l.skipped != nil {
		l.skipped(fmt.Errorf("%s: transcript %s: %s", l.DB.Name, t.StableID, reason))
	}
}

package geneset

import (
	"fmt"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/reader/omitted"
	"mirrornet/pkg/util/words"
)

// A load is refused if it leaves out more transcripts than both of these.
const (
	maxOmitted        = 10
	maxOmittedPercent = 1
)

// placeOmitted puts the transcripts that were left out on the sequences of the FASTA file.
func (s *Set) placeOmitted(c Config) error {
	for _, t := range c.Annotation.Omitted {
		placed := omitted.Transcript{ID: t.ID, Names: t.Names, Line: t.Line, Cause: t.Cause}

		for _, place := range t.Places {
			sequence := s.matches[place.Sequence.Index]

			switch {
			case sequence != nil:
				placed.Places = append(placed.Places, sequence.places(place.Segment)...)
			case !c.SkipUnplaced:
				return s.unplacedError([]*gff.Gene{{Sequence: place.Sequence, Line: t.Line}}, len(c.Annotation.Genes)+1)
			}
		}

		for _, exon := range t.Exons {
			if sequence := s.matches[exon.Sequence.Index]; sequence != nil {
				placed.Exons = append(placed.Exons, sequence.places(exon.Segment)...)
			}
		}

		if len(placed.Places) > 0 {
			s.Omitted = append(s.Omitted, placed)
		}
	}

	count := len(s.Omitted)
	if count == 0 {
		return nil
	}

	total := count
	for _, gene := range s.Genes {
		total += len(gene.Transcripts)
	}

	first := s.Omitted[0]

	tooMany := count > maxOmitted && 100*count > maxOmittedPercent*total
	if tooMany && !c.AllowOmitted {
		return fmt.Errorf("%s: %s: %s; %d of %s such faults: correct them, or leave them out with "+
			"--allow-faulty-transcripts", s.at(first.Line), first.ID, first.Cause, count,
			words.Count(total, "transcript has", "transcripts have"))
	}

	s.warnings = append(s.warnings, gff.Warning{
		Code: "transcripts_omitted", Count: count, FirstLine: first.Line,
		Message: fmt.Sprintf("%d of %s left out for faults in their rows (first %s in line %d): "+
			"correct them and load again; until then, variants in their exons are not annotated", count,
			words.Count(total, "transcript was", "transcripts were"), first.ID, first.Line),
	})

	return nil
}

// places returns a segment as one place, or as two if it crosses the origin of a circle.
func (sequence *Sequence) places(segment gff.Segment) []omitted.Place {
	place := omitted.Place{Sequence: sequence.Name, Start: int(segment.Start), End: int(segment.End)}
	if !sequence.Circular || place.End <= sequence.Length {
		return []omitted.Place{place}
	}

	rest := omitted.Place{Sequence: sequence.Name, Start: 1, End: place.End - sequence.Length}
	place.End = sequence.Length

	return []omitted.Place{place, rest}
}

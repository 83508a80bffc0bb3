package gff

import (
	"cmp"
	"errors"
	"math"
	"slices"
)

// splicer makes the exons of one transcript after another. It reuses its slices.
type splicer struct {
	draft    *transcriptDraft
	inferred findings

	all    []part
	parts  [kindTranscript + 1][]part // by kind
	strand int8
	shared bool // the draft has several proteins

	single    [1]product
	blocks    []part
	pieces    []part
	exons     []part
	exonNames [1024]string // recent names by position, since the transcripts of a gene share exons
}

// load unpacks the parts of a draft, and settles their strands.
func (s *splicer) load(draft *transcriptDraft, inferred findings) error {
	s.draft, s.inferred = draft, inferred
	s.all = s.all[:0]

	if draft.typ != nil {
		s.all = append(s.all, part{Segment: draft.Segment, kind: kindTranscript})
	}

	s.all = unpackParts(s.all, draft.parts)

	if err := s.chooseStrand(); err != nil {
		return err
	}

	s.unwrap()

	for k := range s.parts {
		s.parts[k] = s.parts[k][:0]
	}

	for _, p := range s.all {
		p.Strand = cmp.Or(p.Strand, s.strand)
		s.parts[p.kind] = append(s.parts[p.kind], p)
	}

	s.parts[kindStopCodon] = sortParts(s.parts[kindStopCodon])

	if !draft.hasParts() {
		s.parts[kindExon] = append(s.parts[kindExon], s.parts[kindTranscript]...)
		s.infer("sets of exons for transcripts without exon or CDS rows")
	}

	return nil
}

func (s *splicer) infer(what string) { s.inferred.add(what, s.draft.Line) }

func (s *splicer) chooseStrand() error {
	s.strand = 0

	for _, p := range s.all {
		if p.kind <= kindUTR && p.Strand != 0 {
			s.strand = p.Strand
			return nil
		}
	}

	s.strand = cmp.Or(s.draft.Strand, s.draft.gene.Strand)
	if s.strand != 0 {
		return nil
	}

	if len(s.draft.proteins) > 0 {
		return errors.New("the CDS has no strand: write + or - in column 7")
	}

	s.strand = 1
	s.infer("forward strands for non-coding transcripts without a strand")

	return nil
}

// unwrap moves parts past the end of a circle, if the file cuts their transcript in two at the origin.
func (s *splicer) unwrap() {
	sequence := s.draft.scope
	if !sequence.Circular || sequence.Length > math.MaxInt32 || s.draft.transSpliced {
		return
	}

	length := uint32(sequence.Length)

	var before, after part

	for _, p := range s.all {
		if p.kind > kindCDS && p.kind != kindStopCodon && s.draft.hasParts() {
			continue
		}

		switch {
		case p.End == length && p.Start > 1:
			before = p
		case p.Start == 1 && p.End < length:
			after = p
		}
	}

	if after.End == 0 || after.End >= before.Start {
		return
	}

	middle := (after.End + before.Start) / 2

	for i := range s.all {
		if s.all[i].End <= middle {
			s.all[i].Start += length
			s.all[i].End += length
		}
	}
}

// maxSlip is the largest overlap of two CDS rows that counts as a frameshift without the file's saying so.
const maxSlip = 5

// firstOverlap returns the index of the first sorted part that overlaps the one before by more than a slip, or 0.
func firstOverlap(parts []part) int {
	for i := 1; i < len(parts); i++ {
		if int(parts[i-1].End)-int(parts[i].Start) >= maxSlip || parts[i].End <= parts[i-1].End {
			return i
		}
	}

	return 0
}

// sortParts sorts by position, and removes repeated rows.
func sortParts(parts []part) []part {
	if len(parts) > 1 && parts[0].Start > parts[len(parts)-1].Start {
		slices.Reverse(parts)
	}

	for i := 1; i < len(parts); i++ {
		if parts[i-1].Start >= parts[i].Start {
			slices.SortStableFunc(parts, comparePositions)
			return slices.CompactFunc(parts, func(a, b part) bool { return a.Segment == b.Segment })
		}
	}

	return parts
}

func comparePositions(a, b part) int {
	if a.Start != b.Start {
		return cmp.Compare(a.Start, b.Start)
	}

	return cmp.Compare(a.End, b.End)
}

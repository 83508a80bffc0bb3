package geneset

import (
	"bytes"
	"iter"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/gff"
)

// genomicParts yields the segments of the genome that hold the bases from start to end of a spliced transcript.
func genomicParts(t *gff.Transcript, start, end int) iter.Seq[gff.Segment] {
	return func(yield func(gff.Segment) bool) {
		before := 0
		for _, exon := range t.Exons {
			head := max(start-1-before, 0)
			before += exon.Len()
			tail := max(before-end, 0)
			if head+tail >= exon.Len() {
				continue
			}

			if exon.Strand < 0 {
				head, tail = tail, head
			}
			if !yield(gff.Segment{Start: exon.Start + uint32(head), End: exon.End - uint32(tail), Strand: exon.Strand}) {
				return
			}
		}
	}
}

func splicedLength(t *gff.Transcript) int {
	length := 0
	for _, exon := range t.Exons {
		length += exon.Len()
	}
	return length
}

// MissingBases returns how many bases the first codon of a coding sequence lacks.
func MissingBases(cds *gff.CDS) int { return (3 - int(cds.Phase)) % 3 }

// splicer reads the sequences of transcripts. After an error they are empty.
type splicer struct {
	dna   DNA
	bases []byte
	err   error
}

// appendSpliced appends the bases from start to end of a spliced transcript.
func (s *splicer) appendSpliced(to []byte, sequence *Sequence, t *gff.Transcript, start, end int) []byte {
	for part := range genomicParts(t, start, end) {
		to = s.appendSegment(to, sequence, part)
	}
	return to
}

// appendCoding appends the bases of a CDS with the transcript's indels. An inserted base is N.
func (s *splicer) appendCoding(to []byte, sequence *Sequence, t *gff.Transcript) []byte {
	if len(t.Indels) == 0 {
		return s.appendSpliced(to, sequence, t, t.CDS.Start, t.CDS.End)
	}

	exons := s.appendSpliced(nil, sequence, t, 1, splicedLength(t))
	if len(exons) < splicedLength(t) {
		return to
	}

	var record []byte
	next := 0
	for _, indel := range t.Indels {
		record = append(record, exons[next:indel.Start-1]...)
		record = append(record, bytes.Repeat([]byte("N"), indel.Inserted)...)
		next = indel.Start - 1 + indel.Deleted
	}
	record = append(record, exons[next:]...)

	return append(to, record[t.InRecord(t.CDS.Start)-1:t.InRecord(t.CDS.End)]...)
}

// appendSegment appends the bases of a segment. Past the end of the sequence, it continues at the origin.
func (s *splicer) appendSegment(to []byte, sequence *Sequence, segment gff.Segment) []byte {
	before := len(to)
	start := sequence.position(int(segment.Start))

	for rest := min(segment.Len(), sequence.Length); rest > 0 && s.err == nil; start = 1 {
		n := min(rest, sequence.Length-start+1)
		to, s.err = s.dna.AppendBases(to, sequence.ID, start, start+n-1)
		rest -= n
	}
	if s.err != nil {
		return nil
	}

	if segment.Strand < 0 {
		copy(to[before:], bio.ReverseComplement(to[before:]))
	}
	return to
}

// protein is a translation as the API serves it without edits. A partial first codon is padded with N, a start codon
// is read as M, and a final stop is dropped.
type protein struct {
	residues []byte
	bases    []byte // the padded coding sequence; valid until the next translation
	hasStart bool
	hasStop  bool

	otherStart bool // elsewhere, the start codon is not a methionine
}

func (s *splicer) translate(sequence *Sequence, t *gff.Transcript, code *bio.CodonTable) protein {
	s.bases = append(s.bases[:0], "NN"[:MissingBases(t.CDS)]...)
	s.bases = s.appendCoding(s.bases, sequence, t)

	p := protein{bases: s.bases}
	p.residues = code.Translate(p.bases[:len(p.bases)/3*3])

	last := len(p.residues) - 1
	p.hasStop = last >= 0 && code.Stop(p.codon(last))
	if p.hasStop {
		p.residues = p.residues[:last]
	}

	p.hasStart = len(p.residues) > 0 && code.Start(p.codon(0))
	if p.hasStart {
		p.otherStart = p.residues[0] != 'M'
		p.residues[0] = 'M'
	}
	return p
}

func (p protein) codon(i int) string { return string(p.bases[3*i : 3*i+3]) }

func (p protein) whole() bool { return p.hasStart && p.hasStop && countStops(p.residues) == 0 }

func countStops(residues []byte) int { return bytes.Count(residues, []byte("*")) }

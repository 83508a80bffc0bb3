package feature

import (
	"bytes"
	"context"
	"slices"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/assembly"
)

// Sequences reads the sequences of features within one slice, which it projects only once.
type Sequences struct {
	assembly *assembly.Assembly
	source   baseReader
}

// baseReader returns the bases of slices.
type baseReader interface {
	Bases(context.Context, assembly.Slice) ([]byte, error)
}

// baseReaderFunc adapts a function to baseReader.
type baseReaderFunc struct {
	bases func(context.Context, assembly.Slice) ([]byte, error)
}

func (f *baseReaderFunc) Bases(ctx context.Context, at assembly.Slice) ([]byte, error) {
	return f.bases(ctx, at)
}

// Sequences returns a reader optimized for features inside within. Other features need one projection each.
func (r *Reader) Sequences(ctx context.Context, within assembly.Slice) (*Sequences, error) {
	layout, err := r.Assembly.Layout(ctx, within)
	if err != nil {
		return nil, err
	}
	return r.SequencesOf(func(ctx context.Context, at assembly.Slice) ([]byte, error) {
		inside := at.On.ID == within.On.ID && at.Start >= within.Start && at.End <= within.End
		if !inside || at.Wraps() {
			return r.Assembly.Bases(ctx, at)
		}
		return layout.Bases(ctx, at)
	}), nil
}

// SequencesOf returns a reader that gets bases from a function, such as a cache lookup. The reader modifies the
// returned bytes.
func (r *Reader) SequencesOf(bases func(context.Context, assembly.Slice) ([]byte, error)) *Sequences {
	return &Sequences{r.Assembly, &baseReaderFunc{bases}}
}

// Spliced returns the transcript's spliced sequence with its edits applied. If softMask is true, untranslated bases are
// in lower case.
func (s *Sequences) Spliced(ctx context.Context, t *Transcript, softMask bool) ([]byte, error) {
	exons := make([][]byte, len(t.Exons))
	for i, x := range t.Exons {
		var err error
		if exons[i], err = s.source.Bases(ctx, x.At); err != nil {
			return nil, err
		}
	}

	out := slices.Concat(exons...)
	if softMask {
		maskUTR(t, out)
	}
	return apply(out, t.rnaEdits()), nil
}

// maskUTR converts the non-coding bases of the unedited cDNA to lower case.
func maskUTR(t *Transcript, seq []byte) {
	if t.Predicted {
		return
	}
	if t.Translation == nil {
		copy(seq, bytes.ToLower(seq))
		return
	}

	cds := t.locate(t.Translation)
	for i := range seq {
		at := int64(i + 1)
		if at < cds.Start || at > cds.End {
			seq[i] = lower(seq[i])
		}
	}
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}

// Coding returns the sequence from start codon to stop codon, or nil. A partial first codon is padded with N.
func (s *Sequences) Coding(ctx context.Context, t *Transcript, tl *Translation) ([]byte, error) {
	start, end, ok := t.coding(tl)
	if !ok {
		return nil, nil
	}
	mrna, err := s.Spliced(ctx, t, false)
	if err != nil {
		return nil, err
	}
	start, end = min(start, int64(len(mrna))+1), min(end, int64(len(mrna)))
	return append(bytes.Repeat([]byte{'N'}, t.missingStartBases(tl)), mrna[start-1:end]...), nil
}

// missingStartBases returns the number of bases missing from the first codon.
func (t *Transcript) missingStartBases(tl *Translation) int {
	first := 0
	switch {
	case t.Predicted && len(t.Exons) > 0:
		first = t.Exons[0].Phase
	case tl != nil:
		first = tl.First.Phase
	}
	return min(max(first, 0), 2)
}

// Protein returns the translation's sequence, or nil.
func (s *Sequences) Protein(ctx context.Context, t *Transcript, tl *Translation) ([]byte, error) {
	residues, _, err := s.protein(ctx, t, tl)
	return residues, err
}

// ProteinWithStop is like Protein, but a final stop codon becomes *.
func (s *Sequences) ProteinWithStop(ctx context.Context, t *Transcript, tl *Translation) ([]byte, error) {
	residues, stops, err := s.protein(ctx, t, tl)
	if stops {
		residues = append(residues, '*')
	}
	return residues, err
}

func (s *Sequences) protein(ctx context.Context, t *Transcript, tl *Translation) (out []byte, stops bool, err error) {
	mrna, err := s.Coding(ctx, t, tl)
	if err != nil || len(mrna) < 3 {
		return nil, false, err
	}

	out = translate(s.codons(t), mrna)
	stops = len(out) < len(mrna)/3

	if tl != nil {
		out = apply(out, edits(tl.Attributes, "initial_met", "_selenocysteine", "amino_acid_sub", "_stop_codon_rt"))
	}
	return out, stops, nil
}

// translate translates complete codons. It drops a final stop and translates an initial start codon as M.
func translate(table *bio.CodonTable, mrna []byte) []byte {
	mrna = mrna[:len(mrna)/3*3]
	out := table.Translate(mrna)
	if len(out) == 0 {
		return nil
	}
	if table.Stop(string(mrna[len(mrna)-3:])) {
		out = out[:len(out)-1]
	}
	if len(out) > 0 && out[0] != 'M' && table.Start(string(mrna[:3])) {
		out[0] = 'M'
	}
	return out
}

// codons returns the transcript's genetic code. If the database names an unknown code, it returns the standard code.
func (s *Sequences) codons(t *Transcript) *bio.CodonTable {
	table, ok := bio.Codons(s.assembly.CodonTable(t.At.On))
	if !ok {
		table, _ = bio.Codons(1)
	}
	return table
}

// ProteinLength returns the length of Protein's result, usually without reading the sequence. If there is no protein,
// ok is false.
func (s *Sequences) ProteinLength(ctx context.Context, t *Transcript, tl *Translation) (n int64, ok bool, err error) {
	grown := int64(0)
	for _, e := range edits(tl.Attributes, "initial_met", "_selenocysteine", "amino_acid_sub", "_stop_codon_rt") {
		grown += e.growth()
	}

	start, end, has := t.coding(tl)
	if !has {
		return 0, false, nil
	}
	if grown != 0 || len(t.rnaEdits()) > 0 || t.Predicted {
		seq, err := s.Protein(ctx, t, tl)
		return int64(len(seq)), seq != nil, err
	}

	lead := int64(t.missingStartBases(tl))
	n = (end - start + 1 + lead) / 3
	if n == 0 {
		return 0, false, nil
	}

	// The start of the last complete codon on the spliced transcript.
	last := start - lead + 3*(n-1)
	if last < start {
		return n, true, nil // a codon padded with N is not a stop
	}

	var codon []byte
	for _, at := range t.genomic(last, last+2) {
		seq, err := s.source.Bases(ctx, at)
		if err != nil {
			return 0, false, err
		}
		codon = append(codon, seq...)
	}

	if s.codons(t).Stop(string(codon)) {
		n--
	}
	return n, true, nil
}

// Translates reports whether a translation has at least one complete codon.
func (t *Transcript) Translates(tl *Translation) bool {
	start, end, ok := t.coding(tl)
	return ok && end-start+1+int64(t.missingStartBases(tl)) >= 3
}

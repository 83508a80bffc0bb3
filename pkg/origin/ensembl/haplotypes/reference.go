package haplotypes

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
)

// reference is a transcript with its sequences in the reference genome.
type reference struct {
	*feature.Transcript
	cds     string
	protein string // with * for the stop codon
	literal string // the plain translation of cds; it lacks edits such as selenocysteine
	codons  *bio.CodonTable
	parts   []codingPart
}

// codingPart is the coding interval of an exon.
type codingPart struct {
	assembly.Slice
	offset int // of its first base in the coding sequence
}

// edit is an alternative allele. It replaces cds[from:to] with bases.
type edit struct {
	variant  *variation.Variant
	from, to int
	bases    string
}

func (e *edit) growth() int { return len(e.bases) - (e.to - e.from) }

func readReference(ctx context.Context, core *feature.Reader, id string) (*reference, error) {
	found, err := core.TranscriptsByID(ctx, []string{id})
	t := found[id]
	switch {
	case err != nil:
		return nil, err
	case t == nil:
		return nil, ensembl.BadRequest("Unable to fetch transcript with ID %s", id)
	case t.Translation == nil:
		return nil, ensembl.BadRequest("Unable to get haplotypes for a non-coding transcript")
	}

	sequences, err := core.Sequences(ctx, t.At)
	if err != nil {
		return nil, err
	}
	cds, err := sequences.Coding(ctx, t, t.Translation)
	if err != nil {
		return nil, err
	}
	protein, err := sequences.Protein(ctx, t, t.Translation)
	if err != nil {
		return nil, err
	}

	r := &reference{Transcript: t, cds: string(cds), protein: string(protein), parts: codingParts(t)}
	var known bool
	r.codons, known = bio.Codons(core.Assembly.CodonTable(t.At.On))
	if !known {
		r.codons, _ = bio.Codons(1)
	}

	r.literal = string(r.translate(r.cds))
	// The Perl server also counts a final stop codon that is out of frame.
	if string(r.translate(r.cds[max(len(cds)-3, 0):])) == "*" {
		r.protein += "*"
	}
	return r, nil
}

func codingParts(t *feature.Transcript) (parts []codingPart) {
	p := t.Translation
	offset := max(p.First.Phase, 0) // an incomplete first codon is padded with N
	for _, e := range t.Exons {
		s := e.At
		s.Start, s.End = max(s.Start, p.GenomicStart()), min(s.End, p.GenomicEnd())
		if s.Start <= s.End {
			parts, offset = append(parts, codingPart{s, offset}), offset+int(s.Length())
		}
	}
	return parts
}

// isCrossedBy reports whether an allele replaces bases both inside and outside the part. The bases that it shares with
// REF at either end do not count.
func (p codingPart) isCrossedBy(rec *vcf.Record, allele string) bool {
	ref, alt := strings.ToUpper(rec.Ref), strings.ToUpper(allele)
	if strings.Trim(alt, "ACGTN") != "" {
		return false
	}

	start := int64(rec.Position)
	for ref != "" && alt != "" && ref[len(ref)-1] == alt[len(alt)-1] {
		ref, alt = ref[:len(ref)-1], alt[:len(alt)-1]
	}
	for ref != "" && alt != "" && ref[0] == alt[0] {
		ref, alt = ref[1:], alt[1:]
		start++
	}
	end := start + int64(len(ref)) - 1

	crossesStart := start < p.Start && end >= p.Start
	crossesEnd := start <= p.End && end > p.End
	return crossesStart || crossesEnd
}

// newEdit maps a forward-strand allele of v to the coding sequence. It returns nil if the allele is not plain DNA or if
// v is not entirely within the part.
func (r *reference) newEdit(p codingPart, v *variation.Variant, allele string) *edit {
	e := &edit{variant: v, from: p.offset + int(v.Start-p.Start), bases: strings.Trim(allele, "-")}
	inPart := min(v.Start, v.End) >= p.Start && max(v.Start, v.End) <= p.End
	isBases := allele != "" && strings.Trim(e.bases, "ACGT") == ""
	if !inPart || !isBases {
		return nil
	}
	if !p.Forward() {
		e.from, e.bases = p.offset+int(p.End-v.End), string(bio.ReverseComplement([]byte(e.bases)))
	}
	e.to = e.from + int(v.End-v.Start+1)
	if e.to < e.from || e.to > len(r.cds) || r.cds[e.from:e.to] == e.bases {
		return nil
	}
	return e
}

func (r *reference) translate(cds string) []byte {
	return r.codons.Translate([]byte(cds[:len(cds)/3*3]))
}

// apply returns the coding sequence with edits. If edits overlap, only the first is applied.
func (r *reference) apply(edits []*edit) (cds string, applied []*edit) {
	var b strings.Builder
	b.Grow(len(r.cds))
	at := 0
	for _, e := range slices.SortedStableFunc(slices.Values(edits), byPosition) {
		if e.from >= at {
			b.WriteString(r.cds[at:e.from])
			b.WriteString(e.bases)
			at, applied = e.to, append(applied, e)
		}
	}
	b.WriteString(r.cds[at:])
	return b.String(), applied
}

func byPosition(a, b *edit) int { return cmp.Or(a.from-b.from, a.to-b.to) }

// proteinOf translates the result of apply up to its first stop codon. An unchanged codon keeps its residue in the
// reference protein, so a selenocysteine does not end the protein.
func (r *reference) proteinOf(cds string, applied []*edit) string {
	protein, shift := r.translate(cds), 0
	if string(protein) == r.literal {
		return r.protein
	}
	for i := range min(len(r.literal), len(r.protein)) {
		if r.literal[i] == r.protein[i] {
			continue
		}
		for ; len(applied) > 0 && applied[0].to <= 3*i; applied = applied[1:] {
			shift += applied[0].growth()
		}
		if at := 3*i + shift; at%3 == 0 && at+3 <= len(cds) && cds[at:at+3] == r.cds[3*i:3*i+3] {
			protein[at/3] = r.protein[i]
		}
	}
	if stop := bytes.IndexByte(protein, '*'); stop >= 0 {
		protein = protein[:stop+1]
	}
	return string(protein)
}

// affectsProtein reports whether e alone changes the protein or its stop codon.
func (r *reference) affectsProtein(e *edit) bool {
	from, to := e.from/3*3, min((e.to+2)/3*3, len(r.cds))
	after := string(r.translate(r.cds[from:e.from] + e.bases + r.cds[e.to:to]))
	return e.growth() != 0 || after != r.literal[from/3:to/3] || strings.Contains(after, "*")
}

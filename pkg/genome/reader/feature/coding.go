package feature

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/cdna"
	"mirrornet/pkg/genome/reader/assembly"
)

// edit replaces the bases or residues from start to end with text. For an insertion, end is start-1.
type edit struct {
	start, end int64
	text       string
}

func (e edit) growth() int64 { return int64(len(e.text)) - (e.end - e.start + 1) }

// edits parses the attributes with the given codes as edits, sorted by start.
func edits(all []Attribute, codes ...string) (out []edit) {
	for _, a := range all {
		if !slices.Contains(codes, a.Code) {
			continue
		}
		if start, end, text, ok := cdna.ParseEdit(a.Value); ok {
			out = append(out, edit{start, end, text})
		}
	}
	slices.SortStableFunc(out, func(a, b edit) int { return cmp.Compare(a.start, b.start) })
	return out
}

// apply applies the edits from last to first, so that their positions stay valid.
func apply(seq []byte, all []edit) []byte {
	for _, e := range slices.Backward(all) {
		if e.end <= int64(len(seq)) {
			seq = slices.Replace(seq, int(e.start-1), int(e.end), []byte(e.text)...)
		}
	}
	return seq
}

func (t *Transcript) rnaEdits() []edit { return edits(t.Attributes, "_rna_edit") }

// Length returns the length of the spliced transcript.
func (t *Transcript) Length() (n int64) {
	for _, e := range t.Exons {
		n += e.At.Length()
	}
	for _, e := range t.rnaEdits() {
		n += e.growth()
	}
	return n
}

// attribute returns the numeric value of the first attribute with a code.
func (t *Transcript) attribute(code string) (int64, bool) {
	for _, a := range t.Attributes {
		if a.Code == code {
			n, err := strconv.ParseInt(strings.TrimSpace(a.Value), 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}

// coding returns a translation's interval on the spliced transcript, and whether it has one.
func (t *Transcript) coding(tl *Translation) (start, end int64, ok bool) {
	if t.Predicted {
		n := t.Length()
		return 1, n, n > 0
	}
	if tl == nil {
		return 0, 0, false
	}

	all := t.rnaEdits()
	cds := t.locate(tl)
	start, end = cds.Start, cds.End
	if len(all) > 0 {
		if n, ok := t.attribute("_transl_start"); ok {
			start = n
		} else {
			for _, e := range slices.Backward(all) {
				if e.start < start {
					start += e.growth()
				}
			}
		}

		if n, ok := t.attribute("_transl_end"); ok {
			end = n
		} else {
			for _, e := range slices.Backward(all) {
				if e.start <= end+1 {
					end += e.growth()
				}
			}
		}
	}

	return start, end, start >= 1 && end >= start
}

// Coding returns the canonical translation's interval on the spliced transcript, and whether it has one.
func (t *Transcript) Coding() (start, end int64, ok bool) { return t.coding(t.Translation) }

// locate places a translation on the exons, without RNA edits.
func (t *Transcript) locate(tl *Translation) cdna.CDS {
	return cdna.Locate(cdna.Translation[*Exon]{First: tl.First, Last: tl.Last, Start: tl.Start, End: tl.End}, t.Exons,
		func(e **Exon) (*Exon, int64) { return *e, (*e).At.Length() })
}

// genomic maps an interval of the spliced transcript onto the genome, in
// reading direction.
func (t *Transcript) genomic(start, end int64) (out []assembly.Slice) {
	for _, b := range t.merged() {
		from, to := max(start, b.start), min(end, b.end)
		if from > to {
			continue
		}
		at, _ := b.at.Sub(from-b.start+1, to-b.start+1)
		out = append(out, at)
	}
	return out
}

// CodingParts returns the translated intervals of the canonical translation, in reading direction.
func (t *Transcript) CodingParts() []assembly.Slice {
	start, end, ok := t.Coding()
	if !ok {
		return nil
	}
	return t.genomic(start, end)
}

// UTR5 and UTR3 return the untranslated intervals before and after the canonical translation.
func (t *Transcript) UTR5() []assembly.Slice {
	if start, _, ok := t.coding(t.Translation); ok && start > 1 {
		return t.genomic(1, start-1)
	}
	return nil
}

func (t *Transcript) UTR3() []assembly.Slice {
	if _, end, ok := t.coding(t.Translation); ok && end < t.Length() {
		return t.genomic(end+1, t.Length())
	}
	return nil
}

// Residues returns the first and last residue of the canonical translation that a genomic interval encodes. If the
// interval is non-coding, ok is false.
func (t *Transcript) Residues(start, end int64) (first, last int64, ok bool) {
	list := t.residues(t.Translation, start, end)
	if len(list) == 0 {
		return 0, 0, false
	}
	return list[0].Start, list[len(list)-1].End, true
}

// residues returns the first and last residue that a genomic interval encodes, for each block that has any.
func (t *Transcript) residues(tl *Translation, start, end int64) (list []assembly.Span) {
	codingStart, codingEnd, ok := t.coding(tl)
	if !ok || len(t.Exons) == 0 {
		return nil
	}

	shift := max(int64(t.Exons[0].Phase), 0)
	residue := func(base int64) int64 { return (base - codingStart + 1 + shift + 2) / 3 }
	for _, b := range t.blocks() {
		from, to := max(start, b.at.Start), min(end, b.at.End)
		if from > to {
			continue
		}

		w := b.at.Within(from, to)
		s, e := max(b.start+w.Start-1, codingStart), min(b.start+w.End-1, codingEnd)
		if s <= e {
			list = append(list, assembly.Span{Start: residue(s), End: residue(e)})
		}
	}
	return list
}

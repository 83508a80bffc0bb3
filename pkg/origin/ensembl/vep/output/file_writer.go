package output

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// AppendLine appends the records or rows for the variants of a line.
func (w *Writer) AppendLine(ctx context.Context, dst []byte, f *File, line *Line, variants []*variant.Variant) (
	_ []byte, err error) {
	w.row.file = f
	if f.table != nil {
		return w.appendTableRows(ctx, dst, f.table, variants)
	}
	if line.IsVCF && !f.TSV {
		return w.appendRecord(ctx, dst, line.Record, variants)
	}

	for i, v := range variants {
		record := line.Record
		if !line.IsVCF || w.Data.Lift != nil { // a table has the sites of one assembly
			if err := w.Size.Add(v, len(line.Text)); err != nil {
				return nil, err
			}

			w.Genome.Reset(ctx, w.Data.Source, v.On.Name)
			record = f.Generate(SiteOf(v, w.Genome), line.Text)
			if w.Genome.Err != nil {
				return nil, w.Genome.Err
			}
		}

		if f.TSV {
			dst, err = w.appendRows(ctx, dst, line, record, v)
		} else {
			dst, err = w.appendRecord(ctx, dst, record, variants[i:i+1])
		}
		if err != nil {
			return nil, err
		}
	}
	return dst, nil
}

// FirstTerms returns those of the first consequence of the variant that was written last. It may have none.
func (w *Writer) FirstTerms() effect.Terms {
	if len(w.row.chosen) == 0 {
		return 0
	}
	return w.row.chosen[0].Terms
}

// appendRecord appends a line of VCF with the consequences of some variants.
func (w *Writer) appendRecord(ctx context.Context, b []byte, r varfile.Record, of []*variant.Variant) ([]byte, error) {
	b = r.AppendStart(b)
	withoutCSQ := len(b)
	b = varfile.AppendKey(b, w.row.file.Key())
	entries := len(b)

	var all variant.Warnings
	for _, v := range of {
		var list variant.Warnings
		var err error
		if b, list, err = w.appendConsequences(ctx, b, v, ','); err != nil {
			return nil, err
		}
		for _, one := range list {
			all = all.With(one)
		}
	}

	if len(b) == entries {
		b = b[:withoutCSQ]
	} else {
		b = b[:len(b)-1] // the last comma
	}
	return r.AppendEnd(b, remarksOf(all)), nil
}

// appendRows appends a row of TSV for each consequence of a variant, or one row if it has none. See
// Options.Filtered for the exception.
func (w *Writer) appendRows(ctx context.Context, b []byte, line *Line, r varfile.Record, v *variant.Variant) ([]byte,
	error) {
	cells, list, err := w.appendConsequences(ctx, w.row.cells[:0], v, '\n')
	if err != nil {
		return nil, err
	}

	remarks := remarksOf(list)
	if len(cells) == 0 && w.Options.Filtered && len(remarks.Warnings) == 0 {
		return b, nil
	}
	if len(cells) == 0 {
		cells = append(append(cells, w.row.file.emptyCells()...), '\n')
	}
	w.row.cells = cells

	chosen := w.row.chosen
	start, end := w.row.file.appendRowStart(nil, line, r), w.row.file.Own.AppendRowEnd(nil, line.Record, remarks)
	startOf := func(int) []byte { return start }
	repeated := len(start)

	if result.MustShortenAlleles(v, len(chosen), len(start)) {
		starts, err := w.ownRowStarts(ctx, line, r, v)
		if err != nil {
			return nil, err
		}
		startOf = func(i int) []byte { return starts[chosen[i].Allele] }
		repeated = len(startOf(0))
	}

	// The estimate of a consequence includes a usual start and end.
	if err := w.Size.Add(v, len(chosen)*max(repeated+len(end)-result.ConsequenceSize, 0)); err != nil {
		return nil, err
	}

	b = slices.Grow(b, len(cells)+len(chosen)*(repeated+len(end)))

	i := 0
	for row := range bytes.Lines(cells) {
		b = append(append(append(b, startOf(i)...), row[:len(row)-1]...), end...)
		i++
	}
	return b, nil
}

// ownRowStarts returns the start of each allele's rows. It has only that allele as ALT, and an abridged INPUT and ID.
func (w *Writer) ownRowStarts(ctx context.Context, line *Line, r varfile.Record, v *variant.Variant) (
	map[*variant.Allele][]byte, error) {
	site := r.Site()
	input, alts := variant.Abridged(line.Shown()), variant.SplitAlleles(site[4])
	if v.Structural { // a symbol may have a slash
		alts = strings.Split(site[4], ",")
	}
	site[2] = variant.Abridged(site[2])

	starts := make(map[*variant.Allele][]byte, len(v.Each))
	for i, index := range v.AltIndexes() {
		if err := result.Interrupted(ctx, i); err != nil {
			return nil, err
		}
		site[4] = ""
		if index < len(alts) {
			site[4] = alts[index]
		}
		starts[v.Each[i]] = w.row.file.Own.AppendRowStart(nil, line.Number, input, site)
	}
	return starts, nil
}

func remarksOf(list variant.Warnings) (r varfile.Remarks) {
	r.Warnings, r.Codes = list.Columns()
	return r
}

// SiteOf returns a variant's position and alleles for a generated record.
func SiteOf(v *variant.Variant, genome *source.Window) varfile.Site {
	s := varfile.Site{Sequence: v.On.Name}
	if !strings.ContainsAny(v.Name, ", \t") { // a row of a table is named after itself
		s.ID = v.Name
	}
	s.Position, s.Ref, s.Alts = v.InVCF(genome)

	switch {
	case v.Structural:
		s.End = v.End
	case len(s.Alts) == 0 || !spelling.IsBases(s.Ref): // the alleles are not public, as COSMIC's
		s.Position = v.Start
		s.Ref = string(genome.Base(v.Start))
		s.Alts = nil
	case s.Position == 0: // at the start of a sequence, the anchor base follows
		anchor := string(genome.Base(len(s.Ref)))
		s.Position, s.Ref = 1, s.Ref[1:]+anchor
		for i, alt := range s.Alts {
			if !strings.Contains(alt, "*") {
				s.Alts[i] = alt[1:] + anchor
			}
		}
	}
	return s
}

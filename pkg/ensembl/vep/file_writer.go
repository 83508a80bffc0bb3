package vep

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/ensembl/vep/internal/varfile"
)

// fileWriter encodes the results of an annotator as VCF or TSV.
type fileWriter struct {
	*request
	annotator *annotator
	row       row
}

// appendLine appends the records or rows for the variants of a line.
func (w *fileWriter) appendLine(ctx context.Context, dst []byte, f *file, in *inputLine, variants []*variant) (
	_ []byte, err error) {
	w.row.file = f
	if f.table != nil {
		return w.appendTableRows(ctx, dst, f.table, variants)
	}
	if in.isVCF && !f.tsv {
		return w.appendRecord(ctx, dst, in.record, variants)
	}

	for i, v := range variants {
		record := in.record
		if !in.isVCF {
			if err := w.annotator.size.add(ctx, v, len(in.text)); err != nil {
				return nil, err
			}

			w.annotator.genome.reset(ctx, w.source, v.on.Name)
			record = f.Generate(v.site(w.annotator.genome), in.text)
			if w.annotator.genome.err != nil {
				return nil, w.annotator.genome.err
			}
		}

		if f.tsv {
			dst, err = w.appendRows(ctx, dst, in, record, v)
		} else {
			dst, err = w.appendRecord(ctx, dst, record, variants[i:i+1])
		}
		if err != nil {
			return nil, err
		}
	}
	return dst, nil
}

// appendRecord appends a line of VCF with the consequences of some variants.
func (w *fileWriter) appendRecord(ctx context.Context, b []byte, r varfile.Record, of []*variant) ([]byte, error) {
	b = r.AppendStart(b)
	withoutCSQ := len(b)
	b = varfile.AppendKey(b, w.row.file.Key())
	entries := len(b)

	var all warnings
	for _, v := range of {
		var list warnings
		var err error
		if b, list, err = w.appendConsequences(ctx, b, v, ','); err != nil {
			return nil, err
		}
		for _, one := range list {
			all = all.with(one)
		}
	}

	if len(b) == entries {
		b = b[:withoutCSQ]
	} else {
		b = b[:len(b)-1] // the last comma
	}
	return r.AppendEnd(b, all.remarks()), nil
}

// appendRows appends a row of TSV for each consequence of a variant, or one row if it has none.
func (w *fileWriter) appendRows(ctx context.Context, b []byte, in *inputLine, r varfile.Record, v *variant) ([]byte,
	error) {
	cells, list, err := w.appendConsequences(ctx, w.row.cells[:0], v, '\n')
	if err != nil {
		return nil, err
	}
	if len(cells) == 0 {
		cells = append(append(cells, w.row.file.emptyCells()...), '\n')
	}
	w.row.cells = cells

	chosen := w.annotator.chosen
	start, end := in.appendRowStart(nil, r), varfile.AppendRowEnd(nil, list.remarks())
	startOf := func(int) []byte { return start }
	repeated := len(start)

	if v.mustShortenAlleles(len(chosen), len(start)) {
		starts, err := w.ownRowStarts(ctx, in, r, v)
		if err != nil {
			return nil, err
		}
		startOf = func(i int) []byte { return starts[chosen[i].allele] }
		repeated = len(startOf(0))
	}

	// The estimate of a consequence includes a usual start and end.
	if err := w.annotator.size.add(ctx, v, len(chosen)*max(repeated+len(end)-consequenceSize, 0)); err != nil {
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
func (w *fileWriter) ownRowStarts(ctx context.Context, in *inputLine, r varfile.Record, v *variant) (
	map[*allele][]byte, error) {
	site := r.Site()
	input, alts := abridged(in.shown(r)), splitAlleles(site[4])
	if v.structural { // a symbol may have a slash
		alts = strings.Split(site[4], ",")
	}
	site[2] = abridged(site[2])

	starts := make(map[*allele][]byte, len(v.each))
	for i, index := range v.altIndexes() {
		if err := interrupted(ctx, i); err != nil {
			return nil, err
		}
		site[4] = at(alts, index)
		starts[v.each[i]] = varfile.AppendRowStart(nil, in.number, input, site)
	}
	return starts, nil
}

func (list warnings) remarks() (r varfile.Remarks) {
	r.Warnings, r.Codes = list.columns()
	return r
}

// site returns a variant's position and alleles for a generated record.
func (v *variant) site(genome *window) varfile.Site {
	s := varfile.Site{Sequence: v.on.Name}
	if !strings.ContainsAny(v.name, ", \t") { // a row of a table is named after itself
		s.ID = v.name
	}
	s.Position, s.Ref, s.Alts = v.inVCF(genome)

	switch {
	case v.structural:
		s.End = v.End
	case len(s.Alts) == 0 || !spelling.IsBases(s.Ref): // the alleles are not public, as COSMIC's
		s.Position, s.Ref, s.Alts = v.Start, string(genome.Base(v.Start)), nil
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

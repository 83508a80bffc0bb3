package scores

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
)

// sampledRows limits the rows of a [Sample], because each may cost a read of the genome.
const sampledRows = 64

// Sample is what a file of a source says about its assembly.
type Sample struct {
	File   string // without its folder
	Header []string
	// Claim is a sentence if the file names another assembly than its settings do.
	Claim string
	// Rows come from all parts of the file, because two assemblies agree at the start of chromosome 1.
	Rows []SampledRow
}

// SampledRow holds the alleles of a row, in upper case.
type SampledRow struct {
	Sequence string // as the genome names it
	Start    int
	Ref, Alt string // Alt is "" if the table has no such column

	EitherOrder bool // Alt may be the genome's allele
}

// Samples returns a sample of each file that can give values to the variants of a genome.
func (s *Source) Samples(ctx context.Context, genome Genome) (samples []Sample, _ error) {
	for _, t := range s.tables {
		shared, err := t.sharedSequences(ctx, genome)
		if err != nil {
			return nil, err
		}
		if len(shared) == 0 && s.match != byName {
			continue
		}

		rows, err := t.sampleRows(ctx, shared)
		if err != nil {
			return nil, err
		}

		sample := Sample{File: filepath.Base(t.name), Header: t.header, Rows: rows}
		if s.namesOtherAssembly(t) {
			sample.Claim = "Its header or its name says " + t.detected + ", but its settings say " + s.Assembly
		}
		samples = append(samples, sample)
	}
	return samples, nil
}

// sampleRows returns rows that state the bases of their reference allele.
func (t *table) sampleRows(ctx context.Context, shared []spelling) (rows []SampledRow, _ error) {
	if t.cells["ref"].at == 0 || t.File == nil {
		return nil, nil
	}

	// On one strand or the other, a pair such as A/G fits every base of any assembly.
	if t.order == unordered {
		return nil, nil
	}

	var stored []string
	for _, on := range shared {
		stored = append(stored, on.stored)
	}
	lines, err := t.Spread(ctx, stored, sampledRows)

	for _, line := range lines {
		r := t.row(line)
		on := shared[slices.Index(stored, at(r.cells, t.Columns().Sequence))]
		alleles := func(setting string) string { return strings.ToUpper(at(r.cells, t.cells[setting].at)) }

		alts := strings.Join(t.splitAlts(alleles("alt")), ",")
		row := SampledRow{on.name, r.number(t.Columns().Start), alleles("ref"), alts, t.order != refFirst}
		if t.Columns().FromZero {
			row.Start++
		}
		if row.Ref != "" && strings.Trim(row.Ref, "ACGT") == "" && row.Start > 0 {
			rows = append(rows, row)
		}
	}

	// The rows for the three changes of one base are one piece of evidence.
	return slices.CompactFunc(rows, func(a, b SampledRow) bool {
		return a.Sequence == b.Sequence && a.Start == b.Start
	}), err
}

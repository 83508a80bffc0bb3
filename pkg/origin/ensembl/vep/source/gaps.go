package source

// This file tells for which sequences the source lacks known variants or their frequencies.

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcffreq"
)

// KnownState tells what it means if a variant matches none of the source's known variants.
type KnownState uint8

const (
	KnownComplete   KnownState = iota // it is novel
	KnownBySequence                   // it is novel, unless the source's VCF files leave out its chromosome
	KnownLacking                      // nothing, because Ensembl has known variants that the source lacks
	KnownOmitted                      // nothing, because the request wants no known variants
)

// LacksKnown reports whether a variant on a sequence may be known although it matches nothing.
func (d *Data) LacksKnown(ctx context.Context, on *assembly.Sequence) (bool, error) {
	if d.Known != KnownBySequence {
		return d.Known == KnownLacking, nil
	}
	if lacks, isSettled := d.Recent.lacksKnown.Load(on.ID); isSettled {
		return lacks.(bool), nil
	}

	lacks, err := d.isLeftOut(ctx, on)
	if err != nil {
		return false, err
	}
	d.Recent.lacksKnown.Store(on.ID, lacks)
	return lacks, nil
}

// isLeftOut reports whether a sequence is a chromosome on which no VCF file has a record.
func (d *Data) isLeftOut(ctx context.Context, on *assembly.Sequence) (bool, error) {
	isEmpty, err := d.isInNoFile(ctx, on)
	if !isEmpty || err != nil {
		return false, err
	}

	// Old dumps have no karyotype. They keep their patches and haplotypes among the chromosomes.
	if assembly.IsMitochondrion(on.Name) || (on.System.Name == "chromosome" && d.Assembly.Reference(on)) {
		return true, nil
	}

	// No file has variants on every scaffold, so no load could end a scaffold's null.
	return d.Assembly.Karyotype(ctx, on)
}

// isInNoFile reports whether the known variants come from VCF files, and none of those has a record on a sequence.
func (d *Data) isInNoFile(ctx context.Context, on *assembly.Sequence) (bool, error) {
	databases, isDatabases := d.Source.(*database.Source)
	if !isDatabases {
		return false, nil
	}
	return databases.FilesOmit(ctx, on)
}

// LeftOut returns the IDs of the sequences for which [Data.LacksKnown] has found that the VCF files leave them out.
func (d *Data) LeftOut() (ids []int64) {
	for id, lacks := range d.Recent.lacksKnown.Range {
		if lacks.(bool) {
			ids = append(ids, id.(int64))
		}
	}
	return ids
}

// HasFrequencies reports whether a sample of a sequence's known variants has a frequency that can make an allele
// common. The sample has some variants of each part of the sequence, because projects leave out whole arms.
func (d *Data) HasFrequencies(ctx context.Context, on *assembly.Sequence) (bool, error) {
	isEmpty, err := d.isInNoFile(ctx, on)
	if isEmpty || err != nil {
		return false, err
	}

	const parts = 16
	length := int(on.Length)
	partLength := length/parts + 1

	for start := 1; start <= length; start += partLength {
		found, err := d.beginsWithFrequencies(ctx, on.Name, start, min(start+partLength-1, length))
		if found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// beginsWithFrequencies searches the first known variants of an interval. Its steps grow, because dbSNP has a variant
// every few bases, and a panel of genes has none for megabases.
func (d *Data) beginsWithFrequencies(ctx context.Context, sequence string, start, end int) (bool, error) {
	const sampledVariants = 256
	const firstStep, longestStep = 1 << 10, 1 << 17

	seen := 0
	for step := firstStep; start <= end && seen < sampledVariants; step = min(2*step, longestStep) {
		known, err := d.Source.Known(ctx, sequence, start, min(start+step-1, end))
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(known, hasGlobalFrequency) {
			return true, nil
		}

		seen += len(known)
		start += step
	}
	return false, nil
}

// hasGlobalFrequency reports whether k has one of the values that result.Colocated.GlobalFrequency reads.
func hasGlobalFrequency(k annotation.Known) bool {
	isGlobal := func(f annotation.Frequency) bool { return f.Population == "AF" || f.Population == vcffreq.Overall }
	return k.MinorAllele != "" || slices.ContainsFunc(k.Frequencies, isGlobal)
}

package database

// This file serves lists of the variants that /overlap shows: the short germline variants that Ensembl displays, or
// that passed the filters of their VCF file. The species must have known variants.

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// Displayed is like [Source.Known], but returns the variants that /overlap shows.
func (s *Source) Displayed(ctx context.Context, at assembly.Slice) (list []*annotation.Known, err error) {
	if vcfstore.Holds(s.known) {
		found, err := readTouching(ctx, s, &s.recent.fromVCF, at.On.Name, int(at.Start), int(at.End))
		return slices.DeleteFunc(found, func(k *annotation.Known) bool { return k.Failed }), err
	}

	found, err := s.knownVariants(ctx, at)
	for i := range found {
		if found[i].displayed && !found[i].Somatic {
			list = append(list, &found[i].Known)
		}
	}
	return list, err
}

// CountDisplayed counts the variants of [Source.Displayed] that lie wholly within an interval. That includes the
// insertions at its borders.
func (s *Source) CountDisplayed(ctx context.Context, at assembly.Slice) (count int, err error) {
	if vcfstore.Holds(s.known) {
		return vcfstore.Of(s.known, s.assembly).CountWithin(ctx, at.On, at.Start, at.End)
	}

	l, err := genomedb.Derived(ctx, s.known, readLookups)
	if err != nil {
		return 0, err
	}
	if l.store.Features != nil {
		return l.store.Features.CountDisplayed(ctx, at.On.ID, at.Start, at.End)
	}

	err = s.known.QueryRow(ctx, `SELECT COUNT(*) FROM {variation_feature} x WHERE x.seq_region_id = ?
		AND x.seq_region_start >= ? AND x.seq_region_start <= ? AND x.seq_region_end <= ?
		AND x.somatic = 0 AND x.display = 1`, at.On.ID, at.Start, at.End+1, at.End).Scan(&count)
	return count, err
}

// HasEvidence reports whether the known variants come with frequencies and with clinical significance. It judges a VCF
// file by its first records. A database states the significance with each variant that has one.
func (s *Source) HasEvidence(ctx context.Context) (frequencies, clinical bool, err error) {
	if vcfstore.Holds(s.known) {
		e, err := genomedb.Derived(ctx, s.known, s.readFileEvidence)
		return e.frequencies, e.clinical, err
	}

	l, err := genomedb.Derived(ctx, s.known, readLookups)
	if err != nil {
		return false, false, err
	}
	return len(l.populations) > 0, true, nil
}

// fileEvidence tells what VCF files state about their variants.
type fileEvidence struct{ frequencies, clinical bool }

func (s *shared) readFileEvidence(ctx context.Context, db *genomedb.Database) (e fileEvidence, err error) {
	e.frequencies = db.MetaFirst(vcffreq.CohortKey) != ""

	err = vcfstore.Of(db, s.assembly).Sample(ctx, 1, nil, func(v *vcfstore.Variant) {
		details := v.Details()
		isReported := func(f vcfstore.Frequency) bool { return f.Population.InVEP != "" }

		e.frequencies = e.frequencies || slices.ContainsFunc(details.Frequencies, isReported)
		e.clinical = e.clinical || len(details.Clinical) > 0
	})
	return e, err
}

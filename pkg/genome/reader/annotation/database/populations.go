package database

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/util/lists"
)

// sampledChunks and sampledAlleles limit what [Source.Populations] reads of VCF files and of a dump.
const sampledChunks, sampledAlleles = 256, 20_000

// Populations lists the populations in which a sample of the known variants has frequencies, by VEP's names. A minor
// allele's frequency counts as [vcffreq.Overall]. The caller must not change the list.
func (s *Source) Populations(ctx context.Context) ([]string, error) {
	switch {
	case vcfstore.Holds(s.known):
		return genomedb.Derived(ctx, s.known, s.filePopulations)
	case s.known != nil && s.known.HasTable("allele"):
		return genomedb.Derived(ctx, s.known, dumpPopulations)
	}
	return nil, nil
}

// Cohorts lists the user's own sources that have frequencies. The caller must not change the list.
func (s *Source) Cohorts(ctx context.Context) ([]vcfstore.CohortColumn, error) {
	if !vcfstore.Holds(s.known) {
		return nil, nil
	}
	return vcfstore.Of(s.known, s.assembly).Cohorts(ctx)
}

type populations []string

func (s *shared) filePopulations(ctx context.Context, db *genomedb.Database) (list populations, err error) {
	mayAdd := func(p *vcfstore.Population) bool {
		isSettled := slices.Contains(list, p.InVEP) && slices.Contains(list, vcffreq.Overall)
		return p.InVEP != "" && !isSettled
	}

	err = vcfstore.Of(db, s.assembly).Sample(ctx, sampledChunks, mayAdd, func(v *vcfstore.Variant) {
		details := v.Details()
		for _, f := range frequenciesForVEP(v, strings.Join(v.Alleles, "/"), details.Frequencies) {
			list = lists.AppendNew(list, f.Population)
		}
		if details.MinorAllele != nil && details.MinorFrequency != nil {
			list = lists.AppendNew(list, vcffreq.Overall)
		}
	})
	return list, err
}

// dumpPopulations reads the alleles of the oldest variants, because a dump also lists populations without frequencies.
func dumpPopulations(ctx context.Context, db *genomedb.Database) (list populations, err error) {
	l, err := genomedb.Derived(ctx, db, readLookups)
	if err != nil {
		return nil, err
	}

	var ids []int64
	err = db.Each(ctx, `SELECT variation_id, population_id, frequency FROM {allele} ORDER BY variation_id LIMIT ?`,
		[]any{sampledAlleles}, func(scan func(...any) error) error {
			var id, population sql.NullInt64
			var frequency sql.NullFloat64
			err := scan(&id, &population, &frequency)

			ids = append(ids, id.Int64)
			if name := l.populations[population.Int64]; name != "" && frequency.Valid {
				list = lists.AppendNew(list, name)
			}
			return err
		})
	if err != nil {
		return nil, err
	}

	hasMinor, err := l.hasMinorFrequency(ctx, db, lists.SortedSet(ids))
	if hasMinor {
		list = append(list, vcffreq.Overall)
	}
	return list, err
}

// hasMinorFrequency reports whether one of the first variants, which have these IDs, has a minor allele's frequency.
func (l *lookups) hasMinorFrequency(ctx context.Context, db *genomedb.Database, ids []int64) (found bool, err error) {
	// The known variants of an interval need no row of this table, so its lack must not fail them.
	if db.CheckFilled("variation") != nil {
		return false, nil
	}

	if l.store.Variants == nil && db.HasColumn("variation", "minor_allele_freq") {
		const query = "SELECT COUNT(x.f) > 0 FROM (SELECT minor_allele_freq f FROM {variation} LIMIT ?) x"
		err = db.QueryRow(ctx, query, sampledAlleles).Scan(&found)
	}
	if l.store.Variants == nil {
		return found, err
	}

	for _, id := range ids {
		v, err := l.store.Variants.WithID(ctx, id)
		if err != nil || (v != nil && v.MinorFrequency.Valid) {
			return err == nil, err
		}
	}
	return false, nil
}

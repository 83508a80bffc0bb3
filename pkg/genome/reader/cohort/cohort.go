// Package cohort joins VCF collections with a species' databases. It assigns samples to populations, matches records
// with known variants, and reads a population's genotypes.
//
// A record belongs to a variant if one of its alleles yields the same sequence. With strict_name_match, its ID must
// also be the variant's name or a synonym. Samples are counted for the database's populations that have freqs_from_gts.
// With sample_populations they are counted for those instead, unless the database has frequencies of that variant and
// population. Genotypes in INFO are read from GTS and GTC, as ESP writes them.
package cohort

import (
	"context"
	"maps"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/util/lists"
)

// Reader reads the genotypes of one species. It is safe for concurrent use.
type Reader struct {
	Core        *genomedb.Database
	Variation   *variation.Reader
	Collections vcf.Collections
	// Cache holds populations and parsed genotypes. Readers of any species and release may share it.
	Cache *memory.LRU[any]
}

// cached returns the value for key from r's cache. On a miss, read returns the value and its size in bytes.
func cached[K comparable, V any](ctx context.Context, r *Reader, key K,
	read func(context.Context) (V, int, error)) (V, error) {
	type scoped struct {
		core, variation *genomedb.Database
		key             K
	}

	full := scoped{r.Core, r.Variation.DB, key}
	data, err := r.Cache.Get(ctx, full, func(ctx context.Context) (any, int64, error) {
		v, size, err := read(ctx)
		return v, int64(size), err
	})
	v, _ := data.(V)
	return v, err
}

// Source is the file of a collection that has records for one chromosome.
type Source struct {
	Collection *vcf.Collection
	File       *vcf.File
	Sequence   string // the chromosome's name in File
}

// Sources returns the files that have samples and records for a chromosome, under its name or a synonym.
func (r *Reader) Sources(ctx context.Context, on *assembly.Sequence) (list []Source, err error) {
	list, err = r.files(ctx, on)
	return slices.DeleteFunc(list, func(s Source) bool { return len(s.File.Samples) == 0 }), err
}

// files is like Sources, but includes the files without samples.
func (r *Reader) files(ctx context.Context, on *assembly.Sequence) (list []Source, err error) {
	type synonymsOf int64
	names, err := cached(ctx, r, synonymsOf(on.ID), func(ctx context.Context) ([]string, int, error) {
		synonyms, err := holdings.Synonyms(ctx, r.Core, on.ID)
		names := []string{on.Name}
		for _, s := range synonyms[on.ID] {
			names = append(names, s.Name)
		}
		return names, 50 * len(names), err
	})
	for _, c := range r.Collections {
		if f, sequence := c.File(names...); f != nil {
			list = append(list, Source{c, f, sequence})
		}
	}
	return list, err
}

// Populations maps population names to ascending indexes in h.Samples. h is the header of a file of c. If c's settings
// assign no populations, the variation database does. The caller must not modify the result.
func (r *Reader) Populations(ctx context.Context, c *vcf.Collection, h *vcf.Header) (map[string][]int, error) {
	return cached(ctx, r, h, func(ctx context.Context) (members map[string][]int, size int, err error) {
		var stored map[string][]string
		if c.SamplePopulations == nil {
			stored, err = r.storedPopulations(ctx, c.SamplePrefix, h.Samples)
		}
		members = map[string][]int{}
		for i, sample := range h.Samples {
			for _, name := range append(c.PopulationsOf(sample), stored[c.SamplePrefix+sample]...) {
				members[name], size = append(members[name], i), size+16
			}
		}
		for name, list := range members {
			members[name] = slices.Compact(list)
		}
		return members, size, err
	})
}

// storedPopulations returns the names of the samples' populations by prefixed sample name.
func (r *Reader) storedPopulations(ctx context.Context, prefix string, samples []string) (map[string][]string, error) {
	db, bySample := r.Variation.DB, map[string][]string{}
	if !db.HasTable("sample") || !db.HasTable("sample_population") {
		return nil, nil
	}
	names := make([]string, len(samples))
	for i, sample := range samples {
		names[i] = prefix + sample
	}
	return bySample, genomedb.EachOf(ctx, db, `SELECT s.name, p.name FROM {sample} s
		JOIN {sample_population} m ON m.sample_id = s.sample_id JOIN {population} p ON p.population_id = m.population_id
		WHERE p.name IS NOT NULL AND s.name IN (%s)`, nil, names, func(scan func(...any) error) error {
		var sample, population string
		err := scan(&sample, &population)
		bySample[sample] = append(bySample[sample], population)
		return err
	})
}

// Population returns the stored spelling of a population's name. It returns "" if neither the collections nor the
// database have the population.
func (r *Reader) Population(ctx context.Context, name string) (string, error) {
	for _, c := range r.Collections {
		if members, err := r.Populations(ctx, c, c.Header); err != nil || members[name] != nil {
			return name, err
		}
	}
	p, ok, err := variation.PopulationNamed(ctx, r.Variation.DB, name)
	if !ok {
		return "", err
	}
	return *p.Name, err
}

// LDPopulations lists the populations that the database marks for LD and those that the settings assign, sorted.
func (r *Reader) LDPopulations(ctx context.Context) ([]string, error) {
	type ldPopulations struct{}
	stored, err := cached(ctx, r, ldPopulations{}, func(ctx context.Context) ([]variation.Population, int, error) {
		list, err := variation.LDPopulations(ctx, r.Variation.DB)
		return list, 200 * len(list), err
	})
	var names []string
	for _, p := range stored {
		if p.Name != nil {
			names = append(names, *p.Name)
		}
	}
	for _, c := range r.Collections {
		if c.SamplePopulations != nil && err == nil {
			var members map[string][]int
			members, err = r.Populations(ctx, c, c.Header)
			names = slices.AppendSeq(names, maps.Keys(members))
		}
	}
	return lists.SortedSet(names), err
}

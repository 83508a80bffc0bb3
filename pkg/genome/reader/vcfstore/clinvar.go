package vcfstore

import (
	"context"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb"
)

// ClinVar reclassifies variants. So where two of its files share a variant, only the later one counts. The rule is
// applied to each read, and so holds whatever the order of the loads was. A variant that the later file lacks stays,
// because that file may be an excerpt.

// ClinVarDate returns the date of a file of ClinVar. It is zero for another file, or if the header has no valid date.
func (t Traits) ClinVarDate() time.Time {
	digits := strings.NewReplacer("-", "", "/", "", ".", "").Replace(strings.TrimSpace(t.Date))
	date, _ := time.Parse("20060102", digits)
	return date
}

// findSuccessors gives each file of ClinVar the later ones. The latest comes first, because it has the most variants.
func findSuccessors(files []File) {
	var dated []*File
	for i := range files {
		if !files[i].traits.ClinVarDate().IsZero() {
			dated = append(dated, &files[i])
		}
	}

	laterFirst := func(a, b *File) int { return b.traits.ClinVarDate().Compare(a.traits.ClinVarDate()) }
	slices.SortFunc(dated, laterFirst)

	for _, f := range dated {
		later, _ := slices.BinarySearchFunc(dated, f, laterFirst)
		f.successors = dated[:later]
	}
}

// current returns the wanted variants of a chunk, except those that a later ClinVar has too.
func (s *Store) current(ctx context.Context, c *chunk, f filter) ([]*Variant, error) {
	wanted, err := c.variants(f)
	if err != nil {
		return nil, err
	}
	return s.dropSuperseded(ctx, wanted)
}

// change identifies one alternative allele in any file of the same sequence.
type change struct {
	start, end int64
	ref, alt   string
}

func (v *Variant) changes() (list []change) {
	if v.Structural() {
		return []change{{start: v.Start, end: v.End, alt: strings.Join(v.alts, ",")}}
	}

	for _, alt := range v.Alleles[1:] {
		list = append(list, change{v.Start, v.End, v.Alleles[0], alt})
	}
	return list
}

// dropSuperseded removes those variants of one chunk whose alleles are all in later files.
func (s *Store) dropSuperseded(ctx context.Context, variants []*Variant) ([]*Variant, error) {
	if len(variants) == 0 || len(variants[0].File.successors) == 0 {
		return variants, nil
	}

	files, err := genomedb.Derived(ctx, s.db, readFiles)
	if err != nil {
		return nil, err
	}

	first, last := variants[0].Start, variants[0].Start
	for _, v := range variants {
		first = min(first, v.Start, v.End)
		last = max(last, v.Start)
	}
	nearby, err := s.ChunksOn(ctx, variants[0].On, first, last)
	if err != nil {
		return nil, err
	}

	inLater := map[change]bool{}
	isSuperseded := func(v *Variant) bool {
		return !slices.ContainsFunc(v.changes(), func(c change) bool { return !inLater[c] })
	}

	for _, successor := range variants[0].File.successors {
		for _, chunk := range nearby {
			// The chunk of an excerpt can span thousands of a whole file's, so only those at its variants are read.
			isThere := func(v *Variant) bool { return v.touches(chunk.First, chunk.Last) }
			if fileAmong(files, chunk.ID) != successor || !slices.ContainsFunc(variants, isThere) {
				continue
			}

			later, err := s.search(ctx, chunk.ID, touching(first, last))
			if err != nil {
				return nil, err
			}
			for _, v := range later {
				for _, allele := range v.changes() {
					inLater[allele] = true
				}
			}
		}
		variants = slices.DeleteFunc(variants, isSuperseded)
	}
	return variants, nil
}

package cohort

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/linkage"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
)

// Site is a record whose reference allele and first alternative allele both occur in a population.
type Site struct {
	linkage.Genotypes
	Name       string
	Start, End int64 // of the record's reference allele

	ids []string // other names
}

// Is reports whether the site has a name.
func (s *Site) Is(name string) bool { return s.Name == name || slices.Contains(s.ids, name) }

// A bin holds the sites that are cached together. A long one has the resolution of a tabix index. Reading a short one
// also unpacks the lines between that index's last entry and the bin, but does not parse their genotypes.
const longBin, shortBin = 1 << 14, 1 << 11

// binSizeFor returns the number of bases in the bins of an interval.
func binSizeFor(start, end int64) int64 {
	if end-start < shortBin {
		return shortBin
	}
	return longBin
}

// Panel holds the genotypes of one population on one chromosome in one collection.
type Panel struct {
	Source
	reader     *Reader
	on         *assembly.Sequence
	population string
	samples    []int
}

// Panels returns a panel for each collection that has the chromosome and samples of the population.
func (r *Reader) Panels(ctx context.Context, on *assembly.Sequence, population string) (list []*Panel, err error) {
	sources, err := r.Sources(ctx, on)
	for _, s := range sources {
		members, err := r.Populations(ctx, s.Collection, &s.File.Header)
		if err != nil {
			return nil, err
		}
		if samples := members[population]; samples != nil {
			list = append(list, &Panel{s, r, on, population, samples})
		}
	}
	return list, err
}

// Comparable reports whether both panels have the same samples of one collection, in the same order.
func (p *Panel) Comparable(other *Panel) bool {
	sameSample := func(i, j int) bool { return p.File.Samples[i] == other.File.Samples[j] }
	return p.Collection == other.Collection && slices.EqualFunc(p.samples, other.samples, sameSample)
}

// Sites returns the sites that overlap an interval, sorted by start. The caller must not modify them.
func (p *Panel) Sites(ctx context.Context, start, end int64) (list []*Site, err error) {
	type binKey struct {
		file                 *vcf.File
		population           string
		sequence, from, size int64
	}

	binSize := binSizeFor(start, end)
	first := max(start-1, 0)/binSize*binSize + 1
	for from := first; from <= min(end, p.on.Length); from += binSize {
		key := binKey{p.File, p.population, p.on.ID, from, binSize}
		sites, err := cached(ctx, p.reader, key, func(ctx context.Context) ([]*Site, int, error) {
			return p.read(ctx, p.File.Each, from, from+binSize-1)
		})
		if err != nil {
			return nil, err
		}
		for _, s := range sites {
			// A site that spans several bins is taken from the first.
			inFirstBin := from == first || s.Start >= from
			if inFirstBin && s.End >= start && s.Start <= end {
				list = append(list, s)
			}
		}
	}
	return list, nil
}

// Site returns the site of a known variant, or nil. It reads only the records at the variant's position.
func (p *Panel) Site(ctx context.Context, name string, at *variation.Mapping) (*Site, error) {
	sites, _, err := p.read(ctx, p.File.EachFrom, at.Start-1, at.End+1)
	return Find(sites, name), err
}

// Find returns the first site with a name, or nil.
func Find(sites []*Site, name string) *Site {
	if i := slices.IndexFunc(sites, func(s *Site) bool { return s.Is(name) }); i >= 0 {
		return sites[i]
	}
	return nil
}

type scanFunc func(ctx context.Context, sequence string, start, end int, each func(*vcf.Record) error) error

// read parses the sites that scan finds in an interval. size is their memory use in bytes.
func (p *Panel) read(ctx context.Context, scan scanFunc, start, end int64) (sites []*Site, size int, err error) {
	var known Known
	dosages := make([]int8, len(p.samples))

	err = scan(ctx, p.Sequence, int(start), int(end), func(rec *vcf.Record) (err error) {
		p.readDosages(dosages, rec)
		genotypes := linkage.NewGenotypes(dosages)
		if !genotypes.Varies() {
			return nil
		}

		v := Novel(rec)
		s := &Site{Genotypes: genotypes, Start: int64(rec.Position), End: v.End}
		if !p.Collection.StrictNameMatch {
			if known == nil {
				if known, err = p.reader.Known(ctx, assembly.Slice{On: p.on, Start: start, End: end}); err != nil {
					return err
				}
			}
			if match := known.Match(rec, false); match != nil {
				v = match
			} else if !p.Collection.UseAsSource {
				return nil
			}
		}

		s.Name = strings.Clone(v.Name) // a substring would keep the whole line in the cache
		for _, id := range rec.IDs {
			if id != s.Name {
				s.ids = append(s.ids, strings.Clone(id))
			}
		}

		// If a variant has one record per allele, the first allele represents it.
		if n := len(sites); n == 0 || sites[n-1].Name != s.Name {
			sites, size = append(sites, s), size+s.Size()+len(s.Name)+80
		}
		return nil
	})

	return sites, size, err
}

// readDosages counts each sample's alternative alleles. A genotype that is not diploid, or that has a missing or
// further allele, gets -1.
func (p *Panel) readDosages(dosages []int8, rec *vcf.Record) {
	var buffer [2]int
	for i, sample := range p.samples {
		dosages[i] = -1
		if a, _ := rec.Genotype(buffer[:0], sample); len(a) == 2 && min(a[0], a[1]) >= 0 && max(a[0], a[1]) <= 1 {
			dosages[i] = int8(a[0] + a[1])
		}
	}
}

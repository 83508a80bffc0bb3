package ld

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/cohort"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
)

// Limits in bases, as on the Perl server.
const (
	maxRegion       = 500_000
	maxMHCRegion    = 10_000
	defaultDistance = 100_000 // between the variants of a pair
)

// mhc locates the major histocompatibility complex on human chromosome 6. It is dense with linked variants.
var mhc = map[string]assembly.Span{
	"GRCh37": {Start: 28_477_797, End: 33_448_354},
	"GRCh38": {Start: 28_510_120, End: 33_480_577},
}

var errNoPopulation = ensembl.BadRequest("A population name is required for this endpoint. " +
	"Use GET /info/variation/populations/:species?filter=LD to retrieve a list of all populations with LD data.")

// request holds the data and the filters that all three endpoints use.
type request struct {
	cohort.Reader
	species          string
	minR2, minDPrime float64
}

func (m *module) newRequest(ctx context.Context, c ensembl.Call) (*request, error) {
	finder := c.Finder()
	core, err := finder.Reader(ctx, c.Path["species"], "core")
	if err != nil {
		return nil, err
	}
	s, _ := c.Genome.Resolve(c.Path["species"])
	db, ok := s.Database("variation")
	if !ok {
		return nil, ensembl.BadRequest("Cannot compute LD for species: %s. The species doesn't have a variation database.",
			c.Path["species"])
	}
	r := &request{species: s.Name, minR2: threshold(c.Query.Get("r2")), minDPrime: threshold(c.Query.Get("d_prime"))}
	r.Reader = cohort.Reader{Core: core.DB, Variation: &variation.Reader{DB: db, Assembly: core.Assembly},
		Collections: c.VariantFiles.Of(s), Cache: m.genotypes}
	if len(r.Collections) == 0 {
		return nil, vcf.RefuseFor(c.Genome.Advice(c.Path["species"]))
	}
	return r, nil
}

var numericPrefix = regexp.MustCompile(`^[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?`)

// threshold parses the number at the start of text. Like the Perl server, it reads other text as 0.
func threshold(text string) float64 {
	x, _ := strconv.ParseFloat(numericPrefix.FindString(strings.TrimSpace(text)), 64)
	return x
}

// flankOf converts window_size to the number of bases on each side of the variant.
func flankOf(windowSize string) (int64, error) {
	if windowSize == "" || windowSize == "0" {
		return maxRegion / 2, nil
	}
	kb, err := strconv.ParseFloat(strings.TrimSpace(windowSize), 64)
	if err != nil || !(0 <= kb && kb <= maxRegion/1000) {
		return 0, ensembl.BadRequest("window_size needs to be a value between 0 and 500.")
	}
	return cmp.Or(int64(kb)*1000/2, defaultDistance), nil
}

func checkInterval(s assembly.Slice) error {
	at, known := mhc[s.On.System.Version]
	endsInMHC := (at.Start < s.Start && s.Start < at.End) || (at.Start < s.End && s.End < at.End)
	if known && s.On.Name == "6" && endsInMHC && s.Length() > maxMHCRegion {
		return ensembl.BadRequest("Specified region overlaps MHC region 6:%d-%d and can therefore not be greater than 10KB.",
			at.Start, at.End)
	}
	if s.Length() > maxRegion {
		return ensembl.BadRequest("Specified region is too large. Maximum allowed size for region is 500KB.")
	}
	return nil
}

func (r *request) population(ctx context.Context, name string) (string, error) {
	stored, err := r.Population(ctx, name)
	if err == nil && stored == "" {
		err = ensembl.BadRequest("Could not fetch population object for population name: %s", name)
	}
	return stored, err
}

// variant is a known variant with its only location on the reference assembly.
type variant struct {
	name string
	*variation.Mapping
}

func (r *request) variants(ctx context.Context, names ...string) (list []variant, err error) {
	found, err := r.Variation.Named(ctx, names)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		k := found[name]
		if k == nil {
			return nil, ensembl.BadRequest("Could not fetch variation object for id: %s.", name)
		}
		at := slices.DeleteFunc(slices.Clone(k.Mappings), func(m variation.Mapping) bool {
			return !r.Variation.Assembly.Reference(m.On)
		})
		if len(at) == 0 {
			return nil, ensembl.BadRequest("Could not retrieve a variation feature.")
		}

		// A variant that has one record per alternative allele has several mappings at one place.
		elsewhere := func(m variation.Mapping) bool { return m.On.ID != at[0].On.ID || m.Start != at[0].Start }
		if slices.ContainsFunc(at, elsewhere) {
			return nil, ensembl.BadRequest("Variant maps more than once to the genome.")
		}
		list = append(list, variant{k.Name, &at[0]})
	}
	return list, nil
}

// sites returns the sites of an interval, in one list for each collection that has the population.
func (r *request) sites(ctx context.Context, s assembly.Slice, population string) (lists [][]*cohort.Site, err error) {
	panels, err := r.Panels(ctx, s.On, population)
	for _, p := range panels {
		sites, err := p.Sites(ctx, s.Start, s.End)
		if err != nil {
			return nil, err
		}
		lists = append(lists, sites)
	}
	return lists, err
}

func (r *request) tags() []string { return []string{"species:" + r.species} }

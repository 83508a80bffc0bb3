package beacon

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
)

const (
	margin  = 5    // bases that are searched on each side of a query
	maxHits = 1000 // variants per query; the response repeats each one for every dataset
)

// search is one beacon query in progress.
type search struct {
	*module
	call     ensembl.Call
	core     *genomedb.Database
	variants *variation.Reader
	assembly string
	setNames map[int64]string
	datasets []string // all IDs
	query    query
	slice    assembly.Slice
	hits     []*hit
}

// hit is a variant that matches the query.
type hit struct {
	*variation.Site
	datasets []string
	result   *beaconVariant
}

// sourceDatasets are the datasets that hold all variants of one source.
var sourceDatasets = []string{"dbsnp", "dgva", "dbvar"}

func (m *module) newSearch(ctx context.Context, c ensembl.Call) (*search, error) {
	core, db, err := databases(c)
	if err != nil {
		return nil, err
	}
	a, err := assembly.Of(ctx, core)
	if err != nil {
		return nil, err
	}
	s := &search{module: m, call: c, core: core, variants: &variation.Reader{DB: db, Assembly: a},
		assembly: core.MetaFirst("assembly.default")}
	s.setNames, err = s.variants.SetNames(ctx)
	s.datasets = slices.Concat(sourceDatasets, slices.Compact(slices.Sorted(maps.Values(s.setNames))))
	return s, err
}

func (m *module) query(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	p, err := readParameters(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	s, err := m.newSearch(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	response := newResponse(s.assembly, p)
	var problem string
	s.query, problem = p.parse(s.datasets)

	switch {
	case !strings.EqualFold(p["assemblyId"], s.assembly):
		response.Error = &beaconError{400, fmt.Sprintf(
			"User provided assemblyId (%s) does not match with dataset assembly (%s)", p["assemblyId"], s.assembly)}
	case problem != "":
		response.Error = &beaconError{"400", problem}
	default:
		err = s.run(ctx, response)
	}
	return ensembl.Answer{Value: response}, err
}

// run fills in the response's summary and result sets.
func (s *search) run(ctx context.Context, response *beaconResponse) error {
	include, requested := strings.ToUpper(response.Meta.Include), response.Meta.Request.Datasets
	nearby, err := s.find(ctx)
	exists := len(s.hits) > 0
	response.Summary.Exists = &exists
	if err != nil || !nearby || include == "NONE" { // the Perl server lists no datasets for an interval without variants
		return err
	}
	if err := s.describeHits(ctx); err != nil {
		return err
	}
	exists = exists && len(requested) == 0
	sets := []beaconResultSet{}
	for _, id := range s.datasets {
		if len(requested) > 0 && !slices.Contains(requested, id) {
			continue
		}
		set := s.resultSet(id)
		exists = exists || set.Exists
		if include == "ALL" || set.Exists != (include == "MISS") {
			sets = append(sets, set)
		}
	}
	response.Response.Sets, response.Summary.Total = &sets, len(sets)
	return nil
}

// find collects the hits. nearby reports whether the searched interval has any variant.
func (s *search) find(ctx context.Context) (nearby bool, err error) {
	q := &s.query
	on, err := s.variants.Assembly.Find(ctx, q.chromosome, nil)
	if err != nil {
		return false, err
	}
	if on == nil {
		return false, ensembl.BadRequest("This server has no chromosome %s. Use a referenceName from /info/assembly/%s",
			q.chromosome, human)
	}

	last := max(q.end.max+margin, q.allele.end())
	s.slice = assembly.Slice{On: on, Start: max(q.start.min-margin, 1), End: min(last, on.Length), Strand: 1}
	if s.slice.Start > s.slice.End {
		return false, nil
	}
	if limit := s.call.Limits.WithDefaults().Overlap; q.kind == variation.ShortSites && q.end.max-q.start.min > limit {
		return false, ensembl.BadRequest("start and end are more than %d bases apart. Query a smaller range", limit)
	}

	err = s.variants.EachSites(ctx, s.slice, q.kind, func(batch []*variation.Site) error {
		for _, v := range batch {
			nearby = true
			if q.matches(v) {
				s.hits = append(s.hits, &hit{Site: v})
			}
		}
		if len(s.hits) > maxHits {
			return ensembl.BadRequest("More than %d variants match between start and end. Query a smaller range", maxHits)
		}
		return nil
	})

	return nearby, err
}

func (s *search) resultSet(dataset string) beaconResultSet {
	page := "/Homo_sapiens/Variation/Explore?v="
	if s.query.kind == variation.StructuralSites {
		page = "/Homo_sapiens/StructuralVariation/Explore?sv="
	}
	set := beaconResultSet{Type: "dataset"}
	if dataset != "" {
		set.ID = &dataset
	}
	var results []*beaconVariant
	for _, h := range s.hits {
		if slices.Contains(h.datasets, dataset) {
			results, set.URLs = append(results, h.result), append(set.URLs, identityOf(s.assembly).website+page+h.Name)
		}
	}
	if len(results) > 0 {
		set.Exists = true
		set.Count = new(len(results))
		set.Results = &results
	}
	set.Info = map[string]beaconCounts{"counts": {Calls: set.Count}}
	return set
}

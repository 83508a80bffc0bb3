package ld

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/cohort"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
)

func (m *module) window(ctx context.Context, c ensembl.Call) (a ensembl.Answer, err error) {
	if c.Path["id"] == "" {
		return a, ensembl.BadRequest("A variant identifier is required for this endpoint.")
	}
	if c.Path["population_name"] == "" {
		return a, errNoPopulation
	}
	r, err := m.newRequest(ctx, c)
	if err != nil {
		return a, err
	}
	distance, err := flankOf(c.Query.Get("window_size"))
	if err != nil {
		return a, err
	}
	found, err := r.variants(ctx, c.Path["id"])
	if err != nil {
		return a, err
	}
	population, err := r.population(ctx, c.Path["population_name"])
	if err != nil {
		return a, err
	}
	pairs, extent, err := r.neighbours(ctx, found[0], distance, population)
	a.Value, a.Tags = pairs, r.tags()
	if len(pairs) > 0 && c.Query.Bool("attribs") {
		a.Value, err = r.describe(ctx, pairs, extent)
	}
	return a, err
}

// neighbours pairs v with the variants within a distance. extent covers the variants of the pairs.
func (r *request) neighbours(ctx context.Context, v variant, distance int64, population string) (pairs []linkedPair,
	extent assembly.Slice, err error) {
	window := assembly.Slice{On: v.On, Start: v.Start - distance, End: v.Start + distance}
	lists, err := r.sites(ctx, window, population)
	pairs, extent = []linkedPair{}, assembly.Slice{On: v.On, Start: v.Start, End: v.Start, Strand: 1}
	seen := map[string]bool{} // if several collections have a pair, the first counts
	for _, sites := range lists {
		centre := cohort.Find(sites, v.name)
		for _, s := range sites {
			if centre == nil || s == centre || seen[s.Name] {
				continue
			}
			if len(lists) > 1 {
				seen[s.Name] = true
			}
			if ld, ok := r.measure(centre, s, population); ok {
				pairs = append(pairs, linkedPair{ld, v.name, s.Name})
				extent.Start, extent.End = min(extent.Start, s.Start), max(extent.End, s.Start+1)
			}
		}
	}
	return pairs, extent, err
}

// describe looks up the second variant of each pair in extent. It omits variants that the database lacks.
func (r *request) describe(ctx context.Context, pairs []linkedPair, extent assembly.Slice) ([]linkedVariant, error) {
	byName := make(map[string]measures, len(pairs))
	for _, p := range pairs {
		byName[p.Variation2] = p.measures
	}
	list := []linkedVariant{}
	err := r.Variation.EachVariant(ctx, extent, variation.Filter{}, func(v *variation.Variant) error {
		if ld, ok := byName[v.Name]; ok {
			delete(byName, v.Name)
			list = append(list, linkedVariant{measures: ld, Variation: v.Name, Chromosome: extent.On.Name, Start: v.Start,
				End: v.End, Strand: v.Strand, Consequence: v.Consequence, Clinical: append([]string{}, v.Clinical...)})
		}
		return nil
	})
	return list, err
}

func (m *module) region(ctx context.Context, c ensembl.Call) (a ensembl.Answer, err error) {
	if c.Path["population_name"] == "" {
		return a, errNoPopulation
	}
	r, err := m.newRequest(ctx, c)
	if err != nil {
		return a, err
	}
	s, err := r.Variation.Assembly.Slice(ctx, c.Path["region"], assembly.System{})
	if err != nil {
		return a, err
	}
	if err := checkInterval(s); err != nil {
		return a, err
	}
	population, err := r.population(ctx, c.Path["population_name"])
	if err != nil {
		return a, err
	}
	lists, err := r.sites(ctx, s, population)
	each := func(ctx context.Context, add func(string, any) error) error {
		return r.eachPair(ctx, lists, population, add)
	}
	return ensembl.Answer{Series: &ensembl.Series{Each: each}, Tags: r.tags()}, err
}

// eachPair streams the pairs within each list. There can be millions. If several lists have a pair, the first counts.
func (r *request) eachPair(ctx context.Context, lists [][]*cohort.Site, population string,
	add func(string, any) error) error {
	var pair linkedPair
	var earlier []map[string]bool // the names in each earlier list
	for _, sites := range lists {
		names := make(map[string]bool, len(sites))
		for i, a := range sites {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			names[a.Name] = true
			for _, b := range sites[i+1:] {
				if b.Start-a.Start > defaultDistance {
					break
				}
				ld, ok := r.measure(a, b, population)
				if !ok || slices.ContainsFunc(earlier, func(has map[string]bool) bool { return has[a.Name] && has[b.Name] }) {
					continue
				}
				pair = linkedPair{ld, a.Name, b.Name}
				if err := add("", &pair); err != nil {
					return err
				}
			}
		}
		earlier = append(earlier, names)
	}
	return nil
}

func (m *module) pairwise(ctx context.Context, c ensembl.Call) (a ensembl.Answer, err error) {
	if c.Path["id2"] == "" {
		return a, ensembl.BadRequest("Two variant names are required for this endpoint.")
	}

	r, err := m.newRequest(ctx, c)
	if err != nil {
		return a, err
	}
	found, err := r.variants(ctx, c.Path["id1"], c.Path["id2"])
	if err != nil {
		return a, err
	}

	populations := []string{c.Query.Get("population_name")}
	if populations[0] == "" || populations[0] == "0" {
		populations, err = r.LDPopulations(ctx)
	} else {
		populations[0], err = r.population(ctx, populations[0])
	}
	if err != nil {
		return a, err
	}

	pairs := []linkedPair{}
	for _, population := range populations {
		ld, ok, err := r.measureVariants(ctx, found[0], found[1], population)
		if err != nil {
			return a, err
		}
		if ok {
			pairs = append(pairs, linkedPair{ld, found[0].name, found[1].name})
		}
	}
	return ensembl.Answer{Value: pairs, Tags: r.tags()}, nil
}

// measureVariants is measure in the first collection that has both variants. They may be on different chromosomes.
func (r *request) measureVariants(ctx context.Context, v, w variant, population string) (m measures, ok bool,
	err error) {
	first, err1 := r.Panels(ctx, v.On, population)
	second, err2 := r.Panels(ctx, w.On, population)
	if err := cmp.Or(err1, err2); err != nil || v.name == w.name {
		return m, false, err
	}
	for _, p := range first {
		i := slices.IndexFunc(second, p.Comparable)
		if i < 0 {
			continue
		}
		a, err1 := p.Site(ctx, v.name, v.Mapping)
		b, err2 := second[i].Site(ctx, w.name, w.Mapping)
		if err := cmp.Or(err1, err2); err != nil {
			return m, false, err
		}
		if a != nil && b != nil {
			m, ok = r.measure(a, b, population)
			break
		}
	}
	return m, ok, nil
}

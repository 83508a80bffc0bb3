package variation

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	model "mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
)

func (m *module) getID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	name := c.Path["id"]
	if name == "" || name == "0" {
		return ensembl.Answer{},
			ensembl.BadRequest("No variation given. Please specify a variation to retrieve from this service")
	}

	r, err := m.open(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	found, err := r.Named(ctx, []string{name})
	if err != nil {
		return ensembl.Answer{}, err
	}

	if k := found[name]; k != nil {
		traceOwn(ctx, r, name)
		if k.Unmapped {
			return ensembl.Answer{}, unmapped(k.Name)
		}
		list, err := describeAll(ctx, r, []*model.Known{k}, m.options(c, r))
		if err != nil {
			return ensembl.Answer{}, err
		}
		return ensembl.Answer{Value: list[0], Tags: tags(r)}, nil
	}

	wide, err := r.NamedStructural(ctx, []string{name})
	if err != nil {
		return ensembl.Answer{}, err
	}
	k := wide[name]
	switch {
	case k == nil:
		return ensembl.Answer{}, ensembl.BadRequest("%s not found for %s", name, c.Path["species"])
	case k.Unmapped:
		return ensembl.Answer{}, unmapped(k.Name)
	}

	traceOwn(ctx, r, name)

	list, err := describeAllStructural(ctx, r, []*model.KnownStructural{k}, m.options(c, r))
	if err != nil {
		return ensembl.Answer{}, err
	}
	return ensembl.Answer{Value: list[0], Tags: tags(r)}, nil
}

// traceOwn records a name that was found, if only a lab's own VCF file can have it.
func traceOwn(ctx context.Context, r *model.Reader, name string) {
	if len(r.DB.VariantFiles()) > 0 && !spelling.IsKnownID(name) {
		genomedb.TraceOf(ctx).FindOwn(name)
	}
}

func unmapped(name string) error {
	return ensembl.BadRequest("%s is on a sequence that is missing from this server's core database", name)
}

// atOnce is how many variants of a long list are described at once. Some have
// genotypes of thousands of samples.
const atOnce = 64

func (m *module) postIDs(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	names, ok, err := batch.List(c, "ids", c.Limits.WithDefaults().Post)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("You POST data does not contain a list keyed by 'ids'")
	}

	r, err := m.open(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	found, err := r.Named(ctx, names)
	if err != nil {
		return ensembl.Answer{}, err
	}
	wide, err := r.NamedStructural(ctx, slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return found[name] != nil
	}))
	if err != nil {
		return ensembl.Answer{}, err
	}
	for _, name := range names {
		if found[name] == nil && wide[name] == nil {
			genomedb.TraceOf(ctx).Miss(name)
		} else {
			traceOwn(ctx, r, name)
		}
	}

	var all []entry
	requested := map[string][]string{} // the elements, by variant name
	for id, k := range found {
		requested[k.Name] = append(requested[k.Name], id)
		all = append(all, entry{k.Name, k, nil, k.Unmapped})
	}
	for id, k := range wide {
		requested[k.Name] = append(requested[k.Name], id)
		all = append(all, entry{k.Name, nil, k, k.Unmapped})
	}
	if slices.ContainsFunc(all, func(e entry) bool { return e.unmapped }) {
		return ensembl.Answer{Value: map[string]*variant{}}, nil
	}
	slices.SortFunc(all, func(a, b entry) int { return strings.Compare(a.name, b.name) })
	all = slices.CompactFunc(all, func(a, b entry) bool { return a.name == b.name })
	s := series(r, all, m.options(c, r))
	return ensembl.Answer{Series: s, Tags: tags(r), Elements: perElement(s, requested, tags(r))}, nil
}

// perElement repeats each variant of s for the elements that name it.
func perElement(s *ensembl.Series, requested map[string][]string, tags []string) ensembl.Elements {
	return func(ctx context.Context, add func(ensembl.Element) error) error {
		return s.Each(ctx, func(name string, value any) error {
			for _, id := range requested[name] {
				if err := add(ensembl.Element{ID: id, Answer: ensembl.Answer{Value: value, Tags: tags}}); err != nil {
					return err
				}
			}
			return nil
		})
	}
}

// entry is a short or structural variant in a batch.
type entry struct {
	name     string
	known    *model.Known
	wide     *model.KnownStructural
	unmapped bool
}

// series describes the variants of a batch, a few at a time.
func series(r *model.Reader, all []entry, o options) *ensembl.Series {
	return &ensembl.Series{Named: true, Each: func(ctx context.Context, add func(string, any) error) error {
		for some := range slices.Chunk(all, atOnce) {
			var known []*model.Known
			var wide []*model.KnownStructural
			for _, e := range some {
				if e.known != nil {
					known = append(known, e.known)
				} else {
					wide = append(wide, e.wide)
				}
			}
			variants, err := describeAll(ctx, r, known, o)
			if err != nil {
				return err
			}
			structurals, err := describeAllStructural(ctx, r, wide, o)
			if err != nil {
				return err
			}
			for _, e := range some {
				var value any
				if e.known != nil {
					value, variants = variants[0], variants[1:]
				} else {
					value, structurals = structurals[0], structurals[1:]
				}
				if err := add(e.name, value); err != nil {
					return err
				}
			}
		}
		return nil
	}}
}

func (m *module) getPMID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	number := strings.TrimSpace(c.Path["pmid"])
	if number == "" || number == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("PMID is a required parameter for this endpoint")
	}
	if strings.Trim(number, "0123456789") != "" {
		return ensembl.Answer{}, ensembl.BadRequest("PMID must be an integer [got: %s]", number)
	}
	return m.cited(ctx, c, "PMID", number)
}

func (m *module) getPMCID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	name := c.Path["pmcid"]
	if name == "" || name == "0" {
		return ensembl.Answer{}, ensembl.BadRequest("PMCID is a required parameter for this endpoint")
	}
	return m.cited(ctx, c, "PMCID", name)
}

// cited returns the variants that a publication cites. Like the Perl server, it takes no options.
func (m *module) cited(ctx context.Context, c ensembl.Call, kind, publication string) (ensembl.Answer, error) {
	r, err := m.open(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	find := r.CitedByPMID
	if kind == "PMCID" {
		find = r.CitedByPMCID
	}
	ids, ok, err := find(ctx, publication)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("%s (%s) not found for %s", kind, publication, c.Path["species"])
	}

	if len(ids) > atOnce { // some publications cite thousands
		return ensembl.Answer{Series: citedSeries(r, ids), Tags: tags(r)}, nil
	}

	found, err := r.WithIDs(ctx, ids)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if i := slices.IndexFunc(found, func(k *model.Known) bool { return k.Unmapped }); i >= 0 {
		return ensembl.Answer{}, unmapped(found[i].Name)
	}

	list, err := describeAll(ctx, r, found, options{})
	if err != nil {
		return ensembl.Answer{}, err
	}
	return ensembl.Answer{Value: list, Tags: tags(r)}, nil
}

// citedSeries describes the variants of a long list, a few at a time.
func citedSeries(r *model.Reader, ids []int64) *ensembl.Series {
	return &ensembl.Series{Each: func(ctx context.Context, add func(string, any) error) error {
		for some := range slices.Chunk(ids, atOnce) {
			found, err := r.WithIDs(ctx, some)
			if err != nil {
				return err
			}
			list, err := describeAll(ctx, r, found, options{})
			if err != nil {
				return err
			}
			for _, v := range list {
				if err := add("", v); err != nil {
					return err
				}
			}
		}
		return nil
	}}
}

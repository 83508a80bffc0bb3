package biomart

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/util/lists"
)

// isUsageError reports whether an error is one for the client.
func isUsageError(err error) bool {
	refusal, ok := errors.AsType[*ensembl.Error](err)
	return ok && refusal.Status == http.StatusBadRequest
}

// metadata answers a request with the parameter type.
func metadata(ctx context.Context, c ensembl.Call, r martquery.Metadata) (ensembl.Answer, error) {
	pinned, err := pinOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	switch r.Type {
	case "registry":
		return ensembl.Answer{Text: appendRegistry(ctx, nil, c, r)}, nil
	case "version":
		return ensembl.Answer{Text: []byte(version + "\n")}, nil
	case "datasets":
		return listDatasets(ctx, c, pinned, r.Mart)
	}

	describe, isKnown := map[string]func(*schema, context.Context, []byte) ([]byte, error){
		"attributes":    (*schema).appendAttributes,
		"filters":       (*schema).appendFilters,
		"configuration": (*schema).appendConfiguration,
	}[r.Type]
	if !isKnown {
		return ensembl.Answer{}, ensembl.BadRequest("Problem retrieving '%.100s'. Choose a type from: registry, "+
			"version, datasets, attributes, filters, configuration", r.Type)
	}

	d := findDataset(c, r.Dataset)
	if d == nil {
		return ensembl.Answer{}, offerDatasets(ctx, c, r.Dataset).
			After("Problem retrieving %s for dataset '%.100s'.", r.Type, r.Dataset)
	}
	if reason := pinned.refusalOf(d.species); reason != nil {
		return refuseMetadata(ctx, c, r, reason)
	}

	s, err := d.declare(ctx, d.summaryForLists)
	if err != nil {
		return ensembl.Answer{}, err
	}

	text, err := describe(s, ctx, nil)
	return ensembl.Answer{Text: text, Tags: []string{d.tag()}}, err
}

func (d *dataset) tag() string { return "species:" + d.species.Name }

// tags returns the tags of the loaded species that a plan reads.
func (p *plan) tags() []string {
	tags := []string{p.tag()}

	for _, t := range p.tables {
		other, isLoaded := p.genome.Resolve(t.species)
		if isLoaded {
			tags = append(tags, "species:"+other.Name)
		}
	}
	return tags
}

// listing returns the loaded and the loadable datasets by name. With an error, it has only the loaded ones.
func (m *mart) listing(ctx context.Context, c ensembl.Call, pinned pin) (map[string]listedDataset, error) {
	byName := map[string]listedDataset{}

	loadable, err := m.loadable(ctx, c.Genome, c.Loadable)
	for prefix, species := range loadable {
		byName[prefix+m.suffix] = loadableDataset(species, pinned.genome.Release())
	}

	for _, d := range m.datasets(c) {
		byName[d.name] = listedDataset{d.title(), d.assembly(), d.modified()}
		if pinned.refusalOf(d.species) != nil {
			delete(byName, d.name)
		}
	}
	return byName, err
}

func listDatasets(ctx context.Context, c ensembl.Call, pinned pin, name string) (ensembl.Answer, error) {
	const problem = "Problem retrieving datasets for mart '%.100s'. "

	var others []string
	for _, m := range listedMarts(ctx, c) {
		datasets, err := m.listing(ctx, c, pinned)
		awaitsSpecies := err != nil || !pinned.genome.HasSpecies()

		switch {
		case len(datasets) == 0 && !awaitsSpecies:
		case m.name != name:
			others = append(others, m.name)
		case len(datasets) == 0:
			return ensembl.Answer{}, genomedb.RefuseFor(anySpecies(pinned.genome, m.site()),
				problem+"This server has none of its species, and no list of them.", name)
		default:
			if err != nil {
				datakind.WantAllSpecies(ctx, c)
			}
			return ensembl.Answer{Text: appendDatasets(nil, datasets)}, nil
		}
	}

	return ensembl.Answer{}, ensembl.BadRequest(problem+"This server has only marts of genes. Choose from: %s", name,
		strings.Join(others, ", "))
}

// anySpecies returns the lack of a species that only the reader knows.
func anySpecies(genome *genomedb.Registry, division string) advice.Lack {
	const species = "SPECIES"

	data := genome.Advice(species)
	data.Division = division

	lack := data.NoDumps(species, "core")
	lack.Species = nil
	lack.Remedy = species + " below stands for a name like gallus_gallus. " + lack.Remedy
	return lack
}

// offerDatasets returns the end of the error for an unknown dataset.
func offerDatasets(ctx context.Context, c ensembl.Call, unknown string) *ensembl.Error {
	const mostNamed = 20

	var names []string
	for _, m := range marts {
		for _, d := range m.datasets(c) {
			names = append(names, d.name)
		}
	}
	names = lists.SortedSet(names)
	if len(names) > mostNamed {
		names = append(names[:mostNamed], "and the others that type=datasets lists")
	}

	offer := "This server has a dataset of genes for each loaded species, and none of variants or regulation: " +
		cmp.Or(strings.Join(names, ", "), "no species is loaded")

	species, isKnown := speciesOfDataset(ctx, c.Genome, c.Loadable, unknown)
	_, isLoaded := c.Genome.Resolve(species.Name) // under another name

	switch {
	case isKnown && !isLoaded:
		return species.Refusal(c.Genome, "core").After("%s.", offer)
	case strings.HasSuffix(unknown, mainSuffix):
		return genomedb.RefuseFor(anySpecies(c.Genome, ""), "This server has no dataset %.100s.", unknown).
			After("%s.", offer)
	}
	return ensembl.BadRequest("%s", offer)
}

// answer answers a query. It checks all of it first, because a response that has begun cannot become an error.
func answer(ctx context.Context, c ensembl.Call, q *martquery.Query) (ensembl.Answer, error) {
	pinned, err := pinOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	var plans []*plan
	var tags []string

	for _, asked := range q.Datasets {
		d := findDataset(c, asked.Name)
		if d == nil {
			return ensembl.Answer{}, offerDatasets(ctx, c, asked.Name).
				After("WITHIN Virtual Schema : default, Dataset %.100s NOT FOUND.", asked.Name)
		}

		p, err := newPlan(ctx, d, q, asked)
		if err != nil {
			return ensembl.Answer{}, err
		}
		plans, tags = append(plans, p), append(tags, p.tags()...)
	}

	if reason := pinned.refusalOfTags(tags); reason != nil {
		return ensembl.Answer{}, reason
	}

	var t *result
	switch {
	case len(plans) == 1 && q.Count:
		t = plans[0].count()
	case len(plans) == 1:
		t, err = plans[0].result(ctx)
	default:
		t, err = linkedResult(ctx, q, plans[0], plans[1])
	}
	if err != nil {
		return ensembl.Answer{}, err
	}

	slices.Sort(tags)
	write := func(ctx context.Context, w io.Writer) error { return t.write(ctx, w, q) }
	return ensembl.Answer{Stream: &ensembl.Stream{Length: -1, Write: write}, Tags: slices.Compact(tags)}, nil
}

package biomart

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/internal/lists"
	"mirrornet/pkg/internal/martquery"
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
		return ensembl.Answer{Text: appendRegistry(nil, c.Genome, r)}, nil
	case "version":
		return ensembl.Answer{Text: []byte(version + "\n")}, nil
	case "datasets":
		return listDatasets(pinned, r.Mart)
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

	d := findDataset(c.Genome, r.Dataset)
	if d == nil {
		return ensembl.Answer{}, ensembl.BadRequest("Problem retrieving %s for dataset '%.100s'. %s", r.Type, r.Dataset,
			offerDatasets(c.Genome, r.Dataset))
	}
	if reason := pinned.refusalOf(d.species); reason != "" {
		return refuseMetadata(ctx, c, r, reason)
	}

	s, err := d.schema(ctx)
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

func listDatasets(pinned pin, name string) (ensembl.Answer, error) {
	isRefused := func(d *dataset) bool { return pinned.refusalOf(d.species) != "" }

	var loaded []string
	for _, m := range marts {
		datasets := slices.DeleteFunc(m.datasets(pinned.genome), isRefused)
		if len(datasets) == 0 {
			continue
		}

		if m.name == name {
			return ensembl.Answer{Text: appendDatasets(nil, datasets)}, nil
		}
		loaded = append(loaded, m.name)
	}

	return ensembl.Answer{}, ensembl.BadRequest("Problem retrieving datasets for mart '%.100s'. This server has only "+
		"marts of genes. Choose from: %s", name, strings.Join(loaded, ", "))
}

// offerDatasets returns the end of the error for an unknown dataset.
func offerDatasets(genome *genomedb.Registry, unknown string) string {
	const mostNamed = 20

	var names []string
	for _, m := range marts {
		for _, d := range m.datasets(genome) {
			names = append(names, d.name)
		}
	}
	names = lists.SortedSet(names)
	if len(names) > mostNamed {
		names = append(names[:mostNamed], "and the others that type=datasets lists")
	}

	offer := "This server has a dataset of genes for each loaded species, and none of variants or regulation: " +
		strings.Join(names, ", ")

	addSpecies := func(species string) string {
		data := genome.Advice(species)
		data.Division = "" // the main mart has the species of the main site
		return data.AddDumps(species, "core")
	}

	for species := range knownDivisions {
		if unknown == abbreviate(species)+mainSuffix {
			return offer + ". It lacks " + species + ". " + addSpecies(species)
		}
	}

	if strings.HasSuffix(unknown, mainSuffix) { // its abbreviation does not tell the species
		const species = "SPECIES"
		return offer + ". " + species + " below stands for a name like gallus_gallus. " + addSpecies(species)
	}
	return offer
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
		d := findDataset(c.Genome, asked.Name)
		if d == nil {
			return ensembl.Answer{}, ensembl.BadRequest("WITHIN Virtual Schema : default, Dataset %.100s NOT FOUND. %s",
				asked.Name, offerDatasets(c.Genome, asked.Name))
		}

		p, err := newPlan(ctx, d, q, asked)
		if err != nil {
			return ensembl.Answer{}, err
		}
		plans, tags = append(plans, p), append(tags, p.tags()...)
	}

	if reason := pinned.refusalOfTags(tags); reason != "" {
		return ensembl.Answer{}, ensembl.BadRequest("%s", reason)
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

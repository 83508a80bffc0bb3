package ga4gh

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/ga4ghfields"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	m := new(module)
	var endpoints []ensembl.Endpoint
	for _, d := range slices.Concat(collectionEndpoints, databaseEndpoints, referenceEndpoints) {
		endpoints = append(endpoints, m.endpoint(d))
	}
	return ensembl.NewModule("ga4gh", endpoints)
}

// declaration describes an endpoint. A path with {id} is a GET, and any other path is a POST search.
type declaration struct {
	id, path string
	summary  string
	params   []apispec.Param // of a GET, or the body fields of a search
	pageSize int             // the default of a search
	// example and elsewhere are IDs for a GET and bodies for a search. See [ensembl.Endpoint.Elsewhere].
	example, elsewhere string
	// need returns the error for the client if the origin lacks the endpoint's data.
	need     func(ensembl.Call) error
	data     []ensembl.Data // see [ensembl.Uses.Named]
	handle   func(context.Context, *request) (any, error)
	response any
}

func (m *module) endpoint(d declaration) ensembl.Endpoint {
	s := apispec.Endpoint{ID: d.id, Group: "Variation GA4GH", Method: "GET", Path: "/ga4gh/" + d.path,
		Summary: d.summary, Params: d.params, Examples: d.examples(d.example),
		Formats:   []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML},
		Freshness: spec.PerRelease, Tags: []string{"ga4gh", "species:" + human}}
	if d.isSearch() {
		size := integer("pageSize", "Number of results per page")
		size.Default = strconv.Itoa(d.pageSize)
		token := text("pageToken", "The nextPageToken of the previous page")
		s.Method, s.Params = "POST", nil
		s.Body = &apispec.Body{Safe: true, Fields: append(slices.Clone(d.params), size, token)}
	}

	check := func(_ context.Context, c ensembl.Call) error { return d.need(c) }
	return ensembl.Endpoint{Spec: s, Answer: d.response, Elsewhere: d.examples(d.elsewhere),
		Uses: ensembl.Uses{Named: d.data, Check: check, ServerFiles: true}.Always,
		Handle: func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
			value, err := d.handle(ctx, &request{c, m, c.Path["id"], ga4ghfields.Reader{Object: c.Body}})
			return ensembl.Answer{Value: value}, err
		}}
}

func (d declaration) isSearch() bool { return !strings.Contains(d.path, "{id}") }

func (d declaration) examples(input string) []apispec.Example {
	switch {
	case input == "":
		return nil
	case d.isSearch():
		return ensembl.Batch("/ga4gh/"+d.path, input)
	}
	return ensembl.Examples(apispec.JSON, "/ga4gh/"+strings.Replace(d.path, "{id}", input, 1))
}

func needCollections(c ensembl.Call) error {
	switch {
	case len(c.VariantFiles) == 0:
		return vcf.RefuseFor(c.Genome.Advice(human))
	case len(published(c)) == 0:
		const remedy = `Its operator can add a "source_name" to a collection of --variant-files`
		return genomedb.RefuseFor(advice.No("genotypes", human, remedy), "This server has no variant sets.")
	}
	return nil
}

func needCore(c ensembl.Call) error {
	_, err := humanDatabase(c, "core")
	return err
}

var knownVariants = []ensembl.Data{datakind.Variation}

// needVariation guards the beacon and the annotations. Features need only the core database.
func needVariation(c ensembl.Call) error {
	_, err := humanDatabase(c, "variation")
	return cmp.Or(err, needCore(c))
}

func needReferences(c ensembl.Call) error {
	if len(c.ReferenceSets) == 0 {
		return genomedb.RefuseFor(advice.No("reference-sets", human, c.Genome.Advice(human).AddReferenceSets()),
			"This server has no reference sets.")
	}
	return needCore(c)
}

func pathID(description string) []apispec.Param {
	return []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true,
		Description: description}}
}

func text(name, description string) apispec.Param {
	return apispec.Param{Name: name, Type: apispec.String, Description: description}
}

func integer(name, description string) apispec.Param {
	return apispec.Param{Name: name, Type: apispec.Integer, Description: description}
}

func textList(name, description string) apispec.Param {
	return apispec.Param{Name: name, Type: apispec.String, Repeated: true, Description: description}
}

func required(p apispec.Param) apispec.Param {
	p.Required = true
	return p
}

func inQuery(p apispec.Param) apispec.Param {
	p.In = apispec.InQuery
	return p
}

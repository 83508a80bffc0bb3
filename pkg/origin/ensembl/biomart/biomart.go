// Package biomart serves the gene marts of Ensembl's BioMart from core databases, so that scripts for biomaRt and
// pybiomart run unchanged. Package martquery reads their requests.
package biomart

import (
	"cmp"
	"context"
	"encoding/json"
	"regexp"
	"strconv"
	"sync"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
)

// Module returns the two endpoints behind /biomart/martservice. Edges and origins translate the requests for that path.
func Module() ensembl.Module {
	return ensembl.Module{Name: "biomart", Endpoints: []ensembl.Endpoint{metadataEndpoint(), queryEndpoint()}}
}

// unknownHost stands in the registry if an edge has not told the client's Host. biomaRt reads only the path. A client
// that follows the host fails, because no name below .invalid exists (RFC 6761).
const unknownHost = "host-unknown-to-origin.invalid"

const forClients = " BioMart's clients, such as biomaRt and pybiomart, use " + martquery.ServicePath + " instead."

func metadataEndpoint() ensembl.Endpoint {
	param := func(name, description string, examples ...string) apispec.Param {
		return apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.String, Description: description,
			Examples: examples}
	}

	kind := param("type", "What to describe", "registry", "datasets")
	kind.Type, kind.Lenient = apispec.Enum, true
	kind.Allowed = []string{"registry", "version", "datasets", "attributes", "filters", "configuration"}

	return ensembl.Endpoint{
		Spec: apispec.Endpoint{
			ID: "biomart_metadata", Group: "BioMart", Method: "GET", Path: martquery.MetadataPath,
			Summary:     "List the marts, datasets, attributes or filters of BioMart",
			Description: "The response has BioMart's format." + forClients,
			Params: []apispec.Param{kind,
				param("mart", "The mart, for version and datasets", "ensembl"),
				param("dataset", "The dataset, for attributes, filters and configuration", "hsapiens_gene_ensembl"),
				param("host", "The host that the registry names", "mart.example.org"),
				param("port", "The port that the registry names", "443"),
				param("path", "The path that the registry names", martquery.ServicePath),
				pinParam(),
			},
			Formats: []string{apispec.Plain}, Freshness: spec.PerRelease, Tags: []string{"biomart"},
			Examples: ensembl.Examples(apispec.Plain, martquery.MetadataPath+"?type=registry;host=mart.example.org"),
		},
		Handle: handleMetadata, NeverForward: true,
	}
}

func queryEndpoint() ensembl.Endpoint {
	const example = `{"query": "<Query><Dataset name='hsapiens_gene_ensembl'>` +
		`<Filter name='ensembl_gene_id' value='ENSG00000157764'/><Attribute name='ensembl_gene_id'/>` +
		`<Attribute name='external_gene_name'/></Dataset></Query>"}`

	return ensembl.Endpoint{
		Spec: apispec.Endpoint{
			ID: "biomart_query", Group: "BioMart", Method: "POST", Path: martquery.QueryPath,
			Summary:     "Run a BioMart query",
			Description: "The response is TSV, CSV or FASTA, as the query says." + forClients,
			Params:      []apispec.Param{pinParam()},
			Body: &apispec.Body{Safe: true, Fields: []apispec.Param{{Name: "query", Type: apispec.String,
				Required: true, Description: "The query's XML document"}}},
			Formats: []string{apispec.Plain}, Freshness: spec.PerRelease, Tags: []string{"biomart"},
			Examples: []apispec.Example{{Target: martquery.QueryPath, ContentType: apispec.Plain, Body: example}},
		},
		Handle: handleQuery, NeverForward: true,
	}
}

func handleQuery(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	pinned, err := pinOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if reason := whyNoMart(pinned); reason != nil {
		return ensembl.Answer{}, reason
	}

	var document string
	if json.Unmarshal(c.Body["query"], &document) != nil {
		return ensembl.Answer{}, ensembl.BadRequest(`The POST body needs the XML as a string: {"query": "<Query>…"}`)
	}

	q, err := martquery.Parse(document)
	if err != nil {
		return ensembl.Answer{}, ensembl.BadRequest("%s", err)
	}
	return answer(ctx, c, q)
}

const usage = "This is BioMart's web service. Send the XML of a query in the parameter query, " +
	"or begin with type=registry.\n"

// These patterns admit nothing that XML would have to escape. A host has a path if its client appends a fixed port.
var (
	validHost = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^([\w.-]{1,253}|\[[0-9a-fA-F:.]{2,45}\])(:[0-9]{1,5})?(/[\w-]{1,63}){0,4}$`)
	})
	validPath = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(/[\w-]{1,63}){1,8}$`) })
)

func handleMetadata(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r := martquery.Metadata{Type: c.Value("type"), Mart: c.Value("mart"), Dataset: c.Value("dataset")}

	if r.Type == "registry" {
		r.Host, r.Path = cmp.Or(c.Value("host"), unknownHost), cmp.Or(c.Value("path"), martquery.ServicePath)
		port, err := strconv.ParseUint(cmp.Or(c.Value("port"), "80"), 10, 16)
		if err != nil || !validHost().MatchString(r.Host) || !validPath().MatchString(r.Path) {
			return ensembl.Answer{}, ensembl.BadRequest("%sregistry: the host, port or path is invalid; "+
				"write an address like mart.example.org:8000", martquery.MetadataError)
		}
		r.Port = int(port)
	}

	pinned, err := pinOf(c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	if reason := whyNoMart(pinned); reason != nil {
		return refuseMetadata(ctx, c, r, reason)
	}
	if r.Type == "" {
		return ensembl.Answer{Text: []byte(usage)}, nil
	}
	return metadata(ctx, c, r)
}

// whyNoMart says why a request gets no mart at all, or returns nil.
func whyNoMart(p pin) *ensembl.Error {
	if reason := p.refusal(); reason != nil || p.genome != nil {
		return reason
	}
	return genomedb.RefuseFor(advice.No("core", "", advice.AddMartToMirror()),
		"This server has no mart, because it has no local data.")
}

// Package table serves whole tables of genes, transcripts, exons, cross-references and sequences, and converts lists
// of IDs. Ensembl's own REST API has no such endpoints.
package table

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/idlist"
)

// maxIDs limits the list of a POST. That many versioned stable IDs fit in the origin's largest body.
const maxIDs = 100_000

// table is one of the tables.
type table struct {
	name     string
	level    genetable.Level
	subject  string // in summaries
	row      string // what a row is
	biotypes string // whose biotype the filter tests: gene or transcript
	filters  []apispec.Param
	// isFASTA marks the table whose rows are FASTA records. It has its own path, because a POST can choose only a few
	// formats in its URL.
	isFASTA bool

	columns  []column
	defaults []string
}

var ofTranscripts = slices.Concat(transcriptColumns, locationColumns(transcriptOf, "transcript"), geneColumns,
	geneXrefColumns, transcriptXrefColumns)

var tables = []*table{
	{
		name: "genes", level: genetable.Genes, subject: "genes", row: "gene", biotypes: "gene",
		filters: []apispec.Param{maneParam},
		columns: slices.Concat(geneColumns, locationColumns(geneOf, "gene"), geneXrefColumns),
		defaults: []string{"gene_id", "gene_name", "gene_biotype", "chromosome", "start", "end", "strand",
			"gene_description"},
	},
	{
		name: "transcripts", level: genetable.Transcripts, subject: "transcripts", row: "transcript", biotypes: "transcript",
		filters: []apispec.Param{canonicalParam, maneParam, codingParam},
		columns: slices.Concat(ofTranscripts, sequenceColumns),
		defaults: []string{"transcript_id", "transcript_name", "transcript_biotype", "gene_id", "gene_name",
			"chromosome", "start", "end", "strand", "protein_id", "canonical", "mane"},
	},
	{
		name: "exons", level: genetable.Exons, subject: "exons", row: "exon of each transcript", biotypes: "transcript",
		filters: []apispec.Param{canonicalParam, maneParam},
		columns: slices.Concat(exonColumns, locationColumns(exonOf, "exon"), transcriptColumns, geneColumns,
			geneXrefColumns, transcriptXrefColumns),
		defaults: []string{"exon_id", "exon_rank", "transcript_id", "gene_id", "gene_name", "chromosome", "start", "end",
			"strand"},
	},
	{
		name: "xrefs", level: genetable.Xrefs, subject: "cross-references", biotypes: "gene",
		row:     "external record of a gene, transcript or protein",
		filters: []apispec.Param{externalDBParam, canonicalParam, maneParam},
		columns: slices.Concat(xrefColumns, geneColumns, locationColumns(geneOf, "gene"), transcriptColumns),
		defaults: []string{"gene_id", "gene_name", "transcript_id", "protein_id", "external_db", "external_id",
			"external_name"},
	},
	{
		name: "sequences", level: genetable.Transcripts, subject: "sequences", biotypes: "transcript", isFASTA: true,
		row:      "transcript that has the sequence, as a FASTA record with the columns in its title",
		filters:  []apispec.Param{typeParam, canonicalParam, maneParam, codingParam},
		columns:  ofTranscripts,
		defaults: []string{"gene_id", "gene_name", "transcript_id"},
	},
}

// Module returns the module's endpoints.
func Module() ensembl.Module {
	var endpoints []ensembl.Endpoint
	for _, t := range tables {
		endpoints = append(endpoints, t.get(), t.forLists().post())
	}
	return ensembl.NewModule("table", endpoints)
}

var (
	speciesParam = spec.Path("species", "Species name or alias", "homo_sapiens", "human")
	regionParam  = apispec.Param{Name: "region", In: apispec.InQuery, Type: apispec.String, Repeated: true,
		Description: "Keep the rows that overlap this interval or sequence", Examples: []string{"7:1-100000", "X"}}
	canonicalParam = spec.Flag("canonical", "Keep only the canonical transcript of each gene")
	maneParam      = spec.Flag("mane",
		"Keep only MANE Select and MANE Plus Clinical transcripts, and the genes that have one")
	codingParam     = spec.Flag("coding", "Keep only the transcripts that have a protein")
	externalDBParam = spec.Query("external_db", "Keep the records of these external databases, separated by commas",
		"HGNC", "EntrezGene,Uniprot/SWISSPROT")
	limitParam = apispec.Param{Name: "limit", In: apispec.InQuery, Type: apispec.Integer,
		Description: "Stop after this many rows", Examples: []string{"20"}}
	rawParam = spec.Flag("raw",
		"In TSV and CSV, put no apostrophe before cells that a spreadsheet would run as a formula")
	inputDBParam = spec.Query("input_db", "Read the IDs only as those of this external database", "EntrezGene")

	inputColumnParam = spec.Query(idlist.ColumnParam, "If the body is a table as text: the title or number of the "+
		"column with the IDs, or all if every cell is an ID")
)

func (t *table) get() ensembl.Endpoint {
	e := t.endpoint(nil)
	e.Spec.ID, e.Spec.Method = "table_"+t.name, "GET"
	e.Spec.Summary = "Export a table of " + t.subject
	e.Spec.Description = "The table has a row for each " + t.row + ", in the order of the genes' positions."

	path := "/table/human/" + t.name
	e.Spec.Examples = ensembl.Examples(e.Spec.Formats[0], path+"?region=7:1-100000;limit=20")
	e.Elsewhere = ensembl.Examples(e.Spec.Formats[0], path+"?region=6:1000000-2000000;limit=20")
	return e
}

// forLists returns the table with the further column that a list of IDs can choose.
func (t *table) forLists() *table {
	wider := *t
	wider.columns = slices.Concat(t.columns, []column{itemColumn})
	return &wider
}

func (t *table) post() ensembl.Endpoint {
	e := t.endpoint(inputColumns)
	e.Spec.ID, e.Spec.Method = "table_"+t.name+"_post", "POST"
	e.Spec.Summary = "Convert a list of IDs or symbols to a table of " + t.subject
	e.Spec.Description = "The table has a row for each " + t.row + ", in the order of the list. " +
		"An ID without results has one row, whose column match says why. " +
		"The body may also be a list or a table as text."

	e.TakesInputOf = []string{"lookup", "xrefs"}
	e.Spec.Params = append(e.Spec.Params, inputDBParam, inputColumnParam)
	e.Spec.Body = &apispec.Body{ListOf: "ids", MaxItems: maxIDs, Safe: true, PlainList: true}
	e.Spec.Body.Fields = []apispec.Param{{
		Name: "ids", Type: apispec.String, Required: true, Repeated: true,
		Description: "Stable IDs of genes, transcripts, proteins or exons; symbols; synonyms; or IDs of external databases",
	}}

	e.Spec.Examples = []apispec.Example{{Target: "/table/human/" + t.name + "?limit=20", ContentType: e.Spec.Formats[0],
		Body: `{"ids": ["ENST00000380152", "BRAF"]}`}}
	return e
}

// endpoint returns what GET and POST have in common.
func (t *table) endpoint(fixed []column) ensembl.Endpoint {
	columns := apispec.Param{Name: "columns", In: apispec.InQuery, Type: apispec.String,
		Default:     strings.Join(t.defaults, ","),
		Description: "Columns to send, separated by commas. Choose from " + t.columnNames(),
		Examples:    []string{strings.Join(t.defaults[:3], ",")}}
	biotype := apispec.Param{Name: "biotype", In: apispec.InQuery, Type: apispec.String,
		Description: "Keep these " + t.biotypes + " biotypes, separated by commas", Examples: []string{"protein_coding"}}

	formats, options := []string{apispec.TSV, apispec.CSV, apispec.NDJSON}, []apispec.Param{limitParam, rawParam}
	if t.isFASTA {
		formats, options = []string{apispec.FASTA}, []apispec.Param{limitParam}
	}

	return ensembl.Endpoint{
		Spec: apispec.Endpoint{
			Group: "Tables", Path: "/table/{species}/" + t.name,
			Params:    slices.Concat([]apispec.Param{speciesParam, columns, biotype, regionParam}, t.filters, options),
			Columns:   t.describe(fixed),
			Formats:   formats,
			Freshness: spec.PerRelease, Tags: []string{"table", "species:{species}"},
		},
		Handle: t.handle, Uses: t.uses, Substitute: explainAbsence,
	}
}

func (t *table) columnNames() string {
	var names []string
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	return strings.Join(names, ", ")
}

// describe returns the catalogue's list of columns.
func (t *table) describe(fixed []column) (list []apispec.Column) {
	for i, c := range slices.Concat(fixed, t.columns) {
		described := apispec.Column{Name: c.name, Type: apispec.String, Description: c.description,
			List: c.list != nil, Default: slices.Contains(t.defaults, c.name), Fixed: i < len(fixed)}
		if c.number != nil {
			described.Type = apispec.Integer
		}
		list = append(list, described)
	}
	return list
}

func (t *table) handle(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, err := t.parse(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if err := r.traceMissingXrefs(ctx, c); err != nil {
		return ensembl.Answer{}, err
	}

	return ensembl.Answer{
		Stream: &ensembl.Stream{Length: -1, Write: r.write},
		Tags:   []string{"species:" + r.export.DB.Owner},
	}, nil
}

// explainAbsence responds if the request needs an upstream server that has no tables, or that may not get the IDs.
func explainAbsence(_ context.Context, c ensembl.Call, _ ensembl.Upstream) (ensembl.Answer, error) {
	const message = "Tables need local data, and this server uses none for the species '%s'. It cannot get the " +
		"table from its upstream server. POST /lookup/id and POST /lookup/symbol convert lists of IDs."

	species := c.Path["species"]
	refusal := genomedb.RefuseFor(advice.No("core", species, advice.AddToMirror(species)), message, species)
	refusal.Status = http.StatusNotFound
	return ensembl.Answer{}, refusal
}

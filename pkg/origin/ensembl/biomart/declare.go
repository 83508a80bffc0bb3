package biomart

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
)

// dataset is the gene dataset of one species.
type dataset struct {
	name    string // hsapiens_gene_ensembl
	prefix  string // hsapiens
	species *genomedb.Species
	genome  *genomedb.Registry

	loadable ensembl.Loadable // the request's
}

// hasTitlesOf116 reports whether the dataset has the titles that release 116 has changed. Earlier data keeps its own,
// because pybiomart names a result's columns by them.
func (d *dataset) hasTitlesOf116() bool { return d.species.Release >= 116 }

// schema holds the attributes and filters of a dataset. Metadata and queries both read it.
//
// It also lists what Ensembl offers but this server has not loaded. biomaRt refuses a name that the metadata lacks
// before it sends the query, so its user would never see the error that says what to load. What Ensembl lacks for
// the species is declared too, but [unlisted].
type schema struct {
	*dataset
	summary    *genetable.Summary
	attributes []*attribute
	filters    []*filter

	// hidesCopiesOnY leaves out GENCODE's second copies of the genes that X and Y share.
	hidesCopiesOnY bool

	// explainers are asked about a name that is not declared. They return the error that says what to load, or nil.
	explainers []func(name string) error
}

// declarers fill a schema, in the order of the metadata. They run for each request, so they cache what they query.
var declarers = []func(context.Context, *schema) error{
	declareModels,
	declareLocations,
	declareOntology,
	declareDomains,
	declareExternalIDs,
	declareHomologues,
	declareSequences,
	declareNeedOfExons,
	declareUnsupported,
	declareEnsemblValues,
	declareOldNames,
}

// schema returns the attributes and filters that a query may have.
func (d *dataset) schema(ctx context.Context) (*schema, error) {
	return d.declare(ctx, d.summaryForQueries)
}

// declare returns the attributes and filters of the data in a summary.
func (d *dataset) declare(ctx context.Context, summary func(context.Context) (*genetable.Summary, error)) (
	_ *schema, err error) {
	core := d.species.Core()
	if err := core.CheckHeld(ctx); err != nil {
		return nil, err
	}
	if !datakind.HasGenes(core) {
		return nil, genomedb.RefuseFor(core.Advice().NoCoreTables(), "No genes are loaded for %s.", d.species.Name)
	}

	s := &schema{dataset: d}
	s.summary, err = summary(ctx)
	if err != nil {
		return nil, err
	}

	for _, declare := range declarers {
		if err := declare(ctx, s); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// hasGene reports whether Ensembl's mart has rows for such a gene.
func (s *schema) hasGene(g *genetable.Gene) bool {
	isCopy := s.hidesCopiesOnY && strings.HasSuffix(g.ID, "_PAR_Y")
	return !isCopy && !genetable.IsLRG(g.Source, g.Biotype)
}

// attribute returns the attribute with a name, or nil.
func (s *schema) attribute(name string) *attribute {
	for _, a := range s.attributes {
		if a.name == name {
			return a
		}
	}
	return nil
}

// filter returns the filter with a name, or nil.
func (s *schema) filter(name string) *filter {
	for _, f := range s.filters {
		if f.name == name {
			return f
		}
	}
	return nil
}

// level is the subject of a row. The deepest level that a query touches gives its rows. A transcript has at most one
// protein, so proteins need no level of their own.
type level int

const (
	geneLevel level = iota
	transcriptLevel
	exonLevel
)

// pageSet says on which pages the metadata lists an attribute. A query may mix pages.
type pageSet uint

const (
	featurePage pageSet = 1 << iota
	structurePage
	homologPage
	sequencePage
)

// row is what an attribute or a filter reads. The features below its level are nil.
type row struct {
	gene       *genetable.Gene
	transcript *genetable.Transcript
	exon       *genetable.Exon
	record     any // of the side table of the attribute or filter; never nil for one that has a table
}

// provider says where the values of an attribute or filter come from.
type provider struct {
	level   level
	details genetable.Details // the optional fields that it reads
	table   *sideTable        // nil if each row has one value

	check check // nil if the data is always there; it runs before any row is read
}

// attribute is a column. It has either cell or sequence.
type attribute struct {
	name, display, description string
	pages                      pageSet
	provider

	// cell appends the plain value, and should not allocate. It is not called if the side table has no record.
	cell func(b []byte, r *row) []byte

	// sequence makes the attribute the first column, with a row for each feature of its level. Other columns then
	// join their values with ";". settings has the values of the query's filters that are settings, by name.
	sequence func(ctx context.Context, d *dataset, settings map[string][]string) (sequenceReader, error)

	// pointer marks a name that clients expect among the attributes, but that is the filter of the same name.
	pointer bool
	// identifies is set if no two genes share a value, and none is empty.
	identifies bool
}

// sequenceReader serves one run of a query.
type sequenceReader interface {
	// appendSequence appends the letters of a row, or nothing if it has no such sequence.
	appendSequence(ctx context.Context, b []byte, r *row) ([]byte, error)
}

// sideTable gives a feature any number of records. Each table of a query multiplies its rows, and a feature without
// records keeps one row with empty cells. Attributes and filters that point to the same table read the same record.
type sideTable struct {
	// open starts one run of a query.
	open func(context.Context, *dataset) (sideReader, error)
	// request, if set, asks for records that are read with the genes.
	request func(*genetable.Reader)
	// species is the production name of the other species whose genes the records describe, or "".
	species string
}

// recordsFunc is a sideReader of records that are read with the genes.
type recordsFunc func(records []any, r *row) []any

func (f recordsFunc) load(context.Context, []*genetable.Gene) error { return nil }
func (f recordsFunc) appendRecords(records []any, r *row) []any     { return f(records, r) }

// coreTable returns the side table whose records are the elements of a list. Each record is a *T.
func coreTable[T any](request func(*genetable.Reader), list func(*row) []T) *sideTable {
	reader := recordsFunc(func(records []any, r *row) []any {
		elements := list(r)
		for i := range elements {
			records = append(records, &elements[i])
		}
		return records
	})

	open := func(context.Context, *dataset) (sideReader, error) { return reader, nil }
	return &sideTable{open: open, request: request}
}

// sideReader serves one run of a query.
type sideReader interface {
	// load is called for each page of genes, before their rows.
	load(ctx context.Context, genes []*genetable.Gene) error
	// appendRecords appends the records of a row's feature. They should be pointers, which need no allocation.
	appendRecords(records []any, r *row) []any
}

// filterType is the type of a filter in the metadata.
type filterType string

const (
	textFilter        filterType = "text"
	listFilter        filterType = "list"
	idListFilter      filterType = "id_list"
	booleanFilter     filterType = "boolean"
	booleanListFilter filterType = "boolean_list"
)

// filter restricts the rows. A boolean filter with a side table and no cell asks whether a feature has any record.
type filter struct {
	name, display, description string
	kind                       filterType
	operators                  string // "" means the usual ones of the type
	provider

	// cell appends the value that must equal one of the query's, ignoring case. For a boolean filter, it appends
	// anything if the row has the property.
	cell func(b []byte, r *row) []byte

	// test replaces the comparison of cell.
	test conditionMaker

	// choose avoids a pass over all genes. Without cell and test, all that it finds pass.
	choose indexSearch

	// by is the kind of name that an ID filter takes, and 0 for any other filter.
	by genetable.By

	// options lists the values that occur.
	options func(context.Context, *dataset) ([]string, error)

	// setting marks a filter that keeps all rows, and whose values go to [attribute.sequence].
	setting bool
}

// conditionMaker turns a filter's values into a condition.
type conditionMaker func(ctx context.Context, d *dataset, values []string) (condition, error)

// indexSearch finds the features that may pass a filter, through an index. all has the values of all filters, by name.
type indexSearch func(ctx context.Context, d *dataset, values []string,
	all map[string][]string) (*genetable.Choice, error)

func (f *filter) isBoolean() bool { return f.kind == booleanFilter || f.kind == booleanListFilter }

// addIDFilter makes an attribute a filter of the same name. source is that of [genetable.Choose].
func (s *schema) addIDFilter(a *attribute, display string, by genetable.By, source string) {
	s.filters = append(s.filters, &filter{name: a.name, display: display, kind: idListFilter,
		description: "Keeps the rows with any of these values", provider: a.provider, cell: a.cell,
		choose: chooseBy(by, source), by: by})
}

func chooseBy(by genetable.By, source string) indexSearch {
	return func(ctx context.Context, d *dataset, values []string, _ map[string][]string) (*genetable.Choice, error) {
		return genetable.Choose(ctx, d.species.Core(), by, source, values)
	}
}

// addPresenceFilter adds the filter that asks whether a feature has any record of a side table.
func (s *schema) addPresenceFilter(name, display string, source provider) {
	s.filters = append(s.filters, &filter{name: name, display: display, kind: booleanListFilter,
		description: "Keeps the features that have such a record, or those that have none", provider: source})
}

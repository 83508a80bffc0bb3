package biomart

import (
	"context"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/genetable"
)

// dataset is the gene dataset of one species.
type dataset struct {
	name    string // hsapiens_gene_ensembl
	prefix  string // hsapiens
	species *genomedb.Species
	genome  *genomedb.Registry
}

// schema holds the attributes and filters of a dataset. Metadata and queries both read it.
//
// It also lists what Ensembl offers but this server has not loaded. biomaRt refuses a name that the metadata lacks
// before it sends the query, so its user would never see the error that says what to load.
type schema struct {
	*dataset
	attributes []*attribute
	filters    []*filter

	// explainers are asked about a name that is not declared. They return the error that says what to load, or nil.
	explainers []func(name string) error
}

// declarers fill a schema, in the order of the metadata. They run for each request, so they cache what they query.
var declarers = []func(context.Context, *schema) error{}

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

// source says where the values of an attribute or filter come from.
type source struct {
	level   level
	details genetable.Details // the optional fields that it reads
	table   *sideTable        // nil if each row has one value

	// check, if set, returns an [*ensembl.Error] that says what to load if the dataset lacks the data.
	check func(context.Context, *dataset) error
}

// attribute is a column. It has either cell or sequence.
type attribute struct {
	name, display, description string
	pages                      pageSet
	source

	// cell appends the plain value, and should not allocate. It is not called if the side table has no record.
	cell func(b []byte, r *row) []byte

	// sequence makes the attribute the first column, with a row for each feature of its level. Other columns then
	// join their values with ";". settings has the values of the query's filters that are settings, by name.
	sequence func(ctx context.Context, d *dataset, settings map[string][]string) (sequenceReader, error)

	// pointer marks a name that clients expect among the attributes, but that is the filter of the same name.
	pointer bool
}

// sequenceReader serves one run of a query.
type sequenceReader interface {
	// load is called for each page of genes, before their rows.
	load(ctx context.Context, genes []*genetable.Gene) error
	// appendSequence appends the letters of a row, or nothing if it has no such sequence.
	appendSequence(ctx context.Context, b []byte, r *row) ([]byte, error)
}

// sideTable gives a feature any number of records. Each table of a query multiplies its rows, and a feature without
// records keeps one row with empty cells. Attributes and filters that point to the same table read the same record.
type sideTable struct {
	// open starts one run of a query.
	open func(context.Context, *dataset) (sideReader, error)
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

// filter restricts the rows. It has one of cell, test and setting, unless it is a boolean filter with a side table.
// Such a filter asks whether the feature has any record.
type filter struct {
	name, display, description string
	kind                       filterType
	operators                  string // "" means the usual ones of the type
	source

	// cell appends the value that must equal one of the query's, ignoring case. For a boolean filter, it appends
	// anything if the row has the property.
	cell func(b []byte, r *row) []byte

	// test turns the query's values into a condition.
	test func(ctx context.Context, d *dataset, values []string) (func(*row) bool, error)

	// setting marks a filter that keeps all rows, and whose values go to [attribute.sequence].
	setting bool
}

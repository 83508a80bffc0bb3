// Package martquery reads the requests of BioMart's web service, and writes them in a canonical form.
//
// The service has one path, [ServicePath], and breaks the API's rules: it takes forms, its errors have status 200, and
// its registry names the client's Host. So that path is no endpoint. The first server that a request reaches, edge or
// origin, calls [Translate] to get an ordinary request for [QueryPath] or [MetadataPath]. A [Writer] translates the
// response back. Everything in between, from cache keys to replicas, treats those two endpoints like any other.
package martquery

// Query is the XML document of a query, without what does not change its result.
type Query struct {
	Format          Format
	Header          bool // the first line has the attributes' display names
	UniqueRows      bool
	Count           bool // the result is the number of genes
	CompletionStamp bool // the last line is "[success]"

	// Datasets has one element, or two that are joined by orthology.
	Datasets []Dataset
}

// Format is the format of a result.
type Format string

const (
	TSV   Format = "TSV"
	CSV   Format = "CSV"
	FASTA Format = "FASTA"
)

// Dataset is the part of a query that concerns one dataset.
type Dataset struct {
	Name       string
	Attributes []string // in the order of the columns
	Filters    []Filter // sorted by name
}

// Filter restricts the rows. It has either Values or Excluded.
type Filter struct {
	Name     string
	Values   []string // sorted and distinct; a row must match one
	Excluded Excluded
}

// Excluded is the setting of a boolean filter.
type Excluded int

const (
	NotSet Excluded = iota
	Only            // excluded="0" keeps the objects that have the property
	Others          // excluded="1" keeps those that lack it
)

// Metadata is a request for the registry, or for a description of a mart or dataset.
type Metadata struct {
	Type    string // registry, version, datasets, attributes, filters or configuration
	Mart    string // for version and datasets
	Dataset string // for attributes, filters and configuration

	// Host, Path and Port say where the client reached the service. Only a request for the registry has them.
	Host string
	Path string
	Port int
}

package biomart

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"html"
	"maps"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/martquery"
)

// version is that of the BioMart software whose protocol the module speaks.
const version = "0.7"

// page is a page of attributes.
type page struct {
	bit                  pageSet
	name, title, formats string
}

const tableFormats = "txt,csv,tsv"

var pages = []page{
	{featurePage, "feature_page", "Features", tableFormats},
	{structurePage, "structure", "Structures", tableFormats},
	{homologPage, "homologs", "Homologues", tableFormats},
	{sequencePage, "sequences", "Sequences", "fasta"},
}

// defaultAttributes are the columns that a client asks for if its user names none.
var defaultAttributes = []string{"ensembl_gene_id", "ensembl_gene_id_version", "ensembl_transcript_id",
	"ensembl_transcript_id_version"}

// appendRegistry lists the marts. Clients compare its first bytes, so it has no XML declaration.
func appendRegistry(ctx context.Context, b []byte, c ensembl.Call, r martquery.Metadata) []byte {
	var release, databaseSuffix string
	if c.Genome.ReleaseName() != genomedb.NoRelease {
		release = " " + c.Genome.ReleaseName()
		databaseSuffix = "_" + c.Genome.ReleaseName()
	}

	isDefault := "1"

	b = append(b, "\n<MartRegistry>\n"...)
	for _, m := range listedMarts(ctx, c) {
		b = append(b, "  "...)
		b = appendTag(b, "MartURLLocation", " />\n", "database", m.database+databaseSuffix, "default", isDefault,
			"displayName", m.title+release, "host", r.Host, "includeDatasets", "", "martUser", "", "name", m.name,
			"path", r.Path, "port", fmt.Sprint(r.Port), "serverVirtualSchema", "default", "visible", "1")
		isDefault = ""
	}
	return append(b, "</MartRegistry>\n"...)
}

// appendTag appends the start of an element, its pairs of names and values, and end.
func appendTag(b []byte, name, end string, pairs ...string) []byte {
	b = append(append(b, '<'), name...)
	for pair := range slices.Chunk(pairs, 2) {
		b = fmt.Appendf(b, ` %s="%s"`, pair[0], html.EscapeString(strings.Map(blankControl, pair[1])))
	}
	return append(b, end...)
}

// appendFields appends a line of a list.
func appendFields(b []byte, fields ...string) []byte {
	for i, field := range fields {
		if i > 0 {
			b = append(b, '\t')
		}
		b = finishCell(append(b, field...), len(b), martquery.TSV)
	}
	return append(b, '\n')
}

// listedDataset is a line of the list of datasets.
type listedDataset struct{ title, assembly, modified string }

// loadableDataset describes the dataset of a species of which only the name is known.
func loadableDataset(species string, release int) listedDataset {
	const assembly = "not loaded yet"

	title := knownspecies.DisplayName(species, release) + " genes (" + assembly + ")"
	return listedDataset{title, assembly, time.Unix(0, 0).UTC().Format(time.DateTime)}
}

func appendDatasets(b []byte, byName map[string]listedDataset) []byte {
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		d := byName[name]
		b = append(b, " \n"...)
		b = appendFields(b, "TableSet", name, d.title, "1", d.assembly, "200", "50000", "default", d.modified)
	}
	return b
}

// modified returns the month of the gene set's last update. All origins with the same data must agree on it.
func (d *dataset) modified() string {
	month, err := time.Parse("2006-01", fmt.Sprintf("%.7s", d.species.Core().MetaFirst("genebuild.last_geneset_update")))
	if err != nil {
		month = time.Unix(0, 0).UTC()
	}
	return month.Format(time.DateTime)
}

// tableName returns what the lists give as the table of an attribute or filter. No client uses it.
func (s *schema) tableName(source *provider) string {
	subject := [...]string{geneLevel: "gene", transcriptLevel: "transcript", exonLevel: "exon"}[source.level]
	if source.table != nil {
		return s.name + "__" + subject + "__dm"
	}
	return s.name + "__" + subject + "__main"
}

// describe returns a description, with a remark if the data is not loaded. It is "" for what is [unlisted].
func (s *schema) describe(ctx context.Context, description string, source *provider) (string, error) {
	if source.check == nil {
		return description, nil
	}

	err := source.check(ctx, s.dataset)
	switch {
	case errors.As(err, new(unlisted)):
		return "", nil

	// A query would load the data, so the list does not tell whether an earlier one has.
	case s.loadsOnDemand() && isDownloadable(err):
		return description, nil

	case isUsageError(err):
		return description + " (not loaded on this server)", nil
	}
	return description, err
}

func isDownloadable(err error) bool {
	refusal, isRefusal := errors.AsType[*genomedb.Refusal](err)
	if !isRefusal || refusal.Unloaded == nil {
		return false
	}
	return refusal.Unloaded.Missing[0].IsDownloadable()
}

func (s *schema) appendAttributes(ctx context.Context, b []byte) ([]byte, error) {
	for _, p := range pages {
		for _, a := range s.attributes {
			if a.pages&p.bit == 0 {
				continue
			}

			description, err := s.describe(ctx, a.description, &a.provider)
			if err != nil {
				return nil, err
			}
			if description == "" {
				continue
			}

			b = appendFields(b, a.name, a.display, description, p.name, p.formats, s.tableName(&a.provider), a.name)
		}
	}
	return append(b, '\n'), nil
}

var usualOperators = map[filterType]string{
	textFilter: "=", listFilter: "=", idListFilter: "=,in",
	booleanFilter: "only,excluded", booleanListFilter: "only,excluded",
}

func (s *schema) appendFilters(ctx context.Context, b []byte) ([]byte, error) {
	for _, f := range s.filters {
		if f.setting { // Ensembl lists these among the attributes
			continue
		}

		description, err := s.describe(ctx, f.description, &f.provider)
		if err != nil {
			return nil, err
		}
		if description == "" {
			continue
		}

		options, err := s.optionsOf(ctx, f)
		if err != nil {
			return nil, err
		}

		b = appendFields(b, f.name, f.display, "["+strings.Join(options, ",")+"]", description, "filters",
			string(f.kind), cmp.Or(f.operators, usualOperators[f.kind]), s.tableName(&f.provider), f.name)
	}
	return append(b, '\n'), nil
}

func (s *schema) optionsOf(ctx context.Context, f *filter) ([]string, error) {
	switch {
	case f.kind == booleanFilter:
		return []string{"only", "excluded"}, nil
	case f.options != nil:
		return f.options(ctx, s.dataset)
	}
	return nil, nil
}

// appendConfiguration describes the dataset in XML. Clients look for descriptions at exactly this depth.
func (s *schema) appendConfiguration(ctx context.Context, b []byte) (_ []byte, err error) {
	b = append(b, "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<!DOCTYPE DatasetConfig>\n"...)
	b = appendTag(b, "DatasetConfig", ">\n", "dataset", s.name, "description", "Ensembl Genes", "displayName", s.title(),
		"interfaces", "default", "internalName", "default", "martUsers", "default", "modified", s.modified(),
		"softwareVersion", "0.6", "type", "TableSet", "version", s.assembly(), "visible", "1")

	b, err = s.appendFilterPage(ctx, b)
	if err != nil {
		return nil, err
	}

	for _, p := range pages {
		b, err = s.appendAttributePage(ctx, b, p)
		if err != nil {
			return nil, err
		}
	}
	return append(b, "</DatasetConfig>\n"...), nil
}

func (s *schema) appendFilterPage(ctx context.Context, b []byte) ([]byte, error) {
	for _, element := range []string{"FilterPage", "FilterGroup", "FilterCollection"} {
		b = appendTag(b, element, ">\n", "internalName", "filters", "displayName", "Filters")
	}

	for _, f := range s.filters {
		description, err := s.describe(ctx, f.description, &f.provider)
		if err != nil {
			return nil, err
		}
		if description == "" {
			continue
		}

		kind := f.kind
		if f.isBoolean() { // pybiomart sends "excluded" only for this type
			kind = booleanFilter
		}
		b = appendTag(b, "FilterDescription", " />\n", "internalName", f.name, "displayName", f.display,
			"description", description, "type", string(kind), "legal_qualifiers", cmp.Or(f.operators, usualOperators[kind]))
	}
	return append(b, "</FilterCollection>\n</FilterGroup>\n</FilterPage>\n"...), nil
}

func (s *schema) appendAttributePage(ctx context.Context, b []byte, p page) ([]byte, error) {
	b = appendTag(b, "AttributePage", ">\n", "internalName", p.name, "displayName", p.title, "outFormats", p.formats)
	for _, element := range []string{"AttributeGroup", "AttributeCollection"} {
		b = appendTag(b, element, ">\n", "internalName", p.name, "displayName", p.title)
	}

	for _, a := range s.attributes {
		if a.pages&p.bit == 0 {
			continue
		}

		description, err := s.describe(ctx, a.description, &a.provider)
		if err != nil {
			return nil, err
		}
		if description == "" {
			continue
		}

		pairs := []string{"internalName", a.name, "displayName", a.display, "description", description}

		// pybiomart keeps the last description of a name, and reads defaults only on the first page.
		isFirstListing := a.pages&(p.bit-1) == 0
		isLoaded := description == a.description
		isDefault := isLoaded && slices.Contains(defaultAttributes, a.name)

		switch {
		case isDefault && !isFirstListing:
			continue
		case isDefault:
			pairs = append(pairs, "default", "true")
		case a.pointer:
			pairs = append(pairs, "pointerFilter", a.name, "pointerDataset", s.name)
		}
		b = appendTag(b, "AttributeDescription", " />\n", pairs...)
	}
	return append(b, "</AttributeCollection>\n</AttributeGroup>\n</AttributePage>\n"...), nil
}

package load

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/homologyschema"
	"mirrornet/pkg/genome/load/generate"
	"mirrornet/pkg/genome/load/homologytsv"
)

// HomologyFile is one of Ensembl's TSV files of homologies. It may be plain or gzip.
type HomologyFile struct {
	Path string
	// Species is the production name of the species in whose folder the site has the file. It matters only if the file
	// has no rows. The default is the name of the file's folder.
	Species string
	// URL is the origin of a downloaded file, or "".
	URL string
}

// HomologyReport counts the rows that a file has for one species.
type HomologyReport struct {
	Species    string `json:"species"`
	Collection string `json:"collection"` // such as protein_default
	Rows       int64  `json:"rows"`
	Partners   int    `json:"other_species"`
}

// addHomologies writes the database of the homologies for loaded data, if there are such files.
func (a *addition) addHomologies(ctx context.Context) ([]Loaded, error) {
	if len(a.config.Homologies) == 0 {
		return nil, nil
	}
	return a.writeHomologyTables(ctx, a.earlier)
}

// writeHomologies writes the database of the homologies for a genome that is being loaded, if there are such files.
func (g *genomeLoader) writeHomologies(ctx context.Context) ([]Loaded, error) {
	if len(g.config.Homologies) == 0 {
		return nil, nil
	}

	earlier := g.openEarlier(ctx)
	if earlier != nil {
		defer earlier.Close()
	}
	return g.writeHomologyTables(ctx, earlier)
}

// writeHomologyTables writes the rows of the new files, and those in earlier that stay. earlier may be nil.
func (g *genomeLoader) writeHomologyTables(ctx context.Context, earlier *genomedb.Registry) ([]Loaded, error) {
	schema, err := mysqldump.ParseSchema("homologies.sql", strings.NewReader(homologyschema.SQL))
	if err != nil {
		return nil, err
	}

	var store homologytsv.Writer
	fillBlocks := func(rows *generate.Rows) error {
		store.Blocks = rows

		for _, f := range g.config.Homologies {
			if err := g.readHomologies(ctx, &store, f); err != nil {
				return err
			}
		}
		return store.Keep(ctx, earlier, g.note)
	}

	tables := []generate.Table{
		{Definition: &schema.Tables[0], Columns: homologytsv.BlockColumns, Fill: fillBlocks, Compressed: "data"},
		{Definition: &schema.Tables[1], Columns: []string{"meta_key", "meta_value"}, Fill: store.FillMeta},
	}
	entry := genomedb.Entry{Name: homologyschema.Name, Owner: homologyschema.Owner, Kind: homologyschema.Kind}

	loaded, err := g.writeDatabase(ctx, entry, tables)
	if err == nil {
		store.NoteGaps(g.note)
	}
	return loaded, err
}

func (g *genomeLoader) readHomologies(ctx context.Context, store *homologytsv.Writer, f HomologyFile) error {
	in, err := g.open(ctx, "homologies", f.Path)
	if err != nil {
		return err
	}
	defer in.Close()

	parts, err := store.Add(homologytsv.Input{Path: f.Path, Species: f.Species, Text: in, Note: g.note,
		SkipsOdd: g.homologySources != nil, WholeFolder: g.hasWholeFolder(f.Species),
		Progress: func() { g.step("reading the homologies") },
		Source: func() genomedb.SourceFile {
			source := in.sourceFile()
			source.URL = f.URL
			return source
		}})

	for _, part := range parts {
		report := HomologyReport{Species: part.Species, Collection: part.Collection}
		for other, rows := range part.Rows {
			report.Rows += rows
			if other != part.Species {
				report.Partners++
			}
		}
		g.homologyReports = append(g.homologyReports, report)
	}
	return err
}

package load

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirrornet/pkg/genome/load/coredb"
	"mirrornet/pkg/util/textfile"
	"mirrornet/pkg/util/words"
)

// xrefFiles returns the paths of all tables of cross-references, each once.
func (c GenomeConfig) xrefFiles() (paths []string) {
	for _, path := range append([]string{c.Xrefs}, c.MoreXrefs...) {
		if path != "" && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// withXrefTables calls write while the core database can read the tables. It then lists them among the sources.
func (g *genomeLoader) withXrefTables(ctx context.Context, write func() error) error {
	var inputs []*input
	for _, path := range g.config.xrefFiles() {
		in, err := g.open(ctx, "xrefs", path)
		if err != nil {
			return err
		}
		defer in.Close()

		inputs = append(inputs, in)
		isDownload := g.config.URLs[path] != "" // nobody asked for it, and nobody should edit it
		g.core.XrefTables = append(g.core.XrefTables, &coredb.XrefTable{File: path, Text: in, Optional: isDownload})
	}

	if err := write(); err != nil {
		return err
	}

	for _, in := range inputs {
		if err := g.recordSource(in); err != nil {
			return err
		}
	}
	return nil
}

// xrefRows counts the loaded rows of all tables.
func (g *genomeLoader) xrefRows() (rows int) {
	for _, table := range g.core.XrefTables {
		rows += table.Rows
	}
	return rows
}

// xrefWarnings names the rows that were skipped, and the databases that may not be served as Ensembl serves them.
func (g *genomeLoader) xrefWarnings() (doubts []string) {
	const mostNamed = 30

	for _, table := range g.core.XrefTables {
		if table.Unusable != nil {
			doubts = append(doubts, fmt.Sprintf("left out the site's table of cross-references, and --xrefs can add "+
				"another later: %v", table.Unusable))
			continue
		}

		if table.Rows == 0 {
			doubts = append(doubts, table.File+" has a header, but no rows")
		}
		if table.Skipped.Odd > 0 {
			doubts = append(doubts, fmt.Sprintf("skipped %s of cross-references, first %v",
				words.Count(table.Skipped.Odd, "odd row"), table.Skipped.FirstOdd))
		}
		if table.Skipped.Empty > 0 {
			doubts = append(doubts, fmt.Sprintf("%s: skipped %s whose accession is empty or NA", table.File,
				words.Count(table.Skipped.Empty, "row")))
		}
		if table.Skipped.Foreign > 0 {
			doubts = append(doubts, fmt.Sprintf("%s: %s another encoding than UTF-8 (first in line %d), so some characters "+
				"became U+FFFD; %s", table.File, words.Count(table.Skipped.Foreign, "row has", "rows have"),
				table.Skipped.FirstForeignLine, textfile.Advice))
		}
		if table.UnknownRows > 0 {
			doubts = append(doubts, fmt.Sprintf("%s: skipped %s whose stable ID is not in the annotation",
				table.File, words.Count(table.UnknownRows, "row")))
		}
		if table.OtherVersions > 0 {
			doubts = append(doubts, fmt.Sprintf("%s: skipped %s whose transcript has another version in the annotation; "+
				"take the table of the MANE release that belongs to it", table.File, words.Count(table.OtherVersions, "pair")))
		}

		var unknown []string
		for _, name := range slices.Sorted(maps.Keys(table.UnknownDatabases)) {
			unknown = append(unknown, fmt.Sprintf("%q (%s)", name, words.Count(table.UnknownDatabases[name], "row")))
		}
		if len(unknown) > mostNamed {
			unknown = append(unknown[:mostNamed], fmt.Sprintf("and %d more", len(unknown)-mostNamed))
		}

		if len(unknown) > 0 {
			doubts = append(doubts, fmt.Sprintf("%s: these unknown databases keep their names, and their entries may "+
				"be on a protein where Ensembl has them on its transcript: %s", table.File, strings.Join(unknown, ", ")))
		}
	}
	return doubts
}

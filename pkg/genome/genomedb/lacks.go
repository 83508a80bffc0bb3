package genomedb

import (
	"context"
	"net"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// missingKey is the key in a database's manifest entry that lists the tables for which its dump had no file.
const missingKey = "mirrornet.missing_tables"

// EnsemblLacks reports whether Ensembl is known to have no database of a kind, such as variation or funcgen, for the
// species in its release. Variants from VCF files do not change that. A replica need not hold the species.
func (s *Species) EnsemblLacks(kind string) bool {
	d, isLoaded := s.Database(kind)
	hasDump := isLoaded && len(d.vcfs) == 0

	return !hasDump && slices.Contains(s.Core().ensemblLacks, fold(kind))
}

// LacksTable reports whether the rows of a table were not loaded, because of --allow-missing-tables or --skip-tracks.
// A replica need not hold the database.
func (d *Database) LacksTable(name string) bool {
	return slices.Contains(d.missing, fold(name)) || d.skips(name)
}

// readLacks sets what a database of the file lacks. tables holds the names of all tables by database.
func (f file) readLacks(ctx context.Context, d *Database, tables map[string][]string) error {
	d.skipped = markedAmong(tables[d.Name], loadlog.SkippedPrefix)
	d.missing = markedAmong(tables[d.Name], loadlog.MissingPrefix)
	d.deferred = markedAmong(tables[d.Name], loadlog.DeferredPrefix)

	if !slices.Contains(tables[loadlog.Prefix], loadlog.LacksTable) || d.FromAnnotation() {
		return nil
	}

	var kinds string
	err := f.QueryRowContext(ctx, loadlog.SelectLacksSQL, d.Name).Scan(&kinds)
	d.ensemblLacks = strings.Fields(kinds)
	return err
}

// isEnsemblServer reports whether the address of a database server is one of Ensembl's, which have all its databases.
func isEnsemblServer(address string) bool {
	host, _, _ := net.SplitHostPort(address)
	return strings.HasSuffix(strings.TrimSuffix(fold(host), "."), ".ensembl.org")
}

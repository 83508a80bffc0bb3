package genomedb

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"

	"mirrornet/pkg/genome/genomedb/sqlitepool"
	"mirrornet/pkg/protocol/manifest"
)

// summaryKeys are the meta keys that a folder's manifest holds: those that start-up reads, and those of responses that
// need no query. A key that a manifest lacks counts as absent, so another key needs a new version of the manifest.
var summaryKeys = map[string]bool{
	"schema_version": true, ReleaseKey: true, DataKey: true,

	"species.production_name": true, "species.display_name": true, "species.common_name": true,
	"species.scientific_name": true, "species.url": true, "species.alias": true, "species.division": true,
	"species.taxonomy_id": true, "species.species_taxonomy_id": true, "species.classification": true,
	"species.strain": true, "species.strain_collection": true, "species.strain_group": true, "species.serotype": true,

	"assembly.default": true, "assembly.name": true, "assembly.accession": true, "assembly.ucsc_alias": true,
	"assembly.long_name": true,

	"genebuild.version": true, "genebuild.start_date": true, "genebuild.last_geneset_update": true,
	"genebuild.id": true, "genebuild.havana_datafreeze_date": true, "gencode.version": true, "tv.timestamp": true,
}

// Describe reads a finished file with one database, and returns its entry for a folder's manifest. The caller sets
// File. If the file does not say where a linked VCF file is, the caller also sets those paths.
func Describe(ctx context.Context, path string) (_ manifest.Database, err error) {
	pool := sqlitepool.New(1)
	defer func() { err = errors.Join(err, pool.Close()) }()

	f, err := openFile(pool, path, 1)
	if err != nil {
		return manifest.Database{}, err
	}
	defer func() { err = errors.Join(err, f.close()) }()

	list, err := f.readDatabases(ctx, slog.New(slog.DiscardHandler))
	if err != nil {
		return manifest.Database{}, fmt.Errorf("genomedb: %s: %w", path, err)
	}
	if len(list) != 1 {
		return manifest.Database{}, fmt.Errorf("genomedb: %s holds %d databases instead of one", path, len(list))
	}
	return list[0].summarize(ctx)
}

func (d *Database) summarize(ctx context.Context) (s manifest.Database, err error) {
	d.applySchemaVersion()
	s = manifest.Database{Name: d.Name, Owner: d.Owner, Kind: d.Kind, SchemaVersion: d.SchemaVersion,
		Fingerprint: d.Fingerprint(), Assembly: d.assembly, Meta: map[string][]string{}, Skipped: d.skipped,
		Deferred: d.deferred}

	for key, values := range d.meta {
		if summaryKeys[key] {
			s.Meta[key] = values
		}
	}

	site := d.site()
	if site != "" {
		s.Meta[siteKey] = []string{site}
	}

	if len(d.missing) > 0 {
		s.Meta[missingKey] = d.missing
	}

	s.Totals, err = d.readTotals(ctx)
	if err != nil {
		return s, err
	}

	switch d.Kind {
	case "core":
		s.SequenceNames, err = d.readSequenceNames(ctx)
	case "compara":
		s.Genomes, err = d.comparedGenomes(ctx)
	}
	if err != nil {
		return s, err
	}

	files, err := d.readVariantFiles(ctx)
	s.SetVariantFiles(files)
	return s, err
}

// ReleaseOf returns the release of a manifest's database, or [NoRelease].
func ReleaseOf(d manifest.Database) string {
	stated := d.Meta[ReleaseKey]
	switch {
	case len(stated) > 0:
		return stated[0]
	case d.SchemaVersion == 0:
		return NoRelease
	}
	return strconv.Itoa(d.SchemaVersion)
}

package genomedb

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb/fingerprint"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
	"mirrornet/pkg/genome/genomedb/sqlitepool"
)

// slowToRead is the size from which Open says why it takes long, if it must read all rows of a file.
const slowToRead = 1 << 30

// Fingerprint identifies the database's content. On a database server it covers only the name, the meta table and
// which required tables are unfilled, because a server has no cheap checksum on which its standby servers agree. Those
// tables make caches drop the answers of an unfinished import after the switch to the whole database.
func (d *Database) Fingerprint() string {
	if d.inFolder != nil {
		return d.inFolder.summary.Fingerprint
	}

	// The unfilled tables are no part of their own, because an empty part would change a whole database's fingerprint.
	description := fmt.Sprintf("%d %q", d.SchemaVersion, d.meta) + strings.Join(d.unfilled, " ")
	return fingerprint.Of(d.Name, d.Owner, d.Kind, d.content, description)
}

// Fingerprints returns a fingerprint of all databases, and one for each species by production name. That of a species
// covers its databases, the kinds that Ensembl lacks, its names and the multi-species databases. For a genome from
// annotation files, it also covers which species precede it in the search order, because they may take its IDs.
func (r *Registry) Fingerprints() (all string, species map[string]string) {
	var every, shared []string
	parts := map[string][]string{}
	for name, s := range r.byName {
		parts[s.Name] = append(parts[s.Name], name)
	}
	for _, d := range r.databases {
		value := d.Fingerprint()
		every = append(every, value)
		if parts[d.Owner] != nil {
			parts[d.Owner] = append(parts[d.Owner], value)
		} else {
			shared = append(shared, value)
		}
	}

	for _, s := range r.species {
		for _, kind := range loadlog.OptionalKinds {
			if s.EnsemblLacks(kind) {
				lack := fingerprint.Of(s.Name, "lacks", kind)
				parts[s.Name] = append(parts[s.Name], lack)
				every = append(every, lack)
			}
		}
	}

	earlier := ""
	for _, s := range r.searchOrder {
		if s.Core().FromAnnotation() {
			parts[s.Name] = append(parts[s.Name], earlier)
			every = append(every, earlier)
		}
		earlier = fingerprint.Of(earlier, s.Name)
	}

	species = map[string]string{}
	for name, own := range parts {
		slices.Sort(own)
		species[name] = fingerprint.Of(append(own, shared...)...)
	}
	return fingerprint.Of(every...), species
}

// FingerprintsCoverRows reports whether a change of a row changes the fingerprints. On a database server it does not.
func (r *Registry) FingerprintsCoverRows() bool { return r.mainDatabase().content != "" }

// contentEdition is the edition of data whose fingerprints cover the rows.
func (r *Registry) contentEdition() string {
	all, _ := r.Fingerprints()
	return all
}

// identify sets the content fingerprint of each database.
func (f *singleFile) identify(ctx context.Context, list []*Database, logger *slog.Logger) error {
	raw, err := os.Open(f.path)
	if err != nil {
		return err
	}
	defer raw.Close()
	if now, err := raw.Stat(); err != nil || !os.SameFile(now, f.info) {
		return sqlitepool.ErrReplaced
	}

	source := fingerprint.File{Conn: f, Bytes: raw, Size: f.info.Size()}
	recorded, err := source.Recorded(ctx)
	if err != nil {
		return err
	}

	if len(recorded) == 0 && source.Size > slowToRead {
		logger.Warn("reading all rows of the genome file, because it was edited or an earlier version loaded it; "+
			"to spare that at each start, load any database into it", "file", f.path)
	}

	sample := ""
	for _, d := range list {
		d.content = recorded[d.Name]
		if d.content != "" {
			continue
		}

		d.content, err = source.Compute(ctx, d.Name)
		if err == nil {
			continue
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}

		// A table cannot be read, but the others can still be served.
		if sample == "" {
			logger.Warn("the data fingerprint covers only samples of the genome file; to record exact ones, "+
				"load any database into it", "file", f.path, "reason", err.Error())
			if sample, err = source.Sample(); err != nil {
				return err
			}
		}
		d.content = sample
	}

	return ctx.Err()
}

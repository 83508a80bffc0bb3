package load

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder/sharing"
	"mirrornet/pkg/protocol/manifest"
)

// The variants from VCF files outlast a new core database of their species, because the files may be gone. This file
// fits their database to the new one, if the load has no VCF files itself. kept_variants_check.go decides whether it
// can.

const keptVariantsNote = "kept the variants of %s, which came from --variants %s"

// variantFit is what a variation database needs in order to belong to a new core database.
type variantFit struct {
	database   string
	file       string          // has the database as it was
	newIDs     map[int64]int64 // of the sequences that have another ID now
	renumbered map[int]bool    // the numbers of the segments that have such a sequence
	release    string
	sources    []genomedb.SourceFile // the earlier core database may have listed them
	isNeeded   bool                  // false if the database has all that already
}

// keepVariants enters in c.next the variants of each species that gets new genes and no new variants. added describes
// the staged files.
func (c *change) keepVariants(ctx context.Context, added []manifest.Database, progress func(doing string)) error {
	if c.onlyAdds {
		return nil
	}

	for _, old := range slices.Clone(c.next.Databases) {
		if old.VCF == "" {
			continue
		}
		core, variation := indexOwned(added, old.Owner, "core"), indexOwned(added, old.Owner, "variation")

		switch {
		case variation >= 0 && added[variation].VCF != "": // the load has its own VCF files
		case variation >= 0:
			return dumpOverFilesError(c.dir, old.Owner, added[variation].Name, vcfNames(old))
		case core >= 0:
			progress("the variants of " + old.Owner)
			if err := c.keepVariantsOf(ctx, old, added[core], c.staged[core].path); err != nil {
				return err
			}
			c.note(keptVariantsNote, old.Owner, strings.Join(vcfNames(old), ", "))
		}
	}
	return nil
}

func indexOwned(databases []manifest.Database, owner, kind string) int {
	return slices.IndexFunc(databases, func(d manifest.Database) bool { return d.Owner == owner && d.Kind == kind })
}

func (c *change) keepVariantsOf(ctx context.Context, old, core manifest.Database, coreFile string) error {
	if err := c.checkFileOf(old); err != nil {
		return err
	}

	if earlier := indexOwned(c.next.Databases, old.Owner, "core"); earlier >= 0 {
		// The same genome again may be the repair of a file that cannot be read.
		if c.next.Databases[earlier].Fingerprint == core.Fingerprint {
			return nil
		}
		if err := c.checkFileOf(c.next.Databases[earlier]); err != nil {
			return err
		}
	}

	fit, err := fitVariants(ctx, variantMove{target: c.dir, species: old.Owner, variationFile: c.writer.Path(old.File),
		newCoreFile: coreFile})
	if err != nil || !fit.isNeeded {
		return err
	}

	path, err := c.amendCopy(ctx, fit.file, fit.apply)
	if err != nil {
		return err
	}

	kept, err := genomedb.Describe(ctx, path)
	if err != nil {
		return err
	}
	kept.SetVariantFiles(old.VariantFiles()) // only the manifest knows their places

	kept.Segments, err = c.fitSegments(ctx, old, fit)
	if err != nil {
		return err
	}
	kept.File, err = c.writer.AddDatabase(ctx, path, old.Name)
	if err != nil {
		return err
	}
	c.next.Put(kept)
	return nil
}

// amendCopy changes a copy of one of the folder's files, because readers may have that open. It returns the copy's
// path.
func (c *change) amendCopy(ctx context.Context, file string,
	write func(context.Context, *sqlite) error) (string, error) {
	p := &partial{dir: c.path(c.ownScratch, filepath.Base(file))}

	if err := copyToNew(p.path(fileName), file); err != nil {
		return "", err
	}
	return p.path(fileName), p.amend(ctx, write)
}

// checkFileOf fails if a file that the variants need is missing or cut short. The reader's error would recommend the
// very load that is running.
func (c *change) checkFileOf(d manifest.Database) error {
	if err := c.writer.CheckFiles(d); err != nil {
		return lostVariantsError(c.dir, d.Owner, fmt.Errorf("%s is damaged (%w), and this is no load of an annotation "+
			"that has all those files as --variants", d.Name, err))
	}
	return nil
}

func copyToNew(path, from string) error {
	if err := sharing.MkdirAll(filepath.Dir(path)); err != nil {
		return err
	}

	f, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(copyFile(f, from), f.Close())
}

// keepVariants is like [change.keepVariants] for a single file, whose new copy has the earlier variants.
func (p *partial) keepVariants(ctx context.Context, loaded []Loaded, note func(string, ...any)) error {
	var earlier []vcfDatabase
	err := p.withSQLite(ctx, func(db *sqlite) (err error) {
		earlier, err = db.variantsOfNewGenes(ctx, loaded)
		return err
	})
	if err != nil {
		return err
	}

	for _, old := range earlier {
		note(keptVariantsNote, old.Owner, strings.Join(old.files, ", "))
		if err := p.keepVariantsOf(ctx, old.Owner); err != nil {
			return err
		}
	}
	return nil
}

func (p *partial) keepVariantsOf(ctx context.Context, species string) error {
	fit, err := fitVariants(ctx, variantMove{target: p.target, species: species, variationFile: p.target,
		newCoreFile: p.path(fileName)})
	if err != nil || !fit.isNeeded {
		return err
	}
	return p.amend(ctx, fit.apply)
}

// vcfDatabase is a variation database from VCF files.
type vcfDatabase struct {
	genomedb.Entry
	files []string
}

// variantsOfNewGenes returns the variants from VCF files of each species that gets new genes and no new variants.
func (s *sqlite) variantsOfNewGenes(ctx context.Context, loaded []Loaded) (found []vcfDatabase, err error) {
	entries, err := genomedb.Catalogue(ctx, s.conn)
	if err != nil {
		return nil, err
	}
	fromVCF, err := s.texts(ctx, `SELECT name FROM sqlite_schema WHERE name GLOB '*.vcf_file'`)
	if err != nil {
		return nil, err
	}

	for _, e := range entries {
		gets := func(kind string) bool {
			return slices.ContainsFunc(loaded, func(d Loaded) bool { return d.Kind == kind && d.Owner == e.Owner })
		}
		if !gets("core") || gets("variation") || !slices.Contains(fromVCF, e.Name+".vcf_file") {
			continue
		}

		files, err := s.texts(ctx, "SELECT name FROM "+genomedb.Physical(e.Name, "vcf_file"))
		if err != nil {
			return nil, err
		}
		found = append(found, vcfDatabase{e, files})
	}
	return found, nil
}

// amend makes one transaction in a finished file. Its databases keep their fingerprints.
func (p *partial) amend(ctx context.Context, write func(context.Context, *sqlite) error) error {
	return p.keepingFingerprints(ctx, func() error {
		return p.withSQLite(ctx, func(db *sqlite) error {
			if err := db.exec(ctx, "BEGIN IMMEDIATE"); err != nil {
				return err
			}
			if err := write(ctx, db); err != nil {
				return err // closing the connection undoes the transaction
			}
			return db.exec(ctx, "COMMIT")
		})
	})
}

// apply changes a copy of the database. A resumed load may call it again, with the same result.
func (f variantFit) apply(ctx context.Context, db *sqlite) error {
	meta := genomedb.Physical(f.database, "meta")

	err := db.exec(ctx, "UPDATE "+meta+" SET meta_value = ? WHERE meta_key = ?", f.release, genomedb.ReleaseKey)
	if err != nil {
		return err
	}

	if err := db.exec(ctx, "DELETE FROM "+meta+" WHERE meta_key = ?", genomedb.SourceKey); err != nil {
		return err
	}
	for _, source := range f.sources {
		err = db.exec(ctx, "INSERT INTO "+meta+" (species_id, meta_key, meta_value) VALUES (1, ?, ?)",
			genomedb.SourceKey, source.MetaValue())
		if err != nil {
			return err
		}
	}
	return f.renumber(ctx, db)
}

// renumber gives the chunks the new IDs of their sequences. It reads the old IDs from the unchanged database, because
// two sequences may swap theirs.
func (f variantFit) renumber(ctx context.Context, db *sqlite) (err error) {
	if len(f.newIDs) == 0 {
		return nil
	}

	unchanged, err := openReadOnly(ctx, f.file)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unchanged.close()) }()

	chunks := genomedb.Physical(f.database, "vcf_chunk")
	return unchanged.each(ctx, func(rows *sql.Rows) error {
		var chunk, sequence int64
		if err := rows.Scan(&chunk, &sequence); err != nil {
			return fmt.Errorf("%s: %w", f.database, err)
		}

		id, isRenumbered := f.newIDs[sequence]
		if !isRenumbered {
			return nil
		}
		return db.exec(ctx, "UPDATE "+chunks+" SET seq_region_id = ? WHERE chunk_id = ?", id, chunk)
	}, "SELECT chunk_id, seq_region_id FROM "+chunks+" ORDER BY chunk_id")
}

package vcfscan

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// This file adds the loaded files that stay to an index.

// Loaded is a variation database that an earlier load made from VCF files.
type Loaded struct {
	DB      *genomedb.Database
	Sources []genomedb.SourceFile // in the order of its files
	Folder  string                // as in [Config]

	// Replaced is called for each of its files that gives way to a new one with other content.
	Replaced func(name, path string)
	// HowToDrop ends a message with the way to remove one file, or all if name is empty.
	HowToDrop func(name string) string
}

// loadedFile is a file of a [Loaded] database.
type loadedFile struct {
	File
	inPlace *linkedfile.File // nil if the database holds a copy
	home    vcfstore.Home

	// These are set if it stays.
	position int   // among the files of the Index
	shift    int64 // from the stored IDs of its chunks to the new database's

	goes       bool   // the new database lacks its records
	successor  string // the path of the new file that takes its position, or ""
	outdatedBy string // the path of a new file with other content for which it goes, or ""
}

// Extend is like [Scan], but the Index also has the loaded files that stay, which are not read again. c has the paths
// that the plan has got. newIDs holds the IDs of those sequences that have another one in c.Genome.
func (p *Plan) Extend(ctx context.Context, c Config, newIDs map[int64]int64) (*Index, error) {
	idx := newIndex(c)

	if err := idx.extend(ctx, c, p, newIDs); err != nil {
		return nil, errors.Join(err, idx.Close())
	}
	return idx, nil
}

func (idx *Index) extend(ctx context.Context, c Config, p *Plan, newIDs map[int64]int64) (err error) {
	for _, f := range p.files {
		if f.outdatedBy != "" {
			p.Replaced(f.Name(), c.Label(f.outdatedBy))
		}

		// The user may have given the wrong file.
		if f.successor != "" && c.Source != "" && f.Traits.Source != "" && f.Traits.Source != c.Source {
			c.Note("%s was loaded as the source %s, and now belongs to %s", f.Name(), f.Traits.Source, c.Source)
		}

		switch {
		case f.successor != "":
			err = idx.addFile(ctx, c, f.successor, cmp.Or(c.Source, p.inheritedSource(f.successor)))
		case !f.goes:
			err = idx.keepFile(ctx, p.Loaded, f)
		}
		if err != nil {
			return err
		}
	}
	for _, path := range p.further {
		if err := idx.addFile(ctx, c, path, c.Source); err != nil {
			return err
		}
	}

	hasVariants := slices.ContainsFunc(idx.Files, func(f File) bool { return f.Short+f.Structural > 0 })
	if len(c.Paths) > 0 && !hasVariants {
		firstNew := slices.IndexFunc(idx.Files, func(f File) bool { return f.Kept == nil })
		return noVariants(idx.Files[max(firstNew, 0)], c.Genome)
	}
	return idx.placeAll(ctx, c, p, newIDs)
}

func (l Loaded) readFiles(ctx context.Context) (files []*loadedFile, err error) {
	// Version 0.3.0 wrote one file, without its last chunk and its project.
	extent := `(SELECT MAX(chunk_id) FROM {vcf_chunk}), ''`
	if l.DB.HasColumn("vcf_file", "last_chunk") {
		extent = `f.last_chunk, f.project`
	}
	query := `SELECT f.name, f.bytes, f.digest, ` + extent + `,
		COALESCE((SELECT s.data_types FROM {source} s WHERE s.name = f.name), '') FROM {vcf_file} f ORDER BY f.rowid`

	err = l.DB.Each(ctx, query, nil, func(scan func(...any) error) error {
		f := &loadedFile{File: File{firstChunk: 1}}
		if len(files) > 0 {
			f.firstChunk = files[len(files)-1].lastChunk + 1
		}

		files = append(files, f)
		return scan(&f.Path, &f.identity.Bytes, &f.identity.Digest, &f.lastChunk, &f.Project, &f.dataTypes)
	})
	if err != nil {
		return nil, err
	}

	loaded := l.DB.VariantFiles()
	if len(files) != len(loaded) || len(files) != len(l.Sources) {
		return nil, fmt.Errorf("the list of VCF files in %s is damaged: load the genome again", l.DB.Name)
	}

	traits, err := vcfstore.ReadTraits(l.DB)
	if err != nil {
		return nil, err
	}

	homes, err := vcfstore.ReadHomes(ctx, l.DB)
	if err != nil {
		return nil, err
	}

	// Not every version records which files have AF. If none is known to, any may.
	isRecorded := slices.ContainsFunc(traits, func(t vcfstore.Traits) bool { return t.HasAF })
	mayHaveAF := !isRecorded && l.DB.MetaFirst(vcffreq.CohortKey) != ""

	for i, f := range files {
		f.Traits, f.home = traits[i], homes[i]
		f.Kept = &l.Sources[i]
		f.inPlace, f.IsOwned = loaded[i].File, loaded[i].IsOwned
		f.HasAF = f.Traits.HasAF || mayHaveAF
	}
	return files, l.readWhereabouts(ctx, files)
}

// keepFile gives a loaded file its position, and the IDs of its chunks.
func (idx *Index) keepFile(ctx context.Context, earlier Loaded, f *loadedFile) error {
	if f.inPlace == nil {
		f.Copied = "an earlier load copied it"
	} else {
		if err := f.inPlace.Check(ctx); err != nil {
			return fmt.Errorf("the loaded variants are read from %s, and %w: put that file back, or give it to "+
				"--variants too. If it is outdated, %s", f.Path, err, earlier.HowToDrop(f.Name()))
		}
		f.Read = f.inPlace.Path()
	}

	kept := f.File
	kept.firstChunk = idx.open.ID + 1
	kept.lastChunk = kept.firstChunk + f.lastChunk - f.firstChunk
	if kept.lastChunk >= vcfstore.MaxChunk {
		return errors.New("the VCF files are too large together: remove INFO fields with bcftools annotate -x")
	}

	f.position, f.shift = len(idx.Files), f.home.Shift+kept.firstChunk-f.firstChunk
	idx.Files, idx.open.ID = append(idx.Files, kept), kept.lastChunk
	return nil
}

// keepChunks adds the chunks of a loaded file, which lie in db.
func (c *chunker) keepChunks(ctx context.Context, db *genomedb.Database, f *loadedFile, newIDs map[int64]int64) error {
	const query = `SELECT chunk_id, seq_region_id, first_base, last_base, file_offset, bytes, crc, deflated
		FROM {vcf_chunk} WHERE chunk_id BETWEEN ? AND ?`

	stored := []any{f.firstChunk - f.home.Shift, f.lastChunk - f.home.Shift}
	return db.Each(ctx, query, stored, func(scan func(...any) error) error {
		var r chunkRow
		var deflated []byte
		if err := scan(&r.ID, &r.Sequence, &r.First, &r.Last, &r.Offset, &r.Bytes, &r.CRC, &deflated); err != nil {
			return err
		}
		r.ID += f.shift
		r.Sequence = cmp.Or(newIDs[r.Sequence], r.Sequence)

		var row bytes.Buffer
		if err := binary.Write(&row, binary.BigEndian, r); err != nil {
			return err
		}
		row.Write(deflated)
		return c.chunks.Add(sqlitefile.AppendRowid(nil, r.ID), row.Bytes())
	})
}

// keepNames adds the name keys of those files that stay. db has the rows of all the files, and no others.
func (c *chunker) keepNames(ctx context.Context, db *genomedb.Database, files []*loadedFile) error {
	if !slices.ContainsFunc(files, func(f *loadedFile) bool { return !f.goes }) {
		return nil
	}

	lastChunks := make([]int64, len(files))
	for i, f := range files {
		lastChunks[i] = f.lastChunk - f.home.Shift
	}

	return db.Each(ctx, `SELECT name_key FROM {vcf_name}`, nil, func(scan func(...any) error) error {
		var key int64
		if err := scan(&key); err != nil {
			return err
		}

		owner, _ := slices.BinarySearch(lastChunks, key&vcfstore.MaxChunk)
		if owner == len(files) || files[owner].goes {
			return nil
		}

		c.key = sqlitefile.AppendRowid(c.key[:0], key+files[owner].shift)
		return c.names.Add(c.key, nil)
	})
}

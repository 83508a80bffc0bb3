package vcfstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/util/words"
)

// Store reads the variants of one species. It is safe for concurrent use.
type Store struct {
	db       *genomedb.Database
	assembly *assembly.Assembly
}

// File is one of a store's VCF files.
type File struct {
	linkedfile.Source
	firstChunk int64
	lastChunk  int64
	home       Home
	traits     Traits
	project    Project // empty in the data of 0.3.0 and older, whose index lacks the names in RS

	populations map[string]*Population // by INFO field
	successors  []*File                // the later files of ClinVar, if this is one
}

// Holds reports whether db was loaded from a VCF file. db may be nil.
func Holds(db *genomedb.Database) bool {
	if db == nil {
		return false
	}
	name, _ := db.VariantFile()
	return name != ""
}

// Of returns the store of a database for which [Holds] is true.
func Of(db *genomedb.Database, a *assembly.Assembly) *Store {
	return &Store{db: db, assembly: a}
}

// readFiles returns the files of a database in the order of their chunks.
func readFiles(ctx context.Context, db *genomedb.Database) (files []File, err error) {
	sources := db.VariantFiles()
	if !db.HasColumn("vcf_file", "last_chunk") {
		return []File{{Source: sources[0], firstChunk: 1, lastChunk: MaxChunk}}, nil
	}

	traits, err := ReadTraits(db)
	if err != nil {
		return nil, err
	}

	err = db.Each(ctx, `SELECT last_chunk, project FROM {vcf_file}`, nil, func(scan func(...any) error) error {
		f := File{firstChunk: 1}
		if len(files) > 0 {
			f.firstChunk = files[len(files)-1].lastChunk + 1
		}

		err := scan(&f.lastChunk, &f.project)
		files = append(files, f)
		return err
	})
	if err != nil {
		return nil, err
	}
	if len(files) != len(sources) {
		return nil, fmt.Errorf("%s has %s instead of %d", db.Name, words.Count(len(files), "VCF file"), len(sources))
	}

	homes, err := ReadHomes(ctx, db)
	if err != nil {
		return nil, err
	}

	for i := range files {
		files[i].Source, files[i].traits = sources[i], traits[i]
		files[i].home = homes[i]
	}
	findPopulations(files)
	findSuccessors(files)
	return files, nil
}

// fileOf returns the file that has a chunk.
func (s *Store) fileOf(ctx context.Context, chunk int64) (*File, error) {
	files, err := genomedb.Derived(ctx, s.db, readFiles)
	if err != nil {
		return nil, err
	}

	file := fileAmong(files, chunk)
	if file == nil {
		return nil, fmt.Errorf("%s has no VCF file for chunk %d", s.db.Name, chunk)
	}
	return file, nil
}

func fileAmong(files []File, chunk int64) *File {
	for i := range files {
		if chunk <= files[i].lastChunk {
			return &files[i]
		}
	}
	return nil
}

// Description describes a file as a source of variants.
func Description(name string) string { return "Variants from " + name }

// Check fails if a VCF file is missing or changed. Comparing the content of many files takes long. So if there are
// several, it compares their sizes, and the content of each is compared when it is read.
func (s *Store) Check(ctx context.Context) error {
	sources := s.db.VariantFiles()

	for _, source := range sources {
		if source.File == nil || (len(sources) > 1 && source.File.Present()) {
			continue
		}
		if err := source.File.Check(ctx); err != nil {
			return cmp.Or(ctx.Err(), s.unusable(source, err))
		}
	}
	return nil
}

// unusable explains an error of the file to API users, who are not shown its path.
func (s *Store) unusable(source linkedfile.Source, err error) error {
	refuse := func(reason string) error {
		message := fmt.Sprintf("The variants of %s are read from %s, and %s. %s", s.db.Owner, source.Name, reason,
			s.db.AdviceForLostVariantFile())
		return &genomedb.Refusal{Status: http.StatusServiceUnavailable, Message: message}
	}

	if errors.Is(err, linkedfile.ErrMissing) || errors.Is(err, linkedfile.ErrChanged) {
		return refuse(err.Error())
	}
	return fmt.Errorf("%w: %w", err, refuse("it is damaged or unreadable")) // the message may end with a command
}

// Place is the interval that the variants of a chunk touch.
type Place struct{ ID, First, Last int64 }

// ChunksOn returns the chunks that touch an interval, ordered by start.
func (s *Store) ChunksOn(ctx context.Context, on *assembly.Sequence, start, end int64) (chunks []Place, err error) {
	segments, err := s.segments(ctx)
	if err != nil {
		return nil, err
	}

	for _, segment := range segments {
		// Projects publish a file for each chromosome, so most segments lack the sequence.
		isCovered := true
		if len(segments) > 1 {
			isCovered, err = segment.covers(ctx, on.ID)
		}
		if isCovered {
			chunks, err = segment.appendChunks(ctx, chunks, on.ID, start, end)
		}
		if err != nil {
			return nil, err
		}
	}

	slices.SortFunc(chunks, func(a, b Place) int {
		return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Last, b.Last), cmp.Compare(a.ID, b.ID))
	})
	return chunks, nil
}

func (s segment) appendChunks(ctx context.Context, chunks []Place, sequence, start, end int64) ([]Place, error) {
	// SQLite would plan the statement anew for each value of a bare parameter.
	err := s.Each(ctx, `SELECT c.chunk_id, c.first_base, c.last_base FROM `+widths+` w CROSS JOIN {vcf_chunk} c
		WHERE c.seq_region_id = ? + 0 AND c.width = w.column1 AND c.first_base BETWEEN ? - w.column1 AND ? + 0
		AND c.last_base >= ? + 0`, []any{sequence, start, end, start}, func(scan func(...any) error) error {
		var chunk Place
		err := scan(&chunk.ID, &chunk.First, &chunk.Last)

		chunk.ID = s.chunkID(chunk.ID)
		chunks = append(chunks, chunk)
		return err
	})
	return chunks, err
}

// Covers reports whether any file has a record on a sequence.
func (s *Store) Covers(ctx context.Context, on *assembly.Sequence) (bool, error) {
	segments, err := genomedb.Derived(ctx, s.db, readSegments)

	for _, segment := range segments {
		isCovered, err := segment.covers(ctx, on.ID)
		if isCovered || err != nil {
			return isCovered, err
		}
	}
	return false, err
}

// Each calls each for the variants that touch an interval, ordered by start. An insertion touches both flanking
// bases. No query is open during a call.
func (s *Store) Each(ctx context.Context, on *assembly.Sequence, start, end int64, each func(*Variant) error) error {
	chunks, err := s.ChunksOn(ctx, on, start, end)
	if err != nil {
		return err
	}

	// Chunks overlap, so a variant waits until no later chunk can have one that precedes it.
	var waiting []*Variant
	for i, chunk := range chunks {
		c, err := s.load(ctx, chunk.ID)
		if err != nil {
			return err
		}
		found, err := s.current(ctx, c, touching(start, end))
		if err != nil {
			return err
		}

		waiting = append(waiting, found...)
		slices.SortFunc(waiting, func(a, b *Variant) int {
			return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.ID, b.ID))
		})

		isLast := i == len(chunks)-1
		for len(waiting) > 0 && (isLast || waiting[0].Start < chunks[i+1].First) {
			if err := each(waiting[0]); err != nil {
				return err
			}
			waiting = waiting[1:]
		}
	}
	return nil
}

// Short returns the short variants of a chunk that touch an interval. It suits many calls with short intervals,
// because it keeps the chunk for the next one.
func (s *Store) Short(ctx context.Context, chunk Place, start, end int64) ([]*Variant, error) {
	wanted := touching(start, end)
	wanted.onlyShort = true

	found, err := s.search(ctx, chunk.ID, wanted)
	if err != nil {
		return nil, err
	}
	return s.dropSuperseded(ctx, found)
}

// AnyName returns the name of one variant, or "" if the file names none.
func (s *Store) AnyName(ctx context.Context) (string, error) {
	segments, err := s.segments(ctx)

	var keys []int64
	for _, segment := range segments {
		key, found, err := segment.first(ctx, `SELECT name_key FROM {vcf_name} ORDER BY name_key LIMIT 1`)
		if err != nil {
			return "", err
		}
		if found {
			keys = append(keys, key&^MaxChunk|segment.chunkID(key&MaxChunk))
		}
	}
	if len(keys) == 0 {
		return "", err
	}

	all, err := s.read(ctx, slices.Min(keys)&MaxChunk)
	for _, v := range all {
		if len(v.Names) > 0 && v.Failed == "" {
			return v.Names[0], nil
		}
	}
	return "", err
}

// chunkVariants is the most variants that a chunk has.
const chunkVariants = 2 * ChunkLines

// WithIDs returns the variants for IDs that this store has given out.
func (s *Store) WithIDs(ctx context.Context, ids []int64) (found []Variant, err error) {
	var all []*Variant
	current := int64(0)

	for _, id := range ids {
		if id/chunkVariants != current {
			current = id / chunkVariants
			c, err := s.load(ctx, current)
			if err != nil {
				return nil, err
			}
			if all, err = s.current(ctx, c, everything); err != nil {
				return nil, err
			}
		}

		i := slices.IndexFunc(all, func(v *Variant) bool { return v.ID == id })
		if i >= 0 {
			found = append(found, *all[i])
		}
	}
	return found, nil
}

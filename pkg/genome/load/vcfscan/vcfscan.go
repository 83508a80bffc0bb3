// Package vcfscan checks VCF files against a genome and builds the chunks and name keys of package vcfstore.
//
// The records of a file end up in one of three places:
//
//	the file is                           data folder                   single genome file
//	sorted bgzip without samples, small   a copy without header         read in place
//	likewise, large                       read in place                 read in place
//	any other                             in the database               in the database
//
// The download of a URL goes after the load. So a folder takes over one that it reads in place, and a single file
// copies each into the database. The database gets the first eight columns of the records, sorted. Memory does not grow
// with the file, because all rows wait in sorters that spill to disk.
package vcfscan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/util/words"
)

// Genome is the genome that the records must fit.
type Genome interface {
	// Find returns the sequence for any spelling of its name, or nil.
	Find(name string) *assembly.Sequence
	// Names lists the names of all sequences.
	Names() []string
	// Bases returns the upper-case bases of a 1-based, inclusive interval within a sequence.
	Bases(on *assembly.Sequence, start, end int64) ([]byte, error)
}

// Config configures [Scan].
type Config struct {
	Paths    []string
	Source   string // the name that the user has given their data, or ""
	Assembly string // the name of the genome's
	Genome   Genome
	Folder   string                         // the data folder; empty for a single genome file
	TempDir  string                         // on the folder's file system
	Progress func(records, fileBytes int64) // may be nil

	// Downloads has those of the paths that the user gave as URLs.
	Downloads map[string]urlfile.Source

	// URLs has the paths of Ensembl's files as keys. The user cannot correct those, so their odd records are skipped.
	URLs map[string]string
	Note func(format string, args ...any) // gets the count of such records, and the renamed sources
}

// Label returns the name of a file for messages: its path, or its URL without secrets.
func (c Config) Label(path string) string { return cmp.Or(c.Downloads[path].Label, path) }

// Summary tells what a file holds.
type Summary struct {
	Short, Structural int64
	Unnamed           int64    // variants without an ID
	Failed            int64    // variants that failed a filter
	WithoutAlt        int64    // skipped records that describe no change
	OtherSequences    int64    // skipped records on sequences that the genome lacks
	OtherNames        []string // the first of those sequences
	WrongRef          int64    // records whose REF differs from the genome
	FirstWrongRef     string
	Odd               int64  // skipped records: those at a telomere, and malformed ones of a download
	FirstOdd          string // the line and the fault of the first
	Copied            string // why the database holds the records, or ""
	HasAF             bool   // a record has the INFO field AF
	Project           vcfstore.Project
	Traits            vcfstore.Traits
	Unread            []string // fields inside VEP's annotation that users may expect to be served
}

// File is a file that was scanned.
type File struct {
	Summary
	Path string
	Kept *genomedb.SourceFile // set if an earlier load read the file; its Summary then counts nothing

	// Read is the path of the file that is read in place, or "". That is Path, unless the folder has a copy.
	Read       string
	CopySHA256 string // of a new copy
	IsOwned    bool   // Read is the folder's, or the folder must take it over

	given      linkedfile.Identity // of a new file at Path
	identity   linkedfile.Identity // of the file that the database names: the copy, if there is one
	firstChunk int64
	lastChunk  int64
	segment    *Segment // nil if the main file has its rows
	whereabouts
	dataTypes string // of a kept file, as in the table source
}

// Name returns the name that the API shows. A kept file may be found under another, as a replica's copy is.
func (f File) Name() string {
	if f.Kept != nil {
		return f.Kept.Name
	}
	return filepath.Base(f.Path)
}

// Index is the result of a scan.
type Index struct {
	*chunker // has the rows of the main file
	Files    []File
	Segments []*Segment
	Repeated []string // paths that were skipped, because an earlier file has their content

	copiesBgzip bool
}

// Close removes the temporary files.
func (idx *Index) Close() error {
	err := idx.chunker.Close()
	for _, s := range idx.Segments {
		if s.rows != nil {
			err = errors.Join(err, s.rows.Close())
		}
	}
	return err
}

func newIndex(c Config) *Index {
	return &Index{chunker: newChunker(c.TempDir), copiesBgzip: c.copiesBgzip()}
}

var (
	errUnsorted = errors.New("it is not sorted by position")
	errReturns  = errors.New("it has lines that end in a carriage return alone")
	errDownload = errors.New("its download is not kept")
)

// Scan reads the files. One of them must have a variant on the genome. The caller closes the Index.
func Scan(ctx context.Context, c Config) (*Index, error) {
	idx := newIndex(c)

	for _, path := range c.Paths {
		if err := idx.addFile(ctx, c, path, c.Source); err != nil {
			idx.Close()
			return nil, err
		}
	}

	if !slices.ContainsFunc(idx.Files, func(f File) bool { return f.Short+f.Structural > 0 }) {
		idx.Close()
		return nil, noVariants(idx.Files[0], c.Genome)
	}

	idx.placeNew(c)
	return idx, nil
}

// addFile scans a file, whose data has a name or "".
func (idx *Index) addFile(ctx context.Context, c Config, path, source string) error {
	before, err := statFile(path)
	if err != nil {
		return err
	}

	identity, err := linkedfile.Identify(ctx, path)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(idx.Files, func(f File) bool { return f.given == identity }) {
		idx.Repeated = append(idx.Repeated, path)
		return nil
	}

	file := File{Path: path, given: identity, identity: identity, firstChunk: idx.open.ID + 1}
	err = idx.scanInPlace(ctx, c, &file)
	if needsDatabase(err) {
		reason := err.Error()
		idx.dropFile()

		s := idx.newScanner(c, path, false)
		file.Summary, err = s.run(ctx, s.copySorted)
		file.Copied = reason
	}
	if err != nil {
		return err
	}

	after, err := os.Stat(path)
	if err != nil || !linkedfile.Same(before, after) {
		return fmt.Errorf("%s changed while it was read: load it again when it is complete", path)
	}

	if file.Odd > 0 {
		c.Note("%s: skipped %s; the first is %s", c.Label(path), words.Count(file.Odd, "odd record"), file.FirstOdd)
	}

	file.Traits.Source, file.lastChunk = source, idx.open.ID
	file.whereabouts, err = c.whereaboutsOf(path)
	idx.Files = append(idx.Files, file)
	return err
}

// statFile fails unless a path names a file that can be read more than once.
func statFile(path string) (os.FileInfo, error) {
	info, err := os.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is a folder or a pipe: give a VCF file", path)
	}
	return info, err
}

// needsDatabase reports whether an error only tells why a file cannot be read in place.
func needsDatabase(err error) bool {
	_, hasSamples := errors.AsType[samplesError](err)
	reasons := []error{errNotBgzip, errUnsorted, errReturns, errDownload}

	return hasSamples || slices.ContainsFunc(reasons, func(reason error) bool { return errors.Is(err, reason) })
}

// scanInPlace indexes a file where it is, or in its copy.
func (idx *Index) scanInPlace(ctx context.Context, c Config, f *File) (err error) {
	s := idx.newScanner(c, f.Path, true)
	_, isDownload := c.Downloads[f.Path]

	if isDownload && c.Folder == "" {
		return cmp.Or(checkBgzip(f.Path), errDownload)
	}
	if idx.copiesBgzip {
		return s.scanIntoCopy(ctx, f)
	}

	f.Summary, err = s.run(ctx, s.indexInPlace)
	if err == nil {
		f.Read, f.IsOwned = f.Path, isDownload
	}
	return err
}

func (s *scanner) scanIntoCopy(ctx context.Context, f *File) (err error) {
	s.copy, err = newBareCopy(s.TempDir)
	if err != nil {
		return err
	}

	f.Summary, err = s.run(ctx, s.indexInPlace)
	if err != nil {
		s.copy.discard()
		return err
	}

	f.Read, f.IsOwned = s.copy.file.Name(), true
	f.CopySHA256, err = s.copy.finish()
	if err != nil {
		return err
	}

	f.identity, err = linkedfile.Identify(ctx, f.Read)
	return err
}

// newScanner begins the chunks of a file.
func (idx *Index) newScanner(c Config, path string, inPlace bool) *scanner {
	s := &scanner{Config: c, Path: path, chunks: idx.chunker, lengths: map[string]int64{}}
	for _, f := range idx.Files {
		s.earlierRecords += f.Short + f.Structural
		s.earlierBytes += f.given.Bytes
	}

	idx.startFile(inPlace)
	return s
}

// run reads the file in one of the scanner's two ways.
func (s *scanner) run(ctx context.Context, read func(context.Context) error) (Summary, error) {
	if err := read(ctx); err != nil {
		return Summary{}, err
	}
	if err := s.chunks.flush(); err != nil {
		return Summary{}, err
	}

	s.Project = s.clues.Project(filepath.Base(s.Path))
	s.Traits.HasAF = s.HasAF && s.Project == vcfstore.Cohort
	return s.Summary, s.checkWhole()
}

// noVariants explains why a file gave no variant.
func noVariants(f File, genome Genome) error {
	if f.OtherSequences == 0 && f.Odd > 0 {
		return fmt.Errorf("%s has no record that can be read: leave out --with-variants or --variants; the first is %s",
			f.Path, f.FirstOdd)
	}
	if f.OtherSequences == 0 {
		return fmt.Errorf("%s has no record with an alternative allele: give another file, or omit --variants", f.Path)
	}

	names := genome.Names()
	return fmt.Errorf("%s has variants on sequences such as %s, and the genome has names such as %s: rename them, or %s",
		f.Path, strings.Join(f.OtherNames, ", "), strings.Join(names[:min(len(names), namesShown)], ", "), otherAssembly)
}

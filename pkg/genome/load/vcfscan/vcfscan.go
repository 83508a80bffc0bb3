// Package vcfscan checks VCF files against a genome and builds the chunks and name keys of package vcfstore.
//
// A sorted bgzip file without samples is indexed in place. Of any other file, the first eight columns of the records are
// sorted and copied. Memory does not grow with the file, because all rows wait in sorters that spill to disk.
package vcfscan

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/linkedfile"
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
	Assembly string // the name of the genome's
	Genome   Genome
	TempDir  string
	Progress func(records, fileBytes int64) // may be nil

	// URLs has the paths of downloaded files as keys. The user cannot correct those, so their odd records are skipped.
	URLs map[string]string
	Note func(format string, args ...any) // gets the count of such records; it is needed only with URLs
}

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
	Copied            string // why the file is not read in place, or ""
	HasAF             bool   // a record has the INFO field AF
	Project           vcfstore.Project
	Traits            vcfstore.Traits
	Unread            []string // fields inside VEP's annotation that users may expect to be served
}

// File is a file that was scanned.
type File struct {
	Summary
	Path      string
	Kept      *genomedb.SourceFile // set if an earlier load read the file; its Summary then counts nothing
	identity  linkedfile.Identity
	lastChunk int64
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
	*chunker
	Files    []File
	Repeated []string // paths that were skipped, because an earlier file has their content
}

var (
	errUnsorted = errors.New("it is not sorted by position")
	errReturns  = errors.New("it has lines that end in a carriage return alone")
)

// Scan reads the files. One of them must have a variant on the genome. The caller closes the Index.
func Scan(ctx context.Context, c Config) (*Index, error) {
	idx := &Index{chunker: newChunker(c.TempDir)}

	for _, path := range c.Paths {
		if err := idx.addFile(ctx, c, path); err != nil {
			idx.Close()
			return nil, err
		}
	}

	if !slices.ContainsFunc(idx.Files, func(f File) bool { return f.Short+f.Structural > 0 }) {
		idx.Close()
		return nil, noVariants(idx.Files[0], c.Genome)
	}
	return idx, nil
}

func (idx *Index) addFile(ctx context.Context, c Config, path string) error {
	before, err := os.Stat(path)
	if err != nil {
		return err
	}
	if !before.Mode().IsRegular() {
		return fmt.Errorf("%s is a folder or a pipe: give a VCF file", path)
	}

	identity, err := linkedfile.Identify(ctx, path)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(idx.Files, func(f File) bool { return f.identity == identity }) {
		idx.Repeated = append(idx.Repeated, path)
		return nil
	}

	summary, err := idx.scan(ctx, c, path, true)
	_, hasSamples := errors.AsType[samplesError](err)
	if hasSamples || errors.Is(err, errNotBgzip) || errors.Is(err, errUnsorted) || errors.Is(err, errReturns) {
		reason := err.Error()
		idx.dropFile()
		summary, err = idx.scan(ctx, c, path, false)
		summary.Copied = reason
	}
	if err != nil {
		return err
	}

	after, err := os.Stat(path)
	if err != nil || !linkedfile.Same(before, after) {
		return fmt.Errorf("%s changed while it was read: load it again when it is complete", path)
	}

	if summary.Odd > 0 {
		c.Note("%s: skipped %s; the first is %s", path, words.Count(summary.Odd, "odd record"), summary.FirstOdd)
	}

	file := File{Summary: summary, Path: path, identity: identity, lastChunk: idx.open.ID}
	file.whereabouts, err = whereaboutsOf(path)
	idx.Files = append(idx.Files, file)
	return err
}

func (idx *Index) scan(ctx context.Context, c Config, path string, inPlace bool) (Summary, error) {
	s := &scanner{Config: c, Path: path, chunks: idx.chunker, lengths: map[string]int64{}}
	for _, f := range idx.Files {
		s.earlierRecords += f.Short + f.Structural
		s.earlierBytes += f.identity.Bytes
	}

	read := s.copySorted
	if inPlace {
		read = s.indexInPlace
	}

	idx.startFile(inPlace)
	if err := read(ctx); err != nil {
		return Summary{}, err
	}
	if err := idx.flush(); err != nil {
		return Summary{}, err
	}

	s.Project = s.clues.Project(filepath.Base(path))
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

// Package vcfscan checks a VCF file against a genome and builds the chunks and name keys of package vcfstore.
//
// A sorted bgzip file is indexed in place. Of any other file, the first eight columns are sorted and copied. Memory
// does not grow with the file, because all rows wait in sorters that spill to disk.
package vcfscan

import (
	"context"
	"errors"
	"fmt"
	"os"

	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/internal/linked"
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
	Path     string
	Genome   Genome
	TempDir  string
	Progress func(records, fileBytes int64) // may be nil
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
	Copied            string // why the file is not read in place, or ""
}

// Index is the result of a scan.
type Index struct {
	Summary
	*chunker
	path     string
	identity linked.Identity
}

var errUnsorted = errors.New("it is not sorted by position")

// Scan reads a file. The caller closes the Index.
func Scan(ctx context.Context, c Config) (*Index, error) {
	before, err := os.Stat(c.Path)
	if err != nil {
		return nil, err
	}
	if !before.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is a folder or a pipe: give a VCF file", c.Path)
	}

	identity, err := linked.Identify(ctx, c.Path)
	if err != nil {
		return nil, err
	}

	x, err := scan(ctx, c, true)
	if errors.Is(err, errNotBgzip) || errors.Is(err, errUnsorted) {
		reason := err.Error()
		if x, err = scan(ctx, c, false); err == nil {
			x.Copied = reason
		}
	}
	if err != nil {
		return nil, err
	}

	after, err := os.Stat(c.Path)
	if err != nil || !linked.Same(before, after) {
		x.Close()
		return nil, fmt.Errorf("%s changed while it was read: load it again when it is complete", c.Path)
	}

	x.path, x.identity = c.Path, identity
	return x, nil
}

func scan(ctx context.Context, c Config, inPlace bool) (*Index, error) {
	s := newScanner(c, inPlace)
	read := s.copySorted
	if inPlace {
		read = s.indexInPlace
	}

	err := read(ctx)
	if err == nil {
		err = s.chunks.flush()
	}
	if err == nil {
		err = s.checkWhole()
	}
	if err != nil {
		s.chunks.Close()
		return nil, err
	}
	return &Index{Summary: s.Summary, chunker: s.chunks}, nil
}

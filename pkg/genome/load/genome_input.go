package load

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/util/redact"
)

// allPaths joins a field that names one file, which may be empty, and the field that names more.
func allPaths(first string, more []string) []string {
	return slices.DeleteFunc(append([]string{first}, more...), func(path string) bool { return path == "" })
}

func (c GenomeConfig) annotationFiles() []string { return allPaths(c.Annotation, c.MoreAnnotations) }
func (c GenomeConfig) fastaFiles() []string      { return allPaths(c.FASTA, c.MoreFASTA) }
func (c GenomeConfig) variantFiles() []string    { return allPaths(c.Variants, c.MoreVariants) }

// measureInputs checks that the input files exist, and adds up their sizes.
func (g *genomeLoader) measureInputs() error {
	c := g.config
	target, _ := os.Stat(c.DB) // nil for a new file
	downloads := c.Downloads.Sizes()

	paths := append([]string{c.Annotation, c.FASTA, c.Proteins, c.Descriptions, c.Variants}, c.xrefFiles()...)
	for _, chain := range c.Chains {
		paths = append(paths, chain.Path)
	}
	for _, homologies := range c.Homologies {
		paths = append(paths, homologies.Path)
	}

	for _, path := range slices.Concat(paths, c.MoreAnnotations, c.MoreFASTA, c.MoreProteins, c.MoreVariants) {
		if size, isDownload := downloads[path]; isDownload || path == "" {
			g.progress.BytesTotal += 2 * max(size, 0) // it arrives, and is read
			continue
		}

		info, err := os.Stat(path)
		switch {
		case err != nil && strings.Contains(path, "://"):
			return fmt.Errorf("%s is no http or https URL: download the file, and give its path", redact.URL(path))
		case errors.Is(err, os.ErrNotExist):
			return fmt.Errorf("there is no file %s", path)
		case err != nil:
			return err
		case info.IsDir():
			return fmt.Errorf("%s is a folder: name the file in it", path)
		case os.SameFile(info, target):
			return fmt.Errorf("%s is both an input and the genome file: give --db another name", path)
		}
		g.progress.BytesTotal += info.Size()
	}
	return nil
}

// download fetches the files that the user gave as URLs. The lock of the target keeps other loads away from them.
func (g *genomeLoader) download(ctx context.Context) error {
	return g.config.Downloads.Fetch(ctx, func(doing string, done int64) {
		g.bytesRead.Store(done)
		g.step(doing)
	})
}

// removeDownloads deletes those files after the load has taken effect, so nothing makes it fail.
func (g *genomeLoader) removeDownloads() {
	if err := g.config.Downloads.Remove(); err != nil {
		g.note("the load is complete, but its downloads are left: %v", err)
	}
}

// readAnnotationAndDNA reads the annotation and the sequences at the same time.
func (g *genomeLoader) readAnnotationAndDNA(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	var files []*input
	var texts []gff.Input
	for _, path := range g.config.annotationFiles() {
		file, err := g.open(ctx, "annotation", path)
		if err != nil {
			return err
		}
		defer file.Close()
		files, texts = append(files, file), append(texts, gff.Input{Name: path, Text: file})
	}

	parsed := make(chan struct{})
	go func() {
		defer close(parsed)

		var err error
		g.annotation, err = gff.ReadAll(ctx, texts)
		if err != nil {
			cancel(err)
		}
	}()

	var fasta []gff.File
	for _, path := range g.config.fastaFiles() {
		fasta = append(fasta, gff.File{Name: path, FASTALine: 1})
	}
	if len(fasta) > 0 {
		if err := g.storeDNA(ctx, fasta); err != nil {
			cancel(err)
		}
	}

	g.waitFor(parsed, "reading the annotation")
	if err := context.Cause(ctx); err != nil {
		return err
	}
	for _, file := range files {
		if err := g.recordSource(file); err != nil {
			return err
		}
	}
	g.noteLineNumbers()

	if len(fasta) > 0 {
		return nil
	}
	for _, f := range g.annotation.Files {
		if f.FASTALine == 0 {
			return noSequencesError(f.Name)
		}
	}
	return g.storeDNA(ctx, g.annotation.Files)
}

// noteLineNumbers tells how the report counts the lines of several annotation files.
func (g *genomeLoader) noteLineNumbers() {
	var starts []string
	for _, f := range g.annotation.Files[1:] {
		starts = append(starts, fmt.Sprintf("%s begins with line %d", filepath.Base(f.Name), f.FirstLine))
	}

	if starts != nil {
		g.note("the report counts lines through all annotation files: %s", strings.Join(starts, ", "))
	}
}

// waitFor reports progress until done is closed.
func (g *genomeLoader) waitFor(done <-chan struct{}, doing string) {
	ticks := time.Tick(time.Second / 10)
	for {
		select {
		case <-done:
			return
		case <-ticks:
			g.step(doing)
		}
	}
}

// input is the decompressed text of an input file.
type input struct {
	ctx  context.Context
	role string
	text io.Reader
	raw  *hashedFile
}

// hashedFile computes a file's checksum while it is read.
type hashedFile struct {
	file  *os.File
	sum   hash.Hash
	size  int64
	total *atomic.Int64
}

func (f *hashedFile) Read(p []byte) (int, error) {
	n, err := f.file.Read(p)
	f.sum.Write(p[:n])
	f.size += int64(n)
	f.total.Add(int64(n))
	return n, err
}

func (g *genomeLoader) open(ctx context.Context, role, path string) (*input, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}

	raw := &hashedFile{file: file, sum: sha256.New(), total: &g.bytesRead}
	text, err := decoded(raw)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%s:1: %w", path, explainCut(err)), file.Close())
	}
	return &input{ctx: ctx, role: role, text: text, raw: raw}, nil
}

func (in *input) Read(p []byte) (int, error) {
	if err := in.ctx.Err(); err != nil {
		return 0, err
	}

	n, err := in.text.Read(p)
	return n, explainCut(err)
}

func (in *input) Close() error { return in.raw.file.Close() }

// recordSource reads the rest of a file, and lists it among the genome's sources.
func (g *genomeLoader) recordSource(in *input) error {
	source, err := g.readToEnd(in)
	if err != nil {
		return err
	}

	if !slices.Contains(g.core.Sources, source) { // two paths may lead to one file
		g.core.Sources = append(g.core.Sources, source)
	}
	return nil
}

// readToEnd reads the rest of a file, and describes it.
func (g *genomeLoader) readToEnd(in *input) (genomedb.SourceFile, error) {
	path := in.raw.file.Name()
	if _, err := io.Copy(io.Discard, in); err != nil {
		return genomedb.SourceFile{}, fmt.Errorf("%s: %w", path, err)
	}

	source := in.sourceFile()
	source.URL = g.config.URLs[path]
	return source, nil
}

// sourceFile describes a file that has been read to its end.
func (in *input) sourceFile() genomedb.SourceFile {
	return genomedb.SourceFile{
		Role:   in.role,
		Name:   filepath.Base(in.raw.file.Name()),
		Bytes:  in.raw.size,
		SHA256: hex.EncodeToString(in.raw.sum.Sum(nil)),
	}
}

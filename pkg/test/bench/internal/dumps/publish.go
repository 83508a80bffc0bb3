package dumps

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzip"

	"mirrornet/pkg/transport/sitefetch"
)

// Publish gives a closed dump the form of Ensembl's download site: a compressed file for the schema and for each table,
// and CHECKSUMS. It returns the number of rows of each table.
func (w *Writer) Publish(ctx context.Context) (map[string]int, error) {
	rows := map[string]int{}
	published := map[string]string{schemaFile: filepath.Base(w.dir) + ".sql.gz"}
	for name := range w.schema.tables {
		rows[name] = w.Rows(name)
		published[name+".txt"] = name + ".txt.gz"
	}

	lines := make([]string, len(published))
	failures := make([]error, len(published))

	var files sync.WaitGroup
	for i, name := range slices.Sorted(maps.Keys(published)) {
		files.Go(func() {
			sum, err := compress(ctx, filepath.Join(w.dir, name), filepath.Join(w.dir, published[name]))
			lines[i], failures[i] = fmt.Sprintln(sum, published[name]), err
		})
	}
	files.Wait()

	if err := errors.Join(failures...); err != nil {
		return nil, err
	}
	return rows, os.WriteFile(filepath.Join(w.dir, "CHECKSUMS"), []byte(strings.Join(lines, "")), 0o644)
}

// compress replaces a file with a gzip file. A missing file counts as empty.
func compress(ctx context.Context, from, to string) (sitefetch.Sum, error) {
	in, err := os.OpenFile(from, os.O_RDONLY|os.O_CREATE, 0o644)
	if err != nil {
		return sitefetch.Sum{}, err
	}
	defer in.Close()
	defer context.AfterFunc(ctx, func() { in.Close() })()

	out, err := os.Create(to)
	if err != nil {
		return sitefetch.Sum{}, err
	}

	level := 7 // about as small as with gzip's default
	if filepath.Base(from) == "dna.txt" {
		level = gzip.HuffmanOnly // looking for matches in random bases takes minutes, and gains nothing
	}

	var sum sitefetch.Summer
	buffer := bufio.NewWriterSize(io.MultiWriter(out, &sum), 256<<10)
	packer, _ := gzip.NewWriterLevel(buffer, level) // both levels are valid

	_, err = io.Copy(packer, in)
	err = errors.Join(err, packer.Close(), buffer.Flush(), out.Close(), os.Remove(from))
	return sum.Sum(), err
}

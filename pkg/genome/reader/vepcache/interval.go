package vepcache

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/klauspost/compress/gzip"

	"mirrornet/pkg/genome/format/perlstorable"
)

// maxFile limits a decompressed file. The known variants of one human megabase take about 50 MB.
const maxFile = 512 << 20

// key identifies one kind of data in one interval of a chromosome.
type key struct {
	kind   string
	folder string
	number int
}

// intervals calls each with the data of every file of a part that may hold features from start to end. On a cache miss,
// load parses the file.
func intervals[T any](ctx context.Context, c *Cache, part Part, name string, start, end int,
	load func(file string) (T, int64, error), each func(T) error) error {
	folder := c.names.folder(name)
	l, err := c.list(ctx, folder)
	if err != nil {
		return err
	}

	if start > end { // an insertion: use both flanking bases
		start, end = end, start
	}
	for _, n := range l.toRead(part, c.Interval(start), c.Interval(end)) {
		data, err := c.memory.Get(ctx, key{string(part), folder, n}, func(ctx context.Context) (any, int64, error) {
			select {
			case c.loading <- struct{}{}:
				defer func() { <-c.loading }()
			case <-ctx.Done():
				return nil, 0, context.Cause(ctx)
			}
			if err := c.unchanged(); err != nil {
				return nil, 0, err
			}
			return load(filepath.Join(c.info.Folder, folder, c.file(n, part)))
		})
		if err != nil {
			return err
		}
		if err := each(data.(T)); err != nil {
			return err
		}
	}
	return nil
}

// unzip decompresses a file.
func unzip(file string) ([]byte, error) {
	f, err := os.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s was removed while it was in use: unpack the VEP cache again", file)
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()

	data := bytes.NewBuffer(make([]byte, 0, statedSize(f)+bytes.MinRead))
	z, err := gzip.NewReader(f)
	if err == nil {
		_, err = data.ReadFrom(io.LimitReader(z, maxFile+1))
	}

	switch {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return nil, fmt.Errorf("%s is truncated: unpack the VEP cache again", file)
	case err != nil:
		return nil, fmt.Errorf("%s is damaged (%w): unpack the VEP cache again", file, err)
	case data.Len() > maxFile:
		return nil, fmt.Errorf("%s has more than %d MB unpacked: it is not a VEP cache file", file, maxFile>>20)
	}
	return data.Bytes(), nil
}

// statedSize returns the unpacked size that ends a gzip file, or 0 if that number is implausible.
func statedSize(f *os.File) int64 {
	const maxRatio = 50

	info, err := f.Stat()
	if err != nil {
		return 0
	}
	var trailer [4]byte
	if _, err := f.ReadAt(trailer[:], info.Size()-int64(len(trailer))); err != nil {
		return 0
	}

	size := int64(binary.LittleEndian.Uint32(trailer[:]))
	if size > min(maxRatio*info.Size(), maxFile) {
		return 0
	}
	return size
}

// readStorable parses a Storable file. Its root is a hash keyed by chromosome.
func readStorable(file string) (perlstorable.Value, error) {
	data, err := unzip(file)
	if err != nil {
		return perlstorable.Value{}, err
	}
	doc, err := perlstorable.Read(data)
	if err != nil {
		return perlstorable.Value{}, fmt.Errorf("%s: %w. Unpack the VEP cache again", file, err)
	}
	return doc.Root(), nil
}

// texts interns strings. It copies them, so that they do not keep the file's data alive.
type texts map[string]string

func (t texts) keep(s string) string {
	if kept, ok := t[s]; ok {
		return kept
	}
	s = string([]byte(s))
	t[s] = s
	return s
}

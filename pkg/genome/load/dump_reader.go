package load

import (
	"bufio"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync/atomic"

	"github.com/klauspost/compress/gzip"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/counting"
	"mirrornet/pkg/util/textfile"
)

// dumpReader reads and decompresses a dump file.
type dumpReader struct {
	io.Reader
	file     file
	f        *os.File
	consumed atomic.Int64     // bytes read before decompression
	digest   sitefetch.Digest // nil if there is nothing to verify
}

func openFile(f file) (*dumpReader, error) {
	opened, err := os.Open(f.path)
	if err != nil {
		return nil, err
	}
	r := &dumpReader{file: f, f: opened}
	raw := counting.Reader(opened, &r.consumed)
	if f.hasSum() && f.from == nil { // downloads are already verified
		r.digest = f.sum.NewDigest()
		raw = io.TeeReader(raw, r.digest)
	}
	if r.Reader, err = decoded(raw); err == nil && r.consumed.Load() == 0 && isCompressedName(f.name) {
		err = errors.New("the file is empty: fetch it again")
	}
	if err != nil {
		return nil, errors.Join(&mysqldump.Error{File: f.place(), Line: 1, Err: err}, opened.Close())
	}
	return r, nil
}

func (r *dumpReader) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	return n, explainCut(err)
}

// explainCut replaces the error of a compressed file that ends early.
func explainCut(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("the file is cut off: fetch it again")
	}
	return err
}

// unpackedName returns a file's name in lower case, without its compression. Many of release 89 end in .gz.bz2.
func unpackedName(name string) string {
	return strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(name), ".bz2"), ".gz")
}

// maxGzipLayers limits nested compression.
const maxGzipLayers = 3

// decoded decompresses by content and ignores the file name, because browsers unpack files without renaming them and
// tools compress them twice. It also removes a byte-order mark and converts UTF-16 to UTF-8.
func decoded(r io.Reader) (io.Reader, error) {
	for range maxGzipLayers {
		b := bufio.NewReaderSize(r, 64<<10)
		start, err := b.Peek(10)
		if err != nil && err != io.EOF {
			return nil, err
		}
		if len(start) == 10 && string(start[:3])+string(start[4:]) == "BZh1AY&SY" { // around the block size
			r = bzip2.NewReader(b)
			continue
		}
		switch string(start[:min(len(start), 2)]) {
		case "\x1f\x8b":
			if r, err = gzip.NewReader(b); err != nil {
				return nil, err
			}
		case "\xef\xbb", "\xff\xfe", "\xfe\xff":
			return textfile.NewReader(b), nil
		default:
			return b, nil
		}
	}
	return nil, fmt.Errorf("the file was compressed %d times: uncompress it", maxGzipLayers)
}

// check verifies the checksum after the file has been read.
func (r *dumpReader) check() error {
	if r.digest == nil {
		return nil
	}
	return r.file.compareRest(r.digest, r.f) // with the bytes that the decompressor did not read
}

// verify compares a local file with its checksum, if it has one.
func (f file) verify() error {
	if !f.hasSum() {
		return nil
	}

	opened, err := os.Open(f.path)
	if err != nil {
		return err
	}
	defer opened.Close()

	return f.compareRest(f.sum.NewDigest(), opened)
}

// compareRest completes the digest of a local file. A mismatch with its checksum is a *mysqldump.Error.
func (f file) compareRest(digest sitefetch.Digest, rest io.Reader) error {
	if _, err := io.Copy(digest, rest); err != nil {
		return err
	}
	if digest.String() == f.sum.String() {
		return nil
	}

	return &mysqldump.Error{File: f.place(), Line: 1,
		Err: fmt.Errorf("the checksum is %s, but %s says %s: the file is damaged or from another version, fetch it "+
			"again; if the new copy is the same, that list is stale, so remove the file's line from it",
			digest, f.sum.List, f.sum)}
}

func (r *dumpReader) Close() error { return r.f.Close() }

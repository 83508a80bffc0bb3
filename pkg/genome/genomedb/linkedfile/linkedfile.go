// Package linkedfile reads a bgzip file that a genome file refers to, and makes sure that it still has the loaded
// content.
//
// A file is identified by its bytes. Its path and modification time only tell when to compare them again.
package linkedfile

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"mirrornet/pkg/genome/format/bgzip"
)

// The reasons for which a file cannot be used.
var (
	ErrMissing = errors.New("it is missing")
	ErrChanged = errors.New("it has changed since it was loaded")
)

// A digest covers this many evenly spread samples. They are the whole of a file of up to 256 MiB.
const (
	samples    = 1024
	sampleSize = 256 << 10
)

// Identity describes a file's content. It is quick to compute at any size.
type Identity struct {
	Bytes  int64
	Digest string
}

// Identify reads the identity of a file.
func Identify(ctx context.Context, path string) (Identity, error) {
	f, err := os.Open(path)
	if err != nil {
		return Identity{}, err
	}
	defer f.Close()

	info, err := f.Stat()
	if err != nil {
		return Identity{}, err
	}

	sum, buffer := sha256.New(), make([]byte, sampleSize)
	step := max(sampleSize, info.Size()/samples)
	for at := int64(0); at < info.Size() && ctx.Err() == nil; at += step {
		if _, err := io.CopyBuffer(sum, io.NewSectionReader(f, at, sampleSize), buffer); err != nil {
			return Identity{}, err
		}
	}
	return Identity{info.Size(), hex.EncodeToString(sum.Sum(nil))}, ctx.Err()
}

// Paths lists where to look for a file: relative to the genome file as at loading, where it was, and beside the
// genome file.
func Paths(genomeFile, relative, absolute string) []string {
	dir := filepath.Dir(genomeFile)
	realDir := dir
	if target, err := filepath.EvalSymlinks(genomeFile); err == nil {
		realDir = filepath.Dir(target)
	}

	name := filepath.Base(absolute)
	return []string{filepath.Join(realDir, relative), absolute, filepath.Join(realDir, name), filepath.Join(dir, name)}
}

// File is a linked file. It is safe for concurrent use.
type File struct {
	want  Identity
	paths []string

	mu       sync.RWMutex
	data     *bgzip.File            // nil while no file is open
	verified os.FileInfo            // of the last file that had the wanted content
	rejected map[string]os.FileInfo // files with other content, by path; they are not read again
}

// Source is a file from which a database was loaded.
type Source struct {
	Name string // without its folder
	File *File  // nil if the database holds a copy
	// IsOwned means that File belongs to the data folder, so its path tells nothing about the user's file.
	IsOwned bool
}

// New returns a File that opens the first of paths with the wanted content when it is used. The caller closes it.
func New(want Identity, paths []string) *File {
	return &File{want: want, paths: paths, rejected: map[string]os.FileInfo{}}
}

// Open is like New, but opens the file at once.
func Open(ctx context.Context, want Identity, paths []string) (*File, error) {
	f := New(want, paths)
	if err := f.Check(ctx); err != nil {
		return nil, err
	}
	return f, nil
}

// Present reports whether one of the paths names a file of the wanted size. It reads nothing.
func (f *File) Present() bool {
	f.mu.RLock()
	defer f.mu.RUnlock()

	return slices.ContainsFunc(f.paths, func(path string) bool {
		info, err := os.Stat(path)
		return err == nil && info.Size() == f.want.Bytes
	})
}

// Path returns the path of the open file, or "".
func (f *File) Path() string {
	f.mu.RLock()
	defer f.mu.RUnlock()

	if f.data == nil {
		return ""
	}
	return f.data.Name()
}

// Expected returns the first of the file's possible paths that ends in name, or "".
func (f *File) Expected(name string) string {
	f.mu.RLock()
	defer f.mu.RUnlock()

	for _, path := range f.paths {
		if filepath.Base(path) == name {
			return path
		}
	}
	return ""
}

// Release closes the descriptor, unless it is in use. The next use opens it again.
func (f *File) Release() {
	if !f.mu.TryLock() {
		return
	}
	defer f.mu.Unlock()

	f.closeData()
}

// Close closes the file.
func (f *File) Close() error {
	f.mu.Lock()
	defer f.mu.Unlock()

	f.paths = nil
	return f.closeData()
}

func (f *File) closeData() error {
	data := f.data
	if data == nil {
		return nil
	}

	f.data = nil
	return data.Close()
}

// Check fails if the file is missing or changed. It switches to an equal file that has taken its place.
func (f *File) Check(ctx context.Context) error {
	f.mu.RLock()
	untouched := f.untouched()
	f.mu.RUnlock()
	if untouched {
		return nil
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	if f.untouched() {
		return nil
	}

	reason := ErrMissing
	for _, path := range f.paths {
		err := f.open(ctx, path)
		if err == nil {
			return nil
		}
		if !errors.Is(err, fs.ErrNotExist) {
			reason = err
		}
	}
	return reason
}

func (f *File) untouched() bool {
	if f.data == nil {
		return false
	}
	now, err := os.Stat(f.data.Name())
	return err == nil && Same(f.verified, now)
}

// Same reports whether two results of os.Stat show one file in one state.
func Same(a, b os.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

func (f *File) open(ctx context.Context, path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if info.Size() != f.want.Bytes || Same(f.rejected[path], info) {
		return ErrChanged
	}

	if !Same(f.verified, info) {
		found, err := Identify(ctx, path)
		if err != nil {
			return err
		}
		if found != f.want {
			f.rejected[path] = info
			return ErrChanged
		}
	}

	data, err := bgzip.Open(path)
	if err != nil {
		return err
	}

	f.closeData()
	f.data, f.verified = data, info
	return nil
}

// lockOpen takes the read lock of an open file.
func (f *File) lockOpen() error {
	for {
		f.mu.RLock()
		if f.data != nil {
			return nil
		}
		f.mu.RUnlock()

		if err := f.Check(context.Background()); err != nil {
			return err
		}
	}
}

// Part is a stretch of a file's uncompressed text.
type Part struct {
	Offset int64 // virtual: the block's place in the upper 48 bits, and the byte within it in the lower 16
	Length int
	CRC    uint32 // IEEE
}

// Read returns the text of a part. Its checksum reveals a change that lies between the samples of the digest.
// It uses buffer if that has room.
func (f *File) Read(p Part, buffer []byte) ([]byte, error) {
	if err := f.lockOpen(); err != nil {
		return nil, err
	}
	defer f.mu.RUnlock()

	text := slices.Grow(buffer[:0], p.Length)
	from := bgzip.Offset{File: p.Offset >> 16, Block: uint16(p.Offset)}
	err := f.data.Read(from, nil, func(_ bgzip.Offset, data []byte) (bool, error) {
		text = append(text, data[:min(len(data), p.Length-len(text))]...)
		return len(text) < p.Length, nil
	})
	if err != nil {
		return nil, err
	}

	if crc32.ChecksumIEEE(text) != p.CRC {
		return nil, ErrChanged
	}
	return text, nil
}

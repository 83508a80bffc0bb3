// Package fasta provides random access to plain or bgzip-compressed FASTA files. It uses the same indexes as samtools
// faidx: NAME.fai, and NAME.gzi for a compressed file. It builds missing indexes.
package fasta

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/bgzip"
	"mirrornet/pkg/util/writefile"
)

// MaxStretch is the maximum number of bases per read.
const MaxStretch = 20_000_000

// File is an open file. It is safe for concurrent use.
type File struct {
	name      string
	plain     *os.File // nil if the file is compressed
	packed    *bgzip.File
	blocks    *bgzip.Index
	sequences map[string]record
	names     []string // in the file's order
}

// Open opens a FASTA file. Building a missing index takes a minute for the human genome. If log is not nil, it receives
// progress messages.
func Open(name string, log func(string)) (*File, error) {
	if log == nil {
		log = func(string) {}
	}

	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}

	magic := make([]byte, 2)
	if _, err := io.ReadFull(file, magic); err != nil {
		if info, bad := file.Stat(); bad == nil && info.IsDir() {
			err = fmt.Errorf("%s is a folder: name the FASTA file in it", name)
			file.Close()
			return nil, err
		}
		file.Close()
		return nil, fmt.Errorf("%s is empty: name a FASTA file, such as Ensembl's "+
			"Homo_sapiens.GRCh38.dna.primary_assembly.fa.gz", name)
	}

	f := &File{name: name, plain: file}
	if string(magic) == "\x1f\x8b" {
		file.Close()
		f.plain = nil
		if f.packed, err = bgzip.Open(name); err != nil {
			return nil, err
		}
	}

	if err := f.openIndexes(log); err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// Close closes the file.
func (f *File) Close() error {
	if f.packed != nil {
		return f.packed.Close()
	}
	return f.plain.Close()
}

// openIndexes loads the indexes, or builds them if one is missing.
func (f *File) openIndexes(log func(string)) error {
	text, err := os.ReadFile(f.name + ".fai")
	if errors.Is(err, fs.ErrNotExist) {
		return f.makeIndexes(log)
	}
	if err != nil {
		return err
	}
	if f.sequences, f.names, err = readIndex(string(text)); err != nil {
		return fmt.Errorf("%s.fai: %w. Delete the file; it will be rebuilt", f.name, err)
	}
	if f.packed == nil {
		return nil
	}
	data, err := os.ReadFile(f.name + ".gzi")
	if errors.Is(err, fs.ErrNotExist) {
		return f.makeIndexes(log)
	}
	if err != nil {
		return err
	}
	if f.blocks, err = bgzip.ReadIndex(data); err != nil {
		return fmt.Errorf("%s.gzi: %w. Delete the file; it will be rebuilt", f.name, err)
	}
	return nil
}

// makeIndexes builds the indexes and tries to save them next to the file.
func (f *File) makeIndexes(log func(string)) error {
	log(fmt.Sprintf("%s has no complete index: building it, which takes a minute for the human genome", f.name))

	idx := &indexer{}
	var err error
	if f.packed != nil {
		f.blocks, err = f.packed.MakeIndex(idx.read)
	} else {
		buffer := make([]byte, 1<<20)
		var n int
		for at := int64(0); err == nil; at += int64(n) {
			n, err = f.plain.ReadAt(buffer, at)
			if bad := idx.read(buffer[:n]); bad != nil {
				err = bad
			}
		}
		if err == io.EOF {
			err = nil
		}
	}
	if err == nil {
		err = idx.end()
	}
	if err != nil {
		if strings.Contains(err.Error(), f.name) {
			return err
		}
		return fmt.Errorf("%s: %w", f.name, err)
	}

	text := idx.String()
	if f.sequences, f.names, err = readIndex(text); err != nil {
		return fmt.Errorf("%s: %w", f.name, err)
	}

	indexes := map[string][]byte{f.name + ".fai": []byte(text)}
	if f.packed != nil {
		indexes[f.name+".gzi"] = f.blocks.Bytes()
	}
	for name, data := range indexes {
		if err := writefile.Replace(name, data, 0o644); err != nil {
			log(fmt.Sprintf("the index of %s stays in memory, and is rebuilt at each start: %v", f.name, err))
			break
		}
	}
	return nil
}

// Names returns the sequence names in file order.
func (f *File) Names() []string { return slices.Clone(f.names) }

// find looks up a sequence, with or without the prefix chr.
func (f *File) find(name string) (record, bool) {
	short := name
	if len(name) > 3 && strings.EqualFold(name[:3], "chr") {
		short = name[3:]
	}
	for _, try := range []string{name, short, "chr" + short} {
		if r, ok := f.sequences[try]; ok {
			return r, true
		}
	}
	switch short {
	case "M":
		r, ok := f.sequences["MT"]
		return r, ok
	case "MT":
		r, ok := f.sequences["chrM"]
		return r, ok
	}
	return record{}, false
}

// Length returns the length of a sequence. ok is false if the file lacks it.
func (f *File) Length(name string) (length int, ok bool) {
	r, ok := f.find(name)
	return int(r.length), ok
}

// Stretch returns the bases of a 1-based, inclusive interval, clipped to the sequence. The result is empty for an
// unknown sequence. Letters other than A, C, G and T become N.
func (f *File) Stretch(name string, start, end int) (effect.Stretch, error) {
	return f.read(name, start, end, &upper)
}

// Letters is like Stretch, but keeps the letters' case, and the dots and dashes of an alignment.
func (f *File) Letters(name string, start, end int) (effect.Stretch, error) {
	return f.read(name, start, end, &unchanged)
}

// read returns an interval. letters translates each byte, and has 0 for an invalid one.
func (f *File) read(name string, start, end int, letters *[256]byte) (effect.Stretch, error) {
	r, ok := f.find(name)
	start, end = max(start, 1), min(end, int(r.length))
	s := effect.Stretch{Start: start}
	if !ok || end < start {
		return s, nil
	}
	if end-start >= MaxStretch {
		return s, fmt.Errorf("cannot read %d bases at once: the limit is %d", end-start+1, MaxStretch)
	}

	from, to := r.at(start-1), r.at(end-1)+1
	data := make([]byte, 0, to-from)
	if f.packed == nil {
		data = data[:to-from]
		if _, err := f.plain.ReadAt(data, from); err != nil {
			return s, f.indexMismatch(name, err)
		}
	} else {
		at, err := f.blocks.Offset(from)
		if err != nil {
			return s, f.indexMismatch(name, err)
		}
		err = f.packed.Read(at, nil, func(_ bgzip.Offset, more []byte) (bool, error) {
			data = append(data, more[:min(len(more), cap(data)-len(data))]...)
			return len(data) < cap(data), nil
		})
		if err != nil {
			return s, err
		}
	}

	n := 0
	for _, c := range data {
		if c == '\n' || c == '\r' {
			continue
		}
		c = letters[c]
		if c == 0 {
			return s, f.indexMismatch(name, errors.New("invalid character in the sequence"))
		}
		data[n] = c
		n++
	}
	if n != end-start+1 {
		return s, f.indexMismatch(name, fmt.Errorf("there are %d bases from %d to %d", n, start, end))
	}

	s.Seq = string(bytes.Clone(data[:n]))
	return s, nil
}

// indexMismatch returns the error for an index that does not match the file.
func (f *File) indexMismatch(name string, err error) error {
	return fmt.Errorf("%s does not match its index at sequence %s (%w): delete %[1]s.fai and .gzi; they will be made "+
		"again", f.name, name, err)
}

// upper maps each valid sequence character to A, C, G, T or N, and other bytes to 0.
var upper = func() (t [256]byte) {
	for c := 'A'; c <= 'Z'; c++ {
		t[c], t[c+'a'-'A'] = 'N', 'N'
	}
	for _, c := range "ACGT" {
		t[c], t[c+'a'-'A'] = byte(c), byte(c)
	}
	t['-'], t['*'] = 'N', 'N'
	return t
}()

// unchanged maps each valid byte of an aligned sequence to itself.
var unchanged = func() (t [256]byte) {
	for c := range t {
		if upper[c] != 0 || c == '.' {
			t[c] = byte(c)
		}
	}
	return t
}()

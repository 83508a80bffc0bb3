package vcfstore

// This file reads chunks.

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"sync"

	"github.com/klauspost/compress/flate"

	"mirrornet/pkg/genome/genomedb/linkedfile"
)

// load reads a chunk.
func (s *Store) load(ctx context.Context, id int64) (*chunk, error) {
	c := new(chunk)
	return c, s.loadInto(ctx, c, id)
}

// loadInto overwrites a chunk, and reuses its memory.
func (s *Store) loadInto(ctx context.Context, c *chunk, id int64) error {
	text, file, sequence, err := s.lines(ctx, id, c.text)
	if err != nil {
		return err
	}
	on, err := s.assembly.Sequence(ctx, sequence)
	if err != nil {
		return err
	}
	return c.set(id, file, on, text)
}

// read returns all variants of a chunk.
func (s *Store) read(ctx context.Context, id int64) ([]*Variant, error) {
	c, err := s.load(ctx, id)
	if err != nil {
		return nil, err
	}
	return c.variants(everything)
}

// lines returns the text of a chunk, with its file and the ID of its sequence. It may overwrite buffer.
func (s *Store) lines(ctx context.Context, id int64, buffer []byte) (text []byte, file *File, sequence int64,
	err error) {
	file, err = s.fileOf(ctx, id)
	if err != nil {
		return nil, nil, 0, err
	}

	var part linkedfile.Part
	var deflated []byte
	row := s.db.Segment(file.home.Segment).QueryRow(ctx, `SELECT seq_region_id, file_offset, bytes, crc, deflated
		FROM {vcf_chunk} WHERE chunk_id = ?`, id-file.home.Shift)
	if err := row.Scan(&sequence, &part.Offset, &part.Length, &part.CRC, &deflated); err != nil {
		return nil, nil, 0, err
	}

	text = slices.Grow(buffer[:0], part.Length)[:part.Length]
	if file.Source.File == nil {
		err = s.readCopied(text, file.Source, part, deflated)
	} else {
		err = s.readLinked(ctx, text, file.Source, part)
	}
	return text, file, sequence, err
}

var inflaters = sync.Pool{New: func() any { return flate.NewReader(bytes.NewReader(nil)) }}

// readCopied fills text with a chunk that the database holds.
func (s *Store) readCopied(text []byte, from linkedfile.Source, part linkedfile.Part, deflated []byte) error {
	inflater := inflaters.Get().(io.Reader)
	defer inflaters.Put(inflater)
	if err := inflater.(flate.Resetter).Reset(bytes.NewBuffer(deflated), nil); err != nil {
		return err
	}

	_, err := io.ReadFull(inflater, text)
	if err != nil || crc32.ChecksumIEEE(text) != part.CRC {
		return fmt.Errorf("the copy of %s in %s is damaged: load the genome again", from.Name, s.db.Name)
	}
	return nil
}

// readLinked fills text with a chunk that is read in place.
func (s *Store) readLinked(ctx context.Context, text []byte, from linkedfile.Source, part linkedfile.Part) error {
	if err := from.File.Check(ctx); err != nil {
		return cmp.Or(ctx.Err(), s.unusable(from, err))
	}
	if _, err := from.File.Read(part, text); err != nil {
		return s.unusable(from, err)
	}
	return nil
}

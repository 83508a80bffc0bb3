package vcfstore

// This file reads chunks, and keeps those that may be needed again.

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"sync"
	"sync/atomic"
	"unsafe"

	"github.com/klauspost/compress/flate"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/linkedfile"
	"mirrornet/pkg/genome/genomedb/memory"
)

const (
	// recentBytes limits the chunks that were read last. It leaves several to each worker of a sorted stream.
	recentBytes = 4 << 20
	// A chunk is popular from its third read. Two reads are usual in one pass over a file: by two workers, or for an
	// rsID and then for its position.
	popularReads = 3
)

// chunkCache holds the chunks of a database. Only popular ones may fill the memory budget. So one pass over a file
// needs little memory, whereas unsorted input does not inflate the same chunks again and again.
type chunkCache struct {
	recent  *memory.LRU[int64]
	popular memory.LRU[int64]

	// reads has the ID of a chunk times 4, plus its reads. A chunk displaces another from its place, so the table
	// remembers about as many chunks as the default budget holds.
	reads [1 << 14]atomic.Uint32
}

func newChunkCache(context.Context, *genomedb.Database) (*chunkCache, error) {
	return &chunkCache{recent: memory.New[int64](recentBytes)}, nil
}

// Clear is called when the database is closed.
func (cache *chunkCache) Clear() {
	cache.recent.Clear()
	cache.popular.Clear()
}

// countRead returns how often a chunk has been read. Concurrent calls may miscount, which affects only speed.
func (cache *chunkCache) countRead(id int64) uint32 {
	slot := &cache.reads[id%int64(len(cache.reads))]

	reads := uint32(1)
	if before := slot.Load(); int64(before/4) == id {
		reads = min(before%4+1, popularReads)
	}
	slot.Store(uint32(id)*4 + reads)
	return reads
}

// cached is like load, but keeps the chunk.
func (s *Store) cached(ctx context.Context, id int64) (*chunk, error) {
	cache, err := genomedb.Derived(ctx, s.db, newChunkCache)
	if err != nil {
		return nil, err
	}

	kept, ok := cache.recent.Lookup(id)
	if !ok {
		kept, ok = cache.popular.Lookup(id)
	}
	if ok {
		return kept.(*chunk), nil
	}

	c, err := s.load(ctx, id)
	if err != nil {
		return nil, err
	}

	keeper := cache.recent
	reads := cache.countRead(id)
	if reads == popularReads {
		keeper = &cache.popular
	}
	keeper.Add(id, c, int64(unsafe.Sizeof(*c))+int64(cap(c.text))+int64(cap(c.entries))*int64(unsafe.Sizeof(entry{})))
	return c, nil
}

// load reads a chunk.
func (s *Store) load(ctx context.Context, id int64) (*chunk, error) {
	text, file, sequence, err := s.lines(ctx, id)
	if err != nil {
		return nil, err
	}
	on, err := s.assembly.Sequence(ctx, sequence)
	if err != nil {
		return nil, err
	}
	return newChunk(id, file, on, text)
}

// read returns all variants of a chunk.
func (s *Store) read(ctx context.Context, id int64) ([]*Variant, error) {
	c, err := s.load(ctx, id)
	if err != nil {
		return nil, err
	}
	return c.variants(everything)
}

// lines returns the text of a chunk, with its file and the ID of its sequence.
func (s *Store) lines(ctx context.Context, id int64) (text []byte, file *File, sequence int64, err error) {
	var part linkedfile.Part
	var deflated []byte
	err = s.db.QueryRow(ctx, `SELECT seq_region_id, file_offset, bytes, crc, deflated FROM {vcf_chunk}
		WHERE chunk_id = ?`, id).Scan(&sequence, &part.Offset, &part.Length, &part.CRC, &deflated)
	if err != nil {
		return nil, nil, 0, err
	}

	file, err = s.fileOf(ctx, id)
	if err != nil {
		return nil, nil, 0, err
	}
	if file.Source.File == nil {
		text, err = s.copiedText(file.Source, part, deflated)
	} else {
		text, err = s.linkedText(ctx, file.Source, part)
	}
	return text, file, sequence, err
}

var inflaters = sync.Pool{New: func() any { return flate.NewReader(bytes.NewReader(nil)) }}

// copiedText returns the text of a chunk that the database holds.
func (s *Store) copiedText(from linkedfile.Source, part linkedfile.Part, deflated []byte) ([]byte, error) {
	inflater := inflaters.Get().(io.Reader)
	defer inflaters.Put(inflater)
	if err := inflater.(flate.Resetter).Reset(bytes.NewBuffer(deflated), nil); err != nil {
		return nil, err
	}

	text := make([]byte, part.Length)
	_, err := io.ReadFull(inflater, text)
	if err != nil || crc32.ChecksumIEEE(text) != part.CRC {
		return nil, fmt.Errorf("the copy of %s in %s is damaged: load the genome again", from.Name, s.db.Name)
	}
	return text, nil
}

// linkedText returns the text of a chunk that is read in place.
func (s *Store) linkedText(ctx context.Context, from linkedfile.Source, part linkedfile.Part) ([]byte, error) {
	if err := from.File.Check(ctx); err != nil {
		return nil, cmp.Or(ctx.Err(), s.unusable(from, err))
	}
	text, err := from.File.Read(part)
	if err != nil {
		return nil, s.unusable(from, err)
	}
	return text, nil
}

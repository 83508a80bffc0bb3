package vcfscan

import (
	"bytes"
	"compress/flate"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"math"
	"slices"

	"mirrornet/pkg/genome/format/sqlitefile"
	"mirrornet/pkg/genome/reader/vcfstore"
)

const (
	// chunkBytes is the size at which a chunk ends. Reading one variant costs about two bgzip blocks.
	chunkBytes = 64 << 10
	// sortMemory is the budget of each sorter.
	sortMemory = 32 << 20
)

// EstimateChunks returns about how many chunks some records fill.
func EstimateChunks(records, textBytes float64) int64 {
	return int64(min(max(records/vcfstore.ChunkLines, textBytes/chunkBytes), vcfstore.MaxChunk))
}

// chunkRow is a row of vcf_chunk without its text.
type chunkRow struct {
	ID, Sequence       int64
	First, Last        int64 // the bases that its variants touch
	Offset, Bytes, CRC int64
}

// chunker groups sorted lines into chunks.
type chunker struct {
	chunks, names *sqlitefile.Sorter
	deflater      *flate.Writer // nil if the text stays in its file
	firstOfFile   int64         // the ID of the current file's first chunk
	dropped       [][2]int64    // first and last IDs

	open  chunkRow
	text  []byte // of the open chunk
	lines int
	key   []byte
}

func newChunker(dir string) *chunker {
	return &chunker{chunks: sqlitefile.NewSorter(dir, sortMemory), names: sqlitefile.NewSorter(dir, sortMemory)}
}

// startFile starts the chunks of a file.
func (c *chunker) startFile(inPlace bool) {
	c.firstOfFile, c.deflater = c.open.ID+1, nil
	if !inPlace {
		c.deflater, _ = flate.NewWriter(nil, flate.BestSpeed) // fails only for an unknown level
	}
}

// dropFile discards the chunks since startFile. The sorters cannot take rows back, so their IDs stay unused.
func (c *chunker) dropFile() {
	if c.open.ID >= c.firstOfFile {
		c.dropped = append(c.dropped, [2]int64{c.firstOfFile, c.open.ID})
	}
	c.text, c.lines = c.text[:0], 0
}

func (c *chunker) isDropped(chunk int64) bool {
	return slices.ContainsFunc(c.dropped, func(ids [2]int64) bool { return ids[0] <= chunk && chunk <= ids[1] })
}

// add adds a line that follows the previous one in the file. A chunk starts only at a line with variants.
func (c *chunker) add(line []byte, offset, sequence int64, variants []vcfstore.Variant) error {
	full := c.lines == vcfstore.ChunkLines || len(c.text) >= chunkBytes
	if full || sequence != c.open.Sequence {
		if err := c.flush(); err != nil {
			return err
		}
	}

	if c.lines == 0 {
		if len(variants) == 0 {
			return nil
		}
		if c.open.ID == vcfstore.MaxChunk {
			return errors.New("the VCF file is too large: remove INFO fields with bcftools annotate -x")
		}
		c.open = chunkRow{ID: c.open.ID + 1, Sequence: sequence, First: math.MaxInt64, Offset: offset}
	}
	c.text = append(c.text, line...)
	c.lines++

	for i := range variants {
		v := &variants[i]
		c.open.First = min(c.open.First, v.Start, v.End)
		c.open.Last = max(c.open.Last, v.Start, v.End)

		for _, name := range v.Names {
			c.key = sqlitefile.AppendRowid(c.key[:0], vcfstore.NameKey(name, c.open.ID))
			if err := c.names.Add(c.key, nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// flush ends the open chunk.
func (c *chunker) flush() error {
	if c.lines == 0 {
		return nil
	}
	c.open.Bytes, c.open.CRC = int64(len(c.text)), int64(crc32.ChecksumIEEE(c.text))

	var row bytes.Buffer
	if err := binary.Write(&row, binary.BigEndian, c.open); err != nil {
		return err
	}
	if c.deflater != nil {
		c.deflater.Reset(&row)
		_, err := c.deflater.Write(c.text)
		if err := errors.Join(err, c.deflater.Close()); err != nil {
			return err
		}
	}

	c.text, c.lines = c.text[:0], 0
	return c.chunks.Add(sqlitefile.AppendRowid(nil, c.open.ID), row.Bytes())
}

// eachChunk calls each for the chunks in order. deflated is empty if the file is read in place. Call it only once.
func (c *chunker) eachChunk(each func(chunk chunkRow, deflated []byte) error) error {
	return c.chunks.Each(func(_, row []byte) error {
		var chunk chunkRow
		n, err := binary.Decode(row, binary.BigEndian, &chunk)
		if err != nil || c.isDropped(chunk.ID) {
			return err
		}
		return each(chunk, row[n:])
	})
}

// eachNameKey calls each for the distinct name keys in order. Call it only once.
func (c *chunker) eachNameKey(each func(key int64) error) error {
	last := int64(-1)

	return c.names.Each(func(encoded, _ []byte) error {
		key := sqlitefile.Rowid(encoded)
		if key == last || c.isDropped(key&vcfstore.MaxChunk) {
			return nil
		}
		last = key
		return each(key)
	})
}

// Close removes the temporary files.
func (c *chunker) Close() error { return errors.Join(c.chunks.Close(), c.names.Close()) }

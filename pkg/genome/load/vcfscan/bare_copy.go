package vcfscan

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"strconv"

	"mirrornet/pkg/genome/format/bgzip"
)

// A data folder owns its smaller bgzip files, because users download the next version over them, and a publication
// would hand out their headers. The copies lie beside the databases, which each load of variants writes anew.

// MostCopied returns the size up to which the sorted bgzip files of one command are copied. Tests lower it.
func MostCopied() int64 {
	lowered, _ := strconv.ParseInt(os.Getenv("MIRRORNET_MOST_COPIED"), 10, 64)
	return cmp.Or(lowered, 500e6)
}

// copiesBgzip reports whether the folder gets copies of the files that could be read in place. An unsorted file counts
// among those, because only its scan would tell.
func (c Config) copiesBgzip() bool {
	var size int64
	for _, path := range c.Paths {
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() || checkBgzip(path) != nil {
			continue
		}

		sign, _ := SignOfSamples(path) // the scan explains a damaged file
		if sign == "" {
			size += info.Size()
		}
	}
	return c.Folder != "" && size <= MostCopied()
}

// bareHeader is the first block of a copy.
var bareHeader = bgzip.AppendStored(nil,
	[]byte("##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"))

// IsBareCopy reports whether a file is a copy without the user's header.
func IsBareCopy(path string) (bool, error) {
	f, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer f.Close()

	start, err := io.ReadAll(io.LimitReader(f, int64(len(bareHeader))))
	return bytes.Equal(start, bareHeader), err
}

// bareCopy writes a bgzip file without its header lines. Only the blocks that have such a line are written anew.
type bareCopy struct {
	file *os.File
	out  *bufio.Writer
	sum  hash.Hash
	size int64

	// The previous block may have ended within a line.
	isInLine, isInHeader bool

	// These describe the latest block.
	kept, packed []byte
	starts       []int // of its lines in kept
	at           int64 // in the copy
	isVerbatim   bool
}

func newBareCopy(dir string) (*bareCopy, error) {
	f, err := os.CreateTemp(dir, "copy-*.vcf.gz")
	if err != nil {
		return nil, err
	}

	c := &bareCopy{file: f, out: bufio.NewWriterSize(f, 1<<20), sum: sha256.New()}
	return c, c.write(bareHeader)
}

func (c *bareCopy) write(blocks []byte) error {
	c.sum.Write(blocks)
	c.size += int64(len(blocks))

	_, err := c.out.Write(blocks)
	return err
}

// addBlock copies the next block of a file, which has some text.
func (c *bareCopy) addBlock(from *bgzip.File, block int64, text []byte) (err error) {
	c.kept, c.starts = c.kept[:0], c.starts[:0]
	for piece := range bytes.Lines(text) {
		if !c.isInLine {
			c.isInHeader = bytes.HasPrefix(trimLine(piece), []byte("#"))
		}
		c.isInLine = piece[len(piece)-1] != '\n'

		c.starts = append(c.starts, len(c.kept))
		if !c.isInHeader {
			c.kept = append(c.kept, piece...)
		}
	}

	c.at, c.isVerbatim = c.size, len(c.kept) == len(text)
	if c.isVerbatim {
		c.packed, err = from.AppendPacked(c.packed[:0], block)
	} else {
		c.packed = bgzip.AppendStored(c.packed[:0], c.kept)
	}
	if err != nil {
		return err
	}
	return c.write(c.packed)
}

// placeOf returns where the copy has a line of the latest block. The lines count from 0.
func (c *bareCopy) placeOf(line int) bgzip.Offset {
	if c.isVerbatim {
		return bgzip.Offset{File: c.at, Block: uint16(c.starts[line])}
	}
	return bgzip.InStored(c.at, c.starts[line])
}

// finish closes the copy, and returns its SHA-256.
func (c *bareCopy) finish() (string, error) {
	err := errors.Join(c.write([]byte(bgzip.EOF)), c.out.Flush(), c.file.Close())
	return fmt.Sprintf("%x", c.sum.Sum(nil)), err
}

// discard deletes an unfinished copy. The end of the load deletes one that is left.
func (c *bareCopy) discard() {
	c.file.Close()
	os.Remove(c.file.Name())
}

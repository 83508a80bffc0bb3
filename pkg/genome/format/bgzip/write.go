package bgzip

import (
	"encoding/binary"
	"hash/crc32"
	"slices"
)

// This file has what it takes to edit a file block by block. Nothing is compressed anew, so the result does not depend
// on the version of a library.

// EOF is the empty block that ends a file.
const EOF = blockHeader + "\x1b\x00\x03\x00\x00\x00\x00\x00\x00\x00\x00\x00"

// blockHeader begins each block. Its length, less one, follows.
const blockHeader = "\x1f\x8b\x08\x04\x00\x00\x00\x00\x00\xff\x06\x00BC\x02\x00"

const (
	storedBytes    = 1 << 15                      // of text in a block of AppendStored
	storedOverhead = len(blockHeader) + 2 + 5 + 8 // with the length, deflate's header and gzip's trailer
)

// AppendStored appends blocks that hold a text uncompressed.
func AppendStored(dst, text []byte) []byte {
	const lastStoredBlock = 1 // of deflate

	for part := range slices.Chunk(text, storedBytes) {
		length := uint16(len(part))

		dst = append(dst, blockHeader...)
		dst = binary.LittleEndian.AppendUint16(dst, length+uint16(storedOverhead)-1)

		dst = append(dst, lastStoredBlock)
		dst = binary.LittleEndian.AppendUint16(dst, length)
		dst = binary.LittleEndian.AppendUint16(dst, ^length)
		dst = append(dst, part...)

		dst = binary.LittleEndian.AppendUint32(dst, crc32.ChecksumIEEE(part))
		dst = binary.LittleEndian.AppendUint32(dst, uint32(length))
	}
	return dst
}

// InStored returns the place of a byte of a text whose blocks from [AppendStored] begin at a file offset.
func InStored(first int64, index int) Offset {
	blocks := index / storedBytes
	return Offset{File: first + int64(blocks*(storedBytes+storedOverhead)), Block: uint16(index % storedBytes)}
}

// AppendPacked appends the block at a file offset as it is.
func (f *File) AppendPacked(dst []byte, block int64) ([]byte, error) {
	next, err := f.Next(block)
	if err != nil {
		return nil, f.explain(err)
	}

	start := len(dst)
	dst = append(dst, make([]byte, next-block)...)

	if _, err := f.data.ReadAt(dst[start:], block); err != nil {
		return nil, f.explain(err)
	}
	return dst, nil
}

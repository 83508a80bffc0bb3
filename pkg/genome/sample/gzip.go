package sample

import (
	"encoding/binary"
	"hash/crc32"
	"math"
	"slices"
)

// storedGzip returns data in the gzip format, without compression (RFC 1952; RFC 1951 §3.2.4). The sample must have the
// same bytes whichever Go builds it, and the output of compress/gzip varies even at that level.
func storedGzip(data []byte) []byte {
	out := []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff} // deflate, no flags, no time, unknown system

	const notFinal, final = 0, 1
	for block := range slices.Chunk(data, math.MaxUint16) {
		out = appendStoredBlock(out, notFinal, block)
	}
	out = appendStoredBlock(out, final, nil)

	out = binary.LittleEndian.AppendUint32(out, crc32.ChecksumIEEE(data))
	return binary.LittleEndian.AppendUint32(out, uint32(len(data)))
}

func appendStoredBlock(out []byte, header byte, block []byte) []byte {
	length := uint16(len(block))

	out = append(out, header)
	out = binary.LittleEndian.AppendUint16(out, length)
	out = binary.LittleEndian.AppendUint16(out, ^length)
	return append(out, block...)
}

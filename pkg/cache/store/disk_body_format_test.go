package store

import (
	"bytes"
	"encoding/binary"
	"testing"
	"time"
)

// FuzzLongBody reads any record with any file of blocks.
func FuzzLongBody(f *testing.F) {
	id, content := bodyID{1, 2, 3}, []byte("content")
	file := binary.BigEndian.AppendUint32(append(id.header(), content...), id.checksum(0, content))

	for _, layout := range []gzipLayout{{}, {coded: 5, content: 1 << 30}} {
		to := reference{id, int64(len(content)), layout}
		f.Add(encodeWithReference(&Response{Key: "key", Status: 200}, time.Unix(1, 0), to), file, int64(2))
	}

	f.Fuzz(func(t *testing.T, record, file []byte, offset int64) {
		to, rest, found := cutReference(record)
		if !found {
			to = reference{id: id, length: int64(len(content))}
		}
		decode(rest)

		got, err := readBlock(bytes.NewReader(file), to.id, to.length, offset, new(blockBuffer))
		if err == nil && (len(got) == 0 || offset+int64(len(got)) > to.length || !bytes.Contains(file, got)) {
			t.Errorf("%d bytes at %d of %d", len(got), offset, to.length)
		}
	})
}

// Versions before 0.4.0 pass the whole file to decode.
func TestRecordWithReferenceIsNoOrdinaryRecord(t *testing.T) {
	record := encodeWithReference(&Response{Key: "key", Status: 200}, time.Now(), reference{length: 5})
	if _, _, err := decode(record); err != errForeign {
		t.Errorf("got %v", err)
	}
}

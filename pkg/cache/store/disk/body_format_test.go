package disk

import (
	"bytes"
	"encoding/binary"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
)

// FuzzLongBody reads any record with any file of blocks.
func FuzzLongBody(f *testing.F) {
	id, content := bodyID{1, 2, 3}, []byte("content")
	file := binary.BigEndian.AppendUint32(append(id.header(), content...), id.checksum(0, content))

	for _, layout := range []store.GzipLayout{{}, {Coded: 5, Content: 1 << 30}} {
		to := reference{id, int64(len(content)), layout}
		f.Add(encodeWithReference(&store.Response{Key: "key", Status: 200}, time.Unix(1, 0), to), file, int64(2))
	}

	f.Fuzz(func(t *testing.T, record, file []byte, offset int64) {
		to, rest, found := cutReference(record)
		if !found {
			to = reference{id: id, length: int64(len(content))}
		}
		store.Decode(rest)

		got, err := readBlock(bytes.NewReader(file), to.id, to.length, offset, new(blockBuffer))
		if err == nil && (len(got) == 0 || offset+int64(len(got)) > to.length || !bytes.Contains(file, got)) {
			t.Errorf("%d bytes at %d of %d", len(got), offset, to.length)
		}
	})
}

// Versions before 0.4.0 pass the whole file to decode.
func TestRecordWithReferenceIsNoOrdinaryRecord(t *testing.T) {
	record := encodeWithReference(&store.Response{Key: "key", Status: 200}, time.Now(), reference{length: 5})
	if _, _, err := store.Decode(record); err != store.ErrForeign {
		t.Errorf("got %v", err)
	}
}

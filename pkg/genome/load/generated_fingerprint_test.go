package load

import (
	"bytes"
	"testing"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/load/generate"
)

func TestCompressedBytesStayOutOfFingerprints(t *testing.T) {
	identity := func(checksum int, compressed string) []byte {
		row := []mysqldump.Value{generate.Int(checksum), {Kind: mysqldump.IsBlob, Data: []byte(compressed)}}
		record := recordWithout(row, 1)

		if string(row[1].Data) != compressed {
			t.Errorf("the row has lost its bytes: %+v", row)
		}
		return record
	}

	if !bytes.Equal(identity(7, "one encoder's"), identity(7, "another's")) {
		t.Error("two encodings of the same text differ")
	}
	if bytes.Equal(identity(7, "bytes"), identity(8, "bytes")) {
		t.Error("rows that differ in another column are equal")
	}
}

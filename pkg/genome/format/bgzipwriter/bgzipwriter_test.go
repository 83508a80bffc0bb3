package bgzipwriter

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestBlocks(t *testing.T) {
	noise := make([]byte, 40*blockSize+7)
	rand.NewChaCha8([32]byte{}).Read(noise)

	for name, plain := range map[string][]byte{
		"empty": nil, "one block": noise[:blockSize], "noise": noise, "text": bytes.Repeat([]byte("7\t1\tA\n"), 300_000),
	} {
		var out bytes.Buffer
		w := NewWriter(&out)
		for piece := range slices.Chunk(plain, 100_000) {
			if _, err := w.Write(piece); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}

		rest := out.Bytes()
		for len(rest) > len(end) && bytes.HasPrefix(rest, []byte(header[:16])) {
			rest = rest[int(binary.LittleEndian.Uint16(rest[16:]))+1:]
		}
		if string(rest) != end {
			t.Errorf("%s: the sizes of the blocks do not lead to the end mark, but to %.30q", name, rest)
		}

		r, err := gzip.NewReader(&out)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(r); err != nil || !bytes.Equal(got, plain) {
			t.Errorf("%s: %d of %d bytes, %v", name, len(got), len(plain), err)
		}
	}
}

package respond

import (
	"bytes"
	"io"
	"testing"

	"mirrornet/pkg/cache/store"
)

func TestDecodeReusesReaders(t *testing.T) {
	for _, word := range []string{"gene", "exon", "transcript"} {
		want := bytes.Repeat([]byte(word), 500)
		zipped, _ := store.NewBody(want).Gzip()
		frame, _ := store.NewBody(want).Zstd()
		for coding, coded := range map[string][]byte{codingGzip: zipped, codingZstd: frame} {
			read := func(b []byte) ([]byte, error) {
				r, _ := Decode(coding, io.NopCloser(bytes.NewReader(b)))
				defer r.Close()
				return io.ReadAll(r)
			}
			for name, bad := range map[string][]byte{"empty": nil, "truncated": coded[:len(coded)-2], "not coded": want} {
				for range 2 {
					if got, err := read(coded); err != nil || !bytes.Equal(got, want) {
						t.Errorf("%s: got %.20q, %v; want %.20q", coding, got, err, want)
					}
				}
				if _, err := read(bad); (err == nil) != (name == "empty") {
					t.Errorf("%s, %s: error %v", coding, name, err)
				}
			}
		}
	}
}

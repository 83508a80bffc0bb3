package vcfscan

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/biogo/hts/bgzf"
	"pgregory.net/rapid"

	"mirrornet/pkg/genome/genomedb/linkedfile"
)

// Header lines may stand anywhere, and blocks may end anywhere.
func TestCopyHasTheRecordsAndNoHeader(t *testing.T) {
	dir := t.TempDir()

	rapid.Check(t, func(t *rapid.T) {
		padding := rapid.Map(rapid.SampledFrom([]int{0, 3, 20_000, 70_000}), func(n int) string {
			return strings.Repeat("x", n)
		})

		text := "##private" + padding.Draw(t, "header") + "\n" + header
		records := ""
		for range rapid.IntRange(1, 8).Draw(t, "records") {
			record := "22 1 . A G . . X=" + padding.Draw(t, "record") + "\n"
			text, records = text+record, records+record

			if rapid.Bool().Draw(t, "comment") {
				text += "#private" + padding.Draw(t, "comment") + "\n"
			}
		}

		var packed bytes.Buffer
		w, _ := bgzf.NewWriterLevel(&packed, 1, 1)
		for rest := plain(text); len(rest) > 0; {
			n := min(len(rest), rapid.SampledFrom([]int{1, 17, 33_000, 200_000}).Draw(t, "block"))
			w.Write(rest[:n])
			w.Flush()
			rest = rest[n:]
		}

		path := filepath.Join(dir, "v.vcf.gz")
		if err := errors.Join(w.Close(), os.WriteFile(path, packed.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}

		idx, err := Scan(t.Context(), Config{Paths: []string{path}, Folder: dir, TempDir: dir, Genome: oneSequence("A")})
		if err != nil {
			t.Fatal(err)
		}
		defer idx.Close()

		copied := idx.Files[0]
		defer os.Remove(copied.Read)

		if got, err := readChunks(idx, copied); err != nil || !bytes.Equal(got, plain(records)) {
			t.Fatalf("the chunks have %d bytes of %d: %v", len(got), len(records), err)
		}

		err = textLines(copied.Read, func(line []byte, _ int64) error {
			if !bytes.HasPrefix(line, []byte("22\t1\t")) && !bytes.Contains(bareHeader, line) {
				return fmt.Errorf("it has the line %.20q", line)
			}
			return nil
		})
		if err := errors.Join(err, checkBgzip(copied.Read)); err != nil {
			t.Fatal(err)
		}
	})
}

func readChunks(idx *Index, f File) (text []byte, err error) {
	file := linkedfile.New(f.identity, []string{f.Read})
	defer file.Close()

	err = idx.eachChunk(func(c chunkRow, _ []byte) error {
		part, err := file.Read(linkedfile.Part{Offset: c.Offset, Length: int(c.Bytes), CRC: uint32(c.CRC)}, nil)
		text = append(text, part...)
		return err
	})
	return text, err
}

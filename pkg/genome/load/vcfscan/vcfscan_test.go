package vcfscan

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/biogo/hts/bgzf"

	"mirrornet/pkg/genome/reader/assembly"
)

// oneSequence is a genome with the sequence 22.
type oneSequence string

func (g oneSequence) Find(name string) *assembly.Sequence {
	if name != "22" {
		return nil
	}
	return &assembly.Sequence{ID: 1, Name: name, Length: int64(len(g))}
}

func (g oneSequence) Names() []string { return []string{"22"} }

func (g oneSequence) Bases(_ *assembly.Sequence, start, end int64) ([]byte, error) {
	return []byte(g[start-1 : end]), nil
}

const (
	header = "#CHROM POS ID REF ALT QUAL FILTER INFO\n"
	first  = "22 1 a A G . . .\n"
	second = "22 2 b C G . . .\n"
)

func plain(text string) []byte { return []byte(strings.ReplaceAll(text, " ", "\t")) }

func compress(t testing.TB, text string, blocked bool) []byte {
	var out bytes.Buffer
	var w io.WriteCloser = gzip.NewWriter(&out)
	if blocked {
		w = bgzf.NewWriter(&out, 1)
	}

	_, err := w.Write(plain(text))
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func summarize(t *testing.T, data []byte) (Summary, error) {
	dir := t.TempDir()
	path := filepath.Join(dir, "v.vcf")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}

	x, err := Scan(t.Context(), Config{Paths: []string{path}, TempDir: dir, Genome: oneSequence("ACGTNACGTA"),
		Note: t.Logf})
	if err != nil {
		return Summary{}, err
	}
	return x.Files[0].Summary, x.Close()
}

func TestForms(t *testing.T) {
	windows := "\uFEFF" + strings.ReplaceAll(header+first+"\n"+second, "\n", "\r\n")
	utf16 := []byte{0xFF, 0xFE}
	for _, b := range plain(header + first + second) {
		utf16 = append(utf16, b, 0)
	}

	for name, c := range map[string]struct {
		data    []byte
		inPlace bool
	}{
		"plain":           {plain(windows), false},
		"UTF-16":          {utf16, false},
		"gzip":            {compress(t, windows, false), false},
		"bgzip":           {compress(t, windows, true), true},
		"no last newline": {compress(t, header+first+strings.TrimSpace(second), true), true},
		"one position":    {compress(t, header+first+first, true), true},
		"unsorted":        {compress(t, header+second+first, true), false},
		"on N":            {plain(header + first + "22 5 . T G . . .\n"), false},
	} {
		got, err := summarize(t, c.data)
		if err != nil || got.Short != 2 || (got.Copied == "") != c.inPlace {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}

func TestRefusals(t *testing.T) {
	blocked, zipped := compress(t, header+first, true), compress(t, header+first, false)

	for want, data := range map[string][]byte{
		"v.vcf: the header line":                         nil,
		"v.vcf:1: the header line":                       plain(first),
		"has no record":                                  plain(header),
		"v.vcf:2: a VCF record needs 8":                  []byte(header + first),
		`v.vcf:2: ALT has "-"`:                           plain(header + "22 1 . A - . . .\n"),
		"such as 7, and the genome has names such as 22": plain(header + "7 1 . A G . . .\n"),
		"line 3 has T at 22:2, where the genome has C":   plain(header + first + "22 2 . T G . . .\n"),
		"outside the genome's 22, which has 10 bases":    plain(header + "22 10 . AC A . . .\n"),
		"length of 11, and the genome's 22 has 10 bases": plain("##contig=<ID=22,length=11>\n" + header + first),
		"is truncated, it lacks the last block":          blocked[:len(blocked)-28],
		"is truncated or damaged":                        zipped[:len(zipped)-20],
	} {
		_, err := summarize(t, data)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestFewMisfitsAreCounted(t *testing.T) {
	got, err := summarize(t, plain(header+strings.Repeat(first, 99)+"22 2 . T G . . .\n7 1 . A G . . .\n"))
	if err != nil || got.Short != 100 || got.WrongRef != 1 || got.OtherSequences != 1 {
		t.Errorf("%+v, %v", got, err)
	}
}

// A file has the same variants whether it is indexed in place or copied.
func FuzzScan(f *testing.F) {
	f.Add("##contig=<ID=22,length=10>\n" + first + second + "22 3 . G <DEL> . q END=9 GT 0/1\n")

	f.Fuzz(func(t *testing.T, text string) {
		a, errA := summarize(t, plain(header+text))
		b, errB := summarize(t, compress(t, header+text, true))
		if (errA == nil) != (errB == nil) || a.Short != b.Short || a.Structural != b.Structural {
			t.Errorf("copied: %+v, %v; in place: %+v, %v", a, errA, b, errB)
		}
	})
}

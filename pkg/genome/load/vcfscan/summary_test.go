package vcfscan

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
)

// namedSequences is a genome whose sequences all have the bases ACGTNACGTA.
type namedSequences []string

func (g namedSequences) Find(name string) *assembly.Sequence {
	if !slices.Contains(g, name) {
		return nil
	}

	return &assembly.Sequence{ID: int64(slices.Index(g, name) + 1), Name: name, Length: 10}
}

func (g namedSequences) Names() []string { return g }

func (g namedSequences) Bases(_ *assembly.Sequence, start, end int64) ([]byte, error) {
	return []byte("ACGTNACGTA"[start-1 : end]), nil
}

// scanFiles scans files against the sequences 22 and X of an assembly.
func scanFiles(t *testing.T, assemblyName string, files ...[]byte) (*Index, error) {
	c := Config{TempDir: t.TempDir(), Assembly: assemblyName, Genome: namedSequences{"22", "X"}}

	for i, data := range files {
		c.Paths = append(c.Paths, filepath.Join(c.TempDir, fmt.Sprint(i, ".vcf")))
		if err := os.WriteFile(c.Paths[i], data, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	x, err := Scan(t.Context(), c)
	if err == nil {
		t.Cleanup(func() { x.Close() })
	}

	return x, err
}

func TestSummaryCountsEveryKindOfRecord(t *testing.T) {
	text := header + "22 0 t N <DEL> . . END=3\n22 1 none A . . . .\n" + strings.Repeat(first, 198) +
		"22 2 . T G,A . q10 AF=0.1,0.2\n22 3 w GA G . PASS .\n22 4 n N G . . .\n22 9 end ta T . . .\n" +
		"22 11 u N <INS> . . .\n"
	for name := range strings.FieldsSeq("a a b c d e f") {
		text += name + " 1 . A G . . .\n"
	}

	want := Summary{
		Short: 202, Structural: 2, Unnamed: 1, Failed: 1, WithoutAlt: 1, OtherSequences: 7, HasAF: true,
		OtherNames: strings.Fields("a b c d e"),
		WrongRef:   2, FirstWrongRef: "line 202 has T at 22:2, where the genome has C",
	}
	want.Traits.HasAF = true

	for _, data := range [][]byte{plain(text), compress(t, text, true)} {
		got, err := summarize(t, data)
		got.Copied, got.Project = "", want.Project

		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v, want %+v", got, err, want)
		}
	}
}

func TestRecordsThatDoNotFit(t *testing.T) {
	for rows, want := range map[string]string{
		"22 0 . A G . . .\n":  "22:0 stands for a telomere",
		"22 12 . A G . . .\n": "REF at 22:12 lies outside",
		"22 1 . t G . . .\n":  "has T at 22:1, where the genome has A",

		strings.Repeat(first, 98) + "22 5 . A G . . .\n22 2 . TG G . . .\n": "in 1 of 99 records",
	} {
		if _, err := summarize(t, plain(header+rows)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestShortVariantsAtTelomeresAreSkipped(t *testing.T) {
	got, err := summarize(t, plain(header+"22 0 . N NCCCTAA . . .\n"+first+"22 11 . N NTTAGGG . . .\n"))
	if err != nil || got.Short != 1 || got.Odd != 2 {
		t.Errorf("got %+v, %v, want one variant and two skipped records", got, err)
	}
}

func TestAccessionsAsSequenceNames(t *testing.T) {
	for _, c := range []struct{ assembly, name, want string }{
		{"GRCh38", "NC_000022.11", "2 variants"},
		{"GRCh38", "NC_000021.9", "1 variants"},
		{"GRCh38", "NC_000022.10", "chromosome 22 of GRCh38 is NC_000022.11"},
		{"mine", "NC_000022.10", "is chromosome 22 of GRCh37, and the genome's assembly is mine"},
		{"mine", "NC_000021.9", "1 variants"},
	} {
		x, err := scanFiles(t, c.assembly, plain(header+first+c.name+" 2 . C G . . .\n"))

		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(x.Files[0].Short, " variants")
		}

		if !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

// The second file returns to its first sequence, so the chunks of its first reading are dropped.
func TestChunksOfSortedAndUnsortedFiles(t *testing.T) {
	const onX = "X 1 c A G . . .\n"

	x, err := scanFiles(t, "mine",
		compress(t, header+second+"22 6 d ACG A . . .\n"+onX, true), compress(t, header+first+onX+second, true))
	if err != nil {
		t.Fatal(err)
	}

	var got []string

	err = x.eachChunk(func(c chunkRow, deflated []byte) error {
		got = append(got, fmt.Sprint(c.Sequence, ":", c.First, "-", c.Last, " ", len(deflated) > 0))
		return nil
	})

	want := []string{"1:2-8 false", "2:1-1 false", "1:1-2 true", "2:1-1 true"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

// The insertion lies between the bases 1 and 2, and touches both.
func TestCopyIsSortedAndHasNoSamples(t *testing.T) {
	const insertion, later = "22 1 i A AT . . AF=0.5", "22 3 j G A . . ."

	x, err := scanFiles(t, "mine", plain(header+later+"\n"+insertion+" GT 0/1\n"))
	if err != nil {
		t.Fatal(err)
	}

	var got string

	err = x.eachChunk(func(c chunkRow, deflated []byte) error {
		text, err := io.ReadAll(flate.NewReader(bytes.NewReader(deflated)))
		got += fmt.Sprintf("%d-%d\n%s", c.First, c.Last, text)

		return err
	})
	if want := string(plain("1-3\n" + insertion + "\n" + later + "\n")); err != nil || got != want {
		t.Errorf("got %q, %v, want %q", got, err, want)
	}
}

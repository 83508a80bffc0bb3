package tabix

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestPlaces(t *testing.T) {
	vcf, bed := Columns{Sequence: 1, Start: 2, VCF: true}, Columns{Sequence: 1, Start: 2, End: 3, FromZero: true}

	for _, c := range []struct {
		Columns
		line, want string
	}{
		{vcf, "1 5 . ACG A . . .", "5-7"},
		{vcf, "1 5 . A <DEL> . . END=9;X", "5-9"},
		{vcf, "1 5 . A <DEL> . . CIEND=20;END=9", "5-9"},
		{vcf, "1 5 . ACG A . . END=6", "5-7"},
		{vcf, "1 5 . ACG A . . END=.", "5-7"},
		{vcf, "1 5", "5-5"},
		{vcf, "1 x", "column 2"},
		{bed, "1 4 7", "5-7"},
		{bed, "1 4 4", "5-5"},
		{bed, "1 4", "column 3"},
	} {
		start, end, err := c.place([]byte(strings.ReplaceAll(c.line, " ", "\t")))

		got := fmt.Sprint(start, "-", end)
		if err != nil {
			got = err.Error()[:len("column 2")]
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", c.line, got, c.want)
		}
	}
}

// The lines start and end on both sides of the boundaries of bins.
func TestSearchesAtBinBoundaries(t *testing.T) {
	var positions []int
	for _, boundary := range []int{1 << 14, 1 << 15, 1 << 17, 1 << 20, 1 << 23} {
		positions = append(positions, boundary, boundary+1)
	}

	var spans [][2]int
	text := "#header\n"
	for i, start := range positions {
		for _, end := range positions[i:min(i+3, len(positions))] {
			spans = append(spans, [2]int{start, end})
			text += fmt.Sprintf("1\t%d\t%d\r\n#comment\n", start-1, end)
		}
	}

	name := filepath.Join(t.TempDir(), "table.gz")
	if err := Write(name, []byte(text), Columns{Sequence: 1, Start: 2, End: 3, FromZero: true}); err != nil {
		t.Fatal(err)
	}
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	for i, start := range positions {
		for _, end := range positions[i:] {
			var want []string
			for _, s := range spans {
				if s[0] <= end && s[1] >= start {
					want = append(want, fmt.Sprintf("1\t%d\t%d", s[0]-1, s[1]))
				}
			}

			if got := lines(t, f, "1", start, end); !slices.Equal(got, want) {
				t.Errorf("%d-%d: %q, want %q", start, end, got, want)
			}

			if end == start+1 && !slices.Equal(lines(t, f, "1", end, start), want) {
				t.Errorf("an insertion after %d does not find the lines of both its flanks", start)
			}
		}
	}

	f.index.Skip = 2 // as after tabix -S 2
	if header, err := f.Header(); err != nil || len(header) != 3 {
		t.Errorf("the header is %q, %v; want two skipped lines and a comment", header, err)
	}
}

// A search may start at the block that an earlier one found. Lines of one position here span blocks.
func TestSearchesInAnyOrder(t *testing.T) {
	const positions, each = 12, 7

	var text strings.Builder
	for _, sequence := range []string{"1", "2"} {
		for i := range positions * each {
			fmt.Fprintf(&text, "%s\t%d\t%01500d\n", sequence, 1+i/each, 0)
		}
	}

	name := filepath.Join(t.TempDir(), "table.gz")
	write(t, name, text.String(), 0)
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	for _, step := range []int{1, 5, 11} {
		for i := range 2 * positions {
			sequence, at, found := fmt.Sprint(1+i/positions), 1+i*step%positions, 0

			err := f.EachFrom(t.Context(), sequence, at, at, func([]byte) error { found++; return nil })
			if err != nil || found != each {
				t.Errorf("%s:%d in steps of %d: %d lines, %v", sequence, at, step, found, err)
			}
		}
	}
}

func TestIndexesOfTheTabixProgram(t *testing.T) {
	const pseudoBin = 37450 // has counts in place of offsets

	x := index{Sequence: 1, Start: 2}
	x.add("1", 5, 5, chunk{0, 4})
	x.sequences[0].bins[pseudoBin] = bin{chunks: []chunk{{0, 4}, {1 << 40, 1 << 40}}}
	valid := x.encode()

	if read, err := readIndex(valid); err != nil || read.last != 4 || len(read.sequences[0].bins) != 1 {
		t.Errorf("got %+v, %v", read, err)
	}

	for length := range len(valid) {
		if _, err := readIndex(valid[:length]); err == nil {
			t.Errorf("the first %d bytes are accepted", length)
		}
	}

	twoNames := bytes.Replace(valid, []byte("\x02\x00\x00\x001\x00"), []byte("\x03\x00\x00\x001\x002"), 1)
	noStart := x
	noStart.Start = 0
	for want, data := range map[string][]byte{
		"its columns are 1, 0 and 0": noStart.encode(),
		"1 sequence and 2 names":     twoNames,
		"BAM or BCF":                 []byte("CSI\x01\x0e\x00\x00\x00\x05\x00\x00\x00\x00\x00\x00\x00"),
		"10 levels from 2^14":        []byte("CSI\x01\x0e\x00\x00\x00\x0a\x00\x00\x00"),
	} {
		if _, err := readIndex(data); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestIndexOfOtherSequences(t *testing.T) {
	a, b := filepath.Join(t.TempDir(), "a.gz"), filepath.Join(t.TempDir(), "b.gz")
	write(t, a, "1\t5\n", 0)
	write(t, b, "2\t5\n", 0)
	if err := os.Rename(b+".tbi", a+".tbi"); err != nil {
		t.Fatal(err)
	}

	if _, err := Open(a); err == nil || !strings.Contains(err.Error(), `"1" where the index expects "2"`) {
		t.Errorf("got %v, want both names", err)
	}
}

package tabix

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/sharedtest"
)

func write(t testing.TB, name, table string, endColumn int) {
	if err := Write(name, []byte(table), Columns{Sequence: 1, Start: 2, End: endColumn}); err != nil {
		t.Fatal(err)
	}
}

func unzip(t testing.TB, name string) []byte {
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func lines(t testing.TB, f *File, sequence string, start, end int) (list []string) {
	err := f.Each(t.Context(), sequence, start, end, func(line []byte) error {
		list = append(list, string(line))
		return nil
	})
	if err != nil {
		t.Errorf("%s:%d-%d: %v", sequence, start, end, err)
	}
	return list
}

// table returns a table that spans 30 million bases and includes some long intervals.
func table() string {
	r := rand.New(rand.NewPCG(1, 2))
	var b strings.Builder
	b.WriteString("#chromosome\tstart\tend\ttext\n")
	for _, name := range []string{"1", "chrX", "2"} {
		at := 1
		for i := range 3000 {
			length := 1
			if i%100 == 0 {
				length = r.IntN(2_000_000)
			}
			fmt.Fprintf(&b, "%s\t%d\t%d\tline %d\n", name, at, at+length-1, i)
			at += r.IntN(20000)
		}
	}
	return b.String()
}

// Each returns the same lines as a full scan.
func TestEach(t *testing.T) {
	name := filepath.Join(t.TempDir(), "table.gz")
	text := table()
	write(t, name, text, 3)
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if got := fmt.Sprint(f.Sequences()); got != "[1 chrX 2]" {
		t.Errorf("the sequences are %s", got)
	}
	if h, err := f.Header(); err != nil || len(h) != 1 || h[0] != "#chromosome\tstart\tend\ttext" {
		t.Errorf("the header is %q, %v", h, err)
	}
	compare(t, f, text, 50)
	if got := lines(t, f, "3", 1, 1<<40); got != nil {
		t.Errorf("chromosome 3 has %q", got)
	}
	if got := lines(t, f, "1", -5, 1); len(got) != 1 {
		t.Errorf("the first base has %q", got)
	}
	if a, b := lines(t, f, "1", 101, 100), lines(t, f, "1", 100, 101); !slices.Equal(a, b) {
		t.Errorf("insertion: got %q, want %q", a, b)
	}
	stop := errors.New("stop")
	if err := f.Each(t.Context(), "1", 1, 1000, func([]byte) error { return stop }); !errors.Is(err, stop) {
		t.Errorf("got %v, want the caller's error", err)
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := f.Each(ended, "1", 1, 1000, func([]byte) error { return nil }); !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled search ends with %v", err)
	}
}

func compare(t *testing.T, f *File, text string, times int) {
	t.Helper()
	r := rand.New(rand.NewPCG(3, 4))
	var all []string
	for line := range strings.Lines(text) {
		if line[0] != f.Columns().Comment {
			all = append(all, strings.TrimRight(line, "\n"))
		}
	}
	for range times {
		sequence := f.Sequences()[r.IntN(len(f.Sequences()))]
		near, _, _ := f.Columns().place([]byte(all[r.IntN(len(all))]))
		start := near - r.IntN(100)
		end := start + 1<<r.IntN(24)
		var want, begin []string
		for _, line := range all {
			a, b, err := f.Columns().place([]byte(line))
			if err != nil {
				t.Fatal(err)
			}
			if string(cut([]byte(line), f.Columns().Sequence)) != sequence || a > end || b < start {
				continue
			}
			if want = append(want, line); a >= start {
				begin = append(begin, line)
			}
		}
		if got := lines(t, f, sequence, start, end); !slices.Equal(got, want) {
			t.Fatalf("%s:%d-%d has %d lines, want %d", sequence, start, end, len(got), len(want))
		}
		var got []string
		err := f.EachFrom(t.Context(), sequence, start, end, func(line []byte) error {
			got = append(got, string(line))
			return nil
		})
		if err != nil || !slices.Equal(got, begin) {
			t.Fatalf("in %s:%d-%d begin %d lines, %v; want %d", sequence, start, end, len(got), err, len(begin))
		}
	}
}

// In a dense table, EachFrom skips the leading blocks of a bin.
func TestDenseTableSkipsBlocks(t *testing.T) {
	var b strings.Builder
	for i := range 3000 {
		for _, alt := range "CGT" {
			fmt.Fprintf(&b, "7\t%d\t%d\t%c%0*d\n", 100+i/2, 100+i/2, alt, i%50, i)
		}
	}
	name := filepath.Join(t.TempDir(), "dense.gz")
	write(t, name, b.String(), 2)
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	read := 0
	for at := 99; at < 1602; at += 3 {
		want := 6
		if at < 100 || at >= 1600 {
			want = 0
		}
		n := 0
		err := f.EachFrom(t.Context(), "7", at, at, func([]byte) error { n++; return nil })
		if err != nil || n != want {
			t.Fatalf("at %d begin %d lines, %v; want %d", at, n, err, want)
		}
		k := f.index.chunks("7", at-1, at)
		read += int(k[0].to>>16) - int(f.skip(k[0], "7", at)>>16)
	}
	k := f.index.chunks("7", 99, 100)
	if all := 501 * int(k[0].to>>16); read > all*2/3 {
		t.Errorf("%d of %d bytes are read to the end of the bin: blocks are not skipped", read, all)
	}
}

// Seeking finds what reading every line does, also where one position or one line fills several blocks. After damage,
// it finds the same or fails.
func TestSeekingInADenseTable(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	var text strings.Builder
	const last = 40_000
	rows := make([][]string, last+2)

	for at := 1; at <= last; at++ {
		count, width := r.IntN(4), r.IntN(20)
		switch r.IntN(8000) {
		case 0:
			count = 8000
		case 1:
			width = 70_000
		}
		for range count {
			row := fmt.Sprintf("7\t%d\t%0*d", at, width, r.IntN(1000))
			rows[at] = append(rows[at], row)
			text.WriteString(row + "\n")
		}
	}
	name := filepath.Join(t.TempDir(), "dense.gz")
	write(t, name, text.String(), 2)

	search := func(times int) (failures int) {
		f, err := Open(name)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()

		for at := 1; at <= last; at++ {
			isLong := len(rows[at]) > 1000 || (len(rows[at]) > 0 && len(rows[at][0]) > 1000)
			if !isLong && r.IntN(last) >= times {
				continue
			}

			var got []string
			err := f.EachFrom(t.Context(), "7", at-1, at+1, func(line []byte) error {
				got = append(got, string(line))
				return nil
			})
			if err != nil {
				failures++
			} else if want := slices.Concat(rows[at-1], rows[at], rows[at+1]); !slices.Equal(got, want) {
				t.Fatalf("around %d begin %d lines, want %d", at, len(got), len(want))
			}
		}
		return failures
	}
	if failures := search(1000); failures > 0 {
		t.Fatalf("%d searches failed", failures)
	}

	// Each round damages the start of one block, which a seek reads without the checksum.
	whole, _ := os.ReadFile(name)
	length := func(block int) int { return int(whole[block+16]) + int(whole[block+17])<<8 + 1 }
	failures := 0
	for block := length(0); block < len(whole)/2; block += length(block) {
		damaged := slices.Clone(whole)
		damaged[block+16+r.IntN(100)] ^= 1 << r.IntN(8)
		if err := os.WriteFile(name, damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		failures += search(50)
	}
	if failures == 0 {
		t.Error("no search met the damage")
	}
}

// These files were indexed by the tabix program.
func TestReferenceFiles(t *testing.T) {
	folder := sharedtest.Path(t, "ensembl/test-genome-DBs/testdata")
	names, _ := filepath.Glob(filepath.Join(folder, "*.vcf.gz"))
	more, _ := filepath.Glob(filepath.Join(folder, "ga_data/*.vcf.gz"))
	if names = append(names, more...); len(names) == 0 {
		t.Fatalf("%s lacks the files", folder)
	}
	for _, name := range names {
		f, err := Open(name)
		if err != nil {
			t.Error(err)
			continue
		}
		compare(t, f, string(unzip(t, name)), 20)
		f.Close()
	}
}

func TestErrors(t *testing.T) {
	dir := t.TempDir()
	good := filepath.Join(dir, "good.gz")
	write(t, good, table(), 3)
	whole, _ := os.ReadFile(good)
	index, _ := os.ReadFile(good + ".tbi")
	other := filepath.Join(dir, "other.gz")
	write(t, other, strings.ReplaceAll(table(), "line", "another text"), 3)
	edited, _ := os.ReadFile(other)
	write(t, other, table()+"2\t90000000\t90000000\tnew\n", 3)
	longer, _ := os.ReadFile(other)
	for what, c := range map[string]struct {
		table, index []byte
		want         string
	}{
		"no index":        {whole, nil, "make it with tabix"},
		"truncated table": {whole[:len(whole)/2], index, "is shorter than its index"},
		"truncated index": {whole, index[:len(index)/2], "not a valid index"},
		"other index":     {whole, whole, "begins with neither TBI nor CSI"},
		"other table":     {index[:9], index, "is truncated"},
		"edited table":    {edited, index, "has an outdated or mismatched index"},
		"longer table":    {longer, index, "the table continues after the last indexed line"},
	} {
		name := filepath.Join(dir, "bad.gz")
		os.Remove(name + ".tbi")
		os.WriteFile(name, c.table, 0o600)
		if c.index != nil {
			os.WriteFile(name+".tbi", c.index, 0o600)
		}
		if _, err := Open(name); err == nil || !strings.Contains(err.Error(), c.want) ||
			!strings.Contains(err.Error(), name) {
			t.Errorf("%s: %v, want the file's name and %q", what, err, c.want)
		}
	}
}

// A .csi has the same bins as a .tbi, with a first offset per bin instead of a linear index.
func TestCSI(t *testing.T) {
	name := filepath.Join(t.TempDir(), "table.gz")
	text := table()
	write(t, name, text, 3)
	x, err := readIndex(unzip(t, name+".tbi"))
	if err != nil {
		t.Fatal(err)
	}
	for i := range x.sequences {
		s := &x.sequences[i]
		for number, b := range s.bins {
			for level := range x.depth + 1 {
				if first := x.bins(level); number >= first && number < x.bins(level+1) {
					start := int(number-first) << (3 * (x.depth - level))
					b.first = s.first[min(start, len(s.first)-1)]
				}
			}
			s.bins[number] = b
		}
		s.first = nil
	}
	f, err := Open(name)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	f.index = x
	compare(t, f, text, 50)
}

func FuzzIndex(f *testing.F) {
	name := filepath.Join(f.TempDir(), "table.gz")
	write(f, name, "1\t5\t5\n1\t70000\t70000\n2\t5\t5\n", 3)
	f.Add(unzip(f, name+".tbi"), 1, 100)
	f.Add([]byte("CSI\x01\x0e\x00\x00\x00\x05\x00\x00\x00\x1e\x00\x00\x00\x02\x00\x00\x00\x01\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00#\x00\x00\x00\x00\x00\x00\x00"+
		"\x02\x00\x00\x001\x00\x01\x00\x00\x00\x01\x00\x00\x00\x49\x12\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x09\x00\x00\x00\x00\x00\x00\x00"), 1, 100)
	f.Fuzz(func(t *testing.T, data []byte, start, end int) {
		x, err := readIndex(data)
		if err != nil {
			return
		}
		for _, name := range x.names[:min(len(x.names), 10)] {
			last := uint64(0)
			for _, k := range x.chunks(name, start, end) {
				if k.from < last || k.to <= k.from {
					t.Errorf("the chunks overlap at %d-%d", k.from, k.to)
				}
				last = k.to
			}
		}
	})
}

func FuzzLine(f *testing.F) {
	f.Add([]byte("1\t5\t.\tA\tC\t.\t.\tEND=7"), 2, 3, true)
	f.Add([]byte("1\t5\t6"), 2, 3, false)
	f.Fuzz(func(t *testing.T, line []byte, start, end int, vcf bool) {
		if start < 1 || end < 0 || start > 1000 || end > 1000 || bytes.ContainsRune(line, '\n') {
			return
		}
		a, b, err := Columns{Sequence: 1, Start: start, End: end, VCF: vcf}.place(line)
		if err == nil && (b < a || !strings.Contains(string(line), strconv.Itoa(a)[:1])) {
			t.Errorf("%q is at %d-%d", line, a, b)
		}
	})
}

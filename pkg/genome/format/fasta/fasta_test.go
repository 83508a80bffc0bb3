package fasta

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/biogo/hts/bgzf"

	"mirrornet/pkg/test/kit/sharedtest"
)

const small = ">1 dna:chromosome\nACGTacgtNN\nRYKMacgtAC\nGT\n>chrX\r\nAACC\r\nGG\r\n>MT\nACGT\n\n>empty\n>last\nGATTACA"

// write creates a file, compressed if its name ends in .gz.
func write(t testing.TB, name, text string) string {
	data := []byte(text)
	if strings.HasSuffix(name, ".gz") {
		var b bytes.Buffer
		w := bgzf.NewWriter(&b, 1)
		w.Write(data)
		w.Close()
		data = b.Bytes()
	}
	name = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(name, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestStretch(t *testing.T) {
	for _, ending := range []string{"small.fa", "small.fa.gz"} {
		name := write(t, ending, small)
		for range 2 { // first build the index, then load it
			f, err := Open(name, nil)
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(f.Names()); got != "[1 chrX MT empty last]" {
				t.Errorf("the sequences are %s", got)
			}
			for _, c := range []struct {
				name       string
				start, end int
				want       string
				from       int
			}{
				{"1", 1, 22, "ACGTACGTNNNNNNACGTACGT", 1},
				{"chr1", 10, 11, "NN", 10},
				{"CHR1", 21, 100, "GT", 21},
				{"1", -5, 2, "AC", 1},
				{"X", 4, 5, "CG", 4},
				{"chrM", 1, 4, "ACGT", 1},
				{"M", 4, 4, "T", 4},
				{"last", 7, 7, "A", 7},
				{"last", 8, 9, "", 8},
				{"last", 4, 3, "", 4},
				{"empty", 1, 9, "", 1},
				{"2", 1, 9, "", 1},
			} {
				s, err := f.Stretch(c.name, c.start, c.end)
				if err != nil || s.Seq != c.want || s.Start != c.from {
					t.Errorf("%s: %s:%d-%d is %q from %d, %v; want %q from %d", ending, c.name, c.start, c.end, s.Seq,
						s.Start, err, c.want, c.from)
				}
			}
			if n, ok := f.Length("x"); ok {
				t.Errorf("x has %d bases", n)
			}
			if n, ok := f.Length("X"); !ok || n != 6 {
				t.Errorf("X has %d bases, %v; want 6", n, ok)
			}
			f.Close()
		}
		if index, _ := os.ReadFile(name +
			".fai"); string(index) != "1\t22\t18\t10\t11\nchrX\t6\t50\t4\t6\nMT\t4\t64\t4\t5\nempty\t0\t77\t0\t0\nlast\t7\t83\t7\t7\n" {
			t.Errorf("the index is\n%s", index)
		}
	}
}

// Concurrent reads return the correct bases.
func TestConcurrentReads(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	whole := make([]byte, 300_000)
	for i := range whole {
		whole[i] = "ACGT"[r.IntN(4)]
	}
	var text strings.Builder
	text.WriteString(">7\n")
	for at := 0; at < len(whole); at += 60 {
		text.Write(whole[at:min(at+60, len(whole))])
		text.WriteByte('\n')
	}
	f, err := Open(write(t, "long.fa.gz", text.String()), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var wait sync.WaitGroup
	for worker := range uint64(4) {
		wait.Go(func() {
			r := rand.New(rand.NewPCG(2, worker))
			for range 50 {
				start := 1 + r.IntN(len(whole))
				end := min(len(whole), start+r.IntN(1<<r.IntN(18)))
				if s, err := f.Stretch("7", start, end); err != nil || s.Seq != string(whole[start-1:end]) {
					t.Errorf("%d-%d has %d bases, %v", start, end, len(s.Seq), err)
				}
			}
		})
	}
	wait.Wait()
}

func TestIndexBuildIsLogged(t *testing.T) {
	name := write(t, "small.fa.gz", small)
	var logged []string
	log := func(s string) { logged = append(logged, s) }
	f, err := Open(name, log)
	if err != nil || len(logged) != 1 || !strings.Contains(logged[0], name+" has no complete index: building it") {
		t.Fatalf("%v, logged %q", err, logged)
	}
	f.Close()
	os.Remove(name + ".gzi")
	logged = nil
	if f, err = Open(name, log); err != nil || len(logged) != 1 {
		t.Fatalf("without its .gzi: %v, logged %q", err, logged)
	}
	f.Close()
	logged = nil
	if f, err = Open(name, log); err != nil || len(logged) != 0 {
		t.Fatalf("with both: %v, logged %q", err, logged)
	}
	f.Close()
}

// If the index cannot be saved, it stays in memory.
func TestIndexInMemory(t *testing.T) {
	name := write(t, "small.fa", small)
	var logged []string
	f := &File{name: name}
	f.plain, _ = os.Open(name)
	defer f.Close()
	f.name = filepath.Join(name, "x") // an unwritable path
	if err := f.makeIndexes(func(s string) { logged = append(logged, s) }); err != nil {
		t.Fatal(err)
	}
	if s, err := f.Stretch("1", 1, 2); err != nil || s.Seq != "AC" || len(logged) != 2 ||
		!strings.Contains(logged[1], "stays in memory") {
		t.Errorf("%q, %v, logged %q", s.Seq, err, logged)
	}
}

func TestErrors(t *testing.T) {
	for what, c := range map[string]struct{ text, index, want string }{
		"empty":           {"", "", "is empty: name a FASTA file"},
		"text":            {"chromosome\tstart\n", "", "line 1 is no FASTA"},
		"no name":         {"> x\n>\nAC\n", "", "line 2 has no name"},
		"short line":      {">1\nACGT\nAC\nACGT\n", "", "line 4 comes after a shorter line of the sequence 1"},
		"other line end":  {">1\nAC\nAC\r\nAC\n", "", "line 4 comes after a shorter line"},
		"no sequence":     {"\n\n", "", "there is no sequence"},
		"negative offset": {small, "1\t22\t-1\t10\t11\n", `column 3 is "-1"`},
		"narrow lines":    {small, "1\t22\t18\t10\t9\n", "lines of 9 bytes"},
		"wide lines":      {small, "1\t22\t18\t10\t13\n", "lines of 13 bytes"},
		"other lines":     {small, "1\t20\t18\t20\t21\n", "there are 19 bases from 1 to 20"},
		"long line":       {">1\nAC\nACGT\n", "", "line 3 is longer"},
		"twice":           {">1\nAC\n>1\nAC\n", "", `the sequence "1" appears twice`},
		"other index":     {small, "1\t50\t18\t10\t11\n", "delete"},
		"cut index":       {small, "1\t22\t18\n", "line 1 has 3 columns, not 5. Delete the file"},
		"no number":       {small, "1\t22\t18\tten\t11\n", `column 4 is "ten"`},
		"no such lines":   {small, "1\t22\t18\t0\t0\n", "lines of 0 bytes"},
		"past the end":    {small, "1\t1000\t18\t10\t11\n", "delete"},
	} {
		for _, ending := range []string{"a.fa", "a.fa.gz"} {
			if c.text == "" && ending == "a.fa.gz" {
				continue
			}
			name := write(t, ending, c.text)
			if c.index != "" {
				if f, err := Open(name, nil); err == nil {
					f.Close()
				}
				os.WriteFile(name+".fai", []byte(c.index), 0o600)
			}
			f, err := Open(name, nil)
			if err == nil {
				_, err = f.Stretch("1", 1, 1000)
				f.Close()
			}
			if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), name) {
				t.Errorf("%s: %v, want the file's name and %q", what, err, c.want)
			}
		}
	}
}

func TestFolder(t *testing.T) {
	dir := t.TempDir()
	if _, err := Open(dir, nil); err == nil || err.Error() != dir+" is a folder: name the FASTA file in it" {
		t.Errorf("a folder is refused with %v", err)
	}
}

// The built index equals the one that samtools built for the reference data.
func TestReferenceFile(t *testing.T) {
	name := sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/vep/7.fa.gz")
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	own := filepath.Join(t.TempDir(), "7.fa.gz")
	os.WriteFile(own, data, 0o600)
	for _, name := range []string{name, own} {
		f, err := Open(name, nil)
		if err != nil {
			t.Fatal(err)
		}
		s, err := f.Stretch("chromosome:GRCh37:7:86000000:87000000:1", 500_000, 500_019)
		if want := "AAAAATAACTAAAGCCACAA"; err != nil || s.Seq != want {
			t.Errorf("%s has %q, %v; want %q", name, s.Seq, err, want)
		}
		f.Close()
	}
	theirs, _ := os.ReadFile(name + ".fai")
	if ours, _ := os.ReadFile(own + ".fai"); !bytes.Equal(ours, theirs) {
		t.Errorf("the index is %q, want %q", ours, theirs)
	}
}

func FuzzReadIndex(f *testing.F) {
	f.Add("1\t22\t18\t10\t11\nchrX\t6\t50\t4\t6\n", 5)
	f.Fuzz(func(t *testing.T, text string, base int) {
		all, names, err := readIndex(text)
		if err != nil {
			return
		}
		if len(all) != len(names) {
			t.Errorf("%d sequences with %d names", len(all), len(names))
		}
		for name, r := range all {
			if base >= 0 && int64(base) < r.length && r.at(base) < r.start {
				t.Errorf("base %d of %q is at %d, before %d", base, name, r.at(base), r.start)
			}
		}
	})
}

// The index does not depend on how the input is split into chunks.
func FuzzIndexer(f *testing.F) {
	f.Add([]byte(small), 7)
	f.Add([]byte("\n\n\r\r\r\n"), 1)
	f.Fuzz(func(t *testing.T, data []byte, size int) {
		if size < 1 {
			return
		}
		a, b := &indexer{}, &indexer{}
		err := a.read(data)
		if err == nil {
			err = a.end()
		}
		var bad error
		for rest := data; len(rest) > 0 && bad == nil; {
			n := min(size, len(rest))
			bad = b.read(rest[:n])
			rest = rest[n:]
		}
		if bad == nil {
			bad = b.end()
		}
		if fmt.Sprint(err) != fmt.Sprint(bad) || err == nil && a.String() != b.String() {
			t.Errorf("%q: %v and\n%s, in pieces %v and\n%s", data, err, a, bad, b)
		}
	})
}

func TestMitochondrionUnderUCSCsName(t *testing.T) {
	f, err := Open(write(t, "a.fa", ">chrM\nAc.-\n"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	for _, name := range []string{"MT", "chrMT", "M"} {
		if s, err := f.Letters(name, 1, 4); err != nil || s.Seq != "Ac.-" {
			t.Errorf("%s has %q, %v", name, s.Seq, err)
		}
	}
}

func TestGapsAndStopsAreReadAsN(t *testing.T) {
	f, err := Open(write(t, "a.fa", ">1\na-*Zzt\n"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	if s, err := f.Stretch("1", 1, 6); err != nil || s.Seq != "ANNNNT" {
		t.Errorf("got %q, %v", s.Seq, err)
	}
}

package cached_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/test/kit/fixture"
)

const caches = "../../vepcache/testdata"

// folder copies the human test cache under other release, assembly and species names.
func folder(t *testing.T, names ...string) string {
	t.Helper()
	dir := t.TempDir()
	for _, name := range names {
		if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(caches+"/homo_sapiens/110_GRCh38")); err != nil {
			t.Fatal(err)
		}
		file := filepath.Join(dir, name, "info.txt")
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, assembly, _ := strings.Cut(filepath.Base(name), "_")
		text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("GRCh38"), []byte(assembly)), []byte("homo_sapiens"),
			[]byte(filepath.Dir(name)))
		os.Chmod(file, 0o600)
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func open(t *testing.T, folder string) *cached.Folders {
	t.Helper()
	f, err := cached.Open(folder, vepcache.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// The sample genome has human GRCh38 and mouse GRCm39, release 115.
func TestFit(t *testing.T) {
	reg := fixture.OpenSample(t)
	for _, c := range []struct {
		folders []string
		used    string // or the error
		others  string
	}{
		{[]string{"homo_sapiens/110_GRCh38"}, "110", ""},
		{[]string{"homo_sapiens/99_GRCh38", "homo_sapiens/110_GRCh38"}, "110", "99_GRCh38 is left for"},
		{[]string{"homo_sapiens/110_GRCh38", "homo_sapiens/115_GRCh38", "homo_sapiens/116_GRCh38"}, "115",
			"116_GRCh38 is left for"},
		{[]string{"homo_sapiens/115_GRCh37", "homo_sapiens/110_GRCh38"}, "110",
			"for the assembly GRCh37, and the database has GRCh38"},
		{[]string{"homo_sapiens/115_GRCh38", "danio_rerio/115_GRCz11"}, "115",
			"a VEP cache of danio_rerio, but that species has no database"},
		{[]string{"homo_sapiens/115_GRCh37"},
			"for the assembly GRCh37, and the database has GRCh38: download the cache for the database's assembly", ""},
		{[]string{"danio_rerio/115_GRCz11"}, "a VEP cache of danio_rerio, but that species has no database", ""},
	} {
		used, others, err := open(t, folder(t, c.folders...)).Fit(reg)
		got := fmt.Sprint(err)
		if err == nil {
			got = ""
			for _, i := range used {
				got += i.Release
			}
		}
		if reasons := fmt.Sprint(errors.Join(others...)); !strings.HasSuffix(got, c.used) ||
			!strings.Contains(reasons, c.others) || c.others == "" && len(others) > 0 {
			t.Errorf("of %q it uses %s, others: %s\nwant %s, others: %s", c.folders, got, reasons, c.used, c.others)
		}
	}
}

// Each collection is served from its own cache or from a merged cache.
func TestCollections(t *testing.T) {
	const (
		own    = "ENST1 ENST2"
		refseq = "NM_1.1 NM_2.1 ENSESTT1"
	)
	for _, c := range []struct{ folders, ensembl, refseq, merged string }{
		{"homo_sapiens", own, "refused", "refused"},
		{"homo_sapiens_refseq", "database", refseq, "refused"},
		{"homo_sapiens_merged", "ENST9", "NM_9.1", "ENST9 (Ensembl) NM_9.1 (RefSeq)"},
		{".", own, refseq, "ENST9 (Ensembl) NM_9.1 (RefSeq)"},
	} {
		f := open(t, filepath.Join(caches, c.folders))
		for of, want := range map[annotation.Collection]string{annotation.Ensembl: c.ensembl, annotation.RefSeq: c.refseq,
			annotation.Merged: c.merged} {
			if got := listed(t, f, of); got != want {
				t.Errorf("%s has for collection %d: %s, want %s", c.folders, of, got, want)
			}
		}
	}
	if s, ok, err := open(t, caches).Source("mus_musculus", "GRCm39", annotation.Ensembl, nil); s != nil || ok ||
		err != nil {
		t.Errorf("human caches were used for mouse: %v, %v", ok, err)
	}
}

func listed(t *testing.T, f *cached.Folders, of annotation.Collection) string {
	s, ok, err := f.Source("homo_sapiens", "GRCh38", of, nil)
	var refusal *genomedb.Refusal
	if errors.As(err, &refusal) && strings.Contains(refusal.Message, "no VEP cache") {
		return "refused"
	}
	if err != nil || !ok {
		return strings.TrimSuffix("database", fmt.Sprint(err, "<nil>"))
	}
	all, err := s.Transcripts(t.Context(), "7", 1, 4000)
	if err != nil {
		t.Error(err)
	}
	more, err := s.Transcripts(t.Context(), "7", 1_000_000, 1_000_001)
	if err != nil {
		t.Error(err)
	}
	var names []string
	for _, t := range append(all, more...) {
		name := t.ID
		if t.Collection != "" {
			name += " (" + t.Collection + ")"
		}
		names = append(names, name)
	}
	return strings.Join(names, " ")
}

// Bases come from the FASTA file, or from the database if the file lacks the sequence. Positions outside the sequence
// are N.
func TestBases(t *testing.T) {
	file := filepath.Join(t.TempDir(), "genome.fa")
	if err := os.WriteFile(file, []byte(">7\nacgta\nCC\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	f := open(t, caches)
	database := func(_ context.Context, sequence string, start, end int) (string, error) {
		return fmt.Sprintf("%s:%d-%d", sequence, start, end), nil
	}
	for _, fasta := range []bool{false, true} {
		if fasta {
			if err := f.ReadFASTA(file, nil); err != nil {
				t.Fatal(err)
			}
		}
		s, _, err := f.Source("homo_sapiens", "GRCh38", annotation.Ensembl, database)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct {
			sequence   string
			start, end int
			want       string
		}{{"7", 4, 6, "TAC"}, {"chr7", -1, 2, "NNAC"}, {"7", 6, 9, "CCNN"}, {"7", 8, 9, "NN"}, {"7", -3, -1, "NNN"},
			{"7", 3, 2, ""}, {"8", 1, 2, "8:1-2"}} {
			if !fasta {
				c.want = fmt.Sprintf("%s:%d-%d", c.sequence, c.start, c.end)
			}
			if got, err := s.Bases(t.Context(), c.sequence, c.start, c.end); err != nil || got != c.want {
				t.Errorf("%s:%d-%d is %s, %v; want %s", c.sequence, c.start, c.end, got, err, c.want)
			}
		}
	}
}

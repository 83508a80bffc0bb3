package vepcache

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestErrors(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"sereal/110_X/info.txt": "serialiser_type\tsereal\n",
		"size/110_X/info.txt":   "species\ta_b\ncache_region_size\t5\n", "line/110_X/info.txt": "species a_b\n",
		"columns/110_X/info.txt": "variation_cols\tstart,end\n", "bare/110_X/info.txt": "regulatory\t1\n", "none/readme": "x",
	} {
		os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o700)
		os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)
	}
	good := "testdata/homo_sapiens/110_GRCh38"
	for _, c := range []struct {
		folder string
		o      Options
		want   string
	}{
		{filepath.Join(dir, "none"), Options{}, "it has no file info.txt. Name a folder such as"},
		{filepath.Join(dir, "absent"), Options{}, "it has no file info.txt"},
		{"testdata/homo_sapiens", Options{}, "name one of testdata/homo_sapiens/110_GRCh38"},
		{good, Options{Species: "mus_musculus"}, "a VEP cache of homo_sapiens, not of mus_musculus"},
		{good, Options{Assembly: "GRCh37"}, "for the assembly GRCh38, not for GRCh37: get the one for GRCh37"},
		{filepath.Join(dir, "sereal/110_X"), Options{}, "stored as sereal: download Ensembl's cache"},
		{filepath.Join(dir, "size/110_X"), Options{}, `info.txt: line 2: cache_region_size is "5"`},
		{filepath.Join(dir, "line/110_X"), Options{}, "info.txt: line 1 has no tab"},
		{filepath.Join(dir, "columns/110_X"), Options{}, "line 1: variation_cols must name"},
		{filepath.Join(dir, "bare/110_X"), Options{}, "has no chromosomes: unpack the VEP cache again"},
	} {
		if _, err := Open(c.folder, c.o); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.folder, err, c.want)
		}
	}
}

// Errors from Find suggest the right folder.
func TestFind(t *testing.T) {
	if found, err := Find("testdata"); err != nil || len(found) != 3 {
		t.Errorf("testdata has the caches %q, %v; want 3", found, err)
	}
	dir := t.TempDir()
	for _, name := range []string{"empty/x", "packed/homo_sapiens_vep_110_GRCh38.tar.gz",
		"deep/.vep/homo_sapiens/110_GRCh38/info.txt", "locked/x"} {
		os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o700)
		os.WriteFile(filepath.Join(dir, name), nil, 0o600)
	}
	cases := map[string]string{
		"testdata/homo_sapiens/110_GRCh38/7":        "name testdata/homo_sapiens/110_GRCh38, which is a cache",
		"testdata/homo_sapiens/110_GRCh38/info.txt": "name testdata/homo_sapiens/110_GRCh38, which is a cache",
		dir + "/empty":  "name a folder such as homo_sapiens/110_GRCh38",
		dir + "/absent": "no such file",
		dir + "/packed": "unpack " + dir + "/packed/homo_sapiens_vep_110_GRCh38.tar.gz",
		dir + "/packed/homo_sapiens_vep_110_GRCh38.tar.gz": "unpack it",
		dir + "/deep": "name " + dir + "/deep/.vep, which contains caches",
	}
	if os.Getuid() != 0 { // root ignores permissions
		os.Chmod(dir+"/locked", 0)
		defer os.Chmod(dir+"/locked", 0o700)
		cases[dir+"/locked"] = "permission denied"
	}
	for folder, want := range cases {
		if _, err := Find(folder); err == nil || !strings.Contains(err.Error(), want) ||
			!strings.Contains(err.Error(), folder) {
			t.Errorf("%s: %v, want %q", folder, err, want)
		}
	}
}

// After a cache is removed, loaded data stays available and new loads fail.
func TestReplaced(t *testing.T) {
	for _, c := range []*Cache{open(t, replaceable(t), Options{}), open(t, indexed(t), Options{})} {
		if _, err := c.Transcripts(t.Context(), "7", 1, 2000); err != nil {
			t.Fatal(err)
		}
		os.RemoveAll(c.info.Folder)
		if list, err := c.Transcripts(t.Context(), "7", 1001, 2000); err != nil || len(list) != 0 && list[0].ID != "ENST1" {
			t.Errorf("already loaded transcripts = %v, %v", list, err)
		}
		_, transcripts := c.Transcripts(t.Context(), "7", 1_500_000, 1_500_000)
		_, known := c.Known(t.Context(), "7", 1, 1000)
		for _, err := range []error{transcripts, known} {
			if err == nil || !strings.Contains(err.Error(),
				c.info.Folder+" was replaced or removed while it was in use: restart origin serve") {
				t.Errorf("removed cache: got %v", err)
			}
		}
	}
}

func replaceable(t *testing.T) string {
	dir := filepath.Join(t.TempDir(), "homo_sapiens", "110_GRCh38")
	if err := os.CopyFS(dir, os.DirFS("testdata/homo_sapiens/110_GRCh38")); err != nil {
		t.Fatal(err)
	}
	return dir
}

// The error for a damaged file includes its name and a remedy.
func TestDamage(t *testing.T) {
	dir := replaceable(t)
	pack := func(s string) []byte {
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		io.WriteString(w, s)
		w.Close()
		return b.Bytes()
	}
	good, _ := os.ReadFile(filepath.Join(dir, "7/1-1000000.gz"))
	for _, c := range []struct {
		file string
		data []byte
		want string
	}{
		{"1-1000000.gz", good[:len(good)-200], "is truncated: unpack the VEP cache again"},
		{"1-1000000.gz", nil, "is truncated: unpack the VEP cache again"},
		{"1-1000000.gz", []byte("<html>not found</html>"), "is damaged"},
		{"1-1000000.gz", pack("text"), "does not begin with pst0"},
		{"1-1000000_reg.gz", pack("pst0\x05\x0b\x03"), "the data ends in the middle of a value"},
		{"1-1000000_var.gz", pack("rs1   here  A/C\n"), "line 1:"},
		{"1-1000000_var.gz", pack("rs1   5  A/C much\n"), `strand is "much" in the line`},
	} {
		file := filepath.Join(dir, "7", c.file)
		os.Chmod(file, 0o600)
		if err := os.WriteFile(file, c.data, 0o600); err != nil {
			t.Fatal(err)
		}
		cache := open(t, dir, Options{})
		_, err := cache.Transcripts(t.Context(), "7", 1, 1000)
		if strings.Contains(c.file, "_reg") {
			_, err = cache.Motifs(t.Context(), "7", 1, 1000)
		} else if strings.Contains(c.file, "_var") {
			_, err = cache.Known(t.Context(), "7", 1, 1000)
		}
		if err == nil || !strings.Contains(err.Error(), c.want) || !strings.Contains(err.Error(), dir) {
			t.Errorf("%s: %v, want the file's name and %q", c.file, err, c.want)
		}
	}
}

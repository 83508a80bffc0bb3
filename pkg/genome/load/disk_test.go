package load

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/util/shellquote"
)

func TestNeededDependsOnTheTarget(t *testing.T) {
	t.Chdir(t.TempDir())
	for path, size := range map[string]int{
		"old.sqlite": 300, "broken.sqlite.partial/genome.sqlite": 200, "data/databases/a": 300,
		"broken/.partial/load/ape_core/a": 300, "broken/.partial/fetch/ape_core/a": 100,
		"broken/.partial/load/other_core/a": 50,
	} {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, make([]byte, size), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	for _, c := range []struct {
		target  string
		replace bool
		want    int64
	}{
		{"new.sqlite", false, 1000},
		{"old.sqlite", false, 1300},
		{"old.sqlite", true, 1000},
		{"broken.sqlite", false, 800},
		{"new/", false, 1000},
		{"data", false, 1000},
		{"broken", false, 600},
	} {
		disk := Disk{Needed: 1000}
		disk.addTarget(c.target, c.replace, []string{"ape_core"})
		if disk.Needed != c.want || disk.Free == 0 {
			t.Errorf("%s, replace %v: %+v, want %d bytes needed", c.target, c.replace, disk, c.want)
		}
	}
}

// Opening the pipe would block, and reading it would take text from the load.
func TestEstimateLeavesPipesAlone(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "genes.gff3")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}

	disk, err := EstimateGenome(GenomeConfig{Annotation: pipe, DB: t.TempDir()}, nil)
	if err != nil || disk.UnknownFiles != 1 {
		t.Errorf("estimate %+v, error %v", disk, err)
	}
}

// FuzzDumpPreview covers the readers that look at a table before the load has checked it.
func FuzzDumpPreview(f *testing.F) {
	f.Add([]byte("1\t1\tspecies.production_name\tape\n2\t\\N\tassembly.default\tv1\n"))
	f.Add([]byte("1\t4\t7\tA\tG,<DEL>\t.\t.\tRS=1|2\n"))
	f.Add([]byte("\n\t\t\t\t\t\t\\"))
	f.Add([]byte("\x1f\x8b\x08\x04\x00\x00\x00\x00\x00\xff\x06\x00BC\x02\x00\xff\xff\xff\xff"))

	schema, err := mysqldump.ParseSchema("table.sql", strings.NewReader("CREATE TABLE t (a int, b double, c text);"))
	if err != nil {
		f.Fatal(err)
	}

	f.Fuzz(func(t *testing.T, text []byte) {
		_, stated := gzipFrame(bytes.NewReader(text), int64(len(text)))
		if stated > 2000*float64(len(text)) {
			t.Errorf("%d bytes cannot unpack to %v", len(text), stated)
		}

		start := sample{text: text}
		if shape := sampledShape(&schema.Tables[0], start); !(shape.text >= 1) {
			t.Errorf("a row of %v bytes", shape.text)
		}
		if length := averageLine(start, 80); !(length >= 1) {
			t.Errorf("a line of %v bytes", length)
		}
		if names := vcfscan.NamesPerRecord(text); !(names >= 1) {
			t.Errorf("a record with %v names", names)
		}

		for _, m := range readMembers(bytes.NewReader(text)) {
			if names := m.species + m.assembly + m.accession; m.species == "" || shellquote.Word(names) != names {
				t.Errorf("%+v is unfit for a command", m)
			}
		}
	})
}

//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/bench/internal/harness"
)

// transcriptsInSQL selects the default columns of /table/:species/transcripts. It leaves the order to SQLite, which is
// the cheapest way.
const transcriptsInSQL = `SELECT t.stable_id AS transcript_id, tx.display_label AS transcript_name,
	t.biotype AS transcript_biotype, g.stable_id AS gene_id, gx.display_label AS gene_name, s.name AS chromosome,
	t.seq_region_start AS start, t.seq_region_end AS "end", t.seq_region_strand AS strand, p.stable_id AS protein_id,
	t.transcript_id = g.canonical_transcript_id AS canonical,
	(SELECT y.code FROM {transcript_attrib} a CROSS JOIN {attrib_type} y ON y.attrib_type_id = a.attrib_type_id
		WHERE a.transcript_id = t.transcript_id
		AND a.attrib_type_id IN (SELECT attrib_type_id FROM {attrib_type} WHERE code LIKE 'MANE%')) AS mane
FROM {transcript} t CROSS JOIN {gene} g ON g.gene_id = t.gene_id
CROSS JOIN {seq_region} s ON s.seq_region_id = t.seq_region_id
LEFT JOIN {xref} tx ON tx.xref_id = t.display_xref_id
LEFT JOIN {xref} gx ON gx.xref_id = g.display_xref_id
LEFT JOIN {translation} p ON p.translation_id = t.canonical_translation_id
WHERE t.is_current = 1`

// export is one table with what it cost.
type export struct {
	cpu  time.Duration
	peak int64 // anonymous memory
	text []byte
}

func (e export) rows() int { return bytes.Count(e.text, []byte("\n")) - 1 }

func (e export) cells(name string) []string {
	return []string{name, count(e.rows()), fileSize(float64(len(e.text))), duration(e.cpu), mebibytes(e.peak)}
}

func checkShell() error {
	if _, err := exec.LookPath("sqlite3"); err != nil {
		return fmt.Errorf("install the sqlite3 shell (Debian, Ubuntu: apt-get install sqlite3): %w", err)
	}
	return nil
}

func (b *bench) tables(ctx context.Context) error {
	if err := checkShell(); err != nil {
		return err
	}
	g, l, err := b.release(ctx, withGenes)
	if err != nil {
		return err
	}

	fromOrigin := func(path string) func() (export, error) {
		r := request{path: "/table/human/" + path}
		return func() (export, error) { return b.exportFromOrigin(ctx, l.dir, r) }
	}
	fromShell := func() (export, error) { return b.exportFromShell(ctx, l.dir, transcriptsInSQL) }
	shell := &export{}
	whole := &export{}
	tenth := &export{}

	t := table{title: "Tables", head: []string{"Table", "Rows", "Size", "CPU", "Peak memory"},
		note: "Default columns as uncompressed TSV, each from a new process. Transcripts show the median CPU time."}
	for _, m := range []struct {
		name   string
		runs   int
		run    func() (export, error)
		result *export
	}{
		{"transcripts, `sqlite3` shell", b.starts, fromShell, shell},
		{"transcripts", b.starts, fromOrigin("transcripts"), whole},
		{"a tenth of the transcripts", b.starts, fromOrigin(fmt.Sprint("transcripts?limit=", g.Transcripts/10)), tenth},
		{"genes", 1, fromOrigin("genes"), &export{}},
		{"exons", 1, fromOrigin("exons"), &export{}},
		{"xrefs", 1, fromOrigin("xrefs"), &export{}},
	} {
		if *m.result, err = medianExport(m.runs, m.run); err != nil {
			return fmt.Errorf("%s: %w", m.name, err)
		}
		t.add(m.result.cells(m.name)...)
	}

	if whole.rows() != g.Transcripts || !slices.Equal(sortedLines(whole.text), sortedLines(shell.text)) {
		return fmt.Errorf("%w: the origin's %d transcripts differ from the shell's %d, or are not all %d",
			errWrongAnswer, whole.rows(), shell.rows(), g.Transcripts)
	}

	fmt.Fprint(b.out, &t)
	b.wantAtMost("table of transcripts, against the sqlite3 shell", ratio(whole.cpu, shell.cpu), 3, "×")
	b.wantAtMost("memory for that table, against a tenth of it", ratio(whole.peak, tenth.peak), 1.5, "×")
	return nil
}

// medianExport runs an export several times, and returns [medianOf] them.
func medianExport(runs int, run func() (export, error)) (export, error) {
	all := make([]export, runs)

	for i := range all {
		if i > 0 {
			all[i-1].text = nil // only the last is needed
		}

		var err error
		if all[i], err = run(); err != nil {
			return export{}, err
		}
	}
	return medianOf(all), nil
}

// medianOf returns the last export with the median CPU time, and the highest peak of all.
func medianOf(runs []export) export {
	var cpu []time.Duration
	var peak int64

	for _, e := range runs {
		cpu, peak = append(cpu, e.cpu), max(peak, e.peak)
	}
	return export{harness.Median(cpu), peak, runs[len(runs)-1].text}
}

func (b *bench) exportFromOrigin(ctx context.Context, dir string, r request) (export, error) {
	var a answer
	u, err := b.withServer(ctx, r.path, serving(dir), func(s *server) (err error) {
		a, err = s.measure(ctx, r)
		return err
	})
	return export{a.CPU, u.Peak, a.body}, err
}

// exportFromShell runs commands on the folder's file of the human core database. Like the origin, the shell maps it
// into memory.
func (b *bench) exportFromShell(ctx context.Context, dir string, commands ...string) (export, error) {
	snapshot, err := folder.Open(dir)
	if err != nil {
		return export{}, err
	}
	defer snapshot.Close()

	databases := snapshot.Manifest.Databases
	i := slices.IndexFunc(databases, func(d manifest.Database) bool {
		return d.Owner == "homo_sapiens" &&
			d.Kind == "core"
	})
	if i < 0 {
		return export{}, fmt.Errorf("%s has no human core database", dir)
	}

	names := strings.NewReplacer("{", `"`+databases[i].Name+".", "}", `"`)
	args := []string{"sqlite3", "-readonly", "-mmap", "8589934592", "-header", "-separator", "\t",
		snapshot.Path(databases[i].File)}
	for _, command := range commands {
		args = append(args, names.Replace(command))
	}

	var text bytes.Buffer
	u, _, err := b.run(ctx, command{label: "sqlite3", cores: []int{b.core}, args: args, stdout: &text})
	return export{u.CPU, u.Peak, text.Bytes()}, err
}

func sortedLines(text []byte) []string { return slices.Sorted(strings.Lines(string(text))) }

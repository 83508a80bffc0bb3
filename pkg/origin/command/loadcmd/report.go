package loadcmd

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/util/words"
)

// NoteUnpublished prints a note if db is a published folder that has changed since its last publication.
func NoteUnpublished(w io.Writer, db string) {
	if _, err := os.Stat(filepath.Join(db, manifest.SignatureName)); err != nil {
		return
	}

	snapshot, err := folder.Open(db)
	if err != nil {
		return
	}
	defer snapshot.Close()

	history, err := snapshot.History()
	switch {
	case err != nil || snapshot.KeyID() != "":

	case history.Published != nil && !history.Published.Has(snapshot.Manifest):
		display.Notes(w, []string{db + " has unpublished loads: replicas, and an origin with --offer, serve them only " +
			"after you run origin publish again"})

	default:
		display.Notes(w, []string{"replicas get the changes of " + db + " only after you run origin publish again"})
	}
}

// printGenomeReport prints what the load of an annotation did.
func printGenomeReport(w io.Writer, output string, r load.GenomeReport, took time.Duration) error {
	var text reportText
	text.warnings(r)
	fmt.Fprintf(&text, "Loaded %s, assembly %s, from %s in %v\n", r.Species, r.Assembly, r.Format,
		words.Duration(took.Round(time.Second/100)))
	text.count(r.Sequences, words.Noun(r.Sequences, "sequence")+" of "+words.Count(r.Bases, "base"))
	text.count(r.Genes, words.Noun(r.Genes, "gene"))
	text.count(r.Transcripts, words.Noun(r.Transcripts, "transcript"))
	text.count(r.Proteins, words.Noun(r.Proteins, "protein"))
	text.list(r.InnerStops, words.Noun(len(r.InnerStops), "protein")+" with inner stops")
	text.xrefs(r.Xrefs)

	text.heading("Genes by biotype")
	commonestFirst := func(a, b string) int { return cmp.Or(r.Biotypes[b]-r.Biotypes[a], cmp.Compare(a, b)) }
	for _, biotype := range slices.SortedFunc(maps.Keys(r.Biotypes), commonestFirst) {
		text.count(r.Biotypes[biotype], biotype)
	}

	text.findings("Inferred", r.Inferred)
	text.findings("Skipped", r.Skipped)

	if r.Published != nil {
		text.heading("Proteins against the publisher's")
		text.count(r.Published.Equal, "equal")
		text.list(r.Published.Edited, "equal after edits of single residues")
		text.list(r.Published.Different, "different, and served as the genome encodes them")
		text.list(r.Published.Absent, "only in the annotation")
		text.count(r.Published.Unknown, "only in the publisher's file")
	}

	if r.Variants != nil {
		text.variants(*r.Variants)
	}
	text.chains(r.Chains)
	text.homologies(r.Homologies)

	report := struct {
		load.GenomeReport
		Seconds float64 `json:"seconds"`
	}{r, took.Seconds()}
	return display.Result(w, output, report, text.String())
}

// reportText is a report of counts under headings.
type reportText struct{ strings.Builder }

func (t *reportText) heading(title string) { fmt.Fprintf(t, "\n%s\n", title) }

func (t *reportText) count(n int, what string) { fmt.Fprintf(t, "%9d  %s\n", n, what) }

// list counts IDs and shows the first of them.
func (t *reportText) list(ids []string, what string) {
	const shown = 8
	if len(ids) > 0 {
		what += ": " + strings.Join(ids[:min(len(ids), shown)], ", ")
	}
	if len(ids) > shown {
		what += " … (--output json lists all)"
	}
	t.count(len(ids), what)
}

func (t *reportText) xrefs(rows int) {
	if rows > 0 {
		t.count(rows, words.Noun(rows, "cross-reference")+" from the table")
	}
}

// warnings writes what the reader must see first.
func (t *reportText) warnings(r load.GenomeReport) {
	if len(r.Warnings) == 0 {
		return
	}

	for _, w := range r.Warnings {
		fmt.Fprintf(t, "Warning: %s\n", w.Message)
	}

	const shown = 10
	if len(r.Omitted) > 0 {
		t.heading("Transcripts left out")
	}
	for _, o := range r.Omitted[:min(len(r.Omitted), shown)] {
		fmt.Fprintf(t, "  %s, line %d: %s\n", o.ID, o.Line, o.Cause)
	}
	if len(r.Omitted) > shown {
		fmt.Fprintf(t, "  and %d more (--output json lists all)\n", len(r.Omitted)-shown)
	}

	t.WriteString("\n")
}

func (t *reportText) findings(title string, findings []load.Finding) {
	if len(findings) > 0 {
		t.heading(title)
	}
	for _, f := range findings {
		what := fmt.Sprintf("%s (first in line %d)", f.What, f.FirstLine)
		if f.Count == 1 {
			what = fmt.Sprintf("%s (line %d)", singular(f.What), f.FirstLine)
		}
		t.count(f.Count, what)
	}
}

// countedNoun matches a finding up to the plural that it counts, which is its first or second word.
var countedNoun = regexp.MustCompile(`^((?:\S+ )??\w+)s\b`)

// agreeing adapts the words that depend on that plural.
var agreeing = strings.NewReplacer("sequence that have", "sequence that has", "entries that are", "entry that is",
	"of their", "of its", "by their", "by its")

// singular words a finding for a count of one.
func singular(what string) string { return agreeing.Replace(countedNoun.ReplaceAllString(what, "$1")) }

func (t *reportText) variants(v load.VariantReport) {
	switch {
	case v.InPlace && v.Files > 1:
		t.heading("Variants, read in place: keep the VCF files")
	case v.InPlace:
		t.heading("Variants, read in place: keep the VCF file")
	default:
		t.heading("Variants, copied into the loaded data")
	}

	some := func(n int64, what string) {
		if n > 0 {
			t.count(int(n), what)
		}
	}
	if v.Files > 1 {
		t.count(v.Files, "files")
	}
	some(v.Short, words.Noun(v.Short, "short variant"))
	some(v.Structural, words.Noun(v.Structural, "structural variant"))
	some(v.Unnamed, "without an ID, named by position and alleles")
	some(v.Failed, "failed a filter")
	some(v.WrongRef, "with a REF that differs from the genome")
	some(v.WithoutAlt, words.Noun(v.WithoutAlt, "record")+" skipped: no alternative allele")
	some(v.OtherSequences, words.Noun(v.OtherSequences, "record")+" skipped: on sequences that the genome lacks")
}

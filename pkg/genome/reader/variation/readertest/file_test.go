package readertest

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// placed is the name and interval of a short variant.
type placed struct {
	name       string
	start, end int64
}

// interleavedFiles loads two VCF files of several chunks, whose records alternate on a sequence of 1,300 bases, and
// an earlier ClinVar that both supersede. It also returns the short variants that passed their filters, by start.
func interleavedFiles(t *testing.T, dir string) (*variation.Reader, *assembly.Sequence, []placed) {
	const header = "##fileformat=VCFv4.2\n##source=ClinVar\n##fileDate=2026-01-05\n" +
		"#CHROM POS ID REF ALT QUAL FILTER INFO\n"

	files := map[string]string{"0.vcf": header, "1.vcf": header, "old.vcf": strings.Replace(header, "2026", "2025", 1),
		"g.gff3": "##gff-version 3\n1 x gene 1 9 . + . ID=g\n1 x lnc_RNA 1 9 . + . ID=t;Parent=g\n" +
			"1 x exon 1 9 . + . Parent=t\n##FASTA\n>1\n" + strings.Repeat("A", 1300) + "\n"}
	var all []placed

	for at := int64(1); at <= 1200; at++ {
		name, columns := fmt.Sprint("v", at), "A C . . ."
		switch at % 10 {
		case 0:
			columns = "A C . LowQual ."
		case 1:
			columns = "A <DEL> . . SVLEN=5"
		case 2:
			columns, all = "AAAAA CCCCC . . .", append(all, placed{name, at, at + 4})
		case 9:
			columns, all = "A AC . . .", append(all, placed{name, at + 1, at})
		default:
			all = append(all, placed{name, at, at})
		}
		files[fmt.Sprint(at%2, ".vcf")] += fmt.Sprintf("1 %d %s %s\n", at, name, columns)
		files["old.vcf"] += fmt.Sprintf("1 %d old%d %s\n", at, at, columns)
	}

	for name, text := range files {
		text = strings.Replace(strings.ReplaceAll(text, " ", "\t"), "version\t", "version ", 1)
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	// A file in the format of bgzip is read where it is, and any other is copied.
	text, err := os.ReadFile(dir + "/1.vcf")
	err = cmp.Or(err, tabix.Write(dir+"/1.vcf.gz", text, tabix.Columns{Sequence: 1, Start: 2, VCF: true}))
	if err != nil {
		t.Fatal(err)
	}

	config := load.GenomeConfig{DB: dir + "/g.sqlite", Species: "avis_ficta", Assembly: "v1",
		Annotation: dir + "/g.gff3", Variants: dir + "/0.vcf", MoreVariants: []string{dir + "/old.vcf", dir + "/1.vcf.gz"}}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: config.DB})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })

	core, _ := genome.Owned("avis_ficta", "core")
	db, _ := genome.Owned("avis_ficta", "variation")
	a, err := assembly.New(t.Context(), core)
	if err != nil {
		t.Fatal(err)
	}
	on, err := a.Find(t.Context(), "1", nil)
	if err != nil {
		t.Fatal(err)
	}
	return &variation.Reader{DB: db, Assembly: a}, on, all
}

func TestSearchesInFilesAgreeWithAScan(t *testing.T) {
	dir := t.TempDir()
	r, on, all := interleavedFiles(t, dir)

	// The first chunks end near 512. Intervals that start after their end cross the origin.
	for _, at := range [][2]int64{{1, 1300}, {2, 6}, {3, 5}, {9, 9}, {9, 10}, {10, 9}, {10, 10}, {505, 520},
		{512, 1024}, {513, 1026}, {514, 1025}, {516, 516}, {1190, 4}, {1190, 3}, {5, 3}, {5, 2}, {5, 1}} {
		start, end := at[0], at[1]
		crosses := start > end+1

		var want []placed
		within := 0
		for _, v := range all {
			reachesStart, reachesEnd := v.end >= start, v.start <= end
			if (reachesStart && reachesEnd) || (crosses && (reachesStart || reachesEnd)) {
				want = append(want, v)
			}
			if v.start >= start && v.end <= end {
				within++
			}
		}

		var got []placed
		var ids []int64
		slice := assembly.Slice{On: on, Start: start, End: end, Strand: 1}
		err := r.EachSites(t.Context(), slice, variation.ShortSites, func(batch []*variation.Site) error {
			for _, s := range batch {
				got, ids = append(got, placed{s.Name, s.Start, s.End}), append(ids, s.VariantID)
			}
			return nil
		})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("%v: %v, %v; want %v", at, got, err, want)
		}

		ids, got = ids[:min(len(ids), 12)], got[:min(len(ids), 12)]
		known, err := r.WithIDs(t.Context(), ids)
		sameName := func(k *variation.Known, v placed) bool { return k.Name == v.name }
		if err != nil || !slices.EqualFunc(known, got, sameName) {
			t.Errorf("%v: the IDs %v are not those of %v: %v", at, ids, got, err)
		}

		count, err := vcfstore.Of(r.DB, r.Assembly).CountWithin(t.Context(), on, start, end)
		if start <= end && (err != nil || count != within) {
			t.Errorf("%v: %d variants within, %v; want %d", at, count, err, within)
		}
	}

	// Without transcripts, the variants have no consequences. None is somatic or in a set.
	whole := assembly.Slice{On: on, Start: 1, End: 20, Strand: 1}
	for _, f := range []variation.Filter{{Somatic: true}, {Set: &variation.Set{}},
		{Terms: variation.Terms{"x": true}}} {
		if found, err := r.Variants(t.Context(), whole, f); found != nil || err != nil {
			t.Errorf("%+v: %v, %v", f, found, err)
		}
	}

	if _, err := r.AlleleEffects(t.Context(), []int64{1}); err == nil || !strings.Contains(err.Error(), "/vep") {
		t.Errorf("stored consequences: %v, want a refusal that names /vep", err)
	}

	germline, err := r.Structural(t.Context(), whole, false)
	somatic, somaticErr := r.Structural(t.Context(), whole, true)
	if err := cmp.Or(err, somaticErr); err != nil || len(germline) != 2 || somatic != nil {
		t.Errorf("structural variants: %v and %v, %v", germline, somatic, err)
	}

	if err := os.Truncate(dir+"/1.vcf.gz", 10); err != nil {
		t.Fatal(err)
	}
	_, err = r.Variants(t.Context(), whole, variation.Filter{})
	if refusal, ok := errors.AsType[*genomedb.Refusal](err); !ok || refusal.Status != http.StatusServiceUnavailable {
		t.Errorf("a damaged file: %v, want status 503", err)
	}
}

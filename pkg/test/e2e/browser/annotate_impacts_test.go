package browser

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// worstImpacts maps each variant of a table to its worst impact, from 0 for high to 3 for modifier.
func worstImpacts(table string) map[string]int {
	worst := map[string]int{}

	for _, row := range onlyColumns(table, []string{"IMPACT", "LINE"}) {
		impact, line, _ := strings.Cut(row, "\t")
		level := slices.Index([]string{"HIGH", "MODERATE", "LOW", "MODIFIER"}, impact)

		if known, ok := worst[line]; level >= 0 && (!ok || level < known) {
			worst[line] = level
		}
	}
	return worst
}

// annotatedByCommand returns the table that origin annotate writes for HG002.
func annotatedByCommand(t *testing.T, c *chromium) string {
	t.Helper()

	file := filepath.Join(t.TempDir(), "out.tsv")
	command := exec.Command(filepath.Join(c.n.Bin, "origin"), "annotate", "--db", c.genomes, "--species", "homo_sapiens",
		genomeFile(t, "human-chr22/hg002.vcf.gz"), "-o", file)
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	table, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(table)
}

// takeTable saves the table, and removes the file so that the next one gets the same name.
func (p annotatePage) takeTable(name string) string {
	p.Helper()
	p.saveAs("#save-tsv")

	table := p.saved(name)
	if err := os.Remove(filepath.Join(p.downloads, name)); err != nil {
		p.Fatal(err)
	}
	return table
}

// The tiles, the rows and the saved table have the worst impact of each variant, whatever is chosen.
func testAnnotateImpacts(t *testing.T, c *chromium) {
	const file = "hg002.consequences.tsv"
	worst := worstImpacts(annotatedByCommand(t, c))

	var want [4]int
	for _, level := range worst {
		want[level]++
	}

	p := openAnnotate(t, c, "", "human")
	p.upload("hg002.vcf", []byte(hg002(t)))
	p.annotated("variants")
	p.until("the heading has the focus, and the form and the job are hidden",
		`document.activeElement.matches('h1') && document.querySelectorAll(':is(#input, #job)[hidden]').length === 2`)

	const tiles = `[...document.querySelectorAll('#tiles b')].map((b) => Number(b.textContent.replace(',', '')))`
	if got := eval[[4]int](p.page, tiles); got != want {
		t.Errorf("the tiles count %v, and origin annotate %v", got, want)
	}

	for _, transcripts := range []string{"main", "worst", "one"} {
		p.choose("#filter-transcripts", transcripts)
		if !maps.Equal(worstImpacts(p.takeTable(file)), worst) {
			t.Errorf("the table for the transcripts %q lacks a variant or its worst impact", transcripts)
		}
	}

	// This variant is upstream of the MANE transcript, and missense in another.
	p.click("[value=MODERATE]")
	for _, text := range []string{"FBLN1", "22-45502250-A-T"} {
		p.paste("#filter-text", text)
		if !strings.Contains(p.takeTable(file), "p.Thr5Ser") {
			t.Errorf("the table for %s lacks the more severe row", text)
		}
		p.shows("#table tbody", "MANE 7 more More severe FBLN1 missense")
	}

	p.tabTo("#table td button")
	p.keys(kb.Enter)
	p.until("all transcripts are shown", `document.querySelector('#table tbody').rows.length === 9`)

	p.click("#terms-title")
	p.click("[value=upstream_gene_variant]")
	p.shows("#table tbody", "More severe")
	p.review("annotate-open")

	p.keys(kb.Escape)
	p.click("#new-input")
	p.paste("#variants", "22 45287423 . G C,A\n22 45287423 . G GA,GGA")
	p.click("#annotate")
	for _, alt := range []string{"C", "A", "GA", "GGA"} {
		p.shows("#table", "22-45287423-G-"+alt+" UPK3A")
	}
}

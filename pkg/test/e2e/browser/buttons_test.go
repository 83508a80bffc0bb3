package browser

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/test/e2e"
)

// TestButtons compares what the buttons save and copy with the API's answers, on human chromosome 22 with the variants
// of HG002, and on yeast.
func TestButtons(t *testing.T) {
	folder := loadGenomes(t, variantsFlags(t)...)
	c := launch(t, e2e.Start(t, "-db", folder+"/"))

	for _, step := range []struct {
		name string
		test func(*page)
	}{
		{"all variants", testSaveAllVariants},
		{"interrupted saving", testInterruptedSaving},
		{"long alleles", testLongAlleles},
		{"chosen transcript", testChosenTranscript},
		{"slow sequence", testSlowSequence},
		{"slow interval", testSlowInterval},
		{"slow list", testSlowList},
		{"reverse strand", testReverseStrand},
		{"translation", testTranslation},
		{"symbols", testConvertedSymbols},
	} {
		t.Run(step.name, func(t *testing.T) {
			p := c.open(t, desk, "")
			p.beforeScripts(steeredAPI)
			step.test(p)
		})
	}
}

// steeredAPI holds back responses from hold() until release(), and fails the calls that contain window.failing. It puts
// a copied text into window.copied, because all tabs share the clipboard.
const steeredAPI = `{
	const original = fetch;
	let held;

	window.hold = () => Boolean(held = new Promise((done) => { window.release = () => (done(), true); }));
	window.fetch = async (address, options) => {
		await held;
		if (window.failing && address.includes(failing)) throw new TypeError('Failed to fetch');
		return original(address, options);
	};
	navigator.clipboard.writeText = async (text) => { window.copied = text; };
}`

const (
	longInterval = "/?interval=22:47000000-47500000" + ofHuman + "#variants"
	saveAll      = "#variants .tools [data-save-table]"
)

// api returns the text of a response.
func (p *page) api(target string) string { return p.c.n.Get(europe, target).Text }

// copyWith presses Enter on a button, and returns what it has copied, or "".
func (p *page) copyWith(selector string) string {
	p.Helper()
	eval[string](p, `window.copied = ''`)
	p.focusOn(selector)
	p.keys(kb.Enter)
	return eval[string](p, `copied`)
}

// checkDisabled checks that an element has controls that save or copy, and that none of them works.
func (p *page) checkDisabled(selector string) {
	p.Helper()
	works := eval[map[string]bool](p, `Object.fromEntries([...document.querySelectorAll(`+quote(selector+" :is(a, button)")+`)]
		.filter((e) => /^(Save|Copy)/.test(e.textContent) && !e.closest('.api-call'))
		.map((e) => [e.textContent, e.ariaDisabled !== 'true' || e.hasAttribute('href')]))`)

	if len(works) == 0 {
		p.Errorf("%s has no button", selector)
	}
	for label, isEnabled := range works {
		if isEnabled {
			p.Errorf("%s: %q works while its data loads", selector, label)
		}
	}
}

// overlapRows returns the first columns of the file of an interval's variants, as /overlap has them.
func (p *page) overlapRows(interval string) (rows []string) {
	p.Helper()

	var variants []struct {
		ID                 string
		Sequence           string `json:"seq_region_name"`
		Start, End, Strand int
		Alleles            []string
	}
	body := p.api("/overlap/region/human/" + interval + "?feature=variation&content-type=application/json")
	if err := json.Unmarshal([]byte(body), &variants); err != nil || len(variants) == 0 {
		p.Fatalf("%s has no variants (%v): %.200s", interval, err, body)
	}

	for _, v := range variants {
		alleles := strings.Join(v.Alleles, "/")
		rows = append(rows, fmt.Sprintf("%s\t%s\t%d\t%d\t%d\t%s", v.ID, v.Sequence, v.Start, v.End, v.Strand, alleles))
	}
	return rows
}

// checkSavedVariants presses a button, and compares its file with /overlap.
func (p *page) checkSavedVariants(selector, interval string) {
	p.Helper()

	var got []string
	for _, line := range p.downloadTable(selector, strings.Replace(interval, ":", "_", 1)+"_variants.tsv") {
		got = append(got, strings.Join(strings.Split(line, "\t")[:6], "\t"))
	}
	want := append(p.overlapRows(interval), "Variant\tChromosome\tStart\tEnd\tStrand\tAlleles")

	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" {
		p.Errorf("the file of %s (-want +got)\n%.2000s", interval, diff)
	}
}

func testSaveAllVariants(p *page) {
	p.result(longInterval)
	p.checkSavedVariants(saveAll, "22:47000000-47500000")
	p.shows("#variants", "Saved 873 variants")
	p.review("buttons-variants")

	p.click(`#variants [data-turn="Next"]`)
	p.shows("#variants", "Part 2 of 5")
	p.shows("#variants .above", "Save this part")
	p.checkSavedVariants("#variants .above [data-save-table]", "22:47100000-47200000")

	// A variant on the border of two parts is saved once.
	var border int
	fmt.Sscan(strings.Split(p.overlapRows("22:47100000-47200000")[0], "\t")[2], &border)
	around := fmt.Sprintf("22:%d-%d", border-100_000, border+1000)
	p.result("/?interval=" + around + ofHuman + "#variants")
	p.checkSavedVariants(saveAll, around)

	p.result("/?interval=22:50600001-50800000" + ofHuman)
	genes := p.downloadTable("#genes [data-save-table]", "22_50600001-50800000_genes.tsv")
	if !strings.Contains(genes[0], "\tChromosome\tStart\t") || !strings.Contains(genes[1], "\t22\t") {
		p.Errorf("the genes lack their chromosome: %q", genes[:2])
	}
}

func testInterruptedSaving(p *page) {
	p.result(longInterval)
	eval[bool](p, `window.files = 0, URL.createObjectURL = () => files++, true`)

	eval[string](p, `window.failing = '47300000-47400000'`)
	p.click(saveAll)
	p.shows("#variants", "Check your network. Nothing was saved.")

	eval[bool](p, `window.failing = '', hold()`)
	p.click(saveAll)
	p.shows("#variants", "Loading part 1 of 5")
	p.checkDisabled("#variants .panel-body > .tools")
	p.review("buttons-saving")

	p.focusOn(saveAll)
	p.keys(kb.Tab + kb.Enter)
	eval[bool](p, `release()`)
	p.shows("#variants", "Cancelled. Nothing was saved.")
	p.until("the focus is back on the button", `document.activeElement.matches(`+quote(saveAll)+`)`)

	if n := eval[int](p, `files`); n != 0 {
		p.Errorf("%d incomplete files were saved", n)
	}
}

// longInsertion is longer than any allele of HG002. Its ID holds its bases, as those of many callers do.
var (
	longInsertion = strings.Repeat("ACGGT", 42)
	longID        = "chr22_48016192_G_G" + longInsertion
)

// variantsFlags returns the flags that load the variants of HG002, and longInsertion.
func variantsFlags(t *testing.T) []string {
	file := filepath.Join(t.TempDir(), "long.vcf")
	text := "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n" +
		"22\t48016192\t" + longID + "\tG\tG" + longInsertion + "\t.\t.\t.\n"

	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return []string{"--variants", genomeFile(t, "human-chr22/hg002.vcf.gz"), "--variants", file}
}

func testLongAlleles(p *page) {
	p.result("/?interval=22:48016000-48020000" + ofHuman + "#variants")
	p.checkSavedVariants("#variants [data-save-table]", "22:48016000-48020000")
	p.shows("#variants tbody", "… (")
	p.review("buttons-long-allele")

	p.emulate(phone)
	p.until("a phone shows the positions",
		`document.querySelector('#variants td[data-name=Position]').getBoundingClientRect().right < innerWidth`)
	p.emulate(desk)

	p.click(`#variants td a[href*="ACGGT"]`)
	p.shows("#known [data-name=Alleles]", "… (")
	p.tiles()
	p.review("buttons-long-variant")

	if saved := p.savedTable("#known"); !strings.Contains(saved, "-/"+longInsertion) {
		p.Errorf("the known variants are\n%s\nwant the whole insertion", saved)
	}
}

const (
	transcriptMenu = "#sequences .choices label:first-child select"
	kindMenu       = "#sequences .choices label:last-child select"
	copyFASTA      = " .panel-body > .tools button"
	saveFASTA      = " .panel-body > .tools a"
)

// chooseTranscript chooses the first transcript whose entry contains some words.
func (p *page) chooseTranscript(words string) {
	p.Helper()
	p.choose(transcriptMenu, eval[string](p,
		`[...document.querySelector(`+quote(transcriptMenu)+`).options].find((o) => o.text.includes(`+quote(words)+`)).text`))
}

// sequenceOf returns the FASTA file of a transcript of SHANK3.
func (p *page) sequenceOf(name, kind string) string {
	p.Helper()

	type transcript struct {
		ID   string
		Name string `json:"display_name"`
	}
	var gene struct{ Transcript []transcript }
	err := json.Unmarshal([]byte(p.api("/lookup/symbol/human/SHANK3?expand=1&content-type=application/json")), &gene)

	i := slices.IndexFunc(gene.Transcript, func(t transcript) bool { return t.Name == name })
	if i < 0 {
		p.Fatalf("SHANK3 lacks %s (%v)", name, err)
	}
	return p.api("/sequence/id/" + gene.Transcript[i].ID + "?content-type=text/x-fasta&type=" + kind)
}

func (p *page) checkText(what, got, want string) {
	p.Helper()
	if got != want {
		p.Errorf("%s is %.200q, want %.200q", what, got, want)
	}
}

func testChosenTranscript(p *page) {
	p.result("/?gene=SHANK3" + ofHuman + "#transcripts")
	p.tab("sequences", "ready", "amino acids")

	// A transcript without a protein does not change the kind that the next one shows.
	p.chooseTranscript("retained intron")
	p.chooseTranscript("SHANK3-203 ")
	p.until("the protein is shown again", `document.querySelector(`+quote(kindMenu)+`).value === 'Protein'`)

	p.choose(kindMenu, "cDNA")
	p.panels()

	check := func(when string) {
		p.tab("transcripts", "ready", "selected")
		p.shows("#transcripts tbody tr", "SHANK3-203")
		p.tab("sequences", "ready", "bases")

		protein := p.downloadTable("#save-protein", "SHANK3-203.protein.fa")
		p.checkText("the protein "+when, strings.Join(protein, "\n")+"\n", p.sequenceOf("SHANK3-203", "protein"))
		p.checkText("the saved cDNA "+when, p.fetchLink("#sequences"+saveFASTA), p.sequenceOf("SHANK3-203", "cdna"))
		p.checkText("the copied cDNA "+when, p.copyWith("#sequences"+copyFASTA), p.sequenceOf("SHANK3-203", "cdna"))
	}
	check("after the choice")
	p.review("buttons-transcript")

	_, shared, _ := strings.Cut(p.copyWith("#share"), "/?")
	p.visit(p.c.url(europe, "/?page=api"))
	p.result("/?" + shared)
	check("from the link")

	p.chooseTranscript("retained intron")
	p.until("a transcript without a protein offers none", `!document.getElementById('save-protein')`)

	p.tab("overview", "ready", "True scale")
	p.trueScale()
	p.do(chromedp.Reload())
	p.until("a reload keeps the scale", `document.querySelector('#tracks:not(.plain)[aria-busy=false]')`)
}

func testSlowSequence(p *page) {
	p.result("/?gene=SHANK3" + ofHuman + "#sequences")

	eval[bool](p, `hold()`)
	p.chooseTranscript("SHANK3-203 ")
	p.checkDisabled("#sequences")
	p.checkText("the copy during the load", p.copyWith("#sequences"+copyFASTA), "")
	p.review("buttons-loading")

	eval[bool](p, `release()`)
	p.panels()
	p.checkText("the copy", p.copyWith("#sequences"+copyFASTA), p.sequenceOf("SHANK3-203", "protein"))
}

func testSlowInterval(p *page) {
	for _, test := range []struct{ tab, interval string }{
		{"genes", "22:48000000-50000000"},
		{"sequence", "22:50622754-50622800"},
		{"sequence", "22:48000000-49500000"},
		{"variants", "22:47000000-47500000"},
	} {
		p.result("/?interval=" + test.interval + ofHuman + "#" + test.tab)

		eval[bool](p, `hold()`)
		p.focusOn("#tracks .sheet")
		p.keys("--")
		p.until("the page has moved", `!location.search.includes(`+quote(test.interval)+`)`)

		// So long a sequence has only a link, which needs no data.
		if test.interval == "22:48000000-49500000" {
			p.until("the old link is gone", `!document.querySelector('#sequence a[href*="48000000"]')`)
			continue
		}
		p.checkDisabled("#" + test.tab)
		if test.tab != "sequence" { // the short view stays in its tiles
			p.checkDisabled("#tracks")
		}

		eval[bool](p, `release()`)
		p.tiles()
		p.until("the buttons work again", `!document.querySelector('[data-export][aria-disabled=true]')`)
	}
}

func testSlowList(p *page) {
	p.visit(p.c.url(europe, "/?page=tables"+ofYeast))
	p.shows("#lead", "The first 50 rows")
	p.paste("#ids", "ACT1\nnosuch1\n")
	p.click("#tab-not-found")

	eval[bool](p, `hold()`)
	p.paste("#ids", "ACT1\nnosuch2\n")
	p.shows("#answer", "Looking up")
	p.checkDisabled("#preview")

	p.click("#download-list")
	p.do(chromedp.DoubleClick("#download-list")) // sends only the second half
	p.shows("#download-status", "Saving")
	eval[bool](p, `release()`)
	p.shows("#download-status", "Saved saccharomyces")

	p.shows("#answer", "Found 1 of 2")
	p.click("#tab-not-found")
	p.checkText("the copied list", p.copyWith("#not-found button"), "nosuch2\n")
}

func testReverseStrand(p *page) {
	const interval = "22:50622754-50622800"

	check := func(region string) {
		p.Helper()
		p.tab("sequence", "ready", "bases")

		want := p.api("/sequence/region/human/" + region + "?content-type=text/x-fasta")
		p.checkText("the copy of "+region, p.copyWith("#sequence"+copyFASTA), want)
		p.checkText("the file of "+region, p.fetchLink("#sequence"+saveFASTA), want)
	}

	for query, strand := range map[string]string{
		"interval=" + interval + ":-1":       ":-1",
		"interval=" + interval + ":1":        ":1",
		"interval=chr" + interval + ":-":     ":-1",
		"find=" + interval + ":%E2%88%92%31": ":-1",
	} {
		p.visit(p.c.url(europe, "/?"+query+ofHuman))
		p.until("the interval is open", `document.querySelector('#tab-sequence')`)
		check(interval + strand)
	}

	p.result("/?interval=" + interval + ofHuman + "#sequence")
	p.focusOn("#sequence .choices select")
	p.keys(kb.ArrowDown)
	p.shows("#facts", "Reverse strand")
	check(interval + ":-1")
	p.review("buttons-strand")

	p.focusOn("#tracks .sheet")
	p.keys(kb.ArrowRight)
	p.until("the page has moved", `!location.search.includes('50622754')`)
	moved := regexp.MustCompile(`22:\d+-\d+:-1`).FindString(p.copyWith("#share"))
	if moved == "" {
		p.Fatal("the link has lost the strand")
	}
	check(moved)
}

// drawnResidues joins the rows of amino acids in the picture of a CDS. Each follows the positions and bases of its row.
const drawnResidues = `[...document.querySelectorAll('#sequences svg text')].map((e) => e.textContent)
	.filter((row) => /^[A-Z*]+$/.test(row) && /[^ACGT]/.test(row)).join('')`

func testTranslation(p *page) {
	for _, test := range []struct{ gene, species, cause string }{
		{"COX2", ofYeast, "the mitochondrial code"},
		{"SELENOO", ofHuman, "selenocysteine"},
	} {
		p.result("/?gene=" + test.gene + test.species + "#sequences")
		_, lines, _ := strings.Cut(p.fetchLink("#save-protein"), "\n")

		p.choose(kindMenu, "CDS")
		p.shows("#sequences figcaption", "those of the transcript’s protein")

		drawn := eval[string](p, drawnResidues)
		if eval[bool](p, `document.querySelector('#sequences .steps') !== null`) {
			p.click("#sequences .steps :last-child")
			drawn += eval[string](p, drawnResidues)
		}
		if want := strings.ReplaceAll(lines, "\n", "") + "*"; drawn != want {
			p.Errorf("%s, with %s, is drawn as\n%s\nwant\n%s", test.gene, test.cause, drawn, want)
		}
	}

	p.result("/?gene=COX2&sequence=cds" + ofYeast + "#sequences")
	p.review("buttons-cds")

	// Without the protein, the page does not guess the code.
	eval[string](p, `window.failing = 'type=protein'`)
	p.choose(kindMenu, "CDS")
	p.panels()
	p.checkText("the translation without a protein", eval[string](p, drawnResidues), "")
}

func testConvertedSymbols(p *page) {
	p.visit(p.c.url(europe, "/?page=tables"+ofYeast))
	p.shows("#lead", "The first 50 rows")
	p.paste("#ids", "IMP2\n")
	p.shows("#answer", "Found 1 of 1")

	file := p.downloadTable("#download-list", "saccharomyces_cerevisiae.genes.tsv")
	if len(file) != 2 || !strings.Contains(file[1], "YMR035W") {
		p.Errorf("IMP2 gives %q, want only YMR035W", file)
	}

	p.paste("#ids", "ACT1\nSHANK3\nARSA\n")
	p.shows("#answer", "Found 1 of 3")
	p.shows("#lead", "Check that this is the species")
}

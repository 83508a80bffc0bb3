package browser

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/dom"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/sim/standin"
)

const (
	vcfColumns = "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO"
	vepOptions = "?canonical=1&hgvs=1&mane=1&numbers=1"
)

func testAnnotate(t *testing.T, c *chromium) {
	for _, step := range []struct {
		name string
		test func(*testing.T, *chromium)
	}{
		{"reading", testAnnotateReading},
		{"missense", testAnnotateMissense},
		{"impacts", testAnnotateImpacts},
		{"other species", testAnnotateOtherSpecies},
		{"samples", testAnnotateSamples},
		{"list", testAnnotateList},
		{"consent", testAnnotateConsent},
		{"colons", testAnnotateColons},
		{"commands", testAnnotateCommands},
		{"failures", testAnnotateFailures},
		{"large", testAnnotateLarge},
		{"upstream", testAnnotateUpstream},
	} {
		t.Run(step.name, func(t *testing.T) { step.test(t, c) })
	}
}

// annotatePage is the page that annotates a file.
type annotatePage struct {
	*page
	downloads string
}

// openAnnotate opens the page. window.bodies records what it sends. The response to the request with the number
// window.breakAt breaks off, and the request window.holdAt hangs.
func openAnnotate(t *testing.T, c *chromium, prefix, species string) annotatePage {
	t.Helper()
	p := annotatePage{c.open(t, desk, ""), t.TempDir()}

	_, err := chromedp.CallBrowser(p.ctx, browser.SetDownloadBehavior, browser.SetDownloadBehaviorParams{
		Behavior: "allow", DownloadPath: p.downloads, BrowserContextID: chromedp.FromContext(p.ctx).BrowserContextID})
	if err != nil {
		t.Fatal(err)
	}

	p.visit(c.url(europe, prefix+"/?page=annotate&species="+species))
	p.shows("#destination", "This server")
	p.recordBodies()
	return p
}

func (p annotatePage) recordBodies() {
	eval[bool](p.page, `(() => {
		const plain = fetch;
		window.bodies = [];
		window.fetch = async (target, options) => {
			if (!options?.body) return plain(target, options);

			const number = bodies.push(options.body);
			if (number === window.holdAt) await new Promise((go) => options.signal.addEventListener('abort', go));

			const response = await plain(target, options);
			if (number !== window.breakAt) return response;

			await response.text();
			return new Response(new ReadableStream({pull: (stream) => stream.error(new TypeError('network error'))}));
		};
		return true;
	})()`)
}

// upload chooses a file with some content.
func (p annotatePage) upload(name string, content []byte) {
	p.Helper()
	p.uploadAt(filepath.Join(p.TempDir(), name), content)
}

func (p annotatePage) uploadAt(file string, content []byte) {
	p.Helper()

	if err := os.WriteFile(file, content, 0o600); err != nil {
		p.Fatal(err)
	}

	field := send(p.page, runtime.Evaluate, runtime.EvaluateParams{Expression: `document.querySelector('#file')`})
	send(p.page, dom.SetFileInputFiles,
		dom.SetFileInputFilesParams{Files: []string{file}, ObjectID: field.Result.ObjectID})
}

// drop drops a file on the page.
func (p annotatePage) drop(name, content string) {
	p.Helper()

	eval[bool](p.page, fmt.Sprintf(`(() => {
		const dataTransfer = new DataTransfer();
		dataTransfer.items.add(new File([%s], %s));
		return document.body.dispatchEvent(new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true}));
	})()`, quote(content), quote(name)))
}

// saved waits for a download and returns its content.
func (p annotatePage) saved(name string) string {
	p.Helper()

	var content []byte
	e2e.Within(p.T, timeout, name+" is saved", func() (err error) {
		content, err = os.ReadFile(filepath.Join(p.downloads, name))
		if err == nil && len(content) == 0 {
			return os.ErrNotExist
		}
		return err
	})
	return string(content)
}

// annotated waits until the heading counts some variants, such as "12 variants".
func (p annotatePage) annotated(variants string) {
	p.Helper()
	p.shows("h1", variants+" ha")
}

// saveAllRows saves the table with all transcripts.
func (p annotatePage) saveAllRows() {
	p.Helper()
	p.choose("#filter-transcripts", "all")
	p.saveAs("#save-tsv")
}

// reveal opens the fold or the menu in which an element is.
func (p annotatePage) reveal(selector string) {
	p.Helper()
	p.until("there is "+selector, `Boolean(document.querySelector(`+quote(selector)+`))`)

	closed := `details:not([open]):has(` + selector + `) > summary`
	if eval[bool](p.page, `Boolean(document.querySelector(`+quote(closed)+`))`) {
		p.click(closed)
	}
}

// notes waits until an element of the folded notes has some words.
func (p annotatePage) notes(selector, words string) {
	p.Helper()
	p.says(selector, words)
	p.reveal(selector)
	p.shows(selector, words)
}

// saveAs presses the button of a format, which may be in the menu.
func (p annotatePage) saveAs(selector string) {
	p.Helper()
	p.reveal(selector)
	p.click(selector)
}

func (p annotatePage) bodies() string { return eval[string](p.page, `bodies.join('\n')`) }

// streamed returns what the API makes of a whole file.
func streamed(t *testing.T, c *chromium, target, format, file string) string {
	t.Helper()

	reply, err := c.n.Ask(http.MethodPost, europe, target+vepOptions, file, "Accept", format)
	if err != nil || reply.StatusCode != http.StatusOK {
		t.Fatalf("%v, %v", reply, err)
	}
	return reply.Text
}

func sortedLines(text string, keep func(string) bool) []string {
	lines := slices.Sorted(strings.Lines(text))
	return slices.DeleteFunc(lines, func(line string) bool { return !keep(line) })
}

func sameLines(t *testing.T, what string, got, want []string) {
	t.Helper()

	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			t.Fatalf("%s has the line\n%q, want\n%q", what, got[i], want[i])
		}
	}
	if len(got) != len(want) || len(got) == 0 {
		t.Fatalf("%s has %d lines, want %d and at least one", what, len(got), len(want))
	}
}

func isMissense(line string) bool { return strings.Contains(line, "missense_variant") }
func isRecord(line string) bool   { return !strings.HasPrefix(line, "#") }

// A few actions lead from a file to the table of its missense variants. The downloads equal the API's own files.
func testAnnotateMissense(t *testing.T, c *chromium) {
	vcf := hg002(t)
	p := openAnnotate(t, c, "", "human")

	p.upload("hg002.vcf.gz", bgzipped(vcf))
	p.annotated("variants")
	p.click("#terms-title")
	p.click("[value=missense_variant]")
	p.saveAllRows()

	want := streamed(t, c, "/vep/human/region", apispec.TSV, vcf)
	got := p.saved("hg002.consequences.tsv")
	sameLines(t, "the table", sortedLines(got, func(line string) bool { return !strings.HasPrefix(line, "LINE") }),
		sortedLines(want, isMissense))

	p.shows("#source", "GRCh38, release 111.")
	p.says("#remarks", "This server has no rsIDs")
	p.review("annotate")

	p.saveAs("#save-vcf")
	sameLines(t, "the VCF", strings.Split(p.saved("hg002.annotated.vcf"), "\n"),
		strings.Split(streamed(t, c, "/vep/human/region", apispec.VCF, vcf), "\n"))

	p.click("#clear-filters")
	p.fill("#filter-text", "shank3, CELSR1")
	p.click(".consequences th:nth-child(2) button")
	p.keys(kb.Enter)
	p.until("the table starts with the last of the two genes",
		`document.querySelector('td[data-name=Gene]').textContent.startsWith('SHANK3')`)
}

func testAnnotateOtherSpecies(t *testing.T, c *chromium) {
	p := openAnnotate(t, c, "", "saccharomyces_cerevisiae")
	p.drop("human.vcf", vcfColumns+"\nI\t1807\t.\tC\tA\t.\t.\t.\n22\t50524353\t.\tC\tG\t.\t.\t.\n")

	p.notes("#warnings", "no chromosome or sequence “22”")
	p.shows("#table", "no chromosome or sequence “22”")
}

// Samples, IDs and comments stay in the browser, and return in the saved VCF. Markup stays text.
func testAnnotateSamples(t *testing.T, c *chromium) {
	const id = "<img/src=x/onerror=alert(1)>"
	vcf := "##fileformat=VCFv4.2\n##command=call SECRET.bam\n##reference=/SECRET/R64.fa\n" +
		vcfColumns + "\tFORMAT\tSECRET1\tSECRET2\n"

	sequence := c.n.Get(europe, "/sequence/region/saccharomyces_cerevisiae/I:1807..1906?content-type=text/plain").Text
	for i, ref := range sequence[:100] {
		alt := map[rune]string{'A': "C", 'C': "G,T", 'G': "GA", 'T': "A"}[ref]
		vcf += fmt.Sprintf("I\t%d\t%s\t%c\t%s\t9\tPASS\tBY=SECRET;CSQ=old\tGT:DP\t0/1:77\t1|1:77\n", 1807+i, id, ref, alt)
	}
	vcf += "I\t3000\t=1+1\tN\t<DEL>\t.\t.\tEND=9000;BY=SECRET\tGT\t0/1\t0/0\n"
	vcf += "I\t9500\t.\tN\t<NON_REF>\t.\t.\tEND=9600\tGT\t0/0\t0/0\n"

	p := openAnnotate(t, c, "", "saccharomyces_cerevisiae")
	p.drop("SECRET.vcf", vcf)
	p.notes("#remarks", "Skipped 1 line")
	p.shows("#table", id)

	const target = "/vep/saccharomyces_cerevisiae/region"
	p.saveAs("#save-vcf")
	sameLines(t, "the VCF", strings.Split(p.saved("SECRET.annotated.vcf"), "\n"),
		strings.Split(streamed(t, c, target, apispec.VCF, vcf), "\n"))

	p.saveAllRows()
	sameLines(t, "the table", sortedLines(p.saved("SECRET.consequences.tsv"), isRecord),
		sortedLines(streamed(t, c, target, apispec.TSV, vcf), isRecord))

	seen := p.bodies() + eval[string](p.page,
		`[location, ...document.links, ...performance.getEntries().map((entry) => entry.name)].join()`)
	for _, private := range []string{"SECRET", "0/1", "GT:DP", "onerror"} {
		if strings.Contains(seen, private) {
			t.Errorf("%s is in a request or a link", private)
		}
	}

	// Keys alone lead from a file to the table of its missense variants.
	p = openAnnotate(t, c, "", "saccharomyces_cerevisiae")
	p.tabTo("input[type=file]")
	p.upload("yeast.vcf", []byte(vcf))
	p.annotated("of 101 variants")

	for _, step := range [][2]string{
		{"#terms-title", kb.Enter}, {"[value=missense_variant]", " "},
		{"#filter-transcripts", kb.ArrowDown}, {"#save-tsv", kb.Enter},
	} {
		p.tabTo(step[0])
		p.keys(step[1])
	}

	sameLines(t, "the missense variants", sortedLines(p.saved("yeast.consequences.tsv"), isMissense),
		sortedLines(streamed(t, c, target, apispec.TSV, vcf), isMissense))
}

// A list may mix notations, and works by keyboard. Its faults are in plain sight.
func testAnnotateList(t *testing.T, c *chromium) {
	const list = "sample_missense_variant\n7-43810-G-A\nENST00000288602:c.1799del\nno_such_one\n7 42000 43000 DUP +\n" +
		"7-43810-C-A\n7-43810-C-T\n"

	p := openAnnotate(t, c, sampleData, "human")
	p.fill("#variants", strings.ReplaceAll(list, "\n", kb.Enter))
	p.keys(kb.Tab + kb.Enter)
	p.shows("#job-action", "Send them too")
	p.tabTo("#job-action")
	p.keys(kb.Enter)

	p.annotated("of 5 variants")
	p.shows("#notes-title", "2 variants not annotated")
	p.shows("#job[data-state=doubtful]", "reference allele of 1 of ")
	p.until("the results come first, and the notes are folded",
		`Boolean(document.querySelector('#tiles:first-child + #notes:not([open])'))`)
	p.review("annotate-folded")

	p.tabTo("#notes-title")
	p.keys(kb.Enter)
	p.shows("[data-code=error]", "Not annotated: 2 variants")
	p.shows("[data-code=error]", "Line 2:")
	p.shows("[data-code=error]", "Line 4:")
	p.review("annotate-list")

	p.saveAs("#save-vcf")
	sameLines(t, "the VCF", sortedLines(p.saved("variants.annotated.vcf"), isRecord),
		sortedLines(streamed(t, c, sampleData+"/vep/human/region", apispec.VCF, list), isRecord))

	p.click("[data-code=error] button")
	p.shows("#table .head", "2 variants that pass")

	p.drop("markers.csv", "Marker,SECRET\nrs699,AG\nTotal,SECRET\n")
	p.click("#annotate-rows")
	p.notes("#remarks", "Read from the column Marker.")
	p.shows("[data-code=error]", "Row 3: Not sent")
	if strings.Contains(p.bodies(), "SECRET") {
		t.Error("the name of a sample was sent")
	}

	p.drop("named.csv", "chr,start,end,ref,alt,id\n7,43810,43810,C,-,SECRET1\n7,43810,43900,C,<DEL>,SECRET2\n")
	p.click("#annotate-rows")
	p.annotated("of 2 variants")
	p.shows("#table", "SECRET1")
	p.saveAs("#save-vcf")

	saved := p.saved("named.annotated.vcf")
	if !strings.Contains(saved, "SECRET2\tC\t<DEL>\t.\t.\tEND=43900;") || strings.Contains(p.bodies(), "SECRET") {
		t.Errorf("an ID was sent, or the VCF lacks an ID or an end:\n%s", saved)
	}
}

func testAnnotateFailures(t *testing.T, c *chromium) {
	records := strings.SplitAfter(hg002(t), "\n")[3:4503]
	vcf := vcfColumns + "\n" + strings.Join(records, "")
	p := openAnnotate(t, c, "", "human")

	p.upload("genome.fa", []byte(">22\nACGT\n"))
	p.shows("#job", "genome.fa: This file is a FASTA file")

	p.upload("it's big.vcf", []byte(strings.Repeat("22 1 . A C\n", 200_001)))
	p.shows("#job", "more than 200,000 variants")
	p.shows("#local-command",
		`origin annotate --db data/ --species homo_sapiens --canonical --hgvs --mane --numbers 'it'\''s`)
	if sent := p.bodies(); sent != "" {
		t.Errorf("a refused file was sent: %.100s", sent)
	}

	// The first request asks where the variants would go, and the second for the verdict on their assembly.
	eval[bool](p.page, `(window.breakAt = 4, window.holdAt = 6, true)`)
	p.upload("lost.vcf", []byte(vcf))
	p.shows("#job", "The connection to the server was lost. The results below are incomplete.")
	p.shows("h1", "Stopped after 2,000 of 4,500")
	p.click("#table td button")
	p.until("the VCF cannot be saved", `document.querySelector('#save-vcf').disabled`)

	p.saveAs("#save-tsv")
	if !strings.HasSuffix(p.saved("lost.incomplete.tsv"), "incomplete: it covers 2,000 of 4,500 variants\n") {
		t.Error("a part of the table looks complete")
	}

	p.click("#job-action")
	p.shows("h1", "Annotating 4,000 of 4,500")
	p.click("#job-action")
	p.shows("#job", "Cancelled")
	p.click("#job-action")
	p.annotated("of 4,500 variants")
	p.shows("#table [aria-expanded=true]", "more")

	p.saveAs("#save-vcf")
	sameLines(t, "the VCF", sortedLines(p.saved("lost.annotated.vcf"), isRecord),
		sortedLines(streamed(t, c, "/vep/human/region", apispec.VCF, vcf), isRecord))

	// Alleles that fit overrule the header of GRCh37.
	const oldHeader = "##contig=<ID=22,length=51304566>\n"
	p.upload("stale.vcf", []byte(oldHeader+vcf))
	p.shows("#job", "stale.vcf")
	p.annotated("of 4,500 variants")

	for name, other := range map[string]string{
		"header.vcf":  oldHeader + shifted(vcf),
		"shifted.vcf": shifted(vcf),
	} {
		p.upload(name, []byte(other))
		p.isAsked("of another assembly than")
		p.shows("#job", "origin load --chain")
		p.review("lift-unloaded")

		p.upload("empty.vcf", nil)
		p.shows("#job", "has no variants")
	}
}

// An origin with only an upstream server names it, and sends nothing before the user agrees.
func testAnnotateUpstream(t *testing.T, c *chromium) {
	vcf := strings.Join(strings.SplitAfter(hg002(t), "\n")[:703], "")
	want := streamed(t, c, "/vep/human/region", apispec.TSV, vcf)

	server := standin.Start(standin.Config{Origin: standin.Proxy(fmt.Sprintf("http://127.0.0.1:%d", c.n.Port(origin)))})
	t.Cleanup(server.Close)

	mirror := &chromium{ctx: c.ctx, n: e2e.Start(t, "-upstream", server.URL), hosts: maps.Clone(c.hosts)}
	mirror.hosts[hostOf(mirror.url(europe, "/"))] = true

	p := openAnnotate(t, mirror, "", "human")
	p.shows("#destination", "to 127.0.0.1")
	p.upload("some.vcf", []byte(vcf))
	p.shows("#job-action", "Send to 127.0.0.1")

	reply, err := mirror.n.Ask(http.MethodPost, europe, "/vep/human/region", vcf, "Accept", apispec.TSV,
		"Ensembl-Forward", "never")
	if err != nil || reply.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a stream that may not be forwarded: %v, %v", reply, err)
	}

	reply, err = mirror.n.Ask(http.MethodPost, europe, "/vep/human/region", `{"variants":["22-50674500-C-A"]}`,
		"Content-Type", apispec.JSON, "Ensembl-Forward", "never")
	if err != nil || reply.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a batch that may not be forwarded: %v, %v", reply, err)
	}

	if early := server.Log().Under("/vep"); len(early) > 0 || p.bodies() != "" {
		t.Errorf("variants were sent without consent: %v", early)
	}

	p.click("#job-action")
	p.annotated("of 700 variants")
	p.saveAllRows()

	got := p.saved("some.consequences.tsv")
	shared := slices.DeleteFunc(titlesOf(got), func(title string) bool { return !slices.Contains(titlesOf(want), title) })
	sameLines(t, "the table", onlyColumns(got, shared), onlyColumns(want, shared))

	list := withColons(vcf, 200) + fitsTwice
	p.upload("colons.txt", []byte(list))
	p.shows("#job-action", "Send to")
	p.click("#job-action")
	p.checkColons(c, list)

	p.upload("shifted.vcf", []byte(shifted(vcf)))
	p.shows("#job-action", "Send to")
	p.click("#job-action")
	p.isAsked("of another assembly")

	p.drop("gwas.csv", "chr,pos,A1,A2\n22,45287423,G,C\n")
	p.click("#annotate-rows")
	p.shows("#job", "cannot tell which allele is REF")
	p.choose(roleMenu(2), "ref")
	p.choose(roleMenu(3), "alt")
	p.click("#annotate-rows")
	p.shows("#job-action", "Send to")
	p.click("#job-action")
	p.shows("#table", "UPK3A")

	p.upload("swapped.vcf", []byte(swapped(vcf)))
	p.shows("#job-action", "Send to")
	p.click("#job-action")
	p.isAsked("swapped")
	if eval[bool](p.page, `document.body.innerText.includes('another assembly')`) {
		t.Error("swapped alleles are taken for another assembly")
	}
}

func titlesOf(table string) []string {
	first, _, _ := strings.Cut(table, "\n")
	return strings.Split(first, "\t")
}

// onlyColumns returns the sorted rows of a table, each with only some columns.
func onlyColumns(table string, wanted []string) (rows []string) {
	titles := titlesOf(table)

	for line := range strings.Lines(table) {
		cells := strings.Split(line, "\t")

		var row []string
		for _, title := range wanted {
			row = append(row, cells[slices.Index(titles, title)])
		}
		rows = append(rows, strings.Join(row, "\t"))
	}

	slices.Sort(rows)
	return rows
}

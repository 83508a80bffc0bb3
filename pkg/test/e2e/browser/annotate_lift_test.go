package browser

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/e2e"
)

// madeUpChain moves one block of chromosome 22 by 100,000 bases, and reverses another.
const madeUpChain = "chain 1 22 51304566 + 50525000 50526000 22 50818468 + 50625000 50626000 1\n1000\n\n" +
	"chain 1 22 51304566 + 50700000 50701000 22 50818468 - 191468 192468 2\n1000\n\n"

// TestLift gives Annotate variants of GRCh37, first without a mapping and then with one.
func TestLift(t *testing.T) {
	if testing.Short() {
		t.Skip("size: two networks with a real genome")
	}

	bin, folder := t.TempDir(), t.TempDir()+"/"
	e2e.Build(t, e2e.Root(t), bin)
	load := func(assembly string, args ...string) {
		args = append([]string{"load", "--db", folder + assembly + "/", "--species", "homo_sapiens"}, args...)
		if out, err := exec.Command(filepath.Join(bin, "origin"), args...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	for _, assembly := range []string{"GRCh37", "GRCh38"} {
		load(assembly, "--assembly", assembly,
			"--annotation", genomeFile(t, "demo/ensembl111.gtf.gz"), "--fasta", genomeFile(t, "demo/genome.fa.gz"))
	}

	t.Run("dataset", func(t *testing.T) {
		testDatasetAdvice(t, launch(t, e2e.Start(t, "-db", folder+"GRCh38/", "-pinned", folder+"GRCh37/")))
	})

	if err := os.WriteFile(folder+"chain", []byte(madeUpChain), 0o600); err != nil {
		t.Fatal(err)
	}
	load("GRCh38", "--chain", "GRCh37="+folder+"chain")
	c := launch(t, e2e.Start(t, "-db", folder+"GRCh38/"))

	t.Run("table", func(t *testing.T) { testLiftedTable(openAnnotate(t, c, "", "human")) })
	t.Run("menu", func(t *testing.T) { testAssemblyMenu(openAnnotate(t, c, "", "human")) })
	t.Run("short lists", func(t *testing.T) { testShortLists(openAnnotate(t, c, "", "human")) })
	t.Run("wrong columns", func(t *testing.T) { testWrongColumns(openAnnotate(t, c, "", "human")) })
	t.Run("phone", func(t *testing.T) { testAnnotateOnPhone(openAnnotate(t, c, "", "human")) })
	t.Run("titles", func(t *testing.T) { testAssemblyInTitles(openAnnotate(t, c, "", "human")) })
	t.Run("VCF", func(t *testing.T) { testLiftedVCF(openAnnotate(t, c, "", "human")) })
	t.Run("no verdict", func(t *testing.T) { testWithoutVerdict(openAnnotate(t, c, "", "human")) })
	t.Run("upstream", func(t *testing.T) {
		// The sample genome has known variants.
		upstream := fmt.Sprintf("http://127.0.0.1:%d", e2e.Start(t).Port(origin))
		mirror := c.startMirror(t, 8001, 8084, "--db", folder+"GRCh38/", "--upstream", upstream)

		p := openAnnotate(t, mirror.c, "", "human")
		p.visit(mirror.base + "/?page=annotate&species=human")
		p.shows("#destination", "This server")
		testLiftWithID(p)
	})
}

const offersNoLift = `document.querySelector('#to-assembly').hidden`

// lift follows the warning about the assembly to the menu, and chooses GRCh37.
func (p annotatePage) lift() {
	p.Helper()
	p.click("#to-assembly")
	p.choose("#assembly", "GRCh37")
	p.click("#job-action")
}

// An rsID needs the upstream server, but the origin can still lift the other variants.
func testLiftWithID(p annotatePage) {
	list, _ := oldVariants(p.c, "22-%d-%s-%s\n")
	p.expect("status of 400") // the upstream server lacks this ID
	p.drop("mixed.txt", list+"rs699\n")
	p.shows("#job-action", "Send to")
	p.click("#job-action")

	p.lift()
	p.annotated("of 12 variants")
	p.notes("[data-code=error]", "Line 14")
}

// oldVariants writes a position, REF and ALT in a format: 12 variants in madeUpChain's blocks, and one outside them.
// It also returns their sites on GRCh38.
func oldVariants(c *chromium, format string) (lines string, sites []string) {
	const first = 50_625_995
	bases := c.n.Get(europe, "/sequence/region/human/22:50625995..50626006?content-type=text/plain").Text
	complement := strings.NewReplacer("A", "T", "C", "G", "G", "C", "T", "A").Replace

	for i := range 12 {
		position, ref := first+i, bases[i:i+1]
		alt := map[string]string{"A": "G", "C": "T", "G": "A", "T": "C"}[ref]
		sites = append(sites, fmt.Sprintf("22-%d-%s-%s", position, ref, alt))

		if position <= 50_626_000 {
			lines += fmt.Sprintf(format, position-100_000, ref, alt)
		} else {
			lines += fmt.Sprintf(format, 50_701_000-(position-50_626_001), complement(ref), complement(alt))
		}
	}
	return lines + fmt.Sprintf(format, 50_710_000, "A", "C"), append(sites, "")
}

func testDatasetAdvice(t *testing.T, c *chromium) {
	c.hosts[fmt.Sprintf("pinned.rest.localhost:%d", c.n.Port(europe))] = true

	p := openAnnotate(t, c, "", "human")
	list, _ := oldVariants(c, "22-%d-%s-%s\n")
	p.drop("old.txt", list)

	p.shows("#job", "For variants of GRCh37, use the dataset pinned")
	p.until("no lift is offered", offersNoLift+` && document.querySelector('#assembly-field').hidden`)
	p.review("lift-dataset")

	p.drop("titled.csv", "Chr,Pos (hg19),Ref,Alt\n22,50625999,G,A\n")
	p.click("#annotate-rows")
	p.shows("#job", "names GRCh37, but this server has GRCh38. For variants of GRCh37, use the dataset pinned")
	p.shows("#job-action", "Annotate as GRCh38")
	p.review("lift-title-unloaded")

	p.click("#job a")
	p.shows("#species", "GRCh37")
}

func testLiftedTable(p annotatePage) {
	rows, sites := oldVariants(p.c, "SECRET\t22\t%d\t%s\t%s\n")
	table := "Sample\tChr\tPos\tRef\tAlt\n" + rows

	p.upload("old.xlsx", workbookOf(table))
	p.click("#annotate-rows")
	p.isAsked("of another assembly")
	p.review("lift-offer")
	p.focusOn("#to-assembly")
	p.keys(kb.Enter + kb.ArrowDown)
	p.shows("#job-action", "Lift from GRCh37")
	p.review("lift-menu")
	p.keys(kb.Tab + kb.Enter)

	p.annotated("of 12 variants")
	p.notes("[data-code=error]", "Row 14: Not lifted")
	p.shows(`#table [data-name=Variant]:has(a[href$="`+sites[0]+`"])`, "50525995")
	p.says("#local-command", "--input-assembly GRCh37")
	p.until("no VCF is offered", `document.querySelector('#save-vcf').hidden`)
	p.review("lift-done")

	p.reveal("#format")
	p.choose("#format", "tsv")
	file := p.downloadTable("#save-own", "old.annotated.tsv")
	sameLines(p.T, "the new sites", cellsBelow(file, "vep_GRCh38_variant"), sites)
	sameLines(p.T, "the old positions", cellsBelow(file, "Pos"), cellsBelow(slices.Collect(strings.Lines(table)), "Pos"))
	p.checkNoMarkerWasSent()

	// GRCh38's bases must not decide whether these count from 0.
	list, _ := oldVariants(p.c, "22:%d:%s:%s\n")
	p.drop("colons.txt", list)
	p.lift()
	p.annotated("of 12 variants")

	// Names with g. get the verdict, but cannot be lifted.
	list, _ = oldVariants(p.c, "22:g.%d%s>%s\n")
	p.drop("names.txt", list)
	p.shows("#job", "In this form they cannot be lifted")
	p.until("no lift is offered", offersNoLift+` && !document.querySelector('#change-assembly')`)
	p.review("lift-names")
}

// onOldAssembly is 22-50625999-G-A on GRCh37.
const onOldAssembly, onNewAssembly = "22-50525999-G-A", "22-50625999-G-A"

func testAssemblyMenu(p annotatePage) {
	p.choose("#assembly", "GRCh37")
	p.review("lift-empty")
	p.drop("one.txt", onOldAssembly)
	p.shows("#table", onNewAssembly)
	p.until("a lift gets no curl", curlIsHidden)

	// The next input starts at the server's assembly. One misfit and a footnote urge no lift.
	p.drop("few.txt", onNewAssembly+"\n"+onNewAssembly+"\n"+onOldAssembly+"\n* Confirmed in a second sample")
	p.shows("h1", "2 lines failed")
	p.shows("#table", onOldAssembly)
	p.until("no lift is offered", offersNoLift)

	p.click("#change-assembly")
	p.keys(kb.ArrowDown + kb.Tab + kb.Enter)
	p.shows("#source", "Lifted from GRCh37")

	p.click("#new-input")
	p.until("the menu is back at GRCh38", `document.querySelector('#assembly').value === 'GRCh38'`)
}

func testAssemblyInTitles(p annotatePage) {
	const bothAssemblies = "Chr,POS_b37,POS_b38,Ref,Alt\n22,50525999,50625999,G,A\n"

	p.drop("old.csv", "Patient,Chr,Pos (hg19),Ref,Alt\nSECRET,22,50525999,G,A\n")
	p.shows("#annotate-rows", "lifted from GRCh37")
	p.shows("#assembly-note", "“Pos (hg19)” names GRCh37")
	p.checkNothingWasSent()
	p.review("lift-title")
	p.keys(kb.Enter)
	p.shows("#table", onNewAssembly)

	// The server's own assembly overrules the title too.
	p.click("#change-columns")
	p.choose("#assembly", "GRCh38")
	p.click("#annotate-rows")
	p.notes("[data-code=error]", "The reference allele is given as")
	p.until("no lift is offered", offersNoLift)

	// Only the column in use counts.
	p.drop("both.csv", bothAssemblies)
	p.choose(roleMenu(1), "pos")
	p.shows("#annotate-rows", "lifted from GRCh37")
	p.choose(roleMenu(2), "pos")
	p.click("#annotate-rows")
	p.shows("#table", onNewAssembly)
	if source := p.text("#source"); strings.Contains(source, "Lifted") {
		p.Errorf("the positions of GRCh38 were lifted: %s", source)
	}

	// A list waits only because of its title.
	p.drop("list.txt", "Variant (hg19)\n"+onOldAssembly)
	p.shows("#job-action", "Lift from GRCh37")
	p.shows("#source", "Nothing has been sent")
	p.review("lift-title-list")
	p.click("#job-action")
	p.shows("#table", onNewAssembly)

	p.drop("new.txt", "Variant (hg38)\n"+onNewAssembly)
	p.shows("#source", "new.txt")
	p.shows("#table", onNewAssembly)
	p.checkNoMarkerWasSent()
}

// The page's files equal the API's, also where the lift changes the strand.
func testLiftedVCF(p annotatePage) {
	records, _ := oldVariants(p.c, "22\t%d\tSECRET\t%s\t%s\t9\tPASS\tDP=3\tGT\t1/1\n")
	vcf := "##fileformat=VCFv4.2\n##contig=<ID=22,length=51304566>\n" + vcfColumns + "\tFORMAT\tSECRET\n" +
		strings.Repeat(records, 160)

	fromAPI := func(format string) string {
		const target = "/vep/human/region" + vepOptions + "&input_assembly=GRCh37"
		reply, err := p.c.n.Ask(http.MethodPost, europe, target, vcf, "Accept", format)
		if err != nil {
			p.Fatal(err)
		}
		return reply.Text
	}

	p.upload("old.vcf", []byte(vcf))
	p.isAsked("header")
	p.review("lift-stopped")
	p.lift()
	p.annotated("of 1,920 variants")

	p.saveAs("#save-vcf")
	sameLines(p.T, "the VCF", strings.Split(p.saved("old.annotated.vcf"), "\n"), strings.Split(fromAPI(apispec.VCF), "\n"))

	p.saveAllRows()
	sameLines(p.T, "the table", sortedLines(p.saved("old.consequences.tsv"), isMissense),
		sortedLines(fromAPI(apispec.TSV), isMissense))
	p.checkNoMarkerWasSent()
}

// An older origin sends no verdict, and may have ignored the lift too.
func testWithoutVerdict(p annotatePage) {
	eval[bool](p.page, `(() => {
		const plain = fetch;
		window.fetch = async (...call) => {
			const response = await plain(...call);
			const headers = [...response.headers].filter(([name]) => name !== 'ensembl-verdict');
			return new Response(response.body, {status: response.status, headers});
		};
		return true;
	})()`)

	for name, list := range map[string]string{"short.txt": fittingLine, "long.txt": strings.Repeat(fittingLine, 2001),
		"colons.txt": fitsTwice} {
		p.drop(name, list)
		p.shows("#job", "must upgrade the origin")
		p.until("there is no result", `!document.querySelector('#table')`)
	}
	p.review("annotate-no-verdict")
}

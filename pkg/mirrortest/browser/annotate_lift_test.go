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

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/mirrortest"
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
	mirrortest.Build(t, mirrortest.Root(t), bin)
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
		testDatasetAdvice(t, launch(t, mirrortest.Start(t, "-db", folder+"GRCh38/", "-pinned", folder+"GRCh37/")))
	})

	if err := os.WriteFile(folder+"chain", []byte(madeUpChain), 0o600); err != nil {
		t.Fatal(err)
	}
	load("GRCh38", "--chain", "GRCh37="+folder+"chain")
	c := launch(t, mirrortest.Start(t, "-db", folder+"GRCh38/"))

	t.Run("table", func(t *testing.T) { testLiftedTable(openAnnotate(t, c, "", "human")) })
	t.Run("VCF", func(t *testing.T) { testLiftedVCF(openAnnotate(t, c, "", "human")) })
	t.Run("ignored", func(t *testing.T) { testIgnoredLift(openAnnotate(t, c, "", "human")) })
	t.Run("upstream", func(t *testing.T) {
		// The sample genome has known variants.
		upstream := fmt.Sprintf("http://127.0.0.1:%d", mirrortest.Start(t).Port(origin))
		mirror := c.startMirror(t, 8001, 8084, "--db", folder+"GRCh38/", "--upstream", upstream)

		p := openAnnotate(t, mirror.c, "", "human")
		p.visit(mirror.base + "/?page=annotate&species=human")
		p.shows("#destination", "This server")
		testLiftWithID(p)
	})
}

// An rsID needs the upstream server, but the origin can still lift the other variants.
func testLiftWithID(p annotatePage) {
	list, _ := oldVariants(p.c, "22-%d-%s-%s\n")
	p.expect("status of 400") // the upstream server lacks this ID
	p.drop("mixed.txt", list+"rs699\n")
	p.shows("#job-action", "Send to")
	p.click("#job-action")

	p.click("#lift")
	p.annotated("of 12 variants")
	p.shows("[data-code=error]", "Line 14")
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
	p.until("no lift is offered", `document.querySelector('#lift').hidden`)
	p.review("lift-dataset")

	p.click("#job a")
	p.shows("#species", "GRCh37")
}

func testLiftedTable(p annotatePage) {
	rows, sites := oldVariants(p.c, "SECRET\t22\t%d\t%s\t%s\n")
	table := "Sample\tChr\tPos\tRef\tAlt\n" + rows

	p.upload("old.xlsx", workbookOf(table))
	p.click("#annotate-rows")
	p.shows("#lift", "Lift from GRCh37")
	p.review("lift-offer")
	p.tabTo("#lift")
	p.keys(kb.Enter)

	p.annotated("of 12 variants")
	p.shows("[data-code=error]", "Line 14: Not lifted")
	p.shows(`#table [data-name=Variant]:has(a[href$="`+sites[0]+`"])`, "50525995")
	p.says("#local-command", "--input-assembly GRCh37")
	p.until("no VCF is offered", `document.querySelector('#save-vcf').hidden`)
	p.review("lift-done")

	file := p.downloadTable("#save-own", "old.annotated.tsv")
	sameLines(p.T, "the new sites", cellsBelow(file, "vep_GRCh38_variant"), sites)
	sameLines(p.T, "the old positions", cellsBelow(file, "Pos"), cellsBelow(slices.Collect(strings.Lines(table)), "Pos"))
	p.checkNoMarkerWasSent()

	// GRCh38's bases must not decide whether these count from 0.
	list, _ := oldVariants(p.c, "22:%d:%s:%s\n")
	p.drop("colons.txt", list)
	p.click("#lift")
	p.annotated("of 12 variants")

	// One variant is too few for the server's warning.
	p.drop("one.txt", "22-50525999-G-A")
	p.shows("#lift", "GRCh37")
	p.review("lift-one")
	p.click("#lift")
	p.shows("#table", "22-50625999-G-A")
	p.until("a lift gets no curl", curlIsHidden)

	// Many variants of another assembly fit by chance.
	p.drop("few.txt", strings.Join(sites[:4], "\n")+"\n22-50525999-G-A")
	p.shows("#job", "1 of 5 variants")
	p.until("the lift is offered", `!document.querySelector('#lift').hidden`)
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
	p.shows("#job-action", "Continue anyway")
	p.review("lift-stopped")
	p.click("#lift")
	p.annotated("of 1,920 variants")

	p.click("#save-vcf")
	sameLines(p.T, "the VCF", strings.Split(p.saved("old.annotated.vcf"), "\n"), strings.Split(fromAPI(apispec.VCF), "\n"))

	p.saveAllRows()
	sameLines(p.T, "the table", sortedLines(p.saved("old.consequences.tsv"), isMissense),
		sortedLines(fromAPI(apispec.TSV), isMissense))
	p.checkNoMarkerWasSent()
}

// An older origin answers as if the parameter were absent. Here it gets all requests, or only those with variants.
func testIgnoredLift(p annotatePage) {
	list, _ := oldVariants(p.c, "22-%d-%s-%s\n")

	for _, inBody := range []string{"22-", "VCF"} {
		eval[bool](p.page, `(() => {
			const plain = fetch;
			window.fetch = (target, options) => plain(options?.body?.includes(`+quote(inBody)+`) ?
				target.replace('input_assembly=GRCh37&', '') : target, options);
			return true;
		})()`)

		p.drop("old.txt", list)
		p.click("#lift")
		p.shows("#job", "ignored the request to lift")
		p.until("there is no result", `!document.querySelector('#table')`)
	}
	p.review("lift-ignored")
}

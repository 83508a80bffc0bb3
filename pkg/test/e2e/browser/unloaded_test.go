package browser

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// TestUnloadedData opens the pages of a human genome that has little more than one gene. The browser reports each
// refused request as an error, which fails the test.
func TestUnloadedData(t *testing.T) {
	folder := t.TempDir()
	c := launch(t, e2e.Start(t))

	t.Run("GTF", func(t *testing.T) {
		p := c.startMirror(t, 8002, 8086, "--db", c.loadOneGene(t, folder, "plain/")).open(t)
		p.followOneGene()

		p.lacks("/?variant=rs1", "summary")
		p.lacks("/?variant=1-105-C-A", "known")
		p.lacksEntrezIDs()

		p.follow("/?page=tables")
		p.shows("main tbody", "ABC1")
		annotatePage{page: p.page}.upload("genes.txt", []byte("ABC1\nNM_004333\n"))
		p.shows("#preview", "lacks cross-references")
		p.review("tables-no-xrefs")
	})

	withVariants := c.loadOneGene(t, folder, "variants/", "--variants", "known.vcf")
	server := c.startMirror(t, 8003, 8087, "--db", withVariants)

	t.Run("GTF and VCF", func(t *testing.T) {
		p := server.open(t)
		p.followOneGene()

		p.lacks("/?variant=rs1", "phenotypes", "frequencies")
		p.shows("#known", "rs1")

		// The file has no record on MT, so a variant there need not be novel.
		p.lacks("/?variant=MT-1-A-C", "known")
		p.shows("[data-evidence=not-loaded]", "Not loaded")

		p.follow("/?page=annotate")
		annotatePage{page: p.page}.drop("two.vcf", vcfColumns+"\n1\t105\t.\tC\tA\t.\t.\t.\nMT\t1\t.\tA\tC\t.\t.\t.\n")
		p.shows("#table", "rs1")
		p.shows("#table", "intergenic")
	})

	t.Run("own genome", func(t *testing.T) {
		own := c.loadOneGene(t, folder, "own/", "--assembly", "Lab1", "--variants", "gnomad.exomes.vcf")
		p := c.startMirror(t, 8004, 8088, "--db", own).open(t)
		const isQuiet = `!document.querySelector('main').textContent.includes('ignored')`

		p.follow("/?page=variant#variant=1-105-C-A")
		p.shows("#consequences", "missense")
		p.until("the variant has no warning about MANE", isQuiet)

		// Only the second batch has a frequency.
		p.follow("/?page=annotate")
		annotatePage{page: p.page}.drop("many.vcf",
			vcfColumns+strings.Repeat("\n1\t1\t.\tA\tC\t.\t.\t.", 2000)+"\n1\t105\t.\tC\tA\t.\t.\t.\n")
		p.shows("#table", "0.25")
		p.until("the file has no warning about MANE", isQuiet)

		p.lacksEntrezIDs()
	})

	// Its catalogue does not tell what the mirrored server lacks.
	t.Run("mirror", func(t *testing.T) {
		p := c.startMirror(t, 8001, 8084, "--upstream", server.base, "--cache-dir", folder+"/cache").open(t)
		p.expect("status of 400")

		p.lacks("/?gene=ABC1", "references")
		p.tab("transcripts", "ready", "ENST00000000001")
	})
}

// lacksEntrezIDs checks that Tables names the missing data, and does not blame the visitor's column.
func (p mirrorPage) lacksEntrezIDs() {
	p.follow("/?page=tables")
	p.shows("main tbody", "ABC1")

	annotatePage{page: p.page}.upload("genes.csv", []byte("entrez,lfc\n673,1.5\n7157,2.5\n"))
	p.shows("#answer", "Is this the column of the IDs?")
	p.click("#convert")
	p.shows("#answer", "Found none of 2")

	if text := p.text("main"); !strings.Contains(text, "has no Entrez IDs") || strings.Contains(text, "Check that") {
		p.Errorf("the page says %q, want the missing Entrez IDs as the cause", text)
	}
	p.review("tables-no-entrez")
}

// loadOneGene loads a GTF and a FASTA file as GRCh38, and returns the data folder.
func (c *chromium) loadOneGene(t *testing.T, folder, name string, flags ...string) string {
	const attributes = `gene_id "ENSG00000000001"; transcript_id "ENST00000000001"; gene_name "ABC1";` + "\n"
	flank := strings.Repeat("ACGT", 25)

	for file, content := range map[string]string{
		"genome.fa": ">1\n" + flank + "ATG" + strings.Repeat("GCT", 28) + "TAA" + flank + "\n>MT\n" + flank + "\n",
		"genes.gtf": "1\tlab\texon\t91\t200\t.\t+\t.\t" + attributes + "1\tlab\tCDS\t101\t190\t.\t+\t0\t" + attributes,
		"known.vcf": "##fileformat=VCFv4.2\n" + vcfColumns + "\n1\t105\trs1\tC\tA\t.\t.\t.\n",

		"gnomad.exomes.vcf": "##fileformat=VCFv4.2\n" + vcfColumns + "\n1\t105\trs1\tC\tA\t.\t.\tAF_afr=0.25\n",
	} {
		if err := os.WriteFile(filepath.Join(folder, file), []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	args := []string{"load", "--db", name, "--species", "homo_sapiens", "--assembly", "GRCh38", "--release", "115",
		"--annotation", "genes.gtf", "--fasta", "genome.fa"}
	cmd := exec.Command(filepath.Join(c.n.Bin, "origin"), append(args, flags...)...)
	cmd.Dir = folder

	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return filepath.Join(folder, name)
}

// lacks opens a page, on which some panels must say that their data is not loaded.
func (p mirrorPage) lacks(address string, panels ...string) {
	p.Helper()
	p.follow(address)

	for _, id := range panels {
		if state := eval[string](p.page, `document.getElementById(`+quote(id)+`).dataset.state`); state != "not-loaded" {
			p.Errorf("%s: the panel %s is %s, want not-loaded", address, id, state)
		}
	}
}

func (p mirrorPage) followOneGene() {
	p.lacks("/?gene=ABC1", "references", "homologues", "tree", "phenotypes")
	p.tab("transcripts", "ready", "MANE transcripts are not loaded")

	for _, address := range []string{"/?gene=ENST00000000001", "/?interval=1:1-200", "/?find=AB", "/?endpoint=lookup_id",
		"/?endpoint=overlap_region", "/?page=tables&table=xrefs", "/?page=tables&format=protein"} {
		p.follow(address)
	}

	p.follow("/?page=variant#variant=1-105-C-A")
	p.shows("#consequences", "missense")

	p.follow("/?page=annotate")
	annotatePage{page: p.page}.drop("one.vcf", vcfColumns+"\n1\t105\t.\tC\tA\t.\t.\t.\n")
	p.shows("#table", "missense")
	p.says("#remarks", "MANE transcripts are not loaded")
	p.says("#remarks", "frequencies")
	p.until("no column is empty", `!/frequency|SIFT/.test(document.querySelector('#table').textContent)`)

	for _, table := range []string{"genes", "transcripts"} {
		p.follow("/?page=tables&table=" + table)
		p.focusOn("#ids")
		p.keys("ABC1")
		p.shows("#answer", "Found 1 of 1")
		p.click("#filters summary")
		p.focusOn("#input_db") // it suggests databases
	}
	p.shows("#preview", "Not loaded on this server:")

	eval[bool](p.page, `(document.querySelectorAll('#columns input:not(:checked)').forEach((box) => box.click()), true)`)
	p.shows("#preview table", "cds_sequence")
}

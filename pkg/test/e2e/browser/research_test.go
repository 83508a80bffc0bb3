package browser

import (
	"errors"
	"flag"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/e2e"
	"mirrornet/pkg/test/kit/editedsample"
	"mirrornet/pkg/test/kit/sharedtest"
)

var genomes = flag.String("genomes", "", "data folder with human-chr22 and yeast; by default TestResearch loads them")

// sampleData is the prefix of the dataset with the sample genome, which has variants, trees and phenotypes.
const sampleData = "/datasets/pinned"

// researchSteps lists the tests of the pages for researchers.
var researchSteps = []struct {
	name string
	test func(*testing.T, *chromium)
}{
	{"home", testHome},
	{"find", testFind},
	{"gene", testGene},
	{"gene tabs", testGeneTabs},
	{"gene rounds", testGeneRounds},
	{"gene variants", testGeneVariants},
	{"variant", testVariant},
	{"variant summary", testVariantSummary},
	{"named sources", testNamedSources},
	{"own variant", testOwnVariant},
	{"wrong reference base", testWrongReferenceBase},
	{"typed variant", testTypedVariant},
	{"reverse strand alleles", testReverseStrandAlleles},
	{"interval", testInterval},
	{"tracks", testTracks},
	{"amino acids", testAminoAcids},
	{"prefetched codons", testPrefetchedCodons},
	{"long gene", testLongGene},
	{"result faults", testResultFaults},
	{"other server", testOtherServer},
	{"tables", testTables},
	{"explorer batch", testExplorerBatch},
	{"annotate", testAnnotate},
	{"only upstream", testOnlyUpstream},
}

// TestResearch shares one browser and one network, whose default dataset has human chromosome 22 and yeast.
func TestResearch(t *testing.T) {
	if testing.Short() {
		t.Skip("size: each state of the researchers' pages, on two real genomes")
	}

	folder := *genomes
	if folder == "" {
		folder = loadGenomes(t)
	}
	c := launch(t, e2e.Start(t, "-db", folder+"/", "-pinned", editedsample.File(t)))
	c.genomes = folder

	e2e.Within(t, timeout, "the edge has the sample's catalogue", func() error {
		reply := c.n.Get(europe, sampleData+apispec.WellKnown)
		if reply.StatusCode != http.StatusOK {
			return errors.New(reply.Status)
		}
		return nil
	})

	for _, step := range researchSteps {
		t.Run(step.name, func(t *testing.T) { step.test(t, c) })
	}
}

// genomeFile returns the path of a file below shared/genomes. It skips the test if the file is missing.
func genomeFile(t *testing.T, name string) string {
	t.Helper()
	return sharedtest.Path(t, "genomes/"+name)
}

// loadGenomes returns a new data folder with human chromosome 22 and yeast. forHuman are more flags of its load.
func loadGenomes(t *testing.T, forHuman ...string) string {
	t.Helper()
	folder := filepath.Join(t.TempDir(), "genomes")
	bin := t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)

	for _, g := range []struct{ source, annotation, species, assembly, release string }{
		{"human-chr22", "ensembl111.gtf.gz", "homo_sapiens", "GRCh38", "111"},
		{"yeast", "ensembl115.gtf.gz", "saccharomyces_cerevisiae", "R64-1-1", "115"},
	} {
		load := exec.Command(filepath.Join(bin, "origin"), "load", "--db", folder+"/",
			"--annotation", genomeFile(t, g.source+"/"+g.annotation), "--fasta", genomeFile(t, g.source+"/genome.fa.gz"),
			"--species", g.species, "--assembly", g.assembly, "--release", g.release)
		load.Dir = e2e.Root(t)
		if g.species == "homo_sapiens" {
			load.Args = append(load.Args, forHuman...)
		}

		if out, err := load.CombinedOutput(); err != nil {
			t.Fatalf("loading %s: %v\n%s", g.source, err, out)
		}
	}
	return folder
}

// panels waits until the page has a panel, and none is loading.
func (p *page) panels() {
	p.Helper()
	p.until("the panels have loaded",
		`document.querySelector('.panel:not([data-state=idle])') && !document.querySelector('.panel[data-state=loading]')`)
}

// review checks the page as it stands for accessibility and overflow. With -screenshots it also saves a picture of each
// look.
func (p *page) review(name string) {
	p.Helper()

	before := p.view
	p.checkLooks(axeSource(p.T), name)

	if *screenshots != "" {
		if err := os.MkdirAll(*screenshots, 0o755); err != nil {
			p.Fatal(err)
		}

		for _, v := range looks {
			p.emulate(v)
			p.settle()
			p.picture(filepath.Join(*screenshots, name+"-"+v.name+".png"))
		}
	}
	p.emulate(before)
}

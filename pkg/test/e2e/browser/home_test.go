package browser

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// testHome checks the home page of a network with two datasets. TestOffers follows its examples on other servers.
func testHome(t *testing.T, c *chromium) {
	t.Run("data", func(t *testing.T) {
		p := c.open(t, desk, "")
		p.openHome("")

		p.shows("#holdings", "held locally")
		p.shows("#held li:first-child", "GRCh38")
		p.shows("#held li:last-child", "R64-1-1")
		p.shows("#held li:first-child", "Human")
		p.shows("[data-job=annotation]", "22:")
		p.shows("[data-job=conversion]", "ENSG")
		p.shows("#serving", "serves you")
		p.shows("#serving a", "All 3 regions are working")

		p.click(`.tool-links a[href$="#ids"]`)
		p.until("the field for IDs has the focus", `document.activeElement.id === 'ids'`)
	})

	t.Run("300 species", func(t *testing.T) {
		p := c.open(t, desk, "")
		p.beforeScripts(`
			const real = fetch;
			const other = (_, i) => ({name: 'aves_' + i, display_name: 'A <b>bird</b> ' + i, assembly: 'v1'});
			const species = [...Array.from({length: 299}, other), {name: 'homo_sapiens', display_name: 'Human'}];
			window.fetch = (url, options) =>
				url.includes('/info/species') ? Promise.resolve(Response.json({species})) : real(url, options);`)
		p.openHome("")

		p.shows("#held li:first-child", "Human")
		p.shows("#held > ul > li:nth-child(4):last-child", "A <b>bird</b>")
		p.shows("#held summary", "and 296 more")

		p.click("#held summary")
		p.shows("#held details", "A <b>bird</b> 99")
		p.review("home-300-species")
	})

	// The mirrored server does not list a lab's own genome.
	t.Run("own genome beside a mirror", func(t *testing.T) {
		folder := filepath.Join(c.n.Dir, "own-genome")
		load := exec.Command(filepath.Join(c.n.Bin, "origin"), "load", "--db", folder+"/",
			"--species", "zea_nostra", "--assembly", "v2",
			"--annotation", genomeFile(t, "augustus/augustus.gtf.gz"), "--fasta", genomeFile(t, "augustus/genome.fa.gz"))
		if out, err := load.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}

		upstream := fmt.Sprintf("http://127.0.0.1:%d", c.n.Port(origin))
		flags := []string{"--db", folder + "/", "--upstream", upstream, "--cache-dir", folder + "-cache"}

		p := c.startMirror(t, 9085, 8085, flags...).open(t)
		p.visit(p.base + "/")

		p.shows("#holdings", "the rest is mirrored from 127.0.0.1")
		p.shows("#held li:first-child", "Zea nostra")
		p.shows("#held li:last-child", "mirrored")
		p.choose("#species", "zea_nostra")
		p.arrives("species=zea_nostra")
	})

	t.Run("lines of a dataset", func(t *testing.T) {
		p := c.open(t, desk, "")
		p.openHome(sampleData)

		p.shows("#lines [data-language=R] b", sampleData)
		p.shows("#lines [data-language=curl] b", sampleData)
		p.runLines()
	})
}

// lineClients tells how to run the home page's lines. rest is what a user would type next.
var lineClients = map[string]struct {
	command []string
	check   []string // fails if the client is not installed
	rest    string
}{
	"curl":   {[]string{"sh"}, []string{"curl", "--version"}, ""},
	"Python": {[]string{"python3", "-"}, []string{"python3", "-c", "import requests"}, ""},
	"R": {[]string{"Rscript", "--vanilla", "-"}, []string{"Rscript", "--vanilla", "-e", `find.package("biomaRt")`},
		`cat(getBM("ensembl_gene_id", "ensembl_gene_id", Sys.getenv("GENE"), mart, useCache = FALSE)[[1]])`},
}

var (
	loopbackURL = regexp.MustCompile(`http://(localhost|127\.0\.0\.1):\d+/`)
	geneID      = regexp.MustCompile(`"id": *"([^"]+)"`)
)

// runLines copies each line of the home page and runs it. All must find the same gene.
func (p *page) runLines() {
	p.Helper()
	p.until("the lines are written", `document.querySelector('#lines:not([aria-busy])')`)

	languages := []string{"curl", "Python"}
	hasMart := strings.Contains(p.text(".lead"), "BioMart")
	if hasMart {
		languages = append(languages, "R")
	}
	if rows := eval[int](p, `document.querySelectorAll('#lines .code-row').length`); rows != len(languages) {
		p.Fatalf("the home page has the lines %q, want those for %q", p.text("#lines"), languages)
	}

	var gene string
	for _, language := range languages {
		client := lineClients[language]
		if err := exec.Command(client.check[0], client.check[1:]...).Run(); err != nil {
			p.Logf("the line for %s is skipped: %q: %v", language, client.check, err)
			continue
		}

		line := p.copyLine(language)
		if !loopbackURL.MatchString(line) {
			p.Fatalf("the line for %s is %q, want one with this server's address", language, line)
		}

		cmd := exec.CommandContext(p.Context(), client.command[0], client.command[1:]...)
		cmd.Stdin = strings.NewReader(line + "\n" + client.rest + "\n")
		cmd.Env = append(os.Environ(), "no_proxy=*", "NO_PROXY=*", "GENE="+gene)

		out, err := cmd.CombinedOutput()
		if id := geneID.FindSubmatch(out); gene == "" && id != nil {
			gene = string(id[1])
		}
		if err != nil || gene == "" || !strings.Contains(string(out), gene) {
			p.Errorf("%s\nprinted %s (error: %v), want a gene's ID such as %q", line, out, err, gene)
		}
	}
}

// copyLine returns what a line's button copies. It leaves the clipboard alone, which all tabs share.
func (p *page) copyLine(language string) string {
	p.Helper()
	eval[bool](p, `(window.copied = '', navigator.clipboard.writeText = async (text) => { copied = text; }, true)`)

	p.click("#lines [data-language=" + language + "] button")
	p.until("the line for "+language+" is copied", `copied !== ''`)
	return eval[string](p, `copied`)
}

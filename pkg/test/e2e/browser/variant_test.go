package browser

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// knownVariants has one ID on two lines, two alleles on one line, indels in the repeat (AG)5, an ID at two places,
// and a variant without evidence. ARSA is on the reverse strand.
const knownVariants = `##fileformat=VCFv4.2
#CHROM POS ID REF ALT QUAL FILTER INFO
22 50524353 rs2 C G,T . . AF=0.6,0.001;CLNSIG=Benign
22 50625988 rs1 T C . . AF=0.2;AF_afr=0.33;CLNSIG=Benign
22 50625988 rs1 T A . . AF=0.00001;CLNSIG=Pathogenic
22 50625994 rs5 A G . . .
22 50627003 rs4 C T . . AF=0.11
22 50627458 rs3 TAG T,TAGAG . . AF=0.04,0.07
22 50627458 rs3 TAG T . . CLNSIG=Likely_pathogenic
22 50627779 rs4 T C . . AF=0.12
`

// knownFile is a VCF file whose spaces stand for tabs, and the name of its source, if any.
type knownFile struct{ source, vcf string }

// serveKnownVariants starts a single edge beside the network, whose origin has the demo genome and some VCF files. It
// returns a browser that may visit the edge, and the edge's URL. The origin takes originPort, and the edge the next.
func serveKnownVariants(t *testing.T, network *chromium, originPort int, files ...knownFile) (*chromium, string) {
	t.Helper()
	n, folder, edgePort := network.n, t.TempDir(), originPort+1
	data := filepath.Join(folder, "data") + "/"

	load := func(flags ...string) {
		flags = append([]string{"load", "--db", data, "--species", "homo_sapiens"}, flags...)
		if out, err := exec.Command(filepath.Join(n.Bin, "origin"), flags...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	load("--annotation", genomeFile(t, "demo/ensembl111.gtf.gz"), "--fasta", genomeFile(t, "demo/genome.fa.gz"),
		"--assembly", "GRCh38", "--release", "111")

	for _, known := range files {
		file := filepath.Join(folder, "known"+known.source+".vcf")
		if err := os.WriteFile(file, []byte(strings.ReplaceAll(known.vcf, " ", "\t")), 0o644); err != nil {
			t.Fatal(err)
		}

		flags := []string{"--variants", file}
		if known.source != "" {
			flags = append(flags, "--source", known.source)
		}
		load(flags...)
	}

	address := func(port int) string { return fmt.Sprint("127.0.0.1:", n.Port(port)) }
	answers := func(port int) {
		e2e.Within(t, timeout, "the server answers", func() error {
			reply, err := n.Ask(http.MethodGet, port, "/info/ping", "")
			if err == nil && reply.StatusCode != http.StatusOK {
				return fmt.Errorf("status %s", reply.Status)
			}
			return err
		})
	}

	n.Process(filepath.Join(n.Bin, "origin"), "serve", "--db", data, "--listen", address(originPort))
	answers(originPort)
	n.Process(filepath.Join(n.Bin, "edge"), "serve", "--origins", "http://"+address(originPort),
		"--listen-http", address(edgePort), "--admin-listen", address(edgePort+1000),
		"--state", filepath.Join(n.Dir, fmt.Sprint("known-variants-", edgePort)))
	answers(edgePort)

	return &chromium{ctx: network.ctx, n: n, hosts: map[string]bool{address(edgePort): true}},
		"http://" + address(edgePort)
}

// facts returns the value of a row in the summary of each allele.
func (p *page) facts(name string) []string {
	p.Helper()
	return eval[[]string](p, `[...document.querySelectorAll(':is(#facts, #summary) dt')]
		.filter((e) => e.textContent === `+quote(name)+`).map((e) => e.nextElementSibling.innerText.replace(/\s+/g, ' '))`)
}

// hasFacts checks that a row of the summary begins with the given text, for each allele.
func (p *page) hasFacts(name string, want ...string) {
	p.Helper()

	got := p.facts(name)
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		p.Errorf("%s: %s is %q, want %q", p.text("h1"), name, got, want)
	}
}

// hasEvidence checks the states of the frequency and the clinical significance.
func (p *page) hasEvidence(want string) {
	p.Helper()

	got := eval[string](p, `[...document.querySelectorAll('[data-evidence]')].map((e) => e.dataset.evidence).join(' ')`)
	if got != want {
		p.Errorf("%s: the evidence is %q, want %q", p.text("h1"), got, want)
	}
}

// perlServer imitates a server that repeats equal alleles, and has frequencies only in /variation.
const perlServer = `{
	const original = fetch;

	window.fetch = async (address, options) => {
		const response = await original(address, options);
		if (!address.includes('/vep/') || options.method === 'POST') return response;

		const results = JSON.parse(await response.text(), (key, value) => (key === 'frequencies' ? undefined : value));
		return Response.json([...results, ...results]);
	};
}`

// withoutClinVar imitates a server whose variants have no clinical significance.
const withoutClinVar = `{
	const original = fetch;
	window.fetch = async (address, options) =>
		address.includes('loaded=1') ? Response.json([{loaded: ['frequency']}]) : original(address, options);
}`

// silentOnLoaded imitates a server that ignores the parameter loaded.
const silentOnLoaded = `{
	const original = fetch;
	window.fetch = (address, options) => original(address.replace('loaded=1', 'loaded=0'), options);
}`

// minorReference imitates a record that has only the frequency of its reference allele.
const minorReference = `{
	const original = fetch;
	const withMinor = (_, v) => (v?.id === 'rs5' ? {...v, minor_allele: 'A', minor_allele_freq: 0.34} : v);

	window.fetch = async (address, options) => {
		const response = await original(address, options);
		return address.includes('/id/rs5') ? Response.json(JSON.parse(await response.text(), withMinor)) : response;
	};
}`

func testVariantSummary(t *testing.T, network *chromium) {
	c, base := serveKnownVariants(t, network, 8091, knownFile{vcf: knownVariants})
	p := c.open(t, phone, "")
	open := func(variant string) {
		t.Helper()
		p.visit(base + "/?variant=" + url.QueryEscape(variant) + ofHuman)
		p.panels()
	}

	open("ARSA p.Asn352Ser")
	p.hasFacts("Gene", "ARSA")
	p.hasFacts("Transcript", "ENST00000216124 MANE Select")
	p.hasFacts("Change", "c.1055A>G p.Asn352Ser")
	p.hasFacts("Consequence", "missense variant")
	p.hasFacts("Frequency", "0.2 in")
	p.hasFacts("Clinical significance", "benign")
	p.hasFacts("Alleles", "T → C")
	p.until("the answer is on the first screen",
		`[...document.querySelectorAll('[data-evidence]')].at(-1).getBoundingClientRect().bottom < 660`)

	p.shows("#consequences caption", "9 consequences of 1 variant")
	p.shows("#consequences tbody tr", "ENST00000216124.10 MANE")
	p.until("no row repeats the variant", `!document.querySelector('#consequences [data-name=Variant]')`)
	p.shows("#about", "Missense variant in ARSA")
	p.shows("#consequences [data-name=Consequence]", "missense")
	p.review("variant-answer")

	links := eval[[]string](p, `[...document.querySelectorAll('#links a')].map((link) => link.href)`)
	if len(links) != 3 || links[1] != "https://gnomad.broadinstitute.org/variant/rs1?dataset=gnomad_r4" {
		t.Errorf("the variant links to %q, want rs1 in Ensembl, gnomAD and ClinVar", links)
	}

	p.click("#consequences [data-name=Transcript] a")
	p.click("#tab-transcripts")
	p.shows("#transcripts tbody tr", "ENST00000216124")

	p.emulate(desk)
	for _, allele := range []struct{ name, frequency, significance, evidence string }{
		{"ARSA:c.1055A>T", "0.00001 in", "pathogenic", "value value"},
		{"22-50625988-T-G", "Not among", "Not among", "absent absent"},
		{"rs5", "None", "None", "absent absent"},
		{"22-50627463-AGA-A", "0.04 in", "likely pathogenic", "value value"},
		{"22:50627464-50627465:-1/-", "0.04 in", "likely pathogenic", "value value"},
		{"22-50627463-A-AGA", "0.07 in", "None", "value absent"},
		{"22-50524353-C-T", "0.001 in", "Not stated by allele", "value value"},
	} {
		open(allele.name)
		p.hasFacts("Frequency", allele.frequency)
		p.hasFacts("Clinical significance", allele.significance)
		p.hasEvidence(allele.evidence)
	}

	// The variant is in two genes, and near others.
	open("rs2")
	p.hasFacts("Gene", "SCO2", "SCO2")
	p.hasFacts("Also in", "NCAPH2 3 prime UTR variant", "NCAPH2 3 prime UTR variant")
	p.hasFacts("Frequency", "0.6 in", "0.001 in")
	p.shows("#consequences tbody tr", "22-50524353-C-G SCO2")

	open("rs4")
	p.hasFacts("Location", "22:50,627,003", "22:50,627,779")
	p.hasFacts("Frequency", "0.11 in", "0.12 in")

	// The page gives the server's reason, for a public variant and for the visitor's own.
	p.expect(refused)
	for _, address := range []string{"/?species=human&variant=", "/?page=variant&species=human#variant="} {
		for variant, reason := range map[string]string{"22-50625988-A-G": "has T at", "22-50625988-T-T": "the same"} {
			p.visit("about:blank")
			p.visit(base + address + variant)
			p.shows("#summary", reason)
		}
	}

	// The name also fits another transcript of the gene, which the page does not show.
	for name, want := range map[string]string{
		"ARSA:c.542T>G": "22-50626976-A-C", "22-50627463-AGA-A": "22-50627458-TAG-T",
		"22-50627463-A-AGA": "22-50627458-T-TAG", "22-50625988-TT-AC": "22-50625988-TT-AC",
	} {
		open(name)
		p.unfold("notations", "ready", ":g.")

		got := eval[[]string](p, `document.querySelector('#notations').innerText.match(/22-\d+-[ACGT]+-[ACGT]+/g)`)
		if !slices.Equal(got, []string{want}) {
			t.Errorf("%s has the other notations %q, want only %s", name, got, want)
		}
	}

	// A shorter protein has its first residue elsewhere.
	open("ARSA p.Met1Val")
	p.hasFacts("Change", "c.1A>G", "c.259A>G")
	p.hasFacts("Your name fits", "p.Met1")
	p.review("variant-readings")

	p.beforeScripts(perlServer)
	open("ARSA p.Asn352Lys")
	p.hasFacts("Change", "c.1056T>A", "c.1056T>G")
	p.shows("#consequences caption", "of 2 variants")

	open("22-50627463-A-AGA")
	p.hasFacts("Frequency", "0.07 in")

	p.beforeScripts(withoutClinVar)
	open("rs5")
	p.hasEvidence("absent not-loaded")

	p.beforeScripts(silentOnLoaded)
	open("rs5")
	p.hasEvidence("unknown unknown")

	p.beforeScripts(minorReference)
	open("rs5")
	p.hasFacts("Frequency", "Not stated for this allele. The minor allele of rs5, A, has 0.34")

	p.visit(base + "/?page=annotate" + ofHuman)
	p.paste("#variants", "Table S1\nMutation\n22 50524353 . C G")
	p.click("#annotate")
	p.says("#remarks", "Skipped the heading “Table S1”.")
	p.shows(".consequences tbody tr", "MANE")
}

// testReverseStrandAlleles checks the bases that the summary shows, with each IUPAC code.
func testReverseStrandAlleles(t *testing.T, c *chromium) {
	p := openAnnotate(t, c, "", "human")

	got := eval[string](p.page, `(async () => {
		const {allelesOf} = await import(new URL('../research/variant-alleles.js',
			document.querySelector('script[src]').src));
		const [{bases}] = allelesOf([{start: 100, strand: -1, allele_string: 'A/ACGTMRWSYKVHDBN'}]);
		return bases.ref + '/' + bases.alt;
	})()`)

	if want := "T/NVHDBMRSWYKACGT"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

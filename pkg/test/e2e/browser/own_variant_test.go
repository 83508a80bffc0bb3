package browser

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/sim/standin"
)

// ownVariant is rs699 of the sample. tellsOwnVariant matches what would give it, or its neighbourhood, away.
const ownVariant = "7-43810-C-A"

var tellsOwnVariant = regexp.MustCompile(`(\b|_|%3a|%20)438|rs6|c\.17|p\.arg|r60|/overlap/|/sequence/`)

// reportsForwardable fails the test for a POST that an origin could pass to an upstream server.
const reportsForwardable = `{
	const original = fetch;

	window.fetch = (address, options) => {
		const mayForward = options?.method === 'POST' && options.headers['Ensembl-Forward'] !== 'never';
		if (mayForward) console.error('POST ' + address + ' may be forwarded without consent');
		return original(address, options);
	};
}`

// keepsOwnVariant checks the URL of every request so far, and of every link that leads to a server of the network.
func (p *page) keepsOwnVariant() {
	p.Helper()
	addresses := eval[[]string](p, `[...document.querySelectorAll('a[href]:not([data-example])')].map((link) => link.href)`)

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, r := range p.requests {
		addresses = append(addresses, r.url)
	}

	for _, address := range addresses {
		u, err := url.Parse(address)
		if err != nil {
			p.Fatal(err)
		}

		target := strings.ToLower(u.RequestURI())
		isAsset := strings.HasSuffix(u.Path, ".js") || strings.HasSuffix(u.Path, ".css") // its path has a hash
		if p.c.hosts[u.Host] && !isAsset && tellsOwnVariant.MatchString(target) {
			p.Errorf("%s tells the user's variant before any #", address)
		}
	}
}

// openEverything loads each panel of a variant's page, and shows its calls.
func (p *page) openEverything() {
	p.Helper()

	p.shows("#consequences", "ENST")
	eval[bool](p, `(document.querySelectorAll('#panels details').forEach((fold) => (fold.open = true)), true)`)
	p.until("each panel has loaded", `!document.querySelector('.panel:is([data-state=idle], [data-state=loading])')`)

	if failure := p.text(".panel[data-state=failed]"); failure != "" {
		p.Errorf("a panel has failed: %s", failure)
	}
}

// A row of Annotate opens its variant, which enters no URL that a server sees.
func testOwnVariant(t *testing.T, c *chromium) {
	list := openAnnotate(t, c, sampleData, "human")
	list.drop("own.vcf", vcfColumns+"\tFORMAT\tSECRET\n7\t43810\tSECRET\tC\tA\t9\tPASS\t.\tGT\t0/1\n"+
		"7\t43811\t.\tN\t<DEL>\t.\t.\tEND=43819\tGT\t0/1\n")
	list.annotated("of 2 variants")
	list.keepsOwnVariant()

	const page = sampleData + "/?page=variant&species=homo_sapiens"
	const fragment = "#variant=" + ownVariant
	linkTo := func(position string) string {
		return eval[string](list.page, `document.querySelector('#table a[target=_blank][href*="`+position+`"]').href`)
	}
	if got, want := linkTo("43810"), c.url(europe, page+fragment); got != want {
		t.Errorf("the row leads to %s, want %s", got, want)
	}

	// The main hostname redirects by location.
	p := c.open(t, desk, tokyo)
	p.beforeScripts(reportsForwardable)
	p.visit(c.canonical(europe, page+fragment))
	p.until("Asia has the variant", `location.host.startsWith('asia.') && location.hash === `+quote(fragment))

	p.openEverything()
	p.hasFacts("Gene", "BRAF")
	p.hasEvidence("value absent")
	p.shows("#frequencies", "Population")
	p.shows("#notations", "g.43810C>A")
	p.shows("#consequences .api-call", ownVariant)
	p.keepsOwnVariant()
	p.until("the sample links to no other site", `!document.querySelector('#links a')`)
	p.review("own-variant")

	eval[bool](p, `(document.querySelector('.skip').click(), true)`)
	p.until("a link within the page keeps the variant", `location.hash === `+quote(fragment))

	p.click("#share")
	p.until("the copied link has the variant after #",
		`navigator.clipboard.readText().then((link) => link.endsWith(`+quote(page+fragment)+`))`)

	eval[bool](p, `(document.querySelector('[data-keeps-page] a[href*=useast]').click(), true)`)
	p.until("US East has the variant", `location.host.startsWith('useast.') && location.hash === `+quote(fragment))
	p.shows("#known", "rs699")

	p.click("#known a")
	p.shows("h1", "rs699")
	p.openEverything()
	p.keepsOwnVariant()

	p.visit(linkTo("43811"))
	p.shows("h1", "7 43811 N <DEL> END=43819")
	p.shows("#consequences", "ENST")
	p.keepsOwnVariant()
}

// typeAndEnter types into the search box, and waits for the suggestions after each key.
func (p *page) typeAndEnter(text string) {
	p.Helper()
	p.focusOn("#find")
	eval[bool](p, `(document.querySelector('#find').select(), true)`)

	for _, key := range text {
		eval[string](p, `document.querySelector('#find-status').textContent = ''`)
		p.keys(string(key))
		p.until("the box has answered", `document.querySelector('#find-status').textContent !== ''`)
	}
	p.keys(kb.Enter)
}

// The same variant would fail again.
func testWrongReferenceBase(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect("status of 400")
	p.visit(c.url(europe, sampleData+"/?page=variant&species=homo_sapiens#variant=7-43810-G-A"))
	p.shows("#summary[data-state=failed]", "reference allele")

	if text := p.text("#summary"); strings.Contains(text, "Try again") {
		t.Errorf("a wrong base is answered with %q, want no further try", text)
	}
}

// A variant enters no URL from the boxes of the home page, the header and the search page.
func testTypedVariant(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.expect("status of 400")
	p.beforeScripts(reportsForwardable)
	p.openHome(sampleData)

	// The home page's own example lies beside the variant.
	p.shows("[data-job=annotation]", "BRAF")
	p.mu.Lock()
	p.requests = nil
	p.mu.Unlock()

	for _, step := range []struct{ text, selector, want string }{
		{ownVariant, "#known", "rs699"},
		{"chr7:43810 C", "#matches", "no log"},
		{"BRAF R600H", "#consequences", "missense"},
		{"BRAF p.Arg", "#summary[data-state=failed]", "BRAF p.Arg"},
		{"rs699", "#known", "rs699"},
		{"BRAF:c.1799del", "#consequences", "frameshift"},
	} {
		p.typeAndEnter(step.text)
		p.shows(step.selector, step.want)
		p.keepsOwnVariant()
	}

	// The network page loads the box's script at the first focus. Here Enter comes before that.
	p.visit(c.url(europe, sampleData+"/network"))
	eval[bool](p, `(addEventListener('focus', (event) => event.stopPropagation(), true), true)`)
	p.focusOn("#find")
	p.keys("7:43810 C" + kb.Enter)
	eval[bool](p, `(import(new URL('../shared/find-box.js', document.querySelector('script[src]').src)), true)`)
	p.shows("#matches", "no log")
	p.review("find-unlogged")
	p.keepsOwnVariant()

	p.click("#logged")
	p.until("the text is in the query", `location.search.includes('43810')`)

	p.openHome(sampleData)
	p.typeAndEnter("7:43810")
	p.arrives("interval=7:43810-43810")

	// This gene's name could be the start of a variant.
	p.visit(c.url(europe, "/?page=find&species=yeast#find=YRF1-1"))
	p.arrives("gene=YDR545W")
}

// asksBeforeForwarding checks the page of a user's variant on a mirror of the sample.
func asksBeforeForwarding(t *testing.T, mirror *chromium, upstream *standin.Server) {
	before := len(upstream.Log().Under("/vep"))

	p := mirror.open(t, desk, "")
	p.openHome("")
	p.typeAndEnter(ownVariant)
	p.shows("#agree", "Send to 127.0.0.1")

	p.mu.Lock()
	for _, r := range p.requests {
		if r.method == http.MethodPost {
			t.Errorf("POST %s was sent without consent", r.url)
		}
	}
	p.mu.Unlock()
	if early := upstream.Log().Under("/vep")[before:]; len(early) > 0 {
		t.Errorf("the upstream server got %v without consent", early)
	}

	p.click("#agree")
	p.openEverything()
	p.hasFacts("Gene", "BRAF")
	p.keepsOwnVariant()
}

// No command of Annotate writes to the file that it reads.
func testAnnotateCommands(t *testing.T, c *chromium) {
	p := openAnnotate(t, c, "", "human")

	for input, output := range map[string]string{
		"annotated.vcf":       "annotated.annotated.vcf",
		"annotated.vcf.gz":    "annotated.annotated.vcf",
		"A.Annotated.VCF.BGZ": "A.Annotated.annotated.vcf",
		"-o.txt":              "./-o.annotated.vcf",
		"my calls":            "'my calls.annotated.vcf",
	} {
		p.drop(input, "")
		p.shows("#job", input+": This input has no variants")

		for command, ending := range map[string]string{"#local-command": output + ".gz", "#remote-command": output} {
			got := eval[string](p.page, `document.querySelector(`+quote(command)+`).textContent`)
			if !strings.HasSuffix(strings.TrimSuffix(got, "'"), " -o "+ending) {
				t.Errorf("the command for %q is %s, want the output %s", input, got, ending)
			}
		}
	}
}

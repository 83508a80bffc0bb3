package browser

import (
	"fmt"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/sim/standin"
)

var wideScreen = view{name: "wide", width: 1920, height: 1080}

// trackFaults lists how the picture of tracks fails to fit its frame, and how its legend differs from its drawing.
// The legend lies below the last line that is drawn across the picture. A gene's page has none.
const trackFaults = `(() => {
	const frame = document.querySelector('.sheet.movable'), svg = frame.firstChild, faults = [];
	const {width, height} = svg.getBoundingClientRect();
	if (Math.abs(frame.clientHeight - height) > 1 || Math.abs(frame.clientWidth - width) > 1) {
		faults.push('the picture is ' + [width, height] + ' in a frame of ' + [frame.clientWidth, frame.clientHeight]);
	}

	if (frame.closest('#overview')) return faults;

	const [grid, ruler, ...paths] = svg.querySelectorAll('path');
	const border = Math.max(...[...grid.getAttribute('d').matchAll(/M \S+ (\S+) H/g)].map((m) => Number(m[1])));
	const drawn = new Set(), named = new Set();

	for (const path of paths) {
		const colour = path.getAttribute('stroke') ?? path.getAttribute('fill');
		if (colour === grid.getAttribute('stroke')) continue;

		for (const [, y] of path.getAttribute('d').matchAll(/M \S+ ([\d.]+)/g)) (y > border ? named : drawn).add(colour);
	}

	if (drawn.size === 0 || String([...drawn].sort()) !== String([...named].sort())) {
		faults.push('the drawing has ' + [...drawn] + ', the legend ' + [...named]);
	}
	return faults;
})()`

func (p *page) checkTracks(name string) {
	p.Helper()
	p.settle()

	if faults := eval[[]string](p, trackFaults); len(faults) > 0 {
		p.Errorf("%s, %s: %q", name, p.view.name, faults)
	}
}

// trueScale switches a gene's picture to the tracks.
func (p *page) trueScale() {
	p.Helper()
	p.until("the picture is drawn", `document.querySelector('#tracks[aria-busy=false]')`)
	p.click(`#tracks [data-scale="1"]`)
	p.until("the tracks are drawn", `document.querySelector('#tracks:not(.plain)[aria-busy=false]')`)
}

// trackTexts returns the texts in the picture of tracks.
func (p *page) trackTexts() []string {
	p.Helper()
	return eval[[]string](p, `[...document.querySelectorAll('#tracks svg text')].map((e) => e.textContent)`)
}

func testTracks(t *testing.T, c *chromium) {
	p := c.open(t, wideScreen, "")

	// SCO2 overlaps NCAPH2.
	p.result("/?gene=NCAPH2" + ofHuman)
	rows := eval[int](p, `Number(/\d+/.exec(document.getElementById('tab-transcripts').textContent))`)
	p.trueScale()
	texts := p.trackTexts()

	own := slices.Index(texts, fmt.Sprintf("Transcripts of NCAPH2 (%d)", rows))
	others := slices.IndexFunc(texts, func(s string) bool { return strings.Contains(s, "of other genes") })
	neighbour := slices.IndexFunc(texts, func(s string) bool { return strings.Contains(s, "SCO2-") })
	if own < 0 || others != own+rows+1 || neighbour < others {
		t.Errorf("want the tab's %d transcripts, and then those of SCO2: %q", rows, texts)
	}

	for _, v := range []view{wideScreen, phone, desk} {
		p.emulate(v)
		p.checkTracks("gene")

		if width := eval[int64](p, `document.querySelector('#tracks .sheet').clientWidth`); width < min(v.width, 1280)-100 {
			t.Errorf("%s: the tracks have %d of %d pixels", v.name, width, v.width)
		}
	}
	checkDragKeepsLayout(p)

	p.result("/?variant=" + url.QueryEscape("ARSA:c.1055A>G") + ofHuman)
	p.checkTracks("variant")
	if texts := p.trackTexts(); slices.Contains(texts, "intron") || slices.Contains(texts, "UTR") {
		t.Errorf("the legend of a view within a coding exon has more: %q", texts)
	}

	saved := strings.Split(p.saveSVG(), "\n")
	if !slices.Contains(saved, "352") || !slices.Contains(saved, "the variant") {
		t.Errorf("the saved file lacks the residue's number or the legend: %q", saved)
	}
	p.review("tracks-amino-acids")

	p.result(sampleData + "/?interval=7:1-150000" + ofHuman)
	p.says("#tracks svg", "Known variants (not drawn")
	p.checkTracks("long interval")
	p.review("tracks-not-drawn")

	p.visit(c.url(europe, "/?endpoint=lookup_id&id=ENSG00000100299&expand=1"))
	p.sendForPicture()
	p.checkTracks("explorer")
}

// checkDragKeepsLayout drags the gene out of view. The tracks must stay in place until the drag ends.
func checkDragKeepsLayout(p *page) {
	p.Helper()
	const layout = `JSON.stringify([scrollY, document.documentElement.scrollHeight,
		...[...document.querySelectorAll('#tracks text[font-weight]')].map((e) => e.getAttribute('y'))])`

	at := p.middle("#tracks .sheet")
	mouse := func(event input.DispatchMouseEventParams) {
		event.Y, event.Button = at[1], "left"
		send(p, input.DispatchMouseEvent, event)
	}
	before := eval[string](p, layout)

	mouse(input.DispatchMouseEventParams{Type: "mousePressed", X: at[0] - 500, Buttons: 1, ClickCount: 1})
	mouse(input.DispatchMouseEventParams{Type: "mouseMoved", X: at[0] + 500, Buttons: 1})
	p.until("transcripts have left the view", `/NCAPH2 \(\d+ of/.test(document.querySelector('#tracks svg').textContent)`)
	p.tiles()

	if during := eval[string](p, layout); during != before {
		p.Errorf("the page moved during a drag: from %s to %s", before, during)
	}

	mouse(input.DispatchMouseEventParams{Type: "mouseReleased", X: at[0] + 500, ClickCount: 1})
	p.until("the tracks fit again", layout+` !== `+quote(before))
	p.checkTracks("after a drag")
}

// drawnCodons clicks each amino acid of the transcript NAME. It lists the letter, the number above it, and its details.
const drawnCodons = `(() => {
	const frame = document.querySelector('#tracks .sheet'), origin = frame.firstChild.getBoundingClientRect();
	const place = (e) => ({x: Number(e.getAttribute('x')), y: Number(e.getAttribute('y')), text: e.textContent});
	const all = (selector) => [...frame.querySelectorAll(selector)].map(place);
	const numbers = all('text[font-size="10"]');

	return all('text[font-family]').filter(({text}) => text.length === 1).map(({x, y, text}) => {
		frame.dispatchEvent(new MouseEvent('click', {clientX: origin.x + x + 3.6, clientY: origin.y + y - 4}));
		const above = numbers.find((n) => Math.abs(n.x - x - 3.6) < 1 && n.y < y && n.y > y - 20);
		return [text, above?.text ?? '', document.querySelector('#tracks .detail').textContent].join(' ');
	}).filter((line) => line.includes(' of ' + NAME + ','));
})()`

var drawnCodon = regexp.MustCompile(`^(\S) (\d*) \D+(\d+) of \S+, \w+:([\d,]+)`)

// testAminoAcids compares the drawn residues with the protein of /sequence, and their places with /map.
func testAminoAcids(t *testing.T, c *chromium) {
	p := c.open(t, wideScreen, "")

	for _, test := range []struct {
		name, page, transcript string
		want                   string // among the letters, from left to right
		split                  bool   // an intron splits a codon in view
	}{
		{"reverse strand", "variant=ARSA:c.1055A>G" + ofHuman, "ENST00000216124", "VNP", false},
		{"selenocysteine", "interval=22:50217330-50217385" + ofHuman, "ENST00000380903", "VTUSS*", false},
		{"phase, forward", "interval=22:46272360-46272430" + ofHuman, "ENST00000422713", "X", false},
		{"phase, reverse", "interval=22:49907860-49907930" + ofHuman, "ENST00000486602", "X", false},
		{"split codon, forward", "interval=IV:65290-65400" + ofYeast, "YDL219W_mRNA", "", true},
		{"split codon, reverse", "interval=I:150980-151130" + ofYeast, "YAL001C_mRNA", "", true},
		{"mitochondrial gene", "gene=ATP8" + ofYeast, "Q0080_mRNA", "MPQLVPFYFMNQLTYG", false},
	} {
		p.result("/?" + test.page + "#tracks")
		p.choose("#tracks select", "all")
		p.tiles()

		letters, pieces := checkCodons(p, test.transcript)
		isSplit := len(slices.Compact(slices.Sorted(slices.Values(pieces)))) < len(pieces)

		if len(pieces) == 0 || !strings.Contains(letters, test.want) || (test.split && !isSplit) {
			t.Errorf("%s: got %s with the numbers %v", test.name, letters, pieces)
		}
	}

	// An edit that lengthens the CDS shifts the codons, unless it only completes the last one.
	p.beforeScripts(editedCDS)

	for edit, isDrawn := range map[string]bool{"start": false, "end": true} {
		p.result("/?interval=IV:65290-65400" + ofYeast + "&edit=" + edit)

		if caption := p.text("#tracks figcaption"); strings.Contains(caption, "without amino acids") == isDrawn {
			t.Errorf("a base at the %s: %s", edit, caption)
		}
	}
}

// editedCDS adds a base to the start or the end of each CDS, as the parameter edit says, and a residue to each protein.
const editedCDS = `{
	const original = fetch;

	window.fetch = async (address, options) => {
		const response = await original(address, options);
		if (!address.includes('/sequence/id/')) return response;

		const {seq} = await response.json();
		if (!address.includes('type=cds')) return Response.json({seq: seq + 'K'});
		return Response.json({seq: location.search.includes('edit=start') ? 'A' + seq : seq + 'A'});
	};
}`

// checkCodons returns the letters and the numbers of a transcript's codons in view.
func checkCodons(p *page, transcript string) (letters string, numbers []int) {
	p.Helper()

	get := func(target string) string {
		return `fetch(` + quote(target) + `, {headers: {Accept: 'application/json'}}).then((r) => r.json())`
	}
	about := get("/lookup/id/" + transcript + "?expand=1")
	name := eval[string](p, about+`.then((t) => t.display_name ?? t.id)`)
	proteinID := eval[string](p, about+`.then((t) => t.Translation.id)`)
	protein := eval[string](p, get("/sequence/id/"+transcript+"?type=protein")+`.then((s) => s.seq)`) + "*"

	lines := eval[[]string](p, strings.Replace(drawnCodons, "NAME", quote(name), 1))
	for i, line := range lines {
		match := drawnCodon.FindStringSubmatch(line)
		if match == nil {
			p.Fatalf("%s: %q describes no codon", transcript, line)
		}

		letter, above, start := match[1], match[2], strings.ReplaceAll(match[4], ",", "")
		number, _ := strconv.Atoi(match[3])
		letters += letter
		numbers = append(numbers, number)

		if letter != protein[number-1:number] || (above != "" && above != match[3]) {
			p.Errorf("%s: drew %q, but residue %d is %c", transcript, line, number, protein[number-1])
		}

		// A wrong frame or strand moves all codons, so a few of them are enough.
		if i%10 != 1 || letter == "*" || letter == "X" {
			continue
		}
		starts := eval[[]string](p, get(fmt.Sprintf("/map/translation/%s/%d..%[2]d", proteinID, number))+
			`.then((r) => r.mappings.map((m) => String(m.start)))`)
		if !slices.Contains(starts, start) {
			p.Errorf("%s: drew %q, but the codon is at %s", transcript, line, starts)
		}
	}
	return letters, numbers
}

// testPrefetchedCodons opens a gene at an offline mirror. The gene is so short that its first view has amino acids.
func testPrefetchedCodons(t *testing.T, c *chromium) {
	upstream := standin.Proxy(fmt.Sprintf("http://127.0.0.1:%d", c.n.Port(origin)))
	server := standin.Start(standin.Config{Origin: upstream, PerSecond: -1, PerHour: 1e9})
	t.Cleanup(server.Close)

	folder := t.TempDir()
	prefetch := exec.Command(filepath.Join(c.n.Bin, "origin"), "prefetch", "--upstream", server.URL,
		"--cache-dir", folder, "--pages", "--species", "saccharomyces_cerevisiae")
	prefetch.Stdin = strings.NewReader("ATP8")

	if out, err := prefetch.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	p := c.startMirror(t, 9084, 9484, "--offline", "--cache-dir", folder).open(t)
	p.expect(refused)
	p.visit(p.base + "/?gene=ATP8" + ofYeast)
	p.trueScale()

	if texts := p.trackTexts(); !slices.Contains(texts, "48") {
		t.Errorf("the last residue is not drawn: %q", texts)
	}
}

// longGene stretches each gene to 2 million bases, with 300 transcripts of 80 exons.
const longGene = `{
	const original = fetch;

	window.fetch = async (address, options) => {
		const response = await original(address, options);
		if (!address.includes('expand=1')) return response;

		const gene = await response.json(), [first] = gene.Transcript;
		const span = {start: gene.end - 2e6, end: gene.end};
		const exon = (_, i) => ({start: span.start + 25000 * i, end: span.start + 25000 * i + 150});

		gene.Transcript = Array.from({length: 300}, (_, i) => ({...first, ...span, id: 'T' + i, display_name: 'long-' + i,
			Translation: {...first.Translation, ...span}, Exon: Array.from({length: 80}, exon)}));
		return Response.json({...gene, ...span});
	};
}`

// testLongGene checks that a gene with many transcripts draws a part of them at first, and all on request.
func testLongGene(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.beforeScripts(longGene)
	p.result("/?gene=ARSA" + ofHuman)

	drawn := func() int {
		return len(slices.DeleteFunc(p.trackTexts(), func(s string) bool { return !strings.Contains(s, "long-") }))
	}

	p.shows("#overview [data-more]", fmt.Sprintf("Show %d more transcripts", 300-drawn()))
	p.click("#overview [data-more]")
	if n := drawn(); n != 300 {
		t.Errorf("%d transcripts are drawn with short introns, want 300", n)
	}

	p.trueScale()
	p.says("#tracks svg", "Transcripts of ARSA (300)")
	p.says("#tracks svg", "other genes (not drawn")
	p.says("#tracks svg", fmt.Sprintf("Show %d more", 300-drawn()))

	p.focusOn("#tracks .sheet")
	p.keys(kb.End + kb.Enter)
	p.checkTracks("all rows")

	if n := drawn(); n != 300 {
		t.Errorf("%d transcripts are drawn, want 300", n)
	}
}

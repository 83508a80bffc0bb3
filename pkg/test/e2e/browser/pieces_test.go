package browser

import (
	"fmt"
	"testing"
)

// writeInPieces replaces the document with the page at an address, and lets the browser paint before each block of it.
// It stops at the first block below the screen. It returns the number of blocks that it has written.
const writeInPieces = `(async (address) => {
	const html = await (await fetch(address, {headers: {Accept: 'text/html'}})).text();
	const [head, ...blocks] = html.split(/(?=<(?:body|header|nav|main|section|div|form|table|ul|p)[ >])/);
	const frame = () => new Promise(requestAnimationFrame);

	document.open();
	document.write(head);
	while ([...document.querySelectorAll('link[rel=stylesheet]')].some((link) => !link.sheet)) {
		await new Promise((done) => setTimeout(done));
	}
	shifts.length = 0;

	let written = 0;
	for (const block of blocks) {
		document.write(block);
		written++;
		await frame();
		await frame();
		if (document.querySelector('main')?.lastElementChild?.getBoundingClientRect().top > innerHeight) break;
	}
	return written;
})(%q)`

// A distant visitor gets a page in pieces, and the browser paints between them. What it has painted must stay in place.
func testLoadingInPieces(t *testing.T, c *chromium, v view) {
	for _, target := range []string{"/", "/?endpoint=lookup_id&id=ENSG00000157764", "/network"} {
		p := c.open(t, v, tokyo)
		p.visit(c.url(asia, "/"))
		p.settle()

		blocks := eval[int](p, fmt.Sprintf(writeInPieces, target))
		moved := eval[float64](p, `shifts.reduce((n, s) => n + s.value, 0)`)
		if moved > 0.01 || blocks < 5 {
			t.Errorf("%s moved by %.4f in %d blocks, want at most 0.01 in 5 or more: %s", target, moved, blocks,
				eval[string](p, `JSON.stringify(shifts)`))
		}
	}
}

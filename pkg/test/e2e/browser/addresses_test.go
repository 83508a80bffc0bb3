package browser

import (
	"fmt"
	"testing"
)

// testReleasedAddresses opens the addresses of the API's pages that released versions gave out, below base.
func testReleasedAddresses(t *testing.T, c *chromium, base string) {
	p := c.open(t, desk, "")

	atTop := func(selector string) string {
		return fmt.Sprintf(`(({top} = {}) => top >= -1 && top < innerHeight / 3)(
			document.querySelector(%s)?.getBoundingClientRect())`, quote(selector))
	}

	for _, test := range []struct{ address, holds string }{
		{"/#endpoints", atTop("#endpoints:has(~ * #list)")},
		{"/documentation#cross-references", atTop("#topic-cross-references")},
		{"/-/#topic-lookup", atTop("#topic-lookup")},
		{"/?q=karyotype", `document.querySelector('#list tbody tr:not([hidden])')?.innerText.includes('karyotype')`},
		{"/#search", `document.activeElement.id === 'search'`},
		{"/?endpoint=lookup_id_post#body.ids=A%0AB", `document.querySelector('[name="body.ids"]')?.value === 'A\nB'`},
		{"/documentation/info/lookup", `document.querySelector('[data-field=object_type]')?.checkVisibility()`},
	} {
		p.visit(base + test.address)
		p.until(test.address+" leads to its content", `document.readyState === 'complete' && `+test.holds)
		p.until(test.address+" stays below "+base, `location.href.startsWith(`+quote(base)+`)`)
	}

	p.keys("/")
	p.until("the key / goes to the site's search", `document.activeElement.id === 'find'`)
}

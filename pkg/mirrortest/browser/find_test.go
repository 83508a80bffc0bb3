package browser

import (
	"testing"
)

func testFind(t *testing.T, c *chromium) {
	p := c.open(t, desk, "")
	p.visit(c.url(europe, "/"))
	p.shows("#species", "R64-1-1")
	p.review("home")
}

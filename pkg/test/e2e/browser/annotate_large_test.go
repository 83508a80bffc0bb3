package browser

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/performance"
)

// A file of many variants goes out in small requests, and only a few of its rows become elements.
func testAnnotateLarge(t *testing.T, c *chromium) {
	const variants = 100_000
	const perRequest = 2000
	step := 5_000_000 / variants
	const first = 45_500_001

	interval := fmt.Sprintf("22:%d..%d", first, first+variants*step)
	bases := c.n.Get(europe, "/sequence/region/human/"+interval+"?content-type=text/plain").Text

	var vcf strings.Builder
	for i := range variants {
		ref, alt := bases[i*step], "A"
		if ref == 'A' {
			alt = "G"
		}
		fmt.Fprintf(&vcf, "22\t%d\t.\t%c\t%s\t.\t.\t.\tGT\t0/1\n", first+i*step, ref, alt)
	}

	p := openAnnotate(t, c, "", "human")
	send(p.page, performance.Enable, performance.EnableParams{TimeDomain: "threadTicks"})
	p.upload("large.vcf", []byte(vcf.String()))

	for request := range variants / perRequest {
		p.until("the next batch is sent", fmt.Sprintf("bodies.length > %d", request+1))
	}
	p.annotated(fmt.Sprintf("of %d,000 variants", variants/1000))
	t.Logf("%s Annotating took %.2f s of CPU", p.text("caption"), p.cpuSeconds())

	for _, control := range []string{"th:nth-child(1) button", "th:nth-child(2) button", "[value=missense_variant]"} {
		before := p.cpuSeconds()
		eval[bool](p.page, fmt.Sprintf(`document.querySelector(%s).click() ?? true`, quote(control)))
		t.Logf("a click on %s took %.2f s of CPU", control, p.cpuSeconds()-before)

		if rows := eval[int](p.page, `document.querySelectorAll('tbody').length`); rows != 50 {
			t.Errorf("after a click on %s, the table has %d variants, want 50", control, rows)
		}
	}
}

// cpuSeconds returns the CPU time of the page's main thread.
func (p annotatePage) cpuSeconds() float64 {
	for _, metric := range send(p.page, performance.GetMetrics, cdp.Empty{}).Metrics {
		if metric.Name == "TaskDuration" {
			return metric.Value
		}
	}
	return 0
}

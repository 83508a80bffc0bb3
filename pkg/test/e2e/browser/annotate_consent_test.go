package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// A line in no known notation may name a patient, so it is sent only if the visitor agrees. That works by keyboard.
func testAnnotateConsent(t *testing.T, c *chromium) {
	const list = "7-43810-C-A\nPatient_0042\nrs699\nPatient_0043\nsample_stop_gained\nPatient_0044\n"

	p := openAnnotate(t, c, sampleData, "human")
	p.fill("#variants", strings.ReplaceAll(list, "\n", kb.Enter))
	p.keys(kb.Tab + kb.Enter)

	p.shows("#job-message", "“Patient_0042” (line 2)")
	p.review("annotate-consent")
	if sent := p.bodies(); strings.Contains(sent, "Patient") || strings.Contains(sent, "43810") {
		t.Errorf("lines were sent before the answer:\n%s", sent)
	}

	p.tabTo("#keep-lines")
	p.keys(kb.Enter)
	p.shows("h1", "lines failed")
	p.notes("[data-code=error]", "Line 2:")
	p.saveAs("#save-vcf")
	p.saved("variants.annotated.vcf")
	if sent := p.bodies(); strings.Contains(sent, "Patient") || !strings.Contains(sent, "rs699") {
		t.Errorf("want only the variants sent, got:\n%s", sent)
	}

	// The chooser shows only a table's first rows, so it is no consent for the later ones.
	p.drop("markers.csv", "variant,note\n"+strings.Repeat("7-43810-C-A,x\n", 30)+"sample_stop_gained,x\n")
	p.click("#annotate-rows")
	p.shows("#job-message", "(row 32)")
	p.tabTo("#job-action")
	p.keys(kb.Enter)
	p.annotated("of 31 variants")

	// An answer holds for one input.
	p.drop("names.txt", "Patient_0042\n")
	p.shows("#job-message", "(line 1)")
	p.until("there is nothing else to annotate", `document.querySelector('#keep-lines').hidden`)

	// The lines may be the rows of a table with spaces.
	p.drop("gwas.txt", "SNP A1 A2 Z N\n7:43810:C:A A C 2.51 4471021\n7:43810:C:T T C 1.07 4471021\n")
	p.shows("#job-answers", "Choose columns")
	p.review("annotate-consent-columns")
	p.click("#choose-columns")
	p.click("#annotate-rows")
	p.annotated("of 2 variants")

	p.drop("ids.txt", "rs699\n7-43810-C-A\n")
	p.shows("#source", "ids.txt")
	if sent := p.bodies(); strings.Contains(sent, "Patient") || strings.Contains(sent, "4471021") {
		t.Errorf("a name was sent:\n%s", sent)
	}
}

package browser

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// fitsTwice has the reference base at its position and at the next.
const fitsTwice = "22:50625988:T:C\n"

// withColons writes the first records of a VCF file as NAME:POSITION:REF:ALT.
func withColons(vcf string, records int) string {
	var lines []string
	for line := range strings.Lines(vcf) {
		if cells := strings.Fields(line); isRecord(line) && len(lines) < records {
			lines = append(lines, fmt.Sprintf("%s:%s:%s:%s\n", cells[0], cells[1], cells[3], cells[4]))
		}
	}
	return strings.Join(lines, "")
}

// The last line is alone in its request, and still follows the list.
func testAnnotateColons(t *testing.T, c *chromium) {
	list := withColons(hg002(t), 2000) + fitsTwice

	p := openAnnotate(t, c, "", "human")
	p.upload("colons.txt", []byte(list))
	p.checkColons(c, list)
}

// checkColons compares the results of colons.txt, which ends with fitsTwice, with those of one stream.
func (p annotatePage) checkColons(c *chromium, list string) {
	p.notes("#remarks", "read as counting from 1")
	p.saveAllRows()

	columns := []string{"LINE", "POS", "Allele", "Feature", "Consequence", "WARNING_CODES"}
	sameLines(p.T, "the table", onlyColumns(p.saved("colons.consequences.tsv"), columns),
		onlyColumns(streamed(p.T, c, "/vep/human/region", apispec.TSV, list), columns))

	p.fill("#filter-text", "50625988")
	p.until("the link keeps the reading", `Boolean(document.querySelector('#table a[href$="22-50625988-T-C"]'))`)
}

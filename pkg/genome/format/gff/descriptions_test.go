package gff

import (
	"strings"
	"testing"
)

func FuzzDescribe(f *testing.F) {
	const row = "1\tx\tgene\t1\t9\t.\t+\t.\tID=gene:g;gene_id=g;description=a%3Bb\r\n"
	f.Add(row + row)

	f.Fuzz(func(t *testing.T, text string) {
		gene := &Gene{ID: ID{Name: "g"}}
		annotation := Annotation{Genes: []*Gene{gene}}

		found, _, _ := Describe(annotation.Genes, Input{"genes.gff3", strings.NewReader(text)})
		if found > 1 || (found == 0 && gene.Description != "") {
			t.Errorf("%q: found %d of 1 gene, with the description %q", text, found, gene.Description)
		}
	})
}

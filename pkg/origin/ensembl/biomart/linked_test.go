package biomart_test

import (
	"strings"
	"testing"
)

func TestLinkedDatasetsAreSortedByAnIDFilter(t *testing.T) {
	h := homologGenomes(t, 0)

	for _, c := range []struct{ settings, human, mouse, want string }{
		{"", "ensembl_transcript_id=H3x,H1y,H1x ensembl_transcript_id", "ensembl_gene_id",
			"H1x,M1|H1x,M2|H1y,M1|H1y,M2|H3x,M3"},
		{"", "ensembl_transcript_id", "external_gene_name=Mb,Ma external_gene_name", "H1x,Ma|H1y,Ma|H1x,Mb|H1y,Mb"},
		{"", "ensembl_transcript_id=H1y,H1x ensembl_transcript_id", "ensembl_gene_id=M3,M2,M1 ensembl_gene_id",
			"H1x,M1|H1x,M2|H1y,M1|H1y,M2"},
		{"uniqueRows='1' header='1'", "ensembl_gene_id", "ensembl_transcript_id=M3x,M2y,M1x strand",
			"Gene stable ID,Strand|H1,1|H3,1"},
	} {
		datasets := homologDataset("hsapiens", c.human) + homologDataset("mmusculus", c.mouse)

		got := strings.ReplaceAll(strings.Join(homologLines(h, c.settings, datasets), "|"), "\t", ",")
		if got != c.want {
			t.Errorf("%s\n got %s\nwant %s", datasets, got, c.want)
		}
	}
}

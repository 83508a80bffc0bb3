package clients

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// biomaRtOutput is what testdata/biomaRt.R prints for the sample genome. The verb stands for a protein.
const biomaRtOutput = `datasets dataset version
hsapiens_gene_ensembl|GRCh38.p14
mmusculus_gene_ensembl|GRCm39
attributes name description page
hgnc_symbol|HGNC symbol|feature_page
peptide|Peptide|sequences
filters biotype chromosome_name hgnc_symbol
genes hgnc_symbol ensembl_gene_id chromosome_name strand description
BRAF|ENSG00000157764|7|-1|B-Raf proto-oncogene, serine/threonine kinase [Source:HGNC Symbol;Acc:HGNC:1097]
BRCA2|ENSG00000139618|13|1|BRCA2 DNA repair associated [Source:HGNC Symbol;Acc:HGNC:1101]
terms external_gene_name go_id go_linkage_type
IRAK1|GO:0005515|IPI
IRAK1|GO:0005634|IDA
IRAK1|GO:0006468|IEA
many external_gene_name
BRAF
BRCA2
sequence peptide ensembl_transcript_id
%s*|ENST00000288602
linked HGNC.symbol MGI.symbol Gene.stable.ID
BRAF|Braf|ENSMUSG00000002413
IRAK1|Irak1|ENSMUSG00000031392
error TRUE
pinned description
gene of the paper
first 3 genes, 1 at the origin
again 3 genes, 0 at the origin
`

// testBiomaRt runs Bioconductor's biomaRt through an edge. Only its host and port are changed.
func testBiomaRt(t *testing.T, n *e2e.Network) {
	if testing.Short() {
		t.Skip("size: R loads Bioconductor; the recipe of docs/recipes.md is the short test")
	}

	out, err := exec.Command("Rscript", "--vanilla", "-e", `find.package("biomaRt")`).CombinedOutput()
	if err != nil {
		t.Skipf("biomaRt is not installed (sudo apt-get install r-bioc-biomart): %v %s", err, lastLine(out))
	}

	protein := n.Get(origin, "/sequence/id/ENST00000288602?type=protein", "Content-Type", "text/plain").Text
	want := fmt.Sprintf(biomaRtOutput, protein)

	status := fmt.Sprintf("http://127.0.0.1:%d/-/status.json", n.Port(origin))
	cmd := exec.Command("Rscript", "--vanilla", filepath.Join("testdata", "biomaRt.R"),
		"http://127.0.0.1", strconv.Itoa(n.Port(asia)), status)
	cmd.Env = append(os.Environ(), "no_proxy=*", "NO_PROXY=*", "BIOMART_CACHE="+t.TempDir())

	if got := run(t, cmd); got != want {
		t.Errorf("printed:\n%s\nwant:\n%s", got, want)
	}
}

package e2e

import (
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/sharedtest"
)

func TestMakeRunPassesGenome(t *testing.T) {
	cmd := exec.Command("make", "--dry-run", "run", "GENOME=baker's yeast", "SITE=http://127.0.0.1:1/", "FASTA=a b.fa")
	cmd.Dir = Root(t)
	cmd.Env = append(os.Environ(), "SPECIES=of_another_program")

	out, err := cmd.CombinedOutput()
	want := `-fasta 'a b.fa' -genome 'baker'\''s yeast' -site 'http://127.0.0.1:1/'`
	if err != nil || !strings.Contains(string(out), want) || strings.Contains(string(out), "-species") {
		t.Errorf("want only %s; got %v\n%s", want, err, out)
	}
}

func TestRunWithYeast(t *testing.T) {
	if testing.Short() {
		t.Skip("size: loads a whole genome")
	}

	t.Parallel()

	dir := sharedtest.Path(t, "genomes/yeast")

	n := Start(t, "-annotation", filepath.Join(dir, "ensembl115.gtf.gz"), "-fasta", filepath.Join(dir, "genome.fa.gz"))
	checkTour(t, n, `\w+ \(Y[A-P][LR]\d+[WC]\), protein_coding`, `missense_variant, Y.*:p\.[A-Za-z]+2[A-Z]`)
	checkExamples(t, n)
}

func TestRunWithGenomeFromSite(t *testing.T) {
	t.Parallel()

	vcf := filepath.Join(t.TempDir(), "known.vcf")
	const known = "##fileformat=VCFv4.2\n#CHROM POS ID REF ALT QUAL FILTER INFO\nI 108 known1 C A . . .\n"
	if err := os.WriteFile(vcf, []byte(strings.ReplaceAll(known, " ", "\t")), 0o644); err != nil {
		t.Fatal(err)
	}

	n := Start(t, "-genome", "baker's yeast", "-site", serveGenome(t), "-variants", vcf)
	checkTour(t, n, `ABC1 \(g1\), protein_coding, at I:101-196\s+\(a gene of saccharomyces_cerevisiae`,
		`missense_variant, p1.*:p\.Ala2Val`)
	checkExamples(t, n)
}

// serveGenome starts a site in Ensembl's layout with one gene, and returns its URL.
func serveGenome(t *testing.T) string {
	index, err := os.ReadFile(filepath.Join(Root(t), "pkg/genome/load/organismsite/testdata/species.json"))
	if err != nil {
		t.Fatal(err)
	}
	files := fstest.MapFS{"species.json": {Data: index}}

	add := func(folder, name, text string) {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		fmt.Fprint(w, text)
		w.Close()

		folder = "GCA/000/146/045/2/community/2018_10/" + folder
		files[folder+name] = &fstest.MapFile{Data: packed.Bytes()}
		files[folder+"md5sum.txt"] = &fstest.MapFile{Data: fmt.Appendf(nil, "%x  %s\n", md5.Sum(packed.Bytes()), name)}
	}

	flank := strings.Repeat("ACGT", 25)
	add("genome/", "unmasked.fa.gz", ">I\n"+flank+"ATG"+strings.Repeat("GCT", 30)+"TAA"+flank+"\n")
	add("geneset/", "genes.gff3.gz", strings.ReplaceAll(`I sgd gene 101 196 . + . ID=g1;Name=ABC1
I sgd mRNA 101 196 . + . ID=t1;Parent=g1
I sgd CDS 101 196 . + 0 ID=p1;Parent=t1;protein_id=p1
`, " ", "\t"))

	server := httptest.NewServer(http.FileServerFS(files))
	t.Cleanup(server.Close)
	return server.URL
}

func checkTour(t *testing.T, n *Network, gene, variant string) {
	t.Helper()
	tour := n.output.String()

	for _, want := range []string{gene, variant, `asia.*; hit`, `Tokyo goes to asia`} {
		if !regexp.MustCompile(want).MatchString(tour) {
			t.Errorf("the tour lacks %s:\n%s", want, tour)
		}
	}
	if strings.Contains(tour, "is a sample") || strings.Contains(tour, "failed") {
		t.Errorf("the tour reports sample data or a failure:\n%s", tour)
	}
}

// checkExamples runs all published examples. The endpoints that need only genes and sequences must have some.
func checkExamples(t *testing.T, n *Network) {
	t.Helper()
	var catalogue apispec.Catalogue
	if err := json.Unmarshal([]byte(n.Get(8000, apispec.WellKnown).Text), &catalogue); err != nil {
		t.Fatal(err)
	}

	required := regexp.MustCompile(
		`^/(lookup|search|sequence|overlap|map/[ct]|xrefs/(name|symbol)|vep|variant_recoder|info/(assembly|biotypes))`)
	for _, e := range catalogue.Endpoints {
		if e.NoData && required.MatchString(e.Path) {
			t.Errorf("%s has no example for this genome", e.ID)
		}
		if e.NoData {
			continue
		}

		for _, x := range e.Examples {
			fields := []string{"Accept", x.ContentType}
			if x.Body != "" {
				fields = append(fields, "Content-Type", apispec.JSON)
			}

			reply, err := n.Ask(e.Method, 8082, x.Target, x.Body, fields...)
			if err != nil || reply.StatusCode != http.StatusOK || strings.Contains(x.Target+x.Body, "ENSG0") {
				t.Errorf("%s %s %s: %v, %+v", e.Method, x.Target, x.Body, err, reply)
			}
		}
	}
}

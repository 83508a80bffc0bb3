package main

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/biogo/hts/bgzf"
)

// TestManualLoadsDbSNP runs the manual's commands on a made-up file with the name and the form of NCBI's.
func TestManualLoadsDbSNP(t *testing.T) {
	skipCostly(t)

	page, err := os.ReadFile("../../docs/data.md")
	must(t, err)
	block := regexp.MustCompile("(?s)## Known variants\n.*?```text\n(.*?)https://.*?(/GCF.*?)```").FindSubmatch(page)
	if block == nil {
		t.Fatal("docs/data.md has no commands for dbSNP")
	}

	root := t.TempDir()
	writeSite(t, root)
	d := newDownloadRig(t, root)
	t.Chdir(t.TempDir())

	files := t.TempDir()
	writeDbSNP(d, files+"/GCF_000001405.40.gz")
	ncbi := httptest.NewServer(http.FileServer(http.Dir(files)))
	defer ncbi.Close()

	loads := "origin load --from " + d.from + "/ --release 115 --species human --kinds core --skip-tracks --db data/\n" +
		string(block[1]) + ncbi.URL + string(block[2])

	shell := exec.Command("sh", "-ec", loads)
	shell.Env = append(d.env, "MIRRORNET_MOST_COPIED=1") // as for the real file
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", loads, err, out)
	}
	wantParts(t, "the loads", string(out), "not copied", "NT_113793.3")

	d.site.Close()
	d.from = ""
	j := d.start("--db", "data/", "--download=false")
	j.ask("GET "+rest115+"/variation/human/rs77", "200 OK", `"location":"7:43811-43811"`)
	j.ask("GET "+rest115+"/vep/human/id/rs77", "200 OK", humanGene)
	j.ask("GET "+rest115+"/variant_recoder/human/rs77", "200 OK", "g.43811")
	j.end(0)
}

// writeDbSNP writes a record at 7:43811, whose base it asks of the sample, and one on a scaffold that the sample lacks.
func writeDbSNP(d *downloadRig, name string) {
	j := d.start()
	answer := j.send(d.Context(), "GET "+rest115+"/sequence/region/human/7:43811..43811")
	j.end(0)

	_, bases, _ := strings.Cut(answer, `"seq":"`)
	ref := bases[:min(1, len(bases))]
	alts := strings.Join(strings.Split(strings.Replace("ACGT", ref, "", 1), ""), ",")

	text := "##fileformat=VCFv4.2\n##source=dbSNP\n##reference=GRCh38.p14\n" +
		"#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n" +
		"NC_000007.14\t43811\trs77\t" + ref + "\t" + alts + "\t.\t.\tRS=77;VC=SNV\n" +
		"NT_113793.3\t100\trs78\tA\tG\t.\t.\tRS=78;VC=SNV\n"

	file, err := os.Create(name)
	must(d.T, err)

	packed := bgzf.NewWriter(file, 1)
	_, err = io.WriteString(packed, text)
	must(d.T, errors.Join(err, packed.Close(), file.Close()))
}

package genomes

import (
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
)

// splitVEP returns the lines that bcftools reads from the field CSQ.
func splitVEP(t *testing.T, vcf []byte, format string) []string {
	t.Helper()

	command := exec.Command("bcftools", "+split-vep", "--duplicate", "--format", format+`\n`)
	command.Stdin = bytes.NewReader(vcf)
	out, err := command.Output()
	if err != nil {
		t.Fatalf("bcftools +split-vep: %v", err)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

// csqFields returns the names that the header declares.
func csqFields(vcf string) []string {
	_, rest, _ := strings.Cut(vcf, "Format: ")
	names, _, _ := strings.Cut(rest, `"`)
	return strings.Split(names, "|")
}

// bcftools reads the same fields from our file as from VEP's.
func TestCSQAsVEPWritesIt(t *testing.T) {
	if _, err := exec.LookPath("bcftools"); err != nil {
		t.Skip("bcftools is not installed; on Debian and Ubuntu: sudo apt-get install bcftools")
	}
	s := serveReal(t, "human-chr22/ensembl111.gtf.gz")

	theirs := readReal(t, "human-chr22/edges.vep115.vcf.gz")
	const target = "/vep/" + species + "/region?content-type=text/x-vcf&hgvs=1"
	status, ours := s.send(t, http.MethodPost, target, []byte(theirs))
	if status != http.StatusOK {
		t.Fatalf("%d %.300s", status, ours)
	}

	fromGTF := func(name string) bool { return name == "SOURCE" || name == "g.gtf.gz" }
	if got, want := csqFields(string(ours)), slices.DeleteFunc(csqFields(theirs), fromGTF); !slices.Equal(got, want) {
		t.Errorf("CSQ has the fields %q, want %q", got, want)
	}

	// Other tests compare the terms and names. These fields do not depend on their corrections.
	const format = "%POS %REF %ALT %Allele %ALLELE_NUM %SYMBOL %Gene %Feature_type %Feature %BIOTYPE %EXON %INTRON " +
		"%cDNA_position %CDS_position %Protein_position %Amino_acids %Codons %DISTANCE %STRAND"
	got := map[string]bool{}
	for _, row := range splitVEP(t, ours, format) {
		got[row] = true
	}

	want := splitVEP(t, []byte(theirs), format)
	missing := slices.DeleteFunc(slices.Clone(want), func(row string) bool {
		return got[row] || strings.Contains(row, " ENST00000380903 ") // from a GTF file, VEP ignores its selenocysteine
	})

	// An allele that is judged at another place of its repeat has the positions of that place. TestEdges counts those.
	e := newEngine(t, s, effect.Rules115)
	missing = slices.DeleteFunc(missing, func(row string) bool {
		f := strings.Fields(row)
		_, elsewhere := e.judge(rowKey{variant: "22 " + f[0] + " . " + f[1] + " " + f[2], transcript: f[8]})
		return elsewhere
	})

	if len(missing) > 0 || len(got) != len(want) {
		t.Errorf("we have %d rows and VEP %d; %d are missing, such as %q", len(got), len(want), len(missing),
			missing[:min(len(missing), 10)])
	}

	t.Run("aborted", func(t *testing.T) {
		status, text := s.sendPartly(t, target, theirs)
		for _, args := range [][]string{{"view"}, {"+split-vep", "--format", `%Consequence\n`}} {
			command := exec.Command("bcftools", args...)
			command.Stdin = bytes.NewReader(text)
			if status != http.StatusOK || command.Run() == nil {
				t.Errorf("status %d, and bcftools %s accepts the end %q", status, args[0], text[max(len(text)-200, 0):])
			}
		}
	})
}

// sendPartly posts the first half of a compressed file. It returns what arrives before the response is aborted.
func (s server) sendPartly(t *testing.T, target, text string) (int, []byte) {
	t.Helper()

	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	io.WriteString(w, text)
	w.Close()
	packed.Truncate(packed.Len() / 2)

	response, err := s.Client().Post(s.URL+target, "application/gzip", &packed)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	arrived, err := io.ReadAll(response.Body)
	if err == nil {
		t.Error("the response is complete")
	}
	return response.StatusCode, arrived
}

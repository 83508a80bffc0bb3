package genomes

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
)

// The test gene is symmetric in its lengths, so its rows are the same on both strands.
const (
	utr5, coding1, intron, coding2, utr3 = "CCTCC", "ATGGCTAAA", "GTAAGTCCCCTTTTTTTCAG", "TGGCATTAA", "GGAGG"

	geneBases    = utr5 + coding1 + intron + coding2 + utr3
	circleLength = 100
)

// circle is a circular sequence with the test gene across its origin.
type circle struct {
	before int // bases of the gene before the origin
	strand string
}

func (c circle) name() string {
	return fmt.Sprint(map[string]string{"+": "forward", "-": "reverse"}[c.strand], c.before)
}

func (c circle) fasta() string {
	bases := geneBases
	if c.strand == "-" {
		bases = string(bio.ReverseComplement([]byte(bases)))
	}
	filler := strings.Repeat("A", circleLength-len(bases))
	return ">" + c.name() + "\n" + bases[c.before:] + filler + bases[:c.before] + "\n"
}

func (c circle) gff3() string {
	row := func(kind string, start, end int, phase, attributes string) string {
		return fmt.Sprintf("@\ttest\t%s\t%d\t%d\t.\t%s\t%s\t%s\n", kind, start, end, c.strand, phase, attributes)
	}

	at := circleLength - c.before
	rows := row("region", 1, circleLength, ".", "ID=@;Is_circular=true") +
		row("gene", at+1, at+48, ".", "ID=@_g") +
		row("mRNA", at+1, at+48, ".", "ID=@_t;Parent=@_g") +
		row("exon", at+1, at+14, ".", "Parent=@_t") +
		row("exon", at+35, at+48, ".", "Parent=@_t") +
		row("CDS", at+6, at+14, "0", "Parent=@_t;protein_id=@_p") +
		row("CDS", at+35, at+43, "0", "Parent=@_t;protein_id=@_p")
	return strings.ReplaceAll(rows, "@", c.name())
}

// position returns where the gene's n-th base lies, counted along the forward strand.
func (c circle) position(n int) int { return (circleLength-c.before+n-1)%circleLength + 1 }

func TestGeneAcrossTheOrigin(t *testing.T) {
	var circles []circle
	gff3, fasta := "##gff-version 3\n", "##FASTA\n"
	for _, before := range []int{1, 5, 7, 14, 20, 34, 41, 47} {
		for _, strand := range []string{"+", "-"} {
			c := circle{before, strand}
			circles = append(circles, c)
			gff3 += c.gff3()
			fasta += c.fasta()
		}
	}

	file := filepath.Join(t.TempDir(), "circles.gff3")
	if err := os.WriteFile(file, []byte(gff3+fasta), 0o644); err != nil {
		t.Fatal(err)
	}
	s := serve(t, file, "")

	for _, c := range circles {
		t.Run(c.name(), func(t *testing.T) {
			c.checkSequences(t, s)
			c.checkPositions(t, s)

			const cause = "_t cannot be predicted: it crosses the origin"
			s.expect(t, vep+"/region/"+c.name()+":1-1/-?distance=0", 400, cause)
			s.expect(t, vep+"/region/"+c.name()+":100-100/-?distance=0", 400, cause)
			s.expect(t, vep+"/hgvs/"+c.name()+"_t:c.4G>A", 400, cause)

			outside := get[[]prediction](t, s, vep+"/region/"+c.name()+":50-50/-?distance=0")[0]
			if outside.Warnings != nil {
				t.Errorf("a variant outside the gene has the warnings %q", outside.Warnings)
			}
		})
	}
}

func (c circle) checkSequences(t *testing.T, s server) {
	flank := map[string]string{"+": "AA", "-": "TT"}[c.strand]

	for query, want := range map[string]string{
		"_g":                          geneBases,
		"_g?expand_5prime=2":          flank + geneBases,
		"_t?mask_feature=1":           utr5 + coding1 + strings.ToLower(intron) + coding2 + utr3,
		"_t?type=cdna&mask_feature=1": strings.ToLower(utr5) + coding1 + coding2 + strings.ToLower(utr3),
		"_t?type=cds":                 coding1 + coding2,
		"_p":                          "MAKWH",
	} {
		s.expect(t, "/sequence/id/"+c.name()+query, 200, `"seq":"`+want+`"`)
	}
}

func (c circle) checkPositions(t *testing.T, s server) {
	name := c.name()
	start := func(n int) string { return fmt.Sprintf(`"start":%d,`, c.position(n)) }
	end := func(n int) string { return fmt.Sprintf(`"end":%d,`, c.position(n)) }

	s.expect(t, "/lookup/id/"+name+"_t", 200, start(1), end(48), `"length":28`)
	s.expect(t, "/map/cds/"+name+"_t/1..18", 200, start(6), end(14), start(35), end(43))
	s.expect(t, "/overlap/id/"+name+"_g?feature=cds", 200, start(6), end(14), start(35), end(43))
	s.expect(t, "/overlap/id/"+name+"_g?feature=exon", 200, start(1), end(14), start(35), end(48))
	s.expect(t, "/overlap/id/"+name+"_g?feature=transcript&content-type=text/x-bed", 200, "\t14,14,\t0,34,\t")

	for _, interval := range []string{":1-1", ":100-100"} {
		s.expect(t, "/overlap/region/"+species+"/"+name+interval+"?feature=gene", 200, name+"_g")
	}

	protein := get[feature](t, s, "/lookup/id/"+name+"_p")
	if protein.Start != c.position(6) || protein.End != c.position(43) || protein.Length != 5 {
		t.Errorf("the protein is %+v, want 5 residues from %d to %d", protein, c.position(6), c.position(43))
	}
}

package genomes

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestTranscriptsThatTheLoadLeftOut(t *testing.T) {
	rows := `1|s|gene|1|300|.|+|.|ID=g
1|s|mRNA|1|9|.|+|.|ID=good;Parent=g
1|s|CDS|1|9|.|+|0|Parent=good
1|s|mRNA|201|300|.|+|.|ID=rna-NM_000001.2;Parent=g
1|s|CDS|201|260|.|+|0|Parent=rna-NM_000001.2
1|s|CDS|230|300|.|+|0|Parent=rna-NM_000001.2
1|s|gene|401|450|.|+|.|ID=h;Name=LOST
1|s|exon|401|450|.|+|.|Parent=h
1|s|CDS|401|409|.|-|0|Parent=h
##FASTA
>1
ATGAAATAA` + strings.Repeat("C", 500) + "\n"

	file := filepath.Join(t.TempDir(), "genes.gff3")
	if err := os.WriteFile(file, []byte(strings.ReplaceAll(rows, "|", "\t")), 0o644); err != nil {
		t.Fatal(err)
	}
	s := serve(t, file, "")

	const cause = "line 4 of the annotation (the CDS rows 201-260 and 230-300 overlap"
	s.expect(t, vep+"/region/chr1:201-201/A?distance=0", 400, "NM_000001", cause)
	s.expect(t, vep+"/region/1:450-450/A?distance=0", 400, "different strands")
	s.expect(t, vep+"/hgvs/1:g.300C>A?distance=0", 400, cause)
	s.expect(t, "/variant_recoder/"+species+"/1:g.250C>A", 200, cause)

	s.expect(t, vep+"/hgvs/NM_000001.2:c.4C>A", 400, cause)
	s.expect(t, vep+"/hgvs/LOST:c.4C>A", 400, "different strands")
	s.expect(t, "/lookup/id/NM_000001.2", 400, "not found", cause)
	s.expect(t, "/lookup/id/g?expand=1", 200, `"good"`)

	for _, target := range []string{"/region/1:200-200/A", "/region/1:301-301/A", "/hgvs/g:c.4A>C"} {
		outside := get[[]prediction](t, s, vep+target+"?distance=0")[0]
		if outside.Warnings != nil {
			t.Errorf("%s has the warnings %q", target, outside.Warnings)
		}
	}
}

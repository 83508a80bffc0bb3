package main

import (
	"io"
	"os"
	"strings"
	"testing"
)

func TestRepeatedFilesAllCount(t *testing.T) {
	t.Chdir(t.TempDir())

	const header = "#CHROM POS ID REF ALT QUAL FILTER INFO\n"
	for name, text := range map[string]string{
		"g.gff3": "1 t gene 1 9 . + . ID=g\n1 t mRNA 1 9 . + . ID=t;Parent=g\n1 t CDS 1 9 . + 0 ID=p;Parent=t\n",
		"1.fa":   ">1\nATGGCTTAA",
		"2.fa":   ">2\nACGTACGT\n",
		"1.vcf":  header + "1 4 rs1 G A,T . . AF=0.3,0.001\n",
		"2.vcf":  header + "2 1 77 A C . . RS=2;AF=0.5;AN=2\n",
		"in.vcf": header + "1 4 common G A . . .\nNC_000001.11 4 rare G T . . .\n2 1 single A C . . .\n",
	} {
		must(t, os.WriteFile(name, []byte(strings.ReplaceAll(text, " ", "\t")), 0o600))
	}

	const load = "load --annotation g.gff3 --fasta 1.fa --fasta=2.fa --variants 1.vcf 2.vcf --species human " +
		"--assembly GRCh38 --db data/"
	var out, messages strings.Builder

	if run(strings.Fields(load), io.Discard, &messages) != 0 ||
		run(strings.Fields("annotate --db data/ in.vcf --vcf --filter_common"), &out, &messages) != 0 {
		t.Fatal(messages.String())
	}

	for part, wanted := range map[string]bool{
		"\tcommon\t": false, "\trare\t": true, "\tsingle\t": true, "|rs1|": true, "|rs2|": true, "|cohort_AF": true,
		"|0.001": true,
	} {
		if strings.Contains(out.String(), part) != wanted {
			t.Errorf("%q is wanted: %v\n%s", part, wanted, out.String())
		}
	}
}

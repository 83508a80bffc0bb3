package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
)

const (
	ownBases  = "CCCCTCCCCCGCCACCATGGCTAAACGTTAACCAATAAACCCCCCCCCCC"
	ownHeader = "##fileformat=VCFv4.2\n#CHROM POS ID REF ALT QUAL FILTER INFO\n"
)

// ownTables describe the same variants in each kind of table. @ stands for the sequence, and a space for a tab.
var ownTables = map[string]string{
	"small.vcf": ownHeader + "@ 20 a G T,C . . .\n@ 22 b TA T . . .\n@ 26 c C CAG,A . . .\n",
	"small.tsv": "#Chrom Pos Ref Alt RawScore PHRED\n@ 20 G T 1 2\n@ 22 TA T 1 2\n@ 26 C CAG 1 2\n",
	"small.bed": "@ 19 20 1\n@ 22 23 2\n@ 25 27 3\n",
	"small.gff": "@ s mark 20 27 . . . ID=t1\n",
	"small.fa":  ">@\n" + ownBases + "\n",
	"genes.txt": "gene score\nabcA 1\n",
	"small.yaml": `{"Change":{"file":"small.tsv.gz","ref":3,"alt":4,"values":{"a":5}},` +
		`"Position":{"file":"small.bed.gz","values":{"b":4}},` +
		`"Overlap":{"file":"small.bed.gz","match":"overlap","values":{"c":4}},` +
		`"Transcript":{"file":"small.gff.gz","match":"transcript","values":{"d":3}},` +
		`"Name":{"file":"genes.txt","match":"name","gene":"gene","values":{"e":"score"}},` +
		`"Letters":{"file":"small.fa","match":"fasta","values":{"f":1}}}`,

	"large.vcf": ownHeader + "@ 2 a N <INS> . . END=2;SVLEN=280\n@ 5 b N <INS:ME:ALU> . . .\n@ 8 c N <INS> . . END=9\n" +
		"@ 11 d N <INS> . . END=15\n@ 17 e N <DEL> . . END=22;SVLEN=-1\n@ 24 f N <DUP> . . END=30\n" +
		"@ 32 g N <INV> . . END=38;SVLEN=0\n@ 40 h N <DEL> . . SVLEN=-4\n@ 46 i N N[@:3[ . . .\n",
	"large.yaml": `{"Cover":{"file":"large.vcf.gz","match":"structural","values":{"name":"ID"}}}`,
}

// writeTables writes files for one spelling of the sequence, and indexes those with positions.
func writeTables(t *testing.T, dir, sequence string, files map[string]string) {
	for name, text := range files {
		data := []byte(strings.NewReplacer("@", sequence, " ", "\t").Replace(text))
		err := os.WriteFile(filepath.Join(dir, name), data, 0o600)
		if columns, ok := tabixColumns[filepath.Ext(name)[1:]]; ok && err == nil {
			err = tabix.Write(filepath.Join(dir, name+".gz"), data, columns)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestEveryVariantFindsItself(t *testing.T) {
	origin := func(dir, line string) string {
		c := exec.Command("origin", strings.Fields(line)...)
		c.Dir, c.Env = dir, append(os.Environ(), thriftyVariables()...)
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("origin %s: %v\n%s", line, err, out)
		}
		return string(out)
	}

	runs := []struct {
		flags            string
		variants, tables int
	}{
		{"small.vcf --scores small.yaml --plugin CADD,small.tsv.gz --custom small.vcf.gz,E,vcf,exact " +
			"--custom small.vcf.gz,O,vcf --custom small.bed.gz,B,bed --custom small.gff.gz,G,gff " +
			"--custom small.gff.gz,T,gtf", 3, 12},
		{"large.vcf --scores large.yaml --option Cover=exact --custom large.vcf.gz,E,vcf,exact " +
			"--custom large.vcf.gz,W,vcf,within --custom large.vcf.gz,S,vcf,surrounding " +
			"--custom file=large.vcf.gz,format=vcf,overlap_cutoff=80,reciprocal=1,same_type=1", 9, 5},
	}

	for _, genome := range []struct{ assembly, sequence, region, spellings string }{
		{"R64", "NC_001133.9", "Name=I;chromosome=I;genome=chromosome", "NC_001133.9 NC_001133 I chrI CHRi"},
		{"R64", "Mito", "Note=x", "chrM MT"},
		{"GRCh38", "chr7", "Note=x", "7 NC_000007.14"},
		{"GRCh38", "KI270742.1", "Note=x", "chrUn_KI270742v1"},
	} {
		home := t.TempDir()
		writeTables(t, home, genome.sequence, map[string]string{"genome.fa": ownTables["small.fa"],
			"genes.gff3": "@ RefSeq region 1 50 . + . ID=@:1..50;" + genome.region + "\n" +
				"@ s gene 11 40 . + . ID=g1;Name=abcA\n@ s mRNA 11 40 . + . ID=t1;Parent=g1\n" +
				"@ s exon 11 40 . + . Parent=t1\n@ s CDS 17 31 . + 0 ID=p1;Parent=t1\n"})
		origin(home, "load --annotation genes.gff3 --fasta genome.fa --species my_own --db g.sqlite --assembly "+
			genome.assembly)

		for i, spelling := range strings.Fields(genome.spellings) {
			dir := t.TempDir()
			writeTables(t, dir, spelling, ownTables)
			output := []string{"out.vcf", "out.ndjson", "out.tsv"}[i%3]

			for _, r := range runs {
				told := origin(dir, "annotate --db ../"+filepath.Base(home)+"/g.sqlite -o "+output+" "+r.flags)
				all := fmt.Sprintf(" %d of %[1]d variants", r.variants)
				if strings.Count(told, all) != r.tables || strings.Contains(told, "warning:") {
					t.Errorf("%s as %s: want%s in %d tables, and got:\n%s", genome.sequence, spelling, all, r.tables, told)
				}
			}
		}
	}
}

package database_test

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/test/kit/fixture"
)

func checkPopulations(t *testing.T, path string, want ...string) {
	t.Helper()

	got, err := source(t, open(t, path), "homo_sapiens").Populations(t.Context())
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("the populations are %q (%v), want %q", got, err, want)
	}
}

func TestAPopulationOfADumpCountsOnlyWithFrequencies(t *testing.T) {
	checkPopulations(t, fixture.Sample(t, t.TempDir()+"/data/"), vcffreq.Overall)

	file := fixture.Sample(t, filepath.Join(t.TempDir(), "sample.sqlite"))
	human, _ := open(t, file).Resolve("homo_sapiens")
	variants, _ := human.Database("variation")

	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	change := func(table, assignment string) {
		if _, err := db.Exec("UPDATE " + genomedb.Physical(variants.Name, table) + " SET " + assignment); err != nil {
			t.Fatal(err)
		}
	}

	change("population", "name = 'gnomADe:afr'")
	checkPopulations(t, file, "gnomADe_AFR", vcffreq.Overall)

	change("allele", "frequency = NULL")
	change("variation", "minor_allele_freq = NULL")
	checkPopulations(t, file)
}

func TestPopulationsAreFoundBeyondTheStartOfAFile(t *testing.T) {
	for _, c := range []struct{ usual, last, want string }{
		{".", "FREQ=GnomAD_exomes:0.9,0.1", "gnomADe :overall"},
		{".", "MA=C;MAF=0.1", vcffreq.Overall},
		{"FREQ=GnomAD:0.9,0.1", "FREQ=GnomAD:0.9,0.1|TOMMO:1,0|GnomAD_exomes:0.9,0.1", "gnomADg :overall gnomADe"},
		{"FREQ=GnomAD:0.9,0.1", "RS=1;CAF=0.9,0.1", "gnomADg :overall AF"},
		{"FREQ=GnomAD:0.9,0.1;AF_TGP=.", "AF_TGP=0.1\r", "gnomADg :overall AF"},
		{"AN=2;FREQ=GnomAD:0.9,0.1", "AN=200;FREQ=GnomAD:0.9,0.1", "gnomADg :overall"},
	} {
		t.Run(c.last, func(t *testing.T) {
			vcf := "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"
			for i := range 999 {
				vcf += fmt.Sprintf("1\t%d\t.\tA\tC\t.\t.\t%s\n", i+1, c.usual)
			}

			loadKnown(t, vcf+"1\t1000\t.\tA\tC\t.\t.\t"+c.last+"\n")
			checkPopulations(t, "data/", strings.Fields(c.want)...)
		})
	}
}

// loadKnown loads a VCF file into data/ in a new working directory.
func loadKnown(t *testing.T, vcf string) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"known.vcf": vcf,
		"genome.fa": ">1\n" + strings.Repeat("A", 1000) + "\n",
		"genes.gtf": "1\tx\texon\t1\t9\t.\t+\t.\tgene_id \"g\"; transcript_id \"t\";\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	_, err := load.Genome(t.Context(), load.GenomeConfig{DB: "data/", Species: "homo_sapiens", Assembly: "Lab1",
		Annotation: "genes.gtf", FASTA: "genome.fa", Variants: "known.vcf"})
	if err != nil {
		t.Fatal(err)
	}
}

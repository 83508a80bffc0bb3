package compat_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// TestAdditionsToAReleasedGenome adds variants and cross-references to a genome that a released version loaded.
func TestAdditionsToAReleasedGenome(t *testing.T) {
	eachReleaseFrom(t, firstWithFolders, func(t *testing.T, before, now version) {
		for _, db := range []string{"data/", "genome.sqlite"} {
			addToReleasedGenome(t, before, now, db)
		}
	})
}

func addToReleasedGenome(t *testing.T, before, now version, db string) {
	const header = "##fileformat=VCFv4.2\n#CHROM|POS|ID|REF|ALT|QUAL|FILTER|INFO\n"
	m := &machine{t: t, dir: t.TempDir(), origin: freeAddress(t)}

	for name, text := range map[string]string{
		"genes.gff3": "1|s|gene|1|12|.|+|.|ID=G1;Name=ABC\n1|s|mRNA|1|12|.|+|.|ID=T1;Parent=G1\n" +
			"1|s|CDS|1|12|.|+|0|ID=P1;Parent=T1;protein_id=P1\n",
		"genome.fa": ">1\nATGAGAATATAA\n",
		"a.tsv":     "gene_stable_id|xref_id|db_name\nG1|11|EntrezGene\n",
		"b.tsv":     "gene_stable_id|transcript_stable_id|xref_id|db_name|source\nG1|T1|GO:0005515|GO|a:IPI\n",
		"a.vcf":     header + "1|4|rs1|A|G|.|.|.\n",
		"b.vcf":     header + "1|7|rs2|A|G|.|.|.\n",
	} {
		if err := os.WriteFile(filepath.Join(m.dir, name), []byte(strings.ReplaceAll(text, "|", "\t")), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	loadAndServe := func(v version, flags string) (stop func()) {
		c := exec.Command(v.origin, strings.Fields("load --species yeti --db "+db+" "+flags)...)
		c.Dir = m.dir
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("origin load %s: %v\n%s", flags, err, out)
		}
		return m.start("http://"+m.origin+"/info/ping", now.origin, "serve", "--listen", m.origin, "--db", db)
	}

	stop := loadAndServe(before, "--annotation genes.gff3 --fasta genome.fa --assembly v1 --genetic-code 5 "+
		"--xrefs a.tsv --variants a.vcf")
	want := m.bodies(m.origin, []string{"/lookup/id/G1?expand=1", "/sequence/id/P1", "/xrefs/id/G1", "/variation/yeti/rs1",
		"/vep/yeti/id/rs1"})
	stop()

	defer loadAndServe(now, "--xrefs b.tsv --variants b.vcf")()
	m.wantBodies(m.origin, want)

	for target, part := range map[string]string{"/xrefs/id/T1": "IPI", "/variation/yeti/rs2": "b.vcf"} {
		if _, body := m.get(m.origin + target); !strings.Contains(body, part) {
			t.Errorf("%s of %s gives %s, want %s", target, db, body, part)
		}
	}
}

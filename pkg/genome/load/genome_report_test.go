package load_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

func TestGenomeOfSeveralFiles(t *testing.T) {
	const xrefHeader = "gene_stable_id|xref_id|db_name\n"

	records := "#CHROM POS ID REF ALT QUAL FILTER INFO\n"
	for record, count := range map[string]int{
		"1 4 rs1 A G . . .": 100, "1 5 wrong C G . . .": 1, "1 6 . A G . . .": 2, "1 6 failed A G . q10 .": 3,
		"1 6 long A <DEL> . . END=8": 4, "1 6 none A . . . .": 5, "7 1 elsewhere A G . . .": 6,
	} {
		records += strings.Repeat(record+"\n", count)
	}

	records = strings.ReplaceAll(records, " ", "\t")
	variants := tree(t, map[string]string{"a.vcf": records, "b.vcf": "##source=b\n" + records})

	more := genomeTexts{"2|s|CDS|1|12|.|+|0|ID=q\n2|s|tRNA|1|9|.|+|.|ID=r;Parent=g\n2|s|tRNA|2|9|.|+|.|ID=s;Parent=g\n",
		">2\nATGCCCCCCTAA", ">q\nMPP", xrefHeader + "q|2|HGNC\nq|3|HGNC\nlost|4|own\n"}.write(t, load.GenomeConfig{})
	c := genomeTexts{"1|s|CDS|1|9|.|+|0|ID=p\n", ">1\nATGAAATAA", ">p\nMK", xrefHeader + "p|1|own\n"}.write(t,
		load.GenomeConfig{
			Accession: "GCA_000000001.1", TaxonID: 7, Release: 115, StrainOf: "our_species",
			MoreAnnotations: []string{more.Annotation}, MoreFASTA: []string{more.FASTA},
			MoreProteins: []string{more.Proteins}, MoreXrefs: []string{more.Xrefs, more.Xrefs},
			Variants: variants + "/a.vcf", MoreVariants: []string{variants + "/b.vcf"},
			URLs: map[string]string{more.FASTA: "https://site.invalid/2.fa"},
		})

	c.Homologies = []load.HomologyFile{{Path: tree(t, map[string]string{"h.tsv": homologyText(
		"p my_species q my_species", "p my_species a ape", "q my_species a ape", "p my_species c cat")}) + "/h.tsv"}}

	r := mustLoadGenome(t, c)
	if got := fmt.Sprint(r.Homologies); got != "[{my_species protein_default 4 2}]" {
		t.Errorf("the homologies are %s", got)
	}

	got := fmt.Sprintln(r.Species, r.Assembly, r.Release, r.Format, r.Sequences, r.Bases, r.Genes, r.Biotypes,
		r.Transcripts, r.Proteins, r.Xrefs, *r.Published)
	if want := "my_species v1 115 GFF3 2 21 3 map[protein_coding:2 tRNA:1] 4 2 3 {2 [] [] [] 0}\n"; got != want {
		t.Errorf("the report has %swant %s", got, want)
	}

	want := load.VariantReport{
		Short: 212, WrongRef: 2, Unnamed: 4, Failed: 6, Structural: 8, WithoutAlt: 10, OtherSequences: 12, Files: 2,
	}
	if *r.Variants != want {
		t.Errorf("the variants are %+v, want %+v", *r.Variants, want)
	}

	var sources []string
	for _, s := range r.Sources {
		sources = append(sources, strings.TrimSpace(s.Role+" "+s.URL))
	}

	slices.Sort(sources)
	if got := strings.Join(sources, ", "); got != "annotation, annotation, fasta, fasta https://site.invalid/2.fa, "+
		"proteins, proteins, variants, variants, xrefs, xrefs" {
		t.Errorf("the sources are %s", got)
	}

	for _, want := range []string{"genes.gff3 begins with line 2", "skipped 1 row whose", `"own" (1 row)`,
		"skipped 6 records on sequences", "differs from the genome in 1 record"} {
		if !strings.Contains(strings.Join(r.Notes, "\n"), want) {
			t.Errorf("the notes lack %q: %q", want, r.Notes)
		}
	}

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: c.DB})
	must(t, err)
	defer registry.Close()

	for _, kind := range []string{"core", "variation"} {
		if db, _ := registry.Owned("my_species", kind); db.MetaFirst(genomedb.ReleaseKey) != "115" {
			t.Errorf("the %s database has the release %q", kind, db.MetaFirst(genomedb.ReleaseKey))
		}
	}

	core, _ := registry.Owned("my_species", "core")
	for key, want := range map[string]string{
		"assembly.accession": "GCA_000000001.1", "species.taxonomy_id": "7", "species.alias": "our species",
	} {
		if got := core.MetaFirst(key); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
}

package load_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/test/kit/tabixtest"
)

const vcfHeader = "##fileformat=VCFv4.2\n#CHROM|POS|ID|REF|ALT|QUAL|FILTER|INFO\n"

// tabFile writes a file in a folder of its own. Each | is a tab.
func tabFile(t *testing.T, name, text string) string {
	return filepath.Join(tree(t, map[string]string{name: strings.ReplaceAll(text, "|", "\t")}), name)
}

func mustAdd(t *testing.T, c load.AddConfig) load.AddReport {
	t.Helper()

	report, err := load.Add(t.Context(), c)
	must(t, err)
	return report
}

// queried returns the result of a query in a database of my_species.
func queried(t *testing.T, db, kind, query string) string {
	t.Helper()

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	must(t, err)
	defer registry.Close()

	database, found := registry.Owned("my_species", kind)
	if !found {
		t.Fatalf("%s has no %s database", db, kind)
	}
	return fmt.Sprint(values(t, database, query))
}

func wantNotes(t *testing.T, notes []string, parts ...string) {
	t.Helper()

	for _, part := range parts {
		if !strings.Contains(strings.Join(notes, "\n"), part) {
			t.Errorf("the notes are %q, want %q", notes, part)
		}
	}
}

func TestAddedTableGivesTheRowsOfAWholeLoad(t *testing.T) {
	skipWithDetector(t)

	fasta := fmt.Sprintf(">MT\n%s\n>1\n%s\n>1_alt\n%s\n", strings.Repeat("C", 60), strings.Repeat("C", 200),
		strings.Repeat("C", 30))

	for _, db := range []string{"/data/", "/genome.sqlite"} {
		whole := load.GenomeConfig{DB: t.TempDir() + db, Species: "my_species", Assembly: "v1",
			Annotation: "coredb/testdata/genes.gff3", FASTA: tabFile(t, "genome.fa", fasta),
			Xrefs: "coredb/testdata/xref.tsv"}
		mustLoadGenome(t, whole)

		later := whole
		later.DB, later.Xrefs = t.TempDir()+db, ""
		mustLoadGenome(t, later)

		for range 2 {
			mustAdd(t, load.AddConfig{DB: later.DB, Xrefs: []string{whole.Xrefs}})

			for _, query := range []string{
				"SELECT * FROM {dna}", "SELECT * FROM {meta}", "SELECT * FROM {exon}", "SELECT * FROM {seq_region_attrib}",
				`SELECT synonym, db_name FROM {seq_region_synonym} LEFT JOIN {external_db} USING (external_db_id) ORDER BY 1`,
				`SELECT stable_id, dbprimary_acc, synonym FROM {gene} JOIN {xref} x ON x.xref_id = display_xref_id
					LEFT JOIN {external_synonym} USING (xref_id) ORDER BY 1, 3`,
				`SELECT stable_id, display_label FROM {transcript} LEFT JOIN {xref} ON xref_id = display_xref_id ORDER BY 1`,
				`SELECT ensembl_object_type, ensembl_id, db_name, dbprimary_acc, display_label, x.description, info_type,
					ensembl_identity, xref_identity, linkage_type FROM {object_xref} JOIN {xref} x USING (xref_id)
					JOIN {external_db} USING (external_db_id) LEFT JOIN {identity_xref} USING (object_xref_id)
					LEFT JOIN {ontology_xref} USING (object_xref_id) ORDER BY 1, 2, 3, 4, 5, 10`,
			} {
				if got, want := queried(t, later.DB, "core", query), queried(t, whole.DB, "core", query); got != want {
					t.Errorf("%s: %s gives\n%s\nwant\n%s", later.DB, query, got, want)
				}
			}
		}
	}
}

func TestAddedTableCompletesEarlierEntries(t *testing.T) {
	const header = "gene_stable_id|xref_id|xref_label|description|db_name\n"

	files := refSeqGene
	files.xrefs = header + "b1|11||first|EntrezGene\n"

	c := files.write(t, load.GenomeConfig{})
	mustLoadGenome(t, c)

	table := tabFile(t, "xref.tsv", header+"b1|11|ABC||EntrezGene\nb1|HGNC:5|ABC||HGNC\n")
	wantNotes(t, mustAdd(t, load.AddConfig{DB: c.DB, Xrefs: []string{table}}).Notes, "earlier table of this name stay")

	got := queried(t, c.DB, "core", `SELECT dbprimary_acc, display_label, x.description, xref_id = display_xref_id
		FROM {object_xref} JOIN {xref} x USING (xref_id) JOIN {gene} ON gene_id = ensembl_id
		WHERE ensembl_object_type = 'Gene' ORDER BY 1`)
	if want := "[[11 ABC first 0] [HGNC:5 ABC <nil> 1]]"; got != want {
		t.Errorf("the gene's entries are %s, want %s", got, want)
	}
}

func TestAddedVariantsKeepTheOtherFiles(t *testing.T) {
	readInPlace(t)
	skipWithDetector(t)

	for _, db := range []string{newFolder(t), ""} {
		c := genomeWithVariants(t, db)
		c.MoreVariants = []string{tabFile(t, "a.vcf", vcfHeader+"1|5|rs2|A|G|.|.|.\n")}
		mustLoadGenome(t, c)

		must(t, os.Rename(tabFile(t, "a.vcf", vcfHeader+"1|7|rs4|T|G|.|.|.\n"), c.MoreVariants[0]))
		report := mustAdd(t, load.AddConfig{DB: c.DB, Variants: []string{
			tabFile(t, "b.vcf", vcfHeader+"chr1|6|rs3|A|G|.|.|.\n"), c.MoreVariants[0],
		}})
		wantNotes(t, report.Notes, "replaces the earlier variants of a.vcf")
		if report.Variants.Short != 2 || !slices.Equal(report.KeptVariants, []string{"known.vcf.gz"}) {
			t.Errorf("the report has %+v and keeps %q, want 2 variants and known.vcf.gz", report.Variants, report.KeptVariants)
		}

		got := queried(t, c.DB, "variation", `SELECT name, in_place, first_base FROM {vcf_file}
			JOIN {vcf_chunk} ON chunk_id = last_chunk ORDER BY chunk_id`)
		if want := "[[known.vcf.gz 1 4] [a.vcf 0 7] [b.vcf 0 6]]"; got != want {
			t.Errorf("the files are %s, want %s", got, want)
		}

		if db == "" {
			converted := newFolder(t)
			mustConvert(t, load.ConvertConfig{From: c.DB, DB: converted})
			c.DB = converted
		}
		for _, d := range tidyManifest(t, c.DB).Databases {
			if d.Kind == "variation" && (d.VCFs[0].Linked.Absolute != c.Variants || d.VCFs[0].Linked.SHA256 == "") {
				t.Errorf("the kept file is listed as %+v, want %s and its checksum", d.VCFs[0].Linked, c.Variants)
			}
		}
	}
}

func TestAddedVariantsOfOneName(t *testing.T) {
	const query = `SELECT name, first_base FROM {vcf_file} JOIN {vcf_chunk} ON chunk_id = last_chunk ORDER BY chunk_id`
	record := func(position int) string { return fmt.Sprintf("%s1|%d|.|A|G|.|.|.\n", vcfHeader, position) }

	c := genomeWithVariants(t, newFolder(t))
	c.MoreVariants = []string{tabFile(t, "a.vcf", record(1)), tabFile(t, "a.vcf", record(8))}
	mustLoadGenome(t, c)

	// The second file of this name is added, and then overwritten.
	second := filepath.Join(t.TempDir(), "known.vcf.gz")
	for _, position := range []int{5, 6} {
		tabixtest.Write(t, second, strings.ReplaceAll(record(position), "|", "\t"), 1, 2, 2)
		mustAdd(t, load.AddConfig{DB: c.DB, Variants: []string{second}})

		want := fmt.Sprintf("[[known.vcf.gz 4] [a.vcf 1] [a.vcf 8] [known.vcf.gz %d]]", position)
		if got := queried(t, c.DB, "variation", query); got != want {
			t.Errorf("with a variant at %d, the files are %s, want %s", position, got, want)
		}
	}

	// A copy gives way only to a file in its own folder.
	must(t, os.Rename(tabFile(t, "a.vcf", record(4)), c.MoreVariants[1]))
	report := mustAdd(t, load.AddConfig{DB: c.DB, Variants: []string{tabFile(t, "a.vcf", record(5)), c.MoreVariants[1]}})
	wantNotes(t, report.Notes, "from another folder")

	const want = "[[known.vcf.gz 4] [a.vcf 1] [a.vcf 4] [known.vcf.gz 6] [a.vcf 5]]"
	if got := queried(t, c.DB, "variation", query); got != want {
		t.Errorf("the files are %s, want %s", got, want)
	}
}

func TestEstimateOfAnAdditionCountsTheLoadedVariants(t *testing.T) {
	skipWithDetector(t)

	for _, db := range []string{newFolder(t), ""} {
		c := oneCDS("1", "ATGAAATAG", "").write(t, load.GenomeConfig{DB: db})
		mustLoadGenome(t, c)

		var beyondCopy []int64 // a single file is extended in a copy
		add := load.AddConfig{DB: c.DB, Variants: []string{tabFile(t, "a.vcf", vcfHeader+"1|4|rs1|A|G|.|.|.\n")}}
		add.CheckDisk = func(d load.Disk) error {
			if info, err := os.Stat(c.DB); err == nil && !info.IsDir() {
				d.Needed -= info.Size()
			}
			beyondCopy = append(beyondCopy, d.Needed)
			return nil
		}
		mustAdd(t, add)
		mustAdd(t, add)

		if beyondCopy[1] <= beyondCopy[0] {
			t.Errorf("%s needs %d bytes without and with loaded variants, want more with them", c.DB, beyondCopy)
		}
	}
}

func TestRefusedAdditionsChangeNothing(t *testing.T) {
	readInPlace(t)
	c := genomeWithVariants(t, newFolder(t))
	mustLoadGenome(t, c)
	mustLoad(t, load.Config{DB: c.DB, From: tinyDumps(t, tinyGenes, "ape_core_115_1")})

	before := tidyManifest(t, c.DB)
	must(t, os.Remove(c.Variants))

	good := []string{tabFile(t, "a.vcf", vcfHeader+"1|5|rs2|A|G|.|.|.\n")}
	table := []string{tabFile(t, "a.tsv", "gene_stable_id|xref_id|db_name\np|1|HGNC\n")}
	wrongRef := []string{tabFile(t, "known.vcf.gz", vcfHeader+"1|5|rs2|C|G|.|.|.\n")}

	for want, add := range map[string]load.AddConfig{
		"several species are loaded":              {Xrefs: table},
		"which --xrefs needs":                     {Species: "ape", Xrefs: table},
		"origin data remove --species my_species": {Species: "my_species", Variants: good},
		"read from known.vcf.gz, and":             {Species: "my_species", Variants: good},
		"REF differs from the genome":             {Species: "my_species", Xrefs: table, Variants: wrongRef},
		"expected a header":                       {Species: "my_species", Xrefs: good},
		"ftp://a.invalid/a.gz is no http":         {Species: "my_species", Variants: []string{"ftp://a.invalid/a.gz"}},
	} {
		add.DB = c.DB

		_, err := load.Add(t.Context(), add)
		wantError(t, err, want)
		checkSameFiles(t, want, tidyManifest(t, c.DB), before)
	}
}

func TestReplacingAGenomeNamesWhatDiffers(t *testing.T) {
	skipWithDetector(t)

	for _, db := range []string{newFolder(t), ""} {
		files := oneCDS("1", "ATGAGAATATAA", "").withProteins(">p\nMSM\n")
		files.xrefs = "gene_stable_id|xref_id|db_name\np|1|HGNC\n"

		first := files.write(t, load.GenomeConfig{DB: db, GeneticCode: 5, Release: 115, CommonName: "pet", TaxonID: 7})
		mustLoadGenome(t, first)
		if notes := mustLoadGenome(t, first).Notes; len(notes) > 0 {
			t.Errorf("the same load again has the notes %q, want none", notes)
		}

		mustAdd(t, load.AddConfig{DB: first.DB, Variants: []string{tabFile(t, "a.vcf", vcfHeader+"1|4|rs1|A|G|.|.|.\n")}})

		second := oneCDS("1", "ATGAGAATATAA", ";Name=b").write(t, load.GenomeConfig{DB: first.DB, Assembly: "v2"})
		wantNotes(t, mustLoadGenome(t, second).Notes,
			"release of my_species from 115 to none", "assembly of my_species from v1 to v2", "taxon of my_species from 7",
			"aliases of my_species: pet", "genetic code of my_species from 5 to 1", "replaced the genes",
			"from --proteins pep.fa", "removed the cross-references", "from --xrefs xref.tsv", "from --variants a.vcf")

		dump := load.Config{DB: first.DB, From: tinyDumps(t, tinyGenes, "my_species_core_115_1"), Replace: true}
		wantNotes(t, mustLoad(t, dump).Notes, "discarded the earlier databases: my_species_core", "replaced all genes")
	}
}

func TestNotesOnTheHeadersOfAddedVariants(t *testing.T) {
	skipWithDetector(t)

	c := genomeWithVariants(t, newFolder(t))
	mustLoadGenome(t, c)

	for i, step := range []struct {
		header, note string
		isNoted      bool
	}{
		{`##INFO=<ID=CSQ,Description="VEP. Format: Allele|Gene">`, "not served", false},
		{`##INFO=<ID=CSQ,Description="VEP. Format: Allele|gnomAD_AF_afr|CLIN_SIG">`, "gnomAD_AF_afr, CLIN_SIG", true},
		{"##source=ensembl;version=90;url=x", "one base", true},
		{"##source=ensembl;version=91;url=x", "one base", false},
		{"##source=ensembl;version=98;url=x", "one base", false},
		{"##source=ensembl;version=99;url=x", "one base", true},
		{"##fileDate=2024-01-07\n##source=ClinVar", "warning", false},
		{"##source=ClinVar\n##fileDate=2024-01-07", "warning", false},
		{"##fileDate=2025-01-06\n##source=ClinVar", "warning", false},
		{"##source=ClinVar", "origin data remove --species my_species", true},
	} {
		name := fmt.Sprintf("%d.vcf", i)
		text := step.header + "\n" + strings.ReplaceAll(vcfHeader+"1|5|rs2|A|G|.|.|.\n", "|", "\t")
		path := filepath.Join(tree(t, map[string]string{name: text}), name)

		notes := mustAdd(t, load.AddConfig{DB: c.DB, Variants: []string{path}, Older: vcfscan.KeepOlder}).Notes
		if strings.Contains(strings.Join(notes, "\n"), step.note) != step.isNoted {
			t.Errorf("%q has the notes %q, want %q among them: %v", step.header, notes, step.note, step.isNoted)
		}
	}
}

package biomart

import (
	"cmp"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/holdings"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/kit/sharedtest"
)

// gencodeGTF has a named gene with two transcripts, of which the shorter is canonical, and a gene without a name. Each
// "#" stands for ten zeros.
var gencodeGTF = strings.ReplaceAll(`chr22|HAVANA|exon|1|9|.|+|.|gene_id "ENSG#1.2"; transcript_id "ENST#1.1"; `+
	`gene_type "lncRNA"; transcript_type "lncRNA"; gene_name "ALPHA"; hgnc_id "HGNC:5"; transcript_name "ALPHA-201"; `+
	`exon_id "ENSE#1.1"; transcript_support_level "1"; tag "Ensembl_canonical";
chr22|HAVANA|exon|1|16|.|+|.|gene_id "ENSG#1.2"; transcript_id "ENST#2.1"; exon_id "ENSE#2.1";
chrUn_KI270742v1|ENSEMBL|exon|1|16|.|+|.|gene_id "ENSG#3.1"; transcript_id "ENST#3.1"; gene_name "ENSG#3"; `+
	`transcript_name "ENST#3"; exon_id "ENSE#3.1"; tag "Ensembl_canonical";
`, "#", "0000000000")

// files describes a genome to load. Without a species and an assembly, it is human GRCh38.
type files struct {
	species, assembly, name, annotation string

	isOld bool // as an earlier version stored it
}

func (f files) open(t *testing.T) *genomedb.Registry {
	dir := t.TempDir()
	c := load.GenomeConfig{DB: dir + "/genome.sqlite", Species: cmp.Or(f.species, human),
		Assembly: cmp.Or(f.assembly, "GRCh38"), Annotation: filepath.Join(dir, cmp.Or(f.name, "genes.gtf")),
		FASTA: dir + "/genome.fa"}

	var fasta string
	for _, name := range []string{"chr22", "chrY", "chrM", "chrUn_KI270742v1"} {
		fasta += ">" + name + "\nCCATGGCCGCCTAAGGTTTT\n"
	}
	for path, text := range map[string]string{c.Annotation: strings.ReplaceAll(f.annotation, "|", "\t"), c.FASTA: fasta} {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return openLoaded(t, c, f.isOld)
}

func openLoaded(t *testing.T, c load.GenomeConfig, isOld bool) *genomedb.Registry {
	if _, err := load.Genome(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	if isOld {
		removeStatedKey(t, c.DB)
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: c.DB})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

func removeStatedKey(t *testing.T, path string) {
	db, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	var table string
	err = db.QueryRow("SELECT name FROM sqlite_schema WHERE type = 'table' AND name LIKE '%core%.meta'").Scan(&table)
	if err == nil {
		_, err = db.Exec(`DELETE FROM "`+table+`" WHERE meta_key = ?`, genomedb.StatedKey)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// sortedRows returns the rows of a query of the only dataset. Commas separate cells, spaces rows, and "#" is ten zeros.
func sortedRows(t *testing.T, genome *genomedb.Registry, query string) (string, error) {
	q := shortQuery(t, strings.ReplaceAll(query, "#", "0000000000"))
	q.Datasets[0].Name = genome.Species()[0].Name + mainSuffix

	text, err := resultOf(t, genome, q)
	rows := slices.Sorted(slices.Values(strings.Fields(strings.NewReplacer("\t", ",", " ", "_").Replace(text))))
	return strings.ReplaceAll(strings.Join(rows, " "), "0000000000", "#"), err
}

func TestColumnsHaveEnsemblsValuesOrAreRefused(t *testing.T) {
	const refused = "refused"
	const canonicals = "ensembl_transcript_id; transcript_is_canonical+"

	without := func(words ...string) string {
		text := gencodeGTF
		for _, word := range words {
			text = strings.ReplaceAll(text, word, "other")
		}
		return text
	}
	onY := `chrY|HAVANA|exon|1|9|.|+|.|gene_id "ENSG00000000001.2_PAR_Y"; transcript_id "ENST00000000001.1_PAR_Y"; ` +
		`gene_name "ALPHA"; exon_id "ENSE00000000001.1";` + "\n"

	for name, c := range map[string]struct {
		files
		results map[string]string
	}{
		"GENCODE": {files{annotation: gencodeGTF}, map[string]string{
			"chromosome_name external_gene_name external_gene_source":              "22,ALPHA,HGNC_Symbol KI270742.1,,",
			"ensembl_gene_id external_transcript_name; chromosome_name=KI270742.1": "ENSG#3,",
			"ensembl_gene_id; chromosomal_region=KI270742.1:1:5,chr22:1:5":         "ENSG#1 ENSG#3",
			"ensembl_gene_id; external_gene_name=ENSG#3":                           "",
			"ensembl_transcript_id; transcript_tsl+":                               "ENST#1",
			"ensembl_exon_id gene_biotype; external_gene_name=ALPHA":               "ENSE#1,lncRNA ENSE#2,lncRNA",
			canonicals: "ENST#1 ENST#3",

			"source":                          refused,
			"ensembl_gene_id; source=havana":  refused,
			"transcript_source":               refused,
			"transcript_tsl":                  refused,
			"external_transcript_source_name": refused,
		}},
		"copy on Y": {files{annotation: gencodeGTF + onY}, map[string]string{
			"ensembl_gene_id; external_gene_name=ALPHA": "ENSG#1",
			"COUNT": "2",
		}},
		"UCSC's name of the assembly": {files{assembly: "hg38", annotation: gencodeGTF}, map[string]string{
			"chromosome_name": "22 KI270742.1",
		}},
		"no tags, types or IDs": {files{annotation: without("Ensembl_canonical", "_type", "exon_id", "hgnc_id")},
			map[string]string{
				canonicals:                        refused,
				"transcript_is_canonical":         refused,
				"gene_biotype":                    refused,
				"transcript_biotype":              refused,
				"ensembl_gene_id; biotype=lncRNA": refused,
				"ensembl_exon_id":                 refused,
				"external_gene_source":            refused,
				"external_gene_db":                refused,
			}},
		"no versions": {files{annotation: strings.NewReplacer(`.1"`, `"`, `.2"`, `"`).Replace(gencodeGTF)},
			map[string]string{"ensembl_gene_id_version": refused, "ensembl_transcript_id_version": refused}},
		"one gene lacks its tag": {files{annotation: strings.Replace(gencodeGTF, "Ensembl_canonical", "basic", 1)},
			map[string]string{canonicals: refused}},
		"stored earlier, with tags": {files{annotation: gencodeGTF, isOld: true}, map[string]string{
			canonicals: "ENST#1 ENST#3",
			"chromosome_name external_gene_name gene_biotype; hgnc_symbol=ALPHA": "22,ALPHA,lncRNA",
		}},
		"stored earlier, without tags": {files{annotation: without("Ensembl_canonical"), isOld: true},
			map[string]string{canonicals: refused}},
		"stored earlier, with MANE's tags": {
			files{annotation: strings.ReplaceAll(gencodeGTF, "Ensembl_canonical", "MANE_Select"), isOld: true},
			map[string]string{canonicals: refused}},
		"a file of Ensembl": {files{species: "avis_ficta", assembly: "A1", name: "Avis_ficta.A1.90.gtf",
			annotation: without("Ensembl_canonical")}, map[string]string{canonicals: refused}},
		"IDs of a rare species": {files{species: "avis_ficta", assembly: "A1",
			annotation: strings.ReplaceAll(without("Ensembl_canonical"), `"ENS`, `"ENSAFI`)},
			map[string]string{canonicals: refused}},
		"a lab's assembly": {files{assembly: "Lab1", annotation: without("Ensembl_canonical")}, map[string]string{
			"chromosome_name external_gene_name source": "chr22,ALPHA,HAVANA chrUn_KI270742v1,ENSG#3,ENSEMBL",
			canonicals: "ENST#2 ENST#3",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			genome := c.open(t)

			for query, want := range c.results {
				got, err := sortedRows(t, genome, query)
				if err != nil && advice.EndsInCommand(err.Error()) {
					got = refused
				}
				if got != want {
					t.Errorf("%s: got %q and the error %v, want %q", query, got, err, want)
				}
			}
		})
	}
}

// Ensembl's release 111 and GENCODE 44, which is release 110, have the same genes here. The former is stored as an
// earlier version did.
func TestGENCODEAgreesWithEnsembl(t *testing.T) {
	open := func(name string, isOld bool) *genomedb.Registry {
		path := sharedtest.Path(t, "genomes/human-chr22/"+name)
		return openLoaded(t, load.GenomeConfig{DB: t.TempDir() + "/genome.sqlite", Species: human, Assembly: "GRCh38",
			Annotation: path, FASTA: filepath.Dir(path) + "/genome.fa.gz"}, isOld)
	}
	gencode, ensembl := open("gencode44.gtf.gz", false), open("ensembl111.gtf.gz", true)

	compared := map[string]bool{}
	for _, a := range humanSchema(t, gencode).attributes {
		if a.pointer || a.sequence != nil || a.pages == homologPage || strings.HasPrefix(a.description, "Another") {
			continue
		}

		query := "ensembl_transcript_id " + a.name
		got, err := sortedRows(t, gencode, query)
		if err != nil {
			continue
		}
		want, err := sortedRows(t, ensembl, query)
		if err != nil {
			continue
		}

		compared[a.name] = true
		known := strings.Fields(want)
		wrong := slices.DeleteFunc(strings.Fields(got), func(row string) bool {
			_, found := slices.BinarySearch(known, row)
			return found || strings.Contains(row, "ODF3B") // release 111 renamed this gene
		})
		if len(wrong) > 0 {
			t.Errorf("%s: Ensembl's file gives none of these %d rows: %.200s", a.name, len(wrong), fmt.Sprint(wrong))
		}
	}

	for _, name := range []string{"chromosome_name", "external_gene_name", "transcript_is_canonical", "ensembl_exon_id"} {
		if !compared[name] {
			t.Errorf("%s is refused, want its values", name)
		}
	}
}

func TestEnsemblsNamesOfSequences(t *testing.T) {
	for _, c := range []struct {
		species, names, want string
		length               int64
	}{
		{human, "chrX", "X", 1},
		{human, "chrM", "MT", 16_569},
		{human, "chrM", "", 16_571},
		{human, "NC_000022.11 22 chr22", "22", 1},
		{human, "chr1_KI270706v1_random", "KI270706.1", 1},
		{human, "chrUn_gl000220", "GL000220.1", 1},
		{human, "HSCHR6_MHC_APD_CTG1 chr6_GL000250v2_alt", "", 1},
		{human, "chrEBV", "", 1},
		{"drosophila_melanogaster", "chr2L", "2L", 1},
		{"drosophila_melanogaster", "chrM", "mitochondrion_genome", 1},
		{"saccharomyces_cerevisiae", "chrXIV", "XIV", 1},
		{"saccharomyces_cerevisiae", "chrM", "Mito", 1},
		{"arabidopsis_thaliana", "ChrC", "Pt", 1},
		{"oryza_sativa", "chr01", "1", 1},
	} {
		names := strings.Fields(c.names)

		var synonyms []holdings.Synonym
		for _, name := range names[1:] {
			synonyms = append(synonyms, holdings.Synonym{Name: name})
		}

		if got := ensemblName(c.species, holdings.Sequence{Name: names[0], Length: c.length}, synonyms); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestMetadataOfAnAnnotation(t *testing.T) {
	annotation := strings.NewReplacer("HAVANA", "havana", "ENSEMBL", "insdc").Replace(gencodeGTF)
	annotated := files{annotation: annotation}.open(t)

	for _, c := range []struct {
		genome     *genomedb.Registry
		kind, want string
	}{
		{annotated, "filters", "\t[22,KI270742.1,MT,Y]\t"},
		{annotated, "filters", "\tSource (gene)\t[havana,insdc]\t"},
		{annotated, "filters", "\tSource (transcript)\t[havana,insdc]\t"},
		{annotatedGenome(t, oneGeneGFF3, geneSetTable), "filters", "\tGO Evidence code\t[IPI]\t"},
		{annotated, "registry", `database="ensembl_mart" default="1" displayName="Ensembl Genes" `},
	} {
		got := metadataText(t, c.genome, martquery.Metadata{Type: c.kind, Dataset: humanDataset})
		if !strings.Contains(got, c.want) {
			t.Errorf("type=%s lacks %q: %.2000s", c.kind, c.want, got)
		}
	}
}

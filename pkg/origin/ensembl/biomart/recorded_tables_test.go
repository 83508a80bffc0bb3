package biomart_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/sharedtest"
)

// recording is a table that Ensembl's BioMart sent. Its first row is the header.
type recording [][]string

func readRecording(t *testing.T, name string) recording {
	t.Helper()

	text, err := os.ReadFile(sharedtest.Path(t, "biomart/"+name))
	if err != nil {
		t.Fatal(err)
	}
	if strings.HasSuffix(name, ".gz") {
		reader, err := gzip.NewReader(bytes.NewReader(text))
		if err == nil {
			text, err = io.ReadAll(reader)
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	separator := "\t"
	if strings.HasSuffix(name, ".csv") {
		separator = ","
	}

	// Some copies lack the empty cells at the ends of lines.
	var table recording
	for line := range strings.Lines(string(text)) {
		cells := strings.Split(strings.TrimSuffix(line, "\n"), separator)
		for len(table) > 0 && len(cells) < len(table[0]) {
			cells = append(cells, "")
		}
		table = append(table, cells)
	}
	return table
}

// where keeps the header, and the rows whose cell in a column passes.
func (r recording) where(column int, pass func(string) bool) recording {
	kept := recording{r[0]}
	for _, row := range r[1:] {
		if pass(row[column]) {
			kept = append(kept, row)
		}
	}
	return kept
}

// lines returns the header and the rows, cut down to some columns.
func (r recording) lines(columns ...int) []string {
	var lines []string
	for _, row := range r {
		var cells []string
		for _, column := range columns {
			cells = append(cells, row[column])
		}
		lines = append(lines, strings.Join(cells, "\t"))
	}
	return lines
}

// filter returns a filter with the values of a column.
func (r recording) filter(name string, column int) string {
	return name + "=" + strings.Join(slices.Compact(r.lines(column)[1:]), ",")
}

// xrefs returns rows for a table of cross-references. The column transcript is -1 for a gene's entries.
func (r recording) xrefs(database string, gene, transcript, accession int) string {
	var rows strings.Builder
	for _, row := range r[1:] {
		owner := "-"
		if transcript >= 0 {
			owner = row[transcript]
		}
		if row[accession] != "" {
			fmt.Fprintf(&rows, "%s\t%s\t-\t%s\t%s\tDIRECT\t-\t-\t-\n", row[gene], owner, row[accession], database)
		}
	}
	return rows.String()
}

func writeInput(t *testing.T, name, text string) string {
	t.Helper()

	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// realGenome returns the settings that load an annotation of the reference data.
func realGenome(t *testing.T, species, annotation string) load.GenomeConfig {
	path := sharedtest.Path(t, "genomes/"+annotation)
	return load.GenomeConfig{Species: species, Annotation: path, FASTA: filepath.Join(filepath.Dir(path), "genome.fa.gz")}
}

// loadWithXrefs loads a genome and the rows of [recording.xrefs].
func loadWithXrefs(t *testing.T, config load.GenomeConfig, xrefs string) genomedb.Config {
	t.Helper()

	const header = "gene_stable_id\ttranscript_stable_id\tprotein_stable_id\txref\tdb_name\tinfo_type\tsource_identity\t" +
		"xref_identity\tlinkage_type\n"
	config.DB, config.Assembly, config.Release = filepath.Join(t.TempDir(), "genome.sqlite"), "Test1", 115
	config.Xrefs = writeInput(t, "xrefs.tsv", header+xrefs)

	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return genomedb.Config{SQLite: config.DB}
}

// requireRecorded compares the header and the rows of a query with the lines of a recording.
func (r reference) requireRecorded(t *testing.T, s selection, want []string) {
	t.Helper()

	header, rows := r.table(t, s)
	if header != want[0] {
		t.Errorf("header %q, want %q", header, want[0])
	}
	requireRows(t, s.attributes, rows, want[1:])
}

const (
	entrezHeading = "NCBI gene (formerly Entrezgene) ID"
	placeColumns  = "chromosome_name start_position end_position strand gene_biotype"
)

// TestRecordedYeast compares the genes of release 115 with tables of release 96. The GTF has no descriptions, NCBI IDs
// or orthologues. The last two are loaded from the tables, which thus test the rows that they multiply to.
func TestRecordedYeast(t *testing.T) {
	t.Parallel()

	genes := readRecording(t, "yeast-96-genes.tsv.gz")
	others := readRecording(t, "yeast-96-genes-without-domains.tsv.gz")
	genes[0][2], others[0][8] = entrezHeading, entrezHeading

	config := realGenome(t, "saccharomyces_cerevisiae", "yeast/ensembl115.gtf.gz")
	xrefs := genes.xrefs("EntrezGene", 0, -1, 2) + others.xrefs("EntrezGene", 0, -1, 8)
	data := loadWithXrefs(t, config, xrefs)

	orthologues := readRecording(t, "yeast-96-human-orthologues.tsv.gz")
	loadYeastOrthologues(t, data.SQLite, orthologues)
	r := openReference(t, data)

	const columns = "ensembl_gene_id entrezgene_id " + placeColumns
	r.requireRecorded(t, selection{"scerevisiae", columns, genes.filter("ensembl_gene_id", 0)},
		genes.lines(0, 2, 3, 4, 5, 6, 7))
	r.requireRecorded(t, selection{"scerevisiae", columns, others.filter("ensembl_gene_id", 0)},
		others.lines(0, 8, 2, 3, 4, 5, 7))

	// This table was exported with a list of IDs, so its order counts.
	backwards := others.lines(0)[1:]
	slices.Reverse(backwards)
	_, rows := r.table(t, selection{"scerevisiae", "ensembl_gene_id " + placeColumns,
		"ensembl_gene_id=" + strings.Join(backwards, ",")})
	if diff := cmp.Diff(slices.Compact(others.lines(0, 2, 3, 4, 5, 7)[1:]), rows); diff != "" {
		t.Errorf("the order of the genes without domains (-recorded +got)\n%s", diff)
	}

	r.requireRecorded(t, selection{"scerevisiae", "ensembl_gene_id hsapiens_homolog_ensembl_gene " +
		"hsapiens_homolog_perc_id_r1 hsapiens_homolog_orthology_confidence", orthologues.filter("ensembl_gene_id", 0)},
		orthologues.lines(0, 1, 3, 4))
}

// loadYeastOrthologues loads the recorded pairs. As at Ensembl, each is in the file of only one of its species.
func loadYeastOrthologues(t *testing.T, db string, recorded recording) {
	t.Helper()

	const header = "gene_stable_id protein_stable_id species identity homology_type homology_gene_stable_id " +
		"homology_protein_stable_id homology_species homology_identity is_high_confidence\n"
	lines := [2][]string{{header}, {header}}

	for i, row := range recorded.where(1, func(id string) bool { return id != "" })[1:] {
		members := [2]string{
			fmt.Sprintf("%s %[1]s saccharomyces_cerevisiae 1", row[0]),
			fmt.Sprintf("%s %[1]s.p homo_sapiens %s", row[1], row[3]),
		}
		own := i % 2
		lines[own] = append(lines[own], members[own]+" ortholog_many2many "+members[1-own]+" "+row[4]+"\n")
	}

	config := load.AddConfig{DB: db}
	for _, file := range lines {
		text := strings.ReplaceAll(strings.Join(file, ""), " ", "\t")
		path := writeInput(t, "Compara.115.protein_default.homologies.tsv", text)
		config.Homologies = append(config.Homologies, load.HomologyFile{Path: path})
	}
	if _, err := load.Add(t.Context(), config); err != nil {
		t.Fatal(err)
	}
}

func TestRecordedMitochondrion(t *testing.T) {
	t.Parallel()
	isMT := func(name string) bool { return name == "MT" }

	genes := readRecording(t, "human-109-genes-22-MT.tsv").where(3, isMT)
	config := realGenome(t, "homo_sapiens", "human-mt/ensembl.gff3.gz")
	r := openReference(t, loadWithXrefs(t, config, genes.xrefs("EntrezGene", 0, -1, 1)))

	// This copy has attribute names as its header, and descriptions without their source.
	rows := r.humanRows(t, strings.Join(genes[0], " "), "")
	source := regexp.MustCompile(` \[Source:HGNC Symbol;Acc:HGNC:\d+\]$`)
	for i, row := range rows {
		if !source.MatchString(row) {
			t.Errorf("no source in %q", row)
		}
		rows[i] = source.ReplaceAllString(row, "")
	}
	requireRows(t, "genes", rows, genes.lines(0, 1, 2, 3, 4, 5, 6, 7, 8)[1:])

	content := readRecording(t, "human-gc-22-MT.csv").where(1, func(name string) bool {
		return strings.HasPrefix(name, "MT-")
	})
	requireRows(t, "GC content", r.humanRows(t, "ensembl_gene_id external_gene_name percentage_gene_gc_content", ""),
		content.lines(0, 1, 2)[1:])

	const proline = "ensembl_gene_id=ENSG00000210196"
	r.requireRecorded(t, selection{"hsapiens",
		"chromosome_name start_position end_position ensembl_gene_id hgnc_symbol hgnc_id gene_biotype", proline},
		readRecording(t, "human-schug-genes.tsv").where(0, isMT).lines(0, 1, 2, 3, 4, 5, 6))
	r.requireRecorded(t, selection{"hsapiens", exonColumns, proline},
		readRecording(t, "human-schug-exons.tsv").where(0, isMT).lines(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11))

	transcripts := readRecording(t, "human-scout-transcripts-22-MT.tsv").where(0, isMT)
	r.requireRecorded(t, selection{"hsapiens", transcriptColumns, transcripts.filter("ensembl_gene_id", 1)},
		transcripts.lines(0, 1, 2, 3, 4))
}

// TestRecordedChromosome22 compares the genes of release 111 with tables of release 109 and older.
func TestRecordedChromosome22(t *testing.T) {
	t.Parallel()
	is22 := func(name string) bool { return name == "22" }

	genes := readRecording(t, "human-109-genes-22-MT.tsv").where(3, is22)
	transcripts := readRecording(t, "human-scout-transcripts-22-MT.tsv").where(0, is22)

	xrefs := genes.xrefs("EntrezGene", 0, -1, 1) + transcripts.xrefs("RefSeq_mRNA", 1, 2, 5) +
		transcripts.xrefs("RefSeq_mRNA_predicted", 1, 2, 6)
	r := openReference(t, loadWithXrefs(t, realGenome(t, "homo_sapiens", "human-chr22/ensembl111.gtf.gz"), xrefs))

	requireRows(t, "IDs", r.humanRows(t, "ensembl_gene_id entrezgene_id", ""), genes.lines(0, 1)[1:])

	changed := []string{"ENSG00000073146", "ENSG00000177989", "ENSG00000235347"} // one start and two names
	same := genes.where(0, func(id string) bool { return !slices.Contains(changed, id) })
	requireRows(t, "genes", r.humanRows(t, "ensembl_gene_id external_gene_name "+placeColumns,
		same.filter("ensembl_gene_id", 0)), same.lines(0, 2, 3, 4, 5, 6, 7)[1:])

	// Most of these transcripts have other ends today.
	r.requireRecorded(t, selection{"hsapiens",
		"chromosome_name ensembl_gene_id ensembl_transcript_id refseq_mrna refseq_mrna_predicted",
		transcripts.filter("ensembl_transcript_id", 2)}, transcripts.lines(0, 1, 2, 5, 6))
}

const (
	transcriptColumns = "chromosome_name ensembl_gene_id ensembl_transcript_id transcript_start transcript_end"
	exonColumns       = "chromosome_name ensembl_gene_id ensembl_transcript_id ensembl_exon_id exon_chrom_start " +
		"exon_chrom_end 5_utr_start 5_utr_end 3_utr_start 3_utr_end strand rank"
)

// TestRecordedExons rebuilds five genes from their recorded exons, because no annotation of the reference data has
// them. The annotation gets only exons and coding parts. Ranks, UTRs and the ends of transcripts must follow.
func TestRecordedExons(t *testing.T) {
	t.Parallel()

	exons := readRecording(t, "human-schug-exons.tsv")
	transcripts := readRecording(t, "human-schug-transcripts.tsv")

	// Each gene moves to the start of its chromosome, which can then be short.
	offsets := map[string]int{"1": 11_780_000, "5": 80_620_000, "11": 72_180_000, "17": 28_390_000, "MT": 0}
	number := func(cell string) int {
		n, _ := strconv.Atoi(cell)
		return n
	}
	move := func(table recording, columns ...int) {
		for _, row := range table[1:] {
			for _, column := range columns {
				if row[column] != "" {
					row[column] = strconv.Itoa(number(row[column]) - offsets[row[0]])
				}
			}
		}
	}
	move(exons, 4, 5, 6, 7, 8, 9)
	move(transcripts, 3, 4)

	hasUTR := map[string]bool{}
	for _, row := range exons[1:] {
		hasUTR[row[2]] = hasUTR[row[2]] || row[6] != "" || row[8] != ""
	}

	var annotation, fasta strings.Builder
	for name := range offsets {
		fmt.Fprintf(&fasta, ">%s\n%s\n", name, strings.Repeat("C", 40_000))
	}
	for _, row := range exons[1:] {
		strand := map[string]string{"1": "+", "-1": "-"}[row[10]]
		write := func(kind string, start, end int) {
			fmt.Fprintf(&annotation, "%s\ttest\t%s\t%d\t%d\t.\t%s\t.\tgene_id %q; transcript_id %q; exon_id %q;\n",
				row[0], kind, start, end, strand, row[1], row[2], row[3])
		}
		start, end := number(row[4]), number(row[5])
		write("exon", start, end)

		left, right := row[6:8], row[8:10]
		if strand == "-" {
			left, right = right, left
		}
		if left[0] != "" {
			start = number(left[1]) + 1
		}
		if right[0] != "" {
			end = number(right[0]) - 1
		}
		if hasUTR[row[2]] && start <= end {
			write("CDS", start, end)
		}
	}

	config := load.GenomeConfig{Species: "homo_sapiens", Annotation: writeInput(t, "genes.gtf", annotation.String()),
		FASTA: writeInput(t, "genome.fa", fasta.String())}
	xrefs := transcripts.xrefs("RefSeq_mRNA", 1, 2, 5) + transcripts.xrefs("RefSeq_mRNA_predicted", 1, 2, 6)
	r := openReference(t, loadWithXrefs(t, config, xrefs))

	const chromosomes = "chromosome_name=1,5,11,17,MT"
	r.requireRecorded(t, selection{"hsapiens", exonColumns, chromosomes},
		exons.lines(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11))
	r.requireRecorded(t, selection{"hsapiens", transcriptColumns + " refseq_mrna refseq_mrna_predicted", chromosomes},
		transcripts.lines(0, 1, 2, 3, 4, 5, 6))
}

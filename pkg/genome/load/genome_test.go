package load_test

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/feature"
)

// genomeTexts is the content of a genome's files. In the annotation and the xrefs, a bar stands for a tab.
type genomeTexts struct {
	annotation, fasta, proteins, xrefs string
}

// oneCDS is a sequence that is the CDS p from its first base to its last.
func oneCDS(sequence, bases, attributes string) genomeTexts {
	return genomeTexts{
		annotation: fmt.Sprintf("%s|s|CDS|1|%d|.|+|0|ID=p%s\n", strings.Fields(sequence)[0], len(bases), attributes),
		fasta:      ">" + sequence + "\n" + bases + "\n",
	}
}

func (g genomeTexts) withProteins(text string) genomeTexts {
	g.proteins = text
	return g
}

// write writes the files, and completes c with their paths and with names.
func (g genomeTexts) write(t testing.TB, c load.GenomeConfig) load.GenomeConfig {
	dir := t.TempDir()
	file := func(name, text string) string {
		if text == "" {
			return ""
		}

		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "|", "\t")), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}

	c.Annotation, c.FASTA = file("genes.gff3", g.annotation), file("genome.fa", g.fasta)
	c.Proteins, c.Xrefs = file("pep.fa", g.proteins), file("xref.tsv", g.xrefs)
	c.DB = cmp.Or(c.DB, filepath.Join(dir, "genome.sqlite"))
	c.Species, c.Assembly = cmp.Or(c.Species, "my_species"), cmp.Or(c.Assembly, "v1")
	return c
}

func loadAndOpen(t *testing.T, c load.GenomeConfig) (load.GenomeReport, *feature.Finder) {
	t.Helper()
	report, err := load.Genome(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: c.DB})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { registry.Close() })
	return report, &feature.Finder{Genome: registry}
}

func findFeature(t *testing.T, finder *feature.Finder, id, objectType string) *feature.Object {
	t.Helper()
	found, refused, err := finder.Find(t.Context(), []string{id}, feature.Filter{Type: objectType})
	if found[id] == nil {
		t.Fatalf("%s: %v, %v", id, refused[id], err)
	}
	return found[id]
}

// withUTRs returns one transcript, p, whose CDS follows the given bases and has a 3' UTR.
func withUTRs(before, cds string) genomeTexts {
	bases := before + cds + "CCCC"

	return genomeTexts{
		annotation: fmt.Sprintf("1|s|mRNA|1|%[1]d|.|+|.|ID=p\n1|s|exon|1|%[1]d|.|+|.|Parent=p\n"+
			"1|s|CDS|%d|%d|.|+|0|Parent=p\n", len(bases), len(before)+1, len(before+cds)),
		fasta: ">1\n" + bases + "\n",
	}
}

func TestGenomeProteins(t *testing.T) {
	skipWithDetector(t)

	type config = load.GenomeConfig
	for name, c := range map[string]struct {
		files   genomeTexts
		config  config
		protein string
		report  string
	}{
		"inner stop":          {oneCDS("1", "ATGTGAAAATAA", ""), config{}, "M*K", "InnerStops:[p]"},
		"code of the file":    {oneCDS("1", "ATGTGAAAATAA", ";transl_table=4"), config{GeneticCode: 6}, "MWK", "no effect"},
		"code of the header":  {oneCDS("c [gcode=11]", "gtgaaataa", ""), config{}, "MK", ""},
		"code of the flag":    {oneCDS("1", "ATGTAAAAATGA", ""), config{GeneticCode: 6}, "MQK", ""},
		"yeast mitochondrion": {oneCDS("Mito", "ATGCTTTGATAA", ""), config{Species: "Yeast"}, "MTW", "genetic code 3"},
		"other mitochondrion": {oneCDS("chrM", "ATGAGATGATAA", ""), config{}, "MSW", "is a guess"},
		"edited start":        {oneCDS("Pt", "ACGAAATAA", ""), config{}, "MK", "methionines"},
		"no start":            {oneCDS("1", "GTGAAATAA", ""), config{}, "VK", "cds_start_NF"},
		"no stop":             {oneCDS("1", "ATGAAAAA", ""), config{}, "MK", "cds_end_NF"},
		"partial at TTG":      {oneCDS("1", "TTGAAATAA", ";partial=true;start_range=.,1"), config{}, "LK", ""},
		"open frame at ATC":   {withUTRs("C", "ATCAAATAA"), config{}, "IK", "cds_start_NF"},
		"open frame at CTG":   {withUTRs("", "CTGAAATAA"), config{}, "LK", "cds_start_NF"},
		"open frame at TTG":   {withUTRs("CC", "TTGAAATAA"), config{}, "LK", "cds_start_NF"},
		"ATC after a UTR":     {withUTRs("CCC", "ATCAAATAA"), config{}, "MK", "methionines"},
		"CTG without UTRs":    {oneCDS("1", "CTGAAATAA", ""), config{}, "MK", ""},
		"code of one sequence": {oneCDS("1", "ATGTGAAAATAA", ";transl_table=11"),
			config{GeneticCodes: map[string]int{"chr1": 25}}, "MGK", ""},
		"selenocysteine": {oneCDS("1", "ATGTGAAAATAA", ";transl_except=(pos:4..6%2Caa:Sec)"), config{}, "MUK",
			"InnerStops:[]"},
		"published edit":   {oneCDS("1", "ATGTGAAAATAA", "").withProteins(">p\nMUK*\n"), config{}, "MUK", "Edited:[p]"},
		"published longer": {oneCDS("1", "ATGAAATAA", "").withProteins(">p\nMKK\n"), config{}, "MK", "Different:[p]"},
		"partial codon": {genomeTexts{annotation: "1|s|CDS|1|7|.|+|1|ID=p\n", fasta: ">1\nCAAATAA\n", proteins: ">p\nK\n"},
			config{}, "XK", "Equal:1"},
		"stop after the CDS": {genomeTexts{annotation: "1|s|CDS|4|9|.|-|0|ID=p\n", fasta: ">chr1\nTTATTTCAT\n"},
			config{}, "MK", "stop codons right after"},
		"across the origin": {genomeTexts{annotation: "c|s|CDS|9|17|.|+|0|ID=p\n##FASTA\n>c\nAATAACCCATGA\n"},
			config{}, "MK", "circular"},
		"missing sequence": {genomeTexts{annotation: "1|s|CDS|1|9|.|+|0|ID=p\n2|s|CDS|1|9|.|+|0|ID=q\n",
			fasta: ">1\nATGAAATAA"}, config{AllowMissingSequences: true}, "MK", "FASTA file lacks Count:1"},
	} {
		t.Run(name, func(t *testing.T) {
			report, finder := loadAndOpen(t, c.files.write(t, c.config))

			p := findFeature(t, finder, "p", "Translation")
			sequences := p.Reader.SequencesOf(p.Reader.Assembly.Bases)
			protein, err := sequences.Protein(t.Context(), p.Protein.Transcript, p.Protein.Translation)
			if err != nil || string(protein) != c.protein {
				t.Errorf("the protein is %s (%v), want %s", protein, err, c.protein)
			}

			text := fmt.Sprintf("%+v %+v", report, report.Published)
			if !strings.Contains(text, c.report) {
				t.Errorf("the report lacks %q: %s", c.report, text)
			}
		})
	}
}

// The loader reads bases back from the pages that it wrote. These genes cross the borders of pieces and of pages.
func TestGenomeTranslatesLongSequences(t *testing.T) {
	random := rand.New(rand.NewPCG(26, 0))
	var files genomeTexts

	const genes = 12
	for i := range genes {
		var bases, residues []byte
		for range 1 + random.IntN(100_000) {
			choice := random.IntN(3)
			bases = append(bases, []string{"GCT", "AAA", "TGG"}[choice]...)
			residues = append(residues, "AKW"[choice])
		}

		gene := oneCDS(fmt.Sprint("s", i), "ATG"+string(bases)+"TAA", fmt.Sprint(i))
		files.annotation += gene.annotation
		files.fasta += gene.fasta
		files.proteins += fmt.Sprintf(">p%d\nM%s\n", i, residues)
	}

	report, _ := loadAndOpen(t, files.write(t, load.GenomeConfig{}))
	if report.Published.Equal != genes {
		t.Errorf("got %+v, want %d equal", report.Published, genes)
	}
}

var refSeqGene = genomeTexts{
	annotation: `1|s|gene|1|9|.|+|.|ID=gene-abc;Name=ABC;locus_tag=b1
1|s|mRNA|1|9|.|+|.|ID=rna-NM_000001.2;Parent=gene-abc;transcript_id=NM_000001.2
1|s|CDS|1|9|.|+|0|ID=cds-NP_000001.3;Parent=rna-NM_000001.2;protein_id=NP_000001.3
1|s|lnc_RNA|1|6|.|+|.|ID=transcript:T2;Parent=gene-abc;tag=MANE Select
`,
	fasta: ">1\nATGAAATAA\n",
}

func TestGenomeIDs(t *testing.T) {
	_, finder := loadAndOpen(t, refSeqGene.write(t, load.GenomeConfig{}))

	for objectType, ids := range map[string]string{
		"Gene":        "gene-abc b1 GENE-ABC",
		"Transcript":  "NM_000001 NM_000001.2 rna-NM_000001.2 rna-NM_000001 T2 T2. transcript:T2",
		"Translation": "NP_000001 NP_000001.3 cds-NP_000001.3",
		"Exon":        "T2-E1",
	} {
		for id := range strings.FieldsSeq(ids) {
			found := findFeature(t, finder, id, "")
			if found.Type != objectType {
				t.Errorf("%s is a %s, want a %s", id, found.Type, objectType)
			}
		}
	}

	found, _, err := finder.Find(t.Context(), []string{"NM_000001.1", "gene:T2", "transcript:T3"}, feature.Filter{})
	if err != nil || len(found) > 0 {
		t.Errorf("wrong IDs find %v, %v", found, err)
	}
	if !findFeature(t, finder, "T2", "").Transcript.Canonical {
		t.Error("the MANE transcript is not canonical")
	}
}

func TestGenomeRefusalsLeaveTheFileWhole(t *testing.T) {
	good := oneCDS("1", "ATGAAATAA", "")
	existing := good.write(t, load.GenomeConfig{})
	loadAndOpen(t, existing)
	before, _ := os.ReadFile(existing.DB)

	for want, wrong := range map[string]genomeTexts{
		`1 of 1 gene lies on "1", but genome.fa has "scaffold7" (4 bases)`: {fasta: ">scaffold7\nACGT\n"},
		`the gene p ends at 9 of "1", but "chr1" in genome.fa has 7 bases`: {fasta: ">chr1\nATGAAAT\n"},
		`genome.fa:3: the sequence "1" has the name of the one in line 1`:  {fasta: good.fasta + good.fasta},

		`"1" has 20 bases, but "1" in genome.fa has 9`: {annotation: "##sequence-region 1 1 20\n" + good.annotation},
		`genes.gff3:2: 1 of 2 genes lie on "2"`:        {annotation: good.annotation + "2|s|CDS|1|9|.|+|0|ID=q\n"},
		`genome.fa:2: 'E' is not a base`:               {fasta: ">1\nMKELLQ\n"},
		`genome.fa:1: the sequence "2" has 0 bases`:    {fasta: ">2\n" + good.fasta},
		`genome.fa:1: the file is cut off`:             {fasta: "\x1f\x8b\x08"},
		`pep.fa has none of the proteins`:              {proteins: ">other\nMK\n"},
		`xref.tsv:1: expected a header`:                {xrefs: "p|1|HGNC\n"},
		`xref.tsv names no feature`:                    {xrefs: "gene_stable_id|xref_id|db_name\nq|1|HGNC\n"},
	} {
		wrong.annotation, wrong.fasta = cmp.Or(wrong.annotation, good.annotation), cmp.Or(wrong.fasta, good.fasta)
		c := wrong.write(t, load.GenomeConfig{DB: existing.DB})

		_, err := load.Genome(t.Context(), c)
		message := strings.ReplaceAll(fmt.Sprint(err), filepath.Dir(c.FASTA)+"/", "")
		if !strings.Contains(message, want) {
			t.Errorf("got %s, want %s", message, want)
		}

		after, _ := os.ReadFile(existing.DB)
		left, _ := filepath.Glob(existing.DB + "*")
		if !bytes.Equal(before, after) || !slices.Equal(left, []string{existing.DB}) {
			t.Errorf("%s: the genome file has changed, or has company: %v", want, left)
		}
	}
}

func TestGenomeDoesNotMixWithDumpsOfItsSpecies(t *testing.T) {
	dumps := filepath.Join(t.TempDir(), "my_species", "variation")
	err := cmp.Or(os.MkdirAll(dumps, 0o755),
		os.WriteFile(filepath.Join(dumps, "table.sql"), []byte("CREATE TABLE variation (variation_id int);"), 0o644),
		os.WriteFile(filepath.Join(dumps, "variation.txt"), []byte("1\n"), 0o644))
	if err != nil {
		t.Fatal(err)
	}

	c := refSeqGene.write(t, load.GenomeConfig{})
	if _, err := load.Run(t.Context(), load.Config{From: dumps, DB: c.DB}); err != nil {
		t.Fatal(err)
	}

	_, err = load.Genome(t.Context(), c)
	if !strings.Contains(fmt.Sprint(err), "my_species_variation fits only") {
		t.Errorf("got %v, want a refusal", err)
	}
}

// FuzzGenome checks that whatever the readers accept is loaded or refused, without a panic.
func FuzzGenome(f *testing.F) {
	f.Add(refSeqGene.annotation, refSeqGene.fasta, ">NP_000001\nMU\n", "gene_stable_id,xref_id,db_name\nb1,\"1\",HGNC\n")
	f.Add("c|s|CDS|9|17|.|-|2|ID=p\n##FASTA\n>c [topology=circular]\nAATAACCCATGA\n", "", "", "")

	f.Fuzz(func(t *testing.T, annotation, fasta, proteins, xrefs string) {
		report, err := load.Genome(t.Context(), genomeTexts{annotation, fasta, proteins, xrefs}.write(t, load.GenomeConfig{}))
		if err == nil && report.Genes == 0 {
			t.Error("a genome without genes was loaded")
		}
	})
}

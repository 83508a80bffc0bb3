package geneset

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/load/organism"
)

type storedBases [][]byte

func (b storedBases) AppendBases(to []byte, id, start, end int) ([]byte, error) {
	return append(to, b[id-1][start-1:end]...), nil
}

// build reads rows with spaces for tabs, and FASTA text. In both, | ends a line.
func build(t *testing.T, rows, fasta string, c Config) (*Set, error) {
	t.Helper()

	var err error

	c.Annotation, err = gff.Read(t.Context(), strings.NewReader(strings.ReplaceAll(rows+"|", "|", "\n")), "genes")
	if err != nil {
		t.Fatal(err)
	}

	var dna storedBases

	reader := fastatext.NewReader(strings.NewReader(strings.ReplaceAll(fasta, "|", "\n")), "dna", fastatext.DNA)
	for {
		header, err := reader.Next()
		if errors.Is(err, io.EOF) {
			break
		}

		bases, readErr := io.ReadAll(reader)
		if err := errors.Join(err, readErr); err != nil {
			t.Fatal(err)
		}

		dna = append(dna, bases)
		c.Sequences = append(c.Sequences, &Sequence{Header: header, ID: len(dna), Length: len(bases)})
	}

	c.DNA, c.AnnotationFile, c.FASTAFile = dna, "genes", "dna"

	return Build(t.Context(), c)
}

func mustBuild(t *testing.T, rows, fasta string, c Config) *Set {
	t.Helper()

	s, err := build(t, rows, fasta, c)
	if err != nil {
		t.Fatal(err)
	}

	return s
}

// repeated returns count rows. In each, # stands for its number.
func repeated(count int, row string) (rows string) {
	for i := range count {
		rows += strings.ReplaceAll(row, "#", fmt.Sprint(i+1)) + "|"
	}

	return rows
}

func TestSequencesAreDescribed(t *testing.T) {
	for _, c := range []struct{ rows, header, want string }{
		{"", "s", "[]"},
		{"", "Chr07", "[7 chr7] chromosome"},
		{"", "chromosome_2L", "[2L chr2L] chromosome"},
		{"", "chrM", "[MT] chromosome mitochondrion"},
		{"", "s circular=true", "[] chromosome circular"},
		{"", "s [topology=circular] [location=mitochondrial]", "[] chromosome circular mitochondrion"},
		{"", "s dna:chromosome chromosome:A:s:1:9:1 REF", "[] chromosome"},
		{"", "NC_000004.1 Zea mays chromosome 4, whole", "[NC_000004 4 chr4] chromosome"},
		{"", "s Zea mays mitochondrion", "[MT chrM] chromosome mitochondrion"},
		{"", "s Zea mays chloroplast", "[Pt chrPT] chromosome plastid"},
		{"", "s Zea mays plastid", "[Pt chrPT] chromosome plastid"},
		{"", "s_alt", "[] alternative"},
		{"s . chromosome 1 9 . + . ID=s;Alias=first,other|", "s", "[other] chromosome"},
		{"s . region 1 9 . + . genome=mitochondrion|", "s", "[] chromosome mitochondrion"},
		{"a . region 1 9 . + . ID=a;Alias=b,s|", "s", "[a b]"},
		{"a . region 1 8 . + . ID=a;Alias=s|", "s", "[]"},
		{"K03455.1 . ncRNA 1 9 . + . ID=u|", "K03455", "[K03455.1]"},
	} {
		set := mustBuild(t, c.rows+"first . ncRNA 1 9 . + . ID=t", ">first|AAACCCGGG|>"+c.header+"|AAACCCGGG", Config{})
		s := set.Sequences[1]
		got := fmt.Sprint(s.Synonyms)

		for i, has := range []bool{s.Chromosome, s.Circular, !s.Reference, s.organelle == mitochondrion,
			s.organelle == plastid} {
			if has {
				got += " " + strings.Fields("chromosome circular alternative mitochondrion plastid")[i]
			}
		}

		if got != c.want {
			t.Errorf("%s>%s: got %s, want %s", c.rows, c.header, got, c.want)
		}
	}

	alone := mustBuild(t, "s_alt . ncRNA 1 3 . + . ID=t", ">s_alt|ACG", Config{}).Sequences[0]
	if !alone.Reference || !alone.Chromosome {
		t.Errorf("the only sequence is no chromosome of the reference: %+v", alone)
	}
}

func TestKaryotype(t *testing.T) {
	for names, want := range map[string]string{
		"Pt MT X 10 9 2R 2L Y scaffold": "2L 2R 9 10 X Y MT Pt",
		"chrX chrM chrIX chrII chrV":    "chrII chrV chrIX chrX chrM",
		"X 11 V":                        "11 V X",
	} {
		fasta := ">" + strings.ReplaceAll(names, " ", "|A|>") + "|A|>1_alt circular=true|A"

		var got []string
		for _, s := range mustBuild(t, "X . ncRNA 1 1 . + . ID=t", fasta, Config{}).Karyotype() {
			got = append(got, s.Name)
		}

		if strings.Join(got, " ") != want {
			t.Errorf("got %v, want %s", got, want)
		}
	}
}

func TestGeneticCodes(t *testing.T) {
	const gene, nuclear = "1 . CDS 1 9 . + 0 ID=a", ">1|ATGAAATAA|"
	const mitoGene = "MT . CDS 1 12 . + 0 ID=m"

	mito := func(codon string, length int) string {
		return ">MT|ATG" + codon + "AAATAA" + strings.Repeat("A", length-12) + "|"
	}
	genes := func(count, spliced int) string {
		return repeated(count, "1 . CDS 1 9 . + 0 ID=a#") + repeated(spliced,
			"1 . CDS 1 3 . + 0 ID=s#|1 . CDS 7 9 . + 0 ID=s#")
	}
	yeast := organism.Identity{MitochondrialCode: 3}

	for i, c := range []struct {
		rows, fasta string
		config      Config
		want        string
	}{
		{gene, nuclear + ">Pt|A|>2 [gcode=6]|A", Config{}, "1 11 6"},
		{gene + ";transl_table=4", ">1 [gcode=6]|ATGAAATAA", Config{GeneticCode: 10}, "4, 1 note"},
		{gene + ";transl_table=4", nuclear, Config{GeneticCodes: map[string]int{"chr1": 6}}, "6"},
		{gene, nuclear, Config{Identity: organism.Identity{Prokaryote: true}}, "11"},
		{gene, nuclear, Config{Identity: organism.Identity{Prokaryote: true}, GeneticCode: 4}, "4"},
		{genes(2, 0), ">1|GTGAAATAA", Config{}, "1"},
		{genes(3, 2), ">1|GTGAAATAA", Config{}, "11"},
		{genes(3, 0), ">1|TTGAAATAA", Config{}, "11"},
		{genes(3, 3), ">1|GTGAAATAA", Config{}, "1"},
		{genes(3, 0), ">1|GTGAAAAAA", Config{}, "1"},
		{genes(197, 3), ">1|GTGAAATAA", Config{}, "11"},
		{mitoGene, mito("AAA", 12), Config{Identity: yeast}, "3"},
		{mitoGene, mito("AAA", 12), Config{GeneticCode: 6}, "6"},
		{gene + "|" + mitoGene, nuclear + mito("AAA", 12), Config{GeneticCode: 9}, "9 9"},
		{gene + "|" + mitoGene, nuclear + mito("AAA", 12), Config{GeneticCode: 6}, "6 2, 1 note"},
		{mitoGene, mito("AGA", 22_000), Config{}, "5, 1 note"},
		{mitoGene, mito("AGA", 22_001), Config{}, "1, 1 note"},
		{mitoGene, mito("TGA", 22_001), Config{}, "4, 1 note"},
	} {
		set := mustBuild(t, c.rows, c.fasta, c.config)

		var codes []string
		for _, s := range set.Sequences {
			codes = append(codes, fmt.Sprint(s.Code.ID))
		}

		got := strings.Join(codes, " ")
		if strings.Contains(strings.Join(set.Notes, ""), "--genetic-code") {
			got += ", 1 note"
		}

		if got != c.want {
			t.Errorf("case %d: got %s, want %s", i, got, c.want)
		}
	}
}

func TestFilesThatDoNotFit(t *testing.T) {
	const line, circle = ">1|AAATAACCCATG", ">1 [topology=circular]|AAATAACCCATG"
	const sound = "1 . ncRNA 1 9 . + . ID=t|"
	const faulty = "1 . CDS 1 9 . . 0 ID=f#"

	skip := Config{SkipUnplaced: true}

	for _, c := range []struct {
		rows, fasta string
		config      Config
		want        string // a part of the error or the warnings, or "" for none
	}{
		{"1 . CDS 10 18 . + 0 ID=a", line, Config{}, ""},
		{"1 . CDS 10 18 . + 0 ID=a|1 . CDS 7 12 . + 0 ID=b", line, Config{}, ""},
		{"1 . CDS 10 15 . + 0 ID=a", line, Config{}, "the gene a ends at 15"},
		{"1 . ncRNA 10 13 . + . ID=a", line, Config{}, "the gene a ends at 13"},
		{"1 . ncRNA 12 23 . + . ID=a", circle, Config{}, ""},
		{"1 . ncRNA 12 24 . + . ID=a", circle, Config{}, "ends at 24"},
		{"1 . ncRNA 13 14 . + . ID=a", circle, Config{}, "ends at 14"},
		{"##sequence-region 1 1 9|" + sound, line, Config{}, ""},
		{"##sequence-region 1 1 10|" + sound, line, Config{}, `genes:1: "1" has 10 bases, but "1" in dna has 12`},
		{"##sequence-region 1 1 13|1 . ncRNA 1 13 . + . ID=a", line, Config{}, `"1" has 13 bases`},
		{"K03455.1 . ncRNA 1 9 . + . ID=a", ">K03455.2|AAATAACCCATG", skip, "the same names in both files"},
		{sound + repeated(2, "2 . ncRNA 1 9 . + . ID=u#"), line, Config{}, `genes:2: 2 of 3 genes lie on "2", but`},
		{sound + repeated(1, "2 . ncRNA 1 9 . + . ID=u#"), line, skip, ""},
		{sound + repeated(2, "2 . ncRNA 1 9 . + . ID=u#"), line, skip, "2 of 3 genes lie on sequences that"},
		{sound + "2 . CDS 1 9 . . 0 ID=f", line, Config{}, `genes:2: 1 of 2 genes lie on "2"`},
		{sound + "2 . CDS 1 9 . . 0 ID=f", line, skip, ""},
		{sound + repeated(10, faulty), line, Config{}, "10 of 11 transcripts were left out"},
		{sound + repeated(11, faulty), line, Config{}, "--allow-faulty-transcripts"},
		{repeated(10, "1 . CDS 7 12 . + 0 ID=p#"), line, Config{}, ""},
		{repeated(11, "1 . CDS 7 12 . + 0 ID=p#;partial=01"), line, Config{}, ""},
		{repeated(11, "1 . CDS 7 12 . + 0 protein_id=NP_00000#.1"), line, Config{}, ""},
		{repeated(11, "1 . CDS 7 12 . + 0 ID=p#") + repeated(11, "1 . CDS 10 18 . + 0 ID=w#"), line, Config{}, ""},
		{repeated(11, "1 . CDS 7 12 . + 0 ID=p#") + repeated(10, "1 . CDS 10 18 . + 0 ID=w#"), line, Config{},
			"11 of 21 proteins lack a start or stop"},
		{"1 . CDS 1 9 . + 0 ID=s|" + repeated(3, "1 . CDS 10 18 . + 0 ID=w#"), line, Config{}, ""},
		{"1 . CDS 1 9 . + 0 ID=s|" + repeated(2, "1 . CDS 10 18 . + 0 ID=w#"), line, Config{},
			"1 of 3 proteins has inner"},
		{sound, line, Config{GeneticCodes: map[string]int{"7": 2}}, `names the sequence "7"`},
		{"1 . CDS 1 6 . + 0 ID=a;transl_table=99", line, Config{}, "has the genetic code 99"},
		{"1 . CDS 1 6 . + 0 ID=a;transl_table=1|1 . CDS 1 6 . + 0 ID=b;transl_table=99", line, Config{},
			"genes:2: b has transl_table=99"},
	} {
		var got string

		set, err := build(t, c.rows, c.fasta, c.config)
		if err != nil {
			got = err.Error()
		} else {
			for _, warning := range set.Warnings() {
				got += warning.Message
			}
		}

		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%.120s: got %q, want %q", c.rows, got, c.want)
		}
	}
}

func TestOmittedTranscriptsAcrossTheOrigin(t *testing.T) {
	const rows = "1 . ncRNA 1 9 . + . ID=t|1 . CDS 4 12 . . 0 ID=a|1 . CDS 10 15 . . 0 ID=b"

	omitted := mustBuild(t, rows, ">1 circular=true|AAATAACCCATG", Config{}).Omitted
	if got := fmt.Sprint(omitted[0].Places, omitted[1].Places); got != "[{1 4 12}] [{1 10 12} {1 1 3}]" {
		t.Errorf("got %s", got)
	}
}

func TestSegmentsAroundTheOrigin(t *testing.T) {
	for segment, want := range map[[2]uint32]string{
		{1, 12}: "1 12", {12, 13}: "12 1", {13, 24}: "1 12", {11, 15}: "11 3",
	} {
		got := fmt.Sprint((&Sequence{Length: 12}).Wrap(gff.Segment{Start: segment[0], End: segment[1]}))
		if got != want {
			t.Errorf("%v: got %s, want %s", segment, got, want)
		}
	}
}

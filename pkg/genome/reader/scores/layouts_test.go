package scores

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/format/tabix"
)

const vcfHeader = "##fileformat=VCFv4.2\n#CHROM POS ID REF ALT QUAL FILTER INFO\n"

var (
	atPosition = tabix.Columns{Sequence: 1, Start: 2}
	inColumns  = tabix.Columns{Sequence: 1, Start: 2, End: 3}
	asBED      = tabix.Columns{Sequence: 1, Start: 2, End: 3, FromZero: true}
	asGFF      = tabix.Columns{Sequence: 1, Start: 4, End: 5}
	asVCF      = tabix.Columns{Sequence: 1, Start: 2, VCF: true}
	unindexed  = tabix.Columns{}
)

// openOne opens a source with one table. In text, a space stands for a tab and ~ for a space.
func openOne(t testing.TB, settings, text string, columns tabix.Columns) (*Source, error) {
	dir := t.TempDir()
	table, file := filepath.Join(dir, "table.gz"), filepath.Join(dir, "scores.yaml")

	var err error
	if columns == unindexed {
		err = os.WriteFile(table, []byte(text), 0o600)
	} else {
		err = tabix.Write(table, []byte(strings.NewReplacer(" ", "\t", "~", " ").Replace(text)), columns)
	}
	if err := errors.Join(err, os.WriteFile(file, []byte(settings+"\n  file: table.gz\n"), 0o600)); err != nil {
		t.Fatal(err)
	}

	sources, err := Open(file)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { Close(sources) })
	return sources[0], nil
}

// lookUp returns the records for a consequence as text.
func lookUp(t testing.TB, s *Source, q Query, on Target) string {
	q.Chromosome = "7"
	rows, err := s.FindAll(t.Context(), q)
	more, otherErr := s.FindFor(t.Context(), q.Chromosome, on)
	if err := errors.Join(err, otherErr); err != nil {
		return err.Error()
	}

	var records []string
	for _, record := range s.Records(append(rows, more...), on, "1") {
		var values []string
		for _, v := range record {
			values = append(values, v.Name+"="+v.Text)
		}
		records = append(records, strings.Join(values, " "))
	}
	return strings.Join(records, " / ")
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	w.Write([]byte(text))
	w.Close()
	return b.String()
}

func TestLayouts(t *testing.T) {
	missense := Target{Transcript: "ENST1", Genes: []string{"ABC", "ENSG1"}, AminoAcids: "K/R", Residue: 2,
		Terms: effect.SetOf(effect.Missense), Range: effect.Range{Start: 50, End: 500}, RefSeq: []string{"NM_1.2"}}
	upstream := missense
	upstream.Terms = effect.SetOf(effect.UpstreamGene)
	other := Target{Transcript: "ENST9", Genes: []string{"", "ENSG9"}, Terms: missense.Terms, Range: missense.Range}

	snv := Query{Variant: variant(100, "A", "C")}
	deletion := func(start, end, cover int) Query {
		return Query{Variant: effect.Variant{Range: effect.Range{Start: start, End: end}, Kind: effect.Deletion},
			Cover: cover}
	}

	type lookup struct {
		q    Query
		on   Target
		want string
	}
	for _, c := range []struct {
		settings, table string
		columns         tabix.Columns
		lookups         []lookup
	}{
		{"Conservation:", "7 98 99 4\n7 99 100 -1.5\n7 100 103 2\n", asBED, []lookup{
			{snv, Target{}, "conservation=-1.500"},
			{Query{Variant: variant(99, "GAT", "GCT")}, missense, "conservation=-1.500"},
			{Query{Variant: variant(100, "", "T")}, missense, "conservation=1.250"},
			{Query{Variant: variant(100, "ATGC", "")}, missense, "conservation=1.125"},
			{Query{Variant: variant(104, "A", "C")}, missense, ""},
		}},
		{"AncestralAllele:", ">ANCESTOR_for_chromosome:GRCh38:7:1:6:1\nAc.\n-gT\n", unindexed, []lookup{
			{Query{Variant: variant(2, "A", "C")}, Target{}, "aa=c"},
			{Query{Variant: variant(5, "GT", ""), Reverse: true}, missense, "aa=Ac"},
			{Query{Variant: variant(3, "A", "C")}, missense, ""},
			{Query{Variant: variant(2, "", "C")}, missense, ""},
		}},
		{"AncestralAllele:", ">7\nYk-\n", unindexed, []lookup{
			{Query{Variant: variant(1, "CG", ""), Reverse: true}, missense, "aa=mR"},
		}},
		{"AncestralAllele:", ">chr8\nACGT\n", unindexed, []lookup{{snv, missense, "aa=?"}}},
		{"LOEUF:", "gene\tgene_id\ttranscript\tlof.oe_ci.upper\nABC\tENSG1\tENST1\t0.75\nABC\tENSG1\tENST2\t0.25\n" +
			"ABC\tENSG1\tENST3\tNA\n", unindexed, []lookup{
			{snv, missense, "loeuf=0.25"}, {deletion(1, 900, 0), missense, "loeuf=0.25"},
			{snv, upstream, ""}, {snv, other, ""}, {snv, Target{}, ""},
		}},
		{"LOEUF:", "\ufeff#oe_lof_upper\tgene_id\r\n\r\n1.5\tENSG1.7\r\n", unindexed, []lookup{{snv, missense, "loeuf=1.5"}}},
		{"DosageSensitivity:", gzipped("#gene\tpHaplo\tpTriplo\nABC\t0.9\t0.1\n"), unindexed, []lookup{
			{snv, upstream, "phaplo=0.9 ptriplo=0.1"}, {snv, other, ""},
		}},
		{"pLI:\n  match: name\n  transcript: 1\n  values: {pli: 2}", "ENST1.3\t0.5\nENST2\t1\n", unindexed, []lookup{
			{snv, missense, "pli=0.5"}, {snv, other, ""},
		}},
		{"Geno2MP:", vcfHeader + "7 100 . A C . . FXN=missense;HPO_CT=3\n", asVCF, []lookup{
			{snv, Target{}, "geno2mp_hpo_count=3"},
		}},
		{"GO:", "##gff-version~1.10\n7 GO Transcript 50 500 . + . ID=ENST1;Ontology_term=GO:01:a_b,GO:02:,GO:03:c\n" +
			"7 GO Transcript 50 500 . + . ID=ENST12;Ontology_term=GO:04:d\n", asGFF, []lookup{
			{Query{Variant: variant(10, "A", "C")}, upstream,
				"go_term=GO:01 description=a_b / go_term=GO:02 / go_term=GO:03 description=c"},
			{snv, other, ""},
		}},
		{"MaveDB:", "#chr start end ref alt hgvs refseq urn score nt pro\n" +
			"7 100 100 A C NP_1:p.Lys2Arg NM_1 u1 0.5 NA p.Lys2Arg\n7 100 100 A C NP_1:p.Lys3Arg NM_1 u2 1 NA NA\n" +
			"7 100 100 A C NP_1:p.[Lys2Arg;Ala3Gly] NM_1 u3 1 NA NA\n7 100 100 A C NC_7:g.100A>C  u4 -2 NA NA\n" +
			"7 100 100 A C NP_2:p.Lys2Arg NM_2 u5 1 NA NA\n", inColumns, []lookup{
			{snv, missense, "MaveDB_urn=u1 MaveDB_score=0.5 MaveDB_pro=p.Lys2Arg / MaveDB_urn=u4 MaveDB_score=-2"},
			{snv, Target{}, "MaveDB_urn=u4 MaveDB_score=-2"},
		}},
		{"OpenTargets:", "#chr pos ref alt geneId l2g\n7 100 A C ENSG1 0.5\n7 100 A C ENSG2 0.1\n", atPosition, []lookup{
			{snv, Target{}, "OpenTargets_l2g=0.5 OpenTargets_geneId=ENSG1 / OpenTargets_l2g=0.1 OpenTargets_geneId=ENSG2"},
		}},
		{"OpenTargets:", "#chr pos ref alt isLead qtlGeneId\n7 100 A C false ENSG1\n7 100 A C true ENSG2\n", atPosition,
			[]lookup{{snv, missense, "OpenTargets_qtlGeneId=ENSG2"}}},
		{"Paralogues:", "#chr start end feature var_id var_ref var_alt CLNSIG\n7 99 101 ENST1 11 G T Likely_pathogenic\n" +
			"7 99 101 ENST1 11 G T Likely_pathogenic\n7 99 101 ENST1 12 G A Benign\n", inColumns, []lookup{
			{snv, missense, "identifier=11 alleles=G/T clinical_significance=Likely_pathogenic"}, {snv, other, ""},
		}},
		{"Phenotypes:", "##gvf-version~1.10\n" +
			`7 MIM_morbid Gene 50 500 . - . id=ENSG1;~phenotype="A;~b";~type="x";~submitter_id="5"` + "\n" +
			"7 dbVar StructuralVariation 60 900 . + . id=nsv1\n7 COSMIC Variation 100 100 . + . id=COSV1\n", asGFF, []lookup{
			{snv, Target{},
				"seq_region_name=7 source=MIM_morbid type=Gene start=50 end=500 strand=- phenotype=A; b id=ENSG1 attrib_type=x"},
		}},
		{"popEVE:", vcfHeader + "7 100 . A C . . popEVE=-4;EVE=7;pop-adjusted_EVE=-3;ESM1v=nan\n", asVCF, []lookup{
			{snv, missense, "popeve_score=-4 popeve_eve=7 popeve_pop_adjusted_eve=-3"}, {snv, upstream, ""},
		}},
		{"gnomAD_SV:", vcfHeader + "7 100 del1 N <DEL> . . END=200;SVTYPE=DEL;AF=0.01\n", asVCF, []lookup{
			{deletion(101, 200, 0), Target{}, "name=del1 SVTYPE=DEL AF=0.01"}, {deletion(100, 200, 0), Target{}, ""},
			{deletion(121, 900, 80), Target{}, "name=del1 SVTYPE=DEL AF=0.01"}, {deletion(122, 900, 80), Target{}, ""},
			{deletion(121, 900, 90), Target{}, ""},
		}},
		{"ClinVar_SV:", vcfHeader + "7 100 nssv1 A <DUP> . . END=200;CLNSIG=Benign\n", asVCF, []lookup{
			{deletion(1, 900, 100), Target{}, "name=nssv1 CLNSIG=Benign"},
		}},
		// Settings with values owe nothing to a layout of the same name.
		{"LOEUF:\n  gene: 4\n  values: {loeuf: 5}", "7 50 500 ABC 0.5\n", inColumns, []lookup{{snv, upstream, "loeuf=0.5"}}},
	} {
		s, err := openOne(t, c.settings, c.table, c.columns)
		if err != nil {
			t.Errorf("%s %v", c.settings, err)
			continue
		}

		for _, l := range c.lookups {
			if got := lookUp(t, s, l.q, l.on); got != l.want {
				t.Errorf("%s on %+v for %s is %q; want %q", s.Name, l.q, l.on.Transcript, got, l.want)
			}
		}
	}
}

// Every spelling of an allele finds every spelling of it in a table, and no other allele of the repeat.
func TestSpellings(t *testing.T) {
	bases := "TTGC" + strings.Repeat("AG", 600) + "TCCA"
	genome := effect.Stretch{Start: 1, Seq: bases}

	spell := func(start, length int, alt string) effect.Variant {
		return variant(start, bases[start-1:start-1+length], alt)
	}
	for _, spellings := range [][]effect.Variant{
		{spell(4, 3, "C"), spell(1, 8, "TTGCAG"), spell(601, 3, "A"), spell(1202, 3, "G"),
			spell(4, 1202, "C"+bases[6:1205])},
		{spell(4, 1, "CAG"), spell(5, 1, "AGA"), spell(1204, 3, "GAGTC")},
		{spell(4, 1, "T"), spell(1, 4, "TTGT"), spell(3, 4, "GTAG")},
	} {
		for _, row := range spellings {
			s, err := openOne(t, "CADD:", fmt.Sprintf("#Chrom Pos Ref Alt RawScore PHRED\n7 1 TTGCAGAG TTGC 0 0\n"+
				"7 1 TTGC TTGCGA 0 0\n7 %d %s %s 1 2\n", row.Start, row.Ref, row.Alt), atPosition)
			if err != nil {
				t.Fatal(err)
			}

			for _, v := range spellings {
				got := lookUp(t, s, Query{Variant: v, Genome: genome}, Target{})
				if got != "cadd_phred=2 cadd_raw=1" {
					t.Errorf("%d %.9s>%.9s has %q in a table with %d %.9s>%.9s", v.Start, v.Ref, v.Alt, got, row.Start,
						row.Ref, row.Alt)
				}
			}
		}
	}
}

func TestTooManyRows(t *testing.T) {
	var table strings.Builder
	for i := range MaxRows + 1 {
		fmt.Fprintf(&table, "7 %d %d 1\n", i, i+1)
	}
	s, err := openOne(t, "Conservation:", table.String(), asBED)
	if err != nil {
		t.Fatal(err)
	}

	_, err = s.Find(t.Context(), "7", variant(1, strings.Repeat("A", MaxRows+1), ""))
	if !errors.Is(err, ErrTooManyRows) {
		t.Errorf("got %v, want ErrTooManyRows", err)
	}
}

func TestLayoutErrors(t *testing.T) {
	const genes = "gene\tscore\nABC\t1\n"

	for _, c := range []struct{ settings, table, want string }{
		{"LOEUF:", genes, "has no column gene_id: its columns are gene, score"},
		{"LOEUF:", "gene_id|oe_lof_upper\n", "line 1 has no tabs: save the table as tab-separated text"},
		{"LOEUF:", "gene_id,oe_lof_upper\nABC,0,25\n", "line 2 has 3 cells, and the header has 2"},
		{"LOEUF:", "", "has no rows"},
		{"DosageSensitivity:", gzipped("A\t1\t2\n")[:20], "cannot be read as a table"},
		{"AncestralAllele:", genes, "is no FASTA"},
		{"My:\n  match: name\n  values: {a: 2}", genes, "write gene: or transcript:"},
		{"My:\n  gene: 1\n  values: {a: 2}", genes, "If the table has no positions, write match: name"},
		{"My:\n  match: gene", genes, `line 2: match is "gene": write allele, either_order, position,`},
		{"My:\n  rows: all\n  values: {a: 2}", genes, "write object:"},
		{"CADD:\n  match: overlap", genes, "alt and match: allele belong together"},
		{"My:\n  values: {a: {column: 2, pattern: x}}", genes, "one group in brackets"},
		{"My:\n  only: {a: '('}", genes, "write a regular expression"},
		{"CADD:\n  option: a b", genes, `line 2: "a b" cannot be a parameter's name`},
	} {
		_, err := openOne(t, c.settings, c.table, unindexed)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q: %v, want %q", c.settings, err, c.want)
		}
	}
}

// Any table of genes is refused, or yields no empty value.
func FuzzNamed(f *testing.F) {
	f.Add("#gene\tpHaplo\tpTriplo\nABC\t0.9\t0.1\n")
	f.Add("\xff\xfeA\x00\t\x001\x00\t\x002\x00")

	f.Fuzz(func(t *testing.T, text string) {
		defaults := defaultsFor(settings{name: "DosageSensitivity"})
		defaults.files = []setting{{text: "table"}}
		one := &table{}
		if defaults.check() != nil || one.readNamed(&defaults, 1, strings.NewReader(text)) != nil {
			return
		}

		s := &Source{settings: defaults, tables: []*table{one}, Outputs: []Output{{Name: "a"}, {Name: "b"}}}
		for gene := range one.rows {
			on := Target{Transcript: "T", Genes: []string{gene}}
			for _, v := range s.Values(one.rowsOf(on), on, "1") {
				if v.Text == "" {
					t.Errorf("%q has an empty value", text)
				}
			}
		}
	})
}

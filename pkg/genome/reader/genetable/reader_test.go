package genetable_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/genetable"
	"mirrornet/pkg/test/kit/fixture"
)

func readerOf(t *testing.T, genome *genomedb.Registry, name string) genetable.Reader {
	t.Helper()

	species, found := genome.Resolve(name)
	if !found {
		t.Fatalf("no species %s", name)
	}

	a, err := assembly.Of(t.Context(), species.Core())
	if err != nil {
		t.Fatal(err)
	}
	return genetable.Reader{DB: species.Core(), Assembly: a}
}

func read(t *testing.T, r genetable.Reader, chosen *genetable.Choice) (genes []*genetable.Gene) {
	t.Helper()

	err := r.Pages(t.Context(), chosen, func(page []*genetable.Gene) error {
		genes = append(genes, page...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return genes
}

func choose(t *testing.T, r genetable.Reader, by genetable.By, source string, names ...string) *genetable.Choice {
	t.Helper()

	chosen, err := genetable.Choose(t.Context(), r.DB, by, source, names)
	if err != nil {
		t.Fatal(err)
	}
	return chosen
}

// transcriptsOf returns the IDs of the chosen transcripts, with spaces between them.
func transcriptsOf(t *testing.T, r genetable.Reader, chosen *genetable.Choice) string {
	t.Helper()
	r.Details = genetable.GeneTranscripts

	var ids []string
	for _, g := range read(t, r, chosen) {
		for _, transcript := range g.Transcripts() {
			ids = append(ids, transcript.ID)
		}
	}
	return strings.Join(ids, " ")
}

// The genome has a circular sequence, retired features, an ID with a dot, a database in two releases, and databases
// that are attached to several kinds of features.
func TestHandwrittenGenome(t *testing.T) {
	tables, err := os.ReadFile("testdata/core.txt")
	if err != nil {
		t.Fatal(err)
	}

	databases := map[string]string{"homo_sapiens_core_115_1": string(tables)}
	fixture.OnGenomes(t, databases, func(t *testing.T, genome *genomedb.Registry) {
		r := readerOf(t, genome, "homo_sapiens")

		t.Run("summary", func(t *testing.T) { testSummary(t, r) })
		t.Run("fields", func(t *testing.T) { testFields(t, r) })
		t.Run("xrefs", func(t *testing.T) { testXrefs(t, r) })
		t.Run("lengths", func(t *testing.T) { testLengths(t, r) })
		t.Run("names", func(t *testing.T) { testNames(t, r) })
		t.Run("intervals", func(t *testing.T) { testIntervals(t, r) })
		t.Run("several choices", func(t *testing.T) { testSeveralChoices(t, r) })
		t.Run("memory of a list", func(t *testing.T) { testMemoryOfList(t, r) })
	})
}

// The rows of a list wait to be written in its order. Wide ones must wait in smaller numbers.
func testMemoryOfList(t *testing.T, r genetable.Reader) {
	const rows, rowBytes = 12_000, 4096

	encoded, written, mostWaiting := 0, 0, 0
	out := genetable.Output{
		Encode: func(b []byte, _ *genetable.Row) ([]byte, error) {
			encoded++
			mostWaiting = max(mostWaiting, encoded-written)
			return append(b, make([]byte, rowBytes)...), nil
		},
		Write: func([]byte) error {
			written++
			return nil
		},
	}

	export := genetable.Export{DB: r.DB, Assembly: r.Assembly, Level: genetable.Genes}
	list := genetable.List{Inputs: slices.Repeat([]string{read(t, r, nil)[0].ID}, rows)}
	if err := export.ForInputs(t.Context(), list, out); err != nil {
		t.Fatal(err)
	}

	if written != rows || mostWaiting < 2 || mostWaiting*rowBytes > 16<<20 {
		t.Errorf("%d of %d rows were written, and up to %d waited", written, rows, mostWaiting)
	}
}

func testSummary(t *testing.T, r genetable.Reader) {
	got, err := genetable.SummaryOf(t.Context(), r.DB)
	if err != nil {
		t.Fatal(err)
	}

	want := &genetable.Summary{
		Databases: []genetable.ExternalDatabase{
			{Name: "EntrezGene", DisplayName: "NCBI gene", Level: genetable.GeneXrefs},
			{Name: "GO", DisplayName: "GO", Level: genetable.TranscriptXrefs},
			{Name: "HGNC", DisplayName: "HGNC Symbol", Level: genetable.GeneXrefs},
			{Name: "Uniprot/SWISSPROT", DisplayName: "Swiss-Prot", Level: genetable.ProteinXrefs},
		},
		Analyses:     []genetable.Analysis{{Name: "pfam", DisplayName: "Pfam"}, {Name: "seg", DisplayName: "seg"}},
		Attributes:   map[string]bool{genetable.MANESelect: false, genetable.SupportLevel: true},
		Descriptions: true, Names: true, TranscriptNames: true, Synonyms: true, Bands: true,
		GeneVersions: true, TranscriptVersions: true, ProteinVersions: true,
		Proteins: true, InterPro: true, Evidence: true, DNA: true, GC: true,
	}

	exported := cmpopts.IgnoreUnexported(genetable.Summary{}, genetable.ExternalDatabase{}, genetable.Analysis{})
	if diff := cmp.Diff(want, got, exported); diff != "" {
		t.Error(diff)
	}
}

func testFields(t *testing.T, r genetable.Reader) {
	r.Details = genetable.GeneDescription | genetable.GeneXrefSynonyms | genetable.GeneNameSource | genetable.GeneBand |
		genetable.GeneGC | genetable.GeneTranscriptCount | genetable.TranscriptNameSource | genetable.TranscriptCoding |
		genetable.ProteinInterPro
	r.Attributes, r.Analyses = []string{genetable.SupportLevel}, []string{"PFAM"}

	var got []string
	add := func(format string, args ...any) { got = append(got, fmt.Sprintf(format, args...)) }

	for _, g := range read(t, r, nil) {
		add("%s|%s|%s|%s|%v|%s|%s|%d",
			g.VersionedID(), g.Name, g.NameSource, g.Description, g.Synonyms, g.Band, g.GC, g.TranscriptCount)

		for _, t := range g.Transcripts() {
			add(" %s|%s|%s|%d|%v|%v|%v", t.ID, t.Name, t.NameSource, t.CDSLength, t.AttributesOf(genetable.SupportLevel),
				t.DomainsOf("pfam"), t.InterPro)

			for _, e := range t.Exons {
				add("  %s|%t|%v", e.ID, e.Constitutive, *e.Parts)
			}
		}
	}

	want := []string{
		"G1.14|Alpha|HGNC Symbol|first [Source:HGNC Symbol;Acc:HGNC:1]|[old older]|q21.1|47.70|2",
		" T1|Alpha-201|Transcript name|120|[{TSL tsl1 (assigned to previous version 4)}]|" +
			"[{pfam PF1   2 9} {pfam PF1   20 30}]|" +
			"[{ IPR1 Kinase_dom Kinase domain 2 9} { IPR1 Kinase_dom Kinase domain 20 30}]",
		"  E1|false|{{1800 1900} {0 0} {0 0} {0 0} {0 0}}",
		"  E2|false|{{1591 1600} {1500 1590} {0 0} {112 202} {1 91}}",
		"  E3|true|{{0 0} {1072 1100} {1000 1071} {203 231} {92 120}}",
		" T2|||0|[{TSL tslNA}]|[]|[]",
		"  E3|true|{{0 0} {0 0} {0 0} {0 0} {0 0}}",
		"G2.1||||[]|q21.1||1",
		" T3|||0|[]|[]|[]",
		"  E4|true|{{0 0} {0 0} {0 0} {0 0} {0 0}}",
		"G3.1||||[]||66.67|1",
		" T4|||6|[]|[]|[]",
		"  E5|true|{{15 15} {16 1} {2 4} {2 7} {1 6}}",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func testXrefs(t *testing.T, r genetable.Reader) {
	r.Details, r.Databases = genetable.XrefDescription|genetable.XrefEvidence, []string{"EntrezGene", "GO"}
	genes := read(t, r, nil)
	first := genes[0].Transcripts()

	for _, c := range []struct {
		gene       *genetable.Gene
		transcript *genetable.Transcript
		database   string
		want       []string
	}{
		{genes[0], nil, "EntrezGene", []string{"100  []"}},
		{genes[1], nil, "EntrezGene", []string{"101  []"}}, // only its transcript has it
		{genes[0], first[1], "EntrezGene", []string{"100  []"}},
		{genes[0], first[0], "GO", []string{"GO:1 binding [IDA IEA TAS]", "GO:2  []"}},
		{genes[0], first[1], "GO", nil},
		{genes[0], nil, "HGNC", nil}, // not asked for
	} {
		var got []string
		for _, x := range c.gene.XrefsOf(c.transcript, c.database) {
			got = append(got, fmt.Sprint(x.Accession, " ", x.Description, " ", x.Evidence))
		}

		if !slices.Equal(got, c.want) {
			t.Errorf("%s of %s: got %q, want %q", c.database, c.gene.ID, got, c.want)
		}
	}
}

func testNames(t *testing.T, r genetable.Reader) {
	for _, c := range []struct {
		by                  genetable.By
		source, names, want string
	}{
		{genetable.ByGeneID, "", "g1,G2.1,G4,unknown", "T1 T2 T3"},
		{genetable.ByGeneID, "", "G1.14,G2,G3 , G3,Ĝ3,🧬,,G%", ""},
		{genetable.ByVersionedGeneID, "", "g1.14,G2.1", "T1 T2 T3"},
		{genetable.ByVersionedGeneID, "", "G1,G1.13,G1.014,G2.1.1", ""},
		{genetable.ByTranscriptID, "", "t2,T3,T5,T6", "T2 T3"},
		{genetable.ByVersionedTranscriptID, "", "T1.5,T2.2,T3", "T1 T3"},
		{genetable.ByProteinID, "", "pr1,T3", "T1"},
		{genetable.ByVersionedProteinID, "", "PR1.1,PR2.1", "T4"},
		{genetable.ByExonID, "", "e3", "T1 T2"},
		{genetable.ByVersionedExonID, "", "E3.1,E1.1", "T1"},
		{genetable.ByGeneName, "", "ALPHA,Beta", "T1 T2"},
		{genetable.ByGeneName, "", "old,Älpha", ""},
		{genetable.ByTranscriptName, "", "alpha-201", "T1"},
		{genetable.BySynonym, "", "OLDER", "T1 T2"},
		{genetable.BySynonym, "", "of a protein,Alpha", ""},
		{genetable.ByAccession, "hgnc", "hgnc:1,101", "T1 T2"},
		{genetable.ByAccession, "HGNC", "Alpha", ""},
		{genetable.ByAccession, "EntrezGene", "101", "T3"},
		{genetable.ByAccession, "GO", "go:1", "T1 T3"},
		{genetable.ByAccession, "GO", "GO:2", "T1"},
		{genetable.ByAccession, "Unused", "100", ""},
		{genetable.ByLabel, "HGNC", "alpha,Beta", "T1 T2"},
		{genetable.ByLabel, "Uniprot/SWISSPROT", "P1.2", "T1"},
		{genetable.ByDomain, "pfam", "pf1,seg", "T1"},
		{genetable.ByDomain, "seg", "seg", "T1 T4"},
		{genetable.ByDomain, "smart", "PF1", ""},
		{genetable.ByInterPro, "", "ipr1", "T1"},
	} {
		got := transcriptsOf(t, r, choose(t, r, c.by, c.source, strings.Split(c.names, ",")...))
		if got != c.want {
			t.Errorf("kind %d, %s %q: got %q, want %q", c.by, c.source, c.names, got, c.want)
		}
	}

	many := []string{"T4"}
	for i := range 2000 {
		many = append(many, fmt.Sprint("A", i), fmt.Sprint("Z", i))
	}
	if got := transcriptsOf(t, r, choose(t, r, genetable.ByTranscriptID, "", many...)); got != "T4" {
		t.Errorf("a long list chooses %q", got)
	}
}

func testIntervals(t *testing.T, r genetable.Reader) {
	in := func(name string, start, end, strand int64) genetable.Interval {
		return genetable.Interval{Name: name, Start: start, End: end, Strand: strand}
	}

	for _, c := range []struct {
		intervals []genetable.Interval
		want      string
	}{
		{[]genetable.Interval{{Name: "7"}, {Name: "mt"}, {Name: "unknown"}}, "T1 T2 T3 T4"},
		{[]genetable.Interval{{Name: "Y"}}, ""}, // G2.1 lies in a part of 7 that Y borrows
		{[]genetable.Interval{in("7", 1900, 2000, 0)}, "T1 T2 T3"},
		{[]genetable.Interval{in("7", 1901, 1999, 0), in("chr7", 1, 999, 0), in("7", 2101, 0, 0)}, ""},
		{[]genetable.Interval{in("7", 1, 2500, 1), in("7", 5, 6, 0)}, "T3"},
		{[]genetable.Interval{in("7", 1500, 1400, 0)}, "T1 T2"},
		{[]genetable.Interval{in("7", 9000, 9999, 0)}, ""},
		{[]genetable.Interval{in("MT", 4, 5, 0)}, "T4"},
		{[]genetable.Interval{in("MT", 5, 14, 0)}, ""},
	} {
		chosen, err := genetable.ChooseIntervals(t.Context(), r.DB, r.Assembly, c.intervals)
		if err != nil {
			t.Fatal(err)
		}

		if got := transcriptsOf(t, r, chosen); got != c.want {
			t.Errorf("%v: got %q, want %q", c.intervals, got, c.want)
		}
	}
}

func testSeveralChoices(t *testing.T, r genetable.Reader) {
	var all *genetable.Choice
	genes := choose(t, r, genetable.ByGeneID, "", "G1", "G3")
	withTerm := choose(t, r, genetable.ByAccession, "GO", "GO:1")
	withExon := choose(t, r, genetable.ByExonID, "", "E3")
	second := choose(t, r, genetable.ByTranscriptID, "", "T2")

	for i, c := range []struct {
		chosen *genetable.Choice
		genes  int
		want   string
	}{
		{all.And(genes).And(all), 2, "T1 T2 T4"},
		{genes.And(withTerm), 1, "T1"},
		{withTerm.And(genes), 1, "T1"},
		{withExon.And(second), 1, "T2"},
		{withTerm.And(second), 0, ""},
	} {
		if got := transcriptsOf(t, r, c.chosen); got != c.want || c.chosen.Len() != c.genes {
			t.Errorf("case %d: got %q in %d genes, want %q in %d", i, got, c.chosen.Len(), c.want, c.genes)
		}
	}

	r.Keep = func(g *genetable.Gene) bool { return g.Biotype == "lncRNA" }
	for _, chosen := range []*genetable.Choice{all, withTerm} {
		if got := transcriptsOf(t, r, chosen); got != "T3" {
			t.Errorf("Keep leaves %q", got)
		}
	}
}

// The database's sum equals that of the exons, also across the origin of a circular sequence.
func testLengths(t *testing.T, r genetable.Reader) {
	r.Details = genetable.TranscriptLength | genetable.BareTranscripts
	summed := read(t, r, nil)

	r.Details |= genetable.TranscriptExons
	for i, g := range read(t, r, nil) {
		for j, whole := range g.Transcripts() {
			var want int64
			for _, e := range whole.Exons {
				want += e.Length()
			}

			got := summed[i].Transcripts()[j]
			if got.SplicedLength != want || whole.SplicedLength != want || (got.Exons != nil && !r.DB.OnServer()) {
				t.Errorf("%s: got %d bases from %d exons, and %d with exons; want %d from none",
					whole.ID, got.SplicedLength, len(got.Exons), whole.SplicedLength, want)
			}
		}
	}
}

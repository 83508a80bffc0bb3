package alignment_test

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/alignment"
	"mirrornet/pkg/test/kit/goldentest"
)

var (
	//go:embed testdata/core.txt
	core string
	//go:embed testdata/compara.txt
	compara string
)

// summary returns a JSON response's trees and rows in one line, or any other response unchanged.
func summary(h http.Handler, target string) (line string) {
	w := goldentest.Get(h, "/alignment/region/"+target)
	var blocks []struct {
		Tree       string
		Alignments []map[string]any
	}
	if json.Unmarshal(w.Body.Bytes(), &blocks) != nil {
		return fmt.Sprint(w.Code, " ", w.Body)
	}
	for _, b := range blocks {
		line += b.Tree
		for _, r := range b.Alignments {
			line += fmt.Sprintf(" %v:%v-%v:%v %v%v", r["seq_region"], r["start"], r["end"], r["strand"], r["seq"],
				r["description"])
		}
	}
	return line
}

// The Perl server's test databases have none of these kinds of alignment.
var cases = []struct{ name, target, want string }{
	{"joined fragments", "homo_sapiens/a:1-8?method=EPO_EXTENDED",
		"((homo_sapiens_a_1_8[+]:0.2,homo_sapiens_b_1_4[+]:0.25):0.1,bos_taurus_Composite_1_8[+]:0.5); " +
			"a:1-8:1 ACGTTGCA b:1-4:1 GGAT---- Composite:1-8:1 ATT.TC-C" +
			"Composite is: scaffold:v1:b:1:3:-1 + scaffold:v1:a:1:5:1"},
	{"separate fragments", "homo_sapiens/a:1-8?method=EPO_EXTENDED;compact=0", "b:1-3:-1 ....TC-C a:1-5:1 ATT....."},
	{"unaligned fragments", "homo_sapiens/a:1-8?method=EPO_EXTENDED;aligned=0", "Composite:1-8:1 ACGTTTCC"},
	{"empty flags", "homo_sapiens/a:1-8?method=EPO_EXTENDED;aligned=;compact=", "b:1-3:-1 TCC a:1-5:1 ACGTT"},
	{"reverse strand", "homo_sapiens/a:1-8:-1?method=EPO_EXTENDED", "Composite:1-8:-1 G-GA.AAT"},
	{"query on a fragment", "bos_taurus/b:1-12?method=epo_extended",
		"(bos_taurus_b_1_3[+]:0.5,homo_sapiens_a_5_8[-]:0.3); b:1-3:1 G-GA a:5-8:-1 TGCA"},
	{"query on an insertion", "bos_taurus/a:2-3?method=EPO_EXTENDED", `400 {"error":"no alignment`},
	{"duplication", "homo_sapiens/a:1-8?method=EPO_EXTENDED;content-type=text/xml", "<duplications>1<"},
	{"species tree", "mus_musculus/a:1-3?method=PECAN",
		"((mus_musculus:0,homo_sapiens:0):0,bos_taurus:0); a:1-3:1 AC--G a:2-6:-1 CAACG b:2-5:-1 -GATC"},
	{"row of gaps", "homo_sapiens/a:3-4?method=PECAN;no_branch_lengths=1", "(homo_sapiens,bos_taurus); a:3-4:1 GT"},
	{"soft mask", "homo_sapiens/a:1-6:-1?method=PECAN;mask=soft", "a:1-6:-1 CAAcgT"},
	{"hard mask", "homo_sapiens/a:3-6?method=PECAN;mask=hard", "a:3-6:1 NTTG"},
	{"self alignment", "homo_sapiens/a:1-4?method=LASTZ_NET;species_set=homo_sapiens",
		"(homo_sapiens_a_1_4[+]:0,homo_sapiens_b_1_4[+]:0);"},
	{"invisible row", "homo_sapiens/b:1-4?method=LASTZ_NET;species_set=homo_sapiens", "no alignment"},
	{"missing core", "homo_sapiens/a:1-4?method=LASTZ_NET;species_set_group=pig",
		"no core database of species 'sus_scrofa'"},
	{"missing core left out", "homo_sapiens/a:1-4?method=LASTZ_NET;species_set_group=pig;display_species_set=homo_sapiens",
		"(homo_sapiens); a:1-4:1 ACGT"},
	{"a block inside the interval", "bos_taurus/b:2-9?method=CACTUS_DB", "b:3-5:1 -ATC- a:1-5:1 ACGTT"},
	{"two trees", "homo_sapiens/b:1-12?method=EPO_EXTENDED", "a:1-5:1 ATT." +
		"(homo_sapiens_b_7_12[+]:0.1,mus_musculus_a_1_8[+]:0.2); b:7-12:1 TTAACG Composite:1-6:1 GTACCA"},
	{"a fragment inside the interval", "mus_musculus/a:6-9?method=EPO_EXTENDED", "a:7-8:1 CA b:11-12:1 CG"},
	{"a block at the start", "bos_taurus/b:3-9?method=CACTUS_DB", "b:3-5:1 ATC a:2-4:1 CGT"},
	{"several pairwise blocks", "mus_musculus/a:2-10?method=LASTZ_NET;species_set_group=mammals;no_branch_lengths=1",
		"(mus_musculus:0,homo_sapiens:0); a:2-3:1 CG b:10-11:-1 GT" +
			"(mus_musculus:0,homo_sapiens:0); a:9-10:1 AG b:1-2:1 GG"},
	{"two bases of a tree's row", "homo_sapiens/a:3-4?method=EPO_EXTENDED", "a:3-4:1 GT b:3-4:1 AT"},
	{"one base of a tree's row", "homo_sapiens/a:4-5?method=EPO_EXTENDED", "no alignment"},
	{"mask at the end", "homo_sapiens/a:1-2?method=PECAN;mask=soft;display_species_set=", "a:1-2:1 Ac"},
	{"no species shown", "homo_sapiens/a:1-8?method=EPO_EXTENDED;display_species_set=mus_musculus", "no alignment"},
	{"unaligned XML", "homo_sapiens/a:3-4?method=PECAN;aligned=0;no_branch_lengths=1;content-type=text/xml",
		"<clade>\n      <clade>\n        <name>homo_sapiens</name>"},
	{"unaligned XML row", "homo_sapiens/a:3-4?method=PECAN;aligned=0;content-type=text/xml", `is_aligned="0">GT<`},
	{"the stored name of a set", "homo_sapiens/a:3-4?method=PECAN;species_set_group=collection-mammals", "a:3-4:1 GT"},
	{"unknown mask", "homo_sapiens/a:1-4?mask=all", "'all' is not an allowed value"},
	{"unknown method", "homo_sapiens/a:1-4?method=0", "'EPO' is not understood"},
	{"other method", "homo_sapiens/a:1-4?method=FAMILY", "not used for genome alignments"},
	{"unknown alias", "homo_sapiens/a:1-4?method=PECAN;species_set=yeti", "alias yeti is not known"},
	{"HAL", "homo_sapiens/a:1-4?method=CACTUS_HAL", "HAL files"},
	{"two sets", "homo_sapiens/a:1-4?species_set=x;species_set_group=y", "species_set OR species_set_group"},
}

func TestMethods(t *testing.T) {
	databases := map[string]string{"ensembl_compara_115": compara, "homo_sapiens_core_115_1": core,
		"mus_musculus_core_115_1": core, "bos_taurus_core_115_1": core}
	goldentest.OnTables(t, alignment.Module(), databases, func(t *testing.T, h http.Handler) {
		for _, c := range cases {
			if got := summary(h, c.target); !strings.Contains(got, c.want) {
				t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
			}
		}
	})
}

// Each row of the sample's alignment resembles the human row, so the bases come from the right positions.
func TestSample(t *testing.T) {
	w := goldentest.Get(goldentest.Sample(t, alignment.Module()), "/alignment/region/human/7:11001-12000:-1")
	var blocks []struct{ Alignments []struct{ Seq string } }
	if json.Unmarshal(w.Body.Bytes(), &blocks) != nil || len(blocks) != 1 || len(blocks[0].Alignments) != 3 {
		t.Fatalf("want one block of three rows: %d %s", w.Code, w.Body)
	}
	human := blocks[0].Alignments[0].Seq
	for _, row := range blocks[0].Alignments[1:] {
		same := 0
		for i := range human {
			if row.Seq[i] == human[i] {
				same++
			}
		}
		if same < 750 || same > 950 {
			t.Errorf("%d of 1,000 bases are identical, want about 850", same)
		}
	}
}

func TestLongestInterval(t *testing.T) {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{alignment.Module()},
		Genome: goldentest.SampleGenome(t), Limits: ensembl.Limits{Alignment: 10}})
	if err != nil {
		t.Fatal(err)
	}

	goldentest.CheckResponses(t, h, map[string]string{
		"/alignment/region/human/7:11001-11010": "200",
		"/alignment/region/human/7:11001-11011": "400 .*11 is greater than the maximum allowed length of 10",
	})
}

// Each division has its own ancestral database.
func TestAncestorsByDivision(t *testing.T) {
	inferred := strings.NewReplacer("4|9823|sus_scrofa|v1", `4|\N|ancestral_sequences|`,
		"tree_alignment", "ancestral_alignment", `11|4|4|6|1|4|1|4M|1|\N`, "11|4|1|6|1|8|1|8M|1|1").Replace(compara)
	databases := map[string]string{"ensembl_compara_115": inferred, "ensembl_compara_plants_62_115": inferred,
		"homo_sapiens_core_115_1": core, "mus_musculus_core_115_1": core, "bos_taurus_core_115_1": core,
		"ensembl_ancestral_115":           strings.Replace(core, "ACGTTGCA", "AAAAAAAA", 1),
		"ensembl_ancestral_plants_62_115": strings.Replace(core, "ACGTTGCA", "CCCCCCCC", 1)}
	goldentest.OnTables(t, alignment.Module(), databases, func(t *testing.T, h http.Handler) {
		const target = "/alignment/region/homo_sapiens/a:1-8?method=EPO_EXTENDED"
		goldentest.CheckResponses(t, h, map[string]string{
			target: "200 .*AAAAAAAA", target + ";compara=plants": "200 .*CCCCCCCC",
			target + ";aligned=1":             `200 ...?"tree":"[^"]*\)Btau-Hsap-Hsap\[3\]`,
			target + ";no_branch_lengths=1":   `200 ...?"tree":"\(\([^()]*\),[^()]*\);"`,
			target + ";mask=hard":             `200 .*"species":"Btau-Hsap-Hsap\[3\]"[^}]*"seq":"AAAAAAAA"`,
			target + ";content-type=text/xml": `200 .*<name>Btau-Hsap-Hsap\[3\]</name>\s*<sequence>`})
	})
}

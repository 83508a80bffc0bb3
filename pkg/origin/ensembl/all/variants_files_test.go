package all_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/goldentest"
)

// write writes a VCF file beside the genome. Its records are separated by spaces. A name with .gz is read in place.
func (g *vcfGenome) write(name, header string, records ...string) string {
	path := filepath.Join(filepath.Dir(g.FASTA), name)
	text := header + "#CHROM POS ID REF ALT QUAL FILTER INFO\n" + strings.Join(records, "\n") + "\n"
	text = strings.ReplaceAll(text, " ", "\t")

	if strings.HasSuffix(name, ".gz") {
		g.must(tabix.Write(path, []byte(text), tabix.Columns{Sequence: 1, Start: 2, VCF: true}))
	} else {
		g.must(os.WriteFile(path, []byte(text), 0o600))
	}
	return path
}

func TestSeveralVariantFiles(t *testing.T) {
	t.Setenv("MIRRORNET_MOST_COPIED", "1") // so the folder reads its files in place

	g := newVCFGenome(t, vcfRecords())
	dbSNP := g.write("dbsnp.vcf.gz", "",
		"NC_000022.11 1010 rs7 G A,C,T . . RS=7;"+
			"FREQ=1000Genomes:0.9,.,0.02,0.08|GnomAD_exomes:0.7,0.3,.,.|Qatari:1,0,.,.",
		"NT_187361.1 5 rs8 A C . . RS=8")
	g.MoreVariants = []string{
		g.write("clinvar.vcf", "",
			"22 1010 501 G A . . CLNSIG=Benign;RS=7", "22 1010 502 G T . . CLNSIG=Pathogenic;RS=7",
			"22 1016 503 G A . . AF_TGP=0.125;CLNSIG=Benign;RS=11|12"),
		dbSNP, dbSNP,
		g.write("y.vcf", "", "Y 5 rs9 A C . . ."),
		g.write("ours.vcf.gz", "", "22 1019 mine G *,A . . AF=0.25,0.5;EAS_AF=0,0.125", "22 10100 late T G . . ."),
		g.write("gnomad.genomes.v4.vcf.gz", "", "22 1010 rs7 G C . AC0 AF=0", "22 1022 rs13 G A . . AF=0.25;AF_afr=0.5"),
		g.write("kg.vcf", "##source=1000GenomesPhase3Pipeline\n", "22 1025 rs14 G A . . AF=0.75;EUR_AF=0.5"),
	}

	answers := map[string][]string{
		"/variation/homo_sapiens/rs7?pops=1": {`"name":"rs7"`, `"501"`, `"502"`, "benign", "pathogenic", `"MAF":0.08`,
			"G/A/C/T", "1000GENOMES:phase_3:ALL", "gnomADe:ALL", "Qatari"},
		"/variation/homo_sapiens/502":         {`"name":"502"`, `["rs7"]`, `["pathogenic"]`, `"G/T"`},
		"/variation/homo_sapiens/rs12":        {`"name":"rs11"`, `"MAF":0.125`},
		"/variation/homo_sapiens/mine?pops=1": {"ours.vcf.gz:ALL", "ours.vcf.gz:EAS", `"frequency":0.25`, `"MAF":null`},
		"/variation/homo_sapiens/rs14?pops=1": {"1000GENOMES:phase_3:EUR", `"minor_allele":"G"`},
		"/variation/homo_sapiens/v10500.0":    {`"source":"Variants from v.vcf.gz"`},

		"/vep/homo_sapiens/region/22:1010/T":           {`"id":"rs7"`, `["pathogenic"]`, `{"T":{"af":0.08}}`},
		"/vep/homo_sapiens/region/NC_000022.11:1010/A": {`["benign"]`, `{"A":{"gnomade":0.3}}`},
		"/vep/homo_sapiens/region/22:1019/A":           {`{"A":{"cohort":0.5,"cohort_eas":0.125}}`},
		"/vep/homo_sapiens/region/22:1022/A":           {`{"A":{"gnomadg":0.25,"gnomadg_afr":0.5}}`},
		"/vep/homo_sapiens/region/22:1025/A":           {`{"A":{"af":0.75,"eur":0.5}}`},
	}
	check := func() {
		t.Helper()
		h := g.serve()
		for request, parts := range answers {
			expectParts(t, h, request, 200, parts...)
		}
		expectParts(t, h, "/vep/homo_sapiens/region/NC_000022.10:1010/A", 400, "NC_000022.10")

		var rs7 struct{ Mappings []any }
		g.must(json.Unmarshal(goldentest.Get(h, "/variation/homo_sapiens/rs7").Body.Bytes(), &rs7))

		type feature struct{ Start int }
		var found []feature
		w := goldentest.Get(h, "/overlap/region/homo_sapiens/22:1-20000?feature=variation")
		g.must(json.Unmarshal(w.Body.Bytes(), &found))

		sorted := slices.IsSortedFunc(found, func(a, b feature) int { return a.Start - b.Start })
		if len(found) != 1504+8 || !sorted || len(rs7.Mappings) != 1 {
			t.Errorf("%d variants, sorted: %v; rs7 has %d mappings", len(found), sorted, len(rs7.Mappings))
		}
	}

	g.load()
	check()

	single := g.DB
	g.DB = filepath.Join(t.TempDir(), "converted") + "/"
	_, err := load.Convert(t.Context(), load.ConvertConfig{From: single, DB: g.DB})
	g.must(err)
	check()

	g.DB = filepath.Join(t.TempDir(), "data") + "/"
	slices.Reverse(g.MoreVariants)
	g.load()
	check()

	g.must(os.Remove(dbSNP))
	expectParts(t, g.serve(), "/variation/homo_sapiens/rs1", 503, "dbsnp.vcf.gz")
}

func TestLaterClinVarCounts(t *testing.T) {
	g := newVCFGenome(t, vcfRecords())
	g.MoreVariants = []string{
		g.write("old.vcf.gz", "##fileDate=20250106\n##source=ClinVar\n",
			"22 1010 501 G A . . CLNSIG=Pathogenic;RS=7", "22 1010 502 G T . . CLNSIG=Likely_pathogenic;RS=7",
			"22 1016 503 G GA . . CLNSIG=Pathogenic;RS=11", "22 1019 504 G A . . CLNSIG=Pathogenic;RS=12"),
		g.write("new.vcf", "##source=ClinVar\n##fileDate=2026-11-02\n",
			"22 1010 501 G A . . CLNSIG=Benign;RS=7", "22 1022 505 G A . . CLNSIG=Benign;RS=13"),
		g.write("same_day.vcf", "##source=ClinVar\n##fileDate=2026-11-02\n", "22 1022 505 G A . . CLNSIG=Other;RS=13"),
		g.write("panel.vcf", "##source=ClinVar\n##fileDate=2026-12-07\n", "22 1016 503 G GA . . CLNSIG=Benign;RS=11"),
		g.write("lab.vcf", "##source=HaplotypeCaller\n##fileDate=2027-01-01\n", "22 1019 rs12 G A . . CLNSIG=Benign"),
	}

	for range 2 { // the order of the load does not matter
		g.DB = filepath.Join(t.TempDir(), "data") + "/"
		slices.Reverse(g.MoreVariants)
		g.load()
		h := g.serve()

		for name, want := range map[string]string{
			"501": "benign", "502": "likely pathogenic", "rs7": "benign, likely pathogenic", "rs11": "benign",
			"rs12": "benign, pathogenic", "rs13": "benign, other",
		} {
			var v struct {
				Significance []string `json:"clinical_significance"`
			}
			g.must(json.Unmarshal(goldentest.Get(h, "/variation/homo_sapiens/"+name).Body.Bytes(), &v))

			slices.Sort(v.Significance)
			if got := strings.Join(v.Significance, ", "); got != want {
				t.Errorf("%s is %q, want %q", name, got, want)
			}
		}

		for _, target := range []string{
			"/vep/homo_sapiens/region/22:1010/A", "/overlap/region/homo_sapiens/22:1010-1017?feature=variation",
		} {
			got := goldentest.Get(h, target).Body.String()
			if !strings.Contains(got, `"benign"`) || strings.Contains(got, `"pathogenic"`) {
				t.Errorf("%s: want benign and not pathogenic, got %s", target, got)
			}
		}
	}
}

func TestRecordsOfOneRsIDAreJoined(t *testing.T) {
	g := newVCFGenome(t, vcfRecords())
	g.MoreVariants = []string{g.write("clinvar.vcf", "",
		"22 1010 501 G A . . AF_TGP=0.01;RS=7", "22 1010 502 G T . . AF_TGP=0.25;RS=7",
		"22 1016 503 G A . . RS=11|11",
		"22 1019 504 G A . . MA=A;MAF=0.125;RS=12", "22 1019 505 G T . . AF_TGP=0.25;RS=12")}
	g.load()

	h := g.serve()
	expectParts(t, h, "/variation/homo_sapiens/rs7", 200, `"MAF":0.25`, `"minor_allele":"T"`)
	expectParts(t, h, "/variation/homo_sapiens/501", 200, `"MAF":0.01`, `"minor_allele":"A"`)
	expectParts(t, h, "/variation/homo_sapiens/rs11", 200, `"synonyms":["503"]`)
	expectParts(t, h, "/variation/homo_sapiens/rs12", 200, `"MAF":0.125`, `"minor_allele":"A"`)
}

func TestAccessionsOfAnotherAssemblyAreRefused(t *testing.T) {
	g := newVCFGenome(t, vcfRecords())
	g.MoreVariants = []string{g.write("old.vcf", "", "NC_000022.10 1010 rs7 G A . . .")}

	for assembly, want := range map[string]string{"GRCh38": "NC_000022.11", "v1": "--assembly GRCh37"} {
		g.Assembly = assembly
		_, err := load.Genome(t.Context(), g.GenomeConfig)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", assembly, err, want)
		}
	}
}

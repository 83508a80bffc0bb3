package variation_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/variation"
	"mirrornet/pkg/test/kit/goldentest"
)

// smallGenome loads a chromosome 1 with the variants rs1 (2 C/G/T), rs2 (9 A/-/AA, in CAAAAT) and rs3 (a line each for
// 12 G/A and 12 G/C).
func smallGenome(t *testing.T) *genomedb.Registry {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"g.fa": ">1\nACGTCAAAATCGTACGTAGCATGGCCTAAGC\n",
		"g.gff3": "##gff-version 3\n1\tx\tgene\t21\t29\t.\t+\t.\tID=g\n" +
			"1\tx\tmRNA\t21\t29\t.\t+\t.\tID=t;Parent=g\n" +
			"1\tx\texon\t21\t29\t.\t+\t.\tParent=t\n",
		"g.vcf": strings.ReplaceAll("##fileformat=VCFv4.2\n#CHROM POS ID REF ALT QUAL FILTER INFO\n1 2 rs1 C G,T . . .\n"+
			"1 8 rs2 AA A,AAA . . .\n1 12 rs3 G A . . .\n1 12 rs3 G C . . .\n", " ", "\t"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	db := filepath.Join(dir, "g.sqlite")
	_, err := load.Genome(t.Context(), load.GenomeConfig{Species: "homo_sapiens", Assembly: "GRCh38", DB: db,
		Annotation: filepath.Join(dir, "g.gff3"), FASTA: filepath.Join(dir, "g.fa"), Variants: filepath.Join(dir, "g.vcf")})
	if err != nil {
		t.Fatal(err)
	}
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

// withCollection serves one collection. The header and records have spaces between their columns.
func withCollection(t *testing.T, genome *genomedb.Registry, settings, table string) http.Handler {
	name := filepath.Join(t.TempDir(), "c")
	text := `{"collections": [{"id": "c", "species": "homo_sapiens", "filename_template": "c.vcf.gz", ` + settings + `}]}`
	if err := errors.Join(os.WriteFile(name, []byte(text), 0o600), tabix.Write(name+".vcf.gz",
		[]byte(strings.ReplaceAll(table, " ", "\t")+"\n"), tabix.Columns{Sequence: 1, Start: 2, VCF: true})); err != nil {
		t.Fatal(err)
	}
	files, err := vcf.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { files.Close() })

	h, err := origin.New(origin.Config{Modules: []ensembl.Module{variation.Module()}, Genome: genome,
		VariantFiles: files})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// observed holds the fields that collections add to.
type observed struct {
	Populations []struct {
		Population, Allele string
		Frequency          float64
		Count              json.Number `json:"allele_count"`
	}
	Counted []struct {
		Population, Genotype string
		Frequency            float64
		Count                int
	} `json:"population_genotypes"`
	Genotypes []struct{ Sample, Genotype, Gender string }
}

// observe returns the same text from a GET and a POST.
func observe(t *testing.T, h http.Handler, id string) string {
	t.Helper()
	const options = "?pops=1;genotypes=1;population_genotypes=1"
	var one observed
	var batch map[string]observed
	get := send(h, "GET", "/variation/homo_sapiens/"+id+options, "application/json", "")
	post := send(h, "POST", "/variation/homo_sapiens"+options, "application/json", `{"ids": ["`+id+`"]}`)
	err := errors.Join(json.Unmarshal(get.Body.Bytes(), &one), json.Unmarshal(post.Body.Bytes(), &batch))
	if err != nil || get.Code != 200 || fmt.Sprint(one) != fmt.Sprint(batch[id]) {
		t.Fatalf("%v\nGET %.500s\nPOST %.500s", err, get.Body, post.Body)
	}
	return strings.ReplaceAll(fmt.Sprint(one.Populations, one.Counted, one.Genotypes), " }", "}")
}

const fixedColumns = "#CHROM POS ID REF ALT QUAL FILTER INFO"

func TestCollections(t *testing.T) {
	genome := smallGenome(t)
	const (
		gnomAD = `"population_prefix": "g:",
			"populations": {"9": {"name": "g:ALL", "_raw_name": ""}, "10": {"name": "afr"}}`
		esp    = `"population_prefix": "ESP:", "populations": {"1": {"name": "EA", "_ac": "EA_AC"}}`
		topMed = `"populations": {"1": {"name": "T", "_raw_name": "T", "_af": "TOPMED"}}`
		people = `"sample_prefix": "p:", "sample_populations": {"X": ["P"], "Y": ["P"], "Z": ["P"]}`
		sites  = fixedColumns + "\n"
		calls  = fixedColumns + " FORMAT X Y Z\n"
	)
	for _, c := range []struct{ name, id, settings, table, want string }{
		{"counts on a line for each allele, one repeated", "rs1", gnomAD,
			sites + "chr1 2 . C G . . AC=1;AN=30;AF=0.5;AC_afr=0;AN_afr=10\nchr1 2 . C G . . AC=9;AN=30\n" +
				"chr1 2 . C T . . AC=2;AN=30;AC_afr=1;AN_afr=10",
			"[{g:ALL C 0.9 27} {g:ALL G 0.03333 1} {g:ALL T 0.06667 2} {g:afr C 0.9 9} {g:afr T 0.1 1}] [] []"},
		{"an allele that the variant lacks", "rs1", gnomAD, sites + "1 2 . C A,T . . AC=5,1;AN=10",
			"[{g:ALL C 0.4 4} {g:ALL T 0.1 1}] [] []"},
		{"only other alleles", "rs1", gnomAD, sites + "1 2 rs1 C A . . AC=5;AN=10", "[] [] []"},
		{"a count without a total", "rs1", gnomAD, sites + "1 2 . C T . . AC=5;AF=0.25;AC_afr=0;AN_afr=0",
			"[{g:ALL C 0.75} {g:ALL T 0.25}] [] []"},
		{"values that are no numbers", "rs1", gnomAD, sites + "1 2 . C T . . AC=x;AN=.;AF=NaN;AF_afr=-1", "[] [] []"},
		{"the other end of a repeat", "rs2", gnomAD, sites + "1 5 . CA C . . AC=1;AN=4",
			"[{g:ALL A 0.75 3} {g:ALL - 0.25 1}] [] []"},
		{"a mapping for each allele", "rs3", gnomAD, sites + "1 12 . G A,C . . AC=1,2;AN=10",
			"[{g:ALL G 0.7 7} {g:ALL A 0.1 1} {g:ALL C 0.2 2}] [] []"},
		{"ESP's insertion", "rs2", esp, sites + "1 5 . C CA . . EA_AC=258,7982;GTS=A1A1,A1R,RR;EA_GTC=14,230,3876",
			"[{ESP:EA A 0.9687 7982} {ESP:EA AA 0.03131 258}] " +
				"[{ESP:EA AA|AA 0.003398 14} {ESP:EA A|AA 0.05583 230} {ESP:EA A|A 0.9408 3876}] []"},
		{"ESP's substitution", "rs1", esp, sites + "1 2 . C T . . EA_AC=1,7;GTS=TT,TC,CC;EA_GTC=0,1,3",
			"[{ESP:EA C 0.875 7} {ESP:EA T 0.125 1}] [{ESP:EA C|T 0.25 1} {ESP:EA C|C 0.75 3}] []"},
		{"the reference allele first", "rs1", topMed + `, "ref_freq_index": "0"`,
			sites + "1 2 . C G,T . . TOPMED=0.9,.,0.1",
			"[{T C 0.9} {T T 0.1}] [] []"},
		{"Number=R", "rs1", topMed, "##INFO=<ID=TOPMED,Number=R>\n" + sites + "1 2 . C T . . TOPMED=0.9,0.1",
			"[{T C 0.9} {T T 0.1}] [] []"},
		{"another name", "rs1", gnomAD + `, "strict_name_match": 1`, sites + "1 2 rs9 C T . . AC=1;AN=2", "[] [] []"},
		{"samples", "rs1", people, calls + "1 2 . C T . . . GT 1|0 1 ./.",
			"[{P C 0.333333333333333 1} {P T 0.666666666666667 2}] [{P C|T 0.5 1} {P T 0.5 1}] [{p:X T|C} {p:Y T}]"},
		{"samples on a line for each allele", "rs1", people, calls + "1 2 . C G . . . GT 0/1 0/0 ./.\n" +
			"1 2 . C T . . . GT 0/1 1/1 ./.",
			"[{P G 0.25 1} {P T 0.75 3}] [{P G|T 0.5 1} {P T|T 0.5 1}] [{p:X T|G} {p:Y T|T}]"},
		{"a sample with another allele", "rs1", people, calls + "1 2 . C A,T . . . GT 0|1 2|2 .",
			"[{P C 0.25 1} {P T 0.5 2}] [{P T|T 0.5 1}] [{p:Y T|T}]"},
	} {
		if got := observe(t, withCollection(t, genome, c.settings, c.table), c.id); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

// The database gives the gender and populations of a collection's samples.
func TestSamplesOfTheDatabase(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	var v struct {
		Mappings []struct {
			Sequence string `json:"seq_region_name"`
			Start    int
			Alleles  string `json:"allele_string"`
		}
	}
	const id = "sample_stop_gained"
	w := goldentest.Get(goldentest.Serve(t, variation.Module(), genome), "/variation/human/"+id)
	if err := json.Unmarshal(w.Body.Bytes(), &v); err != nil || len(v.Mappings) == 0 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}

	m := v.Mappings[0]
	ref, alt, _ := strings.Cut(m.Alleles, "/")
	h := withCollection(t, genome, `"sample_prefix": "SAMPLE:"`,
		fmt.Sprintf("%s FORMAT 1 9\n%s %d . %s %s . . . GT 1|1 0|0", fixedColumns, m.Sequence, m.Start, ref, alt))

	got := observe(t, h, id)
	for _, want := range []string{"{SAMPLE:1 " + alt + "|" + alt + " Female}", "{SAMPLE:9 " + ref + "|" + ref + "}",
		"{1000GENOMES:phase_3:ASW " + alt + " 1 2}"} {
		if !strings.Contains(got, want) {
			t.Errorf("%s lacks %s", got, want)
		}
	}

	for option, want := range map[string]string{
		"genotypes": `"sample":"SAMPLE:9"`, "pops": "phase_3:ASW", "population_genotypes": "phase_3:ASW",
	} {
		if got := goldentest.Get(h, "/variation/human/"+id+"?"+option+"=1").Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s alone lacks %s: %s", option, want, got)
		}
	}

	// Edges must not keep the responses of other files.
	tags := h.(*origin.Handler).Catalogue().Endpoints[0].Tags
	if !slices.ContainsFunc(tags, func(tag string) bool { return strings.HasPrefix(tag, "files:") }) {
		t.Errorf("the tags are %q", tags)
	}
}

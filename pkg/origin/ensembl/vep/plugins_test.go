package vep_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/goldentest"
)

// pluginModule returns the module with a table of each kind. The sample genome has CTTGACAGAAT at 7:43805.
func pluginModule(t *testing.T) ensembl.Module {
	dir := t.TempDir()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}

	const cadd = "#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n"
	for name, table := range map[string]struct {
		text    string
		columns tabix.Columns
	}{
		"cadd.gz":  {cadd + "7\t43805\tCT\tC\t1.5\t18\n", tabix.Columns{Start: 2}},
		"mouse.gz": {cadd + "6\t43812\tC\tA\t0.5\t7\n", tabix.Columns{Start: 2}},
		"am.gz":    {tables["AlphaMissense_hg38.tsv.gz"], tabix.Columns{Start: 2}},
		"gerp.gz":  {"7\t43805\t43806\t1\n7\t43806\t43807\t2\n", tabix.Columns{Start: 2, End: 3, FromZero: true}},
		"go.gz": {"7\tGO\tTranscript\t1\t400000\t.\t-\t.\tID=ENST00000288602;Ontology_term=GO:1:a,GO:2:b\n",
			tabix.Columns{Start: 4, End: 5}},
		"sv.gz": {"#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n7\t43800\tdel1\tN\t<DEL>\t.\t.\tEND=43900;AF=0.5\n",
			tabix.Columns{Start: 2, VCF: true}},
	} {
		table.columns.Sequence = 1
		must(tabix.Write(filepath.Join(dir, name), []byte(table.text), table.columns))
	}

	must(os.WriteFile(filepath.Join(dir, "loeuf.tsv"), []byte("gene_id\toe_lof_upper\nENSG00000157764\t0.2\n"), 0o600))
	must(os.WriteFile(filepath.Join(dir, "scores.yaml"), []byte(`
CADD: {file: cadd.gz}
CADD_mouse: {option: CADD, species: mus_musculus, file: mouse.gz}
AlphaMissense: {file: am.gz}
Conservation: {file: gerp.gz}
GO: {file: go.gz}
LOEUF: {file: loeuf.tsv}
gnomAD_SV: {file: sv.gz}
`), 0o600))

	sources, err := scores.Open(filepath.Join(dir, "scores.yaml"))
	must(err)
	t.Cleanup(func() { scores.Close(sources) })

	module, err := vep.WithScores(sources)
	must(err)
	return module
}

// postPlugins posts one variant to a target and returns the status and body.
func postPlugins(h http.Handler, target, variant string) (int, string) {
	body, _ := json.Marshal(map[string][]string{"variants": {variant}})
	r := httptest.NewRequest("POST", target, strings.NewReader(string(body)))
	r.Header.Set("Content-Type", "application/json")

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Code, w.Body.String()
}

func TestPlugins(t *testing.T) {
	h := goldentest.Sample(t, pluginModule(t))

	const (
		human    = "/vep/human/region?"
		missense = "7 43812 . G C . . ."
		deletion = "7 43801 43900 DEL 1"
	)
	t.Run("fields", func(t *testing.T) {
		deletedT := []string{"7 43805 . CT C", "7 43806 . TT T", "7 43805 . CTTG CTG", "7 43807 43807 A/- -",
			"7 43805 . CTT CT,CTTT,GTT", "7:g.43807del"}
		substituted := []string{missense, "7 43812 43812 C/G -", "7 43808 . GACAGAAT GACACAAT", "7 43812 . GAAT CAAT,G"}

		for _, c := range []struct {
			target    string
			spellings []string
			want      string
		}{
			{human + "Blosum62=1", substituted, `"blosum62":-1`},
			{human + "AlphaMissense=1", substituted, `"alphamissense":{"am_pathogenicity":0.2937,`},
			{human + "CADD=1", deletedT, `"cadd_phred":18`},
			{human + "CADD=1&shift_3prime=1", deletedT, `"cadd_phred":18`},
			{human + "Conservation=1", deletedT, `"conservation":1,`},
			{human + "NMD=1", []string{"sample_stop_gained"}, `"nmd":"NMD_escaping_variant"`},
			{human + "ga4gh_vrs=1", substituted[:2], `"ga4gh_vrs":{"type":"Allele","location":{"type":"SequenceLocation",` +
				`"sequence_id":"refseq:NC_000007.14","interval":{"type":"SimpleInterval","start":43811,"end":43812}},` +
				`"state":{"type":"SequenceState","sequence":"C"}}`},
			{human + "LOEUF=1", []string{missense, deletion}, `"loeuf":0.2`},
			{human + "GO=1", []string{missense, deletion},
				`"go":[{"go_term":"GO:1","description":"a"},{"go_term":"GO:2","description":"b"}]`},
			{human + "gnomAD_SV=exact", []string{deletion},
				`"custom_annotations":{"gnomAD_SV":[{"name":"del1","fields":{"AF":0.5}}]}`},
			{"/vep/mouse/region?CADD=1", []string{"6 43812 . C A"}, `"cadd_phred":7`},
		} {
			for _, variant := range c.spellings {
				_, body := postPlugins(h, c.target, variant)
				if !strings.Contains(body, c.want) || strings.Contains(body, "warning") || !json.Valid([]byte(body)) {
					t.Errorf("%s of %s is %s; want %s and no warning", c.target, variant, body, c.want)
				}
			}
		}
	})

	t.Run("off", func(t *testing.T) {
		_, plain := postPlugins(h, human, missense)
		_, off := postPlugins(h, human+"Blosum62=0&NMD=0&ga4gh_vrs=0&CADD=0&LoF=0&REVEL=&HGVS=0&transcript_id=&_=17",
			missense)
		if off != plain {
			t.Errorf("options that are off change %s to %s", plain, off)
		}

		_, body := postPlugins(h, human+"NMD=1", "7 43805 . CT C") // exon 16 of 18
		if strings.Contains(body, `"nmd"`) {
			t.Errorf("a frameshift in the middle of a transcript escapes decay: %s", body)
		}
	})

	t.Run("warnings", func(t *testing.T) {
		for _, c := range []struct{ target, variant, want string }{
			{"/vep/mouse/region?REVEL=1", "6 43812 . C A", "this server has no score files for REVEL. Its operator"},
			{human + "LoF=1", missense, "cannot compute it"},
			{human + "cadd=1", missense, "Did you mean CADD?"},
			{human + "cannonical=1", missense, "Did you mean canonical?"},
			{human + "hgvsg=1", missense, "an option of VEP's command line"},
			{human + "transcript_id=a,b", missense, "all transcripts are reported"},
			{human + "transcript_id=ENST00000288602.6", missense, "Write ENST00000288602"},
			{human + "pick_order=rank", missense, "no option picks"},
			{human + "per_gene=1&pick=1", missense, "per_gene was ignored: pick takes precedence"},
			{human + "CADD=sv", deletion, "no such scores for structural variants"},
			{human + "ga4gh_vrs=1", deletion, "a structural variant lacks"},
			{human + "gnomAD_SV=50", deletion, "80 was used"},
			{human + "GO=match%3Dgene", missense, "The arguments 'match=gene' of GO were ignored"},
			{human + "shift_genomic=1", "7 20001 20001 G/- +", "only together with shift_3prime=1"},
			{"/vep/mouse/region?LOEUF=1", "6 43812 . C A", "are for homo_sapiens, not mus_musculus GRCm39"},
		} {
			status, body := postPlugins(h, c.target, c.variant)

			var results []struct {
				Warnings []string
				Codes    []string `json:"warning_codes"`
			}
			err := json.Unmarshal([]byte(body), &results)
			if err != nil || status != 200 || !slices.Equal(results[0].Codes, []string{"option_ignored"}) ||
				!strings.Contains(results[0].Warnings[0], c.want) {
				t.Errorf("%s: %d %s; want the warning %q", c.target, status, body, c.want)
			}

			if status, _ := postPlugins(h, c.target+"&strict=1", c.variant); status != 400 {
				t.Errorf("%s with strict=1: %d", c.target, status)
			}
		}
	})
}

func TestPluginColumns(t *testing.T) {
	h := goldentest.Sample(t, pluginModule(t))

	r := httptest.NewRequest("POST", "/vep/human/region?Blosum62=1&NMD=1&CADD=1&GO=1&LOEUF=1",
		strings.NewReader("7\t43812\t.\tG\tC\t.\t.\t.\n"))
	r.Header.Set("Accept", "text/x-vcf")
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)

	for _, want := range []string{"|BLOSUM62|NMD|CADD_PHRED|CADD_RAW|GO|LOEUF", "|-1||||GO:1&GO:2|0.2"} {
		if !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s lacks %s", w.Body, want)
		}
	}
}

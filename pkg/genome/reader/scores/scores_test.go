package scores

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/test/kit/tabixtest"
)

// example configures well-known tables and two custom ones.
const example = `
CADD:
  file: [cadd.tsv.gz, indels.tsv.gz]
  position: "#Pos"
AlphaMissense: {file: AlphaMissense_hg38.tsv.gz}
REVEL: {file: revel.gz}
dbnsfp: {file: dbnsfp.gz}
SpliceAI: {file: splice.vcf.gz}
ClinPred: {file: clinpred.gz}
Frequency:
  file: splice.vcf.gz
  ref: REF
  alt: ALT
  values: {af: {column: INFO, key: AF}}
phyloP:
  file: conservation.gz
  values: {phylop: {column: 3, type: number}}
`

var tables = map[string]string{
	"cadd.tsv.gz": "## CADD GRCh38-v1.7 (c) University of Washington\n#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n" +
		"7\t100\tA\tC\t0.5\t12.30\n7\t100\tA\tG\t-0.25\t3\n7\t110\tT\tA\t.\tNA\n",
	"indels.tsv.gz": "#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n7\t101\tCTT\tC\t1\t20\n7\t104\tG\tGA\t2\t21\n",
	"AlphaMissense_hg38.tsv.gz": "# Copyright 2023 DeepMind Technologies " +
		"Limited\n#CHROM\tPOS\tREF\tALT\tgenome\tuniprot_id\ttranscript_id\tprotein_variant\tam_pathogenicity\tam_class\n" +
		"chr7\t100\tA\tC\thg38\tP1\tENST1.4\tK2R\t0.1234\tlikely_benign\nchr7\t100\tA\tC\thg38\tP2\tENST2.1\tV5A\t0.5\tambiguous\n",
	"revel.gz": "#chr\thg19_pos\tgrch38_pos\tref\talt\taaref\taaalt\tREVEL\tEnsembl_transcriptid\n" +
		"7\t100\t100\tA\tC\tK\tR\t0.3\tENST1;ENST3\n7\t100\t100\tA\tC\tV\tA\t0.4\tENST2\n",
	"dbnsfp.gz": "#chr\tpos(1-based)\tref\talt\taaref\taaalt\tEnsembl_transcriptid\tREVEL_score\tLRT_pred\tSIFT_score\thg19_pos(1-based)\n7\t100\tA\tC\tK\tR\tENST1;ENST2\t0.1;.\tD\t.\t90\n",
	"splice.vcf.gz": "##INFO=<ID=AF,Number=A>\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n" +
		"7\t100\t.\tA\tC,G\t.\t.\tAF=0.1,0.2;SpliceAI=C|ABC|0.91|0.00|0|0|1|2|3|-4,C|DEF|0.2|0|0|0|1|2|3|4,G|ABC|0.5|0|0|0|1|2|3|4\n",
	"clinpred.gz":     "#chr\tStart\tRef\tAlt\tClinPred_Score\n7\t100\tA\tC\t0.75\n",
	"conservation.gz": "M\t100\t7.5;3\nM\t101\t-1\n",
}

// folder writes the settings and tables, and returns the path of the settings file.
func folder(t testing.TB, text string) string {
	dir := t.TempDir()
	for name, table := range tables {
		tabixtest.Write(t, filepath.Join(dir, name), table, 1, 2, 2)
	}
	file := filepath.Join(dir, "scores.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func variant(start int, ref, alt string) effect.Variant {
	return effect.Variant{Start: start, End: start + len(ref) - 1, Ref: ref, Alt: alt}
}

func TestScores(t *testing.T) {
	sources, err := Open(folder(t, example))
	if err != nil {
		t.Fatal(err)
	}
	defer Close(sources)
	byName := map[string]*Source{}
	for _, s := range sources {
		byName[s.Name] = s
	}
	missense := effect.SetOf(effect.Missense)
	first := Target{Transcript: "ENST1", Genes: []string{"ENSG1", "ABC"}, AminoAcids: "K/R", Terms: missense}
	second := Target{Transcript: "ENST2", Genes: []string{"ENSG2", "DEF"}, AminoAcids: "V/A", Terms: missense}
	upstream := Target{Transcript: "ENST1", Genes: first.Genes, Terms: effect.SetOf(effect.UpstreamGene)}
	none := Target{}
	for _, c := range []struct {
		source, chromosome string
		v                  effect.Variant
		on                 Target
		param, want        string
	}{
		{"CADD", "7", variant(100, "A", "C"), none, "1", "cadd_phred=12.30 cadd_raw=0.5"},
		{"CADD", "chr7", variant(100, "a", "g"), first, "1", "cadd_phred=3 cadd_raw=-0.25"},
		{"CADD", "7", variant(100, "A", "T"), none, "1", ""},
		{"CADD", "7", variant(100, "T", "C"), none, "1", ""},
		{"CADD", "7", variant(102, "TT", ""), none, "1", "cadd_phred=20 cadd_raw=1"},
		{"CADD", "7", variant(101, "CTT", "C"), none, "1", "cadd_phred=20 cadd_raw=1"},
		{"CADD", "7", variant(105, "", "A"), none, "1", "cadd_phred=21 cadd_raw=2"},
		{"CADD", "7", variant(99, "GA", "GC"), none, "1", "cadd_phred=12.30 cadd_raw=0.5"},
		{"CADD", "7", variant(110, "T", "A"), none, "1", ""},
		{"CADD", "8", variant(100, "A", "C"), none, "1", ""},
		{"CADD", "7", effect.Variant{Start: 1, End: 1000, Kind: effect.Deletion}, none, "1", ""},
		{"AlphaMissense", "7", variant(100, "A", "C"), first, "1", "am_pathogenicity=0.1234 am_class=likely_benign"},
		{"AlphaMissense", "7", variant(100, "A", "C"), second, "1", "am_pathogenicity=0.5 am_class=ambiguous"},
		{"AlphaMissense", "7", variant(100, "A", "C"), upstream, "1", ""},
		{"AlphaMissense", "7", variant(100, "A", "C"), none, "1", ""},
		{"REVEL", "7", variant(100, "A", "C"), first, "1", "revel=0.3"},
		{"REVEL", "7", variant(100, "A", "C"), second, "1", "revel=0.4"},
		{"dbNSFP", "7", variant(100, "A", "C"), first, "REVEL_score,LRT_pred,SIFT_score,other",
			"revel_score=0.1,. lrt_pred=D other=invalid_field"},
		{"dbNSFP", "7", variant(100, "A", "C"), first, "REVEL_score,transcript_match=1", "revel_score=0.1"},
		{"dbNSFP", "7", variant(100, "A", "C"), second, "ALL", ""},
		{"SpliceAI", "7", variant(100, "A", "C"), first, "1",
			"SYMBOL=ABC DS_AG=0.91 DS_AL=0.00 DS_DG=0 DS_DL=0 DP_AG=1 DP_AL=2 DP_DG=3 DP_DL=-4"},
		{"SpliceAI", "7", variant(100, "A", "C"), second, "1",
			"SYMBOL=DEF DS_AG=0.2 DS_AL=0 DS_DG=0 DS_DL=0 DP_AG=1 DP_AL=2 DP_DG=3 DP_DL=4"},
		{"SpliceAI", "7", variant(100, "A", "G"), first, "1",
			"SYMBOL=ABC DS_AG=0.5 DS_AL=0 DS_DG=0 DS_DL=0 DP_AG=1 DP_AL=2 DP_DG=3 DP_DL=4"},
		{"SpliceAI", "7", variant(100, "A", "G"), second, "1", ""},
		{"ClinPred", "7", variant(100, "A", "C"), first, "1", "clinpred=0.75"},
		{"Frequency", "7", variant(100, "A", "G"), none, "1", "af=0.2"},
		{"phyloP", "chrMT", variant(100, "A", "C"), none, "1", "phylop=7.5"},
		{"phyloP", "MT", variant(101, "A", ""), none, "1", "phylop=-1"},
	} {
		s := byName[c.source]
		rows, err := s.Find(t.Context(), c.chromosome, c.v)
		var got []string
		for _, v := range s.Values(rows, c.on, c.param) {
			got = append(got, v.Name+"="+v.Text)
		}
		if text := strings.Join(got, " "); err != nil || text != c.want {
			t.Errorf("%s on %s:%+v for %+v is %q, %v; want %q", c.source, c.chromosome, c.v, c.on, text, err, c.want)
		}
	}
	for name, want := range map[string]string{"CADD": "GRCh38", "AlphaMissense": "GRCh38", "REVEL": "GRCh37",
		"dbNSFP": "", "phyloP": ""} {
		if got := byName[name].Assembly; got != want {
			t.Errorf("%s is for %q, want %q", name, got, want)
		}
	}
	if s := byName["CADD"]; s.Fits("homo_sapiens", "GRCh37") || !s.Fits("homo_sapiens", "GRCh38") {
		t.Error("CADD's GRCh38 table was accepted for GRCh37")
	}
}

// The example in the manual works with tables in their published layouts.
func TestManual(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/vep.md")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(page), "```yaml\n# run/scores.yaml\n")
	text, _, _ = strings.Cut(text, "```")
	file := folder(t, text)
	for name, table := range map[string]string{
		"whole_genome_SNVs.tsv.gz":         tables["cadd.tsv.gz"],
		"gnomad.genomes.r4.0.indel.tsv.gz": tables["indels.tsv.gz"],
		"inhouse.tsv.gz":                   "#Chr\tPos\tRef\tAlt\tScore\tClass\n7\t100\tA\tC\t5\thigh\n",
	} {
		tabixtest.Write(t, filepath.Join(filepath.Dir(file), name), table, 1, 2, 2)
	}
	constraint := filepath.Join(filepath.Dir(file), "gnomad.v4.1.constraint_metrics.tsv")
	if err := os.WriteFile(constraint, []byte("gene\tgene_id\tlof.oe_ci.upper\nA\tENSG1\t1\n"), 0o600); err != nil {
		t.Fatal(err)
	}

	sources, err := Open(file)
	if err != nil || len(sources) != 4 {
		t.Fatalf("%d sources, %v", len(sources), err)
	}
	defer Close(sources)
	rows, err := sources[3].Find(t.Context(), "7", variant(100, "A", "C"))
	if got := sources[3].Values(rows, Target{}, "1"); err != nil || len(got) != 2 || got[0].Text != "5" ||
		got[1].Text != "high" {
		t.Errorf("the custom table has %+v, %v", got, err)
	}
}

// Settings saved by Windows editors or pasted from documents are accepted.
func TestSettingsEncodings(t *testing.T) {
	plain := "CADD:\n  file: cadd.tsv.gz\n\n  values:\n    cadd_phred: PHRED\n"
	wide := []byte{0xFF, 0xFE}
	for _, c := range utf16.Encode([]rune(strings.ReplaceAll(plain, "\n", "\r\n"))) {
		wide = append(wide, byte(c), byte(c>>8))
	}
	for name, text := range map[string]string{
		"UTF-16":        string(wide),
		"mark":          "\ufeff" + plain,
		"hard spaces":   strings.ReplaceAll(plain, "  ", "\u00a0\u00a0"),
		"capitals":      "cadd:\n  FILE: cadd.tsv.gz\n  Values:\n    cadd_phred: phred\n",
		"Word's quotes": strings.Replace(plain, "PHRED", "“PHRED”", 1),
	} {
		sources, err := Open(folder(t, text))
		if err != nil || len(sources) != 1 || sources[0].Name != "CADD" || len(sources[0].Outputs) != 1 {
			t.Errorf("%s: %v, %v", name, sources, err)
		}
	}
}

func TestSettingsErrors(t *testing.T) {
	for text, want := range map[string]string{
		"":                          "the file is empty: write a name such as CADD",
		"CADD":                      "line 1: the file has no keys",
		"CADD: x.gz\n":              "line 1: CADD has no keys",
		"CADD score: {file: x}\n":   `line 1: "CADD score" cannot be a parameter's name`,
		"CADD:\n  file: {a: b}\n":   "line 2: file must be a single value",
		"CADD:\n  file: []\n":       "line 2: file is an empty list",
		"CADD:\n  values: {a: 5}\n": "line 1: CADD has no file",
		"phyloP:\n  file: x.gz\n":   "line 1: phyloP has no values",
		"CADD:\n\tfile: x\n":        "line 2: not YAML",
		"\nCADD:\n  fil: x\n":       "line 3: fil is not a valid key: write file, species",
		"A: {file: x, values: {a: 5}}\na: {file: x}":             "line 2: a appears twice",
		"CADD:\n  file: absent.gz\n":                             "absent.gz: no such file",
		"\nCADD:\n  file: revel.gz\n":                            "line 2: ",
		"CADD:\n  file: cadd.tsv.gz\n  values:\n    a: Phredd\n": "line 4: ",
		"CADD:\n  file: cadd.tsv.gz\n  values: {a: 9}\n": "its columns are Chrom, " +
			"Pos, Ref, Alt, RawScore, PHRED",
		"CADD:\n  file: cadd.tsv.gz\n  position: Ref\n": "line 3: Ref is column 3, and ",
		"My:\n  file: cadd.tsv.gz\n  assembly: hg19\n  match: position\n  values: {a: 5}\n": "cadd.tsv.gz is for " +
			"GRCh38, and My for GRCh37",
		"CADD:\n  file: cadd.tsv.gz\n  consequences: missense\n": "line 3: missense is not a " +
			"consequence type",
		"CADD:\n  file: cadd.tsv.gz\n  features: genes\n":                                 `line 3: features is "genes": write transcripts or all`,
		"My:\n  file: cadd.tsv.gz\n  ref: Ref\n  values: {a: 5}\n":                        "line 3: My has ref and no alt",
		"CADD:\n  file: cadd.tsv.gz\n  values:\n    a: {column: 5, type: float}\n":        `line 4: type is "float": write number or text`,
		"CADD:\n  file: cadd.tsv.gz\n  values:\n    a: {column: 5,\n      part: first}\n": `line 5: part is "first"`,
		"CADD:\n  file: cadd.tsv.gz\n  values:\n    a: {type: text}\n":                    "line 4: a has no column",
		"CADD:\n  file: cadd.tsv.gz\n  values: {a: {colum: 5}}\n":                         "line 3: colum is not a valid key",
		"phyloP:\n  file: conservation.gz\n  values: {a: score}\n": "it has no header line, so " +
			"use column numbers starting at 1",
	} {
		file := folder(t, text)
		_, err := Open(file)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), file) {
			t.Errorf("%q: %v, want the file's name and %q", text, err, want)
		}
	}
}

func FuzzSettings(f *testing.F) {
	f.Add([]byte(example))
	f.Add(knownYAML)
	f.Add(layoutsYAML)
	f.Add([]byte("My: {file: [x], values: {a: {column: 5, part: 2, key: b, type: text}}, consequences: missense_variant}"))
	f.Fuzz(func(t *testing.T, data []byte) {
		all, err := readSettings(data)
		if err != nil {
			return
		}
		for _, s := range all {
			if s.name == "" || len(s.files) == 0 || len(s.values) == 0 && !s.any {
				t.Errorf("%q has a source without a name, file or values", data)
			}
		}
	})
}

// Any line yields at most one value per output, and no empty values.
func FuzzRow(f *testing.F) {
	sources, err := Open(folder(f, example))
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { Close(sources) })
	for _, table := range tables {
		for line := range strings.Lines(table) {
			f.Add(strings.TrimSpace(line), 100, "A", "C", "REVEL_score,transcript_match=1")
		}
	}
	f.Fuzz(func(t *testing.T, line string, start int, ref, alt, param string) {
		on := Target{Transcript: "ENST1", Genes: []string{"ABC"}, AminoAcids: "K/R", Terms: effect.SetOf(effect.Missense)}
		v := variant(start, ref, alt)
		for _, s := range sources {
			r := Row{table: s.tables[0], cells: strings.Split(line, "\t"), alts: 1}
			if _, err := r.fits(changeOf(v, Query{Variant: v.Trim()})); err != nil {
				continue
			}
			values := s.Values([]Row{r}, on, param)
			if !s.any && len(values) > len(s.Outputs) {
				t.Errorf("%s has %d values in %q", s.Name, len(values), line)
			}
			for _, v := range values {
				if v.Name == "" || v.Text == "" {
					t.Errorf("%s has an empty value in %q: %+v", s.Name, line, v)
				}
			}
		}
		for _, a := range alleles(start, ref, alt) {
			if a.ref != "" && a.alt != "" && (a.ref[0] == a.alt[0] || a.ref[len(a.ref)-1] == a.alt[len(a.alt)-1]) {
				t.Errorf("%s and %s share a base at their ends", a.ref, a.alt)
			}
		}
	})
}

package vep_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/sharedtest"
)

const vcfColumns = "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO"

// annotated is a response in VCF.
type annotated struct {
	header, fields []string
	records        [][]string
}

func postFile(t *testing.T, server *testServer, path, format, body string) string {
	t.Helper()

	status, text := post(t, server, path, format, body)
	if status != http.StatusOK {
		t.Fatalf("%s: %d %.300s", path, status, text)
	}
	return text
}

func readVCF(text string) (a annotated) {
	for line := range strings.SplitSeq(strings.TrimSuffix(text, "\n"), "\n") {
		if _, format, ok := strings.Cut(line, "Ensembl VEP. Format: "); ok {
			a.fields = strings.Split(strings.TrimSuffix(format, `">`), "|")
		}

		if line[0] == '#' && a.records == nil {
			a.header = append(a.header, line)
		} else {
			a.records = append(a.records, strings.Split(line, "\t"))
		}
	}
	return a
}

func infoValue(record []string, key string) string {
	_, rest, _ := strings.Cut(";"+record[7], ";"+key+"=")
	value, _, _ := strings.Cut(rest, ";")
	return value
}

// entries returns the consequences of a record by field name.
func (a annotated) entries(t *testing.T, record []string) (list []map[string]string) {
	t.Helper()

	for entry := range strings.SplitSeq(infoValue(record, "CSQ"), ",") {
		values := strings.Split(entry, "|")
		if len(values) != len(a.fields) {
			t.Fatalf("%d fields are declared, and %q has %d", len(a.fields), record, len(values))
		}

		named := map[string]string{}
		for i, name := range a.fields {
			named[name] = values[i]
		}
		list = append(list, named)
	}
	return list
}

func TestVCFKeepsItsInput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		header := []string{"##fileformat=VCFv4.3", "##source=a caller", vcfColumns + "\tFORMAT\tA b\tB"}
		samples := "\tGT\t0/1\t" + strings.Repeat("1", 3*ensembl.MaxLine)
		cases := []struct{ line, info string }{
			{"7\t43810\tx;y\tC\tA,G\t50\tq10\tDP=3;CSQ=old;DB\tGT\t0/1\t1|2", "DP=3;DB;CSQ=A|"},
			{"7\t43810\t.\tC\tA\t.\t.\t." + samples, "CSQ=A|"},
			{"chr7\t43810\t.\tG\tA\t.\t.\tCSQ=old\tGT\t.\t.", "VEP_WARNING_CODES=ref_mismatch;VEP_WARNINGS="},
			{"wibble\t5\t.\tC\tA\t.\t.\tDP=1" + samples, "DP=1;VEP_ERROR=Could_not_fetch"},
			{"7\t43810\t.\tC\t<NON_REF>\t.\t.\tEND=43900\tGT\t0/0\t0/0", "END=43900\t"},
			{"7\t43810\t.\tC\t.\t.\t.\t.\tGT\t0/0\t0/0", ".\t"},
		}

		input := "##VEP=old\n##INFO=<ID=CSQ,Number=.>\n" + strings.Join(header, "\r\n")
		for _, c := range cases {
			input += "\r\n" + c.line
		}
		text := postFile(t, server, "/vep/human/region", apispec.VCF, input+"\n#7\t1")

		got := readVCF(text)
		if !slices.Equal(got.header[:2], header[:2]) || got.header[len(got.header)-1] != header[2] ||
			strings.Contains(text, "=old") {
			t.Errorf("the header is %q", got.header)
		}
		if len(got.records) != len(cases)+1 || got.records[len(cases)][0] != "#7" {
			t.Fatalf("%d lines for %d and a comment", len(got.records), len(cases))
		}

		for i, c := range cases {
			want, record := strings.Split(c.line, "\t"), got.records[i]
			want[7] = record[7]
			if !slices.Equal(record, want) || !strings.Contains(record[7]+"\t", c.info) {
				t.Errorf("%.60q became %.300q, want %s in INFO", c.line, record, c.info)
			}
		}
		if again := postFile(t, server, "/vep/human/region", apispec.VCF, text); again != text {
			t.Errorf("a second annotation changes the file:\n%.3000s", again)
		}
	})
}

// The header of a server names the options, and no other parameter, which could be the key of a proxy.
func TestHeaderNamesRulesAndOptions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const path = "/vep/human/region?distance=0&api_key=secret&transcript_id=a%0A%23CHROM&hgvs=1"
		header := readVCF(postFile(t, fileServer(t), path, apispec.VCF, "##fileformat=VCFv4.2\n"+vcfColumns)).header

		const want = "##VEP-command-line=distance=0&hgvs=1&transcript_id=a%0A%23CHROM"
		if !strings.Contains(header[1], ` rules="VEP 11`) || header[2] != want {
			t.Errorf("%s: the header has %q, want the rules and %s", path, header[1:3], want)
		}
	})
}

func TestVCFFromOtherInput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		for _, c := range []struct{ path, input, want, info string }{
			{"region", "7 43810 . C A", "7 43810 . C A", "CSQ=A|"},
			{"region", "7 43810 43810 G/T - name", "7 43810 name C A", "CSQ=A|"},
			{"region", "7 43810 43810 G/Y -", "7 43810 . C R", "CSQ=R|"},
			{"region", "7 43810 43811 TG/KA -", "7 43810 . CA TM", "CSQ=TM|"},
			{"region", `{"chrom": "7", "pos": 43810, "ref": "C", "alt": "A"}`, "7 43810 . C A", "CSQ=A|"},
			{"region", `{"variants": ["7 43810 43810 C/A"]}`, "7 43810 . C A", "VEP_INPUT=7_43810_43810_C/A;CSQ="},
			{"region", "7 43811 44000 DEL", "7 43810 . C <DEL>", "END=44000;"},
			{"region", "a=b;c", ". 0 . N .", "VEP_INPUT=a%3Db%3Bc;VEP_ERROR="},
			{"hgvs", "7:g.43810C>A", "7 43810 7:g.43810C>A C A", "CSQ=A|"},
			{"id", "wibble", ". 0 . N .", "VEP_ERROR=No_variant_found"},
		} {
			got := readVCF(postFile(t, server, "/vep/human/"+c.path, apispec.VCF, c.input))

			header := strings.Join(got.header, "\n")
			if !strings.HasPrefix(header, "##fileformat=") || !strings.Contains(header, "##contig=<ID=7,length=") ||
				!strings.HasSuffix(header, vcfColumns) || !strings.Contains(header, "invented") {
				t.Errorf("%s: the header is\n%s", c.input, header)
			}
			if r := got.records[0]; strings.Join(r[:5], " ") != c.want || len(r) != 8 || !strings.Contains(r[7], c.info) {
				t.Errorf("%s became %.300q, want %s and %s", c.input, r, c.want, c.info)
			}
		}

		if got := readVCF(postFile(t, server, "/vep/human/region", apispec.VCF, "##a=b\n"+vcfColumns)); got.records != nil ||
			got.fields == nil {
			t.Errorf("a file without records became %q", got)
		}
	})
}

// csqOfJSON maps each field of a JSON consequence to that of CSQ. Those with "" are written in another form.
var csqOfJSON = map[string]string{
	"consequence_terms": "Consequence", "impact": "IMPACT", "variant_allele": "Allele", "allele_num": "ALLELE_NUM",
	"pick": "PICK", "transcript_id": "Feature", "regulatory_feature_id": "Feature", "motif_feature_id": "Feature",
	"gene_id": "Gene", "strand": "STRAND", "biotype": "BIOTYPE", "gene_symbol": "SYMBOL", "hgnc_id": "HGNC_ID",
	"gene_symbol_source": "SYMBOL_SOURCE", "distance": "DISTANCE", "amino_acids": "Amino_acids", "codons": "Codons",
	"exon": "EXON", "intron": "INTRON", "hgvsc": "HGVSc", "hgvsp": "HGVSp", "hgvs_offset": "HGVS_OFFSET",
	"flags": "FLAGS", "protein_id": "ENSP", "ccds": "CCDS", "refseq_transcript_ids": "RefSeq", "swissprot": "SWISSPROT",
	"trembl": "TREMBL", "uniparc": "UNIPARC", "uniprot_isoform": "UNIPROT_ISOFORM", "mane": "MANE", "tsl": "TSL",
	"mane_select": "MANE_SELECT", "mane_plus_clinical": "MANE_PLUS_CLINICAL", "appris": "APPRIS", "mirna": "miRNA",
	"motif_name": "MOTIF_NAME", "motif_pos": "MOTIF_POS", "high_inf_pos": "HIGH_INF_POS", "blosum62": "BLOSUM62",
	"transcription_factors": "TRANSCRIPTION_FACTORS", "nmd": "NMD",

	"cdna_start": "", "cdna_end": "", "cds_start": "", "cds_end": "", "protein_start": "", "protein_end": "",
	"canonical": "", "domains": "", "motif_score_change": "", "sift_prediction": "", "sift_score": "",
	"polyphen_prediction": "", "polyphen_score": "",
}

func csqText(value any) string {
	list, ok := value.([]any)
	if !ok {
		return strings.NewReplacer("=", "%3D", " ", "_").Replace(fmt.Sprint(value))
	}

	var texts []string
	for _, item := range list {
		texts = append(texts, csqText(item))
	}
	return strings.Join(texts, "&")
}

// VCF, TSV and JSON have the same consequences.
func TestFormatsAgree(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		const path = "/vep/human/id?hgvs=1&numbers=1&protein=1&ccds=1&xref_refseq=1&uniprot=1&mane=1&tsl=1&appris=1&" +
			"canonical=1&flag_pick=1&domains=1&mirna=1&Blosum62=1&NMD=1"
		const ids = "rs699\nrs56116432\nsample_stop_gained\nsample_synonymous_variant\nsample_frameshift_variant\n" +
			"sample_inframe_insertion\nsample_missense_variant\n"

		vcf := readVCF(postFile(t, server, path, apispec.VCF, ids))
		rows := strings.Split(postFile(t, server, path, apispec.TSV, ids), "\n")
		if names := strings.Split(rows[0], "\t"); !slices.Equal(names[7:len(names)-3], vcf.fields) {
			t.Fatalf("TSV has the columns %q, and CSQ %q", names, vcf.fields)
		}

		for i, line := range slices.Collect(strings.Lines(postFile(t, server, path, apispec.NDJSON, ids))) {
			want, entries := jsonConsequences(t, line), vcf.entries(t, vcf.records[i])
			if len(entries) != len(want) {
				t.Fatalf("%q has %d consequences, want %d", vcf.records[i], len(entries), len(want))
			}

			for j, entry := range entries {
				for key, value := range want[j] {
					name, known := csqOfJSON[key]
					if !known || (name != "" && entry[name] != csqText(value)) {
						t.Errorf("%s is %v, and %q in CSQ is %q", key, value, name, entry[name])
					}
				}
				if id := vcf.records[i][2]; !strings.Contains(entry["Existing_variation"], id) {
					t.Errorf("%s is not among %q", id, entry["Existing_variation"])
				}

				rows = rows[1:]
				cells := strings.Split(rows[0], "\t")
				if cells[7+slices.Index(vcf.fields, "Feature")] != entry["Feature"] || len(cells) != len(vcf.fields)+10 {
					t.Errorf("the row of %s is %q", entry["Feature"], cells)
				}
			}
		}
	})
}

func jsonConsequences(t *testing.T, line string) []map[string]any {
	t.Helper()

	var r struct {
		Transcripts []map[string]any `json:"transcript_consequences"`
		Regulatory  []map[string]any `json:"regulatory_feature_consequences"`
		Motifs      []map[string]any `json:"motif_feature_consequences"`
		Intergenic  []map[string]any `json:"intergenic_consequences"`
	}
	if err := json.Unmarshal([]byte(line), &r); err != nil {
		t.Fatal(err)
	}
	return slices.Concat(r.Transcripts, r.Regulatory, r.Motifs, r.Intergenic)
}

func TestTSVShowsWarningsAndErrors(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		text := postFile(t, fileServer(t), "/vep/human/region?pick=1", apispec.TSV, "# a list\n7 43810 =x G A\n=1+1\n")

		rows := strings.Split(text, "\n")
		if len(rows) != 4 || strings.Count(text, "\t") != 3*strings.Count(rows[0], "\t") {
			t.Fatalf("the table is\n%s", text)
		}
		if !strings.HasPrefix(rows[1], "2\t7 43810 =x G A\t7\t43810\t'=x\tG\tA\t\t") ||
			!strings.Contains(rows[1], "\tref_mismatch\t") {
			t.Errorf("the row of a misfit is %q", rows[1])
		}
		if !strings.HasPrefix(rows[2], "3\t'=1+1\t\t") || strings.HasSuffix(rows[2], "\t") {
			t.Errorf("the row with an error is %q", rows[2])
		}
	})
}

func TestHeaderOfAnotherAssembly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := fileServer(t)
		const body = vcfColumns + "\n7\t43810\t.\tC\tA\n"

		var right string
		for _, line := range readVCF(postFile(t, server, "/vep/human/region", apispec.VCF, "rs699")).header {
			if strings.HasPrefix(line, "##contig=<ID=7,") {
				right = line + "\n"
			}
		}

		for header, want := range map[string]bool{
			"##contig=<ID=chr7,length=159138663>\n":                       true,
			"##reference=file:///data/hs37d5.fa\n":                        true,
			right + "##contig=<ID=X,length=155270560>\n":                  true,
			right + "##contig=<ID=X,length=5>\n":                          false,
			"##contig=<ID=7,length=43811>\n":                              false,
			"##contig=<ID=7,length=159345973>\n":                          false,
			"##contig=<ID=7,length=43811>\n##reference=hg19.fa\n":         true,
			"##contig=<ID=7,length=99000000>\n##contig=<ID=X,length=5>\n": true,
			right + "##reference=/hg19/lifted.fa\n":                       false,
			"##reference=/hg19/to/GRCh38.p14.fa\n":                        false,
			"##contig=<ID=7>\n##reference=ab37.fa\n":                      false,
			"##contig=<ID=chrEBV,length=171823>\n":                        false,
		} {
			for _, format := range []string{apispec.VCF, apispec.TSV, apispec.NDJSON} {
				got := postFile(t, server, "/vep/human/region", format, header+body)
				if strings.Contains(got, "input_assembly") != want {
					t.Errorf("%q gives, as %s:\n%s", header, format, got)
				}
			}
		}
	})
}

// With the options of vep --everything, CSQ has the fields of VEP's own file.
func TestFieldsOfEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, err := os.Open(sharedtest.Path(t, "genomes/human-chr1/hg002.vep115.vcf.gz"))
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()

		unpacked, err := gzip.NewReader(f)
		if err != nil {
			t.Fatal(err)
		}
		recorded, err := io.ReadAll(unpacked)
		if err != nil {
			t.Fatal(err)
		}
		want := slices.DeleteFunc(readVCF(string(recorded)).fields, func(name string) bool {
			return name == "GENE_PHENO" || strings.Contains(name, "AF") // the server has no frequencies
		})

		const path = "/vep/human/id?variant_class=1&canonical=1&mane=1&tsl=1&appris=1&ccds=1&protein=1&uniprot=1&" +
			"domains=1&mirna=1&hgvs=1"
		got := readVCF(postFile(t, fileServer(t), path, apispec.VCF, "rs699")).fields
		got = slices.DeleteFunc(got, func(name string) bool { return name == "ALLELE_NUM" })
		if !slices.Equal(got, want) {
			t.Errorf("CSQ has the fields\n%q, want\n%q", got, want)
		}
	})
}

package vep_test

import (
	"cmp"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
)

const fromGRCh37 = "input_assembly=GRCh37"

// chainedGenome is a GRCh38 with one chromosome, and with a chain from GRCh37.
type chainedGenome struct{ bases, genes, chain string }

// codingGene returns the GTF lines of a gene with one exon.
func codingGene(start, end int, strand string) string {
	rest := fmt.Sprintf("\t%d\t%d\t.\t%s\t0\tgene_id \"g%[1]d\"; transcript_id \"t%[1]d\"; gene_name \"ABC%[1]d\";\n",
		start, end, strand)
	return "7\tx\texon" + rest + "7\tx\tCDS" + rest
}

func (g chainedGenome) load(t *testing.T) *genomedb.Registry {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}

	config := load.GenomeConfig{DB: filepath.Join(dir, "genome.sqlite"), Species: "homo_sapiens", Assembly: "GRCh38",
		FASTA:      write("genome.fa", ">7\n"+g.bases+"\n>MT\nGATCACAGGT\n"),
		Annotation: write("genes.gtf", g.genes),
		Variants:   write("known.vcf", vcfFile("", "7 14 rs1 "+g.bases[13:14]+" C")),
		Chains:     []load.ChainFile{{Assembly: "GRCh37", Path: write("old.chain", g.chain)}}}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return fixture.Open(t, config.DB)
}

// vcfFile returns a file with some lines of metadata, and with records that are given up to ALT.
func vcfFile(metadata string, sites ...string) string {
	text := "##fileformat=VCFv4.2\n" + metadata + "#CHROM POS ID REF ALT QUAL FILTER INFO\n" +
		strings.Join(sites, " . . .\n") + " . . .\n"
	return strings.ReplaceAll(text, " ", "\t")
}

func runStream(t *testing.T, genome *genomedb.Registry, query, format, text string) (string, error) {
	var out strings.Builder
	stream := origin.Batch{Target: "/vep/homo_sapiens/region?" + query, Format: format}
	config := origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: genome}

	err := stream.Run(t.Context(), config, strings.NewReader(text), &out)
	return out.String(), err
}

// streamRows returns the cells of each row of TSV by their titles.
func streamRows(t *testing.T, genome *genomedb.Registry, query, text string) (rows []map[string]string) {
	t.Helper()
	out, err := runStream(t, genome, query, apispec.TSV, text)
	if err != nil {
		t.Fatalf("%.100q: %v", text, err)
	}

	lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
	titles := strings.Split(lines[0], "\t")
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, cell := range strings.Split(line, "\t") {
			row[titles[i]] = cell
		}
		rows = append(rows, row)
	}
	return rows
}

// smallChained has these blocks:
//
//	GRCh37   GRCh38
//	101-135  1-35           GRCh37 lacks the last A of the run at 31-36
//	136-149  37-50
//	201-230  30-1           reversed
//	301-310  1-10, 21-30    twice
var smallChained = chainedGenome{
	bases: "TCGATCGTCC" + "ATGGCTAAAT" + "GGCATTAAGC" + "AAAAAACGTC" + "GATNCGTACG",
	genes: codingGene(11, 28, "+"),
	chain: "chain 1 7 400 + 100 149 7 50 + 0 50 1\n35 0 1\n14\n\n" +
		"chain 1 7 400 + 200 230 7 50 - 20 50 2\n30\n\n" +
		"chain 1 7 400 + 300 310 7 50 + 0 10 3\n10\n\n" +
		"chain 1 7 400 + 300 310 7 50 + 20 30 4\n10\n\n" +
		"chain 1 MT 10 + 0 10 MT 10 + 0 10 5\n10\n",
}

func TestEachFormatIsLiftedOrRefused(t *testing.T) {
	const snv, needsRef = "7-14-G-C", "with its reference allele"
	genome := smallChained.load(t)

	// Position 14 is not mapped, but its G fits GRCh38. A reader that skips the lift would annotate it.
	for _, c := range []struct{ name, text, want, refused string }{
		{name: "VCF file", text: vcfFile("", "7 114 . G C"), want: snv},
		{name: "VCF line", text: "chr7 114 . g c", want: snv},
		{name: "two alleles", text: "7 217 . C G,A", want: snv + ",7-14-G-T"},
		{name: "JSON", text: `{"chrom": "7", "pos": 114, "ref": "G", "alt": "C"}`, want: snv},
		{name: "gnomAD", text: "7-114-G-C", want: snv},
		{name: "underscores", text: "chr7_114_G_C", want: snv},
		{name: "four columns", text: "7 114 G C", want: snv},
		{name: "arrow", text: "7:114 G>C", want: snv},
		{name: "colons", text: "7:114:G:C", want: snv},
		{name: "colons from 0", text: "##counts-from=0\n7:113:G:C", want: snv},
		{name: "colons do not vote", text: "7:14:C:A\n7:15:T:A\n7:114:G:C", want: snv},
		{name: "VEP's default", text: "7 114 114 G/C +", want: snv},
		{name: "reverse strand", text: "7 114 114 C/G -", want: snv},
		{name: "reverse strand of a reversed block", text: "7 217 217 G/C -", want: snv},
		{name: "ANNOVAR", text: "7 114 114 G C", want: snv},
		{name: "insertion without an anchor", text: "7 114 114 - T", want: "7-14-G-GT"},
		{name: "reversed insertion", text: "7 217 216 -/A +", want: "7-14-G-GT"},
		{name: "reversed deletion", text: "7 216 216 G -", want: "7-14-GC-G"},
		{name: "MAF", text: "ABC\t0\t.\tGRCh37\t7\t114\t114\t+\tMissense_Mutation\tSNP\tG\tG\tC", want: snv},
		{name: "table", text: "note,alt,ref,pos,chr\nx,C,G,114,7", want: snv},
		{name: "unordered alleles", text: "chr,pos,a1,a2\n7,114,C,G", want: snv},
		{name: "unordered and reversed", text: "chr,pos,a1,a2\n7,217,G,C", want: snv},
		{name: "substitution beside a gap", text: "7 134 . AA CC", want: "7-34-AA-CC"},

		{name: "ID", text: "rs1", want: snv},
		{name: "c. name", text: "ABC11:c.4G>C", want: snv},
		{name: "p. name", text: "ABC11:p.Ala2Pro", want: snv},
		{name: "m. name", text: "m.2A>G", want: "MT-2-A-G"},

		{name: "g. name", text: "7:g.14G>C", refused: "g. name"},
		{name: "m. name on a chromosome", text: "7:m.14G>C", refused: "g. name"},
		{name: "region", text: "7:14-14:1/C", refused: needsRef},
		{name: "structural region", text: "7:114-120:1/DEL", refused: needsRef},
		{name: "structural VCF", text: "7 114 . G <DEL> . . END=120", refused: needsRef},
		{name: "structural default", text: "7 114 120 DUP +", refused: needsRef},
		{name: "breakend", text: "7 114 . G G[7:120[", refused: needsRef},
		{name: "unknown REF", text: "7 114 . N C", refused: needsRef},
		{name: "SPDI with a length", text: "7:13:1:C", refused: needsRef},
		{name: "SPDI with an accession", text: "NC_000007.13:113:G:C", refused: "NC_000007.13"},
		{name: "ID or end", text: "7 113 114 G C . . .", refused: "counts from 0"},
		{name: "mitochondrion", text: "chrM 2 . A G", refused: "mitochondrial"},
		{name: "unknown chromosome", text: "8 114 . G C", refused: "mapped chromosome"},

		{name: "unmapped", text: "7 14 . G C", refused: "not mapped"},
		{name: "unmapped colons", text: "7:14:G:C", refused: "not mapped"},
		{name: "unmapped and unordered", text: "chr,pos,a1,a2\n7,14,C,G", refused: "not mapped"},
		{name: "beyond the end", text: "7 4000 . G C", refused: "not mapped"},
		{name: "mapped twice", text: "7 301 . T C", refused: "several places"},
		{name: "across a gap", text: "7 135 . AC GG", refused: "gap"},
		{name: "other REF", text: "7 114 . A C", refused: "GRCh38 has G"},
		{name: "GRCh38 has ALT", text: "7 114 . C G", refused: "alternative allele"},
		{name: "GRCh38 has N", text: "7 142 . TA GG", refused: "GRCh38 has TN"},
		{name: "indel that restores GRCh38", text: "7 130 . C CA", refused: "indel"},
		{name: "the same among two alleles", text: "7 130 . C T,CA", refused: "indel"},
	} {
		rows := streamRows(t, genome, fromGRCh37, c.text)
		row := rows[len(rows)-1]

		if row["GRCh38_variant"] != c.want || !strings.Contains(row["ERROR"], c.refused) {
			t.Errorf("%s: got %q and the error %q, want %q", c.name, row["GRCh38_variant"], row["ERROR"], c.want+c.refused)
		}
		if c.refused != "" && row["POS"]+row["Consequence"] != "" {
			t.Errorf("%s is refused, but has a site or a consequence: %v", c.name, row)
		}
	}
}

func TestLiftedFiles(t *testing.T) {
	genome := smallChained.load(t)
	reversed := vcfFile("##contig=<ID=7,length=400>\n", "7 217 . C G")

	for _, c := range []struct{ name, query, format, text, want, refused string }{
		{name: "VCF keeps its records", format: apispec.VCF, text: reversed,
			want: `(?s)lifted_from="GRCh37".*\n7\t217\t\.\tC\tG\t\.\t\.\tCSQ=G\|missense.*\|7-14-G-C\n`},
		{name: "TSV has both sites", text: reversed, want: `\t7 217 \. C G\t7\t14\t\S+\tG\tC\tC\tmissense`},
		{name: "JSON", format: apispec.NDJSON, text: reversed, want: `"vcf_string":"7-14-G-C"`},
		{name: "alias", query: "input_assembly=hg19", text: reversed, want: "7-14-G-C"},
		{name: "the loaded assembly", query: "input_assembly=hg38", text: "7 14 . G C", want: "missense"},
		{name: "a match by chance", text: strings.Repeat("7 114 . A C\n", 5) + "7 114 . G C", want: "other_assembly"},

		{name: "VCF of a list", format: apispec.VCF, text: "7-114-G-C", refused: "TSV"},
		{name: "no mapping", query: "input_assembly=hg18", text: reversed, refused: "origin load --chain hg18="},
	} {
		got, err := runStream(t, genome, cmp.Or(c.query, fromGRCh37), cmp.Or(c.format, apispec.TSV), c.text)
		isRefused := err != nil && strings.Contains(err.Error(), c.refused)
		if isRefused != (c.refused != "") || !regexp.MustCompile(c.want).MatchString(got) {
			t.Errorf("%s: got %q, %v; want %s", c.name, got, err, c.want+c.refused)
		}
	}
}

func TestMirrorForwardsNoLift(t *testing.T) {
	const plain, lifted = `{"ids": ["rs1"]}`, `{"ids": ["rs1"], "input_assembly": "GRCh37"}`

	echo := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			io.Copy(w, r.Body)
		}
	})
	mirror, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Upstream: echo})
	if err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		target, body string
		status       int
	}{
		{"/vep/human/id", plain, http.StatusOK},
		{"/vep/human/id?" + fromGRCh37, plain, http.StatusBadRequest},
		{"/vep/human/id", lifted, http.StatusBadRequest},
		{"/variant_recoder/human", lifted, http.StatusBadRequest},
		{"/vep/human/region?either_order=1", plain, http.StatusBadRequest},
		{"/vep/human/region", `{"variants": ["7-14-G-C"], "either_order": 1}`, http.StatusBadRequest},
	} {
		r, w := httptest.NewRequest(http.MethodPost, c.target, strings.NewReader(c.body)), httptest.NewRecorder()
		r.Header.Set("Content-Type", apispec.JSON)
		mirror.ServeHTTP(w, r)

		isForwarded := w.Body.String() == c.body
		if w.Code != c.status || isForwarded != (c.status == http.StatusOK) {
			t.Errorf("%s %s: got %d %s, want %d", c.target, c.body, w.Code, w.Body, c.status)
		}
	}
}

func TestFallbackGetsNoLift(t *testing.T) {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: smallChained.load(t),
		Upstream: http.NotFoundHandler()})
	if err != nil {
		t.Fatal(err)
	}

	body := strings.NewReader(`{"variants": ["7 114 . G C"], "input_assembly": "GRCm38"}`)
	r, w := httptest.NewRequest(http.MethodPost, "/vep/mouse/region", body), httptest.NewRecorder()
	r.Header.Set("Content-Type", apispec.JSON)
	h.ServeHTTP(w, r)

	if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), "upstream server may ignore") {
		t.Errorf("got %d %s, want a refusal of the lift", w.Code, w.Body)
	}
}

// drawLifts draws a genome of which every second block is reversed, and the same variants on both assemblies.
func drawLifts() (g chainedGenome, onOld, onNew []string) {
	const blocks, length, perBlock, margin = 30, 300, 100, 30

	random := rand.New(rand.NewPCG(37, 38))
	draw := func(n int) (bases string) {
		for range n {
			bases += string("ACGT"[random.IntN(4)])
		}
		return bases
	}

	for block, oldBlock := range random.Perm(blocks) {
		offset, oldOffset := block*length, oldBlock*(length+7)
		bases := strings.Repeat("G", 14) + draw(length-14)
		g.bases += bases
		g.genes += codingGene(offset+61, offset+240, []string{"+", "-"}[random.IntN(2)])

		isReversed := block%2 == 1
		oldBases, strand, start := bases, "+", offset
		if isReversed {
			oldBases, strand, start = variant.Forward(bases, -1), "-", blocks*length-offset-length
		}
		g.chain += fmt.Sprintf("chain 1 7 20000 + %d %d 7 %d %s %d %d %d\n%d\n\n", oldOffset, oldOffset+length,
			blocks*length, strand, start, start+length, block+1, length)

		for len(onNew) < (block+1)*perBlock {
			from := margin + random.IntN(length-2*margin)
			to, alt := from+random.IntN(4), draw(random.IntN(4))
			if !isTrimmed(bases[from:to], alt) {
				continue
			}

			onNew = append(onNew, replacement(bases, offset, from, to, alt))
			if isReversed {
				from, to, alt = length-to, length-from, variant.Forward(alt, -1)
			}
			onOld = append(onOld, replacement(oldBases, oldOffset, from, to, alt))
		}
	}
	return g, onOld, onNew
}

// isTrimmed reports whether two alleles differ at both ends.
func isTrimmed(ref, alt string) bool {
	if ref == "" || alt == "" {
		return ref != alt
	}
	return ref[0] != alt[0] && ref[len(ref)-1] != alt[len(alt)-1]
}

// replacement returns the VCF site that replaces block[from:to]. offset is the number of bases before the block.
func replacement(block string, offset, from, to int, alt string) string {
	if to-from != len(alt) {
		from--
		alt = block[from:from+1] + alt
	}
	return fmt.Sprintf("7 %d v %s %s", offset+from+1, block[from:to], alt)
}

func TestLiftedVariantsGetTheConsequencesOfTheirNewSites(t *testing.T) {
	const options = "hgvs=1&numbers=1&variant_class=1&distance=100"

	g, onOld, onNew := drawLifts()
	genome := g.load(t)
	lifted := streamRows(t, genome, options+"&"+fromGRCh37, vcfFile("", onOld...))
	direct := streamRows(t, genome, options, vcfFile("", onNew...))
	if len(lifted) != len(direct) || len(direct) < len(onNew) {
		t.Fatalf("%d variants have %d rows when lifted, and %d at their new sites", len(onNew), len(lifted), len(direct))
	}

	for i, want := range direct {
		got := lifted[i]

		// The genes are random bases, so some variants change an inner stop.
		if strings.Contains(want["ERROR"], "reads as a stop") && got["ERROR"] == want["ERROR"] {
			continue
		}
		if got["Consequence"] == "" {
			t.Fatalf("%s has no consequence: %s", got["INPUT"], got["ERROR"])
		}

		for title := range want {
			if title != "INPUT" && got[title] != want[title] {
				t.Fatalf("%s has the %s %q, but %s has %q", got["INPUT"], title, got[title], want["INPUT"], want[title])
			}
		}
	}
}

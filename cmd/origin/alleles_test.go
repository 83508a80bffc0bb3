package main

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/nodetest"
)

// annotateText returns what origin annotate writes for a text. db is a file of the sample.
func annotateText(t *testing.T, db, text string, flags ...string) string {
	t.Helper()
	input := filepath.Join(t.TempDir(), "in.txt")
	must(t, os.WriteFile(input, []byte(text), 0o644))

	var out, said strings.Builder
	if run(append([]string{"annotate", "--db", db, "--species", "human", input}, flags...), &out, &said) != 0 {
		t.Fatalf("%.1000s\n%s", text, &said)
	}
	return out.String()
}

// columnsOf returns the titles of TSV, and some cells of each row, joined by |. Of equal titles, the last counts.
func columnsOf(t *testing.T, tsv, wanted string) (titles string, rows []string) {
	t.Helper()
	r := csv.NewReader(strings.NewReader(tsv))
	r.Comma, r.LazyQuotes = '\t', true
	table, err := r.ReadAll()
	must(t, err)

	// The page numbers the titles of a second annotation.
	columns := map[string]int{}
	for i, title := range table[0] {
		columns[strings.Replace(title, "vep2_", "vep_", 1)] = i
	}

	for _, row := range table[1:] {
		var cells []string
		for title := range strings.FieldsSeq(wanted) {
			column, ok := columns[title]
			if !ok {
				t.Fatalf("%s is not among %q", title, table[0])
			}
			cells = append(cells, row[column])
		}
		rows = append(rows, strings.Join(cells, "|"))
	}
	return strings.Join(table[0], " "), rows
}

// recordCase is a file whose spaces stand for tabs, and the cells that some columns of its saved table must have.
type recordCase struct {
	Name, Titles, Columns string
	Text, Want            []string
	EitherOrder           bool
}

func (c recordCase) file() string {
	return strings.ReplaceAll(strings.Join(c.Text, "\n"), " ", "\t") + "\n"
}

func (c recordCase) flags(more ...string) []string {
	return append(more, fmt.Sprint("--either-order=", c.EitherOrder))
}

func (c recordCase) check(t *testing.T, saved string) {
	t.Helper()
	titles, rows := columnsOf(t, saved, c.Columns)
	if !slices.Equal(rows, c.Want) || !strings.Contains(titles, c.Titles) {
		t.Errorf("%s: got %q, want %q\nThe titles are %s; want %s", c.Name, rows, c.Want, titles, c.Titles)
	}
}

func recordCases(t *testing.T) (cases []recordCase) {
	text, err := os.ReadFile("../../pkg/origin/ensembl/vep/input/testdata/records.json")
	must(t, err)
	must(t, json.Unmarshal(text, &cases))
	return cases
}

func TestRowsOfRecords(t *testing.T) {
	db := sampleFile(t)
	for _, c := range recordCases(t) {
		c.check(t, annotateText(t, db, c.file(), c.flags("--format", "appended")...))
	}
}

// onPage returns what a JavaScript function makes of each input. It may call the functions of testdata/saved.mjs.
func onPage[In any](t *testing.T, function string, inputs []In) (outputs []string) {
	t.Helper()
	const dashboard = "../../pkg/edge/dashboard"

	encoded, err := json.Marshal(inputs)
	must(t, err)
	script := nodetest.Command(t, dashboard, "--input-type=module", "-e", `import {json} from 'node:stream/consumers';
		globalThis.document = {addEventListener() {}, getElementById() {}};
		const {sentLines, sentAlleles, savedTable} = await import('./testdata/saved.mjs');
		console.log(JSON.stringify(await Promise.all((await json(process.stdin)).map(`+function+`))));`)
	script.Dir, script.Stdin = dashboard, bytes.NewReader(encoded)

	out, err := script.CombinedOutput()
	if err != nil || json.Unmarshal(out, &outputs) != nil {
		t.Fatalf("%v: %.3000s", err, out)
	}
	return outputs
}

// The page gets the origin's own results for the lines that it sends.
func TestRowsOfRecordsOnThePage(t *testing.T) {
	type visit struct {
		Text, Response, ResponseToAlleles string
		EitherOrder, IsSheet              bool
	}

	db, cases := sampleFile(t), recordCases(t)
	var visits []visit
	for _, c := range cases {
		visits = append(visits, visit{Text: c.file(), EitherOrder: c.EitherOrder})
	}

	for i, sent := range onPage(t, "sentLines", visits) {
		visits[i].Response = annotateText(t, db, sent, cases[i].flags("--format", "tsv", "--canonical")...)
	}
	for i, sent := range onPage(t, "sentAlleles", visits) {
		if sent != "" {
			visits[i].ResponseToAlleles = annotateText(t, db, sent, "--format", "tsv", "--canonical")
		}
	}

	// In a workbook, the row that comes twice is the sheet's.
	inSheet := visits[0]
	inSheet.IsSheet = true
	visits, cases = append(visits, inSheet), append(cases, cases[0])

	for i, saved := range onPage(t, "savedTable", visits) {
		cases[i].check(t, saved)
	}
}

func TestPageMarksAnIDWhoseAllelesDifferInImpact(t *testing.T) {
	const titles = "LINE INPUT CHROM POS ID REF ALT Allele Consequence IMPACT SYMBOL Gene Feature_type Feature " +
		"Existing_variation CANONICAL WARNING_CODES WARNINGS ERROR\n"
	row := func(line int, allele, effect, transcript, canonical string) string {
		return fmt.Sprintf("%d rs 7 1 rs G A,T %s %s S g Transcript %s  %s   \n", line, allele, effect, transcript, canonical)
	}
	const missense, stop, intron = "missense_variant MODERATE", "stop_gained HIGH", "intron_variant MODIFIER"

	// As from an upstream server, the alleles have no numbers.
	ids := row(1, "A", missense, "t1", "YES") + row(1, "T", stop, "t1", "YES") +
		row(2, "A", missense, "t1", "YES") + row(2, "T", missense, "t1", "YES") + row(2, "T", intron, "t2", "")
	record := row(1, "A", missense, "t2", "") + row(1, "A", intron, "t1", "YES") + row(1, "T", stop, "t1", "YES")
	alone := row(1, "A", missense, "t2", "") + row(1, "A", intron, "t1", "YES") + row(2, "T", stop, "t1", "YES")

	visits := []struct{ Text, Response, ResponseToAlleles string }{
		{"SNP,note\nrs1,a\nrs2,b\n", strings.ReplaceAll(titles+ids, " ", "\t"), ""},
		{strings.ReplaceAll("#CHROM POS ID REF ALT QUAL FILTER INFO\n7 1 . G A,T . . .\n", " ", "\t"),
			strings.ReplaceAll(titles+record, " ", "\t"), strings.ReplaceAll(titles+alone, " ", "\t")},
	}
	saved := onPage(t, "savedTable", visits)

	recordCase{Columns: "SNP vep_WARNING_CODES", Want: []string{"rs1|ambiguous_input", "rs2|"}}.check(t, saved[0])
	recordCase{Columns: "vep_ALLELE_NUM vep_Consequence vep_CANONICAL vep_CANONICAL_Consequence vep_WARNING_CODES",
		Want: []string{"1|missense_variant||intron_variant|", "2|stop_gained|YES|stop_gained|"}}.check(t, saved[1])
}

func TestPageSendsTheRowsOfOneAssembly(t *testing.T) {
	const send = `async ([text, wanted]) => {
		const {inputOf} = await import('./testdata/sent.mjs');
		const {assembliesOfRows} = await import('./assets/annotate/assembly.js');
		const {completed} = await import('./assets/annotate/batch.js');
		const {sendable} = await import('./assets/annotate/verdict.js');

		const {variants} = await inputOf(new Blob([text]));
		const header = assembliesOfRows(variants, wanted);
		const answers = sendable(variants, header).map(({sent}) => [{sent}]);
		const batch = await completed({fields: ['Allele'], answers}, variants, header);
		const shown = ([{sent, error}]) => sent?.split('\t')[1] ?? error.match(/'.*'/);
		return [header.namedAssembly, ...batch.answers.map(shown)].join();
	}`
	const mixed = "Assembly,chr,pos,ref,alt\nGRCh37,7,1,A,C\nGRCh38,7,2,A,C\nna,7,3,A,C\n"

	got := onPage(t, send, [][2]string{{mixed, "GRCh38"}, {mixed, "hg19"},
		{"NCBI_Build,chr,pos,ref,alt\n37,7,1,A,C\n", "GRCh38"}})

	// The error of a row names the column that a lifted table must rename.
	if want := []string{",'Assembly',2,3", ",1,'Assembly',3", "GRCh37,1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLineOfAnotherFormatKeepsItsRow(t *testing.T) {
	c := recordCase{Text: []string{"#CHROM POS ID REF ALT QUAL FILTER INFO", "rs699 1 . A <DEL>,<DUP> . . .",
		"7:g.43810C>A 1 . A <DEL>,<DUP> . . .", "7 43810 . C A . . ."}, Columns: "vep_LINE", Want: []string{"2", "3", "4"}}
	c.check(t, annotateText(t, sampleFile(t), c.file(), "--format", "appended"))
}

// A cohort has more columns than are searched for titles.
func TestEachSampleOfACohortGetsItsGenotype(t *testing.T) {
	titles, record := "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT", "7 43810 . C T,A . . . GT:DP"
	for n := range 2504 {
		titles += fmt.Sprintf(" s%d", n)
		record += fmt.Sprintf(" 0/%d:30", n%3)
	}

	c := recordCase{Text: []string{titles, record}, Columns: "s0_GT s2502_GT s2503_GT s2501_GT",
		Want: []string{"0/0|0/0|0/1|0/0", "0/0|0/0|0/0|0/1"}}
	c.check(t, annotateText(t, sampleFile(t), c.file(), "--format", "appended"))
}

// The swaps of a file mark an indel above them too, however late they come.
func TestFileIsJudgedWholeForSwappedSNVs(t *testing.T) {
	db := sampleFile(t)
	for swapped, want := range map[int]string{90: "ambiguous_input", 10: ""} {
		text := "7-43810-CA-C\n" + strings.Repeat("7-43810-C-A\n", 1900) + strings.Repeat("7-43810-A-C\n", swapped) +
			strings.Repeat("7-43810-C-A\n", 500)

		_, codes := columnsOf(t, annotateText(t, db, text, "--format", "tsv", "--pick"), "WARNING_CODES")
		if codes[0] != want || codes[1] != "" {
			t.Errorf("beside %d swapped SNVs, an indel and an SNV have %q, want %q and none", swapped, codes[:2], want)
		}
	}
}

// drawJointCalls returns a VCF file with several alleles in most records. bases begins at the position start.
func drawJointCalls(r *rand.Rand, bases string, start int) string {
	text := "##fileformat=VCFv4.2\n##contig=<ID=7>\n##FORMAT=<ID=GT,Number=1,Type=String,Description=\"\">\n" +
		"#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT\ta\tb\tc\n"
	base := func() string { return string("ACGT"[r.IntN(4)]) }

	for i := range len(bases) - 4 {
		ref := bases[i:][:1+r.IntN(4)]
		alleles := []string{ref}
		for wanted := 2 + r.IntN(4); len(alleles) < wanted; {
			kinds := []string{base() + ref[1:], ref[:1+r.IntN(len(ref))], ref[:1] + base() + ref[1:],
				ref + base() + base() + base(), base() + base(), "*"}
			if alt := kinds[r.IntN(len(kinds))]; !slices.Contains(alleles, alt) {
				alleles = append(alleles, alt)
			}
		}

		allele := func() string {
			if r.IntN(6) == 0 {
				return "."
			}
			return fmt.Sprint(r.IntN(len(alleles)))
		}

		text += fmt.Sprintf("7\t%d\t.\t%s\t%s\t.\t.\t.\tGT", start+i, ref, strings.Join(alleles[1:], ","))
		for range 3 {
			text += "\t" + []string{allele(), allele() + "/" + allele(), allele() + "|" + allele()}[r.IntN(3)]
		}
		text += "\n"
	}
	return text
}

func TestRowsEqualThoseAfterBcftoolsNorm(t *testing.T) {
	if _, err := exec.LookPath("bcftools"); err != nil {
		t.Skip("bcftools is not installed; on Debian and Ubuntu: sudo apt-get install bcftools")
	}
	db := sampleFile(t)

	// The stretch has an exon of BRAF, with its splice sites. The origin fills in the bases of a bare interval.
	const start, end = 43700, 43950
	deletion := annotateText(t, db, fmt.Sprintf("7:g.%d_%ddel", start+1, end), "--format", "tsv", "--pick")
	_, site := columnsOf(t, deletion, "REF")
	joint := drawJointCalls(rand.New(rand.NewPCG(1, 2)), site[0], start)

	norm := exec.Command("bcftools", "norm", "-m-")
	norm.Stdin, norm.Stderr = strings.NewReader(joint), t.Output()
	split, err := norm.Output()
	must(t, err)

	rowsOf := func(vcf, genotypes string) []string {
		const results = "POS vep_INPUT vep_Allele vep_Consequence vep_Feature vep_Amino_acids vep_HGVSc vep_ERROR "
		_, rows := columnsOf(t, annotateText(t, db, vcf, "--format", "appended", "--hgvs"), results+genotypes)
		return slices.DeleteFunc(rows, func(row string) bool { return strings.Contains(row, " *|") })
	}

	// The wanted genotypes are bcftools' own cells, so that no code of ours has counted them.
	genotype := regexp.MustCompile(`\t[01.][/|][01.]`)
	sorted := genotype.ReplaceAllStringFunc(string(split), func(cell string) string {
		return fmt.Sprintf("\t%c/%c", min(cell[1], cell[3]), max(cell[1], cell[3]))
	})

	got, want := rowsOf(joint, "a_GT b_GT c_GT"), rowsOf(sorted, "a b c")
	slices.Sort(got)
	slices.Sort(want)
	if len(got) != len(want) || len(got) < 2*(end-start-4) || !strings.Contains(fmt.Sprint(got), "frameshift") {
		t.Fatalf("got %d rows, and %d after bcftools; they begin with %q", len(got), len(want), got[:5])
	}
	for i := range got {
		if got[i] != want[i] {
			t.Errorf("got %s, want %s", got[i], want[i])
		}
	}
}

package research

import (
	"strings"
	"testing"
)

// checkSent takes pairs of a text and what is sent of it. See sentOf for the marks ! and ?.
func checkSent(t *testing.T, cases [][2]string) {
	t.Helper()

	var texts []string
	for _, c := range cases {
		texts = append(texts, c[0])
	}
	for i, got := range onAnnotate[string](t, "sentOf", texts) {
		if got != cases[i][1] {
			t.Errorf("%q: the page sends %q, want %q", texts[i], got, cases[i][1])
		}
	}
}

func TestCellsMustFitTheirRoles(t *testing.T) {
	const site, pair = "Chr\tPos\tRef\tAlt\n7\t1\tA\tC\n", "Chr\tPos\tA1\tA2\n7\t1\tA\tC\n"
	const interval = "Chr\tStart\tEnd\tAlleles\tStrand\n7\t1\t1\tA/C\t+\n"

	checkSent(t, [][2]string{
		{site + "HLA-A*01:01\t45,371,511\tc\tTRUE", "7 1 A C|HLA-A*01:01 45371511 c T"},
		{site + "7\t2\tC\tT,<NON_REF>", "7 1 A C|7 2 . C T,<NON_REF> . . ."},
		{site + "7\t2\tC\tC]22:46]\n7\t2\tC\tC.", "7 1 A C|7 2 . C C]22:46] . . .|7 2 . C C. . . ."},
		{site + "7\t2\tC>T\n7-2-C-T\n7 2 C T", "7 1 A C|7 2 C T|7-2-C-T|7 2 C T"},
		{site + "7\t2\tAnn Lee\tC\n7\t2\tC\tepilepsy\n7\t2\tC\t[Miller]\n7\t2\t.\tC\tT", "7 1 A C|!|!|!|!"},
		{pair + "7\t2\tI\tD\n7\t2\tMiller\tA\n7\t3\tct\tc", "7 1 A C|!|!|7 3 ct c"},
		{interval + "7\t2\t9\tdeletion\t.\n7\t2\t2\tC->T\treverse", "7 1 1 A/C +|7 2 9 deletion +|7 2 2 C->T -"},
		{interval + "7\t2\t9\tdelirium\t+\n7\t2\tMiller\tA/C\t+", "7 1 1 A/C +|!|!"},
		{"Gene,HGVSc\nAPP exon 17,c.4G>A\nas in the mother of Ann,c.4G>A", "APP exon 17 c.4G>A|!"},
		{"Variant,Note\nrs1,x\n7-100-A-C Miller", "rs1|!"},
		{"Variant,Note\n7:g.1A>C,x\n7:g.1,000A>C", "7:g.1A>C|!"},
	})
}

func TestRecordsPassTheSameGate(t *testing.T) {
	const titles = "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n7\t1\t.\tA\tC\t.\t.\t.\n"
	const first = "7 1 . A C . . .|"

	checkSent(t, [][2]string{
		{titles + "father not\t4471021\tMiller\t1984-03-02\tLee", first + "!"},
		{titles + "father\t4471021\t.\tA\tMARY\nfather\t4471021\t.\tMiller\tA\n7\tMiller\t.\tA\tC", first + "!|!|!"},
		{titles + "7\t2\t.\tC\tR\n7\t2\t.\tC\tCAYT,T", first + "7 2 . C R . . .|7 2 . C CAYT,T . . ."},
		{titles + "7\t2\t.\tC\tT 9 PASS . GT 0/1\n7 3 . C T\nrs1", first + "7 2 . C T . . .|7 3 . C T . . .|rs1"},

		// A quoted cell is not cut again, whatever it holds.
		{"##a=b\n#CHROM,POS,ID,REF,ALT,Note\n7,1,.,A,C,\"x\t1984\t3\tA\tC;1984;3;A;C\"", "7 1 A C"},
		{"##a=b\n#CHROM,POS,ID,REF,ALT\n7,1,.,A,C,\"x\t1984\t3\tA\tC;1984;3;A;C\"", "7 1 . A C . . ."},
		{"7\t1\t.\tA\tC\t.\t.\t.\t\"seen\nMiller\"\t1984\tA\tC", "7 1 . A C . . ."},
		{"7\t1\t.\tA\tC\t.\t.\t.\t\"seen\nMiller\"\t1984\t3\tA\tC", "asks about quotes"},
		{titles + "7\t2\t\"5 prime\tA\tC\t.\t.\t.\n7\t3\t7\"\tA\tC\t.\t.\t.", "asks about quotes"},
	})
}

func TestStrayQuotesBesideAQuotedCell(t *testing.T) {
	const titles = "#CHROM;POS;ID;REF;ALT;Genes;Note;Size;Doctor\n7;1;.;A;C;APP;new;5;Lee\n"

	checkSent(t, [][2]string{
		{titles + `7;2;.;A;C;"APP;TP53";"weak;about 7";Lee`, "asks about quotes"},
		{titles + `7;2;.;A;C;"APP;TP53";"weak;about 7";5;Lee`, "7 1 A C|7 2 A C"},
		{titles + `7;2;.;A;C;"APP; TP53";"weak; about 7";5`, "7 1 A C|7 2 A C"},
	})
}

func TestCodesForSeveralBases(t *testing.T) {
	const titles = "#CHROM\tPOS\tID\tREF\tALT\n7\t1\t.\tA\tC\n"

	var cases [][2]string
	add := func(alleles, want string) {
		cases = append(cases, [2]string{titles + "7\t2\t.\t" + strings.ReplaceAll(alleles, " ", "\t"),
			"7 1 . A C . . .|" + want})
	}
	for _, annotated := range []string{
		"R RA", "YA Y", "R RA,RTT,*", "R <DEL>", "R R[7:9[", "R ]7:9]R", "R R.", "R .R", "C R,*", "C R,<NON_REF>",
	} {
		add(annotated, "7 2 . "+annotated+" . . .")
	}
	for _, refused := range []string{
		"R A", "M M", "M MARY", "MARY M", "DAN A", "DAN <DEL>", "M A.", "M [Lee]", "M *", "R RA,Lee", "A M/W",
	} {
		add(refused, "!")
	}
	checkSent(t, cases)
}

// Titles and records may each be typed with spaces, or pasted with another separator.
func TestRecordsWithMixedSeparators(t *testing.T) {
	lines := []string{
		"#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT S1", "7 1 . C A", "7 2 . C A,R . . . GT 0/1", "7 3 . C T . . . GT 1/1",
	}

	var cases [][2]string
	var texts []string
	for _, marks := range []string{"\t \t\t", "\t\t\t ", " \t\t\t", "  \t\t", ";;\t ", "\t   "} {
		text := ""
		for i, line := range lines {
			text += strings.ReplaceAll(line, " ", marks[i:i+1]) + "\n"
		}
		texts = append(texts, "##fileformat=VCFv4.2\n"+text)
		cases = append(cases, [2]string{texts[len(texts)-1], "7 1 . C A . . .|7 2 . C A,R . . .|7 3 . C T . . ."})
	}
	checkSent(t, cases)

	const save = `async (text) => (await savedTables(echoed(await inputOf(new Blob([text])))))[0]`
	for i, table := range onAnnotate[string](t, save, texts) {
		for _, line := range lines {
			if !strings.Contains("\n"+table, "\n"+strings.ReplaceAll(line, " ", "\t")+"\t") {
				t.Errorf("%q is saved as\n%s\nwant a cell for each word of %q", texts[i], table, line)
			}
		}
	}

	// The pasted records keep their notes whole.
	const note = "7\t2\t.\tC\tT\t.\t.\t.\t\"seen\nMiller 1984 A C\"\n"
	const sent = "7 1 . C A . . .|7 2 . C T . . ."
	checkSent(t, [][2]string{
		{"#CHROM\tPOS\tID\tREF\tALT\n7 1 . C A\n" + note, sent},
		{"#CHROM POS ID REF ALT\n7\t1\t.\tC\tA\n" + note, sent},

		// Below the titles, words between spaces are no record.
		{"#CHROM\tPOS\tID\tREF\tALT\n7\t1\t.\tC\tA\nMiller 1984 ward A M", "7 1 . C A . . .|!"},
	})
}

// A column after FORMAT is a sample, unless its cells are plainly no calls.
func TestSamplesAmongOwnColumns(t *testing.T) {
	const titles = "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT S1 Note Age S2 Born Unused\n"
	const rows = "7 1 . A C . . . GT:DP . first 42 NA 1984-03-02 \n7 2 . A C . . . GT 01-Jan . 7 1 1990-01-01 \n"

	var texts []string
	for _, separator := range []string{"\t", ",", ";"} {
		for _, header := range []string{"", "##fileformat=VCFv4.2\n"} {
			texts = append(texts, header+strings.ReplaceAll(titles+rows, " ", separator))
		}
	}
	const save = `async (text) => {
		const {vcfFile} = await import('../assets/annotate/save.js');
		const results = Object.assign(echoed(await inputOf(new Blob([text]))), {species: {name: 'human'}});
		return [(await savedTables(results))[0], results.input.choice ? '' : await (await vcfFile(results)).text()];
	}`

	for i, files := range onAnnotate[[2]string](t, save, texts) {
		if table := files[0]; !strings.Contains(table, "\tUnused\tS1_GT\tS2_GT\tUnused_GT\tvep_LINE") {
			t.Errorf("%q is saved as\n%s\nwant the genotypes of S1, S2 and Unused", texts[i], table)
		}

		vcf := files[1]
		hasSamples := strings.Contains(vcf, "\tFORMAT\tS1\tS2\tUnused\n") && strings.HasSuffix(vcf, "\tGT\t01-Jan\t1\t\n")
		if vcf != "" && !hasSamples {
			t.Errorf("%q is saved as\n%s\nwant only the samples after FORMAT", texts[i], vcf)
		}
	}
}

// The saved VCF takes QUAL, FILTER, INFO and the samples by their titles, also below a long header.
func TestOtherTitlesAfterALT(t *testing.T) {
	cases := []struct{ titles, cells, want string }{
		{"Patient QUAL FILTER INFO FORMAT S1", "Ann 50 q10 DP=9 GT 0/2", "50 q10 DP=9;CSQ GT 0/2"},
		{"FORMAT S1 S2", "GT 0/2 1/1", ". . CSQ GT 0/2 1/1"},
		{"QUALITY FILTER INFO FORMAT S1", "50 q10 . GT 0/2", ". q10 CSQ GT 0/2"},
		{"FILTER INFO", "q10 DP=9", ". q10 DP=9;CSQ"},
		{"Patient Born Note", "Ann 1984 seen", ". . CSQ"},
		{"Patient Born Details", "Ann 1984 SVLEN=9", ". . SVLEN=9;CSQ"},
	}

	var texts []string
	for _, c := range cases {
		table := "#CHROM POS ID REF ALT " + c.titles + "\n7 1,023 v1 A C,T " + c.cells + "\n"
		texts = append(texts, strings.Repeat("##contig=<ID=7>\n", 3000)+strings.ReplaceAll(table, " ", "\t"))
	}
	const save = `async (text) => {
		const {vcfFile} = await import('../assets/annotate/save.js');
		const results = Object.assign(echoed(await inputOf(new Blob([text]))), {species: {name: 'human'}});
		return (await (await vcfFile(results)).text()).replace(/CSQ=\S+/, 'CSQ').replaceAll('\t', ' ');
	}`

	for i, vcf := range onAnnotate[string](t, save, texts) {
		c := cases[i]
		titles := "\n#CHROM POS ID REF ALT QUAL FILTER INFO"
		if _, samples, ok := strings.Cut(c.titles, "FORMAT"); ok {
			titles += " FORMAT" + samples
		}

		if want := titles + "\n7 1023 v1 A C,T " + c.want + "\n"; !strings.HasSuffix(vcf, want) {
			t.Errorf("%s: the VCF ends with %q, want %q", c.titles, vcf[max(len(vcf)-200, 0):], want)
		}
	}
}

func TestRowsBelowOtherTitlesNeedConsent(t *testing.T) {
	const site = "Chr,Pos,Ref,Alt\n7,1,A,C\n"

	checkSent(t, [][2]string{
		{site + "Surname,Born,Group,Rhesus\nMiller,1984,A,-", "7 1 A C|!|?Miller 1984 A -"},
		{site + "Name,Born,A,C\nMiller,1984,A,-", "7 1 A C|!|?Miller 1984 A -"},
		{site + "Name,2020,2021,2022\nMiller,1984,A,-\n" + site, "7 1 A C|!|?Miller 1984 A -|7 1 A C"},
		{site + "Chr,Pos,Alt,Ref\n7,2,C,A", "7 1 A C|?7 2 A C"},
		{"7 1 A C\nSurname Born Group Rhesus\nMiller 1984 A -", "7 1 A C|!|?Miller 1984 A -"},
		{"#CHROM\tPOS\tID\tREF\tALT\n7\t1\t.\tA\tC\nName\tBorn\tWard\tGroup\tTown\nMiller\t1984\t3\tA\t-",
			"7 1 . A C . . .|!|?Miller 1984 . A - . . ."},

		// Faulty rows, sections and sentences are no titles.
		{site + "X,unknown,A,C\n7,2,I,D\nFamily two,,,\n\n7,NA,NA,NA\n7,3,A,C", "7 1 A C|!|!|!|!|7 3 A C"},
		{"Sample,Variant\nAnn,rs1\nBob,negative\nP2,rs2\nP3,loss of exon 2\nP4,rs3", "rs1|!|rs2|!|rs3"},
		{"Gene,Mutation\nBRAF,V600E\nERBB2,amplification\nKRAS,G12D", "BRAF V600E|!|KRAS G12D"},
		{"7 1 A C\nthese are from family two\n7 2 A C", "7 1 A C|!|7 2 A C"},
	})
}

func TestTitlesAndMarkedRows(t *testing.T) {
	checkSent(t, [][2]string{
		{"n,chr,pos,ref,alt,note\n#1,7,1,A,C,x\n#2,7,2,A,C\n# by Ann, in May", "7 1 A C|7 2 A C"},
		{"Sample,chr,pos,ref,alt\nS6,7,1,A,C\n##7,7,2,A,C\n##by=Ann,Lee,1984,x,y", "7 1 A C|7 2 A C"},
		{"Project,Lung\nDate,2021-03-04\nOperator,Ann\n\nchr,pos,alt,ref\n7,1,C,A", "7 1 A C"},
		{"chr pos alt ref\n7\t1\tC\tA\n7\t2\tC\tA", "7 1 A C|7 2 A C"},
		{"Table 2. Variants, by gene\nFamily Variant VAF\nP2 7:g.1A>C 0.4\nP3 7:g.2A>C 0.3", "7:g.1A>C|7:g.2A>C"},
		{"Table 2. Variants, by gene\n\"beta\" \"rsid\"\n\"1\" 0.1 \"rs1\"\n\"2\" 0.2 \"rs2\"", "rs1|rs2"},
		{"\"#CHROM\"\t\"POS\"\t\"REF\"\t\"ALT\"\n\"1\"\t7\t100\t\"A\"\t\"C\"", "7 100 A C"},
		{"Probe;Variante\nA;rs1\nB;rs2", "rs1|rs2"},
		{"Table S1\n7\t1\tA\tC\tEve\n7\t2\tA\tC\tBob", "7 1 A C|7 2 A C"},

		// A value is no title, though it has the word "gene".
		{"Case,Gene,Variant,Note\nAnn,APP,pending,gene panel\nBob,APP,c.4G>A,ill", "!|APP c.4G>A"},
		{"Gene,Variant,Type,Effect\nAPP,,SNP,upstream_gene_variant\nAPP,c.4G>A,SNP,missense", "!|APP c.4G>A"},

		// Nor is a caption.
		{"Table 2. Variants, by gene\n\nchr,Stelle,ref,Var,Effect\n7,100,G,T,x\n7,200,G,C,y", "asks for pos"},
	})
}

func TestColumnsWithUnknownTitles(t *testing.T) {
	checkSent(t, [][2]string{
		// A place is more exact than a protein's change.
		{"Chr,Start,End,Ref,Obs,Gene,AAChange\n7,100,100,G,C,APP,p.A2V", "7 100 100 G C"},

		// A note is not proposed because it mentions a variant.
		{"Case,Gene,Age,Finding\nAnn,APP,40,c.4G>A", "APP c.4G>A"},
		{"Case,Gene,Age,Note\nAnn,APP,40,her father Bob has c.4G>A", "asks for variant"},
	})
}

func TestPositionsAreProposedIfTheServerHasNoIDs(t *testing.T) {
	const propose = `async (knowsIDs) => {
		const {previewOf} = await import('../assets/annotate/preview.js');
		const {proposeRoles} = await import('../assets/annotate/roles.js');
		const {table} = await previewOf(new Blob(['SNP,CHR,BP,A1,A2\nrs1,7,100,A,C']));
		return proposeRoles(table, knowsIDs).join();
	}`

	got := onAnnotate[string](t, propose, []bool{true, false})
	if got[0] != "variant,,,," || got[1] != ",chr,pos,a1,a2" {
		t.Errorf("the roles with and without rsIDs are %q", got)
	}
}

const trio = "#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\tFORMAT\tchild\tmother\n" +
	"7\t1000\t.\tA\tC\t9\tLowQual\t.\tGT:DP\t0/1:3\t0/0:8\n" +
	"7\t10001\trs5\tGAT\tG,T\t9\tPASS\t.\tDP\t3\t8\n" +
	"chrX\t1000\t.\tA\tC\t9\t.\t.\tGT\t1\t.\n"

// The saved tables have the columns of origin annotate.
func TestFilterIsSavedAndNotSent(t *testing.T) {
	const save = `async (text) => savedTables(echoed(await inputOf(new Blob([text]))))`
	files := onAnnotate[[2]string](t, save, []string{trio})[0]

	for i, parts := range [][]string{
		{"mother child_GT mother_GT vep_LINE vep_INPUT vep_Allele", "vep_Feature vep_WARNING_CODES", "0/0:8 0/1 0/0 2 ",
			"3 8   3 "},
		{"Feature FILTER WARNING_CODES", "MODIFIER 7 1000 . A C . . .    LowQual "},
	} {
		for _, part := range parts {
			if !strings.Contains(strings.ReplaceAll(files[i], "\t", " "), part) {
				t.Errorf("a saved table lacks %q:\n%s", part, files[i])
			}
		}
	}
}

func TestFilterReadsPlaces(t *testing.T) {
	cases := [][2]string{
		{"7:1000", "2"}, {"chr7:1,000", "2"}, {"7:1000:A:C", "2"}, {"7-1000-A-G", ""}, {"x:1000", "4"},
		{"7:10002", "3"}, {"7 1000 20000", "2 3"}, {"7:1k-5k", "2"}, {"7:1,000, X:1000", "2 4"}, {"rs5", "3"},
	}

	var inputs [][2]string
	for _, c := range cases {
		inputs = append(inputs, [2]string{trio, c[0]})
	}
	const filter = `async ([file, text]) => {
		const results = echoed(await inputOf(new Blob([file])));
		return selected(results, text).entries.map(({firstRow}) => results.resultOf[firstRow].variant.line).join(' ');
	}`

	for i, got := range onAnnotate[string](t, filter, inputs) {
		if got != cases[i][1] {
			t.Errorf("%q finds the lines %q, want %q", cases[i][0], got, cases[i][1])
		}
	}
}

// One title above whole records is that of a list, and not of R's vector with the names of its rows.
func TestListBelowOneTitle(t *testing.T) {
	checkSent(t, [][2]string{
		{"Table S1\nMutation\n22 100 . C G", "22 100 . C G . . ."},
		{"HGVS\n22\t100\t.\tC\tG", "22 100 . C G . . ."},
		{"Variant ID\n22 100 C G\n22 200 C G", "22 100 C G|22 200 C G"},
		{"Mutation\nAPP V717I", "APP V717I"},

		{"\"x\"\n\"Ann\" \"rs1\"\n\"Bob\" \"rs2\"", "rs1|rs2"},
		{"Variant\nAnn rs1\nBob rs2", "rs1|rs2"},
	})
}

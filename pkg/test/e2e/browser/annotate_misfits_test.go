package browser

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// savedFindings saves the results of a dropped file, and returns them as findingsIn does.
func (p annotatePage) savedFindings(name string) []string {
	p.Helper()
	p.saveAllRows()
	return findingsIn(p.saved(name + ".consequences.tsv"))
}

// isAsked waits for a question with some words, beside which the page must show no consequence.
func (p annotatePage) isAsked(words string) {
	p.Helper()
	p.shows("#job[data-state=asking]", words)
	p.until("there is no result", `!document.querySelector('#results *')`)
}

// answer presses the answer that has some words.
func (p annotatePage) answer(words string) {
	p.Helper()
	p.shows("#job-answers", words)

	at := eval[int](p.page, `[...document.querySelectorAll('#job-answers button')]
		.findIndex((button) => button.textContent.includes(`+quote(words)+`))`)
	p.click(fmt.Sprintf("#job-answers button:nth-child(%d)", at+1))
}

// Lists that are too short for a vote or a verdict to be safe, as visitors paste them.
func (r countingRig) testShortMisfits(t *testing.T) {
	t.Run("two of three are swapped, and fit one base later", func(t *testing.T) {
		p := openAnnotate(t, r.chromium, "", "human")
		p.drop("later.txt", "22:45287423:C:G\n22:45426076:G:C\n22:45332489:G:A\n")
		p.shows("h1", "How do your positions count?")
		p.review("annotate-counting")

		// The answer does not end the doubt.
		p.answer("From 1")
		p.isAsked("swapped")
		p.answer("either order")
		p.annotated("of 3 variants")
		p.until("no misfit is left", `document.querySelector('#job').hidden`)

		clean := r.stream(t, "22-45287423-G-C\n22-45426076-C-G\n22-45332489-G-A\n")
		sameLines(t, "the saved table", p.savedFindings("later"), findingsIn(clean))
	})

	t.Run("three of five fit one base later", func(t *testing.T) {
		p := openAnnotate(t, r.chromium, "", "human")
		p.drop("few.txt", "22:45523292:T:G\n22:47683175:A:T\n22:48246498:A:G\n22:45887125:C:T\n22:45840718:C:T\n")
		p.isAsked("Of 5 checked variants, 3 ")
		p.shows("#job-answers", "either order")
	})

	t.Run("two of three fit another assembly by chance", func(t *testing.T) {
		p := openAnnotate(t, r.chromium, "", "human")
		p.finish("shifted.txt", "22-46110876-C-G\n22-49799153-C-A\n22-46916645-A-T\n")
		p.shows("#job[data-state=doubtful]", "1 of 3")
		p.shows("#job", "assembly")
		p.review("annotate-misfit")
	})

	t.Run("two of four are swapped", func(t *testing.T) {
		names := []string{"22:45287423:G:C", "22:45332489:A:G", "22:45354086:G:C", "22:45371511:T:C"}
		want := findingsIn(r.stream(t, "22-45287423-G-C\n22-45332489-G-A\n22-45354086-G-C\n22-45371511-C-T\n"))

		table := "SNP\tCHR\tBP\tA1\tA2\n"
		for _, name := range names {
			table += name + "\t" + strings.ReplaceAll(name, ":", "\t") + "\n"
		}

		for _, text := range []string{strings.Join(names, "\n"), table} {
			p := openAnnotate(t, r.chromium, "", "human")
			p.drop("gwas.txt", text)
			if text == table {
				p.click("#annotate-rows")
			}

			p.isAsked("swapped")
			p.answer("those that fit")
			p.shows("h1", "2 lines failed")
			sameLines(t, "the first table", p.savedFindings("gwas"), []string{want[0], "", want[2], ""})

			p.shows("#job-action", "either order")
			p.click("#job-action")
			p.annotated("4 of 4 variants")
		}
	})

	t.Run("mistyped names that all fit one base later", func(t *testing.T) {
		p := openAnnotate(t, r.chromium, "", "human")
		p.drop("typed.txt", "22:45527814:C:T\n22:47225589:G:A\n22:50393451:G:C\n")
		p.shows("h1", "How do your positions count?")
		p.answer("From 1")
		p.isAsked("count otherwise")
		p.click("#undo-answer")
		p.shows("h1", "How do your positions count?")
	})

	// In both, the first variant fits by chance.
	for name, text := range map[string]string{
		"list": "22-50255520-G-C\n22-49296629-A-G\n22-50464119-C-T\n22-45432011-A-G\n22-45990805-T-C\n",
		"table": "CHR,BP,A1,A2\n22,50255520,C,G\n22,50625999,C,T\n22,45287423,A,T\n22,45332489,C,T\n" +
			"22,45354086,A,T\n",
	} {
		t.Run("a "+name+" of another assembly", func(t *testing.T) {
			p := openAnnotate(t, r.chromium, "", "human")
			p.drop("other.txt", text)
			if name == "table" {
				p.click("#annotate-rows")
			}

			p.isAsked("of another assembly")
			p.answer("those that fit")
			p.shows("h1", "4 lines failed")

			p.click("#undo-answer")
			p.isAsked("of another assembly")
		})
	}

	t.Run("names with chr do not place one without", func(t *testing.T) {
		p := openAnnotate(t, r.chromium, "", "human")
		p.drop("two.txt", "22:46504041:A:G\nchr22:50267037:A:G\nchr22:45273169:T:C\n")
		p.shows("h1", "How do your positions count?")
	})

	t.Run("the answer leaves SPDI alone", func(t *testing.T) {
		p := openAnnotate(t, r.chromium, "", "human")
		p.drop("mixed.txt", fitsTwice+"NC_000022.11:50625988:T:C\n")
		p.shows("h1", "How do your positions count?")
		p.answer("From 1")
		p.annotated("of 2 variants")

		clean := r.stream(t, "22-50625988-T-C\n22-50625989-T-C\n")
		sameLines(t, "the saved table", p.savedFindings("mixed"), findingsIn(clean))
	})
}

// A list that needs two requests is judged by a sample.
func (r countingRig) testDoubtedLongList(t *testing.T) {
	const otherLength = "##contig=<ID=22,length=60000000>\n"
	deletions := func(header, anchor string) string {
		return "##fileformat=VCFv4.2\n" + header + vcfColumns + "\n" +
			strings.Repeat("22\t45287423\t.\t"+anchor+"\t<DEL>\t.\t.\tEND=45287433\n", 2001) + "rs1\n"
	}
	p := openAnnotate(t, r.chromium, "", "human")

	// The genome has G at the position.
	p.drop("right.vcf", deletions(otherLength, "G"))
	p.annotated("of 2,002 variants")

	p.drop("length.vcf", deletions(otherLength, "N"))
	p.isAsked("header")
	p.answer("those that fit")
	p.annotated("of 2,002 variants")
	p.says("#remarks", "header")

	// An ID holds on every assembly.
	p.drop("anchors.vcf", deletions("", "A"))
	p.isAsked("another assembly")
	p.answer("without these positions")
	p.shows("h1", "2,001 lines failed")
	p.shows("#source", "anchors.vcf")

	// The sample misses the second line.
	p.drop("slip.txt", fittingLine+swappedLine+strings.Repeat(fittingLine, 2000))
	p.shows("h1", "1 line failed")
	p.shows("#job", "1 of 2,002")
	p.click("#reorder")
	p.annotated("of 2,002 variants")
}

// Both alleles of a swapped indel fit the genome, so only its list can show that it is swapped.
func (r countingRig) testSwappedList(t *testing.T) {
	list := "22-45059316-C-CA\n"
	for _, v := range realVariantsOf(hg002(t))[:40] {
		if v.isSNV() {
			list += fmt.Sprintf("22-%d-%s-%s\n", v.position, v.alt, v.ref)
		}
	}

	p := openAnnotate(t, r.chromium, "", "human")
	p.drop("gwas.txt", list)
	p.isAsked("swapped")
	p.review("annotate-question")
	if text := p.text("#job"); strings.Contains(text, "assembly") {
		t.Errorf("swapped alleles are taken for another assembly: %s", text)
	}

	p.answer("either order")
	p.shows("h1", "1 line failed")
	p.notes("[data-code=error]", "read the alleles as written")

	p.click("#undo-answer")
	p.isAsked("swapped")
	p.answer("those that fit")
	p.shows("#table", "22-45059316-C-CA")
	p.says("#remarks", "opposite change")
}

const knownSites = "##fileformat=VCFv4.2\n" + vcfColumns + "\n" +
	"22\t45059316\trs2\tCA\tCAA,C\t.\t.\t.\n" +
	"22\t45097935\trs3\tTTGTGTGTGTG\tTTG,T\t.\t.\t.\n" +
	"22\t45287423\trs4\tG\tGT\t.\t.\t.\n" +
	"22\t50625999\trs1\tG\tA,T\t.\t.\t.\n"

// allelesIn returns the alleles that have consequences in each input line of a table of results.
func allelesIn(table string) (all []string) {
	byLine := map[int][]string{}
	for _, row := range onlyColumns(table, []string{"LINE", "Allele"}) {
		number, allele, _ := strings.Cut(row, "\t")
		if line, err := strconv.Atoi(number); err == nil {
			byLine[line] = append(byLine[line], allele)
		}
	}

	for _, line := range slices.Sorted(maps.Keys(byLine)) {
		all = append(all, strings.Join(slices.Compact(byLine[line]), " "))
	}
	return all
}

// The page and the server each have the rules for the alleles beside an ID.
func (r countingRig) testAllelesBesideIDs(t *testing.T) {
	for titles, rows := range map[string][][2]string{
		"SNP,A1,A2": {
			{"rs1,A,G", "A"}, {"rs1,g,t", "T"}, {"rs1,T,C", "A"}, {"rs1,G,0", "A T"}, {"rs1,NA,NA", "A T"},
			{"rs1,G,C", ""}, {"rs1,G,G", ""}, {"rs2,CA,CAA", ""}, {"rs3,TTGTGTGTGTG,T", "-"}, {"rs4,I,D", "T"},
			{"rs4,-,T", "T"}, {"rs4,A,C", ""}, {"rs1,1,2", "A T"}, {"rs1,T,NR", "T"}, {"rs1,A,N", "A"}, {"rs1,T,-", "T"},
			{"rs1,D,I", ""}, {"rs3,D,I", "- TG"},
		},
		"rsid,ref,alt": {{"rs2,C,CA", "A"}, {"rs2,CA,C", "-"}, {"rs1,G,T", "T"}, {"rs1,12,30", "A T"}},
		"rsid,alleles": {{"rs1,[A/G]", "A"}, {"rs1,GT", "T"}},
	} {
		table, want := titles+"\n", []string{}
		for _, row := range rows {
			table, want = table+row[0]+"\n", append(want, row[1])
		}
		sameLines(t, "the stream of "+titles, allelesIn(r.stream(t, table)), want)

		p := openAnnotate(t, r.chromium, "", "human")
		p.drop("ids.csv", table)
		p.shows("#chooser", "only for the alleles in its row")
		p.review("annotate-id-alleles")
		p.click("#annotate-rows")
		p.shows("h1", "impact")
		if sent := p.bodies(); strings.Contains(sent, "TTGTG") {
			t.Errorf("the page sent %q, want no alleles", sent)
		}

		// The page keeps the spelling that an allele has beside the others of its ID.
		p.saveAllRows()
		saved := strings.ReplaceAll(p.saved("ids.consequences.tsv"), "\tAA\t", "\tA\t")
		sameLines(t, "the page of "+titles, allelesIn(saved), want)
	}
}

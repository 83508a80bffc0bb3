package all_test

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

var update = flag.Bool("update", false, "rewrite the golden files in testdata")

// The files in testdata/answers hold requests, each followed by its golden answer. They need no reference data.
//
//	> GET /lookup/id/ENSG00000157764 application/json
//	> POST /lookup/id application/json {"ids": ["ENSG00000157764"]}
//
// A request names its method, its target, the type that it accepts, and its body. A body that is not JSON is plain
// text, with \n and \t for line ends and tabs. After ">>", only what the last ">" answer lacks is shown. A checksum
// stands for all that is not shown.
//
// To add a request, write its line. Then run the following command and read the diff:
//
//	go test ./pkg/origin/ensembl/all -run Answers -update
const answersFolder = "testdata/answers/"

// These are the most bytes that are shown of an answer after ">" and after ">>".
const shownOfAnswer, shownOfVariation = 2000, 200

func TestAnswersOfSample(t *testing.T) {
	t.Parallel()

	folder := fixture.Sample(t, t.TempDir())

	inFile := goldentest.Config(t, quickModules(), goldentest.SampleGenome(t))
	inFolder := inFile
	inFolder.Genome = fixture.Open(t, folder)
	checkAnswers(t, newOrigin(t, inFolder), "sample/*.txt", *update)
	checkAnswers(t, newOrigin(t, inFile), "sample/*.txt", false)
}

// The genome in testdata/genome has genes on both strands, split codons, UTRs, a CDS without a start, a non-coding
// gene and a mitochondrion. A data folder and a single file give the same answers.
func TestAnswersOfOwnGenome(t *testing.T) {
	t.Parallel()

	for _, format := range []string{"gff3", "gtf"} {
		for _, db := range []string{"data/", "genome.sqlite"} {
			t.Run(format+" in "+db, func(t *testing.T) {
				config := load.GenomeConfig{
					DB: t.TempDir() + "/" + db, Species: "avis_ficta", Assembly: "Avis1", Release: 115,
					Annotation: "testdata/genome/genes." + format, FASTA: "testdata/genome/genome.fa",
					Variants: "testdata/genome/variants.vcf", GeneticCodes: map[string]int{"MT": 2},
				}
				if _, err := load.Genome(t.Context(), config); err != nil {
					t.Fatal(err)
				}

				h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: fixture.Open(t, config.DB)})
				checkAnswers(t, h, format+".txt", *update && db == "data/")
			})
		}
	}
}

// handwrittenDumps loads testdata/dumps. The genome has what annotation files cannot express:
//
//   - Chromosome 1 has a reversed contig and a gap. Y borrows its first 100 bases, and P is a patch of it.
//   - MT is circular, and its gene crosses the origin.
//   - AVT1 has two proteins, AVT3 has an RNA edit, and AVG5 lacks its canonical transcript.
//   - The protein of AVT7 has the ID of its gene, and AVP7 ends in an exon of another transcript.
//   - AVG7, AVG8 and AVP9 exist only in the history of three releases.
func handwrittenDumps(t *testing.T) *genomedb.Registry {
	databases := map[string]string{}
	for _, name := range []string{"avis_ficta_core_115_2", "ensembl_compara_115", "ensembl_stable_ids_115"} {
		text, err := os.ReadFile("testdata/dumps/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		databases[name] = string(text)
	}
	return goldentest.FolderOf(t, databases)
}

func TestAnswersOfHandwrittenDumps(t *testing.T) {
	genome := handwrittenDumps(t)
	limits := ensembl.Limits{Overlap: 300, Sequence: 300, Post: 6} // chromosome 1 just fits

	h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: genome, Limits: limits})
	checkAnswers(t, h, "dumps/*.txt", *update)

	t.Run("elements", func(t *testing.T) { checkElementsOfBatches(t, h, genome) })
	t.Run("reads", func(t *testing.T) { checkReadsOfRequests(t, h, genome) })
}

// Each endpoint has a golden request for each of its formats, parameters and body fields.
func TestAnswersCoverTheCatalogue(t *testing.T) {
	catalogue := newOrigin(t, goldentest.Config(t, quickModules(), goldentest.SampleGenome(t))).Catalogue()
	index, err := apispec.NewIndex(catalogue)
	if err != nil {
		t.Fatal(err)
	}

	type use struct{ endpoint, what string }
	used := map[use]bool{}
	for _, file := range answerFiles(t, "sample/*.txt") {
		for _, x := range readExchanges(t, file) {
			r, body := x.request(t)
			resolved, _, found := index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
			if !found {
				continue
			}

			id := resolved.Endpoint.ID
			used[use{id, "the format " + r.Header.Get("Accept")}] = true
			for name := range r.URL.Query() {
				used[use{id, "the parameter " + name}] = true
			}
			for _, field := range bodyField.FindAllStringSubmatch(body, -1) {
				used[use{id, "the field " + field[1]}] = true
			}
		}
	}

	for _, e := range catalogue.Endpoints {
		var needed []string
		for _, format := range e.Formats {
			needed = append(needed, "the format "+format)
		}
		for _, p := range e.Params {
			if p.In == apispec.InQuery {
				needed = append(needed, "the parameter "+p.Name)
			}
		}
		if e.Body != nil {
			for _, field := range e.Body.Fields {
				needed = append(needed, "the field "+field.Name)
			}
		}

		for _, what := range needed {
			if !used[use{e.ID, what}] {
				t.Errorf("%s %s: add a request with %s to %ssample", e.Method, e.Path, what, answersFolder)
			}
		}
	}
}

var bodyField = regexp.MustCompile(`"(\w+)":`)

// exchange is a request's line and the text below it.
type exchange struct{ line, answer string }

func answerFiles(t *testing.T, pattern string) []string {
	files, err := filepath.Glob(answersFolder + pattern)
	if len(files) == 0 {
		t.Fatalf("no file matches %s (%v)", pattern, err)
	}
	return files
}

func readExchanges(t *testing.T, file string) (list []exchange) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(text)) {
		switch {
		case strings.HasPrefix(line, ">"):
			list = append(list, exchange{line: strings.TrimSpace(line)})
		case len(list) == 0:
			t.Fatalf("%s must begin with a request", file)
		case line != "\n":
			list[len(list)-1].answer += line
		}
	}
	return list
}

func (x exchange) request(t *testing.T) (r *http.Request, body string) {
	words := strings.SplitN(x.line, " ", 5)
	if len(words) < 4 {
		t.Fatalf("%q needs a method, a target and a type", x.line)
	}

	contentType := apispec.JSON
	if len(words) == 5 {
		body = words[4]
	}
	if body != "" && body[0] != '{' {
		contentType = apispec.Plain
		body = strings.NewReplacer(`\n`, "\n", `\t`, "\t").Replace(body)
	}

	r = httptest.NewRequest(words[1], words[2], strings.NewReader(body))
	r.Header.Set("Accept", words[3])
	if body != "" {
		r.Header.Set("Content-Type", contentType)
	}
	return r, body
}

// checkAnswers sends the requests of some files to h, and compares or rewrites their answers.
func checkAnswers(t *testing.T, h http.Handler, pattern string, rewrite bool) {
	const mostReported = 5 // in each file

	for _, file := range answerFiles(t, pattern) {
		var text strings.Builder
		var base string
		wrong := 0

		for _, x := range readExchanges(t, file) {
			r, _ := x.request(t)
			w := httptest.NewRecorder()
			h.ServeHTTP(w, r)

			body := pinnedBody(w)
			got := fmt.Sprintln(w.Code, w.Header().Get("Content-Type"))
			if strings.HasPrefix(x.line, ">>") {
				got += excerpt(body, newParts(body, base), shownOfVariation)
			} else {
				base = body
				got += excerpt(body, body, shownOfAnswer)
			}
			fmt.Fprintf(&text, "%s\n%s\n", x.line, got)

			if w.Code == http.StatusInternalServerError {
				t.Errorf("%s: %s\n%s", file, x.line, got)
			}
			if got != x.answer && !rewrite {
				wrong++
				if wrong <= mostReported {
					t.Errorf("%s: %s\ngot:\n%swant:\n%s", file, x.line, got, x.answer)
				}
			}
		}

		if wrong > 0 {
			t.Errorf("%s: %d answers differ; run with -update, and git diff shows all of them", file, wrong)
		}
		if rewrite {
			if err := os.WriteFile(file, []byte(strings.TrimSuffix(text.String(), "\n")), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

var preformatted = regexp.MustCompile(`(?s)<pre.*?</pre>`)

// pinnedBody returns the body of a response. Of a page, it returns only the data, so that the design may change.
func pinnedBody(w *httptest.ResponseRecorder) string {
	if strings.HasPrefix(w.Header().Get("Content-Type"), apispec.HTML) {
		return strings.Join(preformatted.FindAllString(w.Body.String(), -1), "\n")
	}
	return w.Body.String()
}

// partsOf cuts a text after each field of JSON or CSV, and after each line.
func partsOf(text string) (parts []string) {
	for line := range strings.Lines(text) {
		parts = slices.AppendSeq(parts, strings.SplitAfterSeq(line, ","))
	}
	return slices.DeleteFunc(parts, func(part string) bool { return part == "" })
}

// newParts returns the parts of body that base lacks, each once.
func newParts(body, base string) string {
	const punctuation = ",[]{}\n"

	seen := map[string]bool{}
	for _, p := range partsOf(base) {
		seen[strings.Trim(p, punctuation)] = true
	}

	var added strings.Builder
	for _, p := range partsOf(body) {
		key := strings.Trim(p, punctuation)
		if !seen[key] {
			added.WriteString(p)
		}
		seen[key] = true
	}
	return added.String()
}

// excerpt indents and wraps the start of shown. Unless that is the whole body, a checksum of the body follows.
func excerpt(body, shown string, limit int) string {
	const width = 118

	shown = strings.ToValidUTF8(shown[:min(len(shown), limit)], "")

	var text strings.Builder
	for line := range strings.Lines(shown) {
		line = strings.TrimSuffix(line, "\n")
		for len(line) > width {
			end := strings.LastIndex(line[:width], ",") + 1
			if end == 0 {
				break
			}
			fmt.Fprintf(&text, "| %s\n", line[:end])
			line = line[end:]
		}
		fmt.Fprintf(&text, "| %s\n", strings.ReplaceAll(line, "\r", `\r`))
	}

	if shown != body {
		fmt.Fprintf(&text, "%d bytes, SHA-256 %.6x\n", len(body), sha256.Sum256([]byte(body)))
	}
	return text.String()
}

// quickModules returns all modules. Only the full size has examples, because an origin tries each as it starts.
func quickModules() []ensembl.Module {
	modules := all.Modules()
	if !testing.Short() {
		return modules
	}

	for i := range modules {
		modules[i].Endpoints = slices.Clone(modules[i].Endpoints)

		for j := range modules[i].Endpoints {
			e := &modules[i].Endpoints[j]
			e.Spec.Examples, e.Spec.Canaries, e.Elsewhere = nil, nil, nil
		}
	}
	return modules
}

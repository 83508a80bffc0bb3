package vep

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/ensembl/internal/spelling"
)

var update = flag.Bool("update", false, "rewrite the results in testdata/examples")

// TestExamples compares whole results on the annotation madeUp. In the files, a line "@ FORM QUERY FILE-OPTIONS" sets
// the request, a line ">" is an input, and the indented lines after it are its result. The forms are read, json,
// recode, vcf and tsv.
func TestExamples(t *testing.T) {
	files, err := filepath.Glob("testdata/examples/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no examples: %v", err)
	}

	e := &examples{T: t, source: newMadeUp(t), module: &module{}}
	e.call.Genome, e.call.Path = goldentest.SampleGenome(t), map[string]string{"species": "human"}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		got := e.run(string(data))
		if *update {
			if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
			continue
		}

		wanted := strings.Split(string(data), "\n>")
		for i, example := range strings.Split(got, "\n>") {
			if example != wanted[i] {
				t.Errorf("%s has\n>%s\nbut the result is\n>%s", file, wanted[i], example)
			}
		}
	}
}

// examples answers inputs under the current request.
type examples struct {
	*testing.T
	source *madeUp
	module *module
	form   string
	call   ensembl.Call
}

func (e *examples) must(err error) {
	e.Helper()
	if err != nil {
		e.Fatal(err)
	}
}

// run returns a file with new results.
func (e *examples) run(file string) string {
	var out strings.Builder
	for line := range strings.Lines(file) {
		if !strings.HasPrefix(line, "  ") {
			out.WriteString(line)
		}

		text := strings.TrimSpace(line[1:])
		switch line[0] {
		case '@':
			e.setRequest(strings.Fields(text))
		case '>':
			results, err := e.answer(strings.NewReplacer(`\t`, "\t", `\n`, "\n").Replace(text))
			if err != nil {
				results = append(results, "error: "+err.Error())
			}
			for _, result := range results {
				out.WriteString(wrapped(result))
			}
		}
	}
	return out.String()
}

// wrapped indents a result, and breaks it at spaces.
func wrapped(result string) (text string) {
	line := " "
	for word := range strings.FieldsSeq(result) {
		if len(line)+len(word) >= 120 {
			text, line = text+line+"\n", "   "
		}
		line += " " + word
	}
	return text + cmp.Or(strings.TrimRight(line, " "), "  no values") + "\n"
}

func (e *examples) setRequest(words []string) {
	var local FileOptions
	e.must(json.Unmarshal([]byte(cmp.Or(at(words, 2), "{}")), &local))

	e.form = words[0]
	e.call.Query, e.call.Local = apispec.ParseQuery(strings.TrimPrefix(at(words, 1), "?")), local
	e.call.Endpoint, e.call.Format = &postRegions, map[string]string{"vcf": apispec.VCF, "tsv": apispec.TSV}[e.form]
}

// unquoted makes JSON easier to read, and starts a new result at each consequence or known variant.
var unquoted = strings.NewReplacer(`{"consequence_terms":`, "\n{", `{"id":`, "\n{", `,"`, ", ", `":`, "=",
	`"`, "")

func (e *examples) answer(input string) ([]string, error) {
	ctx := e.Context()
	if e.form == "recode" {
		return e.recode(input)
	}

	species, err := speciesOf(ctx, e.call)
	e.must(err)
	q, err := e.module.readRequest(ctx, e.call, species)
	if err != nil {
		return nil, err
	}
	q.source, q.transcripts = e.source, e.source
	if e.call.Format != "" {
		return e.asFile(q, input)
	}

	w := newWorker(q)
	if err := w.reader.readOne(ctx, input, spelling.Unknown, idLookup{}); err != nil {
		return nil, err
	}
	if e.form == "read" {
		return e.readings(w)
	}

	a, err := w.respond(ctx)
	if err != nil {
		return nil, err
	}

	var results []string
	for _, one := range a.Value.([]encoded) {
		if !json.Valid(one) {
			e.Errorf("%s gives invalid JSON: %s", input, one)
		}
		results = append(results, strings.Split(unquoted.Replace(string(one)), "\n")...)
	}
	return results, nil
}

// readings describes each variant that was read, its alleles, its form in VCF and its warnings.
func (e *examples) readings(w *worker) (results []string, err error) {
	variants, err := w.reader.finishBatch(e.Context())
	for _, v := range variants {
		if v.whyNotAnnotated() != "" {
			results = append(results, "not annotated: "+v.whyNotAnnotated())
			continue
		}

		w.genome.reset(e.Context(), e.source, v.on.Name)
		s := v.site(&w.genome)
		results = append(results, fmt.Sprintf("%s %+d %s; %s; VCF %d %s %s", v.sequence, v.strand, formatVariant(v),
			v.variantClass(), s.Position, s.Ref, strings.Join(s.Alts, ",")))
		for _, doubt := range slices.Concat(v.warnings, w.reader.warnings) {
			results = append(results, string(doubt.code)+": "+doubt.sentence)
		}
	}
	return results, err
}

func (e *examples) recode(input string) ([]string, error) {
	call := e.call
	call.Endpoint = &postRecoded
	r, err := e.module.recoder(e.Context(), call)
	e.must(err)
	r.source, r.transcripts = e.source, e.source

	entries, err := r.entries(e.Context(), []string{input})
	e.must(err)
	list, err := r.recodeAll(e.Context(), entries, idLookup{})
	if err != nil {
		return nil, err
	}

	text, err := ensembl.AppendNDJSON(nil, list...)
	return strings.Split(unquoted.Replace(strings.TrimSpace(string(text))), "\n"), err
}

// asFile returns the records or rows of some lines. It names the fields that have a value.
func (e *examples) asFile(q *request, input string) (results []string, err error) {
	var lines []ensembl.Line
	for i, text := range strings.Split(input, "\n") {
		lines = append(lines, ensembl.Line{Text: text, Number: i + 1})
	}

	s := &stream{request: q, list: "variants", file: q.newFile(e.call, "variants")}
	header, err := s.readHeader(e.Context(), nil, lines[0])
	e.must(err)
	appendLine, err := s.prepareLines(e.Context(), lines)
	e.must(err)

	var body []byte
	for i, line := range lines {
		longer, err := appendLine(e.Context(), body, i)
		if err != nil {
			longer = s.file.AppendError(body, line, err.Error())
		}
		body = longer
	}

	named := func(names, values []string) (text string) {
		if len(names) != len(values) {
			e.Fatalf("%s has the values %q for the fields %q", input, values, names)
		}
		for i, value := range values {
			if value != "" {
				text += " " + names[i] + "=" + value
			}
		}
		return text
	}
	headerLines := strings.Split(strings.TrimSpace(string(header)), "\n")
	titles := strings.Split(headerLines[len(headerLines)-1], "\t")
	for row := range strings.Lines(string(body)) {
		cells := strings.Split(strings.TrimSuffix(row, "\n"), "\t")
		if s.file.tsv {
			results = append(results, named(titles, cells))
			continue
		}

		start, rest, found := strings.Cut(strings.Join(cells, " "), "CSQ=")
		entries, rest, _ := strings.Cut(rest, ";")
		results = append(results, start+" "+rest)
		if found {
			for entry := range strings.SplitSeq(entries, ",") {
				results = append(results, named(s.file.fields, strings.Split(entry, "|")))
			}
		}
	}
	return results, nil
}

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

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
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

	onlyPrimary bool // the made-up transcripts have that tag, but the genome that a request checks has not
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
	words = append(words, "", "")

	var local FileOptions
	e.must(json.Unmarshal([]byte(cmp.Or(words[2], "{}")), &local))

	e.form = words[0]
	words[1], e.onlyPrimary = strings.CutSuffix(words[1], "&gencode_primary=1")
	e.call.Query, e.call.Local = apispec.ParseQuery(strings.TrimPrefix(words[1], "?")), local
	e.call.Endpoint, e.call.Format = &postRegions, map[string]string{"vcf": apispec.VCF, "tsv": apispec.TSV}[e.form]
}

// unquoted makes JSON easier to read, and starts a new result at each consequence or known variant.
var unquoted = strings.NewReplacer(`{"consequence_terms":`, "\n{", `{"id":`, "\n{", `,"`, ", ", `":`, "=",
	`"`, "")

func (e *examples) answer(text string) ([]string, error) {
	ctx := e.Context()
	if e.form == "recode" {
		return e.recode(text)
	}

	species, err := speciesOf(ctx, e.call)
	e.must(err)
	q, err := e.module.readRequest(ctx, e.call, species)
	if err != nil {
		return nil, err
	}
	q.data.Source, q.data.Transcripts = e.source, e.source
	q.data.Populations, q.filter.Primary = result.Populations, e.onlyPrimary
	if e.call.Format != "" {
		return e.asFile(q, text)
	}

	w := newWorker(q)
	if err := w.reader.ReadOne(ctx, text, spelling.Unknown, input.IDLookup{}); err != nil {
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
			e.Errorf("%s gives invalid JSON: %s", text, one)
		}
		results = append(results, strings.Split(unquoted.Replace(string(one)), "\n")...)
	}
	return results, nil
}

// readings describes each variant that was read, its alleles, its form in VCF and its warnings.
func (e *examples) readings(w *worker) (results []string, err error) {
	variants, err := w.reader.FinishBatch(e.Context())
	for _, v := range variants {
		if v.WhyNotAnnotated() != "" {
			results = append(results, "not annotated: "+v.WhyNotAnnotated())
			continue
		}

		w.genome.Reset(e.Context(), e.source, v.On.Name)
		s := output.SiteOf(v, &w.genome)
		results = append(results, fmt.Sprintf("%s %+d %s; %s; VCF %d %s %s", v.Sequence, v.Strand, describeReading(v),
			v.VariantClass(), s.Position, s.Ref, strings.Join(s.Alts, ",")))
		for _, doubt := range slices.Concat(v.Warnings, w.request.warnings) {
			results = append(results, string(doubt.Code)+": "+doubt.Sentence)
		}
	}
	return results, err
}

func (e *examples) recode(text string) ([]string, error) {
	call := e.call
	call.Endpoint = &postRecoded
	r, err := e.module.recoder(e.Context(), call)
	e.must(err)
	r.data.Source, r.data.Transcripts = e.source, e.source
	r.request.filter.Primary, r.reader.Filter.Primary = e.onlyPrimary, e.onlyPrimary

	entries, err := r.entries(e.Context(), []string{text})
	e.must(err)
	list, err := r.recodeAll(e.Context(), entries, input.IDLookup{}, r.reader.JudgeBatch)
	if err != nil {
		return nil, err
	}

	line, err := ensembl.AppendNDJSON(nil, list...)
	return strings.Split(unquoted.Replace(strings.TrimSpace(string(line))), "\n"), err
}

// asFile returns the records or rows of some lines. It names the fields that have a value.
func (e *examples) asFile(q *request, input string) (results []string, err error) {
	var lines []ensembl.Line
	for i, text := range strings.Split(input, "\n") {
		lines = append(lines, ensembl.Line{Text: text, Number: i + 1})
	}

	s := &stream{request: q, list: "variants",
		file: output.NewFile(e.call, &q.data, q.outputOptions())}
	s.followAssembly(new(ensembl.Lines), e.call, s.list)
	s.checker.ReadHeader([]string{"##assembly-verdict=none"}) // each line is an example of its own

	header, err := s.readHeader(e.Context(), nil, lines[0])
	e.must(err)
	e.must(s.inspect(e.Context(), lines))
	group, err := s.prepareLines(e.Context(), lines)
	e.must(err)

	var body []byte
	for i, line := range lines {
		longer, err := group.Append(e.Context(), body, i, false)
		if err != nil {
			longer = s.AppendError(body, line, err.Error())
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
		if s.file.TSV {
			results = append(results, named(titles, cells))
			continue
		}

		start, rest, found := strings.Cut(strings.Join(cells, " "), "CSQ=")
		entries, rest, _ := strings.Cut(rest, ";")
		results = append(results, start+" "+rest)
		if found {
			for entry := range strings.SplitSeq(entries, ",") {
				results = append(results, named(s.file.Fields, strings.Split(entry, "|")))
			}
		}
	}
	return results, nil
}

// describeReading formats a variant and its alleles.
func describeReading(v *variant.Variant) string {
	text := fmt.Sprintf("%d-%d %s %s", v.Start, v.End, v.AlleleString(), v.Class)
	for _, a := range v.Each {
		text += fmt.Sprintf(", %d %s %d-%d %s>%s %d", a.Number, a.Text, a.Start, a.End, a.Ref, a.Alt, a.Kind)
	}
	return text
}

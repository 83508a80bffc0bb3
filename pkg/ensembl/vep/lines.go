package vep

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/batch"
	"mirrornet/pkg/textfile"
)

// stream is a request with any number of lines, whose groups are annotated concurrently.
type stream struct {
	*request
	list   string               // the endpoint's list field
	file   *file                // nil if the response is NDJSON
	judge  *assemblyChecker     // nil unless the lines may state reference alleles
	stated *statedAssembly      // nil unless the header differs from the genome
	notify func(ensembl.Notice) // may be nil
}

// lines returns the handler of streams for a list field. Each line is treated like a JSON POST with one element.
func (m *module) lines(list string) func(context.Context, ensembl.Call) (ensembl.Lines, error) {
	return func(ctx context.Context, c ensembl.Call) (ensembl.Lines, error) {
		q, given, err := m.readStream(ctx, c, list)
		if err != nil {
			return ensembl.Lines{}, err
		}

		s := &stream{request: q, list: list, file: q.newFile(c, list), notify: c.Notify}
		l := ensembl.Lines{Given: given, Header: s.readHeader, Prepare: s.prepareLines}
		if list == "variants" {
			s.judge = newAssemblyChecker(q)
			l.Inspect = s.judge.inspect
		}
		if s.file != nil {
			l.Format, l.Verbatim = s.file, !s.file.tsv
		}
		return l, nil
	}
}

// readStream returns the request of a stream. If the body is JSON, it also returns its elements.
func (m *module) readStream(ctx context.Context, c ensembl.Call, list string) (*request, []string, error) {
	if c.Body != nil {
		return m.readPost(ctx, c, list)
	}

	species, err := speciesForList(ctx, c, list)
	if err != nil {
		return nil, nil, err
	}
	q, err := m.readRequest(ctx, c, species)
	return q, nil, err
}

// prepareLines returns a function that annotates the i-th line. It looks up the IDs of all lines at once.
func (s *stream) prepareLines(ctx context.Context, lines []ensembl.Line) (ensembl.AppendLine, error) {
	inputs := make([]inputLine, len(lines))
	var texts []string // of the lines that may be IDs
	for i, line := range lines {
		in := &inputs[i]
		*in = s.file.parse(line, s.list) // an error is reported when the line is annotated

		first, _ := cutLine(in.text)
		if len(first) == len(in.text) {
			in.separator = plainSeparator(first)
		}
		if in.separator == 0 {
			texts = append(texts, in.text)
		}
	}

	usual := usualFormat(s.list)
	found, err := s.lookUp(ctx, texts, usual)
	if err != nil {
		return nil, err
	}

	verdicts := s.judge.verdicts()
	var w *worker
	return func(ctx context.Context, dst []byte, i int) ([]byte, error) {
		in := &inputs[i]
		switch {
		case s.file != nil && textfile.IsComment(lines[i].Text):
			return s.file.appendComment(dst, lines[i]), nil
		case in.err != nil:
			return nil, in.err
		case w == nil:
			w = idleWorkers.Get().(*worker)
			w.serve(s.request)
		}

		w.reader.reset()
		w.annotator.size = resultSize{}
		if in.separator != 0 {
			w.reader.addPlain(in.text, in.separator)
		} else if err := w.reader.read(ctx, in.text, usual, found); err != nil {
			return nil, err
		}

		out, err := s.appendResults(ctx, w, dst, in, verdicts.at(in.number))
		if i == len(lines)-1 && !w.oversized {
			idleWorkers.Put(w)
			w = nil
		}
		return out, err
	}, nil
}

// appendResults appends the results for the line that w has read. If a JSON POST would drop the variant or only echo
// it, appendResults returns an error.
func (s *stream) appendResults(ctx context.Context, w *worker, dst []byte, in *inputLine, alleles verdict) (
	out []byte, err error) {
	if err := w.reader.validate(ctx); err != nil {
		return nil, err
	}

	variants := w.reader.all
	if len(variants) == 0 {
		if w.reader.noVariant || in.isVCF {
			return s.file.appendUnchanged(dst, in), nil
		}
		return nil, ensembl.BadRequest("There is no alternative allele")
	}

	for _, v := range variants {
		if reason := v.whyNotAnnotated(); reason != "" {
			return nil, ensembl.BadRequest("%s", reason)
		}

		s.stated.warn(v, alleles)
		if alleles == ofOtherAssembly {
			s.warnOfAssembly(v)
		}
	}

	if s.local.FilterCommon {
		variants, err = w.annotator.dropCommon(ctx, variants)
		if len(variants) == 0 {
			return dst, err
		}
	}

	if s.file != nil {
		out, err = w.file.appendLine(ctx, dst, s.file, in, variants)
	} else {
		out, err = w.json.appendLines(ctx, dst, variants)
	}
	if err != nil && errors.Is(err, ensembl.ErrLongResult) { // the line comes again
		return nil, err
	}
	s.notifyOfWarnings(in.number, variants)

	isLong := len(out)-len(dst) > maxPooledJSON || len(w.annotator.predicted)*consequenceSize > longResult
	w.oversized = w.oversized || isLong
	return out, err
}

// notifyOfWarnings reports the first warning of each code that the variants of a line have.
func (s *stream) notifyOfWarnings(line int, variants []*variant) {
	if s.notify == nil {
		return
	}

	var told warnings
	for _, v := range variants {
		if len(v.warnings)+len(s.warnings) == 0 {
			continue
		}

		for _, w := range slices.Concat(v.warnings, s.warnings) {
			if !told.has(w.code) {
				told = append(told, w)
				s.notify(ensembl.Notice{Line: line, Code: string(w.code), Message: w.sentence})
			}
		}
	}
}

// columns is the number of fixed VCF columns. Later columns describe samples.
const columns = 8

// element extracts the variant from a line. A line is plain text, a JSON string, or a JSON object with the key "input"
// or the singular of list. If list is "variants", the object may instead have VCF columns as keys.
func element(line ensembl.Line, list string) (string, error) {
	text := strings.TrimSpace(line.Text)
	if line.Cut {
		if f := strings.SplitN(line.Text, "\t", columns+1); len(f) > columns {
			return strings.Join(f[:columns], "\t"), nil
		}
		return "", ensembl.BadRequest("The line has more than %d bytes", ensembl.MaxLine)
	}
	isJSON := text != "" && (text[0] == '{' || text[0] == '"' || text[0] == '[')
	if !isJSON {
		return line.Text, nil
	}
	name := strings.TrimSuffix(list, "s")
	formatErr := ensembl.BadRequest(`Unsupported JSON line. Write "…", {"%s": "…"} or plain text, `+
		`and put options in the query string`, name)
	var quoted string
	if json.Unmarshal([]byte(text), &quoted) == nil {
		return quoted, nil
	}
	if text[0] == '"' {
		return line.Text, nil // cells in quotes
	}

	object := map[string]json.RawMessage{}
	if json.Unmarshal([]byte(text), &object) != nil {
		return "", formatErr
	}
	for _, n := range []string{"input", name} {
		if raw, ok := object[n]; ok {
			return batch.Text(raw), nil
		}
	}
	if list != "variants" {
		return "", formatErr
	}
	fields := make([]string, 0, columns)
	for _, column := range []string{"chrom", "pos", "id", "ref", "alt", "qual", "filter", "info"} {
		value := "."
		for n, raw := range object {
			var several []string
			switch {
			case !strings.EqualFold(strings.TrimPrefix(n, "#"), column):
			case json.Unmarshal(raw, &several) == nil && several != nil:
				value = strings.Join(several, ",")
			case string(raw) != "null":
				value = batch.Text(raw)
			}
		}
		required := column == "chrom" || column == "pos" || column == "ref"
		if required && value == "." {
			return "", formatErr
		}
		fields = append(fields, value)
	}
	return strings.Join(fields, "\t"), nil
}

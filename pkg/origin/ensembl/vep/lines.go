package vep

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/util/textfile"
)

// stream is a request with any number of lines, whose groups are annotated concurrently.
type stream struct {
	judgedStream
	list   string               // the endpoint's list field
	file   *output.File         // nil if the response is NDJSON
	notify func(ensembl.Notice) // may be nil

	// These describe the user's table, for [FileOptions.Appended].
	titles  string
	records *input.Records // nil unless it is VCF
}

// lines returns the handler of streams for a list field. Each line is treated like a JSON POST with one element.
func (m *module) lines(list string) func(context.Context, ensembl.Call) (ensembl.Lines, error) {
	return func(ctx context.Context, c ensembl.Call) (ensembl.Lines, error) {
		req, given, err := m.readStream(ctx, c, list)
		if err != nil {
			return ensembl.Lines{}, err
		}

		if err := req.openLift(ctx, c); err != nil {
			return ensembl.Lines{}, err
		}

		file := req.newFile(c)
		s := &stream{request: req, list: list, file: file, notify: c.Notify}

		tables := input.TableOptions{Remark: s.local.Remark, Offer: s.local.OfferColumns}
		if asksForLift(c) {
			tables.StatedAssembly = batch.Option(c, input.AssemblyParam)
		} else {
			tables.Assembly = req.data.Version
		}

		s.local.Appended = s.local.Appended && file != nil && file.TSV
		if s.local.Appended {
			tables.Cells = file.Own.Cells
			tables.Titles = func(cells string, records *input.Records) { s.titles, s.records = cells, records }
		}
		if err := tables.Choose(c.Query.Get(input.ColumnsParam)); err != nil {
			return ensembl.Lines{}, err
		}

		l := ensembl.Lines{Given: given, Rewrite: tables.ReadTables, Header: s.readHeader, Prepare: s.prepareLines}
		req.followMajority(&l, list)
		s.followAssembly(&l, c, list)

		if s.file != nil {
			l.Format, l.Verbatim = s, !s.file.TSV || s.local.Appended
		} else {
			l.Verbatim = s.local.KeepInput
		}
		return l, nil
	}
}

// newFile returns the form of a stream's response, or nil for NDJSON.
func (req *request) newFile(c ensembl.Call) *output.File {
	file := output.NewFile(c, &req.data, req.outputOptions())
	if file == nil {
		return nil
	}

	file.Own.Cells = varfile.Cells{Raw: req.local.Raw, Guarded: req.local.GuardedCells}
	return file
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
	req, err := m.readRequest(ctx, c, species)
	return req, nil, err
}

// prepareLines looks up the IDs and transcripts of all lines at once, and has the lines annotated in the genome's order.
func (s *stream) prepareLines(ctx context.Context, lines []ensembl.Line) (ensembl.Group, error) {
	w := idleWorkers.Get().(*worker)
	w.serve(s.request)
	w.inputs = slices.Grow(w.inputs[:0], len(lines))[:len(lines)]

	places := input.NewPlaces(len(lines), input.UsualFormat(s.list))
	for i, line := range lines {
		in := &w.inputs[i]
		*in = s.parse(line) // an error is reported when the line is annotated

		first, _ := input.CutLine(in.Text)
		if len(first) == len(in.Text) {
			in.separator = input.PlainSeparator(first)
		}
		places.Add(in.Text, in.separator)
	}

	found, err := places.LookUp(ctx, &s.data)
	if err != nil {
		return ensembl.Group{}, err
	}

	order := places.Order()
	s.data.ExpectReturns(order != nil)

	g := &lineGroup{stream: s, lines: lines, worker: w, found: found, verdicts: s.takeVerdicts(lines)}
	unanswered := len(lines)

	return ensembl.Group{Order: order, Append: func(ctx context.Context, dst []byte, i int, deferLong bool) ([]byte,
		error) {
		out, err := g.appendLine(ctx, dst, i, deferLong)
		if err != nil && errors.Is(err, ensembl.ErrLongResult) { // the line comes again
			return nil, err
		}

		unanswered--
		if unanswered == 0 {
			g.finish()
		}
		return out, err
	}}, nil
}

// lineGroup is some lines of a stream, which one worker annotates in order.
type lineGroup struct {
	*stream
	lines []ensembl.Line
	found input.IDLookup

	verdicts groupVerdicts

	worker *worker      // has the lines in parsed form
	counts input.Counts // for [FileOptions.Assembly]
}

// finish passes on what the group has counted, and its buffers.
func (g *lineGroup) finish() {
	if g.local.Assembly != nil {
		g.local.Assembly.Merge(g.counts, &g.data)
		g.counts = input.Counts{}
	}

	if !g.worker.oversized {
		clear(g.worker.inputs) // an idle worker must not keep a long line in memory
		idleWorkers.Put(g.worker)
	}
	g.worker = nil
}

// appendLine appends the results of the i-th line.
func (g *lineGroup) appendLine(ctx context.Context, dst []byte, i int, deferLong bool) ([]byte, error) {
	line, in := &g.lines[i], &g.worker.inputs[i]
	switch {
	case line.Row != "" && textfile.IsComment(line.Text):
		why := varfile.Remarks{Warnings: []string{"The row begins with #, so it was not annotated"}}
		return g.appendEmptyRow(dst, line, &output.Line{Number: line.Number}, why), nil
	case (g.file != nil || g.local.KeepInput) && textfile.IsComment(line.Text):
		return g.file.AppendComment(dst, *line), nil
	case in.err != nil:
		return nil, in.err
	}

	w := g.worker
	w.annotator.Size = result.Size{DeferLong: deferLong}
	err := g.read(ctx, line, in)
	if g.isJudged && g.local.Assembly != nil {
		g.counts.Add(w.reader.All, line.Number, input.Claims{Header: g.stated, Title: line.Doubt})
	}
	if g.local.onlyCounts {
		g.counts.AddSNVs(w.reader.All)
	}

	isFaultOfLine := err == nil || errors.As(err, new(*ensembl.Error))
	if g.local.onlyCounts && isFaultOfLine {
		return dst, nil
	}
	if !isFaultOfLine {
		return nil, err
	}
	if err == nil {
		err = g.splitRecord(ctx, line, in)
	}

	w.reader.ApplyVerdict(w.reader.All, g.verdicts.assembly.At(i), g.stated)
	if err == nil && g.verdicts.isMixed[i] {
		err = w.reader.WarnOfOrder(ctx, w.reader.All)
	}
	if v := firstMisfit(w.reader.All); v != nil {
		return g.appendMisfit(dst, line, in, v)
	}
	if err != nil {
		return nil, err
	}

	// A record without an alternative allele has no result, but keeps its place in the user's table.
	hasNoAllele := len(w.reader.All) == 0 && (w.reader.NoVariant || in.IsVCF)
	if g.local.Appended && hasNoAllele {
		return g.appendEmptyRow(dst, line, &in.Line, varfile.Remarks{}), nil
	}

	out, err := g.appendResults(ctx, w, dst, line, in)
	if v := firstMisfit(w.reader.All); v != nil { // the annotator has found that the data cannot tell
		return g.appendMisfit(dst, line, in, v)
	}

	if err == nil && !g.local.Appended {
		g.file.CountGuarded(out[len(dst):])
	}
	return out, err
}

// read gives the worker's reader the validated variants of a line.
func (g *lineGroup) read(ctx context.Context, line *ensembl.Line, in *inputLine) error {
	r := &g.worker.reader
	r.Reset(*line)

	if line.Unordered {
		ordered, err := r.OrderedElement(ctx, *line, g.list)
		if err != nil {
			return err
		}
		*in = g.parse(ensembl.Line{Text: ordered, Number: line.Number, Whole: line.Whole})
	}

	if in.separator != 0 {
		r.AddPlain(in.Text, in.separator)
	} else if err := r.Read(ctx, in.Text, input.UsualFormat(g.list), g.found); err != nil {
		return err
	}
	return r.Validate(ctx)
}

func firstMisfit(variants []*variant.Variant) *variant.Variant {
	for _, v := range variants {
		if v.Misfit != "" {
			return v
		}
	}
	return nil
}

// appendMisfit gives a line the error of a variant that does not fit. A file also gets the codes of the causes.
func (s *stream) appendMisfit(dst []byte, line *ensembl.Line, in *inputLine, v *variant.Variant) ([]byte, error) {
	reason := v.WhyNotAnnotated()
	s.notifyOfWarnings(line.Number, []*variant.Variant{v})
	if s.file == nil {
		return nil, ensembl.BadRequest("%s", reason)
	}

	if s.notify != nil {
		s.notify(ensembl.Notice{Line: line.Number, Message: reason})
	}
	return s.appendError(dst, *line, in, reason, v.Warnings), nil
}

// appendResults appends the results for the line that w has read. If a JSON POST would only echo the variant,
// appendResults returns an error.
func (s *stream) appendResults(ctx context.Context, w *worker, dst []byte, line *ensembl.Line, in *inputLine) (
	out []byte, err error) {
	variants := w.reader.All
	if len(variants) == 0 {
		if w.reader.NoVariant || in.IsVCF {
			return s.file.AppendUnchanged(dst, &in.Line), nil
		}
		return nil, ensembl.BadRequest("There is no alternative allele")
	}

	if s.liftsToVCF() && !in.IsVCF {
		return nil, errLiftNeedsRecords
	}

	for _, v := range variants {
		if reason := v.WhyNotAnnotated(); reason != "" {
			return nil, ensembl.BadRequest("%s", reason)
		}
		if v.IsReordered && in.IsVCF {
			s.showOrder(in, v)
		}
	}

	if s.local.FilterCommon {
		variants, err = w.annotator.DropCommon(ctx, variants)
		if len(variants) == 0 {
			return dst, err
		}
	}

	switch {
	case s.local.Appended:
		out, err = s.appendUserRows(ctx, w, dst, line, in, variants)
	case s.file != nil:
		out, err = w.writer.AppendLine(ctx, dst, s.file, &in.Line, variants)
	default:
		out, err = w.writer.AppendLines(ctx, dst, in.verbatim, variants)
	}
	if v := firstMisfit(variants); v != nil {
		err = ensembl.BadRequest("%s", v.Misfit)
		s.local.Tables.count(&w.annotator, len(variants), err)
		return nil, err
	}

	s.local.Tables.count(&w.annotator, len(variants), err)
	if err != nil && errors.Is(err, ensembl.ErrLongResult) { // the line comes again
		return nil, err
	}
	s.notifyOfWarnings(in.Number, variants)

	isLong := len(out)-len(dst) > maxPooledJSON || w.annotator.IsOversized()
	w.oversized = w.oversized || isLong
	return out, err
}

// showOrder keeps a record with swapped alleles from contradicting its consequences.
func (s *stream) showOrder(in *inputLine, v *variant.Variant) {
	if s.file.TSV {
		in.Text, in.IsVCF = lineOfAllele(in.Line, v).Shown(), false
	}

	// A table shows the new order. But the page must recount the genotypes, and a lift to the other strand can look
	// like a swap: C/G becomes G/C.
	hidesSwap := s.input.OnPage && s.data.Lift != nil
	if s.file.TSV && !hidesSwap {
		return
	}

	// Genotypes and INFO count the alleles, so the record must stay as it is.
	v.Warn(variant.RefMismatch, "The genome has ALT, so the consequences are those of REF")
}

// notifyOfWarnings reports the first warning of each code that the variants of a line have.
func (s *stream) notifyOfWarnings(line int, variants []*variant.Variant) {
	if s.notify == nil {
		return
	}

	var told variant.Warnings
	for _, v := range variants {
		if len(v.Warnings)+len(s.warnings) == 0 {
			continue
		}

		for _, w := range slices.Concat(v.Warnings, s.warnings) {
			if !told.Has(w.Code) {
				told = append(told, w)
				s.notify(ensembl.Notice{Line: line, Code: string(w.Code), Message: w.Sentence})
			}
		}
	}
}

// inputLine is a line of a stream, ready to be read as a variant.
type inputLine struct {
	output.Line
	separator byte   // see input.PlainSeparator
	verbatim  string // the whole line, if JSON repeats it
	err       error
}

// readHeader checks the header of a stream and returns that of the response. It implements [ensembl.Lines.Header].
func (s *stream) readHeader(ctx context.Context, comments []string, first ensembl.Line) ([]byte, error) {
	h := varfile.ReadHeader(comments, cmp.Or(first.Whole, first.Text), s.local.InfoKey)
	if s.data.Lift != nil {
		if err := s.readLiftedHeader(ctx, h); err != nil {
			return nil, err
		}
	}

	if err := s.readClaims(ctx, comments, h, first); err != nil {
		return nil, err
	}

	if s.file == nil {
		return nil, nil
	}

	var doubts []string
	if s.local.Unmet != nil {
		doubts = s.local.Unmet()
	}
	if s.input.Strict && len(doubts) > 0 {
		return nil, ensembl.BadRequest("strict=1 refuses the header: %s", doubts[0])
	}

	// The user's own columns have FILTER already, and the site too, unless a lift or a swap of alleles changes it.
	mayChangeSite := s.data.Lift != nil || s.input.EitherOrder
	s.file.Own.OmitsSite = s.records != nil && s.records.ShowsSite && !mayChangeSite
	if !s.local.Appended {
		s.file.Own.HasFilter = h.HasFilter()
	}

	// Nothing else tells the rows of a record apart, in a join or when they are annotated again.
	if s.records != nil {
		s.file.NumberAlleles()
	}

	header, err := s.file.Header(ctx, h, doubts)
	if s.local.Appended {
		header = append([]byte(s.titles+"vep_"), bytes.ReplaceAll(header, []byte("\t"), []byte("\tvep_"))...)
	}
	return header, err
}

// parse extracts the variant from a line. Of a VCF line, it keeps the record.
func (s *stream) parse(line ensembl.Line) inputLine {
	in := inputLine{Number: line.Number}
	in.Text, in.err = input.Element(line, s.list)
	if s.local.KeepInput {
		in.verbatim = cmp.Or(line.Whole, in.Text)
	}
	if s.file == nil || line.Fault != "" || line.Unordered {
		return in
	}

	layout := s.file.Layout
	if line.IsRecord {
		layout = layout.AsDeclared()
	}

	in.Record, in.IsVCF = layout.Parse(cmp.Or(line.Whole, in.Text))
	if in.IsVCF {
		in.Text, in.err = in.Record.Variant(), nil
	}
	if in.IsVCF && line.Cut && len(in.Shown()) > 3*input.MaxAlleleLength {
		in.Text, in.err = "", ensembl.BadRequest("The alleles have more than %d bases together. Split the line with "+
			"bcftools norm -m-, or write a long allele as <DEL>, <DUP> or <INS>", 2*input.MaxAlleleLength)
	}
	return in
}

// AppendError implements [ensembl.LineFormat].
func (s *stream) AppendError(dst []byte, line ensembl.Line, message string) []byte {
	in := s.parse(line)
	return s.appendError(dst, line, &in, message, nil)
}

func (s *stream) appendError(dst []byte, line ensembl.Line, in *inputLine, message string,
	causes variant.Warnings) []byte {
	out := s.file.AppendError(s.appendUserCells(dst, &line, input.AnyAlt), line, in.Line, message, causes)
	s.countGuarded(out[len(dst):], &line)
	return out
}

// AppendAbort implements [ensembl.LineFormat].
func (s *stream) AppendAbort(dst []byte, message string) []byte {
	return s.file.AppendAbort(dst, message)
}

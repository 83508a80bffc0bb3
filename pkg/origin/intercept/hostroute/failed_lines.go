package hostroute

import (
	"bytes"
	"io"
	"net/url"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// maxLineEnd is how much of the end of a line is searched for its error.
const maxLineEnd = 4 << 10

// lineWatcher finds the failed lines of a stream.
type lineWatcher struct {
	format string
	report func(message string)

	unfinished     []byte
	hasErrorColumn bool
}

// watchLines reports the error of each failed line before the response ends. It holds no line back.
func watchLines(a *answer, report func(message string)) {
	format, _, _ := strings.Cut(a.Header.Get("Content-Type"), ";")
	if format != apispec.NDJSON && format != apispec.VCF && format != apispec.TSV {
		return
	}

	watchBody(a, &lineWatcher{format: format, report: report})
}

// watchBody copies the unpacked body to a watcher while it is relayed. An error of the watcher ends only the copy.
func watchBody(a *answer, watcher io.Writer) {
	coding := a.Header.Get("Content-Encoding")
	copied, copier := io.Pipe()
	body := watchedBody{a.Body, copier, make(chan struct{})}

	go func() {
		defer close(body.done)
		defer copied.Close()

		if text, err := unpack(io.MultiReader(bytes.NewReader(a.start), copied), coding); err == nil {
			io.Copy(watcher, text) // the relay tells of a broken stream
		}
	}()

	a.Body = body
	if a.isWhole {
		body.finish()
	}
}

// watchedBody copies what is read to the goroutine that unpacks and searches it.
type watchedBody struct {
	body   io.ReadCloser
	copier *io.PipeWriter
	done   chan struct{}
}

func (b watchedBody) Read(p []byte) (int, error) {
	n, err := b.body.Read(p)
	b.copier.Write(p[:n]) // it fails only if the search has ended
	if err != nil {
		b.finish()
	}
	return n, err
}

func (b watchedBody) Close() error {
	b.finish()
	return b.body.Close()
}

func (b watchedBody) finish() {
	b.copier.Close()
	<-b.done
}

func (w *lineWatcher) Write(chunk []byte) (int, error) {
	for line := range bytes.Lines(chunk) {
		if len(w.unfinished) > 0 {
			line = append(w.unfinished, line...)
		}

		line, isFinished := bytes.CutSuffix(line, []byte("\n"))
		if !isFinished {
			w.unfinished = append(w.unfinished[:0], line[max(len(line)-maxLineEnd, 0):]...)
			break
		}

		if message := w.errorOf(line); message != "" {
			w.report(message)
		}
		w.unfinished = w.unfinished[:0]
	}
	return len(chunk), nil
}

func (w *lineWatcher) errorOf(line []byte) string {
	switch {
	case w.format == apispec.NDJSON:
		if _, rest, found := bytes.Cut(line, []byte(`,"error":`)); found {
			return errorMessage(`{"error":` + string(rest))
		}

	case w.format == apispec.VCF:
		_, rest, _ := bytes.Cut(line, []byte("VEP_ERROR="))
		escaped, _, _ := strings.Cut(string(rest), "\t")
		if message, err := url.PathUnescape(strings.ReplaceAll(escaped, "_", " ")); err == nil {
			return message
		}
		return escaped

	case w.hasErrorColumn:
		return string(line[bytes.LastIndexByte(line, '\t')+1:])
	default:
		w.hasErrorColumn = bytes.HasSuffix(line, []byte("\tWARNINGS\tERROR"))
	}
	return ""
}

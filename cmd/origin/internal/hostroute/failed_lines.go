package hostroute

import (
	"bytes"
	"io"
	"net/url"
	"strings"

	"mirrornet/pkg/apispec"
)

// maxLineEnd is how much of the end of a line is searched for its error.
const maxLineEnd = 4 << 10

// lineWatcher finds the failed lines of a stream as they pass. It delays none.
type lineWatcher struct {
	io.ReadCloser
	format string
	report func(message string)

	unfinished     []byte
	hasErrorColumn bool
}

// watchLines reports the error of each failed line before the client gets that line's end.
func watchLines(a *answer, report func(message string)) {
	format, _, _ := strings.Cut(a.Header.Get("Content-Type"), ";")
	if format != apispec.NDJSON && format != apispec.VCF && format != apispec.TSV {
		return
	}

	w := &lineWatcher{ReadCloser: a.Body, format: format, report: report}
	w.scan(a.start)
	a.Body = w
}

func (w *lineWatcher) Read(p []byte) (int, error) {
	n, err := w.ReadCloser.Read(p)
	w.scan(p[:n])
	return n, err
}

func (w *lineWatcher) scan(chunk []byte) {
	for line := range bytes.Lines(chunk) {
		if len(w.unfinished) > 0 {
			line = append(w.unfinished, line...)
		}

		line, isFinished := bytes.CutSuffix(line, []byte("\n"))
		if !isFinished {
			w.unfinished = append(w.unfinished[:0], line[max(len(line)-maxLineEnd, 0):]...)
			return
		}

		if message := w.errorOf(line); message != "" {
			w.report(message)
		}
		w.unfinished = w.unfinished[:0]
	}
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
		if message, err := url.PathUnescape(escaped); err == nil {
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

package origin

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/textfile"
)

const (
	// groupLines and groupBytes limit the size of a group.
	groupLines = 256
	groupBytes = 64 << 10
	// minGroupLines keeps database lookups batched even if the results are long.
	minGroupLines = 16
	// firstCellBytes suffice to tell a comment from a spreadsheet's error value.
	firstCellBytes = 64
)

// lineReader reads the elements of a batch of lines.
type lineReader struct {
	in       *bufio.Reader
	encoded  *bufio.Reader              // the text before it is decoded
	pooled   *bufio.Reader              // encoded, or the reader below its gzip
	isObject bool                       // the body is a JSON batch instead of lines
	object   map[string]json.RawMessage // that batch, once it is read
	given    []string                   // the elements, if in is nil
	lines    int                        // lines read, including blank lines and comments
	some     bool                       // at least one element was read

	rewritten ensembl.NextLine // if set, replaces rawLine

	// scale multiplies groupBytes. If it is above 1, the reader also waits for the lines that fill a group.
	scale int

	verbatim bool         // see [ensembl.Lines.Verbatim]
	limit    int          // bytes of a verbatim line or header
	widen    func() error // if set, is called before a verbatim line or header exceeds [ensembl.MaxLine]

	beyondLimit string // ends the fault of exceeding limit

	// hugeLine, if set, is the length beyond which a line's garbage is collected before the next is read. The collector
	// by itself lets the heap fill the memory, and a few allocations of this size then exceed it.
	hugeLine int

	comments     []string       // before the first element
	commentBytes int            // at least minCommentBytes for each
	ahead        []ensembl.Line // read, but not yet returned
	err          error          // ends the input after the lines that were read
}

// bodyBuffers holds input buffers for all batches.
var bodyBuffers = sync.Pool{New: func() any { return bufio.NewReaderSize(nil, groupBytes) }}

// release returns the buffers of a reader from readLines to the pool.
func (l *lineReader) release() {
	for _, buffer := range []*bufio.Reader{l.in, l.pooled} {
		buffer.Reset(nil)
		bodyBuffers.Put(buffer)
	}
}

// readLines returns a reader for body. It detects compression, and whether the body is an ordinary JSON batch.
func readLines(header http.Header, body io.Reader, e *apispec.Endpoint) (*lineReader, error) {
	if t, _, _ := mime.ParseMediaType(header.Get("Content-Type")); strings.HasPrefix(t, "multipart/") {
		return nil, ensembl.BadRequest("The body is a form. Send the file itself, as curl does with --data-binary @FILE")
	}

	if coding := header.Get("Content-Encoding"); coding != "" && !strings.EqualFold(coding, "identity") {
		decoded, ok := respond.Decode(coding, io.NopCloser(body))
		if !ok {
			return nil, &ensembl.Error{Status: http.StatusUnsupportedMediaType, Message: "The Content-Encoding '" + coding +
				"' is not supported. Use " + respond.AcceptEncoding + " or no encoding"}
		}
		body = decoded
	}

	pooled := bodyBuffers.Get().(*bufio.Reader)
	pooled.Reset(body)
	in := pooled
	begin, err := in.Peek(2)
	if len(begin) == 2 && begin[0] == 0x1f && begin[1] == 0x8b { // a gzip file
		body, _ = respond.Decode("gzip", io.NopCloser(&bgzfChecker{in: in}))
		in = bufio.NewReaderSize(body, groupBytes)
		begin, err = in.Peek(2)
	}

	switch {
	case len(begin) > 0:
	case err == io.EOF:
		return nil, bodyError{"is empty", "Send a variant on each line, as curl does with --data-binary @FILE"}
	default:
		return nil, readError(err)
	}

	begin, _ = in.Peek(min(in.Buffered(), 4))
	if string(begin) == "PK\x03\x04" || string(begin) == "\xd0\xcf\x11\xe0" {
		return nil, bodyError{fault: "is not text, but an Excel workbook or an archive. Save the variants as CSV or as " +
			"text with tabs, or unpack the archive. The page Annotate of an edge reads .xlsx workbooks as they are"}
	}

	l := &lineReader{in: bodyBuffers.Get().(*bufio.Reader), encoded: in, pooled: pooled}
	l.in.Reset(textfile.UnixLines(textfile.NewReader(in)))
	_, _ = l.in.Peek(1) // the next read gets the error again

	begin, _ = l.in.Peek(min(l.in.Buffered(), 512))
	if err := checkIsText(begin); err != nil {
		return nil, err
	}

	if e.Body != nil && bytes.HasPrefix(bytes.TrimLeft(begin, " \t\n"), []byte("{")) {
		l.isObject = l.startsObject(e.Body.ListOf)
	}
	return l, nil
}

// checkIsText refuses a decoded body that begins with binary data.
func checkIsText(begin []byte) error {
	i := bytes.IndexFunc(begin, func(c rune) bool { return c < ' ' && c != '\t' && c != '\n' })

	switch {
	case i < 0:
		return nil
	case bytes.HasPrefix(begin, []byte("BCF\x02")):
		return bodyError{fault: "is not text: its byte 4 is 0x02. It is BCF; convert it with bcftools view"}
	case begin[i] == 0:
		line := 1 + bytes.Count(begin[:i], []byte("\n"))
		return bodyError{fault: fmt.Sprintf("is not text in a known encoding: in line %d, %s; %s", line, textfile.HasNUL,
			textfile.Advice)}
	}
	return bodyError{fmt.Sprintf("is not text: its byte %d is %#02x", i+1, begin[i]),
		"Send lines of text, plain or compressed with gzip"}
}

// startsObject reports whether the body is a JSON batch: an object that has the key list or spans several lines.
func (l *lineReader) startsObject(list string) bool {
	line := l.first()

	var object map[string]json.RawMessage
	if json.Unmarshal(line, &object) != nil {
		return !bytes.HasSuffix(line, []byte("}")) // otherwise the line is malformed
	}

	_, hasList := object[list]
	return hasList
}

// startsVCF reports whether the body begins with the line that marks a VCF file.
func (l *lineReader) startsVCF() bool { return bytes.HasPrefix(l.first(), []byte("##fileformat=VCF")) }

// readObject sets l.object if the body is a JSON batch. It draws on no budget.
func (l *lineReader) readObject() error {
	if !l.isObject {
		return nil
	}

	whole, err := io.ReadAll(io.LimitReader(l.in, MaxBody+1))
	switch {
	case err != nil:
		return readError(err)
	case len(whole) > MaxBody:
		return errTooLong
	}
	l.object, err = parseBody(whole)
	return err
}

// first peeks at the first non-blank line, up to the size of the buffer.
func (l *lineReader) first() []byte {
	for {
		b, _ := l.in.Peek(l.in.Buffered())
		line, _, whole := bytes.Cut(bytes.TrimLeft(b, " \t\n"), []byte("\n"))
		if !whole && len(b) < groupBytes {
			if _, err := l.in.Peek(len(b) + 1); err == nil {
				continue
			}
		}
		return bytes.TrimSpace(line)
	}
}

// bodyError is a fault of a whole batch. It wraps the 400 for an HTTP client.
type bodyError struct {
	fault  string // a predicate, such as "is empty"
	advice string // for an HTTP client; optional
}

func (e bodyError) Error() string { return strings.TrimSuffix("The body "+e.fault+". "+e.advice, ". ") }

func (e bodyError) Unwrap() error { return ensembl.BadRequest("%s", e.Error()) }

// readError converts an error from reading the body to one for the client.
func readError(err error) error {
	if _, ok := errors.AsType[*ensembl.Error](err); ok {
		return err
	}
	if errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, os.ErrDeadlineExceeded) {
		return bodyError{"is incomplete", "Resend the lines that have no result yet"}
	}
	return bodyError{fault: "cannot be read: " + err.Error()}
}

// header returns the comments before the first element, and that element. next returns the element again.
func (l *lineReader) header() (comments []string, first ensembl.Line, err error) {
	l.ahead, err = l.next(nil, 1)
	if err != nil && err != io.EOF {
		return nil, first, err
	}

	if len(l.ahead) > 0 {
		first = l.ahead[0]
	}
	comments, l.comments = l.comments, nil
	return comments, first, nil
}

// next returns up to limit lines, or io.EOF. It reuses the storage of old. It returns fewer lines rather than wait for
// the client. It skips blank lines, and comments unless they are verbatim.
func (l *lineReader) next(old []ensembl.Line, limit int) ([]ensembl.Line, error) {
	list := append(slices.Grow(old[:0], limit), l.ahead...)
	l.ahead = nil

	size := 0
	if len(list) > 0 {
		size = len(list[0].Text)
	}

	for l.err == nil && len(list) < limit && size < max(l.scale, 1)*groupBytes {
		if len(list) > 0 && l.scale <= 1 && !l.waiting() {
			break
		}

		line, ok := l.element()
		if ok {
			size += len(line.Text) + len(line.Row)
			list = append(list, line)
		}
	}

	if len(list) == 0 {
		return nil, l.err
	}
	return list, nil
}

// element reads a line and reports whether it is an element. After the last line, it sets l.err.
func (l *lineReader) element() (line ensembl.Line, ok bool) {
	if l.in == nil {
		if l.lines == len(l.given) {
			l.err = io.EOF
			return line, false
		}
		l.lines++
		return ensembl.Line{Text: l.given[l.lines-1], Number: l.lines}, true
	}

	read := l.rewritten
	if read == nil {
		read = l.rawLine
	}

	line, err := read()
	if err != nil {
		l.err = l.end(err)
		return line, false
	}

	text := line.Text
	isComment := len(text) > 0 && text[0] == '#' && textfile.IsComment(text[:min(len(text), firstCellBytes)])

	switch {
	case strings.TrimSpace(text) == "":
		return line, false
	case line.Row != "": // it keeps its place in the user's table, also as a comment
	case isComment && !l.some:
		l.err = l.keepComment(text)
		return line, false
	case isComment && !l.verbatim:
		return line, false
	}

	l.some = true
	if len(text) > ensembl.MaxLine {
		line.Whole = line.Text
		line.Text = line.Text[:ensembl.MaxLine]
		line.Cut = true
	}
	return line, true
}

// rawLine reads a line of any kind.
func (l *lineReader) rawLine() (ensembl.Line, error) {
	text, cut, err := l.line()
	if err != nil && (err != io.EOF || len(text) == 0) {
		return ensembl.Line{}, err
	}
	l.lines++

	text = bytes.TrimSuffix(text, []byte("\n"))
	if len(text) > ensembl.MaxLine && fieldsIn(text) > l.limit/fieldBytes {
		return ensembl.Line{}, l.tooLarge(fmt.Sprintf("a line of more than %d fields", l.limit/fieldBytes), l.lines)
	}
	return ensembl.Line{Text: string(text), Cut: cut, Number: l.lines}, nil
}

// Parsing takes memory for each field of a line and for each line of a header, however short they are.
const fieldBytes, minCommentBytes = 16, 32

// fieldsIn returns the most parts into which a line may be split.
func fieldsIn(line []byte) int {
	return 1 + bytes.Count(line, []byte("\t")) + bytes.Count(line, []byte(" ")) + bytes.Count(line, []byte(";"))
}

// keepComment adds a line to the header. Unless that is verbatim, only its first [ensembl.MaxLine] bytes are kept.
func (l *lineReader) keepComment(text string) error {
	l.commentBytes += max(len(text)+1, minCommentBytes)
	if l.commentBytes > ensembl.MaxLine {
		if !l.verbatim {
			return nil
		}
		if err := l.allow(l.commentBytes, "a header", l.lines); err != nil {
			return err
		}
	}

	l.comments = append(l.comments, text)
	return nil
}

// allow returns an error unless a verbatim line or header of this size may be kept in memory.
func (l *lineReader) allow(size int, what string, line int) error {
	if size > l.limit {
		return l.tooLarge(fmt.Sprintf("%s of more than %d MiB", what, l.limit>>20), line)
	}
	if l.widen == nil {
		return nil
	}
	return l.widen()
}

func (l *lineReader) tooLarge(what string, line int) error {
	return bodyError{fmt.Sprintf("has %s, at line %d%s", what, line, l.beyondLimit),
		"Remove samples or header lines, or use the command origin annotate"}
}

// waiting reports whether a complete line is buffered.
func (l *lineReader) waiting() bool {
	if l.in == nil {
		return true
	}

	// The decoder passes on only a few kilobytes at a time.
	return hasLineEnd(l.in) || hasLineEnd(l.encoded)
}

func hasLineEnd(r *bufio.Reader) bool {
	b, _ := r.Peek(r.Buffered())
	return bytes.IndexByte(b, '\n') >= 0
}

// line reads the next line, truncated to [ensembl.MaxLine] unless it is verbatim. text is valid until the next call.
func (l *lineReader) line() (text []byte, cut bool, err error) {
	text, err = l.in.ReadSlice('\n')
	if err != bufio.ErrBufferFull {
		return text, false, err
	}

	text = bytes.Clone(text)
	for err == bufio.ErrBufferFull {
		var more []byte
		more, err = l.in.ReadSlice('\n')

		free := ensembl.MaxLine - len(text)
		switch {
		case len(more) <= free:
		case !l.verbatim:
			more, cut = more[:free], true
		default:
			if err := l.allow(len(text)+len(more), "a line", l.lines+1); err != nil {
				return nil, false, err
			}
		}

		if len(text)+len(more) > cap(text) { // append would grow in small steps, which leaves much garbage
			text = slices.Grow(text, len(text))
		}
		text = append(text, more...)
	}
	return text, cut, err
}

// end returns io.EOF if the body ended properly, and a client error otherwise.
func (l *lineReader) end(err error) error {
	switch {
	case err != io.EOF:
		return readError(err)
	case !l.some && l.lines == 1 && l.commentBytes == 0:
		return bodyError{"has only one line, without a variant",
			"If you sent a file with curl -d, its line breaks were removed. Use --data-binary @FILE"}
	case !l.some && l.lines == 1:
		return bodyError{"is one comment",
			"If you sent a file with curl -d, its line breaks were removed. Use --data-binary @FILE"}
	}
	return io.EOF
}

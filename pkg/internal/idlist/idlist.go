// Package idlist reads a POST body that has an ID on each line, and rewrites it as the equal JSON batch. Origins and
// edges both do so, so a list and its JSON form share a response and a cache key.
package idlist

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/textfile"
)

// longestID is in bytes. No database holds a longer name.
const longestID = 1000

const sendFile = "Send a text file with an ID on each line, as curl does with --data-binary @FILE"

// refusal is a message for the client.
type refusal string

func (r refusal) Error() string { return string(r) }

func refuse(format string, args ...any) error { return refusal(fmt.Sprintf(format, args...)) }

// formField matches the start of a body that is really a form. curl gives every body that type.
var formField = regexp.MustCompile(`^[\w\[\]%]+=[^\r\n]*$`)

// AsJSON returns the JSON form of a body for an endpoint with [apispec.Body.PlainList]. A body that is JSON already, or
// says so, is returned as it is. The error is a message for the client.
func AsJSON(spec *apispec.Body, contentType string, body []byte) ([]byte, error) {
	mediaType, _, _ := strings.Cut(strings.ToLower(contentType), ";")
	mediaType = strings.TrimSpace(mediaType)

	text := apispec.UTF8(body)
	begin := bytes.TrimSpace(text)
	looksLikeJSON := bytes.HasPrefix(begin, []byte("{")) || bytes.HasPrefix(begin, []byte("["))

	switch {
	case strings.HasSuffix(mediaType, "json") || looksLikeJSON:
		return body, nil
	case strings.HasPrefix(mediaType, "multipart/") || formField.Match(begin):
		return nil, refusal("The body is a form. " + sendFile + ", and put the options in the URL")
	}

	at := bytes.IndexFunc(text, isBinary)
	if at >= 0 {
		return nil, refuse("The body is not text: its line %d has the control character %#02x. It may be compressed, "+
			"or in a spreadsheet's own format. %s", 1+bytes.Count(text[:at], []byte("\n")), text[at], sendFile)
	}

	ids, err := read(string(text), spec.MaxItems)
	if err != nil {
		return nil, err
	}

	var batch bytes.Buffer
	encoder := json.NewEncoder(&batch)
	encoder.SetEscapeHTML(false)
	err = encoder.Encode(map[string][]string{spec.ListOf: ids})
	return batch.Bytes(), err
}

// isBinary allows white space, and the character with which DOS ends a file.
func isBinary(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\n\v\f\r\x1a", r) }

// row holds the first two cells of a line that is neither blank nor a comment.
type row struct {
	line  int // from 1
	cells [2]string
}

// read returns the IDs of a list or of a table's first column. The cells of a single row are all IDs.
func read(text string, limit int) ([]string, error) {
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\x1a", "").Replace(text)
	separator := separatorOf(text)

	var rows []row
	var firstRow []string
	for line := 1; text != ""; {
		firstLine, afterLine, _ := strings.Cut(text, "\n")
		if isSkipped(firstLine) {
			text, line = afterLine, line+1
			continue
		}

		r, rest := row{line: line}, text
		for i, more := 0, true; more; i++ {
			var cell string
			cell, rest, more = cutCell(rest, separator)

			if i < len(r.cells) {
				r.cells[i] = cell
			}
			if len(rows) == 0 && cell != "" && len(firstRow) <= limit {
				firstRow = append(firstRow, cell)
			}
		}

		line += strings.Count(text[:len(text)-len(rest)], "\n")
		rows, text = append(rows, r), rest
		if len(rows) > limit {
			break
		}
	}

	if len(rows) == 1 {
		line := rows[0].line
		rows = nil
		for _, cell := range firstRow {
			rows = append(rows, row{line, [2]string{cell}})
		}
	}
	if len(rows) > limit {
		return nil, refuse("The list has more than %d IDs. Split it", limit)
	}
	return idsOf(rows)
}

// isSkipped reports whether a line is blank, a comment, or Excel's note of the separator.
func isSkipped(line string) bool {
	return strings.Trim(line, " \t,;") == "" || textfile.IsComment(line) || strings.HasPrefix(line, "sep=")
}

// nameWithComma matches the name of a yeast gene such as ARG5,6.
var nameWithComma = regexp.MustCompile(`^\s*[A-Za-z]{3}[0-9]+,[0-9]\s*$`)

// separatorOf returns the separator that most lines have. A list has none, and gets the tab.
func separatorOf(text string) byte {
	const separators = "\t;," // in the order of preference

	var lines [len(separators)]int
	hasOtherComma := false
	for line := range strings.Lines(text) {
		if textfile.IsComment(line) {
			continue
		}

		for i := range separators {
			if strings.IndexByte(line, separators[i]) >= 0 {
				lines[i]++
			}
		}
		hasOtherComma = hasOtherComma || (strings.Contains(line, ",") && !nameWithComma.MatchString(line))
	}

	best := 0
	for i, n := range lines {
		mayBeSeparator := separators[i] != ',' || hasOtherComma
		if mayBeSeparator && n > lines[best] {
			best = i
		}
	}
	return separators[best]
}

// cutCell removes the first cell of a text, and reports whether its row has more. A quoted cell may contain separators
// and line breaks. Quotes that do not enclose a whole cell are text.
func cutCell(text string, separator byte) (cell, rest string, more bool) {
	isEnd := func(i int) bool { return i == len(text) || text[i] == separator || text[i] == '\n' }

	end := quotedLength(text)
	if end > 0 && isEnd(end) {
		cell = strings.ReplaceAll(text[1:end-1], `""`, `"`)
	} else {
		for end = 0; !isEnd(end); {
			end++
		}
		cell = text[:end]
	}

	more = end < len(text) && text[end] == separator
	return strings.TrimSpace(cell), text[min(end+1, len(text)):], more
}

// quotedLength returns the length of the quoted string with which a text begins, or 0.
func quotedLength(text string) int {
	if !strings.HasPrefix(text, `"`) {
		return 0
	}

	for i := 1; i < len(text); i++ {
		switch {
		case strings.HasPrefix(text[i:], `""`):
			i++
		case text[i] == '"':
			return i + 1
		}
	}
	return 0
}

func idsOf(rows []row) ([]string, error) {
	column, err := idColumn(rows)
	if err != nil {
		return nil, err
	}

	ids := []string{}
	for _, r := range rows {
		id := r.cells[column]

		switch {
		case !utf8.ValidString(id):
			return nil, refuse("Line %d of the list is neither UTF-8 nor UTF-16; %s", r.line, textfile.Advice)
		case strings.Contains(id, "\n"):
			return nil, refuse("Line %d of the list opens a quote that a later line closes. Remove both", r.line)
		case len(id) > longestID:
			return nil, refuse("Line %d of the list is too long for an ID. curl -d removes the line breaks of a "+
				"file. %s", r.line, sendFile)
		case id != "":
			ids = append(ids, id)
		}
	}
	return ids, nil
}

// idColumn returns 0, or 1 if the first column is empty or numbers the rows. R and pandas write such a column without
// a title, and its numbers would be taken for IDs of NCBI Gene.
func idColumn(rows []row) (int, error) {
	if len(rows) == 0 || rows[0].cells[0] != "" {
		return 0, nil
	}

	var numbers []int
	for _, r := range rows {
		number, err := strconv.Atoi(r.cells[0])
		switch {
		case err == nil:
			numbers = append(numbers, number)
		case r.cells[0] != "":
			return 0, nil
		}
	}

	for i, number := range numbers {
		if numbers[0] > 1 || number != numbers[0]+i {
			return 0, refusal("The first column has numbers and no title, so they may be IDs or numbers of rows. " +
				"Give it a title if it holds the IDs, and remove it otherwise")
		}
	}
	return 1, nil
}

// Package prefetch reads lists of IDs, URLs and access logs, and sends their requests to a caching handler.
package prefetch

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/textfile"
)

const (
	maxLine = 1 << 20
	// headLines is the number of lines that tell an access log from a list.
	headLines = 100
)

// Position is a line of an input file.
type Position struct {
	File string
	Line int
}

func (p Position) compare(other Position) int {
	return cmp.Or(cmp.Compare(p.File, other.File), cmp.Compare(p.Line, other.Line))
}

// Request is a GET request, with the first line that asks for it.
type Request struct {
	Position
	Target string
	// name is the line's ID or symbol, if Target is its likeliest lookup. The server's answer may lead to further ones.
	name string
}

// Problem tells why a line is not in the cache.
type Problem struct {
	Position
	Text string
}

func (p Problem) String() string { return fmt.Sprintf("%s:%d: %s", p.File, p.Line, p.Text) }

// Sort orders problems by file and line.
func Sort(problems []Problem) {
	slices.SortFunc(problems, func(a, b Problem) int {
		return cmp.Or(a.Position.compare(b.Position), cmp.Compare(a.Text, b.Text))
	})
}

// Options tell how lines become requests.
type Options struct {
	Index     *apispec.Index
	Upstream  *url.URL
	Species   string
	Endpoints []string // requested for each ID; by default, the ID's form selects one
	Column    string   // the name or number of a table's column of IDs; may be empty
	Pages     bool     // also fetch what the dashboard's page of each listed gene needs
}

// List collects the different requests of several files.
type List struct {
	Requests []Request
	Problems []Problem // lines that cannot be understood
	Headings []Problem // titles and headings, which are skipped
	Posts    int       // logged POST requests, whose bodies no log holds
	Ignored  int       // other lines of logs without a usable request

	options   Options
	templates []string
	seen      map[string]int               // the positions in Requests
	posts     map[string]*apispec.Endpoint // see batchEndpoints
}

// NewList returns an empty list. An error describes a wrong option.
func NewList(o Options) (*List, error) {
	l := &List{options: o, seen: map[string]int{}, posts: batchEndpoints(o.Index.Catalogue())}

	for _, endpoint := range o.Endpoints {
		template, err := l.template(endpoint)
		if err != nil {
			return nil, err
		}
		l.templates = append(l.templates, template)
	}

	return l, checkColumn(o.Column)
}

// Read adds the requests of a file, which may be compressed with gzip.
func (l *List) Read(ctx context.Context, name string, r io.Reader) error {
	err := l.read(ctx, name, r)
	if errors.Is(err, bufio.ErrTooLong) {
		err = errors.New("a line is longer than 1 MiB; write one ID or URL on each line")
	}
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}

	return nil
}

func (l *List) read(ctx context.Context, name string, r io.Reader) error {
	text, err := openText(r)
	if err != nil {
		return err
	}

	lines := bufio.NewScanner(text)
	lines.Buffer(nil, maxLine)

	var head []string
	for len(head) < headLines && lines.Scan() {
		head = append(head, lines.Text())
	}

	table := &table{column: l.options.Column}
	add := func(at Position, line string) error { return l.addListLine(at, line, table) }
	if slices.ContainsFunc(head, isLogLine) {
		add = l.addLogLine
	}

	for number := 1; ctx.Err() == nil; number++ {
		var line string
		if number <= len(head) {
			line = head[number-1]
		} else {
			if !lines.Scan() {
				return cmp.Or(lines.Err(), table.finish())
			}
			line = lines.Text()
		}

		at := Position{name, number}
		if err := add(at, line); err != nil {
			l.Problems = append(l.Problems, Problem{at, err.Error()})
		}
	}

	return ctx.Err()
}

// openText decompresses and decodes a file.
func openText(r io.Reader) (io.Reader, error) {
	raw, err := textfile.Gunzip(r)
	if err != nil {
		return nil, err
	}

	text := bufio.NewReader(textfile.UnixLines(textfile.NewReader(raw)))
	start, err := text.Peek(64)
	if err != nil && err != io.EOF {
		return nil, err
	}

	if bytes.HasPrefix(start, []byte("PK\x03\x04")) {
		return nil, errors.New("this is a spreadsheet or a zip archive; save the IDs as text or CSV")
	}
	if bytes.IndexByte(start, 0) >= 0 {
		return nil, errors.New("this is neither text nor gzip: " + textfile.HasNUL + "; " + textfile.Advice)
	}

	return text, nil
}

// addListLine reads a URL, or a row with IDs.
func (l *List) addListLine(at Position, line string, t *table) error {
	line = strings.ReplaceAll(line, "\ufeff", "") // cat leaves byte-order marks inside a file
	bare := strings.TrimPrefix(clean(line), "GET ")

	switch {
	case bare == "":
		return nil
	case textfile.IsComment(bare) && !t.isHeader(line):
		return nil
	case t.column == "" && isURL(bare):
		return l.addURL(at, bare)
	}

	known := len(t.headings)
	values, err := t.values(line)
	for _, heading := range t.headings[known:] {
		l.Headings = append(l.Headings, Problem{at, fmt.Sprintf("skipped the heading %.60q", heading)})
	}

	for _, value := range values {
		if isURL(value) {
			err = cmp.Or(err, l.addURL(at, value))
		} else {
			err = cmp.Or(err, l.addID(at, value))
		}
	}

	return err
}

// add ignores a request that the list holds in any spelling. See [Request] for name.
func (l *List) add(at Position, target, name string) error {
	if !utf8.ValidString(target) {
		return errors.New("the line is not UTF-8; " + textfile.Advice)
	}

	request, err := l.resolve(target)
	if err != nil {
		return err
	}

	key := request.Format + " " + request.Target()
	i, seen := l.seen[key]
	if !seen {
		i = len(l.Requests)
		l.seen[key] = i
		l.Requests = append(l.Requests, Request{Position: at, Target: strings.Clone(target)})
	}

	if name != "" {
		l.Requests[i].name = strings.Clone(name)
	}

	return nil
}

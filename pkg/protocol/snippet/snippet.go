// Package snippet generates example programs that send an API request.
//
// Each language is a text template. This package and the explorer's script expand the same templates, so each
// program is written once and can follow the form as the user types.
package snippet

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/shellquote"
)

// Request is the request that a program sends.
type Request struct {
	Method string // GET or POST
	URL    string
	Accept string // media type of the response
	Body   string // body of a POST
	// Again is the same URL on the canonical name. The program retries there if URL fails. If Again is empty, it
	// does not retry. Shell commands never retry.
	Again string
	// ContentType is the media type of Body. If it is empty, the body is JSON.
	ContentType string
}

// Language is the program template for one language.
type Language struct {
	ID      string  `json:"id"`
	Name    string  `json:"name"`
	Quoting Quoting `json:"quoting"`
	// Text is the template. It has conditional sections and placeholders:
	//   - ‹get|…› and ‹post|…› depend on the method.
	//   - ‹json|…› and ‹text|…› depend on the response format.
	//   - ‹again|…› is kept if Request.Again is set, and ‹once|…› otherwise.
	//   - «url», «again», «accept», «body» and «contentType» are the quoted fields of the Request.
	//   - «field» and «contentField» are the quoted Accept and Content-Type headers, with their names.
	Text string `json:"text"`
}

// Quoting is a language's syntax for string literals.
type Quoting string

const (
	Shell  Quoting = "shell"  // POSIX shell single quotes, without escapes
	Single Quoting = "single" // Perl and Ruby single quotes, with \\ and \'
	Double Quoting = "double" // double quotes with C-style escapes
)

var (
	choice = regexp.MustCompile(`‹(\w+)\|([^›]*)›`)
	mark   = regexp.MustCompile(`«(\w+)»`)
)

// Program returns source code that sends r.
func (l Language) Program(r Request) string {
	holds := map[string]bool{"get": r.Method != "POST", "post": r.Method == "POST", "json": r.Accept == apispec.JSON,
		"text":  r.Accept != apispec.JSON,
		"again": r.Again != "", "once": r.Again == ""}

	contentType := cmp.Or(r.ContentType, apispec.JSON)
	values := map[string]string{"url": r.URL, "again": r.Again, "accept": r.Accept, "field": "Accept: " + r.Accept,
		"body": r.Body, "contentType": contentType, "contentField": "Content-Type: " + contentType}

	text := choice.ReplaceAllStringFunc(l.Text, func(s string) string {
		if m := choice.FindStringSubmatch(s); holds[m[1]] {
			return m[2]
		}
		return ""
	})
	return mark.ReplaceAllStringFunc(text, func(s string) string {
		return l.Quoting.Quote(values[mark.FindStringSubmatch(s)[1]])
	})
}

var single = strings.NewReplacer(`\`, `\\`, `'`, `\'`)

// Quote returns s as a string literal.
func (q Quoting) Quote(s string) string {
	switch q {
	case Shell:
		return shellquote.Quoted(s)
	case Single:
		return "'" + single.Replace(s) + "'"
	}
	var b strings.Builder
	b.WriteByte('"')
	for _, r := range s {
		switch {
		case r == '"', r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r == '\n':
			b.WriteString(`\n`)
		case r == '\r':
			b.WriteString(`\r`)
		case r == '\t':
			b.WriteString(`\t`)
		case r < ' ', r >= 0x7f && r < 0xa0:
			fmt.Fprintf(&b, `\u%04x`, r)
		default:
			b.WriteRune(r)
		}
	}
	b.WriteByte('"')
	return b.String()
}

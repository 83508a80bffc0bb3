// Package pageframe has the header, footer and style of the pages that load no other file: the origin's and the demo's.
package pageframe

import (
	"bytes"
	_ "embed"
	"html/template"
	"strings"
)

// Policy is the Content-Security-Policy of a page without a script. It allows only inline styles.
const Policy = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; " +
	"frame-ancestors 'none'"

// Logo is the sign of mirrornet, as SVG.
const Logo = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32" aria-hidden="true">` +
	`<rect width="32" height="32" rx="7" fill="#0b5c63"/><path d="M8 22V10l8 7 8-7v12" fill="none" stroke="#fff" ` +
	`stroke-width="3" stroke-linejoin="round" stroke-linecap="round"/></svg>`

//go:embed frame.tmpl
var layout string

// Page is the data of the templates "head" and "foot".
type Page struct {
	Title   string // of the tab; "" for a program's first page
	Program string // stands beside the logo
	Root    string // the start of links; the logo leads there
	Links   []Link // in the header
	Sample  bool   // the data is the sample genome

	Version, APIVersion string // optional
	Script              template.JS
}

// Link is a link of a page.
type Link struct{ URL, Text string }

// ShortVersion returns a version of mirrornet as footers show it.
func ShortVersion(version string) string {
	short, _, _ := strings.Cut(version, "~")
	return short
}

// Parse adds the frame to templates. They may define "style", with further rules.
func Parse(text string) *template.Template {
	functions := template.FuncMap{"logo": func() template.HTML { return Logo }, "short": ShortVersion}
	frame := template.Must(template.New("").Funcs(functions).Parse(layout))

	return template.Must(frame.Parse(text))
}

// Render executes the named template.
func Render(t *template.Template, name string, data any) []byte {
	var b bytes.Buffer
	if err := t.ExecuteTemplate(&b, name, data); err != nil { // only a bug in a template can cause this
		panic(err)
	}
	return b.Bytes()
}

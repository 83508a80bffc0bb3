package render

import (
	"bytes"
	"encoding/json"
	"html/template"
	"net/http"
	"strconv"
	"strings"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl"
)

// PagePolicy is the Content-Security-Policy of all pages. It allows only inline styles.
const PagePolicy = "default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'; " +
	"frame-ancestors 'none'"

// pageStyle has the type and the colours of the dashboard's base.css.
const pageStyle = `
:root{color-scheme:light dark;--ink:#17202e;--soft:#566173;--accent:#0b5c63;--paper:#fff;--shade:#f5f6f8;--line:#e1e4ea;--warn-bg:#fcf3de;--s:#17754a;--n:#7a4d00}
@media(prefers-color-scheme:dark){:root{--ink:#e4e8ef;--soft:#9fabbd;--accent:#6cc9c9;--paper:#11161e;--shade:#19202b;--line:#2a3340;--warn-bg:#33260d;--s:#6ed3a0;--n:#efc06a}}
*{box-sizing:border-box}
body{margin:0 auto;max-width:76rem;padding:1.5rem 1rem 3rem;font:.875rem/1.25rem system-ui,sans-serif;color:var(--ink);background:var(--paper)}
h1{font:600 2rem/2.5rem system-ui,sans-serif;letter-spacing:-.02em;margin:1.5rem 0 .25rem;overflow-wrap:anywhere}
h2{font:600 1rem/1.5rem system-ui,sans-serif;margin:2rem 0 .5rem}
h3{font:inherit;margin:1.5rem 0 0;overflow-wrap:anywhere}
p{margin:.25rem 0}h1+p{font-size:1rem;line-height:1.5rem}h1+p,h3+p,small,th{color:var(--soft)}small,th{font-size:.75rem}
a{color:var(--accent);text-underline-offset:.2em}td a:not(:hover){text-decoration:none}
nav{display:flex;flex-wrap:wrap;gap:.25rem 1rem;margin:1rem 0;line-height:1.5rem}
code,pre{font:.8125rem/1.25rem ui-monospace,monospace;overflow-wrap:anywhere}
pre{background:var(--shade);border-radius:.5rem;padding:1rem;overflow:auto;tab-size:2}
ul{margin:.25rem 0;padding-left:1.25rem}summary{cursor:pointer;padding:.25rem 0}details pre{margin:.25rem 0 .75rem}
table{border-collapse:collapse;width:100%}.t{overflow-x:auto}.t td:first-child code{white-space:nowrap}.h td:first-child{width:45%}
th,td{padding:.5rem 1rem .5rem 0;text-align:left;vertical-align:top;border-bottom:1px solid var(--line);overflow-wrap:break-word}
.b{background:var(--warn-bg);border-radius:.5rem;padding:.75rem 1rem;margin:0 0 1rem}
.k{color:var(--accent)}.s{color:var(--s)}.n{color:var(--n)}
@media(max-width:45rem){h1{font-size:1.625rem;line-height:2rem}.h td{display:block;padding:0 0 .5rem}.h td:first-child{width:auto;border:0;padding:.5rem 0 0}}`

// SampleNote is the warning about the sample genome in pages and the OpenAPI document.
const SampleNote = "Genes have real names and IDs, but their sequences and positions are invented. " +
	"Do not use this data for research."

// Layout defines the template "head", which opens every page. Its data needs the fields Title and Data.
const Layout = `{{define "head"}}<!doctype html>
<html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<title>{{.Title}}</title><style>` + pageStyle + `</style>
<main>{{if eq .Data "sample"}}<p class="b" role="note"><strong>Sample data.</strong> ` + SampleNote +
	`</p>{{end}}<h1>{{.Title}}</h1>{{end}}`

var pages = template.Must(template.New("").Parse(Layout + `
{{define "value"}}{{template "head" .}}<p>{{.Summary}}</p>
<nav>{{range .Links}}<a href="{{.URL}}">{{.Text}}</a>{{end}}</nav>
<pre tabindex="0">{{.Body}}</pre>
</main></html>
{{end}}
{{define "error"}}{{template "head" .}}<p>{{.Summary}}</p>
{{- with .Advice}}<details><summary>Details</summary><p>{{.}}</p></details>{{end -}}
<nav><a href="{{.Root}}/documentation">All endpoints</a></nav>
</main></html>
{{end}}`))

type link struct{ URL, Text string }

type page struct {
	Title, Summary string
	Advice         string // the rest of an error after its first sentence, if that is for the operator
	Data           string // Catalogue.Data
	Root           string // see apispec.Request
	Links          []link
	Body           template.HTML
}

func executePage(name string, p page) []byte {
	var b bytes.Buffer
	if err := pages.ExecuteTemplate(&b, name, p); err != nil { // only a bug in a template can cause this
		panic(err)
	}
	return b.Bytes()
}

func errorPage(data, root string, status int, message string) []byte {
	p := page{Title: strconv.Itoa(status) + " " + http.StatusText(status), Summary: message, Data: data, Root: root}

	if sentence := advice.Sentence(message); sentence != "" {
		p.Summary = sentence
		p.Advice = strings.TrimPrefix(message, sentence+" ")
	}
	return executePage("error", p)
}

// responsePage wraps body in a page that links to the other formats. It uses the canonical request, so equivalent
// requests get identical pages.
func responsePage(req apispec.Request, body template.HTML) []byte {
	p := page{
		Title:   req.Endpoint.Method + " " + req.TargetPath(),
		Summary: req.Endpoint.Summary,
		Data:    req.Data,
		Body:    body,
		Links: []link{{req.Root + "/documentation", "All endpoints"},
			{req.Root + "/documentation/info/" + ensembl.PageName(req.Endpoint), "Documentation"}},
	}
	if req.Endpoint.Method != http.MethodPost {
		target := req.Root + req.Target()
		separator := "?"
		if strings.Contains(target, separator) {
			separator = "&"
		}
		for _, f := range req.Endpoint.Formats {
			if f == apispec.HTML || f == apispec.JSONP {
				continue
			}
			p.Links = append(p.Links, link{target + separator + "content-type=" + strings.ReplaceAll(f, "+", "%2B"), f})
		}
	}
	return executePage("value", p)
}

func textPage(req apispec.Request, text []byte) []byte {
	return responsePage(req, template.HTML(template.HTMLEscapeString(string(text))))
}

// jsonPage returns a page with indented, highlighted JSON.
func jsonPage(req apispec.Request, b []byte) ([]byte, error) {
	var pretty bytes.Buffer
	if err := json.Indent(&pretty, b, "", "  "); err != nil {
		return nil, err
	}
	return responsePage(req, template.HTML(highlight(pretty.Bytes()))), nil
}

// highlight wraps the tokens of valid JSON in spans and escapes them.
func highlight(src []byte) string {
	var out strings.Builder
	out.Grow(len(src) * 2)

	for i := 0; i < len(src); {
		c := src[i]
		end := i + 1
		switch {
		case c == '"':
			for end < len(src) && src[end] != '"' {
				if src[end] == '\\' {
					end++
				}
				end++
			}
			end = min(end+1, len(src))
			class := "s"
			if end < len(src) && src[end] == ':' {
				class = "k"
			}
			out.WriteString(`<span class="` + class + `">` + template.HTMLEscapeString(string(src[i:end])) + `</span>`)
		case c == '-' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z'):
			for end < len(src) && !strings.ContainsRune(",]} \n", rune(src[end])) {
				end++
			}
			out.WriteString(`<span class="n">` + template.HTMLEscapeString(string(src[i:end])) + `</span>`)
		default:
			out.WriteByte(c)
		}
		i = end
	}

	return out.String()
}

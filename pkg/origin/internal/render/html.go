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

const pageStyle = `
:root{color-scheme:light dark;--fg:#1b2430;--bg:#fff;--soft:#5b6675;--line:#dfe4ea;--code:#f6f8fa;--a:#0b5fad;--s:#0a6640;--n:#8a3b00;--k:#0b5fad}
@media(prefers-color-scheme:dark){:root{--fg:#e6e9ee;--bg:#14181d;--soft:#9aa5b1;--line:#2c343d;--code:#1b2127;--a:#7cb8f5;--s:#7fd6a5;--n:#f0b27a;--k:#7cb8f5}}
*{box-sizing:border-box}body{margin:0 auto;max-width:72rem;padding:1.5rem 1rem;font:16px/1.5 system-ui,sans-serif;color:var(--fg);background:var(--bg)}
h1{font-size:1.3rem;margin:0 0 .25rem;overflow-wrap:anywhere}h2{font-size:1rem;margin:1.75rem 0 .5rem;border-bottom:1px solid var(--line)}
p{margin:.25rem 0;color:var(--soft)}a{color:var(--a)}nav a{margin-right:1rem}
pre{background:var(--code);border:1px solid var(--line);border-radius:6px;padding:1rem;overflow:auto;font:13px/1.5 ui-monospace,monospace;tab-size:2}
h3{font-size:1rem;font-weight:400;margin:1.25rem 0 0;overflow-wrap:anywhere}ul{margin:.25rem 0;padding-left:1.25rem}nav a{display:inline-block}
.t{overflow-x:auto}th{text-align:left;font-weight:600;padding:.3rem .75rem .3rem 0}small{color:var(--soft)}summary{cursor:pointer;padding:.15rem 0}details pre{margin:.25rem 0 .75rem}
table{border-collapse:collapse;width:100%}td{padding:.3rem .75rem .3rem 0;vertical-align:top;border-bottom:1px solid var(--line);overflow-wrap:break-word}
@media(max-width:45rem){.h td{display:block;border:0;padding:0}.h td:last-child{padding-bottom:.6rem}}
code{font:13px ui-monospace,monospace;overflow-wrap:anywhere}.b{color:var(--fg);border:2px solid var(--n);border-radius:6px;padding:.5rem 1rem;margin:0 0 1rem}.k{color:var(--k)}.s{color:var(--s)}.n{color:var(--n)}`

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
<nav><a href="{{.Root}}/">All endpoints</a></nav>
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
		Links: []link{{req.Root + "/", "All endpoints"},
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

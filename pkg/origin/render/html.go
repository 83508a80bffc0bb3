package render

import (
	"bytes"
	"encoding/json"
	"html/template"
	"net/http"
	"strconv"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/pageframe"
)

// SampleNote is the warning about the sample genome in the OpenAPI document.
const SampleNote = "Genes have real names and IDs, but their sequences and positions are invented. " +
	"Do not use this data for research."

// Frame returns the frame of an origin's page. root is the path that links begin with, and data is
// [apispec.Catalogue.Data]. It names no version, so that a response has the same ETag on all origins.
func Frame(title, root, data string) pageframe.Page {
	return pageframe.Page{Title: title, Program: "origin", Root: root, Sample: data == apispec.SampleData,
		Links: []pageframe.Link{
			{URL: root + "/openapi.json", Text: "OpenAPI"},
			{URL: root + apispec.WellKnown, Text: "Catalogue"},
		}}
}

var pages = pageframe.Parse(`
{{define "style"}}.k{color:var(--accent)}.s{color:var(--good)}.n{color:var(--warn)}{{end}}
{{define "value"}}{{template "head" .}}<h1>{{.Title}}</h1><p>{{.Summary}}</p>
<nav>{{range .Related}}<a href="{{.URL}}">{{.Text}}</a>{{end}}</nav>
<pre tabindex="0">{{.Body}}</pre>
{{template "foot" .}}{{end}}
{{define "error"}}{{template "head" .}}<h1>{{.Title}}</h1><p>{{.Summary}}</p>
{{- with .Advice}}<details><summary>Details</summary><p>{{.}}</p></details>{{end -}}
<nav><a href="{{.Root}}/documentation">All endpoints</a></nav>
{{template "foot" .}}{{end}}`)

type link struct{ URL, Text string }

type page struct {
	pageframe.Page
	Summary string
	Advice  string // the rest of an error after its first sentence, if that is for the operator
	Related []link
	Body    template.HTML
}

func errorPage(data, root string, status int, e ErrorBody) []byte {
	p := page{Page: Frame(strconv.Itoa(status)+" "+http.StatusText(status), root, data), Summary: e.Error}

	if e.Message != "" {
		p.Summary = e.Message
		p.Advice = strings.TrimPrefix(e.Error, e.Message+" ")
	}
	return pageframe.Render(pages, "error", p)
}

// responsePage wraps body in a page that links to the other formats. It uses the canonical request, so equivalent
// requests get identical pages.
func responsePage(req apispec.Request, body template.HTML) []byte {
	p := page{
		Page:    Frame(req.Endpoint.Method+" "+req.TargetPath(), req.Root, req.Data),
		Summary: req.Endpoint.Summary,
		Body:    body,
		Related: []link{{req.Root + "/documentation", "All endpoints"},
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
			p.Related = append(p.Related,
				link{target + separator + "content-type=" + strings.ReplaceAll(f, "+", "%2B"), f})
		}
	}
	return pageframe.Render(pages, "value", p)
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

package describe

import (
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/snippet"
	"mirrornet/pkg/util/pageframe"
	"mirrornet/pkg/util/words"
)

// A page is cached for all readers, and the Host of one request says nothing about the others. So unless the operator
// names a site, siteScript replaces placeholderSite by the address in the reader's browser.
const (
	placeholderSite = "http://localhost:8000"
	siteScript      = `for (const program of document.querySelectorAll('details pre, pre span')) ` +
		`program.textContent = program.textContent.replaceAll('` + placeholderSite + `', () => location.origin);`
)

// scriptPolicy is the Content-Security-Policy of a page with siteScript.
var scriptPolicy = func() string {
	sum := sha256.Sum256([]byte(siteScript))
	return pageframe.Policy + "; script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}()

var docs = pageframe.Parse(`
{{define "style"}}h3{font:inherit;margin:1.5rem 0 0}h3+p,th{color:var(--soft)}th{font-size:.75rem;font-weight:500}
ul{margin:.25rem 0;padding-left:1.25rem}details pre{margin:.25rem 0 .75rem}
table{border-collapse:collapse;width:100%}.t{overflow-x:auto}td:first-child code{white-space:nowrap}
th,td{padding:.5rem 1rem .5rem 0;text-align:left;vertical-align:top;border-bottom:1px solid var(--line)}
th:not(:last-child){width:16.7%}{{end}}
{{define "params"}}<div class="t" tabindex="0"><table><tr><th>Name<th>Type<th>Description
{{range .}}<tr><td><code>{{.Name}}</code>{{if .Required}}<br><small>required</small>{{end}}<td>{{.Type}}{{if .Repeated}}, repeatable{{end}}{{if .Default}}<br><small>default <code>{{.Default}}</code></small>{{end}}
<td>{{.Description}}{{if .Allowed}}<br><small>one of {{range .Allowed}}<code>{{.}}</code> {{end}}</small>{{end}}{{with .Examples}}<br><small>for example {{range $i, $x := .}}{{if $i}}, {{end}}<code>{{$x}}</code>{{end}}</small>{{end}}{{if .Aliases}}<br><small>alias {{range .Aliases}}<code>{{.}}</code> {{end}}</small>{{end}}
{{end}}</table></div>{{end}}
{{define "endpoint"}}{{template "head" .}}<h1>{{.Title}}</h1><p>{{.E.Summary}}.</p>{{if .E.Description}}<p>{{.E.Description}}</p>{{end}}
{{with .E.Unavailable}}<p class="note" role="note">{{.}}</p>{{end}}
<nav><a href="{{$.Root}}/documentation">All endpoints</a></nav>
{{if .Path}}<h2>Path parameters</h2>{{template "params" .Path}}{{end}}
{{if .Query}}<h2>Query parameters</h2>{{template "params" .Query}}{{end}}
{{if .E.Body}}<h2>Request body</h2><p>A JSON object{{if .E.Body.MaxItems}} with at most {{.E.Body.MaxItems}} <code>{{.E.Body.ListOf}}</code>{{end}}.</p>{{template "params" .Body}}{{end}}
<h2>Formats</h2><p>Choose a format with the <code>Accept</code> header{{if not .E.Body}}, the <code>Content-Type</code> header or the <code>content-type</code> parameter{{end}}. The default is <code>{{index .E.Formats 0}}</code>.</p>
<ul class="f">{{range .E.Formats}}<li><code>{{.}}</code>{{end}}</ul>
{{if .Aliases}}<h2>Alternative paths</h2><ul>{{range .Aliases}}<li><code>{{.}}</code>{{end}}</ul>{{end}}
<h2>Examples</h2>{{if .Script}}<noscript><p>Replace <code>` + placeholderSite + `</code> by the address of this server.</p></noscript>{{end}}
{{if .E.NoData}}<p class="note" role="note">This server has no data for this example. It only shows how a request is written.</p>{{end}}{{range $i, $x := .Examples}}<h3>{{if $x.Link}}<a href="{{$.Root}}{{$x.Link}}"><code>{{$x.Target}}</code></a>{{else}}<code>{{$.E.Method}} {{$x.Target}}</code>{{end}}</h3><p>{{$x.ContentType}}</p>
{{range $j, $s := $x.Programs}}<details{{if not $i}}{{if not $j}} open{{end}}{{end}}><summary>{{$s.Language}}</summary><pre tabindex="0">{{$s.Text}}</pre></details>
{{end}}{{end}}
{{if .MaxAge}}<h2>Caching</h2><p>Responses may be cached for {{.MaxAge}}. Equivalent requests get the same ETag.</p>{{end}}
{{template "foot" .}}{{end}}
{{define "unserved"}}{{template "head" .}}<h1>{{.Title}}</h1><p>This endpoint belongs to the Ensembl REST API. {{if .Forwarded}}This server forwards it to an upstream server.
{{- else}}This server does not serve it.{{end}}</p>
<nav><a href="{{$.Root}}/documentation">All endpoints</a><a href="{{.Link}}">Documentation at rest.ensembl.org</a></nav>
{{template "foot" .}}{{end}}`)

// endpointPage is the template data for one endpoint.
type endpointPage struct {
	pageframe.Page
	E           *apispec.Endpoint
	Path, Query []apispec.Param
	Body        []apispec.Param
	Aliases     []string
	Examples    []examplePage
	MaxAge      string
}

// unservedPage is the template data for an Ensembl endpoint that is not in the catalogue.
type unservedPage struct {
	pageframe.Page
	Forwarded bool   // requests are forwarded upstream
	Link      string // the endpoint's page at rest.ensembl.org
}

type examplePage struct {
	apispec.Example
	Link     string // runs the example; "" for a POST
	Programs []program
}

type program struct{ Language, Text string }

// displayPath writes path parameters as :name, as Ensembl's documentation does.
func displayPath(path string) string {
	return strings.NewReplacer("{", ":", "}", "").Replace(strings.TrimPrefix(path, "/"))
}

// Server is an origin, as its pages describe it.
type Server struct {
	Catalogue *apispec.Catalogue
	Site      string // the base URL for example programs; "" for the reader's
	Root      string // the path that links begin with
	Version   string // of mirrornet
	Forwards  bool   // it has an upstream server
}

func (s Server) frame(title string) pageframe.Page {
	p := render.Frame(title, s.Root, s.Catalogue.Data)
	p.Version, p.APIVersion = s.Version, s.Catalogue.Version
	return p
}

// addSite returns the base URL for a page's programs, and its Content-Security-Policy. It adds siteScript if needed.
func (s Server) addSite(p *pageframe.Page) (site, policy string) {
	if s.Site != "" {
		return strings.TrimSuffix(s.Site, "/"), pageframe.Policy
	}

	p.Script = siteScript
	return placeholderSite + s.Root, scriptPolicy
}

// EndpointPage returns the documentation page of e, and its Content-Security-Policy.
func (s Server) EndpointPage(e *apispec.Endpoint) (page []byte, policy string) {
	p := endpointPage{Page: s.frame(e.Method + " " + displayPath(e.Path)), E: e}
	site, policy := s.addSite(&p.Page)

	working := apidoc.TriedValues(e)
	for _, declared := range e.Params {
		q := declared
		q.Required = route{endpoint: e}.requires(declared)
		q.Examples = apidoc.TriedFirst(working[q.Name], q.Examples)

		switch {
		case q.In == apispec.InQuery:
			p.Query = append(p.Query, q)
		case strings.Contains(e.Path, "{"+q.Name+"}"):
			p.Path = append(p.Path, q)
		}
	}

	if e.Body != nil {
		p.Body = e.Body.Fields
	}

	for _, r := range usableRoutes(e) {
		if r.path != e.Path && !r.hasSurplus() {
			p.Aliases = append(p.Aliases, e.Method+" "+displayPath(r.path))
		}
	}

	for _, x := range e.Examples {
		page := examplePage{Example: x}
		for _, l := range snippet.Languages() {
			r := snippet.Request{Method: e.Method, URL: site + x.Target, Accept: x.ContentType, Body: x.Body}
			page.Programs = append(page.Programs, program{l.Name, l.Program(r)})
		}
		if e.Method == http.MethodGet && !e.NoData && e.Unavailable == "" {
			page.Link = ExampleTarget(x)
		}
		p.Examples = append(p.Examples, page)
	}
	if e.Freshness.MaxAge > 0 {
		p.MaxAge = words.Duration(time.Duration(e.Freshness.MaxAge) * time.Second)
	}
	return pageframe.Render(docs, "endpoint", p), policy
}

// UnservedPage returns the page of an Ensembl endpoint that is not in the catalogue.
func (s Server) UnservedPage(d apidoc.Documented) []byte {
	title := d.Method + " " + strings.TrimPrefix(d.Path, "/")
	return pageframe.Render(docs, "unserved", unservedPage{s.frame(title), s.Forwards, d.Link()})
}

// ExampleTarget returns an example's path and query, with its media type added as a parameter.
func ExampleTarget(x apispec.Example) string {
	separator := "?"
	if strings.Contains(x.Target, separator) {
		separator = ";"
	}
	return x.Target + separator + "content-type=" + strings.ReplaceAll(x.ContentType, "+", "%2B")
}

// EnsemblSite is the public server of the Ensembl REST API.
const EnsemblSite = "https://rest.ensembl.org"

package describe

import (
	"crypto/sha256"
	"encoding/base64"
	"html/template"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/docpages"
	"mirrornet/pkg/internal/tried"
	"mirrornet/pkg/origin/internal/render"
	"mirrornet/pkg/snippet"
	"mirrornet/pkg/words"
)

// A page is cached for all readers, and the Host of one request says nothing about the others. So unless the operator
// names a site, siteScript replaces placeholderSite by the address in the reader's browser.
const (
	placeholderSite = "http://localhost:8000"
	siteScript      = `for (const program of document.querySelectorAll('pre')) ` +
		`program.textContent = program.textContent.replaceAll('` + placeholderSite + `', () => location.origin);`
)

// scriptPolicy is the Content-Security-Policy of a page with siteScript.
var scriptPolicy = func() string {
	sum := sha256.Sum256([]byte(siteScript))
	return render.PagePolicy + "; script-src 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}()

var docs = template.Must(template.New("").Parse(render.Layout + `
{{define "params"}}<div class="t" tabindex="0"><table><tr><th>Name<th>Type<th>Description
{{range .}}<tr><td><code>{{.Name}}</code>{{if .Required}}<br><small>required</small>{{end}}<td>{{.Type}}{{if .Repeated}}, repeatable{{end}}{{if .Default}}<br><small>default <code>{{.Default}}</code></small>{{end}}
<td>{{.Description}}{{if .Allowed}}<br><small>one of {{range .Allowed}}<code>{{.}}</code> {{end}}</small>{{end}}{{with .Examples}}<br><small>for example {{range $i, $x := .}}{{if $i}}, {{end}}<code>{{$x}}</code>{{end}}</small>{{end}}{{if .Aliases}}<br><small>alias {{range .Aliases}}<code>{{.}}</code> {{end}}</small>{{end}}
{{end}}</table></div>{{end}}
{{define "endpoint"}}{{template "head" .}}<p>{{.E.Summary}}.</p>{{if .E.Description}}<p>{{.E.Description}}</p>{{end}}
{{with .E.Unavailable}}<p class="b" role="note">{{.}}</p>{{end}}
<nav><a href="{{$.Root}}/documentation">All endpoints</a><a href="{{$.Root}}/openapi.json">OpenAPI</a></nav>
{{if .Path}}<h2>Path parameters</h2>{{template "params" .Path}}{{end}}
{{if .Query}}<h2>Query parameters</h2>{{template "params" .Query}}{{end}}
{{if .E.Body}}<h2>Request body</h2><p>A JSON object{{if .E.Body.MaxItems}} with at most {{.E.Body.MaxItems}} <code>{{.E.Body.ListOf}}</code>{{end}}.</p>{{template "params" .Body}}{{end}}
<h2>Formats</h2><p>Choose a format with the <code>Accept</code> header{{if not .E.Body}}, the <code>Content-Type</code> header or the <code>content-type</code> parameter{{end}}. The default is <code>{{index .E.Formats 0}}</code>.</p>
<ul class="f">{{range .E.Formats}}<li><code>{{.}}</code>{{end}}</ul>
{{if .Aliases}}<h2>Alternative paths</h2><ul>{{range .Aliases}}<li><code>{{.}}</code>{{end}}</ul>{{end}}
<h2>Examples</h2>{{if .Script}}<noscript><p>Replace <code>` + placeholderSite + `</code> by the address of this server.</p></noscript>{{end}}
{{if .E.NoData}}<p class="b" role="note">This server has no data for this example. It only shows how a request is written.</p>{{end}}{{range $i, $x := .Examples}}<h3>{{if $x.Link}}<a href="{{$.Root}}{{$x.Link}}"><code>{{$x.Target}}</code></a>{{else}}<code>{{$.E.Method}} {{$x.Target}}</code>{{end}}</h3><p>{{$x.ContentType}}</p>
{{range $j, $s := $x.Programs}}<details{{if not $i}}{{if not $j}} open{{end}}{{end}}><summary>{{$s.Language}}</summary><pre tabindex="0">{{$s.Text}}</pre></details>
{{end}}{{end}}
{{if .MaxAge}}<h2>Caching</h2><p>Responses may be cached for {{.MaxAge}}. Equivalent requests get the same ETag.</p>{{end}}
</main>{{with .Script}}<script>{{.}}</script>{{end}}</html>
{{end}}
{{define "unserved"}}{{template "head" .}}<p>This endpoint belongs to the Ensembl REST API. {{if .Forwarded}}This server forwards it to an upstream server.
{{- else}}This server does not serve it.{{end}}</p>
<nav><a href="{{$.Root}}/documentation">All endpoints</a><a href="{{.Link}}">Documentation at rest.ensembl.org</a></nav>
</main></html>
{{end}}
{{define "home"}}{{template "head" .}}<p>{{.Summary}}</p>
<nav><a href="{{$.Root}}/openapi.json">OpenAPI</a><a href="{{.Root}}` + apispec.WellKnown + `">Catalogue</a></nav>
<nav aria-label="Topics">{{range .Groups}}<a href="#{{.Anchor}}">{{.Name}}</a>{{end}}</nav>
{{range .Groups}}<h2 id="{{.Anchor}}">{{.Name}}</h2><table class="h">
{{range .Endpoints}}<tr><td><a href="{{$.Root}}/documentation/info/{{.Page}}"><code>{{.Method}}&nbsp;{{.Path}}</code></a><td>{{.Summary}}{{if .NoData}} <small>(data not loaded for its examples)</small>{{end}}
{{end}}</table>{{end}}
</main></html>
{{end}}`))

// endpointPage is the template data for one endpoint.
type endpointPage struct {
	Title       string
	Data        string // Catalogue.Data
	Root        string // the path that links begin with
	E           *apispec.Endpoint
	Path, Query []apispec.Param
	Body        []apispec.Param
	Aliases     []string
	Examples    []examplePage
	MaxAge      string
	Script      template.JS
}

// unservedPage is the template data for an Ensembl endpoint that is not in the catalogue.
type unservedPage struct {
	Title, Data string
	Root        string
	Forwarded   bool   // requests are forwarded upstream
	Link        string // the endpoint's page at rest.ensembl.org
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

// EndpointPage returns the documentation page of e, and its Content-Security-Policy. site is the base URL for example
// programs, or empty for the reader's. root is the path that links begin with, and data is [apispec.Catalogue.Data].
func EndpointPage(site, root, data string, e *apispec.Endpoint) (page []byte, policy string) {
	p := endpointPage{Root: root, Data: data, Title: e.Method + " " + displayPath(e.Path), E: e}

	policy = render.PagePolicy
	if site == "" {
		site = placeholderSite + root
		p.Script = siteScript
		policy = scriptPolicy
	}

	working := tried.Values(e)
	for _, declared := range e.Params {
		q := declared
		q.Required = route{endpoint: e}.requires(declared)
		q.Examples = tried.First(working[q.Name], q.Examples)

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
			r := snippet.Request{Method: e.Method, URL: strings.TrimSuffix(site, "/") + x.Target, Accept: x.ContentType,
				Body: x.Body}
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
	return renderDocs("endpoint", p), policy
}

type homePage struct {
	Title, Summary string
	Data           string // Catalogue.Data
	Root           string
	Groups         []homeGroup
}

type homeGroup struct {
	Name, Anchor string
	Endpoints    []homeEndpoint
}

type homeEndpoint struct {
	Page, Method, Path, Summary string
	NoData                      bool
}

// HomePage returns the page that lists all endpoints.
func HomePage(root string, c *apispec.Catalogue) []byte {
	p := homePage{Title: c.Title, Summary: "Version " + c.Version, Data: c.Data, Root: root}
	if c.Release != apispec.NoRelease {
		p.Summary += ", release " + c.Release
	}

	at := map[string]int{}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		if e.Unavailable != "" {
			continue
		}

		n, ok := at[e.Group]
		if !ok {
			n = len(p.Groups)
			at[e.Group] = n
			p.Groups = append(p.Groups, homeGroup{Name: e.Group, Anchor: strings.ReplaceAll(strings.ToLower(e.Group), " ", "-")})
		}
		g := &p.Groups[n]
		g.Endpoints = append(g.Endpoints,
			homeEndpoint{docpages.Name(e), e.Method, displayPath(e.Path), e.Summary, e.NoData})
	}
	return renderDocs("home", p)
}

// UnservedPage returns the page of an Ensembl endpoint that is not in the catalogue.
func UnservedPage(d docpages.Documented, root, data string, forwarded bool) []byte {
	return renderDocs("unserved", unservedPage{Title: d.Method + " " + strings.TrimPrefix(d.Path, "/"),
		Root: root, Data: data, Forwarded: forwarded, Link: d.Link()})
}

func renderDocs(name string, data any) []byte {
	var b strings.Builder
	if err := docs.ExecuteTemplate(&b, name, data); err != nil { // only a bug in a template can cause this
		panic(err)
	}
	return []byte(b.String())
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

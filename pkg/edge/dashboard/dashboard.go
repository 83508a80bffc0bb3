// Package dashboard renders a node's web pages: the pages for researchers, the API explorer and the network page. The
// pages show only data that the node also publishes as JSON.
//
// This package holds the shared layout and the assets. The packages research, explorer and
// network hold the views and the templates.
//
// The explorer and the network page work without JavaScript. All files that a page loads are embedded and served by
// [Pages.Assets].
//
// # Decisions
//
// Assets are plain ES modules and style sheets with no build step. The browser runs the files as they are in the tree,
// and building needs only Go.
//
// Whole pages are not cached, because nearly every page is specific to one visitor.
//
// At most half of the CPUs render pages, so a burst of page requests slows pages, not the API.
package dashboard

import (
	"bytes"
	"context"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"runtime"
	"strconv"
	"sync"
	"time"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/edge/dashboard/explorer"
	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/edge/dashboard/research"
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/pageframe"
)

//go:embed layout.tmpl
var layoutTemplate string

// Pages renders the pages. It is safe for concurrent use.
type Pages struct {
	*templates
	zippers      sync.Pool     // *gzip.Writer
	buffers      sync.Pool     // *bytes.Buffer, for a page before its compression
	slots        chan struct{} // semaphore that limits concurrent renders
	explorerPage explorer.Page
	history      *traffichistory.Store // nil hides the graphs
	credits      func() []Credit       // may be nil
}

// templates holds the parsed pages, and the assets that they link to.
type templates struct {
	explorer, network *template.Template
	research          map[string]*template.Template // by the page's name
	assets            *assets
}

// New parses the embedded templates and reads the assets. An error means a bug in this package.
func New() (*Pages, error) {
	t, err := sharedTemplates()
	if err != nil {
		return nil, err
	}

	p := &Pages{templates: t, slots: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))}
	p.zippers.New = func() any { return newZipper(pageLevel) }
	p.buffers.New = func() any { return new(bytes.Buffer) }
	return p, nil
}

// sharedTemplates reads the embedded files once in a process. They never change.
var sharedTemplates = sync.OnceValues(newTemplates)

func newTemplates() (*templates, error) {
	a, err := newAssets()
	if err != nil {
		return nil, fmt.Errorf("dashboard: %w", err)
	}
	p := &templates{assets: a}

	if p.explorer, err = p.parse(explorer.Template); err != nil {
		return nil, fmt.Errorf("dashboard: explorer page: %w", err)
	}
	if p.network, err = p.parse(network.Template); err != nil {
		return nil, fmt.Errorf("dashboard: network page: %w", err)
	}

	p.research = map[string]*template.Template{}
	for _, page := range append([]research.Page{{Name: "home"}}, research.Pages...) {
		text, err := research.Templates.ReadFile(page.Name + ".tmpl")
		if err == nil {
			p.research[page.Name], err = p.parse(string(text))
		}
		if err != nil {
			return nil, fmt.Errorf("dashboard: %s page: %w", page.Name, err)
		}
	}
	return p, nil
}

// parse combines the layout with the template of one page.
func (p *templates) parse(page string) (*template.Template, error) {
	t, err := template.New("layout.tmpl").Funcs(template.FuncMap{
		"asset":   p.assets.url,
		"imports": p.assets.imports,
		"ago":     display.Ago,
		"km":      func(f *float64) string { return display.Thousands(int(*f)) + " km" },
		"ms":      func(f float64) string { return strconv.FormatFloat(f, 'f', 1, 64) + " ms" },
		"stamp":   stamp,
	}).Parse(layoutTemplate)
	if err != nil {
		return nil, err
	}

	if t, err = t.ParseFS(research.Templates, "shared.tmpl"); err != nil {
		return nil, err
	}
	return t.New("page").Parse(page)
}

// ShowHistory adds graphs of s to the network page. Call it before the first page is served.
func (p *Pages) ShowHistory(s *traffichistory.Store) { p.history = s }

// Assets returns the handler for URLs under [AssetPath].
func (p *Pages) Assets() http.Handler { return p.assets }

// layout is the data of layout.tmpl, the frame around every page.
type layout struct {
	Title    string
	Page     string   // "home", "explorer", "network" or the name of a research.Page
	Class    string   // of the body
	Styles   []string // style sheets after base.css
	Scripts  []string
	Later    []string // modules that load with the page, and run on demand
	Status   int      // 0 means 200
	Alone    bool     // this listener serves no other page, so the navigation is hidden
	Prefix   string   // selects the dataset on this host; see status.Visit
	Base     string   // path of the pages below Prefix; see display.BasePath
	Sample   bool     // the API serves sample data
	Report   *status.Report
	Datasets *datasetMenu
	Picker   *picker
	Outage   *outage
	Credits  []Credit
	View     any

	Canonical string // the page's canonical URL; "" if it names none

	Research   *research.View       // nil unless the API is Ensembl's
	ScriptData *research.ScriptData // nil if no script needs it
}

// Version returns the version for the footer.
func (l layout) Version() string { return pageframe.ShortVersion(l.Report.Version) }

// isSample reports whether the API serves the made-up sample data.
func isSample(v *status.Visit) bool {
	return v.Catalogue != nil && v.Catalogue.Data == apispec.SampleData
}

// serve renders a page and writes the response.
func (p *Pages) serve(w http.ResponseWriter, r *http.Request, t *template.Template, l layout) {
	if p.credits != nil {
		l.Credits = p.credits()
	}

	zipped := respond.AcceptsGzip(r.Header)
	b, err := p.render(r.Context(), t, l, zipped)
	switch {
	case r.Context().Err() != nil: // the client has disconnected
		return
	case err != nil:
		http.Error(w, "failed to render the page", http.StatusInternalServerError)
		return
	}
	h := w.Header()
	h.Set("Content-Type", "text/html; charset=utf-8")
	h.Set("Content-Security-Policy", policy(l.Report.Regions))
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "no-referrer")
	h.Add("Vary", "Accept-Encoding")
	if zipped {
		h.Set("Content-Encoding", "gzip")
	}
	h.Set("Content-Length", strconv.Itoa(b.Len()))
	w.WriteHeader(max(l.Status, http.StatusOK))
	if r.Method != http.MethodHead {
		io.Copy(w, &b)
	}
}

// render waits for a free slot and renders a page into a buffer, so a slow client does not hold the slot.
func (p *Pages) render(ctx context.Context, t *template.Template, l layout, zipped bool) (b bytes.Buffer, err error) {
	select {
	case p.slots <- struct{}{}:
		defer func() { <-p.slots }()
	case <-ctx.Done():
		return b, ctx.Err()
	}

	if !zipped {
		err = t.ExecuteTemplate(&b, "layout.tmpl", l)
		return b, err
	}

	plain := p.buffers.Get().(*bytes.Buffer)
	defer p.buffers.Put(plain)
	plain.Reset()

	err = t.ExecuteTemplate(plain, "layout.tmpl", l)
	if err != nil {
		return b, err
	}
	return p.zip(plain.Bytes()), nil
}

func stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}

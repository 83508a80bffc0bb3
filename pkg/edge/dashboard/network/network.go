// Package network builds the network page. It tells visitors whether the service works, which region serves them and
// what happened. The operators' tables and controls follow, in folds.
//
// # Decisions
//
// Only the template defines how a report looks. After a change, the script fetches the page with part=live and
// patches the differences, which preserves focus, sorting and selection. It refreshes states immediately,
// figures every 5 seconds and hidden tabs never. If the page's node is down, the script fetches the page
// from the visitor's next region instead, and points the links there.
//
// The server places the map's labels for three widths, so the map needs no JavaScript.
// Placement is deterministic, so a refresh does not move unchanged labels.
package network

import (
	"cmp"
	"embed"
	"maps"
	"net/url"
	"strings"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

//go:embed *.tmpl
var templates embed.FS

// Template defines "body", the content of the page, and its parts.
var Template = joinTemplates()

func joinTemplates() string {
	var all []byte
	files, _ := templates.ReadDir(".") // embedded files can always be read

	for _, file := range files {
		text, _ := templates.ReadFile(file.Name())
		all = append(all, text...)
	}
	return string(all)
}

// View is the data of [Template].
type View struct {
	Live     bool        // omit the static parts
	Prefix   string      // selects the dataset on this host
	Base     string      // path of the pages below Prefix
	Selected region.Name // the region shown in detail
	Chosen   bool        // the query selects a region, so its fold is open
	Missing  bool        // the requested region does not exist
	Single   bool        // the network has one region, so the page omits the map and routing
	Now      time.Time
	Map      mapView
	Regions  []*regionRow
	Nodes    []nodeRow
	Detail   *detail
	Asked    routeQuery
	Events   []status.Event
	Ops      *operators
	History  func(rangeName string) *traffichistory.Report // nil hides the graphs

	visit    *status.Visit
	nodes    map[region.Name][]*status.Node // see nodesByRegion
	rowOf    map[region.Name]*regionRow
	labels   map[region.Name]display.Label
	coverage coverage
	sum      totals // of all nodes
	mirrors  []*display.Mirror
	problems problems.List
	stories  []*story
	since    map[region.Name]time.Time // when a region went down or was paused
	query    url.Values                // parameters that links preserve
}

// NewView builds the page that the query q selects. o is nil for the public page.
func NewView(q url.Values, v *status.Visit, o *status.Operators) *View {
	fresh := *v
	fresh.Report = v.Report.WithoutStaleFigures()
	v = &fresh

	n := &View{Now: v.Report.Time, visit: v, query: url.Values{}}
	n.labels = display.RegionLabels(v.Report.Regions)
	n.mirrors = display.Mirrors(v)
	n.problems = problems.Public(v)

	n.Live, n.Selected = q.Get("part") == "live", v.Report.Region
	if name := region.Name(q.Get("region")); name != "" {
		n.Chosen, n.Missing = true, display.FindRegion(v.Report.Regions, name).Name == ""
		if !n.Missing {
			n.Selected = name
		}
	}

	for _, r := range traffichistory.Ranges() {
		if r.Name == q.Get("range") {
			n.query.Set("range", r.Name)
		}
	}

	if tab := q.Get("graph"); findQuantity(quantities, tab).id == tab {
		n.query.Set("graph", tab)
	}

	n.Asked = n.newRouteQuery(v.Asked)
	if a := v.Asked; a != nil && a.Error == "" {
		n.query.Set("addr", a.Addr)
		n.query.Set("country", a.Country)
		if a.Point != nil {
			n.query.Set("lat", degrees(a.Point.Lat))
			n.query.Set("lon", degrees(a.Point.Lon))
		}
		maps.DeleteFunc(n.query, func(_ string, values []string) bool { return values[0] == "" })
	}

	n.Events = v.Report.Events[:min(len(v.Report.Events), 40)]
	if o == nil {
		n.Prefix, n.Base = v.Prefix, display.BasePath(v)
	} else {
		n.Ops = newOperators(o, v, n.problems)
	}

	n.nodes = nodesByRegion(&v.Report)
	n.coverage = newCoverage(&v.Report)
	n.readEvents()

	n.Single = len(v.Report.Regions) == 1
	if !n.Single {
		n.Map = n.drawMap(v)
	}
	n.rows()
	n.Detail = newDetail(&v.Report, n.Selected, n.Ops)
	return n
}

// Label returns a region's name and colour.
func (v *View) Label(name region.Name) display.Label {
	return cmp.Or(v.labels[name], display.Label{Name: string(name)})
}

// titles lists regions by the names that visitors know.
func (v *View) titles(names []region.Name) string {
	var titles []string
	for _, name := range names {
		titles = append(titles, v.Label(name).Name)
	}
	return listed(titles)
}

// nodesByRegion groups the nodes that belong to the network by region.
func nodesByRegion(r *status.Report) map[region.Name][]*status.Node {
	nodes := map[region.Name][]*status.Node{}
	for i := range r.Nodes {
		if n := &r.Nodes[i]; n.IsMember() {
			nodes[n.Region] = append(nodes[n.Region], n)
		}
	}
	return nodes
}

// Here returns the region of the node that renders the page.
func (v *View) Here() region.Name { return v.visit.Report.Region }

// Silent returns the region whose open page this one replaces, if any.
func (v *View) Silent() region.Name { return v.visit.Silent }

// link returns the URL of this page with the named region selected.
func (v *View) link(name region.Name) string {
	q := url.Values{"region": {string(name)}}
	maps.Copy(q, v.query)
	return v.Prefix + v.Base + "/network?" + q.Encode() + "#region-detail"
}

// Ago formats the age of t at the time of the report.
func (v *View) Ago(t time.Time) string {
	if s := display.Ago(v.Now, t); s == "" || s == "just now" {
		return s
	} else {
		return s + " ago"
	}
}

// Clock formats the time of an event. It adds the date if that differs from the report's.
func (v *View) Clock(t time.Time) string { return v.Minute(t) + t.UTC().Format(":05") }

// Minute is Clock without the seconds.
func (v *View) Minute(t time.Time) string {
	return strings.TrimSuffix(display.Moment(v.Now, t), " UTC")
}

package explorer

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/snippet"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/util/words"
)

// endpointView is the page of one endpoint.
type endpointView struct {
	E        *apispec.Endpoint
	Heading  string
	Remark   string // the summary's last part in brackets, as a sentence
	Works    bool   // the examples work on this server
	Path     []segment
	Others   []string // alias paths
	MaxAge   string
	Stale    string // stale-if-error period
	Required []field
	Filled   []field // optional fields that have a value
	Optional []field
	Open     bool // the optional fields are shown, however many they are
	Formats  []format
	Offered  []format // formats that the form offers
	Format   string
	Examples []example
	Unknown  []string // query parameters that match no field
	Link     string   // link to the response on this node; "" if a link cannot send the request
	Page     string   // the permalink
	Anywhere string   // canonical base URL, which sends each reader of the permalink to the nearest region
	Programs []program
	Data     scriptData

	NamesVariant bool // see postForms
	PostForm     string
}

type format struct {
	MediaType, Name string
	Selected        bool
}

type example struct {
	apispec.Example
	Name  string // name of the format
	Brief string // start of the body; all of it if no link leads to it
	Page  string // permalink; "" if the example cannot work, or the form cannot represent it
}

type program struct {
	snippet.Language
	Text string
}

var formatNames = map[string]string{apispec.JSON: "JSON", apispec.JSONP: "JSONP", apispec.XML: "XML",
	apispec.YAML: "YAML", apispec.HTML: "HTML", apispec.FASTA: "FASTA",
	apispec.GFF3: "GFF3", apispec.BED: "BED", apispec.Plain: "Text", apispec.NDJSON: "JSON lines",
	apispec.VCF: "VCF", apispec.TSV: "TSV", apispec.CSV: "CSV",
	seqXML: "SeqXML", "text/x-orthoxml+xml": "OrthoXML", "text/x-phyloxml+xml": "PhyloXML",
	"text/x-nh": "Newick", "text/x-nhx": "NHX", "image/png": "PNG", "image/svg+xml": "SVG"}

func formatName(mediaType string) string {
	return cmp.Or(formatNames[mediaType], mediaType)
}

func newEndpointView(v *status.Visit, e *apispec.Endpoint, query apispec.Values) *endpointView {
	view := &endpointView{E: e, Works: display.Works(e), Path: segmentsOf(e.Path),
		MaxAge: durationText(e.Freshness.MaxAge), Stale: durationText(e.Freshness.StaleIfError)}
	for _, p := range shownPaths(e)[1:] {
		if isUsable(e, p) {
			view.Others = append(view.Others, DisplayPath(p))
		}
	}
	view.Anywhere = cmp.Or(display.CanonicalURL(v), v.Prefix)
	view.Heading, view.Remark = splitSummary(cmp.Or(e.Summary, e.ID))
	view.PostForm, view.NamesVariant = postForms[e.ID]

	given, wanted, unknown := fill(e, query)
	view.Unknown = unknown
	submitted := len(given) > 0 || wanted != ""

	for i, sample := range e.Examples {
		shown := example{Example: sample, Name: formatName(sample.ContentType), Brief: display.Truncate(sample.Body)}
		if held, ok := exampleValues(e, sample); ok && view.Works {
			shown.Page = withBodyInQuery(permalink(e, held, sample.ContentType))
			if i == 0 && !submitted {
				given, wanted = held, sample.ContentType
			}
		} else {
			shown.Brief = sample.Body
		}
		view.Examples = append(view.Examples, shown)
	}
	if !submitted && len(e.Examples) == 0 {
		for _, p := range e.Params {
			if p.Required && len(p.Examples) > 0 {
				given[p.Name] = p.Examples[:1]
			}
		}
	}

	view.Format = view.chooseFormat(wanted)
	view.addFields(given, submitted)
	view.addRequest(v, given)

	showsExample := !submitted && len(view.Examples) > 0 && view.Examples[0].Page != ""
	isLocal := v.Catalogue != nil && len(v.Catalogue.Species) > 0
	isBulk := e.IsTable() || slices.Contains(e.Tags, "biomart")
	if showsExample && isLocal && e.Method == "GET" && !isBulk {
		view.Data.Opening = view.Page
	}
	return view
}

// remark matches a summary that ends with several words in brackets. A single word is a synonym, and no sentence.
var remark = regexp.MustCompile(`^(.+) \((.)([^()]* [^()]*)\)$`)

func splitSummary(summary string) (heading, sentence string) {
	if m := remark.FindStringSubmatch(summary); m != nil {
		return m[1], strings.ToUpper(m[2]) + m[3] + "."
	}
	return summary, ""
}

// HasFew reports whether a wide screen shows the optional fields without their fold.
func (view *endpointView) HasFew() bool { return len(view.Optional) <= 4 }

// NeedsScript reports whether the form has values that must not be submitted in a query.
func (view *endpointView) NeedsScript() bool { return view.E.Method == "POST" || view.NamesVariant }

// BodyFields returns the names of the fields of the request's body, which must exist.
func (view *endpointView) BodyFields() (names []string) {
	for _, field := range view.E.Body.Fields {
		names = append(names, field.Name)
	}
	return names
}

// isUsable reports whether an alias is known to work: it has the parameters of the main path, or an example uses it.
// Most other aliases exist only to give the Perl server's error.
func isUsable(e *apispec.Endpoint, alias string) bool {
	if slices.Equal(namesIn(alias), namesIn(e.Path)) {
		return true
	}

	return slices.ContainsFunc(e.Examples, func(x apispec.Example) bool {
		path, _, _ := strings.Cut(x.Target, "?")
		return strings.HasPrefix(e.Path, alias) && strings.Count(path, "/") == strings.Count(alias, "/")
	})
}

// refusedFormats holds, by endpoint, a format that the Perl server lists and then refuses, as the origin does too.
var refusedFormats = map[string]string{
	"sequence_id_post": seqXML, "sequence_region_post": seqXML, "overlap_translation": apispec.GFF3,
}

const seqXML = "text/x-seqxml+xml"

// chooseFormat sets the format lists and returns the selected media type.
func (view *endpointView) chooseFormat(wanted string) string {
	for _, t := range view.E.Formats {
		if t == refusedFormats[view.E.ID] {
			continue
		}

		view.Formats = append(view.Formats, format{MediaType: t, Name: formatName(t)})
		if t != apispec.JSONP || len(view.E.Formats) == 1 { // JSONP is of no use on the page
			view.Offered = append(view.Offered, format{MediaType: t, Name: formatName(t)})
		}
	}
	i := slices.IndexFunc(view.Offered, func(f format) bool { return f.MediaType == wanted })
	if i < 0 {
		i = 0
		if wanted != "" {
			view.Unknown = append(view.Unknown, "content-type="+display.Truncate(wanted))
		}
	}
	if len(view.Offered) == 0 {
		return ""
	}
	view.Offered[i].Selected = true
	return view.Offered[i].MediaType
}

func (view *endpointView) addRequest(v *status.Visit, given values) {
	e := view.E
	at, complete := target(e, given)
	view.Page = permalink(e, given, view.Format)
	base, canonical := display.RequestURLs(v)
	if complete && e.Method != "POST" && !strings.HasPrefix(at, "//") {
		view.Link = responseLink(at, view.Format)
	}
	r := snippet.Request{Method: e.Method, URL: base + at, Accept: view.Format}
	r.Body, r.ContentType = bodyOf(e, given, view.Format)
	if canonical != "" {
		r.Again = canonical + at
	}
	view.Data = scriptData{Here: string(v.Report.Region), Base: base, Canonical: canonical,
		Languages: snippet.Languages(), Prefix: v.Prefix, Regions: []regionData{}}
	for _, l := range view.Data.Languages {
		view.Programs = append(view.Programs, program{l, l.Program(r)})
	}
	for _, r := range v.Report.Regions {
		view.Data.Regions = append(view.Data.Regions,
			regionData{string(r.Name), r.Title, strings.TrimSuffix(r.URL, "/"), r.State})
	}
	view.Data.Endpoint = view.endpointData()
}

// endpointData returns what request.js must know of the endpoint and its fields.
func (view *endpointView) endpointData() endpointData {
	e := view.E
	d := endpointData{ID: e.ID, Method: e.Method, Paths: shownPaths(e), Suffixes: apispec.Extensions(),
		Fields:   []fieldData{},
		Versions: slices.Contains(e.Tags, "archive") || e.IsTable(),
		Variants: view.NamesVariant || slices.Contains(e.Tags, "vep")}
	if e.Body != nil {
		d.ListOf, d.MaxItems = e.Body.ListOf, e.Body.MaxItems
	}

	for _, format := range e.Formats {
		if sendsLines(e, format) {
			d.Streams = append(d.Streams, format)
		}
	}

	// Requests list their parameters in catalogue order.
	for _, key := range keys(e) {
		for _, f := range slices.Concat(view.Required, view.Filled, view.Optional) {
			if f.Key == key {
				in := string(f.In)
				if strings.HasPrefix(key, inBody) {
					in = "body"
				}
				d.Fields = append(d.Fields, fieldData{f.Key, f.Name, in, f.Type, f.Required, f.List ||
					f.Repeated, f.Lenient, f.Examples, f.Allowed, f.CaseBlind, isPrivate(e, key)})
				break
			}
		}
	}
	return d
}

// responseLink returns a link that requests target in the given format.
func responseLink(target, format string) string {
	separator := "?"
	if strings.Contains(target, "?") {
		separator = "&"
	}
	return target + separator + "content-type=" + escapeQuery(format)
}

// exampleValues converts an example to form values. It reports false if the form cannot represent the example.
func exampleValues(e *apispec.Endpoint, x apispec.Example) (v values, ok bool) {
	ix, err := apispec.NewIndex(&apispec.Catalogue{Endpoints: []apispec.Endpoint{*e}})
	if err != nil {
		return nil, false
	}

	path, query, _ := strings.Cut(x.Target, "?")
	match, params, _ := ix.Match(e.Method, path)
	if match == nil || !slices.Contains(e.Formats, x.ContentType) || x.ContentType == apispec.JSONP {
		return nil, false
	}

	v, _, unknown := fill(e, apispec.ParseQuery(query))
	for name, given := range params {
		v[name] = []string{display.Clean(given)}
		if !inPattern(e, name) {
			return nil, false
		}
	}
	if len(unknown) > 0 || e.Body == nil {
		return v, len(unknown) == 0 && x.Body == ""
	}

	var members map[string]any
	if json.Unmarshal([]byte(x.Body), &members) != nil {
		return nil, false
	}

	known := keys(e)
	for name, member := range members {
		text := ""
		switch m := member.(type) {
		case string:
			text = m
		case bool:
			text = map[bool]string{true: "1", false: "0"}[m]
		case float64:
			text = strconv.FormatFloat(m, 'f', -1, 64)
		case []any:
			for _, item := range m {
				s, isString := item.(string)
				if !isString {
					return nil, false
				}
				text += s + "\n"
			}
		default:
			return nil, false
		}

		key := inBody + name
		if inBoth(e, name) {
			key = name
		}
		if !slices.Contains(known, key) {
			return nil, false
		}
		v[key] = []string{fieldValue(e, key, text)}
	}

	return v, true
}

// durationText formats seconds as words, such as "1 hour". It returns "" for zero.
func durationText(seconds int) string {
	if seconds <= 0 {
		return ""
	}
	return words.Duration(time.Duration(seconds) * time.Second)
}

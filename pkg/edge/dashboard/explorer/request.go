package explorer

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/snippet"
)

// values holds the form's values by field name. Fields of a POST body are named body.NAME.
type values map[string][]string

// inBody is the name prefix of body fields.
const inBody = "body."

// first returns the first value of key, or "".
func (v values) first(key string) string {
	if len(v[key]) == 0 {
		return ""
	}
	return v[key][0]
}

// shownPaths returns an endpoint's paths, the main one first. It omits aliases that ignore trailing segments.
func shownPaths(e *apispec.Endpoint) []string {
	return append([]string{e.Path}, slices.DeleteFunc(slices.Clone(e.Aliases), apispec.PassesOver)...)
}

func inPattern(e *apispec.Endpoint, name string) bool {
	return slices.ContainsFunc(shownPaths(e), func(p string) bool { return slices.Contains(namesIn(p), name) })
}

var braces = regexp.MustCompile(`\{([^{}/]+)\}`)

func namesIn(pattern string) (names []string) {
	for _, m := range braces.FindAllStringSubmatch(pattern, -1) {
		names = append(names, strings.TrimSuffix(m[1], "..."))
	}
	return names
}

// target returns the path and query of the request. If a path parameter is missing, its name appears in braces and
// complete is false.
//
// request.js has copies of target, bodyOf and permalink. TestScriptsAgreeWithGo compares them.
func target(e *apispec.Endpoint, v values) (target string, complete bool) {
	r := apispec.Request{Endpoint: e, Path: map[string]string{}}
	for _, p := range e.Params {
		switch given := v.first(p.Name); {
		case p.In == apispec.InQuery:
			for _, one := range v[p.Name] {
				if one != "" {
					r.Query = append(r.Query, apispec.Value{Name: p.Name, Value: one})
				}
			}
		case inPattern(e, p.Name) && (given != "" || p.Required):
			r.Path[p.Name] = given
		}
	}

	pattern := e.Path
	for _, p := range shownPaths(e) {
		names := namesIn(p)
		if len(names) == len(r.Path) && !slices.ContainsFunc(names, func(n string) bool { _, ok := r.Path[n]; return !ok }) {
			pattern = p
			break
		}
	}

	complete = true
	path := map[string]string{}
	for _, name := range namesIn(pattern) {
		path[name] = r.Path[name]
		if path[name] == "" {
			path[name], complete = from+name+to, false
		}
	}

	r.Path = path
	target = r.Target()
	if !complete {
		target = missing.Replace(target)
	}
	return target, complete
}

// from and to are private-use code points that stand in for braces while the path is escaped.
const from, to = "\uE000", "\uE001"

var missing = strings.NewReplacer("%EE%80%80", "{", "%EE%80%81", "}")

var number = map[apispec.Type]*regexp.Regexp{
	apispec.Integer: regexp.MustCompile(`^-?(0|[1-9][0-9]*)$`),
	apispec.Boolean: regexp.MustCompile(`^[01]$`),
	apispec.Float:   regexp.MustCompile(`^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?$`),
}

// bodyOf returns the body of a POST and its media type. A GET has neither.
func bodyOf(e *apispec.Endpoint, v values, format string) (body, mediaType string) {
	switch {
	case e.Method != "POST":
		return "", ""
	case sendsLines(e, format):
		return linesBody(v.first(inBody + e.Body.ListOf)), apispec.Plain
	}
	return jsonBody(e, v), apispec.JSON
}

// sendsLines reports whether the batch is sent as lines for a response in this format. It may then have any length.
func sendsLines(e *apispec.Endpoint, format string) bool { return e.Body != nil && e.Streams(format) }

// linesBody returns a list field as the body of a stream. A line with a control character becomes a JSON string,
// because a terminal would obey that character in a pasted command.
func linesBody(text string) string {
	isControl := func(r rune) bool { return r != '\t' && unicode.IsControl(r) }

	list := lines(text)
	for i, line := range list {
		if strings.ContainsFunc(line, isControl) {
			list[i] = snippet.Double.Quote(line)
		}
	}
	return strings.Join(list, "\n")
}

func jsonBody(e *apispec.Endpoint, v values) string {
	var members []string
	if e.Body != nil {
		for _, p := range e.Body.Fields {
			given := v.first(inBody + p.Name)
			text := ""
			switch {
			case p.Repeated || p.Name == e.Body.ListOf:
				items := entries(given)
				if len(items) == 0 && !p.Required {
					continue
				}
				for i := range items {
					items[i] = snippet.Double.Quote(items[i])
				}
				text = "[" + strings.Join(items, ", ") + "]"
			case given == "":
				continue
			case number[p.Type] != nil && number[p.Type].MatchString(given):
				text = given
			default:
				text = snippet.Double.Quote(given)
			}
			members = append(members, snippet.Double.Quote(p.Name)+": "+text)
		}
	}
	return "{" + strings.Join(members, ", ") + "}"
}

// postForms maps each endpoint that has a variant in its address to the one that takes it in a body, if any.
var postForms = map[string]string{
	"vep_region_get": "vep_region_post", "vep_id_get": "vep_id_post", "vep_hgvs_get": "vep_hgvs_post",
	"variant_recoder": "variant_recoder_post", "variation_id": "variation_post",
	"beacon_query_get": "beacon_query_post", "gavariant_id": "", "ld_id_get": "", "ld_pairwise_get": "",
}

// besideVariant lists fields that name no variant.
var besideVariant = []string{"species", "population_name", "assemblyId", "datasetIds", "includeResultsetResponses"}

// isPrivate reports whether a field may hold a user's variant, and so stays out of the page's query.
func isPrivate(e *apispec.Endpoint, key string) bool {
	_, namesVariant := postForms[e.ID]
	isPart := (inPattern(e, key) || e.ID == "beacon_query_get") && !slices.Contains(besideVariant, key)
	return strings.HasPrefix(key, inBody) || (namesVariant && isPart)
}

// permalink returns the link to the page of this request. The link always names the format, which distinguishes a form
// left empty from a first visit. Private fields stand in the fragment, which browsers do not send to a server.
func permalink(e *apispec.Endpoint, v values, format string) string {
	query := []string{"endpoint=" + escapeQuery(e.ID)}
	var body []string

	for _, key := range keys(e) {
		for _, one := range v[key] {
			if one == "" {
				continue
			}

			pair := escapeQuery(key) + "=" + escapeQuery(one)
			if isPrivate(e, key) {
				body = append(body, pair)
			} else {
				query = append(query, pair)
			}
		}
	}

	link := "/?" + strings.Join(query, "&") + "&content-type=" + escapeQuery(format)
	if len(body) == 0 {
		return link
	}
	return link + "#" + strings.Join(body, "&")
}

// withBodyInQuery moves the fragment of a permalink to its query, so that the link works without JavaScript. It is only
// for public values, such as the examples.
func withBodyInQuery(link string) string { return strings.Replace(link, "#", "&", 1) }

// escapeQuery escapes s for a query but keeps ":", ",", "@" and "/" readable.
func escapeQuery(s string) string {
	return readableQuery.Replace(url.QueryEscape(s))
}

var readableQuery = strings.NewReplacer("+", "%20", "%3A", ":", "%2C", ",", "%40", "@", "%2F", "/")

// keys returns the names of an endpoint's form fields.
func keys(e *apispec.Endpoint) (list []string) {
	for _, p := range e.Params {
		if p.In == apispec.InQuery || inPattern(e, p.Name) {
			list = append(list, p.Name)
		}
	}
	if e.Body != nil {
		for _, p := range e.Body.Fields {
			if !inBoth(e, p.Name) {
				list = append(list, inBody+p.Name)
			}
		}
	}
	return list
}

// inBoth reports whether the API accepts a parameter in both the query and the body. The form shows such a parameter
// once and sends it in the query.
func inBoth(e *apispec.Endpoint, name string) bool {
	p, ok := e.Param(name)
	return ok && p.In == apispec.InQuery && e.Body != nil && name != e.Body.ListOf &&
		slices.ContainsFunc(e.Body.Fields, func(f apispec.Param) bool { return f.Name == name && !f.Repeated })
}

// fill reads form values from query. It also returns the names that match no field.
func fill(e *apispec.Endpoint, query apispec.Values) (v values, format string, unknown []string) {
	v = values{}
	known := keys(e)
	for _, q := range query {
		name := q.Name
		if after, ok := strings.CutPrefix(name, inBody); ok && inBoth(e, after) {
			name = after
		}
		if p, ok := e.Param(name); ok {
			name = p.Name
		}
		switch {
		case name == "content-type":
			format = q.Value
		case slices.Contains(known, name):
			if list := v[name]; len(list) < maxValues {
				v[name] = append(list, fieldValue(e, name, q.Value))
			}
		case name == "endpoint", slices.Contains(routingParams[:], name):
		case len(unknown) < maxValues && !slices.Contains(unknown, display.Truncate(name)):
			unknown = append(unknown, display.Truncate(name))
		}
	}
	return v, format, unknown
}

// routingParams are query parameters for the edge, not for the API.
var routingParams = [...]string{"redirect", "mirror-prefer", "mirror-avoid"}

// fieldValue normalises s for a field. Only list fields keep line breaks.
func fieldValue(e *apispec.Endpoint, key, s string) string {
	if e.Body != nil && strings.HasPrefix(key, inBody) {
		for _, p := range e.Body.Fields {
			if inBody+p.Name == key && (p.Repeated || p.Name == e.Body.ListOf) {
				text := strings.ReplaceAll(strings.ToValidUTF8(s, "\uFFFD"), "\x00", "")
				return strings.Join(lines(text), "\n")
			}
		}
	}
	if p, ok := e.Param(key); ok && p.Type == apispec.Boolean && s != "" && s != "0" {
		return "1" // the API treats any other value as true
	}
	return display.Clean(s)
}

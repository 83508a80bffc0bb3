package apispec

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"
)

// Value is one query parameter as sent, decoded.
type Value struct{ Name, Value string }

// Values are query parameters in the order sent.
type Values []Value

// Get returns the first value of name, or "".
func (v Values) Get(name string) string {
	for _, p := range v {
		if p.Name == name {
			return p.Value
		}
	}
	return ""
}

// Has reports whether the name was sent.
func (v Values) Has(name string) bool {
	return slices.ContainsFunc(v, func(p Value) bool { return p.Name == name })
}

// All returns the values of name in the order sent.
func (v Values) All(name string) (all []string) {
	for _, p := range v {
		if p.Name == name {
			all = append(all, p.Value)
		}
	}
	return all
}

// Bool returns false if name is absent, empty or "0", and true otherwise, as in Perl.
func (v Values) Bool(name string) bool {
	s := v.Get(name)
	return s != "" && s != "0"
}

// ParseQuery splits a raw query at "&" and ";" and decodes it. (net/url drops pairs that contain a semicolon.) Invalid
// escapes are kept as they are.
func ParseQuery(raw string) (vals Values) {
	for pair := range strings.FieldsFuncSeq(raw, func(r rune) bool { return r == '&' || r == ';' }) {
		name, value, _ := strings.Cut(pair, "=")
		vals = append(vals, Value{unescape(name), unescape(value)})
	}
	return vals
}

// escapeFreeText escapes the semicolons that belong to the value of a parameter with [Param.FreeText].
func (e *Endpoint) escapeFreeText(rawQuery string) string {
	if !strings.Contains(rawQuery, ";") || !slices.ContainsFunc(e.Params, func(p Param) bool { return p.FreeText }) {
		return rawQuery
	}

	var escaped strings.Builder
	for group := range strings.SplitSeq(rawQuery, "&") {
		inText := false
		for piece := range strings.SplitSeq(group, ";") {
			name, _, hasValue := strings.Cut(piece, "=")
			if inText && !hasValue && piece != "" {
				escaped.WriteString("%3B" + piece)
				continue
			}

			p, declared := e.Param(name)
			inText = declared && hasValue && p.FreeText
			escaped.WriteString("&" + piece)
		}
	}
	return escaped.String()
}

func unescape(s string) string {
	return unescapeAgain(strings.ReplaceAll(s, "+", " "))
}

// ValidQuery reports whether all names and values are valid text. The API rejects other queries.
func ValidQuery(query Values) bool {
	return !slices.ContainsFunc(query, func(v Value) bool { return !validText(v.Name) || !validText(v.Value) })
}

// validText reports whether s is UTF-8 without Unicode noncharacters.
func validText(s string) bool {
	for i, r := range s {
		invalid := r == utf8.RuneError && !strings.HasPrefix(s[i:], "\uFFFD")
		noncharacter := (r >= 0xFDD0 && r <= 0xFDEF) || r&0xFFFE == 0xFFFE
		if invalid || noncharacter {
			return false
		}
	}
	return true
}

// Request is a request in canonical form. Equivalent requests differ only in their formats and callback.
type Request struct {
	Endpoint *Endpoint
	Path     map[string]string // decoded path parameters; in lower case if CaseBlind
	Query    Values            // canonical: see [Index.Resolve]
	// Format is the media type of a successful response.
	Format string
	// Unsupported is set if the endpoint offers none of the requested types. Format is then the default.
	Unsupported bool
	// ErrorFormat is the media type of an error: JSON, XML, YAML or HTML.
	ErrorFormat string
	// Callback is the function to call if Format is JSONP.
	Callback string
	// Data is a copy of [Catalogue.Data].
	Data string
	// Root is the path that the links of an HTML page begin with. It is empty outside an edge's dataset.
	Root string
}

// Streams reports whether the request is a batch of lines. See [Endpoint.Streams].
func (r Request) Streams() bool { return r.Endpoint != nil && r.Endpoint.Streams(r.Format) }

var extensions = map[string]string{
	"json": JSON, "xml": XML, "yaml": YAML, "jsonp": JSONP, "txt": Plain, "fasta": FASTA,
	"seqxml": "text/x-seqxml+xml", "gff3": "text/x-gff3", "bed": "text/x-bed",
	"orthoxml": "text/x-orthoxml+xml", "nh": "text/x-nh", "nhx": "text/x-nhx", "phyloxml": "text/x-phyloxml+xml",
}

// Extensions returns the suffixes that [CutExtension] recognises.
func Extensions() []string { return slices.Sorted(maps.Keys(extensions)) }

// CutExtension removes a known suffix such as ".json" from an escaped path and returns its media type. If the request
// has a Content-Type header or a content-type parameter, the path stays unchanged, as in the Perl server.
func CutExtension(escapedPath, rawQuery string, h http.Header) (path, mediaType string) {
	dot := strings.LastIndexByte(escapedPath, '.')
	if dot <= strings.LastIndexByte(escapedPath, '/') || contentType(h) != "" {
		return escapedPath, ""
	}
	if t, ok := extensions[escapedPath[dot+1:]]; ok && !namesType(rawQuery) {
		return escapedPath[:dot], t
	}
	return escapedPath, ""
}

// namesType reports whether a raw query contains "content-type=" outside the steering parameters.
func namesType(rawQuery string) bool {
	for pair := range strings.FieldsFuncSeq(rawQuery, func(r rune) bool { return r == '&' || r == ';' }) {
		name, _, _ := strings.Cut(pair, "=")
		if strings.Contains(lower(pair), "content-type=") && !slices.Contains(steering[:], lower(unescape(name))) {
			return true
		}
	}
	return false
}

// Resolve matches a request to an endpoint and returns its canonical form. ok is false if no endpoint matches or the
// query is invalid. If only the method is wrong, methods lists the allowed ones.
//
// The canonical query is sorted by name, has aliases resolved and has case-insensitive values in lower case. It omits
// content-type, callback, steering parameters and default values. For a table, it ends with content-type if the request
// asks for a format that the table lacks, so that the handler can refuse it.
func (ix *Index) Resolve(method, escapedPath, rawQuery string, h http.Header) (req Request, methods []string, ok bool) {
	path, suffixType := CutExtension(escapedPath, rawQuery, h)
	e, params, methods := ix.Match(method, path)
	if e == nil {
		return Request{}, methods, false
	}

	query := ParseQuery(e.escapeFreeText(rawQuery))
	if !ValidQuery(query) {
		return Request{}, methods, false
	}

	asked := appendAsked(make([]string, 0, 4), method, query.Get("content-type"), suffixType, h)
	req = Request{Endpoint: e, Path: canonicalPath(e, params), Query: canonicalQuery(e, query),
		ErrorFormat: ErrorFormat(asked),
		Data:        ix.catalogue.Data}
	req.Format, req.Unsupported = choose(e, asked)
	if req.Format == JSONP {
		req.Callback = query.Get("callback")
	}

	if e.IsTable() {
		refused := e.refusedFormat(cmp.Or(query.Get("content-type"), suffixType), asked, req.Unsupported)
		if refused != "" {
			req.Query = append(req.Query, Value{"content-type", refused})
		}
	}
	return req, nil, true
}

// substitutes maps a requested type to the type that replaces it if an endpoint offers only the latter. The names with
// a space come from an unescaped "+" in a query.
var substitutes = map[string]string{"text/x-json": JSON, XML: PhyloXML, PhyloXMLShort: PhyloXML,
	"text/x-phyloxml xml": PhyloXML, "text/x-orthoxml xml": OrthoXML}

func choose(e *Endpoint, asked []string) (format string, unsupported bool) {
	for _, t := range asked {
		if e.Offers(t) {
			return t, false
		}
		if other, ok := substitutes[t]; ok && e.Offers(other) {
			return other, false
		}
	}
	return e.Formats[0], len(asked) > 0
}

// ErrorFormat returns the media type of errors for a client that requested the given types.
func ErrorFormat(asked []string) string {
	for _, t := range asked {
		switch t {
		case JSON, XML, YAML, HTML:
			return t
		case Plain, "text/x-json":
			return JSON
		}
	}
	return JSON
}

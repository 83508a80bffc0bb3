package cachekeys

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// intent is the meaning of a request, independent of its spelling.
type intent struct {
	e      *apispec.Endpoint
	names  []string // the parameters of the path
	path   map[string]string
	query  []apispec.Value // by declared name
	format string
	call   string // JSONP function, with format JSONP
	list   []string
	member []apispec.Value // members of a POST body other than the list; values are JSON
}

func (s intent) clone() intent {
	path := map[string]string{}
	maps.Copy(path, s.path)
	s.path, s.query = path, slices.Clone(s.query)
	s.list, s.member = slices.Clone(s.list), slices.Clone(s.member)
	return s
}

// draw generates a random request to an endpoint.
func (v *values) draw(r *rand.Rand, e *apispec.Endpoint) intent {
	s := intent{e: e, names: names(pick(r, patterns(r, e))), format: e.Formats[0]}
	s.path = v.path(r, e, s.names)
	if chance(r, 0.5) {
		s.format = pick(r, e.Formats)
	}
	if s.format == apispec.JSONP && chance(r, 0.9) {
		s.call = pick(r, []string{"f", "my.show", "$_1"})
	}
	for i := range e.Params {
		p := &e.Params[i]
		if p.In == apispec.InQuery && (p.Required || chance(r, 0.6/float64(len(e.Params)))) {
			s.query = append(s.query, apispec.Value{Name: p.Name, Value: v.value(r, p)})
		}
	}
	if e.Body != nil {
		s.list = v.elements(r, e, s.path)
		example := exampleMembers(r, e)
		for i := range e.Body.Fields {
			if p := &e.Body.Fields[i]; p.Name != e.Body.ListOf && chance(r, 0.1) {
				s.member = append(s.member, apispec.Value{Name: p.Name, Value: member(r, p, v.value(r, p))})
			} else if value, ok := example[p.Name]; ok {
				s.member = append(s.member, apispec.Value{Name: p.Name, Value: string(value)})
			}
		}
	}
	return s
}

// exampleMembers returns the body of a random example of a search, whose fields only find data together.
// It returns nil for a batch endpoint.
func exampleMembers(r *rand.Rand, e *apispec.Endpoint) (members map[string]json.RawMessage) {
	if e.Body.ListOf == "" {
		if err := json.Unmarshal([]byte(pick(r, e.Examples).Body), &members); err != nil {
			panic(err)
		}
	}
	return members
}

// member encodes the value of a body member as a JSON string or literal.
func member(r *rand.Rand, p *apispec.Param, value string) string {
	if (p.Type == apispec.Boolean || p.Type == apispec.Integer) && json.Valid([]byte(value)) && chance(r, 0.5) {
		return value
	}
	return quoted(value)
}

// patterns returns an endpoint's paths, with a bias towards the primary path.
func patterns(r *rand.Rand, e *apispec.Endpoint) []string {
	if chance(r, 0.8) {
		return []string{e.Path}
	}
	return append([]string{e.Path}, e.Aliases...)
}

func names(pattern string) (list []string) {
	for seg := range strings.SplitSeq(pattern, "/") {
		if strings.HasPrefix(seg, "{") {
			list = append(list, strings.Trim(seg, "{}"))
		}
	}
	return list
}

// spelling is one way to write an intent. It must not affect the response.
type spelling struct {
	pattern        int    // index among the paths with these parameters
	order          uint64 // of pairs and members
	sep            string
	escape         uint64 // 0: escape only where required
	plus           bool   // a space is "+"
	typed          string // source of the format: suffix, parameter, accept, field or default
	spelled        bool   // defaults and false are written
	empty          bool   // false is written as an empty value
	steer          []string
	aliases        bool
	upper          bool // use upper case for case-insensitive values
	slash          bool
	head           bool
	loose          bool // JSON with spaces, escapes and another order
	call           string
	ignoredHeaders []field
	host           string
	protocol       string
}

var typings = []string{"suffix", "parameter", "accept", "field", "default"}

func drawHand(r *rand.Rand) spelling {
	return spelling{sep: ";", typed: pick(r, typings)}
}

// suffixes by media type.
var suffixes = map[string]string{
	apispec.JSON: "json", apispec.XML: "xml", apispec.JSONP: "jsonp", apispec.Plain: "txt", apispec.FASTA: "fasta",
	"text/x-seqxml+xml": "seqxml",
}

// write builds the request for s with spelling h.
func write(s intent, h spelling) rawRequest {
	a := rawRequest{method: s.e.Method, host: h.host, proto: h.protocol, fields: slices.Clone(h.ignoredHeaders)}
	if h.head && a.method == "GET" {
		a.method = "HEAD"
	}
	r := rand.New(rand.NewPCG(h.escape, 1))
	var same []string
	for _, p := range append([]string{s.e.Path}, s.e.Aliases...) {
		if n := names(p); len(n) == len(s.names) && !slices.ContainsFunc(s.names, func(x string) bool {
			return !slices.Contains(n, x)
		}) {
			same = append(same, p)
		}
	}
	for seg := range strings.SplitSeq(same[h.pattern%len(same)][1:], "/") {
		if strings.HasPrefix(seg, "{") {
			name := strings.Trim(seg, "{}")
			seg = folded(s.e, name, s.path[name], h.upper)
		}
		a.path += "/" + escaped(r, seg, h.escape != 0, false)
	}
	var pairs []string
	pair := func(name, value string) {
		pairs = append(pairs, escaped(r, name, h.escape != 0, h.plus)+"="+escaped(r, value, h.escape != 0, h.plus))
	}
	for _, q := range s.query {
		p, _ := s.e.Param(q.Name)
		if !h.spelled && !repeated(s, q.Name) && absent(p, q.Value) {
			continue
		}
		if h.empty && p.Type == apispec.Boolean && q.Value == "0" && p.Default != "1" {
			q.Value = ""
		}
		if h.aliases && len(p.Aliases) > 0 {
			q.Name = p.Aliases[0]
		}
		pair(q.Name, folded(s.e, p.Name, q.Value, h.upper))
	}
	if h.spelled {
		for i := range s.e.Params {
			p := &s.e.Params[i]
			if p.In == apispec.InQuery && p.Default != "" && !slices.ContainsFunc(s.query, func(q apispec.Value) bool {
				return q.Name == p.Name
			}) {
				pair(p.Name, p.Default)
			}
		}
	}
	typed := h.typed
	if _, ok := suffixes[s.format]; !ok && typed == "suffix" || s.format != s.e.Formats[0] && typed == "default" ||
		h.slash && typed == "suffix" {
		typed = "accept"
	}
	if s.e.Body != nil && (typed != "field" || s.format == "text/plain") { // text/plain does not describe the body
		typed = "accept"
		a.fields = append(a.fields, field{"Content-Type", apispec.JSON})
	}
	switch typed {
	case "suffix":
		a.path += "." + suffixes[s.format]
	case "parameter":
		pair("content-type", s.format)
		a.fields = append(a.fields, field{"Accept", "*/*"})
	case "accept":
		a.fields = append(a.fields, field{"Accept", s.format})
	case "field":
		a.fields = append(a.fields, field{"Content-Type", s.format})
	}
	if s.format == apispec.JSONP && s.call != "" {
		call := s.call
		if h.call != "" {
			call = h.call
		}
		pair("callback", call)
	}
	if h.slash {
		a.path += "/"
	}
	pairs = append(pairs, h.steer...)
	if h.order != 0 && !slices.ContainsFunc(s.query, func(q apispec.Value) bool { return repeated(s, q.Name) }) {
		rand.New(rand.NewPCG(h.order, 2)).Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })
	}
	a.query = strings.Join(pairs, h.sep)
	if s.e.Body != nil {
		a.body = s.json(h)
	}
	return a
}

// absent reports whether the catalogue treats a value as an omitted parameter.
func absent(p *apispec.Param, value string) bool {
	if p.Type == apispec.Boolean {
		return value == p.Default || p.Default != "1" && (value == "0" || value == "")
	}
	return p.Default != "" && (value == p.Default || p.CaseBlind && strings.EqualFold(value, p.Default))
}

func repeated(s intent, name string) bool {
	n := 0
	for _, q := range s.query {
		if q.Name == name {
			n++
		}
	}
	return n > 1
}

// folded converts a case-insensitive value to upper case if upper is set.
func folded(e *apispec.Endpoint, name, value string, upper bool) string {
	if p, ok := e.Param(name); ok && p.CaseBlind && upper {
		return strings.Map(func(c rune) rune {
			if 'a' <= c && c <= 'z' { // the catalogue defines case folding only for ASCII
				return c - 'a' + 'A'
			}
			return c
		}, value)
	}
	return value
}

func (s intent) json(h spelling) string {
	var members []string
	if s.e.Body.ListOf != "" {
		list, _ := json.Marshal(s.list)
		members = append(members, quoted(s.e.Body.ListOf)+":"+string(list))
	}
	for _, m := range s.member {
		members = append(members, quoted(m.Name)+":"+m.Value)
	}
	if !h.loose {
		return "{" + strings.Join(members, ",") + "}"
	}
	slices.Reverse(members)
	return "\n{ " + strings.Join(members, " ,\t") + "} "
}

func quoted(s string) string {
	b, _ := json.Marshal(s)
	return string(b)
}

// escaped percent-encodes reserved characters. If more is set, it also encodes random unreserved ones.
func escaped(r *rand.Rand, s string, more, plus bool) string {
	var b strings.Builder
	for i := range len(s) {
		c := s[i]
		plain := 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || strings.IndexByte("-_.~:,", c) >= 0
		switch {
		case c == ' ' && plus:
			b.WriteByte('+')
		case plain && !(more && r.IntN(4) == 0):
			b.WriteByte(c)
		case more && r.IntN(2) == 0:
			fmt.Fprintf(&b, "%%%02x", c)
		default:
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	return b.String()
}

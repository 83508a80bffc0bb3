package cachekeys

import (
	"math/rand/v2"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/apispec"
)

// pair is a test case: a request and its mutation.
type pair struct {
	a, b     rawRequest
	mutation string
	keep     bool // the mutation must keep the key
}

// pair derives case n from the seed. Its two requests differ, and net/http accepts both.
func (v *values) pair(seed, n uint64, catalogue *apispec.Catalogue) (p pair) {
	r := rand.New(rand.NewPCG(seed, n))
	e := &catalogue.Endpoints[n%uint64(len(catalogue.Endpoints))]
	if n := r.IntN(3 * len(v.rich)); n < len(v.rich) { // favour endpoints with a body or aliases
		e = v.rich[n]
	}
	for {
		p = v.anyPair(r, e)
		_, oka := p.a.request()
		_, okb := p.b.request()
		if (oka && okb || p.keep) && p.a.String() != p.b.String() {
			return p
		}
	}
}

func (v *values) anyPair(r *rand.Rand, e *apispec.Endpoint) pair {
	s, h := v.draw(r, e), drawHand(r)
	if chance(r, 0.3) { // the first of a pair is not always plain
		pick(r, equivalentMutations).change(v, r, &s, &h)
	}
	switch x := r.Float64(); {
	case x < 0.55:
		k := pick(r, equivalentMutations)
		p := pair{mutation: k.name, keep: !v.ambiguous(s)}
		g, t := h, s.clone()
		k.change(v, r, &t, &g)
		if chance(r, 0.3) {
			also := pick(r, equivalentMutations)
			also.change(v, r, &t, &g)
			p.mutation += " and " + also.name
		}
		p.a, p.b = write(s, h), write(t, g)
		return p
	case x < 0.75:
		o := pick(r, distinctMutations)
		t := s.clone()
		o.change(v, r, &t)
		return pair{write(s, h), write(t, h), o.name, false}
	default:
		o := pick(r, oddities)
		if s.e.Body != nil && chance(r, 0.6) {
			o = pick(r, oddBodies)
		}
		a := write(s, h)
		p := pair{a, o.change(r, a), o.name, false}
		if chance(r, 0.5) { // both requests are unusual
			p.a = o.change(r, a)
		}
		if chance(r, 0.2) {
			also := pick(r, oddities)
			p.b, p.mutation = also.change(r, p.b), p.mutation+" and "+also.name
		}
		return p
	}
}

// equivalentMutations change a request's spelling but not its meaning.
var equivalentMutations = []struct {
	name   string
	change func(*values, *rand.Rand, *intent, *spelling)
}{
	{"separator", func(_ *values, r *rand.Rand, _ *intent, h *spelling) {
		h.sep = pick(r, []string{"&", ";&", ";", "&&;"})
	}},
	{"order", func(_ *values, r *rand.Rand, s *intent, h *spelling) { h.order, h.loose = 1+r.Uint64(), true }},
	{"defaults written", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.spelled = true }},
	{"empty for false", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.spelled, h.empty = true, true }},
	{"alias of the path", func(_ *values, r *rand.Rand, _ *intent, h *spelling) { h.pattern = 1 + r.IntN(3) }},
	{"alias of a parameter", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.aliases = true }},
	{"other spelling of the type", func(_ *values, r *rand.Rand, _ *intent, h *spelling) { h.typed = pick(r, typings) }},
	{"case", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.upper = true }},
	{"escapes", func(_ *values, r *rand.Rand, _ *intent, h *spelling) { h.escape, h.plus = 1+r.Uint64(), chance(r, 0.5) }},
	{"callback", func(_ *values, r *rand.Rand, s *intent, h *spelling) {
		switch {
		case s.format == apispec.JSONP && s.call != "" && chance(r, 0.5):
			s.format, s.call = apispec.JSON, ""
		case s.format == apispec.JSON && s.e.Offers(apispec.JSONP) && s.e.Offers(apispec.JSON):
			s.format, s.call = apispec.JSONP, "f"
		}
		h.call = pick(r, []string{"g", "jQuery19_2", "this.x", strings.Repeat("a", apispec.MaxCallback)})
	}},
	{"steering", func(_ *values, r *rand.Rand, _ *intent, h *spelling) {
		h.steer = append(slices.Clip(h.steer), pick(r, []string{"redirect=no", "redirect=force", "mirror-prefer=asia",
			"mirror-avoid=useast,asia", "Redirect=no", "redirect=content-type="}))
		h.ignoredHeaders = append(slices.Clip(h.ignoredHeaders),
			pick(r, []field{{"Mirror-Prefer", "asia"}, {"Mirror-Avoid", "europe"}, {"Cookie", "redirect_mirror=no"}}))
	}},
	{"JSON written loosely", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.loose = true }},
	{"slash at the end", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.slash = true }},
	{"HEAD", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.head = true }},
	{"ignored headers", func(_ *values, r *rand.Rand, _ *intent, h *spelling) {
		h.ignoredHeaders = append(slices.Clip(h.ignoredHeaders), pick(r, ignoredHeaders), pick(r, ignoredHeaders))
	}},
	{"coding", func(_ *values, r *rand.Rand, _ *intent, h *spelling) {
		h.ignoredHeaders = append(slices.Clip(h.ignoredHeaders),
			field{"Accept-Encoding", pick(r, []string{"gzip", "identity", "gzip;q=0.5, *;q=0"})})
	}},
	{"host", func(_ *values, r *rand.Rand, _ *intent, h *spelling) {
		h.host = pick(r, []string{"europe.test:8080", "EUROPE.test", "127.0.0.1", "[::1]:8080", "evil.example", "rest.test"})
		// avoids a redirect
		h.ignoredHeaders = append(slices.Clip(h.ignoredHeaders), field{"X-Requested-With", "XMLHttpRequest"})
	}},
	{"HTTP/1.0", func(_ *values, _ *rand.Rand, _ *intent, h *spelling) { h.protocol = "HTTP/1.0" }},
}

// ignoredHeaders do not affect any API response.
var ignoredHeaders = []field{
	{"Accept-Language", "fr"}, {"Accept-Charset", "latin1"}, {"Origin", "http://evil.example"}, {"Referer", "http://x/"},
	{"User-Agent", "mirrornet-health"},
	{"X-Forwarded-For", "203.0.113.9"}, {"X-Forwarded-Host", "evil.example"}, {"X-Forwarded-Proto", "https"},
	{"X-Forwarded-Prefix", "/x"},
	{"Forwarded", "for=203.0.113.9;host=evil.example"}, {"X-Original-URL", "/info/ping"},
	{"X-Rewrite-URL", "/info/ping"}, {"X-HTTP-Method-Override", "POST"},
	{"Cookie", "session=1; lang=fr"}, {"DNT", "1"}, {"Sec-Fetch-Mode", "cors"}, {"X-Requested-With", "XMLHttpRequest"},
	{"Via", "1.1 proxy"},
	{"Content-Language", "fr"}, {"Prefer", "return=minimal"},
	{"Traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"},
	{"Cache-Control", "max-age=100"}, {"Pragma", "x"}, {"TE", "trailers"}, {"Save-Data", "on"}, {"X-Callback", "f"},
}

// distinctMutations change a request's meaning.
var distinctMutations = []struct {
	name   string
	change func(*values, *rand.Rand, *intent)
}{
	{"another path", func(v *values, r *rand.Rand, s *intent) { s.path = v.path(r, s.e, s.names) }},
	{"another format", func(_ *values, r *rand.Rand, s *intent) { s.format, s.call = pick(r, s.e.Formats), "" }},
	{"another value", func(v *values, r *rand.Rand, s *intent) {
		if i := queryParam(r, s.e); i >= 0 {
			p := &s.e.Params[i]
			s.query = append(slices.DeleteFunc(s.query, func(q apispec.Value) bool { return q.Name == p.Name }),
				apispec.Value{Name: p.Name, Value: v.value(r, p)})
		}
	}},
	{"true for false", func(_ *values, r *rand.Rand, s *intent) {
		for _, p := range s.e.Params {
			if p.Type == apispec.Boolean && chance(r, 0.5) {
				s.query = append(slices.DeleteFunc(s.query, func(q apispec.Value) bool { return q.Name == p.Name }),
					apispec.Value{Name: p.Name, Value: pick(r, []string{"1", "yes", "00", "false"})})
			}
		}
	}},
	{"a parameter twice", func(v *values, r *rand.Rand, s *intent) {
		if i := queryParam(r, s.e); i >= 0 {
			p := &s.e.Params[i]
			for range 2 {
				s.query = append(s.query, apispec.Value{Name: p.Name, Value: pick(r, []string{v.value(r, p), p.Default, "", "0"})})
			}
		}
	}},
	{"an empty value", func(_ *values, r *rand.Rand, s *intent) {
		if i := queryParam(r, s.e); i >= 0 {
			s.query = append(s.query, apispec.Value{Name: s.e.Params[i].Name})
		}
	}},
	{"another batch", func(v *values, r *rand.Rand, s *intent) {
		if s.e.Body != nil {
			s.list = v.elements(r, s.e, s.path)
		}
	}},
	{"another order of the batch", func(_ *values, r *rand.Rand, s *intent) {
		r.Shuffle(len(s.list), func(i, j int) { s.list[i], s.list[j] = s.list[j], s.list[i] })
	}},
	{"an element twice", func(_ *values, r *rand.Rand, s *intent) {
		if len(s.list) > 0 {
			s.list = append(s.list, pick(r, s.list))
		}
	}},
	{"another option in the body", func(v *values, r *rand.Rand, s *intent) {
		if s.e.Body != nil {
			p := &s.e.Body.Fields[r.IntN(len(s.e.Body.Fields))]
			if p.Name != s.e.Body.ListOf {
				s.member = slices.DeleteFunc(s.member, func(m apispec.Value) bool { return m.Name == p.Name })
				s.member = append(s.member,
					apispec.Value{Name: p.Name, Value: pick(r, []string{quoted(v.value(r, p)), "null", "false", "true", "0",
						"1", "1.0", `""`, `{"a": 1}`, `{"a":1}`, `[ ]`, `[]`, `[1, "x"]`, `[1,"x"]`})})
			}
		}
	}},
}

func queryParam(r *rand.Rand, e *apispec.Endpoint) int {
	var list []int
	for i := range e.Params {
		if e.Params[i].In == apispec.InQuery {
			list = append(list, i)
		}
	}
	if len(list) == 0 {
		return -1
	}
	return pick(r, list)
}

package batches

import (
	"encoding/json"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/upstreamtest"
)

func decode(text []byte) (value any) {
	json.Unmarshal(text, &value)
	return value
}

// samePost reports whether a record is the POST that e's group would send, whatever its IDs.
func samePost(ix *apispec.Index, e *Element, record upstreamtest.Record) bool {
	path, query, _ := strings.Cut(record.Path, "?")
	r, _, ok := ix.Resolve("POST", path, query, http.Header{"Accept": {apispec.JSON}})
	if !ok || r.Target() != e.Target {
		return false
	}

	recorded, _ := decode([]byte(*record.Body)).(map[string]any)
	own := decode(e.Body(nil)).(map[string]any)
	ids, _ := recorded[e.Rule.list].([]any)
	own[e.Rule.list] = ids

	return slices.Contains(ids, any(e.ID)) && reflect.DeepEqual(recorded, own)
}

// Each endpoint and option needs a recorded GET and POST that agree, and no pair may disagree.
func TestRulesAgainstRecordings(t *testing.T) {
	if race.Enabled {
		t.Skip("it only computes, on one goroutine")
	}

	ix := upstreamtest.Index(t)

	var gets, posts []upstreamtest.Record
	for _, record := range upstreamtest.Records(t) {
		switch {
		case record.Text == nil || record.Response["content-type"] != apispec.JSON:
		case record.Method == "GET":
			gets = append(gets, record)
		case record.Method == "POST" && record.Status == 200 && record.Body != nil:
			posts = append(posts, record)
		}
	}

	type usage struct {
		rule   *Rule
		option string
	}

	shown := map[usage]bool{}
	for _, get := range gets {
		path, query, _ := strings.Cut(get.Path, "?")
		r, _, ok := ix.Resolve("GET", path, query, http.Header{"Content-Type": {apispec.JSON}})
		if !ok || ElementOf(r) == nil {
			continue
		}

		e := ElementOf(r)
		for _, post := range posts {
			if !strings.Contains(*post.Body, e.ID) || !samePost(ix, e, post) {
				continue
			}

			ids := e.Rule.Elements([]byte(*post.Body))
			portions, _ := e.Rule.Split(ids, post.Status, []byte(*post.Text))
			if portions == nil {
				continue
			}

			switch portion := portions[slices.Index(ids, e.ID)]; {
			case !portion.AnswersGet():
			case !reflect.DeepEqual(decode(portion.Body), decode([]byte(*get.Text))):
				t.Errorf("%s differs from its part of %s", get.ID, post.ID)
			default:
				shown[usage{e.Rule, ""}] = true
				for _, option := range r.Query {
					shown[usage{e.Rule, option.Name + "=" + option.Value}] = true
				}
			}
		}
	}

	for id, rule := range rules {
		for _, option := range slices.Concat([]string{""}, rule.inBody, rule.inQuery) {
			if rule.combines != nil && !shown[usage{rule, option}] {
				t.Errorf("no recording shows that %s %s can be combined", id, option)
			}
		}
	}
}

func TestOnlyShortIntervalsAreCombined(t *testing.T) {
	for text, want := range map[string]bool{
		"X:1000..2000:-1": true, "6:1-100000": true, "6:1-100001": false, "6:9..1": false, "MT": false,
		"6:9..9": true, "6:200001:300000:1": true,
	} {
		if shortInterval(text) != want {
			t.Errorf("%s: want %v", text, want)
		}
	}
}

func TestSplit(t *testing.T) {
	for _, c := range []struct {
		path       string
		status     int
		text, want string // want has the portions of a and b; ? marks a guess, and ! one that is no GET's response
		exact      bool
	}{
		{"/lookup/id", 200, `{"a":{"id":"a"},"b":null}`, `{"id":"a"}||`, true},
		{"/lookup/id", 200, `{"a":{"id":"a"}}`, `{"id":"a"}||`, false},
		{"/lookup/id", 200, `{"a":{"error":"x"},"b":null}`, `||`, false},
		{"/lookup/id", 400, `{"a":null,"b":null}`, ``, false},
		{"/sequence/id", 200, `[{"query":"b"}]`, `|{"query":"b"}|`, true},
		{"/sequence/id", 200, `[{"query":"a"},{"query":"a"}]`, `![{"query":"a"},{"query":"a"}]||`, true},
		{"/sequence/id", 200, `{"error":"x"}`, "", false},
		{"/sequence/id", 404, `{"error":"No results found"}`, "||", true},
		{"/sequence/id", 404, `{"error":"page not found"}`, "", false},
		{"/vep/{species}/id", 200, `[{"input":"a"}]`, `[{"input":"a"}]||`, true},
		{"/vep/{species}/hgvs", 200, `[{"input":"a"},{"input":"b","warning_codes":["not_annotated"]}]`, "", false},
		{"/vep/{species}/id", 200, `[{"input":"a"},{"input":"7:100:C:A"}]`, "", false},
		{"/archive/id", 200, `[{"id":"a"},{"id":"a"}]`, `?{"id":"a"}|?|`, false},
		{"/archive/id", 200, `[{"id":"c"}]`, "?|?|", false},
		{"/archive/id", 200, `null`, "||", true},
		{"/variation/{species}", 200, `{"a":{"name":"a"},"c":{"name":"c"}}`, `{"name":"a"}|!{"name":"c"}|`, true},
		{"/variation/{species}", 200, `{"c":{"name":"c"}}`, `?{"name":"c"}|?|`, true},
		{"/variation/{species}", 200, `{"a":{"name":"a"}}`, `{"name":"a"}|?|`, true},
		{"/variation/{species}", 200, `{"a":{"name":"a"},"c":7}`, `{"name":"a"}|?|`, false},
		{"/variation/{species}", 200, `null`, "", false},
		{"/lookup/id", 404, ``, "", false},
		{"/lookup/symbol/{species}", 200, `{"a":{"id":"a"}}`, `{"id":"a"}||`, true},
		{"/lookup/symbol/{species}", 200, `{"a":{"id":"a"},"c":{"id":"c"}}`, `{"id":"a"}||`, false},
		{"/sequence/id", 200, `[{"query":"a"},{"id":"b"}]`, `{"query":"a"}|?|`, false},
		{"/variation/{species}", 200, `{}`, `||`, true},
		{"/variation/{species}", 200, `{"error":"x"}`, "", false},
	} {
		got := ""
		portions, exact := RuleOf(c.path).Split([]string{"a", "b"}, c.status, []byte(c.text))
		for _, p := range portions {
			got += map[bool]string{true: "?"}[p.Guessed] + map[bool]string{true: "!"}[p.BatchOnly] + string(p.Body) + "|"
		}

		if exact != c.exact || got != c.want {
			t.Errorf("%s %s: got %s, %v", c.path, c.text, got, exact)
		}
	}
}

func FuzzSplit(f *testing.F) {
	f.Add([]byte(`{"a":{"id":"a"},"b":null,"ids":["a","a"]}`))
	f.Add([]byte(`[{"id":"a","query":"a","input":"a"},7]`))

	f.Fuzz(func(t *testing.T, body []byte) {
		for _, rule := range rules {
			portions, _ := rule.Split(append(rule.Elements(body), "z"), http.StatusOK, body)
			for _, p := range portions {
				if len(p.Body) > 0 && !json.Valid(p.Body) {
					t.Errorf("invalid JSON %q", p.Body)
				}
			}
		}
	})
}

package elements_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/apispec"
)

// split parses a POST to /id. edit may change the catalogue's endpoints.
func split(t *testing.T, query, body string, edit func(get, post *apispec.Endpoint)) *elements.Batch {
	t.Helper()

	option := func(name string) apispec.Param {
		return apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.String}
	}
	id := apispec.Param{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}
	formats := []string{apispec.JSON, apispec.JSONP, apispec.XML}

	get := apispec.Endpoint{ID: "get", Method: "GET", Path: "/id/{id}", Formats: formats,
		Params: []apispec.Param{id, option("a"), option("unlisted")}}
	post := apispec.Endpoint{ID: "post", Method: "POST", Path: "/id", Formats: formats,
		Params: []apispec.Param{option("a"), option("unlisted"), option("post_only")},
		Body: &apispec.Body{ListOf: "ids", Safe: true, Fields: []apispec.Param{{Name: "a"}, {Name: "body_only"}},
			Elements: &apispec.Elements{Get: "get", Param: "id", Join: apispec.JoinObject, Limit: 4}}}
	literal := apispec.Endpoint{ID: "all", Method: "GET", Path: "/id/all", Formats: formats}
	if edit != nil {
		edit(&get, &post)
	}

	index, err := apispec.NewIndex(&apispec.Catalogue{Endpoints: []apispec.Endpoint{get, post, literal}})
	if err != nil {
		t.Fatal(err)
	}
	req, _, _ := index.Resolve("POST", "/id", query, http.Header{"Content-Type": {apispec.JSON}})
	return elements.Split(index, req, elements.Fields([]byte(body)))
}

func TestSplit(t *testing.T) {
	const whole, one = "", `{"ids":["A"]}`
	longest, longQuery := strings.Repeat("Z", 256), "a="+strings.Repeat("x", 2048-len("/id?a="))

	for _, c := range []struct{ query, body, want string }{
		{"", `{"ids":["B","A_1.2","B","a?b c"]}`, "/id/B /id/A_1.2 /id/a%3Fb%20c"},
		{"", `{"ids":["A"],"a":true}`, "/id/A?a=1"},
		{"", `{"ids":["A"],"a":12}`, "/id/A?a=12"},
		{"", `{"ids":["A"],"a":"x"}`, "/id/A?a=x"},
		{"", `{"ids":["` + longest + `"]}`, "/id/" + longest},
		{longQuery, one, "/id/A?" + longQuery},
		{longQuery + "x", one, whole},
		{"post_only=1", one, whole},
		{"unknown=1", one, whole},
		{"a=1", `{"ids":["A"],"a":1}`, whole},
		{"", `{"ids":["A"],"a":[1]}`, whole},
		{"", `{"ids":["A"],"a":{}}`, whole},
		{"", `{"ids":["A"],"unlisted":1}`, whole},
		{"", `{"ids":["A"],"body_only":1}`, whole},
		{"", `{"ids":["` + longest + `Z"]}`, whole},
		{"", `{"ids":["A","B","C","D","E"]}`, whole},
		{"", `{"ids":["A","all"]}`, whole},
		{"", `{"ids":["A"," "]}`, whole},
		{"", `{"ids":["A","0"]}`, whole},
		{"", `{"ids":["A",1]}`, whole},
		{"", `{"ids":"A"}`, whole},
		{"", `{"ids":[]}`, whole},
	} {
		got := whole
		if b := split(t, c.query, c.body, nil); b != nil {
			got = strings.Join(b.Targets, " ")
		}
		if got != c.want {
			t.Errorf("%.50s %.50s: got %.80q, want %.80q", c.query, c.body, got, c.want)
		}
	}

	empty := split(t, "a=", one, nil).Targets
	for _, value := range []string{"false", "null"} {
		if got := split(t, "", `{"ids":["A"],"a":`+value+`}`, nil).Targets; got[0] != empty[0] {
			t.Errorf("the option %s gives %s, want %s", value, got, empty)
		}
	}
}

func TestOnlyJSONIsSplit(t *testing.T) {
	req := split(t, "", `{"ids":["A"]}`, nil).Request

	for _, c := range []struct {
		format, callback string
		want             bool
	}{{apispec.JSONP, "f", true}, {apispec.JSONP, "", false}, {apispec.XML, "f", false}} {
		req.Format, req.Callback = c.format, c.callback
		if elements.Declared(req) != c.want {
			t.Errorf("%+v: got the opposite", c)
		}
	}
}

func TestInvalidDeclarationIsNotSplit(t *testing.T) {
	for name, edit := range map[string]func(get, post *apispec.Endpoint){
		"unsafe":       func(_, post *apispec.Endpoint) { post.Body.Safe = false },
		"unknown join": func(_, post *apispec.Endpoint) { post.Body.Elements.Join = "sum" },
		"other path":   func(get, _ *apispec.Endpoint) { get.Path = "/other/{id}" },
		"case blind":   func(get, _ *apispec.Endpoint) { get.Params[0].CaseBlind = true },
		"no JSON":      func(get, _ *apispec.Endpoint) { get.Formats = []string{apispec.XML} },
	} {
		if split(t, "", `{"ids":["A"]}`, edit) != nil {
			t.Errorf("%s: the batch is split", name)
		}
	}
}

func TestJoin(t *testing.T) {
	object, list := apispec.JoinObject, apispec.JoinList
	named := apispec.Elements{Join: object, NameField: "n"}

	for _, c := range []struct {
		rule          apispec.Elements
		results, want string // results are those of b, a<" and c
	}{
		{apispec.Elements{Join: object}, "1|2|", `{"a<\"":2,"b":1}`},
		{apispec.Elements{Join: object, Null: true}, "1||3", `{"a<\"":null,"b":1,"c":3}`},
		{apispec.Elements{Join: object, Empty: "[]"}, "||", "[]"},
		{apispec.Elements{Join: object}, "||", ""},
		{apispec.Elements{Join: list}, "[1,2]\n|[]|{}", "[1,2,1,2,{}]"},
		{named, `{"x":0,"n":"z"}|{"n":"y"}|{"n":"y"}`, `{"y":{"n":"y"},"z":{"x":0,"n":"z"}}`},
		{named, `{"x":0}|{"n":"y"}|`, ""},
		{named, `["n","y"]||`, ""},
	} {
		c.rule.Get, c.rule.Param, c.rule.Limit = "get", "id", 4
		b := split(t, "", `{"ids":["b","a<\"","b","c"]}`, func(_, post *apispec.Endpoint) { post.Body.Elements = &c.rule })

		var results [][]byte
		for result := range strings.SplitSeq(c.results, "|") {
			results = append(results, []byte(result))
		}

		for way, join := range map[string]func(*elements.Joiner) ([]byte, error){
			"at once":      func(j *elements.Joiner) ([]byte, error) { return j.AppendAll(nil) },
			"byte by byte": func(j *elements.Joiner) ([]byte, error) { return io.ReadAll(iotest.OneByteReader(j)) },
		} {
			var got []byte
			joiner, err := b.NewJoiner(func(i int) ([]byte, error) { return results[i], nil })
			if err == nil {
				got, err = join(joiner)
			}
			if string(got) != c.want || (err == nil) != (c.want != "") {
				t.Errorf("%+v, joined %s: got %s, %v", c, way, got, err)
			}
		}
	}
}

func TestResultsSurviveTheWire(t *testing.T) {
	for length, coding := range map[int]string{1: "", 4 << 10: "zstd"} {
		sent := []elements.Result{
			{ID: "A", Header: http.Header{"Etag": {"1"}, "Via": {"a", "b"}}, Body: make([]byte, length)},
			{ID: "B", BatchOnly: true, Header: http.Header{"Via": {"a", "b"}}, Body: []byte{}},
			{ID: "C", Header: http.Header{"Via": {"c"}}, Body: []byte("3")},
		}
		var e elements.Encoder
		for _, r := range sent {
			e.Add(r)
		}

		w := httptest.NewRecorder()
		e.Respond(w)
		if got := w.Header().Get("Content-Encoding"); got != coding {
			t.Errorf("%d bytes have the coding %q, want %q", len(e.Bytes), got, coding)
		}

		content, stated := elements.Content(w.Result())
		body, _ := io.ReadAll(content)
		got, err := elements.Decode(body, 3)
		if err != nil || !reflect.DeepEqual(got, sent) || stated != int64(len(e.Bytes)) {
			t.Errorf("%d bytes, stated as %d: got %.200s, %v", len(e.Bytes), stated, fmt.Sprint(got), err)
		}
	}
}

func TestNoCacheStoresResultsOrARefusal(t *testing.T) {
	var e elements.Encoder

	for status, send := range map[int]func(http.ResponseWriter){200: e.Respond, 204: elements.Decline} {
		w := httptest.NewRecorder()
		send(w)

		if w.Code != status || w.Header().Get("Cache-Control") != "no-store" {
			t.Errorf("got %d with %v, want %d", w.Code, w.Header(), status)
		}
	}
}

func TestMalformedResults(t *testing.T) {
	const valid = "\x01A\x03get\x011\x00"

	fields := func(n int) (text string) {
		for i := range n {
			text += fmt.Sprintf("\x02%02d\x01v", i)
		}
		return strings.TrimSuffix(valid, "\x00") + text + "\x00"
	}

	for text, want := range map[string]bool{
		valid: true, valid + valid: false, valid[:4]: false, valid[:8]: false, fields(64): true, fields(65): false,
		"\x01A\x03put\x011\x00": false, "\x01A\x03get\x00\x00": false,
	} {
		if _, err := elements.Decode([]byte(text), 1); (err == nil) != want {
			t.Errorf("%.30q: got %v", text, err)
		}
	}
}

package origin

import (
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// In this table, refused is a substring of the expected error.
func TestReadBody(t *testing.T) {
	for _, tc := range []struct{ name, contentType, body, ids, refused string }{
		{"object", "application/json", `{"ids": ["a"]}`, `["a"]`, ""},
		{"saved with a byte-order mark", "application/json", "\xEF\xBB\xBF" + `{"ids": ["a"]}`, `["a"]`, ""},
		{"saved as UTF-16", "application/json", "\xFF\xFE" + strings.Join(strings.Split(`{"ids": ["a"]}`, ""), "\x00") +
			"\x00", `["a"]`, ""},
		{"only a byte-order mark", "application/json", "\xEF\xBB\xBF", "", ""},
		{"nothing", "application/json", " \n", "", ""},
		{"another type", "text/plain", `{"ids": ["a"]}`, `["a"]`, ""},
		{"form", "application/x-www-form-urlencoded", "ids=a", "", ""},
		{"multipart form", "multipart/form-data; boundary=x", `{"ids": ["a"]}`, "", ""},
		{"list", "application/json", "[]", "", "must be a JSON object"},
		{"null", "application/json", "null", "", "must be a JSON object"},
		{"broken", "application/json", `{"ids":`, "", "is not JSON"},
		{"duplicate key", "application/json", `{"ids": ["a"], "ids": []}`, "", `"ids" twice`},
		{"duplicate after a surrogate", "application/json", `{"ids": ["\ud800"], "\u0069ds": []}`, "", `"ids" twice`},
		{"nested duplicate key", "application/json", `{"ids": [{"x": 1, "y": "x", "x": 2}]}`, "", `"x" twice`},
		{"a name in several objects", "application/json", `{"ids": [{"x": "x"}, {"x": {"x": 1}}]}`,
			`[{"x": "x"}, {"x": {"x": 1}}]`, ""},
	} {
		r := httptest.NewRequest("POST", "/", strings.NewReader(tc.body))
		r.Header.Set("Content-Type", tc.contentType)
		body, err := readBody(r)
		switch {
		case tc.refused == "" && err != nil:
			t.Errorf("%s: %v", tc.name, err)
		case tc.refused != "" && (err == nil || !strings.Contains(err.Error(), tc.refused)):
			t.Errorf("%s: %v, want one with %q", tc.name, err, tc.refused)
		case string(body["ids"]) != tc.ids:
			t.Errorf("%s: %s, want %s", tc.name, body["ids"], tc.ids)
		}
	}
}

// The first of several values wins, and 0 counts as absent for an enum.
func TestCheckParams(t *testing.T) {
	e := &apispec.Endpoint{
		Params: []apispec.Param{{Name: "format", In: apispec.InQuery, Type: apispec.Enum, Allowed: []string{"full"}}},
	}
	for query, fine := range map[string]bool{"": true, "format=": true, "format=0": true, "format=full;format=x": true,
		"format=x;format=full": false, "format=x": false} {
		if err := checkParams(apispec.Request{Endpoint: e, Query: apispec.ParseQuery(query)}); (err == nil) != fine {
			t.Errorf("%s: %v", query, err)
		}
	}
}

func TestEachValueOfARepeatedParameterIsChecked(t *testing.T) {
	e := &apispec.Endpoint{Params: []apispec.Param{
		{Name: "f", In: apispec.InQuery, Type: apispec.Enum, Allowed: []string{"a", "b"}, Repeated: true, Required: true}}}

	for query, fine := range map[string]bool{"f=a;f=b": true, "f=;f=b": true, "f=a;f=b;f=x": false, "f=;f=": false} {
		if err := checkParams(apispec.Request{Endpoint: e, Query: apispec.ParseQuery(query)}); (err == nil) != fine {
			t.Errorf("%s: %v", query, err)
		}
	}
}

func TestValuesOfABodyAreCountedOutsideItsStrings(t *testing.T) {
	for separators, want := range map[int]bool{maxValues - 1: false, maxValues: true} {
		if hasTooManyValues([]byte(`{"a,\",":`+strings.Repeat(",", separators-1))) != want {
			t.Errorf("%d separators: want %v", separators, want)
		}
	}
}

func TestMessagesOfWrongValues(t *testing.T) {
	for name, want := range map[string]string{
		"format": "The format 'x' is not an understood encoding",
		"mask":   "'x' is not an allowed value for masking",
		"filter": "Unknown filter option 'x'",
	} {
		if err := checkValue(&apispec.Param{Name: name, Type: apispec.Enum}, "x"); err == nil || err.Error() != want {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzBody(f *testing.F) {
	f.Add([]byte(`{"ids":["a"]}`))
	f.Add([]byte(` null `))
	f.Add([]byte(`[{}]`))
	f.Add([]byte(`{"a":1}{`))
	f.Fuzz(func(t *testing.T, b []byte) {
		body, err := parseBody(b)
		if (body == nil) == (err == nil) {
			t.Errorf("%q: %v, %v", b, body, err)
		}
	})
}

package idlist

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
)

const formType = "application/x-www-form-urlencoded"

var spec = &apispec.Body{ListOf: "ids", MaxItems: 4, PlainList: true}

func idsIn(t *testing.T, batch []byte) []string {
	var object struct{ IDs []string }
	if err := json.Unmarshal(batch, &object); err != nil {
		t.Fatalf("%q: %v", batch, err)
	}
	return object.IDs
}

var lists = map[string]struct{ body, want string }{
	"Unix":                     {"A\nB\n", "A|B"},
	"Windows":                  {"\ufeffA\r\n\r\n B \r\n\x1a", "A|B"},
	"old Mac":                  {"A\rB", "A|B"},
	"UTF-16":                   {"\xff\xfeA\x00\r\x00\n\x00B\x00", "A|B"},
	"comments and lost cells":  {"# mine, new\nA\n#N/A\n", "A|#N/A"},
	"characters of a form":     {"A+B%20\nC=D&E\n", "A+B%20|C=D&E"},
	"TSV":                      {"A\t1,5\nB\t2,5\n", "A|B"},
	"CSV":                      {"gene,note\n\"A\",\"x; y\nz\"\n,\n\"B,1\",2\n", "gene|A|B,1"},
	"semicolons":               {"sep=;\nARG5,6;1,5\nB;2,5\n", "ARG5,6|B"},
	"title above a table":      {"My genes\n\nA,1\nB,2\n", "My genes|A|B"},
	"names with a comma":       {"ARG5,6\nADE5,7\nACT1\n", "ARG5,6|ADE5,7|ACT1"},
	"one row and empty cells":  {"A;B\n;\n", "A|B"},
	"one row":                  {"A, B,C\n", "A|B|C"},
	"stray quotes":             {"\"A\n\"B\"\nC\"\n", "\"A|B|C\""},
	"R's numbers of rows":      {"\"\",\"x\"\n\"1\",\"A\"\n\"2\",\"B\"\n", "x|A|B"},
	"pandas's numbers of rows": {",gene\n0,A\n1,B\n", "gene|A|B"},
	"IDs as names of rows":     {",mean\nA,5\n673,6\n", "A|673"},
	"empty first column":       {"\tA\n\tB\n", "A|B"},
	"numbers":                  {"1\n2\n", "1|2"},
	"Latin-1 beside the IDs":   {"A\tcaf\xe9\nB\t\n", "A|B"},
	"JSON":                     {` {"ids": ["A"]}`, "A"},
}

func TestLists(t *testing.T) {
	for name, c := range lists {
		batch, err := AsJSON(spec, formType, []byte(c.body))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		got := strings.Join(idsIn(t, batch), "|")
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestRefusals(t *testing.T) {
	for _, c := range []struct{ contentType, body, want string }{
		{formType, "ids=A&ids=B", "form"},
		{"multipart/form-data; boundary=x", "--x\r\n\r\nA\r\n--x--", "form"},
		{formType, "\x1f\x8b\x08\x00", "not text"},
		{"Multipart/Form-Data", "--x\r\n\r\nA\r\n--x--", "form"},
		{formType, "PK\x03\x04", "not text"},
		{formType, "A\n\"x\",\"y\nz\"\ncaf\xe9\n", "Line 4"},
		{formType, "A\n\"B\nC\"\n", "Line 2"},
		{formType, strings.Repeat("ENSG1", 300), "curl -d"},
		{formType, "A\nB\nC\nD\nE\n", "more than 4"},
		{formType, "A,B,C,D,E", "more than 4"},
		{"text/csv", ",gene\n3,A\n673,B\n", "no title"},
	} {
		_, err := AsJSON(spec, c.contentType, []byte(c.body))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.40q: got %v, want %q", c.body, err, c.want)
		}
	}
}

// A list is refused, or its IDs are few enough and survive being written as CSV.
func FuzzAsJSON(f *testing.F) {
	for _, c := range lists {
		f.Add([]byte(c.body))
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		batch, err := AsJSON(spec, formType, body)
		if err != nil || slices.Equal(batch, body) {
			return
		}

		ids := idsIn(t, batch)
		var csv strings.Builder
		for _, id := range ids {
			csv.WriteString(`"` + strings.ReplaceAll(id, `"`, `""`) + "\"\t\n")
		}

		again, err := read(csv.String(), spec.MaxItems)
		if err != nil || !slices.Equal(again, ids) {
			t.Errorf("%q has the IDs %q, which are read again as %q, %v", body, ids, again, err)
		}
	})
}

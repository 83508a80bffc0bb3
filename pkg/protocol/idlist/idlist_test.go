package idlist

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"mirrornet/pkg/protocol/apispec"
)

const (
	formType = "application/x-www-form-urlencoded"
	mostIDs  = 6
)

// request returns a request to an endpoint that splits items.
func request(column string) apispec.Request {
	return apispec.Request{
		Endpoint: &apispec.Endpoint{
			Params: []apispec.Param{{Name: ColumnParam, In: apispec.InQuery}},
			Body:   &apispec.Body{ListOf: "ids", MaxItems: mostIDs, PlainList: true},
		},
		Query: apispec.Values{{Name: ColumnParam, Value: column}},
	}
}

func idsIn(t *testing.T, batch Batch) []string {
	var object struct{ IDs []string }
	if err := json.Unmarshal(batch.JSON, &object); err != nil {
		t.Fatalf("%q: %v", batch.JSON, err)
	}
	return object.IDs
}

// sharedCase is a text with its reading, or with words of its refusal. TestPastedIDs gives the same cases to the
// dashboard's script. R and pandas wrote the texts that are named after a call of theirs.
type sharedCase struct {
	Name, Text, Column string
	IDs                []string
	Note, Refused      string
}

func sharedCases(t testing.TB) (cases []sharedCase) {
	text, err := os.ReadFile("testdata/cases.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &cases); err != nil {
		t.Fatal(err)
	}
	return cases
}

// savedForms returns a text as several systems save it.
func savedForms(text string) map[string]string {
	windows := strings.ReplaceAll(text, "\n", "\r\n")
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(windows) // the text is valid

	return map[string]string{
		"Unix": text, "Windows": "\ufeff" + windows, "old Mac": strings.ReplaceAll(text, "\n", "\r"), "UTF-16": utf16,
	}
}

// titleOfList matches the part of a note that the dashboard words by itself.
var titleOfList = regexp.MustCompile(`^title=".*"(?:, )?`)

func TestSharedCases(t *testing.T) {
	for _, c := range sharedCases(t) {
		for form, text := range savedForms(c.Text) {
			batch, err := AsJSON(request(c.Column), formType, []byte(text))
			batch.Note = titleOfList.ReplaceAllString(batch.Note, "")

			switch {
			case c.Refused != "" && (err == nil || !strings.Contains(err.Error(), c.Refused)):
				t.Errorf("%s, %s: got %s %v, want a refusal with %q", c.Name, form, batch.JSON, err, c.Refused)
			case c.Refused != "":
				continue
			case err != nil:
				t.Errorf("%s, %s: got %v, want %q", c.Name, form, err, c.IDs)
			case !slices.Equal(idsIn(t, batch), c.IDs) || batch.Note != c.Note:
				t.Errorf("%s, %s: got %q (%s), want %q (%s)", c.Name, form, idsIn(t, batch), batch.Note, c.IDs, c.Note)
			}
		}
	}
}

// These bodies and choices cannot come from the dashboard.
func TestBodies(t *testing.T) {
	longest := strings.Repeat("A", longestID)

	for _, c := range []struct{ column, body, want string }{
		{"", ` {"ids": ["A"]}`, "A"},
		{"", "A\tcaf\xe9 au lait\nB\t\n", "A|B"},
		{"", longest, longest},
		{"", longest + "," + longest, longest + "," + longest},
		{"", "A\nB\nC\nD\nE\nF\n", "A|B|C|D|E|F"},
		{"", "Sample,Gene\nliver,BRAF\nlung,TP53\n", "Gene|BRAF|TP53"},
		{"", "Sample ID,Gene\nS001,BRAF\nHG00096,TP53\n", "Gene|BRAF|TP53"},
		{"", "SNP\tP\tGene\nrs113488022\t1e-9\tBRAF\n", "Gene|BRAF"},
		{"", "Drug,Name,Gene\nDB08881,vemurafenib,BRAF\n", "Gene|BRAF"},
		{"", "Drug,Entrez ID\nvemurafenib,673\nolaparib,142\n", "Entrez ID|673|142"},
		{"", "target,symbol\nYAL001C,TFC3\nYAL002W,NA\n", "symbol|TFC3|NA"},
		{"", "target,Gene\nENST00000288602,BRAF\n", "ENST00000288602"},
		{"", "Drug target,Symbol\nENSG00000157764,BRAF1\nENSG00000141510,NA\n", "ENSG00000157764|ENSG00000141510"},
		{"Hit", "sample,hit\ns1,BRAF\n", "BRAF"},
		{"gene", "lfc\tgene\n1\t1.5\tBRAF\n", "gene|BRAF"},
		{"hit", "hit\nCYCB1;2\nCDKA;1\n", "CYCB1;2|CDKA;1"},
		{"hit", "hit\nheat shock\ncold shock\n", "heat shock|cold shock"},
	} {
		batch, err := AsJSON(request(c.column), formType, []byte(c.body))
		if err != nil || strings.Join(idsIn(t, batch), "|") != c.want {
			t.Errorf("%.40q, column %q: got %.80s %v, want %.40s", c.body, c.column, batch.JSON, err, c.want)
		}
	}
}

func TestRefusals(t *testing.T) {
	for _, c := range []struct{ contentType, column, body, want string }{
		{formType, "", "ids=A&ids=B", "form"},
		{"multipart/form-data; boundary=x", "", "--x\r\n\r\nA\r\n--x--", "form"},
		{"Multipart/Form-Data", "", "--x\r\n\r\nA\r\n--x--", "form"},
		{formType, "", "\x1f\x8b\x08\x00", "not text"},
		{formType, "", "PK\x03\x04", "not text"},
		{formType, "", "A\nB\n\x00", "line 3"},
		{formType, "", "A,1\n\"x\",\"y\nz\"\ncaf\xe9,2\n", "Line 4"},
		{formType, "", strings.Repeat("A", longestID+1), "curl -d"},
		{formType, "", "A\nB\nC\nD\nE\nF\nG\n", "more than 6"},
		{"text/csv", "", ",hit\n3,A\n673,B\n", "Set input_column to the title or number"},
		{"text/csv", "", "Sample,Genes\nliver,673\nlung,142\n", "Column 1 or column 2"},
		{"text/csv", "", "Sample,ID\nliver,1\nlung,2\n", "Column 1 or column 2"},
		{"text/csv", "3", "gene,lfc\nA,1.5\n", "no column '3'"},
		{"text/csv", "symbol", "gene,lfc\nA,1.5\n", "begin: 1 (gene: A), 2 (lfc: 1.5)"},
		{"text/csv", "2", "A\nB\n", "a list without such a column"},
		{apispec.JSON, "2", `{"ids": ["1"]}`, "arrived as JSON"},
	} {
		_, err := AsJSON(request(c.column), c.contentType, []byte(c.body))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.40q, column %q: got %v, want %q", c.body, c.column, err, c.want)
		}
	}
}

// A text is refused, or its items are few enough and survive being written as a column.
func FuzzAsJSON(f *testing.F) {
	for _, c := range sharedCases(f) {
		f.Add([]byte(c.Text), c.Column)
	}

	f.Fuzz(func(t *testing.T, body []byte, column string) {
		batch, err := AsJSON(request(column), formType, body)
		if err != nil || slices.Equal(batch.JSON, body) {
			return
		}
		if strings.Map(printableASCII, batch.Note) != batch.Note {
			t.Errorf("%q has the note %q, which is no value of a header", body, batch.Note)
		}

		ids := idsIn(t, batch)
		table := "sep=\t\nhit\tlfc\n"
		for _, id := range ids {
			table += `"` + strings.ReplaceAll(id, `"`, `""`) + "\"\t1.5\n"
		}
		if len(ids) == 0 || strings.Contains(table, `\"`) { // R's escape makes such a cell ambiguous
			return
		}

		again, err := AsJSON(request("hit"), formType, []byte(table))
		if err != nil || !slices.Equal(idsIn(t, again), ids) {
			t.Errorf("%q has the IDs %q, which are read again as %s, %v", body, ids, again.JSON, err)
		}
	})
}

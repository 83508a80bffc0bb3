package verdict

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

var emptyBodies = []string{"", "\n", "[]", "[ ]\n", "{}", "[{}]", `{"data":[]}`, `{"A" : null,"B\"":null}`,
	"{" + strings.Repeat(`"A":null,`, 999) + `"B":null}`,
	"--- []\n", "--- {}\n", "---\nmappings: []\n", "<opt>\n</opt>\n", "<opt><data/></opt>",
	`<?xml version="1.0"?>` + "\n" + `<seqXML seqXMLversion="0.4"></seqXML>`,
	"##gff-version 3\n##sequence-region 1 1 1000\n",
	ensemblPage + "<body><pre>--- []\n</pre></body></html>"}

var bodiesWithResults = []string{`[0]`, `[""]`, `{"ok":false}`, `{"A":null,"B":{"id":"B"}}`, `["a:"]`, `["null"]`,
	"ACGT", ">A\nACGT\n", "1\t10\t20\n", "---\n- id: A\n", "---\nid: A\n", `<opt><data id="A"/></opt>`,
	"<opt><data>A</data></opt>", "##gff-version 3\n1\tlab\tgene\t1\t9\t.\t+\t.\tID=A\n", "(A:1,B:2);",
	ensemblPage + "<body><pre>---\nid: A\n</pre></body></html>"}

func TestIsEmpty(t *testing.T) {
	for want, bodies := range map[bool][]string{true: emptyBodies, false: bodiesWithResults} {
		for _, body := range bodies {
			if got := IsEmpty([]byte(body)); got != want {
				t.Errorf("IsEmpty(%.80q) = %t, want %t", body, got, want)
			}
		}
	}
}

// For a JSON list or object, IsEmpty must agree with encoding/json on whether there is a value.
func FuzzIsEmpty(f *testing.F) {
	for _, bodies := range [][]string{emptyBodies, bodiesWithResults} {
		for _, body := range bodies {
			f.Add([]byte(body))
		}
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		got := IsEmpty(body)
		if !json.Valid(body) || (body[0] != '[' && body[0] != '{') {
			return
		}

		decoder, values := json.NewDecoder(bytes.NewReader(body)), 0
		decoder.UseNumber()
		for token, err := decoder.Token(); err == nil; token, err = decoder.Token() {
			_, isBracket := token.(json.Delim)
			isName := bytes.HasPrefix(bytes.TrimSpace(body[decoder.InputOffset():]), []byte(":"))
			if token != nil && !isBracket && !isName {
				values++
			}
		}

		if got != (values == 0) {
			t.Errorf("IsEmpty(%q) = %t, but it has %d values", body, got, values)
		}
	})
}

package apispec

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestTypeOfEachSuffix(t *testing.T) {
	types := map[string]string{
		"json": "application/json", "jsonp": "text/javascript", "xml": "text/xml", "yaml": "text/x-yaml",
		"txt": "text/plain", "fasta": "text/x-fasta", "seqxml": "text/x-seqxml+xml", "gff3": "text/x-gff3",
		"bed": "text/x-bed", "orthoxml": "text/x-orthoxml+xml", "phyloxml": "text/x-phyloxml+xml",
		"nh": "text/x-nh", "nhx": "text/x-nhx",
	}
	for suffix, want := range types {
		if path, got := CutExtension("/a.1."+suffix, "", nil); path != "/a.1" || got != want {
			t.Errorf("%s: %s as %s, want %s", suffix, path, got, want)
		}
	}
	if len(Extensions()) != len(types) {
		t.Errorf("the suffixes are %v", Extensions())
	}
}

func TestSuffixStaysIfTheQueryNamesAType(t *testing.T) {
	for query, want := range map[string]string{
		"redirect=no;content-type=a": "/a.json", "redirect=no&Content-Type=a": "/a.json", "redirect=content-type=": "/a",
	} {
		if got, _ := CutExtension("/a.json", query, nil); got != want {
			t.Errorf("%s: %s, want %s", query, got, want)
		}
	}
}

func TestOtherNamesOfAFormat(t *testing.T) {
	e := &Endpoint{Formats: []string{Newick, JSON, PhyloXML, OrthoXML}}
	for asked, want := range map[string]string{
		"text/x-json": JSON, "text/xml": PhyloXML, "text/x-phyloxml": PhyloXML, "text/x-phyloxml xml": PhyloXML,
		"text/x-orthoxml xml": OrthoXML,
	} {
		if got, unsupported := choose(e, []string{"a/b", asked, Newick}); got != want || unsupported {
			t.Errorf("%s: %s, want %s", asked, got, want)
		}
	}
}

func TestFormatOfAnError(t *testing.T) {
	for first, want := range map[string]string{
		JSON: JSON, XML: XML, YAML: YAML, HTML: HTML, Plain: JSON, "text/x-json": JSON, FASTA: XML,
	} {
		if got := ErrorFormat([]string{first, XML}); got != want {
			t.Errorf("%s before XML: %s, want %s", first, got, want)
		}
	}
}

func TestFormatsOfFiles(t *testing.T) {
	lines := &Endpoint{Formats: []string{NDJSON}}
	table := &Endpoint{Formats: lines.Formats, Columns: []Column{{}}}

	for format, want := range map[string][2]bool{ // whether it is streamed, and whether the query of a POST selects it
		"application/x-ndjson": {true, true}, "text/x-vcf": {true, true}, "text/tab-separated-values": {true, true},
		"text/csv": {false, true}, JSON: {},
	} {
		got := [2]bool{lines.Streams(format), slices.Contains(Asked("POST", format, "", nil), format)}
		if got != want || table.Streams(format) || new(Endpoint).Streams(format) {
			t.Errorf("%s: %v, want %v", format, got, want)
		}
	}
}

func TestContentTypeIgnoresCaseAndParameters(t *testing.T) {
	if got := Asked("GET", "", "", http.Header{"Content-Type": {"Text/XML ; a=b"}}); !slices.Equal(got, []string{XML}) {
		t.Errorf("%q", got)
	}
}

func TestCharactersThatATargetKeeps(t *testing.T) {
	const punctuation = " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"
	const want = "%20%21%22%23%24%25%26%27%28%29%2A%2B,-.%2F:%3B%3C%3D%3E%3F@%5B%5C%5D%5E_%60%7B%7C%7D~"
	if got := string(escape(nil, punctuation)); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}

func TestManyValuesKeepTheirOrder(t *testing.T) {
	var sent, a, b []string
	for i := range 20 {
		a, b = append(a, fmt.Sprint("a=", i)), append(b, fmt.Sprint("b=", i))
		sent = append(sent, b[i], a[i])
	}

	r, _, _ := canonicalIndex(t).Resolve("GET", "/thing/x", strings.Join(sent, "&"), nil)
	if got := r.Target(); got != "/thing/x?"+strings.Join(append(a, b...), "&") {
		t.Error(got)
	}
}

func TestStaleForIsInSeconds(t *testing.T) {
	if got := (Freshness{MaxAge: 1, StaleWhileRevalidate: 2, StaleIfError: 60}).StaleFor(); got != time.Minute {
		t.Error(got)
	}
}

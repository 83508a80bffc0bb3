package martquery

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

const (
	formType      = "application/x-www-form-urlencoded"
	multipartType = "multipart/form-data; boundary=B"
)

type sent struct{ method, target, contentType, body string }

func (s sent) translate(arrival Arrival) (*http.Request, []byte, error) {
	r := httptest.NewRequest(s.method, s.target, strings.NewReader(s.body))
	r.Header.Set("Content-Type", s.contentType)
	return Translate(r, []byte(s.body), arrival)
}

func multipartForm(document string) string {
	return "--B\r\nContent-Disposition: form-data; name=\"query\"\r\n\r\n" + document + "\r\n--B--\r\n"
}

func TestTransportsOfOneQuery(t *testing.T) {
	document := `<?xml version="1.0"?>` + valueFilter("a;b=c/d?,5%")
	escaped := url.QueryEscape(document)
	want := `<Query formatter="TSV"><Dataset name="d"><Filter name="f" value="5%,a;b=c/d?"/></Dataset></Query>`

	utf16 := "\xFF\xFE" + strings.Join(strings.Split(document, ""), "\x00") + "\x00"

	for name, s := range map[string]sent{
		"GET":                {"GET", ServicePath + "?redirect=no&query=" + escaped + "&requestid=x", "", ""},
		"HEAD":               {"HEAD", ServicePath + "/?query=" + escaped, "", ""},
		"wget":               {"GET", ServicePath + "?query=" + strings.ReplaceAll(document, " ", "%20"), "", ""},
		"form":               {"POST", ServicePath + "/", formType, "query=" + escaped},
		"multipart":          {"POST", ServicePath + "?", multipartType, multipartForm(document)},
		"UTF-16":             {"POST", ServicePath, formType, "query=" + url.QueryEscape(utf16)},
		"Perl":               {"POST", ServicePath, "", "query=" + document + "\n"},
		"the document alone": {"POST", ServicePath, "text/xml", document},
		"an empty POST":      {"POST", "/mart:80" + ServicePath + "?query=" + escaped, "", ""},
	} {
		r, body, err := s.translate(Arrival{})
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}

		var got struct{ Query string }
		err = json.Unmarshal(body, &got)
		if err != nil || got.Query != want || r.Method != "POST" || r.RequestURI != QueryPath {
			t.Errorf("%s: %s %s %s", name, r.Method, r.RequestURI, body)
		}
	}
}

func TestMetadataKeepsWhatItDependsOn(t *testing.T) {
	const registry = ServicePath + "?type=registry"
	prefixed := Arrival{Prefix: "/datasets/x"}

	for _, test := range []struct {
		target  string
		arrival Arrival
		want    string
	}{
		{ServicePath + "?type=version&mart=first&mart=second&type=registry", Arrival{}, "mart=first&type=version"},
		{ServicePath, Arrival{}, ""},
		{ServicePath + "?type=datasets&requestid=biomaRt&mart=m&dataset=d", Arrival{}, "mart=m&type=datasets"},
		{ServicePath + "?type=filters&mart=m&dataset=d&virtualSchema=default", prefixed, "dataset=d&type=filters"},

		{"http://H.test" + registry + "&host=other", Arrival{}, "host=h.test&path=" + ServicePath + "&port=80&type=registry"},
		{"http://h" + registry, Arrival{TLS: true}, "host=h&path=" + ServicePath + "&port=443&type=registry"},
		{"http://[::1]:81" + registry, prefixed, "host=[::1]&path=/datasets/x" + ServicePath + "&port=81&type=registry"},
		{"http://h:81/mart:443" + registry, prefixed,
			"host=h:81/datasets/x/mart&path=" + ServicePath + "&port=443&type=registry"},
		{"http://h:81/mart/GRCh37:80" + registry, prefixed,
			"host=h:81/datasets/x/mart/grch37&path=" + ServicePath + "&pin=grch37&port=80&type=registry"},
		{"http://h:81/mart/105" + registry + "&pin=116", prefixed,
			"host=h&path=/datasets/x/mart/105" + ServicePath + "&pin=105&port=81&type=registry"},
		{"http://h:81/mart:80/mart/105" + registry, prefixed,
			"host=h:81/datasets/x/mart&path=/mart/105" + ServicePath + "&pin=105&port=80&type=registry"},
		{"http://origin" + registry, Arrival{Forwarded: true}, "path=" + ServicePath + "&type=registry"},
	} {
		r, _, err := sent{method: "GET", target: test.target}.translate(test.arrival)
		if err != nil {
			t.Fatal(err)
		}

		got, _ := url.QueryUnescape(r.URL.RawQuery)
		if r.URL.Path != MetadataPath || got != test.want {
			t.Errorf("%s: %s, want %s", test.target, got, test.want)
		}
	}
}

func TestServicePaths(t *testing.T) {
	for path, want := range map[string]bool{
		ServicePath: true, ServicePath + "/": true, "/" + ServicePath: true,
		"/mart" + ServicePath: true, "/mart:443" + ServicePath + "/": true,
		"/mart/105": true, "/mart/grch37/": true, "/mart/105x" + ServicePath: false, "/mart/105" + QueryPath: false,
		QueryPath: false, MetadataPath: false, "/mart:x" + ServicePath: false, "/other" + ServicePath: false,
	} {
		if IsServicePath(path) != want {
			t.Errorf("%s: want %t", path, want)
		}
	}
}

func TestMovePort(t *testing.T) {
	for _, c := range [][4]string{
		{"x:80", ServicePath, "x", "/mart:80" + ServicePath},
		{"x", ServicePath, "x", ServicePath},
		{"x:80", "/info/ping", "x:80", "/info/ping"},
	} {
		if dataset, path := MovePort(c[0], c[1]); dataset != c[2] || path != c[3] {
			t.Errorf("%q: %s %s", c, dataset, path)
		}
	}
}

func TestHeadGetsOnlyTheLengthOfAnError(t *testing.T) {
	client := httptest.NewRecorder()
	w := NewWriter(client, httptest.NewRequest("HEAD", ServicePath, nil))
	w.WriteHeader(503)
	w.Write([]byte(`{"error":`))
	w.Write([]byte(`"busy"}`))
	w.Finish()

	if client.Code != 503 || client.Body.Len() > 0 || client.Header().Get("Content-Length") != "4" {
		t.Errorf("%d %v %s", client.Code, client.Header(), client.Body)
	}
}

func TestHundredThousandVersionedIDsFit(t *testing.T) {
	ids := make([]string, 100_000)
	for i := range ids {
		ids[i] = fmt.Sprintf("ENSMUST%011d.10", i)
	}

	form := "query=" + url.QueryEscape(valueFilter(strings.Join(ids, ",")))
	_, body, err := sent{"POST", ServicePath, formType, form}.translate(Arrival{})
	if err != nil || bytes.Count(body, []byte("ENSMUST")) != len(ids) {
		t.Errorf("%d bytes, %v", len(body), err)
	}
}

func TestRequestsThatCannotBePassedOn(t *testing.T) {
	for names, s := range map[string]sent{
		"too long":   {"POST", ServicePath, formType, "query=" + strings.Repeat("<", MaxBytes)},
		"UTF-8":      {"GET", ServicePath + "?type=filters&dataset=%FF", "", ""},
		"multipart":  {"POST", ServicePath, multipartType, multipartForm(inDataset(""))[:70]},
		"its form":   {"POST", ServicePath, formType, "query=a&x=" + strings.Repeat("a", MaxRequestBytes-9)},
		"or dataset": {"GET", ServicePath + "?type=filters&dataset=" + strings.Repeat("a", 2*MaxValueBytes), "", ""},
		"form field": {"POST", ServicePath, formType, "xml=1"},
	} {
		_, _, err := s.translate(Arrival{})
		if err == nil || !strings.Contains(err.Error(), names) {
			t.Errorf("%s: %v", names, err)
		}
	}
}

func TestWriter(t *testing.T) {
	const refusal = `{"error":"x <NOT> FOUND"}`

	var zipped bytes.Buffer
	z := gzip.NewWriter(&zipped)
	z.Write([]byte(refusal))
	z.Close()

	for _, test := range []struct {
		status       int
		coding, body string
		want         string
	}{
		{200, "", "a\tb\n", "200 a\tb\n"},
		{400, "", refusal, "200 " + errorPrefix + "x <NOT> FOUND"},
		{400, "gzip", zipped.String(), "200 " + errorPrefix + "x <NOT> FOUND"},
		{400, "zstd", string(zstd.EncodeTo(nil, []byte(refusal))), "200 " + errorPrefix + "x <NOT> FOUND"},
		{400, "", `{"error":"Problem retrieving x"}`, "200 Problem retrieving x"},
		{413, "", refusal, "200 " + errorPrefix + "x <NOT> FOUND"},
		{404, "gzip", refusal, "404 Not Found"},
		{429, "", "{}", "429 Too Many Requests"},
		{503, "", refusal, "503 x <NOT> FOUND"},
		{502, "", "<html>", "502 Bad Gateway"},
	} {
		client := httptest.NewRecorder()
		w := NewWriter(client, httptest.NewRequest("GET", ServicePath, nil))
		w.Header().Set("Content-Encoding", test.coding)
		w.WriteHeader(test.status)
		w.Write([]byte(test.body))
		http.NewResponseController(w).Flush()
		w.Finish()

		header := client.Result().Header
		got := fmt.Sprint(client.Code, " ", client.Body)
		isText := header.Get("Content-Type") == "text/plain; charset=utf-8" && header.Get("Content-Encoding") == ""
		if got != test.want || !isText {
			t.Errorf("%d %s: %q %v, want %q", test.status, test.coding, got, header, test.want)
		}
	}
}

// A translation that is sent as a request of the service again must not change.
func FuzzTranslate(f *testing.F) {
	f.Add("type=registry", "", "")
	f.Add("", formType, "query="+url.QueryEscape(spellings["biomaRt"]))
	f.Add("", multipartType, multipartForm(spellings["by hand"]))

	f.Fuzz(func(t *testing.T, rawQuery, contentType, body string) {
		r := httptest.NewRequest("POST", ServicePath, nil)
		r.URL.RawQuery = rawQuery
		r.Header.Set("Content-Type", contentType)

		_, first, err := Translate(r, []byte(body), Arrival{})
		if err != nil || first == nil {
			return
		}

		var content struct{ Query string }
		if err := json.Unmarshal(first, &content); err != nil {
			t.Fatal(err)
		}
		if _, err := Parse(content.Query); err != nil {
			return
		}

		_, second, err := sent{"POST", ServicePath, formType, "query=" + url.QueryEscape(content.Query)}.translate(Arrival{})
		if err != nil || !bytes.Equal(first, second) {
			t.Fatalf("%s became %s, %v", first, second, err)
		}
	})
}

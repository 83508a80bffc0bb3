package verdict

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/upstreamtest"
)

func response(status int, contentType string) *http.Response {
	return &http.Response{StatusCode: status, Header: http.Header{"Content-Type": {contentType}}}
}

func TestOf(t *testing.T) {
	const page = "<!DOCTYPE html><p>Back soon"

	for _, tt := range []struct {
		status       int
		format, body string
		want         Verdict
	}{
		{400, apispec.JSON, `{"error":"ID 'x' not found"}`, Answer},
		{400, apispec.JSON, `{"error":"Could not connect to database homo_sapiens_core_115_38"}`, DatabaseError},
		{400, apispec.JSON, `{"error":"DBD::mysql::st execute failed"}`, DatabaseError},
		{400, apispec.JSON, `{"error":"Can't call method \"close\" on unblessed reference"}`, DatabaseError},
		{400, apispec.JSON, `{"error":"Can not find internal name for species 'human'"}`, Doubtful},
		{400, apispec.JSON, `{"error":"Cannot connect to core database for wibble!"}`, Doubtful},
		{400, apispec.JSON, `{"error":"Unable to parse HGVS notation 'x': Could not connect to database"}`, DatabaseError},
		{400, apispec.JSON, `{"error":"Cannot run '` + strings.Repeat("SELECT ", 900) + `': DBI connect"}`, DatabaseError},
		{200, apispec.JSON, `{"error":"Too many connections"}`, DatabaseError},
		{200, apispec.JSON, `{"description":"lost connection"}`, Answer},
		{200, apispec.JSON, `{"id":`, WrongFormat},
		{200, apispec.JSON, ``, WrongFormat},
		{200, apispec.JSON, page, WrongFormat},
		{200, apispec.FASTA, page, WrongFormat},
		{404, apispec.JSON, page, WrongFormat},
		{404, apispec.JSON, `404 page not found`, Doubtful},
		{304, apispec.JSON, ``, Answer},
		{408, apispec.JSON, ``, ServerError},
		{410, apispec.JSON, ``, DatabaseError},
		{415, apispec.JSON, page, Answer},
		{500, apispec.JSON, ``, ServerError},
		{501, apispec.JSON, ``, Answer},
		{200, apispec.JSON, `Content-Type application/json had a problem with your request`, Doubtful},
		{200, apispec.JSON, ensemblPage, Doubtful},
		{200, apispec.FASTA, ensemblPage, Answer},
		{200, apispec.FASTA, ">x\nACGT\n", Answer},
		{200, apispec.HTML, `<p>Back soon`, Doubtful},
		{404, apispec.FASTA, page, Doubtful},
		{400, apispec.FASTA, `no such ID`, Answer},
		{200, apispec.XML, "<opt></opt>\n", Answer},
		{200, apispec.PhyloXML, `<opt></op`, Doubtful},
		{400, apispec.XML, `no such ID`, Answer},
		{302, apispec.JSON, ``, Redirected},
		{502, apispec.JSON, page, ServerError},
	} {
		if got := Of(response(tt.status, tt.format), []byte(tt.body), true, tt.format); got != tt.want {
			t.Errorf("%d %s: %d, want %d", tt.status, tt.body, got, tt.want)
		}
	}
}

func TestStartOfALongBodyMayEndAnywhere(t *testing.T) {
	for format, start := range map[string]string{apispec.JSON: `{"id":`, apispec.XML: `<opt a="`} {
		if got := Of(response(200, format), []byte(start), false, format); got != Answer {
			t.Errorf("%s: %d", start, got)
		}
	}
}

func TestPageOfAnOriginIsAnAnswer(t *testing.T) {
	resp := response(200, apispec.HTML)
	resp.Header.Set("Ensembl-Release", "115")
	if got := Of(resp, []byte("<!doctype html>"), true, apispec.HTML); got != Answer {
		t.Errorf("got %d", got)
	}
}

func TestSaysNotFound(t *testing.T) {
	for message, want := range map[string]bool{
		"ID 'x' not found": true, "No valid lookup found": true, "Could not fetch x": true, "x does not exist": true,
		"Page not found": false, "Something bad": false, strings.Repeat(" ", Searched) + "not found": false,
	} {
		if SaysNotFound([]byte(message)) != want {
			t.Errorf("%.40q: want %v", message, want)
		}
	}
}

// The recorded server lacked only a VEP cache. None of its other responses below 500 may count as a failure.
func TestRecordedResponsesAreAnswers(t *testing.T) {
	if race.Enabled {
		t.Skip("it only computes, on one goroutine")
	}

	ix := upstreamtest.Index(t)

	for _, record := range upstreamtest.Records(t) {
		header := http.Header{}
		for name, value := range record.Headers {
			header.Set(name, value)
		}

		path, query, _ := strings.Cut(record.Path, "?")
		r, _, ok := ix.Resolve(record.Method, path, query, header)
		if !ok || record.Text == nil || record.Status >= 500 || record.Method == http.MethodHead {
			continue
		}

		// A mirror always names the format. Without one, Ensembl responds with a page.
		namesFormat := header.Get("Accept") == r.Format || header.Get("Content-Type") == r.Format ||
			strings.Contains(query, "content-type="+r.Format)
		if !namesFormat || strings.Contains(*record.Text, "ERROR: Cache directory") {
			continue
		}

		resp := response(record.Status, record.Response["content-type"])
		if got := Of(resp, []byte(*record.Text), true, r.Format); got.Failed() {
			t.Errorf("%s (%s): verdict %d for %d %.160q", record.ID, record.Path, got, record.Status, *record.Text)
		}
	}
}

func FuzzOf(f *testing.F) {
	f.Add(200, []byte(`{"error":"x"}`), apispec.JSON)
	f.Fuzz(func(t *testing.T, status int, body []byte, format string) {
		if got := Of(response(status, format), body, true, format); status > 501 && !got.Failed() {
			t.Errorf("status %d: verdict %d", status, got)
		}
	})
}

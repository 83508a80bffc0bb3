package verdict

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/origin"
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
		{302, apispec.JSON, ``, Redirected},
		{502, apispec.JSON, page, ServerError},
	} {
		if got := Of(response(tt.status, tt.format), []byte(tt.body), true, tt.format); got != tt.want {
			t.Errorf("%d %s: %d, want %d", tt.status, tt.body, got, tt.want)
		}
	}
}

// The recorded server lacked only a VEP cache. None of its other responses below 500 may count as a failure.
func TestRecordedResponsesAreAnswers(t *testing.T) {
	if testing.Short() {
		t.Skip("long: reads all recordings")
	}

	catalogue, err := origin.Catalogue(origin.Config{Modules: all.Modules()})
	if err != nil {
		t.Fatal(err)
	}
	ix, err := apispec.NewIndex(catalogue)
	if err != nil {
		t.Fatal(err)
	}

	for _, record := range goldentest.Records(t) {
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

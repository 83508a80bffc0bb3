package admin

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/transport/reqguard"
)

func postPurge(t *testing.T, authorization, body string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest("POST", "http://localhost/purge", strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", authorization)
	purged := false
	h := New(reqguard.Guard{Token: fixed("ours")})
	h.Purge(func(_ *http.Request, request purge.Request) (rollout.Receipt, error) {
		purged = true
		return rollout.Receipt{ID: strings.Join(request.Tags, "+")}, request.Validate()
	})
	h.ServeHTTP(w, r)
	if purged != (w.Code == http.StatusOK) {
		t.Errorf("%.80q: status %d, purged %v", body, w.Code, purged)
	}
	return w
}

func TestPurge(t *testing.T) {
	const ours = "Bearer ours"
	for _, tt := range []struct {
		authorization, body string
		status              int
		want                string
	}{
		{ours, "\ufeff" + `{"tags": ["a", "b"]}`, 200, "a+b"},
		{"", `{"all": true}`, 403, "Bearer TOKEN"},
		{"Bearer theirs", `{"all": true}`, 403, "Bearer TOKEN"},
		{ours, `{"tags": ["a", ""]}`, 400, "tags[1]: the tag is empty"},
		{ours, `{"tags": [` + strings.Repeat(`"id:ENSG",`, 1e6) + `"a"]}`, 413, "split the purge"},
		{ours, `{"tags": "a"}`, 400, "unexpected string in tags"},
		{ours, `{"all": true, "sotf": true}`, 400, "sotf"},
		{ours, `{"tags": ["a"]} {"tags": ["b"]}`, 400, "text follows"},
		{ours, ``, 400, "it is empty"},
		{ours, `{}`, 400, "nothing to purge"},
	} {
		if w := postPurge(t, tt.authorization, tt.body); w.Code != tt.status || !strings.Contains(w.Body.String(), tt.want) {
			t.Errorf("%.80q: got %d %s, want %d %s", tt.body, w.Code, w.Body, tt.status, tt.want)
		}
	}
}

func FuzzPurge(f *testing.F) {
	f.Add(`{"urls": ["/a?b"], "prefixes": ["/c"], "soft": true}`)
	f.Fuzz(func(t *testing.T, body string) { postPurge(t, "Bearer ours", body) })
}

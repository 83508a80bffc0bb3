package admin

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/transport/reqguard"
)

func TestPromote(t *testing.T) {
	h := New(reqguard.Guard{Token: fixed("ours")})
	h.Promote(func(_ *http.Request, request PromoteRequest) (status.Promotion, error) {
		if request.Origin > 2 {
			return status.Promotion{}, errors.New("no such origin")
		}
		return status.Promotion{Origin: request.Origin}, nil
	})

	for _, tt := range []struct {
		token, body string
		status      int
		want        string
	}{
		{"ours", `{"origin": 2}`, 200, `"origin": 2`},
		{"ours", `{"origin": 3}`, 422, "no such origin"},
		{"ours", `{"orign": 2}`, 400, "orign"},
		{"ours", ``, 400, "invalid body"},
		{"theirs", `{}`, 403, "Bearer TOKEN"},
	} {
		r, w := httptest.NewRequest("POST", "http://localhost/promote", strings.NewReader(tt.body)), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+tt.token)
		h.ServeHTTP(w, r)

		if w.Code != tt.status || !strings.Contains(w.Body.String(), tt.want) {
			t.Errorf("%q: got %d %s, want %d %s", tt.body, w.Code, w.Body, tt.status, tt.want)
		}
	}
}

// A body promotes an origin only if the response says so.
func FuzzPromote(f *testing.F) {
	for _, body := range []string{`{}`, `{"origin": 2, "dataset": "grch37"}`, `{"origin": 1e99}`, `null`,
		`{}{"origin": 2}`} {
		f.Add(body)
	}

	f.Fuzz(func(t *testing.T, body string) {
		promoted := false
		h := New(reqguard.Guard{Token: fixed("ours")})
		h.Promote(func(*http.Request, PromoteRequest) (status.Promotion, error) {
			promoted = true
			return status.Promotion{}, nil
		})

		r, w := httptest.NewRequest("POST", "http://localhost/promote", strings.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer ours")
		h.ServeHTTP(w, r)

		if promoted != (w.Code == http.StatusOK) || w.Code >= http.StatusInternalServerError {
			t.Errorf("promoted: %v; the response is %d %s", promoted, w.Code, w.Body)
		}
		if promoted && !json.Valid([]byte(body)) {
			t.Errorf("%q is not JSON, and promoted an origin", body)
		}
	})
}

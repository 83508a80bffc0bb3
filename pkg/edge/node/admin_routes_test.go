package node

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/gossip/revision"
)

func FuzzAdminBody(f *testing.F) {
	const limit = 200
	for _, seed := range []string{`[]`, `[{"content":"e30=","signature":""}]`, `[] []`, `[{"other":1}]`} {
		f.Add([]byte(seed))
	}

	f.Fuzz(func(t *testing.T, body []byte) {
		request := httptest.NewRequest(http.MethodPost, "/", bytes.NewReader(body))
		_, err := readJSON[[]revision.Signed](request, limit)

		acceptable := json.Valid(body) && len(body) <= limit
		if err == nil && !acceptable {
			t.Errorf("%q was accepted", body)
		}
	})
}

package node

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"mirrornet/pkg/admin"
)

func TestAdminTokenFollowsItsFile(t *testing.T) {
	const first, second = "the-first-long-token", "the-second-long-token"
	file := filepath.Join(t.TempDir(), "token")
	token := &adminToken{file: file, token: first, logger: slog.New(slog.DiscardHandler)}
	listener := admin.New(admin.Config{CurrentToken: token.current, Reload: func() error { return nil }})

	expect := func(state, valid string) {
		t.Helper()
		for _, given := range []string{"", "the-sec", first, second} {
			r := httptest.NewRequest(http.MethodPost, "http://localhost/reload", nil)
			r.RemoteAddr = "127.0.0.1:1"
			r.Header.Set("Authorization", "Bearer "+given)

			w := httptest.NewRecorder()
			listener.ServeHTTP(w, r)
			if (w.Code == http.StatusOK) != (given == valid) {
				t.Errorf("with the file %q, the token %q gets %d", state, given, w.Code)
			}
		}
	}

	expect("missing", first)
	for _, step := range [][2]string{{"", first}, {"the-sec", first}, {second + "\r\n", second}, {"\n", second}} {
		if err := os.WriteFile(file, []byte(step[0]), 0o600); err != nil {
			t.Fatal(err)
		}
		expect(step[0], step[1])
	}
}

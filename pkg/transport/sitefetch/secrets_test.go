package sitefetch

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

func TestSecretsOfAURLStayWithItsServer(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Referer() != "" || r.Header.Get("Authorization") != "" {
			t.Errorf("the other server got %v", r.Header)
		}
		http.NotFound(w, r)
	}))
	defer other.Close()

	for _, target := range []string{other.URL + "/?signature=hush", "/%zz?signature=hush"} {
		first := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", target)
			w.WriteHeader(http.StatusFound)
		}))
		defer first.Close()

		at, _ := url.Parse(first.URL + "/file?key=hush")
		at.User = url.UserPassword("hush", "hush")

		_, err := (&Client{Tries: 1}).Head(t.Context(), at)
		if err == nil || strings.Contains(fmt.Sprint(err), "hush") {
			t.Errorf("after a redirect to %s: %v", target, err)
		}
	}
}

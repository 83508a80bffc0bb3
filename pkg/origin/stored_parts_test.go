package origin

import (
	"context"
	"errors"
	"net/http"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl"
)

// aged gives the server's responses an age by their path, as a mirror does. After no-cache they have none.
func aged(server http.Handler, ages map[string]string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		age := ages[r.URL.Path]
		if age != "" && r.Header.Get("Cache-Control") != "no-cache" {
			w.Header().Set("Age", age)
		}
		server.ServeHTTP(w, r)
	})
}

// wantPurgeToReach checks that a response tells the age of its stored parts, and that no-cache renews them.
func wantPurgeToReach(t *testing.T, h http.Handler, request, age string) {
	t.Helper()

	for line, want := range map[string]string{request: age, request + " Cache-Control=no-cache": ""} {
		w := ask(h, line)
		if got := w.Header().Get("Age"); w.Code != http.StatusOK || got != want {
			t.Errorf("%s: got %d with the age %q, want %q", line, w.Code, got, want)
		}
	}
}

func TestSubstituteIsAsOldAsItsOldestPart(t *testing.T) {
	e := declare("GET /table/{id}", nil)
	e.Substitute = func(ctx context.Context, _ ensembl.Call, get ensembl.Upstream) (ensembl.Answer, error) {
		var part []int
		_ = get(ctx, "/unknown", &part) // a search goes on after "not found"
		return ensembl.Answer{Value: 1}, errors.Join(get(ctx, "/known", &part), get(ctx, "/new", &part))
	}

	server := &completeServer{bodies: map[string]string{"/table/a": "404 page not found", "/unknown": "400"}}
	for want, ages := range map[string]map[string]string{
		"100": {"/unknown": "100", "/known": "20"},
		"300": {"/unknown": "40", "/known": "300"},
		"0":   {"/known": "0"},
	} {
		h := mustNew(t, Config{Modules: moduleOf(e), Upstream: aged(server, ages)})
		wantPurgeToReach(t, h, "/table/a", want)
	}
}

func testAgeOfStoredParts(t *testing.T, genome *genomedb.Registry) {
	_, server := inFront(t, genome)
	server.bodies["/gene/human/h1?reads=funcgen"] = "400 not found"

	ages := map[string]string{"/id": "70", "/gene/human/h1": "80"}
	h := mustNew(t, Config{Genome: genome, Upstream: aged(server, ages)})
	h.SetFallbackRelease("115", "", []string{"110"})

	wantPurgeToReach(t, h, "/id q,y1", "70")
	wantPurgeToReach(t, h, "/gene/human/h1?reads=funcgen", "80")
}

package prefetch

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// An answerer returns the status and the body for a request. ids are those of a POST.
type answerer func(r *http.Request, ids []string) (status int, body string)

// run prefetches a list. It returns the result and the sorted requests. A POST shows its IDs and its special headers.
func run(t *testing.T, o Options, text string, answer answerer) (result Result, asked []string) {
	t.Helper()
	o.Index, o.Species, o.Upstream = index(), "human", &url.URL{}
	list, err := NewList(o)
	if err != nil || list.Read(t.Context(), "f", strings.NewReader(text)) != nil {
		t.Fatal("cannot read the list:", err)
	}

	var mu sync.Mutex
	mirror := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var batch struct{ IDs, Symbols []string }
		json.NewDecoder(r.Body).Decode(&batch)
		ids, line := append(batch.IDs, batch.Symbols...), r.RequestURI
		if r.Method == http.MethodPost {
			line = fmt.Sprintf("POST %s %s %s", line, strings.Join(ids, ""), r.Header.Get("Mirror-Elements"))
			line = strings.TrimSpace(line + strings.TrimSuffix(" "+r.Header.Get("Cache-Control"), "max-stale"))
		}

		mu.Lock()
		defer mu.Unlock()
		asked = append(asked, line)
		status, body := answer(r, ids)
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	})

	synctest.Test(t, func(t *testing.T) { result, err = Fetch(t.Context(), mirror, list, func(Counts) {}) })
	if err != nil {
		t.Fatal(err)
	}
	Sort(result.Problems)
	slices.Sort(asked)
	return result, asked
}

func TestBatchesFollowWhatTheServerTakes(t *testing.T) {
	const tooLarge = `{"error":"POST message too large. You have submitted 3 elements but a limit of 2 is in place."}`
	above := func(most, status int, body string) func(*http.Request, []string) (int, string) {
		return func(r *http.Request, ids []string) (int, string) {
			isOrdinary := status == http.StatusNoContent && r.Header.Get("Mirror-Elements") == ""
			if len(ids) > most && !isOrdinary {
				return status, body
			}
			return 200, "[]"
		}
	}
	needsKnown := func(_ *http.Request, ids []string) (int, string) {
		if strings.ToLower(ids[len(ids)-1]) == ids[len(ids)-1] {
			return 404, ""
		}
		return 200, "[]"
	}

	for _, c := range []struct {
		name, ids string // those in lower case are unknown
		post      answerer
		want      string
		problems  string // of batches
	}{
		{"a quarter of the limit", "MLKJIHGFEDCBAx", above(99, 0, ""), "A part|MLKJIHGFEDCB part|x part", ""},
		{"a stated limit", "ABC", above(2, 400, tooLarge), "AB part|ABC part|C part", ""},
		{"a proxy's limit", "ABC", above(2, 413, ""), "AB part|ABC part|C part", ""},
		{"stored whole", "ABC", above(2, 204, ""), "AB part|ABC|ABC part|C part", ""},
		{"never split", "Ax", above(0, 204, ""), "A|A part|x|x part", "f:1: POST /sequence/id for A: the mirror cannot " +
			"store it by element, so only a batch of this one ID will work"},
		{"a companion", "xABy", needsKnown, "AB part|xy part|xyA part no-cache", ""},
		{"no companion", "xy", needsKnown, "xy part", ""},
		{"rejected", "ABC", above(0, 400, "no"), "ABC part", "f:1: POST /sequence/id for A and 2 more: status 400: no"},
		{"failing", "A", above(0, 500, ""), "A part|A part|A part",
			"f:1: POST /sequence/id for A: status 500: Internal Server Error"},
	} {
		answer := func(r *http.Request, ids []string) (int, string) {
			switch {
			case r.Method == http.MethodPost:
				return c.post(r, ids)
			case strings.ToLower(r.URL.Path) == r.URL.Path:
				return 400, "unknown"
			}
			return 200, "{}"
		}
		lines := "/sequence/id/" + strings.Join(strings.Split(c.ids, ""), "\n/sequence/id/")
		result, asked := run(t, Options{}, lines, answer)

		posts := strings.ReplaceAll(strings.Join(asked[len(c.ids):], "|"), "POST /sequence/id ", "")
		problems := slices.DeleteFunc(result.Problems, func(p Problem) bool { return !strings.HasPrefix(p.Text, "POST") })
		if posts != c.want || fmt.Sprint(problems) != "["+c.problems+"]" || result.FailedBatches != len(problems) {
			t.Errorf("%s: sent %s, want %s; %v", c.name, posts, c.want, problems)
		}
	}
}

func TestOnlyGetsWithAnEqualPostBecomeBatches(t *testing.T) {
	lines := "/lookup/id/A?expand=1\n/lookup/id/B\n/lookup/id/C.xml\n/lookup/id/D?odd=1\n/lookup/id/E/more\n/xrefs/id/F"
	_, asked := run(t, Options{}, lines, func(*http.Request, []string) (int, string) { return 200, "{}" })

	if want := []string{"POST /lookup/id B part", "POST /lookup/id?expand=1 A part"}; !slices.Equal(asked[6:], want) {
		t.Errorf("%q, want %q", asked[6:], want)
	}
}

func TestLookupsOfAName(t *testing.T) {
	known := map[string]string{
		"/lookup/symbol/human/braf":  `{"id":"ENSG000001","display_name":"BRAF"}`,
		"/lookup/id/ENSG000001":      `{"id":"ENSG000001","display_name":"BRAF"}`,
		"/lookup/id/ENSG000002":      `{"id":"ENSG000002","display_name":"ensg000002"}`,
		"/lookup/id/YFL039C":         `{"id":"YFL039C","display_name":"yfl039c"}`,
		"/lookup/symbol/human/FBgn1": `{}`,
		"/variation/human/rs1":       `{"id":"rs1"}`,
	}
	for name, want := range map[string]string{
		"braf":         "/lookup/id/ENSG000001 /lookup/symbol/human/braf",
		"ENSG000001":   "/lookup/id/ENSG000001",
		"ENSG000001.3": "/lookup/id/ENSG000001 /lookup/id/ENSG000001 /lookup/id/ENSG000001.3",
		"ENSG000002":   "/lookup/id/ENSG000002 /lookup/symbol/human/ENSG000002",
		"YFL039C":      "/lookup/id/YFL039C /lookup/id/YFL039C /lookup/symbol/human/YFL039C",
		"FBgn1":        "/lookup/id/FBgn1 /lookup/symbol/human/FBgn1",
		"rs1":          "/variation/human/rs1",
	} {
		result, asked := run(t, Options{}, name, func(r *http.Request, _ []string) (int, string) {
			if body := known[r.RequestURI]; body != "" || r.Method == http.MethodPost {
				return 200, body
			}
			return 404, ""
		})

		gets := slices.DeleteFunc(asked, func(line string) bool { return line[0] != '/' })
		if strings.Join(gets, " ") != want || result.Counts != (Counts{Fetched: 1}) {
			t.Errorf("%s: %v, want %s; %+v", name, gets, want, result)
		}
	}
}

func TestOnlyGenesHavePages(t *testing.T) {
	result, asked := run(t, Options{Pages: true}, "ENST000001", func(*http.Request, []string) (int, string) {
		return 200, `{"id":"ENST000001","object_type":"Transcript"}`
	})
	if result.Pages > 0 || len(asked) != 2 {
		t.Errorf("%+v after %q", result, asked)
	}
}

func TestRetriesOfARequest(t *testing.T) {
	for _, c := range []struct {
		status int
		header http.Header
		want   string // the times and directives of the requests, and the counts
	}{
		{200, http.Header{"Cache-Status": {"edge; hit", "origin; stored"}}, "0s max-stale {1 0 0 0}"},
		{200, http.Header{"Cache-Status": {"edge; stored", "origin; hit"}}, "0s max-stale {0 1 0 0}"},
		{200, http.Header{"Cache-Control": {"no-store"}}, "0s max-stale {0 0 0 1}"},
		{404, http.Header{"Cache-Status": {"origin; hit"}}, "0s max-stale 0s  {0 0 1 0}"},
		{500, nil, "0s max-stale 1s max-stale 2s max-stale {0 0 0 1}"},
		{503, http.Header{"Retry-After": {"7"}}, "0s max-stale 7s max-stale 14s max-stale {0 0 0 1}"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, got := time.Now(), ""
			mirror := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				got += fmt.Sprint(time.Since(began), " ", r.Header.Get("Cache-Control"), " ")
				maps.Copy(w.Header(), c.header)
				w.WriteHeader(c.status)
			})

			result, _ := Fetch(t.Context(), mirror, numbered(1), func(Counts) {})
			got += fmt.Sprint(result.Counts)

			if got != c.want || result.Done() != 1 {
				t.Errorf("%d %v: %s, want %s", c.status, c.header, got, c.want)
			}
		})
	}
}

// Ensembl responds with 500 to some wrong IDs.
func TestServerIsDownAfterFiftyFailures(t *testing.T) {
	for _, c := range []struct {
		status, requests int
		want             error
	}{{502, 49, nil}, {502, 50, ErrServerDown}, {500, 50, nil}} {
		synctest.Test(t, func(t *testing.T) {
			mirror := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(c.status) })
			if _, err := Fetch(t.Context(), mirror, numbered(c.requests), func(Counts) {}); err != c.want {
				t.Errorf("%+v: %v", c, err)
			}
		})
	}
}

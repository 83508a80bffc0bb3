package main

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/command/datasource"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/origin/upstream/mirror"
	"mirrornet/pkg/test/sim/standin"
	"mirrornet/pkg/util/observe"
)

// openOffline serves a folder as origin serve --offline does.
func openOffline(t *testing.T, dir string) http.Handler {
	var flags datasource.UpstreamFlags
	set := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.Add(set)
	must(t, set.Parse([]string{"--offline", "--cache-dir", dir}))

	logger := slog.New(slog.NewTextHandler(t.Output(), nil))
	m, err := flags.Open(t.Context(), origin.Config{Logger: logger, Metrics: observe.NewMetrics("origin", "")}, nil)
	must(t, err)
	t.Cleanup(m.Close)

	return m
}

// askJSON sends a GET, or a POST if body is not empty.
func askJSON(h http.Handler, target, body string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, target, strings.NewReader(body))
	if body != "" {
		r.Method = http.MethodPost
	}
	r.Header.Set("Content-Type", "application/json")

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)

	return w
}

// unlimited makes a server send no rate limit headers, so that a mirror does not pace its requests.
var unlimited = standin.Config{PerSecond: -1, PerHour: 1e9}

// After a prefetch, each batch that the server answers gets the same results offline, whatever its grouping.
func TestPrefetchedBatchesWorkOffline(t *testing.T) {
	config := unlimited
	config.MaxPost = 2
	server := startSampleServer(t, config)

	const braf, brca2, noGene = "ENSG00000157764", "ENSG00000139618", "ENSG99999999999"
	transcripts := []string{"ENST00000288602", "ENST00000380152", "ENST99999999998", "ENST99999999999"}
	variants := []string{"rs699", "rs56116432", "rs999999998", "rs999999999"}

	for _, c := range []struct {
		path, option, listOf string
		inBody               bool // the body may hold the option
		ids                  []string
	}{
		{"/lookup/id", "expand=1", "ids", true, []string{braf, brca2, transcripts[0], noGene}},
		{"/lookup/id", "phenotypes=1", "ids", true, []string{braf, brca2, transcripts[0], noGene}},
		{"/lookup/symbol/human", "format=condensed", "symbols", true, []string{"BRAF", "BRCA2", "IRAK1", "NONE"}},
		{"/archive/id", "", "id", false, []string{braf, brca2, noGene}},
		{"/variation/human", "", "ids", false, variants},
		{"/variation/human", "phenotypes=1", "ids", false, variants},
		{"/vep/human/id", "canonical=1", "ids", true, variants},
		{"/sequence/id", "type=cds", "ids", true, transcripts},
		{"/sequence/id", "type=protein", "ids", true, transcripts},
		{"/sequence/region/human", "mask=soft", "regions", true, []string{"7:100..120", "7:200..220", "none:1..5"}},
	} {
		t.Run(c.path+"?"+c.option, func(t *testing.T) {
			t.Parallel()

			dir, target := t.TempDir(), c.path+"?"+c.option
			code, output := prefetchFrom(t.Context(), server, dir, strings.Join(c.ids, "\n"), "--endpoint", target)
			if code != 3 {
				t.Fatalf("exit code %d:\n%s", code, output)
			}
			offline := openOffline(t, dir)

			compare := func(target string, fields map[string]any) {
				body, _ := json.Marshal(fields)
				want, got := askJSON(server, target, string(body)), askJSON(offline, target, string(body))
				if want.Code == http.StatusOK && got.Body.String() != want.Body.String() {
					t.Errorf("%s %s: %d %.200s\nwant %.200s", target, body, got.Code, got.Body, want.Body)
				}
			}

			name, value, _ := strings.Cut(c.option, "=")
			for _, first := range c.ids {
				compare(target, map[string]any{c.listOf: []string{first}})

				for _, second := range c.ids {
					compare(target, map[string]any{c.listOf: []string{first, second}})
					if c.inBody {
						compare(c.path, map[string]any{c.listOf: []string{first, second}, name: value})
					}
				}
			}
		})
	}
}

func TestPrefetchedHGVSNamesWorkInAnyBatch(t *testing.T) {
	t.Parallel()

	const target = "/vep/human/hgvs?canonical=1"
	names := []string{"ENST00000288602:c.1799del", "7:g.43810del", "wibble", "7:g.43815del"}
	server, dir := startSampleServer(t, unlimited), t.TempDir()

	code, output := prefetchFrom(t.Context(), server, dir, strings.Join(names, "\n"), "--endpoint", target)
	if code != 3 {
		t.Fatalf("exit code %d:\n%s", code, output)
	}

	offline := openOffline(t, dir)
	for _, batch := range [][]string{{names[1]}, {names[3], names[0]}, {names[0], names[1], names[0]}} {
		body, _ := json.Marshal(map[string][]string{"hgvs_notations": batch})
		want, got := askJSON(server, target, string(body)), askJSON(offline, target, string(body))
		if got.Code != http.StatusOK || got.Body.String() != want.Body.String() {
			t.Errorf("%s: %d %.200s\nwant %.200s", body, got.Code, got.Body, want.Body)
		}
	}
}

func TestPrefetchReportsRejectedBatch(t *testing.T) {
	t.Parallel()

	config := unlimited
	config.Hook = func(r standin.Request) *standin.Fault {
		if r.Method != http.MethodPost {
			return nil
		}
		return &standin.Fault{Status: http.StatusBadRequest, ContentType: "application/json", Body: `{"error":"No."}`}
	}

	code, output := prefetchFrom(t.Context(), startSampleServer(t, config), t.TempDir(), "rs699\nrs56116432",
		"--endpoint", "/variation/human?phenotypes=1")
	if code != 1 || !strings.Contains(output, "stdin:1: POST /variation/human?phenotypes=1 for rs699 and 1 more") {
		t.Errorf("exit code %d:\n%s", code, output)
	}
}

// No pattern tells the symbols of every species from its stable IDs.
func TestPrefetchFindsNamesInEitherForm(t *testing.T) {
	t.Parallel()

	genes := map[string]string{ // the symbol of each ID
		"YBR160W": "CDC28", "YER069W": "ARG5,6", "YFL039C": "ACT1", "YAL069W": "YAL069W", "g1": "AT1G01010",
		"ENSG00000157764": "BRAF",
	}

	config := unlimited
	config.Origin = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "max-age=60")

		find := func(path, name string) any {
			for id, symbol := range genes {
				if (path == "/lookup/id" && name == id) || (path == "/lookup/symbol/yeast" && name == symbol) {
					return map[string]string{"id": id, "display_name": symbol}
				}
			}
			return nil
		}

		var batch map[string][]string
		if json.NewDecoder(r.Body).Decode(&batch) == nil {
			results := map[string]any{}
			for _, name := range append(batch["ids"], batch["symbols"]...) {
				results[name] = find(r.URL.Path, name)
			}
			json.NewEncoder(w).Encode(results)
			return
		}

		endpoint, id, _ := strings.CutLast(r.URL.Path, "/")
		result := find(endpoint, id)
		if result == nil {
			w.WriteHeader(http.StatusBadRequest)
			result = map[string]string{"error": "ID not found"}
		}
		json.NewEncoder(w).Encode(result)
	})

	server := standin.Start(config)
	defer server.Close()
	server.SetRelease(115, nil)

	dir := t.TempDir()
	const list = "CDC28\nARG5,6\nYFL039C\nYAL069W\nAT1G01010\nENSG00000157764.3\nNONE"
	code, output := prefetchFrom(t.Context(), server, dir, list, "--species", "yeast")
	if code != 3 || !strings.Contains(output, "6 fetched, 0 already stored, 1 unknown or refused, 0 failed") {
		t.Fatalf("exit code %d:\n%s", code, output)
	}

	offline := openOffline(t, dir)
	for target, want := range map[string]int{
		"symbol/yeast/CDC28": 200, "id/YBR160W": 200, "symbol/yeast/ARG5,6": 200, "id/YFL039C": 200,
		"symbol/yeast/YAL069W": 200, "id/YAL069W": 200, "symbol/yeast/AT1G01010": 200,
		"id/ENSG00000157764": 200, "id/ENSG00000157764.3": 400, "id/NONE": 400, "symbol/yeast/NONE": 400,
	} {
		got := askJSON(offline, "/lookup/"+target, "")
		if got.Code != want {
			t.Errorf("%s: %d %s, want %d", target, got.Code, got.Body, want)
		}
	}
}

func TestOfflineMirrorAnswersPingInEveryFormat(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	code, output := prefetchFrom(t.Context(), startSampleServer(t, unlimited), dir, "ENSG00000157764")
	if code != 0 {
		t.Fatalf("exit code %d:\n%s", code, output)
	}

	stored := openOffline(t, dir).(*mirror.Mirror)
	offline, err := origin.New(origin.Config{Modules: all.Modules(), Upstream: stored,
		UpstreamStatus: stored.Status, Release: "115"})
	must(t, err)

	for format, want := range map[string]string{
		"application/json":           `{"ping":1}`,
		"text/xml":                   `ping="1"`,
		"text/html":                  "ping&#34;",
		"text/plain":                 "ping: 1",
		"text/javascript&callback=f": `f({"ping":1})`,
	} {
		w := httptest.NewRecorder()
		offline.ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/info/ping?content-type="+format, nil))

		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s", format, w.Code, w.Body)
		}
	}
}

package origin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// fourSpecies returns a folder of release 115 without genes. The zebrafish has an older release, and the yeti is
// from files. All but the yeti are samples.
func fourSpecies(t *testing.T) string {
	t.Helper()
	schema, err := os.ReadFile("testdata/dump/homo_sapiens/core/table.sql")
	dumps, sample := t.TempDir(), genomedb.DataKey+"=sample"

	for database, meta := range map[string]string{
		"homo_sapiens/core":      "schema_version=115 assembly.default=GRCh38 species.alias=human " + sample,
		"homo_sapiens/variation": "schema_version=115",
		"multi/ontology":         "schema_version=115",
		"mus_musculus/core":      "schema_version=115 assembly.default=GRCm39",
		"danio_rerio/core":       "schema_version=110 species.division=EnsemblMetazoa species.taxonomy_id=7955",
		"yeti/core":              "schema_version=115 " + genomedb.ReleaseKey + "=none",
	} {
		var rows []byte
		for i, pair := range strings.Fields(meta + " species.production_name=" + filepath.Dir(database)) {
			species := map[bool]string{true: `\N`, false: "1"}[i == 0]
			rows = fmt.Appendf(rows, "%d\t%s\t%s\n", i+1, species, strings.Replace(pair, "=", "\t", 1))
		}

		dir := filepath.Join(dumps, database)
		err = errors.Join(err, os.MkdirAll(dir, 0o755), os.WriteFile(dir+"/table.sql", schema, 0o644),
			os.WriteFile(dir+"/meta.txt", rows, 0o644))
	}

	data := t.TempDir()
	if _, loadErr := load.Run(t.Context(), load.Config{From: dumps, DB: data}); err != nil || loadErr != nil {
		t.Fatal(err, loadErr)
	}
	return data
}

func openGenome(t testing.TB, dir string) *genomedb.Registry {
	t.Helper()
	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: dir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

// findGene knows the IDs that begin with the letter of a species.
func findGene(ctx context.Context, id string) (ensembl.Answer, error) {
	species := map[byte]string{'h': "homo_sapiens", 'm': "mus_musculus", 'd': "danio_rerio", 'y': "yeti"}[id[0]]
	switch {
	case id == "broken":
		return ensembl.Answer{}, &ensembl.Error{Status: 500, Message: "broken"}
	case id == "hwrong":
		return ensembl.Answer{}, ensembl.BadRequest("wrong")
	case species == "":
		genomedb.TraceOf(ctx).Miss(id)
		return ensembl.Answer{}, ensembl.NotFound("no gene")
	case strings.HasPrefix(id, "hlong"):
		megabytes, _ := strconv.Atoi(id[len("hlong"):])
		write := func(_ context.Context, w io.Writer) error {
			_, err := io.WriteString(w, strings.Repeat("a", megabytes<<20))
			return err
		}
		return ensembl.Answer{Value: ensembl.LongText{Value: "X", Mark: "X", Write: write}}, nil
	case id == "hwanting":
		genomedb.TraceOf(ctx).Want("funcgen")
	}

	genomedb.TraceOf(ctx).Find(id, species)
	return ensembl.Answer{Value: map[string]string{"id": id}, Tags: []string{"species:" + species}}, nil
}

func findGenes(ctx context.Context, c ensembl.Call) (batch ensembl.Answer, _ error) {
	var ids []string
	json.Unmarshal(c.Body["ids"], &ids)

	var values []any
	var found []ensembl.Element
	for _, id := range ids {
		a, err := findGene(ctx, id)
		if err == nil {
			values, batch.Tags = append(values, a.Value), append(batch.Tags, a.Tags...)
			found = append(found, ensembl.Element{ID: id, Answer: a, BatchOnly: id == "hbatch"})
		}
	}

	batch.Value = values
	batch.Elements = func(_ context.Context, add func(ensembl.Element) error) (err error) {
		for _, e := range found {
			err = errors.Join(err, add(e))
		}
		return err
	}
	return batch, nil
}

// usesOf lets a request say what it reads.
func usesOf(c ensembl.Call) ensembl.Uses {
	switch kind := c.Query.Get("reads"); kind {
	case "cache":
		return ensembl.Uses{From: ensembl.Dumps, OtherRelease: true}
	case "plugin":
		return ensembl.Uses{From: ensembl.Dumps, Optional: []ensembl.Data{"option:plugin"}}
	case "files":
		return ensembl.Uses{From: ensembl.Files}
	default:
		return ensembl.Uses{From: ensembl.Dumps, Consulted: []ensembl.Data{ensembl.Data(kind)}}
	}
}

// declare returns an endpoint like "GET /id/{id}". Its path's parameters are followed by some of the query.
func declare(route string, handle func(context.Context, ensembl.Call) (ensembl.Answer, error)) ensembl.Endpoint {
	method, path, _ := strings.Cut(route, " ")
	spec := apispec.Endpoint{ID: method + strings.NewReplacer("/", "_", "{", "", "}", "").Replace(path), Method: method,
		Path: path, Group: "Genes", Summary: "Genes", Freshness: fresh, Tags: []string{"lookup"},
		Formats: []string{apispec.JSON, apispec.JSONP, apispec.XML}}

	for _, name := range []string{"id", "species", "reads", "db_type"} {
		p := apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.String}
		if strings.Contains(path, "{"+name+"}") {
			p.In = apispec.InPath
		}
		spec.Params = append(spec.Params, p)
	}

	if method == http.MethodPost {
		spec.Params = spec.Params[1:]
		spec.Body = &apispec.Body{ListOf: "ids", Safe: true,
			Fields: []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}}}
	}
	return ensembl.NewModule("genes", []ensembl.Endpoint{{Spec: spec, Handle: handle, Uses: usesOf}}).Endpoints[0]
}

func geneModule() ensembl.Module {
	one := func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) { return findGene(ctx, c.Path["id"]) }

	batch, own := declare("POST /id", findGenes), declare("GET /own/{id}", one)
	anywhere := ensembl.Endpoint{Spec: declare("GET /any/{id}", nil).Spec, Handle: one}
	batch.Spec.Body.Elements = &apispec.Elements{Get: "GET_id_id", Param: "id", Join: apispec.JoinList}
	anywhere.Spec.Tags, own.NeverForward = nil, true

	stream := declare("POST /stream/{species}", findGenes)
	stream.Spec.Formats = []string{apispec.JSON, apispec.NDJSON}
	stream.Lines = func(_ context.Context, c ensembl.Call) (l ensembl.Lines, _ error) {
		json.Unmarshal(c.Body["ids"], &l.Given)
		l.Prepare = func(_ context.Context, lines []ensembl.Line) (ensembl.Group, error) {
			return ensembl.Group{Append: func(ctx context.Context, dst []byte, i int, _ bool) ([]byte, error) {
				a, err := findGene(ctx, lines[i].Text)
				if err != nil {
					return nil, err
				}
				return ensembl.AppendNDJSON(dst, a.Value)
			}}, nil
		}
		return l, nil
	}

	return ensembl.Module{Name: "genes", Endpoints: []ensembl.Endpoint{
		declare("GET /gene/{species}/{id}", one), declare("GET /id/{id}", one), batch, anywhere, own, stream}}
}

func mustNew(t *testing.T, cfg Config) *Handler {
	t.Helper()
	if cfg.Modules == nil {
		cfg.Modules = []ensembl.Module{geneModule()}
	}
	h, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// ask sends a request like "/id/h1", or a POST like "/id h1,h2 Accept=text/xml".
func ask(h http.Handler, line string) *httptest.ResponseRecorder {
	words := strings.Fields(line)
	method, body := http.MethodGet, ""
	var fields []string

	for _, word := range words[1:] {
		if name, value, isField := strings.Cut(word, "="); isField {
			fields = append(fields, name, value)
		} else {
			method, body = http.MethodPost, `{"ids":["`+strings.ReplaceAll(word, ",", `","`)+`"]}`
		}
	}
	return request(h, method, words[0], body, fields...)
}

func TestSeveralSpecies(t *testing.T) {
	dir := fourSpecies(t)
	genome := openGenome(t, dir)
	h := mustNew(t, Config{Genome: genome})

	t.Run("labels", func(t *testing.T) { testLabels(t, h) })
	t.Run("tags of streams", func(t *testing.T) { testTagsOfStreams(t, h) })
	t.Run("header of lines", func(t *testing.T) { testHeaderOfLines(t, genome) })
	t.Run("elements", func(t *testing.T) { testElements(t, h) })
	t.Run("local batch", func(t *testing.T) { testLocalBatch(t, genome) })
	t.Run("replica", func(t *testing.T) { testReplica(t, dir) })
	t.Run("switch", func(t *testing.T) { testSwitchInAFolder(t, dir) })
	t.Run("fallback", func(t *testing.T) { testFallback(t, genome) })
	t.Run("stored parts", func(t *testing.T) { testAgeOfStoredParts(t, genome) })
	t.Run("examples", func(t *testing.T) { testEndpointWithoutLocalData(t, genome) })
	t.Run("kept requests", func(t *testing.T) { testKeptRequests(t, genome) })
	t.Run("failing server", func(t *testing.T) { testFailingServer(t, genome) })
	t.Run("silent server", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { testSilentServer(t, genome) })
	})
	t.Run("late release", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { testLateRelease(t, genome) })
	})
	t.Run("loads", func(t *testing.T) { testLoadsAfterAFailure(t, genome) })
	t.Run("bursts", func(t *testing.T) { testBursts(t, genome) })
	t.Run("release during a request", func(t *testing.T) { testReleaseChangesDuringARequest(t, genome) })
	t.Run("other release", func(t *testing.T) { testOtherRelease(t, genome) })
	t.Run("conflicts", func(t *testing.T) { testConflicts(t, genome) })
	t.Run("changes upstream", func(t *testing.T) { testChangesUpstream(t, genome) })
}

func testLabels(t *testing.T, h *Handler) {
	c := h.Catalogue()
	got := fmt.Sprint(c.Release, c.SpeciesReleases, len(c.OtherReleases))
	if got != "115map[danio_rerio:110 yeti:none] 2" {
		t.Errorf("the catalogue has the releases %s", got)
	}

	for line, want := range map[string]string{ // the release, the data, the fingerprint's scope and the tags
		"/id/h1.2":             "115 sample homo_sapiens species:homo_sapiens, release:115, lookup, id:h1.2, id:h1",
		"/id/d1":               "110 sample danio_rerio species:danio_rerio, release:110, lookup, id:d1",
		"/id/y1":               "none  yeti species:yeti, release:none, lookup, id:y1",
		"/any/d1":              "110 sample all species:danio_rerio, release:110, id:d1",
		"/gene/danio_rerio/q~": "110 sample danio_rerio release:110, lookup, species:danio_rerio, id:q~",
		"/gene/human/m1":       "115 sample all species:mus_musculus, release:115, lookup, species:homo_sapiens, id:m1",
		"/id d1":               "110 sample all species:danio_rerio, release:110, lookup",
		"/id m1,h1":            "115 sample all species:mus_musculus, species:homo_sapiens, release:115, lookup",
		"/id d1,y1":            "115 sample all species:danio_rerio, species:yeti, release:110, release:none, lookup",
		"/id y1,h1":            "115 sample all species:yeti, species:homo_sapiens, release:none, release:115, lookup",
	} {
		head := ask(h, line).Header()
		scope, _, _ := strings.Cut(head.Get(header.Fingerprint), "=")
		got := strings.Join([]string{head.Get(header.Release), head.Get(header.Data), scope,
			head.Get("Cache-Tag")}, " ")

		if got != want || !c.Fingerprints.Match(head.Get(header.Fingerprint)) {
			t.Errorf("%s: %s, want %s", line, got, want)
		}
	}
}

func testElements(t *testing.T, h *Handler) {
	const whole, part = " " + header.Elements + "=" + elements.Whole, " " + header.Elements + "=" + elements.Part
	for line, want := range map[string]string{ // a star marks a result that is not the response to a GET
		"/id d1,q,hbatch" + whole:                         `d1={"id":"d1"} hbatch*={"id":"hbatch"} q*= `,
		"/id hlong8" + part:                               "204 ",
		"/id hlong1,h1,h2,h3,h4,h5,h6,h7" + part:          "204 ",
		"/id q" + part:                                    "q*= ",
		"/id q" + whole:                                   "200 null",
		"/id?odd=1 h1" + whole:                            `200 [{"id":"h1"}]`,
		"/id?odd=1 h1" + part:                             "204 ",
		"/id h1 " + header.Elements + "=" + elements.None: `200 [{"id":"h1"}]`,
	} {
		w := ask(h, line)
		got := fmt.Sprint(w.Code, " ", w.Body)
		var results []elements.Result
		if w.Header().Get("Content-Type") == elements.MediaType {
			results, _ = elements.Decode(w.Body.Bytes(), 3)
			got = ""
		}

		for _, r := range results {
			got += fmt.Sprintf("%s%s=%s ", r.ID, map[bool]string{true: "*"}[r.BatchOnly], r.Body)

			get := ask(h, "/id/"+r.ID).Header()
			for _, name := range []string{"Cache-Control", "Cache-Tag", header.Release, header.Fingerprint} {
				if r.Header.Get(name) != get.Get(name) {
					t.Errorf("%s of %s is %q, and that of its GET %q", name, r.ID, r.Header.Get(name), get.Get(name))
				}
			}
		}
		if got != want {
			t.Errorf("%s: %.200s, want %s", line, got, want)
		}
	}

	// Each result has the header of its GET, whether it follows one of the same species or of another.
	for _, request := range []string{part, part + " " + header.DeriveTags + "=1"} {
		results, err := elements.Decode(ask(h, "/id h1,h2,m1,m2,h3"+request).Body.Bytes(), 5)
		if err != nil || len(results) != 5 {
			t.Errorf("%s: %d results, %v", request, len(results), err)
		}

		for _, r := range results {
			get := ask(h, "/id/"+r.ID).Header()
			for _, name := range []string{"Etag", "Cache-Tag", header.Release, header.Fingerprint} {
				if r.Header.Get(name) != get.Get(name) {
					t.Errorf("%s: %s of %s is %q, and that of its GET %q", request, name, r.ID, r.Header.Get(name), get.Get(name))
				}
			}
		}
	}

	// The GET of a long result is streamed, and so has another ETag.
	content, _ := elements.Content(ask(h, "/id hlong0,hlong1"+part).Result())
	body, _ := io.ReadAll(content)
	results, err := elements.Decode(body, 2)
	if err != nil || len(results) != 2 || results[0].BatchOnly || !results[1].BatchOnly ||
		string(results[0].Body) != `""` || len(results[1].Body) != 1<<20+2 {
		t.Errorf("%d results, %v", len(results), err)
	}
}

func testLocalBatch(t *testing.T, genome *genomedb.Registry) {
	comment := "#" + strings.Repeat("a", 1<<16) + "\n"
	cut := zipped("h1\nh2\n")

	for _, c := range [][3]string{ // the input, the output and the error
		{"h1\nq\n", `{"id":"h1"}` + "\n" + `{"input":"q","error":"no gene"}` + "\n", "<nil>"},
		{`{"ids":["h1","m1"]}`, `{"id":"h1"}` + "\n" + `{"id":"m1"}` + "\n", "<nil>"},
		{"\xfe\xff" + swapped(wide("h1\n")), `{"id":"h1"}` + "\n", "<nil>"},
		{strings.Repeat(comment, 17) + "h1", `{"id":"h1"}` + "\n", "<nil>"},
		{"", "", "the input is empty"},
		{"#a\rh1\rh2", `{"id":"h1"}` + "\n" + `{"id":"h2"}` + "\n", "<nil>"},
		{cut[:len(cut)-4], `{"id":"h1"}` + "\n" + `{"id":"h2"}` + "\n" + `{"error":"the input is incomplete"}` + "\n",
			"the input is incomplete"},
	} {
		var out strings.Builder
		b := Batch{Target: "/stream/human", Format: apispec.NDJSON}
		err := b.Run(t.Context(), Config{Modules: []ensembl.Module{geneModule()}, Genome: genome},
			strings.NewReader(c[0]), &out)
		if out.String() != c[1] || fmt.Sprint(err) != c[2] {
			t.Errorf("%.40q: %q, %v", c[0], &out, err)
		}
	}
}

package all_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/sharedtest"
)

// responseChecker sends requests to an origin, and validates the responses against the origin's own OpenAPI document.
type responseChecker struct {
	t       *testing.T
	origin  *origin.Handler
	index   *apispec.Index
	schemas *responseSchemas

	succeeded map[string]int // valid responses with status 200, by endpoint ID
	failed    map[string]int // invalid responses, by endpoint ID
}

func newResponseChecker(t *testing.T, cfg origin.Config) *responseChecker {
	t.Helper()
	h, err := origin.New(cfg)
	if err != nil {
		t.Fatal(err)
	}

	index, err := apispec.NewIndex(h.Catalogue())
	if err != nil {
		t.Fatal(err)
	}

	return &responseChecker{t: t, origin: h, index: index, schemas: newResponseSchemas(t, h.OpenAPI()),
		succeeded: map[string]int{}, failed: map[string]int{}}
}

// request asks the origin for JSON, and checks the response if it is JSON.
func (c *responseChecker) request(e *apispec.Endpoint, target, body string) {
	parsed, err := url.ParseRequestURI(target)
	if err != nil {
		return // net/http refuses such a request before the origin sees it
	}

	r := httptest.NewRequest(e.Method, "/", strings.NewReader(body))
	r.URL, r.RequestURI = parsed, target
	r.Header.Set("Accept", apispec.JSON)
	r.Header.Set("Content-Type", apispec.JSON)

	w := httptest.NewRecorder()
	c.origin.ServeHTTP(w, r)
	if strings.HasPrefix(w.Header().Get("Content-Type"), apispec.JSON) {
		c.check(e, e.Method+" "+target+" "+body, w.Code, w.Body.Bytes())
	}
}

// check validates one response. It reports the first few faults of each endpoint.
func (c *responseChecker) check(e *apispec.Endpoint, request string, status int, body []byte) {
	// Batches of sequences can fail with status 200. Their schemas' descriptions say so.
	sequenceBatch := e.ID == "sequence_id_post" || e.ID == "sequence_region_post"
	if sequenceBatch && bytes.HasPrefix(body, []byte(`{"error":`)) {
		status = http.StatusBadRequest
	}

	err := c.schemas.check(e, status, body)
	if err == nil {
		if status == http.StatusOK {
			c.succeeded[e.ID]++
		}
		return
	}

	c.failed[e.ID]++
	if c.failed[e.ID] <= 3 {
		c.t.Errorf("%.200s: the response differs from its schema in pkg/origin/describe/schemas: %.800v",
			request, err)
	}
}

// requestExamples sends each example as it is, and then with each flag of its endpoint, which adds optional fields.
func (c *responseChecker) requestExamples() {
	for _, e := range c.origin.Catalogue().Endpoints {
		if !e.Offers(apispec.JSON) {
			continue
		}

		for _, example := range e.Examples {
			c.request(&e, example.Target, example.Body)

			for _, p := range e.Params {
				if p.In == apispec.InQuery && p.Type == apispec.Boolean {
					c.request(&e, withFlag(example.Target, p.Name), example.Body)
				}
			}
		}
	}
}

func withFlag(target, name string) string {
	if strings.Contains(target, "?") {
		return target + "&" + name + "=1"
	}
	return target + "?" + name + "=1"
}

// endpointOf returns the endpoint of a recorded request, or nil if it has none that offers JSON.
func (c *responseChecker) endpointOf(r goldentest.Record) *apispec.Endpoint {
	path, query, _ := strings.Cut(r.Path, "?")
	header := http.Header{}
	for name, value := range r.Headers {
		header.Set(name, value)
	}

	request, _, ok := c.index.Resolve(r.Method, path, query, header)
	if !ok || request.Endpoint.Method != r.Method || !request.Endpoint.Offers(apispec.JSON) {
		return nil
	}
	return request.Endpoint
}

// requireCoverage fails unless enough successful responses of enough endpoints were validated.
func (c *responseChecker) requireCoverage(responses, endpoints int) {
	total := 0
	for _, n := range c.succeeded {
		total += n
	}

	c.t.Logf("%d successful responses of %d endpoints are valid", total, len(c.succeeded))
	if total < responses || len(c.succeeded) < endpoints {
		c.t.Errorf("want at least %d responses of %d endpoints", responses, endpoints)
	}
}

// The OpenAPI document declares every field that the sample genome's responses have, with its type.
func TestOpenAPIAnswers(t *testing.T) {
	c := newResponseChecker(t, goldentest.Config(t, all.Modules(), goldentest.SampleGenome(t)))

	t.Run("examples", func(t *testing.T) {
		c.t = t
		c.requestExamples()
		c.requireCoverage(700, 100)

		for _, e := range c.origin.Catalogue().Endpoints {
			if e.Offers(apispec.JSON) && c.succeeded[e.ID] == 0 {
				t.Errorf("%s: no example gave a valid JSON response", e.ID)
			}
		}
	})
	t.Run("annotation files", testAnswersFromFiles)
	t.Run("faults are found", func(t *testing.T) { testFaultsAreFound(t, c) })
	t.Run("score tables", func(t *testing.T) { testScoresAreDeclared(t, c.origin.OpenAPI()) })
}

// A genome from GFF3 and VCF files lacks versions, names and whole tables, which can turn fields into null.
func testAnswersFromFiles(t *testing.T) {
	genome := newVCFGenome(t, vcfRecords()[:6]).open()
	c := newResponseChecker(t, origin.Config{Modules: all.Modules(), Genome: genome})
	c.requestExamples()

	for _, target := range []string{
		"/overlap/region/homo_sapiens/22:1-2000?feature=gene;feature=transcript;feature=exon;feature=cds",
		"/overlap/region/homo_sapiens/22:1-2000?feature=variation;feature=structural_variation",
		"/overlap/translation/p1?feature=translation_exon;feature=transcript_variation",
		"/variation/homo_sapiens/rs1?pops=1",
		"/variation/homo_sapiens/poor",
		"/variant_recoder/homo_sapiens/22%201004%20.%20N%20R", // the code for two bases adds warnings
	} {
		path, _, _ := strings.Cut(target, "?")
		e, _, _ := c.index.Match(http.MethodGet, path)

		before := c.succeeded[e.ID]
		c.request(e, target, "")
		if c.succeeded[e.ID] == before {
			t.Errorf("%s gave no valid response with status 200", target)
		}
	}
	c.requireCoverage(200, 30)
}

func testFaultsAreFound(t *testing.T, c *responseChecker) {
	const (
		gene    = `"id": "G", "species": "s", "object_type": "Gene", "db_type": "core"`
		located = `"seq_region_name": "1", "start": 1, "end": 2, "strand": 1`
		effect  = `"transcript_id": "T", "strand": 1, "variant_allele": "A", "consequence_terms": []`
	)
	for _, test := range []struct {
		path, body string
		valid      bool
	}{
		{"/lookup/id/G", `{` + gene + `}`, true},
		{"/lookup/id/G", `{"id": "G"}`, false},
		{"/lookup/id/G", `{` + gene + `, "start": "1"}`, false},
		{"/lookup/id/G", `{` + gene + `, "colour": "red"}`, false},
		{"/lookup/id/G", `{` + gene + `, "Exon": [{` + gene + `, "colour": "red"}]}`, false},
		{"/overlap/id/G", `[{` + located + `, "feature_type": "misc", "colour": "red"}]`, true},
		{"/overlap/id/G", `[{` + located + `, "feature_type": "gene", "colour": "red"}]`, false},
		{"/vep/human/id/rs1", `[{"input": "rs1", "transcript_consequences": [{` + effect + `}]}]`, true},
		{"/vep/human/id/rs1", `[{"input": "rs1", "transcript_consequences": [{` + effect + `, "colour": 1}]}]`, false},
	} {
		e, _, _ := c.index.Match(http.MethodGet, test.path)
		err := c.schemas.check(e, http.StatusOK, []byte(test.body))
		if valid := err == nil; valid != test.valid {
			t.Errorf("%s %s: valid is %t, want %t: %v", test.path, test.body, valid, test.valid, err)
		}
	}
}

// scoreTable is the part of a built-in score table's settings that names its fields.
type scoreTable struct {
	Match  string    `yaml:"match"`
	Object string    `yaml:"object"`
	Values yaml.Node `yaml:"values"` // a mapping, or "any" if requests select the columns
}

// declaredSchema is the part of a schema that leads to its fields.
type declaredSchema struct {
	Ref        string                    `json:"$ref"`
	Items      *declaredSchema           `json:"items"`
	Properties map[string]declaredSchema `json:"properties"`
}

// No test data has all the built-in score tables, so their settings are compared with the schema.
func testScoresAreDeclared(t *testing.T, openAPI []byte) {
	var document struct {
		Components struct{ Schemas map[string]declaredSchema }
	}
	if err := json.Unmarshal(openAPI, &document); err != nil {
		t.Fatal(err)
	}
	schemas := document.Components.Schemas

	for name, table := range builtInScoreTables(t) {
		if table.Match == "structural" || table.Values.Kind != yaml.MappingNode {
			continue // the schemas have maps for these fields
		}

		holder := schemas["TranscriptConsequence"]
		if table.Object != "" {
			field := holder.Properties[table.Object]
			if field.Items != nil {
				field = *field.Items
			}
			holder = schemas[filepath.Base(field.Ref)]
		}

		for pair := range slices.Chunk(table.Values.Content, 2) {
			field := pair[0].Value
			if _, declared := holder.Properties[field]; !declared {
				t.Errorf("the field %s of the score table %s is not declared", field, name)
			}
		}
	}
}

func builtInScoreTables(t *testing.T) map[string]scoreTable {
	files, _ := filepath.Glob("../../../genome/reader/scores/*.yaml")
	tables := map[string]scoreTable{}

	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		var inFile map[string]scoreTable
		if err := yaml.Unmarshal(text, &inFile); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		maps.Copy(tables, inFile)
	}

	if len(tables["CADD"].Values.Content) == 0 {
		t.Fatalf("the settings of CADD are not in %q", files)
	}
	return tables
}

// The OpenAPI document declares every field of the responses to the recorded requests. That holds for the origin's
// responses, and for those of the Perl server, which an origin with an upstream passes on.
func TestOpenAPIRecordedAnswers(t *testing.T) {
	t.Parallel()

	cfg := goldentest.Config(t, all.Modules(), goldentest.GenomeInFolder(t))
	cfg.Limits, cfg.VEPCache = goldentest.Limits(), recordedVEPCache(t)
	c := newResponseChecker(t, cfg)

	records := goldentest.Records(t)
	responses, recordedResponses := 4500, 4000

	if testing.Short() {
		records = c.firstOfEachKind(records)
		responses, recordedResponses = 500, 500
	}

	t.Run("origin", func(t *testing.T) {
		c.t = t
		clear(c.succeeded)

		for _, r := range records {
			e := c.endpointOf(r)
			if e == nil {
				continue
			}

			body := ""
			if r.Body != nil {
				body = *r.Body
			}
			c.request(e, r.Path, body)
		}
		c.requireCoverage(responses, 100)
	})

	t.Run("Perl server", func(t *testing.T) {
		c.t = t
		clear(c.succeeded)

		for _, r := range records {
			e := c.endpointOf(r)
			if e != nil && hasJSONAnswer(r) {
				c.check(e, r.ID+" "+r.Method+" "+r.Path, r.Status, []byte(*r.Text))
			}
		}
		c.requireCoverage(recordedResponses, 95)
	})
}

// firstOfEachKind keeps the first records of each endpoint and status.
func (c *responseChecker) firstOfEachKind(records []goldentest.Record) []goldentest.Record {
	seen := map[string]int{}

	return slices.DeleteFunc(records, func(r goldentest.Record) bool {
		e := c.endpointOf(r)
		if e == nil {
			return true
		}

		kind := fmt.Sprint(e.ID, r.Status, hasJSONAnswer(r))
		seen[kind]++
		return seen[kind] > 8
	})
}

// hasJSONAnswer reports whether a record has a result or a refusal in JSON.
func hasJSONAnswer(r goldentest.Record) bool {
	if r.Text == nil || !strings.HasPrefix(r.Response["content-type"], apispec.JSON) {
		return false
	}

	if strings.Contains(*r.Text, `"resttestplugin":`) {
		return false // the field of a plugin that exists only in the Perl server's tests
	}

	if r.Status == http.StatusOK {
		return !strings.HasPrefix(*r.Text, `{"error":`) // the Perl server sends some errors with status 200
	}
	return r.Status == http.StatusBadRequest
}

// recordedVEPCache opens the VEP cache that the Perl server had during the recording.
func recordedVEPCache(t *testing.T) *cached.Folders {
	dir := sharedtest.Path(t, "ensembl/test-genome-DBs/testdata/vep")
	caches, err := cached.Open(dir, vepcache.Options{})
	if err != nil {
		t.Fatal(err)
	}

	if err := caches.ReadFASTA(filepath.Join(dir, "7.fa.gz"), nil); err != nil {
		t.Fatal(err)
	}
	return caches
}

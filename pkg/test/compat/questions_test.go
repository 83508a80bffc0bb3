package compat_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
)

// A question is a request to the API.
type question struct{ method, target, accept, body string }

func (q question) String() string { return strings.TrimSpace(q.method + " " + q.target + " " + q.body) }

// questionClient keeps its connections, because thousands of questions would use up the ports.
var questionClient = &http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableCompression: true}}

// ask sends a question to the origin.
func (m *machine) ask(q question) (status int, body string) {
	req, err := http.NewRequest(q.method, "http://"+m.origin+q.target, strings.NewReader(q.body))
	must(m.t, err)

	req.Header.Set("Accept", q.accept)
	if q.hasJSON() {
		req.Header.Set("Content-Type", apispec.JSON)
	} else if q.body != "" {
		req.Header.Set("Content-Type", apispec.Plain)
	}

	resp, err := questionClient.Do(req)
	must(m.t, err)
	defer resp.Body.Close()

	received, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error() // a stream that breaks off is no answer
	}
	if strings.HasPrefix(string(received), "Query ERROR") { // a mart refuses with status 200
		return http.StatusBadRequest, string(received)
	}
	return resp.StatusCode, string(received)
}

func (q question) hasJSON() bool { return strings.HasPrefix(q.body, "{") }

// pinnedQuestions returns the requests whose answers for the sample are pinned. TestAnswersCoverTheCatalogue ensures
// that they have each format, parameter and body field of each endpoint.
func pinnedQuestions(t *testing.T) (all []question) {
	const pattern = repository + "/pkg/origin/ensembl/all/testdata/answers/sample/*.txt"

	files, err := filepath.Glob(pattern)
	must(t, err)

	for _, file := range files {
		for line := range strings.Lines(readFile(t, file)) {
			if !strings.HasPrefix(line, ">") {
				continue
			}

			words := append(strings.SplitN(strings.TrimSpace(line), " ", 5), "")
			q := question{words[1], words[2], words[3], words[4]}
			if !q.hasJSON() {
				q.body = strings.NewReplacer(`\n`, "\n", `\t`, "\t").Replace(q.body)
			}
			all = append(all, q)
		}
	}

	if len(all) == 0 {
		t.Fatalf("found no requests in %s", pattern)
	}
	return all
}

// withoutRSIDs has requests for the endpoints whose examples need known variants. That refusal would hide an option's.
var withoutRSIDs = map[string]question{
	"GET /variant_recoder/{species}/{id}": {"GET", "/variant_recoder/human/7:g.43810del", apispec.JSON, ""},

	"POST /variant_recoder/{species}": {"POST", "/variant_recoder/human", apispec.JSON, `{"ids": ["7:g.43810del"]}`},
}

// catalogueQuestions returns the examples of the origin's endpoints, and the first of each with one option at a time.
func (m *machine) catalogueQuestions() (all []question) {
	var catalogue apispec.Catalogue
	must(m.t, json.Unmarshal([]byte(m.get(m.origin+"/.well-known/catalogue.json")), &catalogue))

	for _, e := range catalogue.Endpoints {
		if q, found := withoutRSIDs[e.Method+" "+e.Path]; found {
			all = append(all, q.with("fields", "id"), q.with("fields", "id,spdi"))
			all = append(all, q.withEachOption(e)...)
		}

		for i, example := range e.Examples {
			q := question{e.Method, example.Target, example.ContentType, example.Body}

			all = append(all, q)
			if i == 0 {
				all = append(all, q.withEachOption(e)...)
			}
		}
	}
	return all
}

// martQuestions returns a query for each human attribute of the origin's mart.
func (m *machine) martQuestions() (all []question) {
	const service, dataset = "/biomart/martservice", "hsapiens_gene_ensembl"
	const query = `<Query formatter="TSV"><Dataset name=%q><Attribute name=%q/></Dataset></Query>`

	for line := range strings.Lines(m.get(m.origin + service + "?type=attributes&dataset=" + dataset)) {
		if name, _, isRow := strings.Cut(line, "\t"); isRow {
			all = append(all, question{"GET", service, "*/*", ""}.with("query", fmt.Sprintf(query, dataset, name)))
		}
	}

	if len(all) == 0 {
		m.t.Fatalf("the mart lists no attributes of %s", dataset)
	}
	return all
}

// plugins are the options of Ensembl's /vep that a catalogue lists only if their tables are loaded.
var plugins = strings.Fields(`AlphaMissense AncestralAllele CADD ClinPred ClinVar_SV Conservation DosageSensitivity EVE
	Enformer GO GeneSplicer Geno2MP IntAct LOEUF LoF MaveDB MaxEntScan OpenTargets Paralogues Phenotypes ProtVar REVEL
	RiboseqORFs SpliceAI UTRAnnotator dbNSFP dbscSNV gnomAD_SV mutfunc phastCons phyloP`)

func (q question) withEachOption(e apispec.Endpoint) (all []question) {
	params := slices.Clone(e.Params)
	if strings.HasPrefix(e.Path, "/vep/") {
		for _, name := range plugins {
			params = append(params, apispec.Param{Name: name, In: apispec.InQuery, Type: apispec.Boolean})
		}
	}
	_, canExpand := e.Param("expand")
	_, canBeStrict := e.Param("strict")

	for _, p := range params {
		for _, value := range valuesOf(e, p) {
			all = append(all, q.with(p.Name, value))

			if canExpand { // some options apply only to a gene's transcripts
				all = append(all, q.with("expand", "1").with(p.Name, value))
			}
			if canBeStrict && value == "1" {
				all = append(all, q.with("strict", "1").with(p.Name, value))
			}
			if q.hasJSON() && p.Type == apispec.Boolean && value == "1" {
				all = append(all, q.withField(p.Name, value))
			}
		}
	}
	return all
}

// featureTypes are the values of the parameter feature, for intervals and for proteins.
var featureTypes = strings.Fields(`band gene transcript cds exon repeat simple misc mane variation somatic_variation
	structural_variation somatic_structural_variation constrained regulatory motif
	protein_feature residue_overlap translation_exon transcript_variation somatic_transcript_variation`)

// valuesOf returns the values to try for a parameter in the query.
func valuesOf(e apispec.Endpoint, p apispec.Param) (values []string) {
	switch {
	case p.In != apispec.InQuery:
		return nil
	case p.Type == apispec.Boolean:
		return []string{"0", "1"}
	case p.Name == "feature":
		return featureTypes

	case p.Name == "columns":
		for _, column := range e.Columns {
			values = append(values, column.Name)
		}
	}
	return slices.Concat(values, p.Examples, p.Allowed)
}

// with sets a parameter of the query.
func (q question) with(name, value string) question {
	path, query, _ := strings.Cut(q.target, "?")

	pairs := strings.FieldsFunc(query, func(r rune) bool { return r == ';' || r == '&' })
	pairs = slices.DeleteFunc(pairs, func(pair string) bool { return strings.HasPrefix(pair, name+"=") })

	q.target = path + "?" + strings.Join(append(pairs, name+"="+url.QueryEscape(value)), "&")
	return q
}

// withField adds a number to a body of JSON.
func (q question) withField(name, number string) question {
	q.body = strings.TrimSuffix(q.body, "}") + `, "` + name + `": ` + number + "}"
	return q
}

package vep_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/vepcache"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
)

func TestRareFormsOfAPath(t *testing.T) {
	goldentest.CheckResponses(t, sampleOrigin(t), map[string]string{
		"/vep/human/region/7:43810/A":          `200 .*"start":43810,"end":43810,"strand":1,"allele_string":"C/A"`,
		"/vep/human/region/7:43810-43810:-1/A": `200 .*"strand":-1,"allele_string":"G/A"`,
		"/vep/human/region/7:43810-43810/a":    `200 .*"allele_string":"C/A"`,
		"/vep/human/region/7:43810-43812/INS":  `200 .*"allele_string":"insertion"`,
		"/vep/human/region/7:43810-43812/DEL":  `200 .*"allele_string":"deletion"`,
		"/vep/human/region/7:43810-43812/TDUP": `200 .*"allele_string":"tandem_duplication"`,
		"/vep/human/region/7:1-1000001:1/A":    `400 .*more than 1000000 bases`,
		"/vep/human/id/0":                      `400 .*rs_id is a required parameter`,
		"/vep/human/hgvs/0":                    `400 .*HGVS is a required parameter`,
		"/vep/human/hgvs/hgvs":                 `400 .*No variant found in 'hgvs'`,
		"/variant_recoder/human/0":             `400 .*variant ID is a required parameter`,
		"/variant_recoder/human/rsid":          `400 .*No variant found in 'rsid'`,
	})
}

// callOf returns an endpoint, and a call of it for the sample's human genome.
func callOf(t *testing.T, id string) (ensembl.Endpoint, ensembl.Call) {
	all := vep.Module().Endpoints
	e := all[slices.IndexFunc(all, func(e ensembl.Endpoint) bool { return e.Spec.ID == id })]
	request := apispec.Request{Endpoint: &e.Spec, Path: map[string]string{"species": "human"}}
	return e, ensembl.Call{Request: request, Genome: goldentest.SampleGenome(t)}
}

// An edge caches the results of each ID apart. An unknown ID has none, unless strict=1 makes it an error.
func TestResultsOfEachID(t *testing.T) {
	e, c := callOf(t, "vep_id_post")
	c.PerElement, c.Body = true, map[string]json.RawMessage{"ids": []byte(`["rs699", "rs0", "COSM476"]`)}
	for query, want := range map[string]string{
		"":         "rs699=[rs699] COSM476=[COSM476] <nil>",
		"strict=1": "rs699=[rs699] No variant found with ID 'rs0'",
	} {
		c.Query = apispec.ParseQuery(query)
		a, err := e.Handle(t.Context(), c)
		if err != nil {
			t.Fatal(err)
		}

		got := ""
		err = a.Elements(t.Context(), func(one ensembl.Element) error {
			var encoded [][]byte
			var results []struct{ Input string }
			text, _ := json.Marshal(one.Answer.Value)
			err := json.Unmarshal(text, &encoded)
			if err == nil {
				err = json.Unmarshal([]byte("["+string(bytes.Join(encoded, []byte(",")))+"]"), &results)
			}
			got += one.ID + "=" + strings.NewReplacer("{", "", "}", "").Replace(fmt.Sprint(results)) + " "
			return err
		})
		if got += fmt.Sprint(err); got != want {
			t.Errorf("?%s: %s, want %s", query, got, want)
		}
	}
}

// A mirror asks its upstream unless it has the databases that a request reads. A cache of the same release stands in.
func TestDatabasesThatARequestReads(t *testing.T) {
	e, c := callOf(t, "vep_region_post")
	check := func(query, want string) {
		t.Helper()
		c.Query = apispec.ParseQuery(query)
		reads := e.Reads(c)
		if got := fmt.Sprint(reads.Species, reads.OtherRelease); got != want {
			t.Errorf("?%s reads %s, want %s", query, got, want)
		}
	}
	check("", "[variation funcgen] false")
	check("merged=1", "[variation funcgen otherfeatures] false")

	c.VEPCache = correctedCache(t)
	check("refseq=1", "[variation funcgen] false")

	for release, want := range map[string]string{"115": "[] false", "114": "[variation funcgen] true"} {
		folder := filepath.Join(t.TempDir(), "homo_sapiens", release+"_GRCh38")
		const info = "regulatory\t1\nvariation_cols\tstart,end,allele_string\n"
		err := errors.Join(os.MkdirAll(filepath.Join(folder, "7"), 0o700),
			os.WriteFile(filepath.Join(folder, "info.txt"), []byte(info), 0o600))
		if err == nil {
			c.VEPCache, err = cached.Open(folder, vepcache.Options{})
		}
		if err != nil {
			t.Fatal(err)
		}
		check("", want)
	}
}

func TestStreamOfTheRecoderKeepsFaultyLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		text := postFile(t, fileServer(t), "/variant_recoder/human?fields=id", apispec.NDJSON, "{\"x\": 1}\nrs699\n")
		first, second, _ := strings.Cut(text, "\n")
		if !strings.Contains(first, "Unsupported JSON line") || !strings.Contains(second, `"id":["rs699"`) {
			t.Errorf("got %s", text)
		}
	})
}

func TestPredictorLeavesOutInvalidVariants(t *testing.T) {
	var p vep.Predictor
	from := vep.Sources{Genome: goldentest.SampleGenome(t), Species: "human"}
	for want, variants := range [][]string{{"7 43810 . C ?"}, {"7 43810 . C ?", "7 43810 . C A", "7 1 . N <WIBBLE>"}} {
		if got, err := p.Predict(t.Context(), from, variants); len(got) != want || err != nil {
			t.Errorf("%q: %+v, %v", variants, got, err)
		}
	}
}

func TestGenePredictorHasOnlyItsGene(t *testing.T) {
	var p vep.Predictor
	from := vep.Sources{Genome: goldentest.SampleGenome(t), Species: "human"}
	for gene, want := range map[string]bool{"ENSG00000157764": true, "ENSG00000000001": false} {
		g, err := p.ForGene(t.Context(), from, gene, "7", effect.Range{Start: 43810, End: 43810})
		if err != nil || g.Has("ENST00000288602") != want {
			t.Errorf("%s: %v; want its having BRAF's transcript to be %v", gene, err, want)
		}
	}
}

// A table takes the place of the plugin with its name or its field.
func TestTableReplacesAComputedPlugin(t *testing.T) {
	module, err := vep.WithScores(open(t, `
Blosum62: {file: whole_genome_SNVs.tsv.gz, ref: 3, alt: 4, values: {own: 5}}
Other: {file: whole_genome_SNVs.tsv.gz, ref: 3, alt: 4, values: {ga4gh_vrs: 6}}
`))
	if err != nil {
		t.Fatal(err)
	}

	h := goldentest.Sample(t, module)
	for query, want := range map[string][2]string{
		"Blosum62=1": {`"own":3.5`, "blosum62"}, "ga4gh_vrs=1&Other=1": {`"ga4gh_vrs":25.3`, "SequenceLocation"},
		"ga4gh_vrs=1": {"SequenceLocation", "25.3"},
	} {
		_, got := postPlugins(h, "/vep/human/region?"+query, "7 43812 . G C")
		if !strings.Contains(got, want[0]) || strings.Contains(got, want[1]) || strings.Contains(got, "warnings") {
			t.Errorf("?%s: %.600s", query, got)
		}
	}
}

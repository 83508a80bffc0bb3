package search

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/goldentest"
)

func suggested(response searchResponse) string {
	var names []string
	for _, r := range response.Suggestions {
		names = append(names, r.Name)
	}
	return strings.Join(names, " ")
}

func TestSuggestionsAreNoResults(t *testing.T) {
	h := serve(t, origin.Config{Genome: goldentest.SampleGenome(t)})

	for text, want := range map[string]string{
		"barf": "BRAF", "BRCA-2": "BRCA2", "fnacd1": "BRCA2", "BRAF, IRAK1": "BRAF IRAK1", "ENSGOOOOO157764": "BRAF",
		"ENSG00000157765": "", "zzzz": "",
	} {
		response := get(t, h, target("human", text))
		if suggested(response) != want || outline(response) != "" {
			t.Errorf("%q suggests %q and finds %q, want only %s", text, suggested(response), outline(response), want)
		}
	}

	for _, text := range []string{"BRAF", "BRC", "kinase"} {
		if got := suggested(get(t, h, target("human", text))); got != "" {
			t.Errorf("%s has results, and suggests %s", text, got)
		}
	}

	if tags := goldentest.Get(h, target("human", "barf")).Header().Get("Cache-Tag"); !strings.Contains(tags, braf) {
		t.Errorf("the tags %q lack the suggested gene", tags)
	}
}

func TestNamesPrecedeDescriptions(t *testing.T) {
	h := serve(t, origin.Config{Genome: editedSample(t,
		`UPDATE {gene} SET description = 'histone H2A partner of BRCA2 2' WHERE stable_id = '`+irak1+`'`)})

	check(t, h, "human", []searchCase{
		{"brca", "gene " + brca2 + " symbol…, gene " + irak1 + " description…", ""},
		{"brca2", "gene " + brca2 + " symbol!", ""},
		{"histone H2A", "gene " + irak1 + " description…", ""},
	})

	if got := suggested(get(t, h, target("human", "brca 2"))); got != "BRCA2" {
		t.Errorf("a description hides the suggestion: %q", got)
	}
}

// An origin asks its upstream server for the names that annotation files lack. It keeps its own guesses.
func TestGuessesOutliveAnUpstreamMiss(t *testing.T) {
	upstream := newUpstream(t, http.StatusNotFound)
	genome := editedSample(t, fmt.Sprintf(`INSERT INTO {meta} (meta_id, species_id, meta_key, meta_value)
		VALUES (9000, 1, '%s', '%d')`, genomedb.ReleaseKey, sample.Release))

	partial := serve(t, origin.Config{Genome: genome, Upstream: upstream})
	partial.SetFallbackRelease(genome.ReleaseName(), genome.Data(), nil)
	goldentest.Get(partial, "/info/ping") // compares the species

	check(t, partial, "human", []searchCase{{"repair", "gene " + brca2 + " description…", ""}})

	got := suggested(get(t, partial, target("human", "barf")))
	if got != "BRAF" || upstream.count("/lookup/symbol/human/barf") != 1 {
		t.Errorf("the suggestion is %q after the requests %q", got, upstream.targets)
	}
}

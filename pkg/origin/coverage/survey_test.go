package coverage

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"
)

// A server has bodies by target. It fails any other request, as a mirror does in an outage.
type server map[string]string

const unknownSpecies = `{"error":"Can not find internal name for species"}`

func (s server) get(_ context.Context, target string) (int, []byte) {
	switch s[target] {
	case "":
		return http.StatusServiceUnavailable, nil
	case unknownSpecies:
		return http.StatusBadRequest, []byte(unknownSpecies)
	}
	return http.StatusOK, []byte(s[target])
}

func TestSurvey(t *testing.T) {
	const (
		vertebrates, metazoa = "/info/species", "/info/species?division=EnsemblMetazoa"
		ofFly, ofHuman       = "/info/assembly/drosophila_melanogaster", "/info/assembly/homo_sapiens"

		humans = `{"species":[{"name":"homo_sapiens","aliases":["Human"]}]}`
		flies  = `{"species":[{"name":"drosophila_melanogaster"}]}`
		nobody = `{"species":[]}`

		both   = "[drosophila_melanogaster homo_sapiens human] without []"
		failed = "an error"
	)
	genome := genomeOf(t, human, fly)

	for name, c := range map[string]struct {
		server       server
		isDownloaded bool
		want         string
	}{
		"both lists":          {server{vertebrates: humans, metazoa: flies}, false, both},
		"an unlisted species": {server{vertebrates: humans, metazoa: nobody, ofFly: "{}"}, false, both},
		"an absent species": {server{vertebrates: humans, metazoa: nobody, ofFly: unknownSpecies}, false,
			"[homo_sapiens human] without [drosophila_melanogaster]"},

		"an outage":               {server{}, false, failed},
		"a page for a list":       {server{vertebrates: "<html>", metazoa: flies}, false, failed},
		"no second list":          {server{vertebrates: humans}, false, failed},
		"no word on the unlisted": {server{vertebrates: humans, metazoa: nobody}, false, failed},

		// A download in an outage must not hide the answers that are kept.
		"a downloaded fly":                        {server{vertebrates: humans}, true, both},
		"a downloaded human of no known assembly": {server{}, true, failed},
		"a downloaded human with its assembly": {
			server{ofHuman: "{}"}, true, "[drosophila_melanogaster homo_sapiens] without []"},
	} {
		known, absent, err := Survey(t.Context(), c.server.get, genome, c.isDownloaded)

		got := fmt.Sprint(slices.Sorted(maps.Keys(known)), " without ", slices.Sorted(maps.Keys(absent)))
		if err != nil {
			got = failed
		}
		if got != c.want {
			t.Errorf("%s: got %s (%v), want %s", name, got, err, c.want)
		}
	}
}

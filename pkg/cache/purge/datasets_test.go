package purge_test

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/purge"
)

// purgedDatasets returns the datasets in which a GET or a batch of the same ID is purged.
func purgedDatasets(t *testing.T, log *purge.Log) string {
	t.Helper()

	var purged []string
	for _, dataset := range []string{"", "e1", "e115"} {
		get := log.Check("", purge.Subject{Dataset: dataset, Target: "/lookup/id/G1", Tags: []string{"id:G1", "species:rat"}})
		batch := log.Check("", purge.Subject{Dataset: dataset, Target: "/lookup/id", Body: []byte(`{"ids":["G1"]}`)})

		if get != batch {
			t.Errorf("dataset %q: the GET has verdict %d, the batch %d", dataset, get, batch)
		}
		if get != purge.Valid {
			purged = append(purged, "["+dataset+"]")
		}
	}
	return strings.Join(purged, "")
}

func TestPurgeStaysInItsDataset(t *testing.T) {
	all := purge.Request{All: true}
	requests := []purge.Request{all, tags("id:g1"), tags("species:rat"), urls("/lookup/id/G1"), prefixes("/look")}

	for i, request := range requests {
		for dataset, want := range map[string]string{"": "[]", "default": "[]", "e1": "[e1]", "e115": "[e115]"} {
			if i == 0 && dataset == "" {
				want = "[][e1][e115]"
			}
			request.Dataset = dataset

			n := purge.New(purge.Config{})
			n.Purge(t.Context(), request)
			if got := purgedDatasets(t, n.Log()); got != want {
				t.Errorf("%+v purged %s, want %s", request, got, want)
			}
		}
	}
}

func TestPurgeTogether(t *testing.T) {
	n := purge.New(purge.Config{})
	targets := []string{"/z", "/lookup/id/G1"}
	n.PurgeTogether(t.Context(), purge.Request{URLs: targets, Dataset: "e115"}, tags("id:G1"),
		purge.Request{Tags: []string{"id:G2"}, Dataset: "e1"})

	if got := purgedDatasets(t, n.Log()); got != "[][e115]" || n.Log().Stats().Issued != 1 {
		t.Errorf("%d purges covered %s", n.Log().Stats().Issued, got)
	}
	if !slices.Equal(targets, []string{"/z", "/lookup/id/G1"}) {
		t.Errorf("the caller's list became %q", targets)
	}
}

func TestValidateDataset(t *testing.T) {
	names := map[string]bool{"": true, "default": true, "grch37-p13": true, "a b": false, "GRCh37": false}
	for name, valid := range names {
		err := purge.Request{All: true, Dataset: name}.Validate()
		if (err == nil) != valid {
			t.Errorf("%q: %v", name, err)
		}
	}
}

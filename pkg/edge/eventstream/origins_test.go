package eventstream

import (
	"reflect"
	"slices"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func TestDatasetsOfAnotherNodeAreBounded(t *testing.T) {
	sent := status.Origin{Pull: &apispec.Pull{Done: -1, Total: 5}, Published: &status.Published{Databases: 3, Lacking: 9,
		Species: slices.Repeat([]status.HeldSpecies{{Name: "mouse\n", Kinds: []string{"\x00core"}}}, 100)}}
	want := status.Origin{Pull: &apispec.Pull{Total: 5}, Published: &status.Published{Databases: 3, Lacking: 3,
		Species: slices.Repeat([]status.HeldSpecies{{Name: "mouse", Kinds: []string{"core"}}}, maxSpecies)}}

	dataset := status.Dataset{Name: "e110", URL: "http://elsewhere.test", Origins: []status.Origin{sent}}
	got := bounded(&status.Figures{Datasets: slices.Repeat([]status.Dataset{dataset}, 100)}).Datasets

	if len(got) != 1+region.MaxDatasets {
		t.Fatalf("got %d datasets", len(got))
	}
	if !reflect.DeepEqual(got[0], status.Dataset{Name: "e110", Origins: []status.Origin{want}}) {
		t.Errorf("got %+v", got[0])
	}
}

func TestDenialsOfAnotherNodeAreBounded(t *testing.T) {
	moved := status.Denial{Dataset: "ftp", Status: 301, MovedTo: "https://ftp.example.test/a/path/that/is/longer/than/a/word"}
	sent := []status.Denial{moved, {Dataset: "ftp\n", Type: "text/\x1bhtml", MovedTo: "https://a\nb"}}

	got := bounded(&status.Figures{Denials: slices.Repeat(sent, 100)}).Denials
	want := []status.Denial{moved, {Dataset: "ftp", Type: "text/html"}}
	if len(got) != maxOrigins || !slices.Equal(got[:2], want) {
		t.Errorf("got %+v, want %d like %+v", got, maxOrigins, want)
	}
}

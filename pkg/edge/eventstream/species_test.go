package eventstream

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// serving returns the report of a node whose species have the release 115, except for those in changed.
func serving(node, fingerprint string, count int, changed status.Species) status.Report {
	species := status.Species{}
	for i := range count {
		species[fmt.Sprint("animal_", i)] = status.Edition{Release: "115", Fingerprint: "f"}
	}
	maps.Copy(species, changed)

	return status.Report{Node: node,
		Nodes: []status.Node{{Name: node, Self: true, Figures: &status.Figures{Release: "115", Fingerprint: fingerprint}}},
		Served: map[region.DatasetName]status.Served{
			region.DefaultDataset: {Release: "115", Fingerprint: fingerprint, Species: species}}}
}

// asking returns own with the figures of the others, as it would get them, and the size of their responses.
func asking(t *testing.T, own status.Report, others ...status.Report) (_ status.Report, size int) {
	query, _ := url.ParseQuery(FiguresQuery(own))

	for _, other := range others {
		TellSpecies(&other, query)
		text, _ := json.Marshal(other)
		size += len(text)

		figures, err := ReadFigures(bytes.NewReader(text), other.Node)
		if err != nil {
			t.Fatal(err)
		}
		own.Nodes = append(own.Nodes, status.Node{Name: other.Node, Figures: figures})
	}

	keepDifferingSpecies(&own)
	return own, size
}

func TestReportHasOnlyTheSpeciesThatDiffer(t *testing.T) {
	old := status.Species{"homo_sapiens": {Release: "111"}}
	updated := status.Species{"homo_sapiens": {Release: "112"}, "felis_catus": {Release: "115"}}
	r, _ := asking(t, serving("a", "old", 300, old), serving("b", "old", 300, old), serving("c", "new", 300, updated))

	old["felis_catus"] = status.Edition{}
	for i, want := range []status.Species{old, old, updated} {
		if got := r.Nodes[i].Figures.Species[region.DefaultDataset]; !maps.Equal(got, want) {
			t.Errorf("%s has %v, want %v", r.Nodes[i].Name, got, want)
		}
	}
}

func TestSpeciesTravelOnlyIfTheyCanHelp(t *testing.T) {
	for name, other := range map[string]status.Report{
		"the same data":    serving("b", "old", 300, nil),
		"too many species": serving("b", "new", maxToldSpecies+1, nil),
	} {
		r, size := asking(t, serving("a", "old", 300, nil), other)
		if size > 1000 || len(r.Nodes[0].Figures.Species) > 0 {
			t.Errorf("%s: the response has %d bytes, and these differ: %v", name, size, r.Nodes[0].Figures.Species)
		}
	}
}

func TestLongListOfDifferingSpeciesKeepsHuman(t *testing.T) {
	r, _ := asking(t, serving("a", "old", 1, nil),
		serving("b", "new", 300, status.Species{"homo_sapiens": {Release: "115"}}))

	got := r.Nodes[1].Figures.Species[region.DefaultDataset]
	if len(got) != status.MaxDifferingSpecies || got["homo_sapiens"].Release != "115" {
		t.Errorf("got %v, want %d species with human", got, status.MaxDifferingSpecies)
	}
}

package problems

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func TestRegionsWithDifferentData(t *testing.T) {
	node := func(in region.Name, release, fingerprint string) status.Node {
		return status.Node{Region: in, Figures: &status.Figures{Release: release, Fingerprint: fingerprint}}
	}
	withPinned := func(in region.Name, release string) status.Node {
		return status.Node{Region: in, Figures: &status.Figures{Release: "115", Datasets: []status.Dataset{
			{Name: region.DefaultDataset, Release: "115"}, {Name: "pinned", Release: release}}}}
	}
	withSpecies := func(in region.Name, species status.Species) status.Node {
		n := node(in, "115", string(in))
		n.Figures.Species = map[region.DatasetName]status.Species{region.DefaultDataset: species}
		return n
	}
	r111, r112 := status.Edition{Release: "111"}, status.Edition{Release: "112"}
	europe := node("europe", "115", "a")

	for name, c := range map[string]struct {
		nodes []status.Node
		want  string // the end of the only entry
	}{
		"the same data":     {[]status.Node{europe, node("asia", "115", "a")}, ""},
		"no fingerprint":    {[]status.Node{node("asia", "115", ""), europe}, ""},
		"no data":           {[]status.Node{europe, node("asia", "", ""), {Region: "africa"}}, ""},
		"the same datasets": {[]status.Node{withPinned("europe", "75"), withPinned("asia", "75")}, ""},
		"another release": {[]status.Node{europe, europe, node("asia", "114", "b"), node("africa", "115", "a")},
			"data: release 114 in asia; release 115 in africa, europe"},
		"a correction": {[]status.Node{europe, node("asia", "115", "b")},
			"data: release 115 (fingerprint a) in europe; release 115 (fingerprint b) in asia"},
		"species": {[]status.Node{
			withSpecies("europe", status.Species{"homo_sapiens": r111, "danio_rerio": r111, "felis_catus": r111}),
			withSpecies("asia", status.Species{"homo_sapiens": r112, "danio_rerio": r112, "felis_catus": {}}),
		}, "data. For homo_sapiens and danio_rerio: release 111 in europe; release 112 in asia. " +
			"For felis_catus: none in asia; release 111 in europe"},
		"a node has not told its species": {[]status.Node{europe, withSpecies("asia", status.Species{"homo_sapiens": r112})},
			"data: release 115 (fingerprint a) in europe; release 115 (fingerprint asia) in asia"},
		"a further dataset": {[]status.Node{withPinned("europe", "75"), withPinned("asia", "76")},
			"of dataset pinned: release 75 in europe; release 76 in asia"},
	} {
		var got List
		got.checkRegionsData(&status.Report{Nodes: c.nodes})
		if len(got) != min(len(c.want), 1) || (c.want != "" && !strings.HasSuffix(got[0].Text, c.want+".")) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

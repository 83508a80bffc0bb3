package network

import (
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func TestPublicationWithoutAReleaseHasARow(t *testing.T) {
	r := healthy()
	r.Catalogue, r.Nodes, r.Regions = nil, r.Nodes[1:2], r.Regions[1:2]
	r.Nodes[0].Figures.Release = apispec.NoRelease
	r.Origins = []status.Origin{{Order: 1, State: "serving", Role: status.Leading}}
	if rows := DataOfRegions(*r); rows != nil {
		t.Errorf("without a publication, got %+v", rows)
	}

	r.Origins[0].Published = &status.Published{Serial: 7}
	if rows := DataOfRegions(*r); len(rows) != 1 || rows[0].Serial != 7 {
		t.Errorf("got %+v, want a row with the serial 7", rows)
	}
}

func TestRegionsThatShareAnOrigin(t *testing.T) {
	shared := status.Origin{Order: 1, State: "serving", Near: true, Tag: "a", Published: &status.Published{Serial: 1}}
	deadReplica := status.Origin{Order: 2, State: "unreachable", Replica: true, Tag: "b"}

	describe := func(change func(*status.Report)) string {
		rows := viewOf(func(r *status.Report) {
			r.Home, r.Origins = "europe", []status.Origin{shared}
			r.Nodes[0].Figures.Origins, r.Nodes[2].Figures.Origins = r.Origins, r.Origins
			change(r)
		}).Holdings()

		var texts []string
		for _, row := range rows {
			text := row.State
			if row.Unknown {
				text = "unknown"
			} else if row.Shares != "" {
				text = "shares with " + string(row.Shares)
			}
			texts = append(texts, string(row.Region)+" "+text)
		}
		return strings.Join(texts, ", ")
	}

	for want, change := range map[string]func(*status.Report){
		"asia shares with europe, europe serving, useast shares with europe": func(*status.Report) {},
		"asia unknown, europe serving, useast shares with europe":            loseAsia,
		"asia unreachable, europe serving, useast shares with europe": func(r *status.Report) {
			r.Nodes[0].Figures.Origins = []status.Origin{shared, deadReplica}
		},
	} {
		if got := describe(change); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestReleaseOfARegionNamesItsSpecies(t *testing.T) {
	r := healthy()
	r.Nodes[0].Figures.Release = "115"
	r.Nodes[0].Figures.Species = map[region.DatasetName]status.Species{region.DefaultDataset: {
		"homo_sapiens": {Release: "112"}, "danio_rerio": {}, "felis_catus": {Release: "115"}}}

	rows := DataOfRegions(*r)
	if got, want := rows[0].ReleaseText(), "115 (homo_sapiens 112 and no danio_rerio)"; got != want {
		t.Errorf("asia has %q, want %q", got, want)
	}
	if got := rows[1].ReleaseText(); got != "115" {
		t.Errorf("europe has %q, want 115", got)
	}
}

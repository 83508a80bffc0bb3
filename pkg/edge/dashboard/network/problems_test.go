package network

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func TestProblemsOfOperators(t *testing.T) {
	const link = "links: asia-1 gets no requests or purges from this node: 10.0.0.7 is silent; let TLS pass"
	down := []status.Origin{{Order: 1, State: "unreachable"}, {Order: 2, State: "serving"}}
	published := func(order int, serial int64) status.Origin {
		return status.Origin{Order: order, State: "serving", Published: &status.Published{Serial: serial}}
	}

	for _, tt := range []struct {
		name string
		// change returns the node's warnings.
		change func(*status.Report) []string
		want   []string // the start of each entry
	}{
		{"a sound network", func(*status.Report) []string { return nil }, nil},
		{"a node that has just joined", func(r *status.Report) []string {
			r.Nodes[0].State, r.Nodes[0].Figures = "unknown", nil
			return nil
		}, nil},
		{"a warning follows what is worse", func(r *status.Report) []string {
			loseAsia(r)
			return []string{link}
		}, []string{"Asia Pacific is down.", "asia-1 is down.", link}},
		{"a missing GeoIP database ranks below each fault", func(*status.Report) []string {
			return []string{"geo.database: none is set", "Origin 1 has unpublished changes", "origins: it is empty", link}
		}, []string{"origins: ", link, "Origin 1", "geo.database"}},
		{"regions that have lost the same classes share an entry", func(r *status.Report) []string {
			r.Regions[0].Without, r.Regions[1].Without = []string{"ld", "lookup", "vep"}, []string{"ld", "vep"}
			return nil
		}, []string{"In Asia Pacific and Europe, the origins fail or are too slow below /ld, /vep.",
			"In Asia Pacific, the origins fail or are too slow below /lookup."}},
		{"a warning replaces its public form", func(r *status.Report) []string {
			r.Alone = true
			return []string{link, "this node is alone: it cannot reach asia-1"}
		}, []string{"this node is alone: it cannot reach asia-1", link}},
		{"an origin that two nodes share", func(r *status.Report) []string {
			r.Nodes[0].Figures.Origins, r.Origins = down, down
			return nil
		}, []string{"Origin 1 of asia-1 and europe-1 is down."}},
		{"what a dead node last said is not repeated", func(r *status.Report) []string {
			r.Nodes[0].Figures.Origins, r.Nodes[0].Membership = down, "dead"
			return nil
		}, []string{"asia-1 is down."}},
		{"another region's replica is dead", func(r *status.Report) []string {
			r.Nodes[0].Figures.Origins = []status.Origin{published(1, 5),
				{Order: 2, State: "unreachable", Replica: true, Unused: status.ReplicaUnreachable}}
			return nil
		}, []string{"Origin 2 of asia-1 is down."}},
		{"a replica's first pull is no problem", func(r *status.Report) []string {
			r.Origins = append(r.Origins, status.Origin{Order: 2, State: "unreachable", FirstPull: true, Pull: &apispec.Pull{}})
			return nil
		}, nil},
		{"an origin's fault is listed once", func(r *status.Report) []string {
			r.Origins = []status.Origin{published(1, 5), published(2, 4)}
			return []string{originfault.InReport(*r)[0].Warning()}
		}, []string{"Origin 2 of europe-1: it is behind"}},
		{"an origin that limits the probes is not called down", func(r *status.Report) []string {
			r.Origins = []status.Origin{{Order: 1, State: "unreachable", RateLimited: true}, {Order: 2, State: "serving"}}
			return []string{originfault.InReport(*r)[0].Warning()}
		}, []string{"Origin 1 of europe-1: it answers the probes with 429"}},
		{"an origin has lost a class", func(r *status.Report) []string {
			r.Origins[0].Without = []string{"vep"}
			return nil
		}, []string{"Origin 1 of europe-1 fails or is too slow below /vep."}},
		{"an origin is slow with one class", func(r *status.Report) []string {
			r.Origins[0].SlowClasses = []string{"vep"}
			return nil
		}, []string{"Origin 1 of europe-1 is slow below /vep."}},
		{"another assembly is not taken for data that spreads", func(r *status.Report) []string {
			r.Origins = []status.Origin{{Order: 1, State: "serving", Role: status.Leading},
				{Order: 2, State: "serving", Role: status.OtherData, OtherAssembly: true}}
			return nil
		}, []string{"Origin 2 of europe-1 has another assembly"}},
		{"regions serve different releases", func(r *status.Report) []string {
			r.Nodes[0].Figures.Release, r.Nodes[1].Figures.Release = "114", "115"
			return nil
		}, []string{"The regions serve different data: release 114 in asia; release 115 in europe."}},
	} {
		r := healthy()
		warnings := tt.change(r)

		got := Problems(*r, warnings)
		if len(got) != len(tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
			continue
		}
		for i, want := range tt.want {
			if !strings.HasPrefix(got[i].Text, want) {
				t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
			}
		}
	}
}

func TestAdviceToPromote(t *testing.T) {
	away := status.Origin{Order: 1, State: "unreachable", Role: status.Leading}
	older := status.Origin{Order: 3, State: "unused", Role: status.Excluded}
	otherAssembly := status.Origin{Order: 2, State: "serving", Role: status.OtherData, OtherAssembly: true}
	replica := status.Origin{Order: 2, State: "serving", Role: status.OtherData, Replica: true}
	dead := status.Origin{Order: 2, State: "unreachable", Role: status.OtherData}

	for _, tt := range []struct {
		name       string
		own, other []status.Origin
		dataset    region.DatasetName
		want       string // what follows the command; empty if none is advised
	}{
		{name: "older data", own: []status.Origin{away, otherAssembly, older}, want: "3."},
		{name: "a dataset", own: []status.Origin{away, older}, dataset: "e110", want: "3 --dataset e110."},
		{name: "another node", other: []status.Origin{away, older}, want: "3 there."},
		{name: "another assembly", own: []status.Origin{away, otherAssembly}},
		{name: "a replica", own: []status.Origin{away, replica}},
		{name: "a dead standby", own: []status.Origin{away, dead}},
	} {
		r := healthy()
		r.Dataset, r.Origins, r.Nodes[0].Figures.Origins = tt.dataset, tt.own, tt.other

		list := Problems(*r, nil)
		i := slices.IndexFunc(list, func(p Problem) bool { return p.HitsClients })
		if i < 0 {
			t.Fatalf("%s: none of %q hits clients", tt.name, list)
		}
		if _, got, _ := strings.Cut(list[i].Advice, "edge promote "); got != tt.want {
			t.Errorf("%s: got %q, want a promotion of %q", tt.name, list[i].Advice, tt.want)
		}
	}
}

func TestLostClassHitsClientsOnlyIfNoRegionHasIt(t *testing.T) {
	r := healthy()
	for i := range r.Regions {
		r.Regions[i].Without = []string{"vep"}

		isLast := i == len(r.Regions)-1
		if got := Problems(*r, nil)[0].HitsClients; got != isLast {
			t.Errorf("%d of %d regions have lost it: got %t", i+1, len(r.Regions), got)
		}
	}
}

func TestOwnOriginTellsAll(t *testing.T) {
	for _, tt := range []struct {
		name     string
		origin   status.Origin
		otherTag string
		want     bool
	}{
		{"the data of a shared server", status.Origin{State: "serving", OtherAssembly: true}, "a", true},
		{"the data of two servers", status.Origin{State: "serving", OtherAssembly: true}, "b", false},
		{"the ways to a shared server", status.Origin{State: "unreachable"}, "a", false},
	} {
		own, other := tt.origin, tt.origin
		own.Tag, other.Tag = "a", tt.otherTag

		r := healthy()
		r.Origins, r.Nodes[0].Figures.Origins = []status.Origin{own}, []status.Origin{other}
		if got := Problems(*r, nil)[0]; got.OfOwnOrigin != tt.want {
			t.Errorf("%s: got %t for %q", tt.name, got.OfOwnOrigin, got)
		}
	}
}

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

func TestAdviceForANodeWithoutOrigin(t *testing.T) {
	for isLimited, want := range map[bool]string{false: "Start an origin", true: "accept the origin key"} {
		r := healthy()
		r.Nodes[0].NoOrigin = true
		r.Nodes[0].Figures.Origins = []status.Origin{{Order: 1, State: "unreachable", RateLimited: isLimited}}

		list := Problems(*r, nil)
		i := slices.IndexFunc(list, func(p Problem) bool { return strings.Contains(p.Text, "cannot reach an origin") })
		if i < 0 || !strings.Contains(list[i].Advice, want) {
			t.Errorf("limited: %t: got %+v, want the advice %q", isLimited, list, want)
		}
	}
}

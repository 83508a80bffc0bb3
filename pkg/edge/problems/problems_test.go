package problems

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// own holds what a node's parts report.
type own = []problem.Problem

// healthy returns the report of three working regions, as europe sees them.
func healthy() *status.Report {
	r := &status.Report{Node: "europe-1", Region: "europe", Origins: []status.Origin{{Order: 1, State: "serving"}}}

	for i, name := range []region.Name{"asia", "europe", "useast"} {
		title := []string{"Asia Pacific (Singapore)", "Europe (Hinxton)", "US East"}[i]
		r.Regions = append(r.Regions, status.Region{Name: name, Title: title, State: "serving"})
		r.Nodes = append(r.Nodes, status.Node{Name: string(name) + "-1", Region: name, Self: name == r.Region,
			Membership: "alive", State: "serving", Figures: &status.Figures{Window: 60}})
	}
	return r
}

// originFaults returns what the node reports about its origins.
func originFaults(r *status.Report) (list own) {
	for _, f := range originfault.InReport(*r) {
		list = append(list, f.Problem(r.Node))
	}
	return list
}

func TestProblemsOfOperators(t *testing.T) {
	link := problem.New(problem.LinkFails, "asia-1", "links: asia-1 gets no requests or purges from this node")
	down := []status.Origin{{Order: 1, State: "unreachable"}, {Order: 2, State: "serving"}}
	published := func(order int, serial int64) status.Origin {
		return status.Origin{Order: order, State: "serving", Published: &status.Published{Serial: serial}}
	}

	for _, tt := range []struct {
		name string
		// change returns the node's own problems.
		change func(*status.Report) own
		want   []string // the start of each entry
	}{
		{"a sound network", func(*status.Report) own { return nil }, nil},
		{"a node that has just joined", func(r *status.Report) own {
			r.Nodes[0].State, r.Nodes[0].Figures = "unknown", nil
			return nil
		}, nil},
		{"a warning follows what is worse", func(r *status.Report) own {
			r.Regions[0].State, r.Nodes[0].Membership = "unreachable", "dead"
			return own{link}
		}, []string{"Asia Pacific is down.", "asia-1 is down.", link.Text}},
		{"a missing GeoIP database ranks below each fault", func(*status.Report) own {
			return own{problem.New(problem.GeoIPMissing, "", "none is set"),
				problem.New(problem.DataUnpublished, "", "a load"), link}
		}, []string{link.Text, "a load", "none is set"}},
		{"an expired certificate comes first", func(r *status.Report) own {
			r.Nodes[1].Figures.Memcached = &status.CacheSize{Down: true}
			r.Nodes[1].Figures.Failures = &status.Failures{Failed: 9, Of: 9, Ongoing: true}
			return own{problem.New(problem.CertificateExpired, "", "it expired")}
		}, []string{"it expired", "Most of the latest requests", "memcached is unreachable"}},
		{"another node's disk is not this node's", func(r *status.Report) own {
			r.Nodes[0].Figures.Disk = &status.CacheSize{Down: true}
			return own{problem.New(problem.DiskFails, r.Node, "cache.disk: ")}
		}, []string{"The disk cache of asia-1 fails.", "cache.disk: "}},
		{"regions that have lost the same classes share an entry", func(r *status.Report) own {
			r.Regions[0].Without, r.Regions[1].Without = []string{"ld", "lookup", "vep"}, []string{"ld", "vep"}
			return nil
		}, []string{"In Asia Pacific and Europe, the origins fail or are too slow below /ld, /vep.",
			"In Asia Pacific, the origins fail or are too slow below /lookup."}},
		{"a warning replaces its public form", func(r *status.Report) own {
			r.Alone = true
			return own{link, problem.New(problem.NodeAlone, r.Node, "this node is alone: it cannot reach asia-1")}
		}, []string{"this node is alone: it cannot reach asia-1", link.Text}},
		{"an origin that two nodes share", func(r *status.Report) own {
			r.Nodes[0].Figures.Origins, r.Origins = down, down
			return nil
		}, []string{"Origin 1 of asia-1 and europe-1 is down."}},
		{"what a dead node last said is not repeated", func(r *status.Report) own {
			r.Nodes[0].Figures.Origins, r.Nodes[0].Membership = down, "dead"
			return nil
		}, []string{"asia-1 is down."}},
		{"another region's replica is dead", func(r *status.Report) own {
			r.Nodes[0].Figures.Origins = []status.Origin{published(1, 5),
				{Order: 2, State: "unreachable", Replica: true, Unused: status.ReplicaUnreachable}}
			return nil
		}, []string{"Origin 2 of asia-1 is down."}},
		{"a replica's first pull is no problem", func(r *status.Report) own {
			r.Origins = append(r.Origins, status.Origin{Order: 2, State: "unreachable", FirstPull: true, Pull: &apispec.Pull{}})
			return nil
		}, nil},
		{"an origin's fault is listed once", func(r *status.Report) own {
			r.Origins = []status.Origin{published(1, 5), published(2, 4)}
			return originFaults(r)
		}, []string{"Origin 2 of europe-1: it is behind"}},
		{"an origin that limits the probes is not called down", func(r *status.Report) own {
			r.Origins = []status.Origin{{Order: 1, State: "unreachable", RateLimited: true}, {Order: 2, State: "serving"}}
			return originFaults(r)
		}, []string{"Origin 1 of europe-1: it answers the probes with 429"}},
		{"an origin has lost a class", func(r *status.Report) own {
			r.Origins[0].Without = []string{"vep"}
			return nil
		}, []string{"Origin 1 of europe-1 fails or is too slow below /vep."}},
		{"an origin is slow with one class", func(r *status.Report) own {
			r.Origins[0].SlowClasses = []string{"vep"}
			return nil
		}, []string{"Origin 1 of europe-1 is slow below /vep."}},
		{"another assembly is not taken for data that spreads", func(r *status.Report) own {
			r.Origins = []status.Origin{{Order: 1, State: "serving", Role: status.Leading},
				{Order: 2, State: "serving", Role: status.OtherData, OtherAssembly: true}}
			return nil
		}, []string{"Origin 2 of europe-1 has another assembly"}},
		{"regions serve different releases", func(r *status.Report) own {
			r.Nodes[0].Figures.Release, r.Nodes[1].Figures.Release = "114", "115"
			return nil
		}, []string{"The regions serve different data: release 114 in asia; release 115 in europe."}},
	} {
		r := healthy()
		warnings := tt.change(r)

		got := ForOperators(*r, warnings)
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

		list := ForOperators(*r, nil)
		i := slices.IndexFunc(list, func(p Entry) bool { return p.Severity == problem.Failing })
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
		if got := ForOperators(*r, nil)[0].Severity == problem.Failing; got != isLast {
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
		if got := ForOperators(*r, nil)[0]; got.OfOwnOrigin != tt.want {
			t.Errorf("%s: got %t for %q", tt.name, got.OfOwnOrigin, got)
		}
	}
}

func TestAdviceForANodeWithoutOrigin(t *testing.T) {
	for isLimited, want := range map[bool]string{false: "Start an origin", true: "accept the origin key"} {
		r := healthy()
		r.Nodes[0].NoOrigin = true
		r.Nodes[0].Figures.Origins = []status.Origin{{Order: 1, State: "unreachable", RateLimited: isLimited}}

		list := ForOperators(*r, nil)
		i := slices.IndexFunc(list, func(p Entry) bool { return strings.Contains(p.Text, "cannot reach an origin") })
		if i < 0 || !strings.Contains(list[i].Advice, want) {
			t.Errorf("limited: %t: got %+v, want the advice %q", isLimited, list, want)
		}
	}
}

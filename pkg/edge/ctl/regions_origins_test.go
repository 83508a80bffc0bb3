package ctl

import (
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/ctl/livecheck"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func TestAnOriginThatServesMustStay(t *testing.T) {
	type states = map[string]status.Origin
	up, down := status.Origin{State: "serving"}, status.Origin{State: "unreachable"}
	excluded := status.Origin{State: "serving", Role: status.Excluded}

	origins := func(hosts string) (list []region.Origin) {
		for host := range strings.FieldsSeq(hosts) {
			o, err := region.ParseOrigin("http://" + host)
			if err != nil {
				t.Fatal(err)
			}
			list = append(list, o)
		}
		return list
	}

	for name, c := range map[string]struct {
		before, after string
		seen          states
		isRefused     bool
	}{
		"a sound move":                   {"old new", "new", states{"old": up, "new": up}, false},
		"the new origin is down":         {"old new", "new", states{"old": up, "new": down}, true},
		"it is not probed yet":           {"old new", "new", states{"old": up, "new": {State: "unknown"}}, true},
		"it has an older release":        {"old new", "new", states{"old": up, "new": excluded}, true},
		"the node does not have it":      {"old new", "new", states{"old": up}, true},
		"the dead one is removed":        {"old new", "old", states{"old": up, "new": down}, false},
		"another spelling stays":         {"old new", "OLD:80", states{"old": up, "new": down}, false},
		"all are replaced":               {"old", "new", states{"old": up}, true},
		"one is removed in an outage":    {"old new", "new", states{"old": down, "new": down}, false},
		"all are replaced in an outage":  {"old", "new", states{"old": down}, true},
		"only the region's replica runs": {"old new", "new", states{"old": down, "new": down, "replica": up}, false},
	} {
		node := livecheck.Node{Setup: new(adminapi.Setup)}
		for host, state := range c.seen {
			node.Setup.Origins = append(node.Setup.Origins, adminapi.Origin{URL: "http://" + host})
			node.Origins = append(node.Origins, state)
		}

		if err := checkRemoval(origins(c.before), origins(c.after), node); (err != nil) != c.isRefused {
			t.Errorf("%s: got the error %v, want a refusal: %t", name, err, c.isRefused)
		}
	}
}

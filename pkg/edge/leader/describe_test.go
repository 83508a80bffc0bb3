package leader

import (
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// described returns the status of the origin at a position. known is what the health checks say about it.
func described(v *View, position int, known status.Origin) status.Origin {
	origins := make([]status.Origin, len(v.origins))
	origins[position] = known
	v.Describe(origins)
	return origins[position]
}

func TestStatusOfAStandby(t *testing.T) {
	for _, c := range []struct {
		name    string
		standby observation
		role    status.Role
		state   string
		lacking int
	}{
		{"down", down(r116partial), "", "", 0},
		{"other data", up(r116partial), status.OtherData, "", 1},
		{"older", up(r114), status.Excluded, "unused", 0},
	} {
		got := described(serving("a", r115).viewAt(seeing(up(r115), c.standby)), 1, status.Origin{})
		if got.Role != c.role || got.State != c.state || got.LackingSpecies != c.lacking {
			t.Errorf("%s: got %+v", c.name, got)
		}
	}
}

func TestStatusWithoutEnoughKnowledge(t *testing.T) {
	if got := described(serving("a", r115).viewAt(seeing(down(nil))), 0, status.Origin{}); got.Role != status.Leading {
		t.Errorf("a leading origin that was never seen has the role %q", got.Role)
	}

	empty := state{}.viewAt(seeing(down(nil), regional(up(serial1))))
	if got := described(empty, 1, status.Origin{}); got.Published != nil {
		t.Errorf("an empty node describes a replica as %+v", got)
	}

	afterReload := make([]status.Origin, 2)
	serving("a", r115).viewAt(seeing(up(r115))).Describe(afterReload)
	if afterReload[0].Role != "" {
		t.Errorf("a view of another list of origins gives the role %q", afterReload[0].Role)
	}
}

func TestStatusOfAFirstPull(t *testing.T) {
	for _, c := range []struct {
		name    string
		replica observation
		pull    *apispec.Pull
		want    bool
	}{
		{"it has no data yet", down(nil), &apispec.Pull{}, true},
		{"it has data", up(serial1), &apispec.Pull{}, false},
		{"it is down", down(nil), nil, false},
	} {
		v := serving("a", serial1).viewAt(seeing(up(serial1), c.replica))
		v.origins[1].pull = c.pull

		if got := described(v, 1, status.Origin{}); got.FirstPull != c.want || got.Pull != c.pull {
			t.Errorf("%s: got %+v", c.name, got)
		}
	}
}

func TestStatusOfAnotherKey(t *testing.T) {
	for _, c := range []struct {
		name  string
		state state
		b     *Version
		want  bool
	}{
		{"another key", serving("a", serial1), foreignSerial2, true},
		{"the same key", serving("a", serial1), serial2, false},
		{"it has no key", serving("a", serial1), r116, false},
		{"the leading origin has none", serving("a", r115), foreignSerial2, false},
		{"it leads", serving("b", serial1), foreignSerial2, false},
	} {
		v := c.state.viewAt(seeing(down(nil), regional(up(c.b))))
		if got := described(v, 1, status.Origin{}).OtherKey; got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

// Each origin has other data than the node serves.
func TestStatusTellsWhyAReplicaIsUnused(t *testing.T) {
	v := serving("b", serial2).viewAt(seeing(up(serial1), up(serial1), up(serial1), up(r115)))

	for _, c := range []struct {
		name     string
		position int
		known    status.Origin
		want     status.Disuse
	}{
		{"listed in replicas", 2, status.Origin{Replica: true}, status.ReplicaOtherData},
		{"near", 2, status.Origin{Near: true}, status.ReplicaOtherData},
		{"far", 2, status.Origin{}, ""},
		{"the first origin", 0, status.Origin{Near: true}, ""},
		{"the leading origin", 1, status.Origin{Near: true}, ""},
		{"not published", 3, status.Origin{Near: true}, ""},
	} {
		if got := described(v, c.position, c.known).Unused; got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

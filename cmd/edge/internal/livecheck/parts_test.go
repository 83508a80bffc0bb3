package livecheck

import (
	"testing"

	"mirrornet/cmd/edge/internal/adminapi"
	"mirrornet/pkg/status"
)

func TestAdviceForAnOriginWithOtherData(t *testing.T) {
	origin := status.Origin{Order: 3, State: "serving", Role: status.OtherData}
	expect(t, newChecker().judgeOrigin(originGroup{}, origin, ""), Warning, "edge promote 3")

	origin.Replica = true
	expect(t, newChecker().judgeOrigin(originGroup{}, origin, ""), Warning, "Correct replicas")
}

func TestOriginThatMustNotLead(t *testing.T) {
	leading := status.Origin{Order: 1, State: "serving", Role: status.Leading, Published: &status.Published{Serial: 1}}

	for want, standby := range map[string]status.Origin{
		"edge promote 2": {State: "unused", Role: status.Excluded, BarredSample: true},
		"sample": {State: "unused", Role: status.Excluded, BarredSample: true, Replica: true,
			Unused: status.ReplicaOtherData},
		"another key": {State: "serving", Role: status.SameData, OtherKey: true},
	} {
		standby.Order, standby.Published = 2, &status.Published{Serial: 9}
		group := originGroup{states: []status.Origin{leading, standby}}

		results := newChecker().judgeOrigins(group, make([]adminapi.Origin, 2))
		if len(results) != 2 || results[0].State != OK {
			t.Fatalf("%+v: got %+v, want one line for each origin, and no fault of the first", standby, results)
		}
		expect(t, results[1], Warning, want)
	}
}

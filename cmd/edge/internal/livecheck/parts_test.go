package livecheck

import (
	"testing"

	"mirrornet/pkg/status"
)

func TestAdviceForAnOriginWithOtherData(t *testing.T) {
	origin := status.Origin{Order: 3, State: "serving", Role: status.OtherData}
	expect(t, newChecker().judgeOrigin(originGroup{}, origin, ""), Warning, "edge promote 3")

	origin.Replica = true
	expect(t, newChecker().judgeOrigin(originGroup{}, origin, ""), Warning, "Correct replicas")
}

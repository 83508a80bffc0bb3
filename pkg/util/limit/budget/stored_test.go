package budget

import "testing"

func TestScopeClaimsItsFirstLongRecord(t *testing.T) {
	b := new(Budget)
	scope := &Scope{Context: t.Context(), Budget: b}
	for _, step := range [][2]int64{{FreeRead, 0}, {FreeRead + 1, FreeRead + 1}, {2 * DefaultLimit, FreeRead + 1}} {
		if !TryStored(scope, step[0]) || b.Used() != step[1] {
			t.Errorf("after a record of %d bytes, %d are used", step[0], b.Used())
		}
	}

	scope.End()
	if err := AwaitStored(scope, mib); err != nil || b.Used() != 0 {
		t.Errorf("after the end, %d bytes are used: %v", b.Used(), err)
	}
}

func TestLongBodiesLeaveAQuarter(t *testing.T) {
	b := &Budget{Limit: 100}
	if b.Reserve(76, Short+1) || !b.Reserve(70, Short+1) || b.Scarce(4) || !b.Scarce(5) {
		t.Errorf("long bodies: %d bytes are used", b.Used())
	}
	if !b.Has(30) || b.Has(31) || b.Reserve(31, Short) || !b.Reserve(30, Short) {
		t.Errorf("short bodies: %d bytes are used", b.Used())
	}
}

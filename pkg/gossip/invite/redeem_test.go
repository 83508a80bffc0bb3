package invite

import (
	"testing"
)

func TestOnlyTheSameNewcomerRedeemsAgain(t *testing.T) {
	r := newRig(t)
	token := r.issue()
	redeem := func(claim string, a Application) error {
		client := NewClient(token)
		client.Claim = []byte(claim)
		_, err := client.Redeem(t.Context(), a)
		return err
	}

	for range 2 {
		if err := redeem("mine", newcomer); err != nil {
			t.Fatal(err)
		}
	}

	r.failing.Store(true) // this must not open the invitation again
	wantError(t, redeem("mine", newcomer), "not now")
	r.failing.Store(false)

	wantError(t, redeem("", newcomer), "already used")
	wantError(t, redeem("other", newcomer), "already used")
	wantError(t, redeem("mine", Application{Node: "africa-2"}), "as node africa-1")

	r.newKey.Store(true)
	wantError(t, redeem("mine", newcomer), "already used")
	r.newKey.Store(false)

	r.issue() // keeps the port open
	r.pass(recentFor)
	wantError(t, redeem("mine", newcomer), "already used")
}

func TestRemovalEndsEarlierInvitations(t *testing.T) {
	r := newRig(t)
	before := r.issue()

	r.stop()
	r.removed.Store(true)
	r.start()

	after, spare := r.issue(), r.issue()
	wantError(t, r.redeem(before), "was removed")
	if err := r.redeem(after); err != nil {
		t.Fatal(err)
	}

	r.removed.Store(false)
	r.EndRemoved()
	wantError(t, r.redeem(before), "was removed")

	r.removed.Store(true)
	wantError(t, r.redeem(spare), "was removed")
}

package origin

import "testing"

func TestDecide(t *testing.T) {
	servers := [...]serverState{serverAddsNothing, serverIsOpen, serverIsClosed, serverIsForbidden, serverHasFailed}

	// Each row has the action for each of these states.
	type row [len(servers)]action
	const whole, part, provisional = sendWhole, sendInPart, sendProvisional
	const server, unknown, load = leaveToServer, refuseAsUnknown, refuseWithLoad

	for lack, want := range map[shortfall]row{
		{}:                               {whole, whole, whole, whole, whole},
		{isAskedFor: true}:               {load, whole, whole, whole, whole},
		{exists: true}:                   {whole, server, part, provisional, provisional},
		{exists: true, isAskedFor: true}: {load, server, load, load, server},
		{exists: true, misleads: true}:   {whole, server, unknown, unknown, server},
		{exists: true, isError: true}:    {whole, server, part, provisional, server},

		{exists: true, isAskedFor: true, misleads: true}: {load, server, unknown, unknown, server},

		{exists: true, namesOwn: true}:                   {whole, part, part, provisional, provisional},
		{exists: true, namesOwn: true, misleads: true}:   {whole, unknown, unknown, unknown, server},
		{exists: true, namesOwn: true, isAskedFor: true}: {load, load, load, load, server},
	} {
		for i, state := range servers {
			if got := decide(lack, state); got != want[i] {
				t.Errorf("%+v with the server's state %d: action %d, want %d", lack, state, got, want[i])
			}
		}
	}
}

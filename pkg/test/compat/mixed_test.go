package compat_test

import "testing"

// TestMixedNetwork runs this version beside nodes of the latest release. Purges and revisions pass both ways.
func TestMixedNetwork(t *testing.T) { withLatest(t, compareMembers) }

func compareMembers(t *testing.T, before, now version) {
	all := newMembers(t, freeAddress(t), "europe-1", "asia-1", "useast-1")
	defer stopTogether(all)
	europe, asia, useast := all[0], all[1], all[2]

	europe.run(before, "keys", "operator")
	for _, name := range []string{"operator.key", "operator.pub"} {
		asia.put(name, europe.read(name))
		useast.put(name, europe.read(name))
	}

	europe.startSample(before)
	europe.stop, asia.stop, useast.stop = europe.startEdge(before), asia.startEdge(now), useast.startEdge(before)
	wantMembers(t, all)

	asia.get(asia.edge + geneLookup)
	asia.wantPurgeConfirmed(now)
	europe.wantPurgeConfirmed(before)

	asia.wantTitle(europe.apply(before, "First"), "First")

	// Both versions follow a new gossip key.
	europe.rotate(before, "gossip")

	second := asia.apply(now, "Second")
	useast.wantTitle(second, "Second")

	// No other node is left to tell the revision, so it comes from the released version's state folder.
	stopTogether(all)
	useast.stop = useast.startEdge(now)
	useast.wantTitle(second, "Second")

	// So does a rotated gossip key, without which the node could not join the others.
	europe.stop, asia.stop = europe.startEdge(before), asia.startEdge(before)
	wantMembers(t, all)
}

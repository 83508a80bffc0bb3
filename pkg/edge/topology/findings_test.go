package topology

import (
	"fmt"
	"net/netip"
	"testing"

	"mirrornet/pkg/route/health"
)

// refused is the result of an entrance's probes that have been failing for a second.
var refused = health.TargetStatus{State: health.Unreachable, Err: "connection refused",
	Since: secondsAgo(2), Failed: secondsAgo(1)}

// passing is the result of an entrance's probes that have long succeeded.
var passing = health.TargetStatus{State: health.Serving, Since: secondsAgo(60)}

// findingOf returns the state that a node has published for an entrance.
func (s *scene) findingOf(node string, e entrance) findingState {
	for _, statement := range s.Statements(EntranceTopic) {
		if statement.Subject == e.key()+node {
			return decodeFinding(statement).state
		}
	}
	return ""
}

// witnessOf lets this node probe, and returns its finding on an entrance.
func witnessOf(e entrance) func(*scene) findingState {
	return func(s *scene) findingState {
		s.witness()
		return s.findingOf("asia-1", e)
	}
}

// startFailingURL returns a scene in which europe's URL has worked and now fails. The votes of africa-1 and useast-1
// keep europe-1 serving, whatever this node finds.
func startFailingURL(t *testing.T) *scene {
	s := newScene(t, "europe-1", "africa-1", "useast-1")
	together(listing("europe-1"), voting(health.Said{}, "africa-1", "useast-1"),
		reporting("asia-1", works, europeURL), results(refused, europeURL.ID))(s)
	return s
}

func TestFindingFollowsTheProbes(t *testing.T) {
	had := func(state findingState) func(*scene) { return reporting("asia-1", state, europeURL) }
	hadNone := func(s *scene) { s.statements = append(s.Statements(NodeTopic), s.Statements(HealthTopic)...) }
	entranceProbes := func(change func(*health.TargetStatus)) func(*scene) { return probing(change, europeURL.ID) }

	succeeds := results(passing, europeURL.ID)
	isBack := entranceProbes(func(p *health.TargetStatus) { p.Back = true })
	nodeIsLost := probing(unreachable, "node europe-1")
	nodeIsDead := together(nodeIsLost, voting(against("europe-1"), "africa-1", "useast-1"))

	checkSituations(t, startFailingURL, witnessOf(europeURL), []situation[findingState]{
		{"it fails", nil, fails},
		{"it fails after an abstention", had(abstains), fails},
		{"it has never worked", hadNone, unproven},
		{"it fails after a resume", had(resumed), resumed},
		{"its first success", together(hadNone, succeeds), works},
		{"it has recovered", together(had(fails), succeeds), works},
		{"it is in its hold time", together(had(fails), isBack), fails},
		{"it is in its hold time after an abstention", together(had(abstains), isBack), works},
		{"it is in its hold time after a resume", together(had(resumed), isBack), works},
		{"it is in its hold time, and was never at fault", isBack, works},
		{"its last probe got through", entranceProbes(func(p *health.TargetStatus) { p.Err = "" }), works},
		{"a single probe has failed", entranceProbes(func(p *health.TargetStatus) { p.State = health.Unknown }), works},

		{"this node loses the node behind it too", nodeIsLost, abstains},
		{"the same after a failure", together(had(fails), nodeIsLost), fails},
		{"the same during the hold time", together(isBack, nodeIsLost), works},
		{"this node loses an unrelated node",
			together(probing(draining, "node europe-1"), probing(unreachable, "node africa-1")), works},
		{"all have lost the node behind it", nodeIsDead, abstains},
		{"the same after a failure", together(had(fails), nodeIsDead), fails},
	})
}

func TestEntranceFailsOnlyWhileItsNodeResponds(t *testing.T) {
	node := func(change func(*health.TargetStatus)) func(*scene) { return probing(change, "node europe-1") }
	hasLasted := probing(func(p *health.TargetStatus) { p.Since = secondsAgo(5) }, europeURL.ID)
	votesDraining := voting(health.Said{Not: map[string]health.State{"europe-1": health.Draining}}, "africa-1", "useast-1")

	checkSituations(t, startFailingURL, witnessOf(europeURL), []situation[findingState]{
		{"the node responds", nil, fails},
		{"it drains", node(draining), works},
		{"it last responded before the outage", node(func(p *health.TargetStatus) { p.LastOK = secondsAgo(3) }), works},
		{"it came back after the last failure", node(func(p *health.TargetStatus) { p.Since = secondsAgo(0) }), works},
		{"only others probe it, and they may not know yet", notProbing("europe-1"), works},
		{"they have had time", together(notProbing("europe-1"), hasLasted), fails},
		{"they find it draining", together(notProbing("europe-1"), hasLasted, votesDraining), works},
	})
}

func TestResultsOfOtherProbesAreIgnored(t *testing.T) {
	s := startFailingURL(t)
	s.probe(func(p *health.TargetStatus) { p.Target.URL = "https://earlier.test" + HealthPath }, europeURL.ID)

	s.tracker()
	if got := s.findingOf("asia-1", europeURL); got != works {
		t.Errorf("the finding is %q", got)
	}
}

// startWrongAddress returns a scene in which europe-1's IPv4 address works, and its other IPv4 address never has.
func startWrongAddress(t *testing.T) *scene {
	s := newScene(t, "europe-1", "europe-2", "useast-1")
	together(listing("europe-1", europe1V4, europe1OtherV4, europe1V6), listing("europe-2", europe2V4, europe2V6),
		results(passing, europe1V4.ID), results(refused, europe1OtherV4.ID, europe1V6.ID))(s)
	return s
}

func TestAddressThatNeverWorkedIsDroppedOnlyOnEvidence(t *testing.T) {
	justRepaired := health.TargetStatus{State: health.Serving, Since: secondsAgo(0)}

	checkSituations(t, startWrongAddress, witnessOf(europe1OtherV4), []situation[findingState]{
		{"another address of the node works", nil, dropped},
		{"none does", results(refused, europe1V4.ID), unproven},
		{"only another node's does", together(results(refused, europe1V4.ID), results(passing, europe2V4.ID)), unproven},
		{"it began to work after the last failure", results(justRepaired, europe1V4.ID), unproven},
		{"an operator has resumed it at another node",
			together(listing("useast-1"), reporting("useast-1", resumed, europe1OtherV4)), unproven},
	})

	checkSituations(t, startWrongAddress, witnessOf(europe1V6), []situation[findingState]{
		{"this node may lack IPv6", nil, unproven},
		{"it has an IPv4 address", withOwnAddress(netip.MustParseAddr("10.0.1.1")), unproven},
		{"it reaches a URL", together(listing("useast-1"), results(passing, "url useast")), unproven},
		{"it has an IPv6 address", withOwnAddress(netip.MustParseAddr("fd00:1::1")), dropped},
		{"it reaches an IPv6 address", results(passing, europe2V6.ID), dropped},
	})
}

func TestURLThatNeverWorkedIsNotDropped(t *testing.T) {
	s := newScene(t, "europe-1", "useast-1")
	together(listing("europe-1"), listing("useast-1"), results(refused, europeURL.ID), results(passing, "url useast"),
		withOwnAddress(netip.MustParseAddr("fd00:1::1")))(s)

	if got := witnessOf(europeURL)(s); got != unproven {
		t.Errorf("the finding is %q", got)
	}
}

func TestProbesKeepTheirPaceAtAnAddressThatIsOrMayBeDropped(t *testing.T) {
	isSteady := func(s *scene) bool {
		for _, target := range s.tracker().Targets() {
			if target.ID == europe1OtherV4.ID {
				return target.Steady
			}
		}
		s.t.Fatal("the address is not probed")
		return false
	}
	otherFails := results(refused, europe1V4.ID)

	checkSituations(t, startWrongAddress, isSteady, []situation[bool]{
		{"another address works", nil, true},
		{"none does", otherFails, false},
		{"only the address itself does", together(otherFails, results(passing, europe1OtherV4.ID)), false},
		{"it is dropped", together(otherFails, reporting("asia-1", dropped, europe1OtherV4)), true},
		{"it has worked", reporting("asia-1", works, europe1OtherV4), false},
	})
}

func TestOnlyNewFindingsNeedRoom(t *testing.T) {
	fill := func(writer string) func(*scene) {
		return func(s *scene) {
			for i := range maxFindings {
				s.statements = append(s.statements, Statement{Topic: EntranceTopic, Subject: fmt.Sprint(i), Writer: writer})
			}
		}
	}
	start := func(t *testing.T) *scene {
		s := newScene(t, "europe-1")
		together(listing("europe-1"), results(passing, europeURL.ID))(s)
		return s
	}

	checkSituations(t, start, witnessOf(europeURL), []situation[findingState]{
		{"a new finding", fill("asia-1"), ""},
		{"a changed finding", together(fill("asia-1"), reporting("asia-1", fails, europeURL)), works},
		{"another node has no room", fill("europe-1"), works},
	})
}

// countingStatements counts what a node publishes about entrances.
type countingStatements struct {
	*scene
	findings int
}

func (c *countingStatements) Share(topic, subject string, value []byte) error {
	if topic == EntranceTopic {
		c.findings++
	}
	return c.scene.Share(topic, subject, value)
}

func TestUnchangedFindingIsNotPublishedAgain(t *testing.T) {
	s := newScene(t, "europe-1")
	together(listing("europe-1"), reporting("asia-1", works, europeURL), results(passing, europeURL.ID))(s)
	counter := &countingStatements{scene: s}
	s.config.Statements = counter

	s.witness()
	if counter.findings != 0 {
		t.Errorf("%d findings were published", counter.findings)
	}
}

func TestReopenResumesOnlyTheClosedEntrancesOfItsRegion(t *testing.T) {
	elsewhere := entranceAt("useast-1", "10.0.2.1")
	s := newScene(t, "europe-1", "useast-1")
	together(listing("europe-1", europe1V4, europe1V6), listing("useast-1", elsewhere),
		reporting("asia-1", fails, europe1V4, elsewhere), reporting("useast-1", fails, europe1V4),
		reporting("asia-1", works, europe1V6))(s)
	tr := s.tracker()

	for _, want := range []bool{true, false} {
		if found, err := tr.Reopen("europe"); found != want || err != nil {
			t.Errorf("Reopen gives %t, %v, want %t", found, err, want)
		}
	}

	for _, c := range []struct {
		node     string
		entrance entrance
		want     findingState
	}{
		{"asia-1", europe1V4, resumed},
		{"useast-1", europe1V4, resumed},
		{"asia-1", europe1V6, works},
		{"asia-1", elsewhere, fails},
	} {
		if got := s.findingOf(c.node, c.entrance); got != c.want {
			t.Errorf("%s on %s: %q, want %q", c.node, c.entrance.ID, got, c.want)
		}
	}
}

// Abstaining would be undone at once, so the finding would change with every snapshot.
func TestWitnessDoesNotAbstainWhileItsProbesSucceed(t *testing.T) {
	s := startFailingURL(t)
	s.probe(func(p *health.TargetStatus) { p.Back = true }, europeURL.ID)
	s.probe(unreachable, "node europe-1")
	counter := &countingStatements{scene: s}
	s.config.Statements = counter

	s.witness()
	if counter.findings != 0 {
		t.Errorf("%d findings were published", counter.findings)
	}
}

func TestAgeingFindingIsRenewedWithoutNewEvidence(t *testing.T) {
	s := startFailingURL(t)
	s.probe(draining, "node europe-1")
	for i := range s.statements {
		s.statements[i].Left = EntranceMemory / 4
	}

	s.witness()
	if got := s.Statements(EntranceTopic)[0]; got.Left != 0 || decodeFinding(got).state != works {
		t.Errorf("the finding %q has %s left", got.Value, got.Left)
	}
}

package revision

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
)

func TestFatesOfRevisions(t *testing.T) {
	revision := func(id, parent ID) Record {
		return Record{ID: id, Revision: &Revision{Number: int(id[0] - '0'), Parent: parent}}
	}
	h := History{}.With(revision("4-a", "3-a"), revision("0-a", ""), revision("5-a", "4-a"), revision("5-b", "4-a"),
		revision("4-b", "3-a"), revision("3-b", "2-a"), revision("2-a", "1-a"))

	var got []string
	for _, e := range h.entries() {
		got = append(got, fmt.Sprintf("%s %s", e.ID, e.Fate))
	}
	want(t, "fates", strings.Join(got, ", "),
		"5-b current, 5-a lost, 4-b lost, 4-a replaced, 3-b lost, 2-a replaced, 0-a replaced")
}

func TestHistoryKeepsTheLast100Revisions(t *testing.T) {
	var h History
	for n := 1; n <= 101; n++ {
		h = h.With(Record{ID: ID(fmt.Sprint(n)), Revision: &Revision{Number: n}})
	}

	ids := h.ids()
	want(t, "revisions", fmt.Sprintf("%d: %s to %s", len(ids), ids[0], ids[len(ids)-1]), "100: 101 to 2")
}

func TestLimitsOfARevision(t *testing.T) {
	key, longest := newKey(), strings.Repeat("x", 500)
	for i, test := range []struct {
		revision Revision
		valid    bool
	}{
		{Revision{Number: maxNumber, Message: longest, Author: longest}, true},
		{Revision{Number: maxNumber + 1}, false},
		{Revision{Number: -1}, false},
		{Revision{Message: longest + "x"}, false},
		{Revision{Author: "two\nlines"}, false},
	} {
		if _, err := test.revision.Sign(key, label); (err == nil) != test.valid {
			t.Errorf("case %d: %v", i, err)
		}
	}
}

func TestJoiningRegionTakesNoClientsByRule(t *testing.T) {
	for _, line := range []string{"serves: {continents: [AF]}", "serves: {countries: [ZA]}", "serves: {asns: [64500]}",
		"serves: {networks: [192.0.2.0/24]}", "parent: europe"} {
		_, _, err := parseJoining("africa", []byte(regionFile("africa")+line))
		wantError(t, line, err, "cannot set serves or parent")
	}
}

func TestGrantNeedsItsOwnKey(t *testing.T) {
	key := newKey()
	grant := must(NewGrant(key, label, "africa", time.Now()))
	grant.Key = newKey()

	wantError(t, "another key", Trust{label, Keys{PublicKey(key)}}.CheckGrant(grant, "africa"), "does not match")
}

// Of two regions that join with one hostname at the same time, the older grant wins. Other joins still apply.
func TestJoinsWithOneHostname(t *testing.T) {
	key, now := newKey(), time.Now()
	trust := Trust{label, Keys{PublicKey(key)}}

	var h History
	for i, joining := range [][2]string{{"west", "west"}, {"east", "west"}, {"south", "south"}} {
		grant := must(NewGrant(key, label, region.Name(joining[0]), now.Add(time.Duration(i)*time.Second)))
		h = h.With(must(trust.signJoin(grant, []byte(regionFile(joining[1])))))
	}

	m, joined := h.withJoins(must(firstFiles().Map()), nil)
	want(t, "joined", fmt.Sprint(joined.Regions()), "[south west]")
	want(t, "regions", fmt.Sprint(canonicalFiles(m).Regions()), "[asia europe south west]")
}

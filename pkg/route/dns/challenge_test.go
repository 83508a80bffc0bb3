package dns

import (
	"fmt"
	"strings"
	"testing"
)

func TestPendingChallenges(t *testing.T) {
	w, _, _ := readWorld(t, world)
	s := newTestServer(w, "ns.example.com")
	s.Challenges = func() map[string][]string {
		return map[string][]string{"rest.example.org": {"one", "two"}, "asia.example.net": {}, "example.com": {"three"}}
	}
	s.refreshChallenges()

	if got := fmt.Sprint(s.ServedChallenges()); got != "map[rest.example.org:[one two]]" {
		t.Errorf("served: %s", got)
	}

	const name = "_acme-challenge.rest.example.org."
	const values = "  = " + name + " 1 IN TXT \"one\"\n  = " + name + " 1 IN TXT \"two\"\n"
	for query, want := range map[string]string{
		name + " TXT":   values,
		name + " ANY":   values,
		name + " CNAME": "  @ rest.example.org. 20 IN SOA ",
		"_acme-challenge.asia.example.net TXT": "  = _acme-challenge.asia.example.net. 20 IN CNAME " +
			"_acme-challenge.asia.example.net.ns.example.com.\n",
	} {
		lines := strings.SplitN(ask(t, s, query), "\n", 3)
		if lines[0] != "  NOERROR aa" || !strings.HasPrefix(lines[2], want) {
			t.Errorf("%s: %q", query, lines)
		}
	}
}

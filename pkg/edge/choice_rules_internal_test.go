package edge

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
)

func dispatcherOfEurope(mode Mode) *dispatcher {
	return &dispatcher{mode: mode, region: "europe"}
}

func exchangeWithMap(m *region.Map) *exchange {
	return &exchange{snapshot: &topology.Snapshot{Map: m}}
}

func TestOnlyAChoiceIsReadAsARegion(t *testing.T) {
	for value, want := range map[string]region.Name{"to-asia": "asia", "asia": "", "earlier": "", "to-a/b": ""} {
		r := &http.Request{Header: http.Header{"Cookie": {routingCookie + "=" + value}}}
		if stay, chosen := readRoutingCookie(r); stay || chosen != want {
			t.Errorf("%s: got %t and %q, want the choice %q", value, stay, chosen, want)
		}
	}
}

func TestRoutingCookieIsDeletedOnlyIfItExists(t *testing.T) {
	ex, h := &exchange{steering: steering{redirect: "force"}, navigation: true}, http.Header{}

	ex.clearRoutingCookie(new(http.Request), h)
	if len(h) > 0 {
		t.Errorf("got %v", h)
	}
}

func TestPageWithoutAChoiceIsNotParsed(t *testing.T) {
	dp, r := dispatcherOfEurope(Auto), httptest.NewRequest(http.MethodGet, "/?a=1&b=2", nil)

	if count := testing.AllocsPerRun(10, func() { dp.choose(nil, r, nil) }); count != 0 {
		t.Errorf("%v allocations", count)
	}
}

func TestChoiceStaysOnItsHostIfThereIsNoOther(t *testing.T) {
	q, want := parseChoice("a=1&mirror-region=asia"), nextPage{query: "a=1"}

	noneServes := exchangeWithMap(threeRegions(t))
	if got := dispatcherOfEurope(Auto).chooseOnCanonicalHost(http.Header{}, noneServes, q); got != want {
		t.Errorf("on the canonical host: got %+v", got)
	}

	h := http.Header{}
	if got := chooseOnRegionalHost(h, exchangeWithMap(region.Standalone("asia")), q); got != want || len(h) > 0 {
		t.Errorf("on a single edge: got %+v and %v", got, h)
	}
}

func TestWhichPathsAreAlwaysPages(t *testing.T) {
	for _, c := range []struct {
		mode Mode
		path string
		want bool
	}{{Auto, "/", true}, {Auto, "/thing", false}, {None, "/", false}, {None, "/-/", true}, {None, "/-/healthz", false}} {
		if c.mode.hasPage(c.path) != c.want {
			t.Errorf("%+v: got %t", c, !c.want)
		}
	}
}

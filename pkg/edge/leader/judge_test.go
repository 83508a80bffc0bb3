package leader

import (
	"net/http"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/transport/fetch"
)

func originNamed(name string) fetch.Source { return fetch.Source{Kind: fetch.Origin, Name: name} }

// keeperWith returns a keeper that has a view, and does not run.
func keeperWith(v *View) *Keeper {
	k := New(Config{})
	k.view.Store(v)
	return k
}

func TestResponseAgainstACatalogue(t *testing.T) {
	onlyRelease := func(number string) http.Header { return http.Header{header.Release: {number}} }
	sampleResponse := onlyRelease("115")
	sampleResponse.Set(header.Data, apispec.SampleData)

	for _, c := range []struct {
		name                string
		catalogue           *Version
		response            http.Header
		matches, mayProduce bool
	}{
		{"the same data", r115, responseOf(r115), true, true},
		{"a correction", r115, responseOf(r115corrected), false, false},
		{"no release", r115, http.Header{}, true, true},
		{"no fingerprint", r115, onlyRelease("115"), false, true},
		{"another release", release("115", noFingerprints), onlyRelease("116"), false, false},
		{"a sample of the same release", r115, responseOf(release("115", madeUp)), false, false},
		{"a sample without a fingerprint", r115, sampleResponse, false, false},
		{"the same sample", sample110, responseOf(sample110), true, true},
		{"no fingerprint, among samples", release("115", madeUp), sampleResponse, false, true},
	} {
		matches, mayProduce := c.catalogue.Matches(c.response), c.catalogue.mayHaveProduced(labelOf(c.response))
		if matches != c.matches || mayProduce != c.mayProduce {
			t.Errorf("%s: it matches: %t; it may have been produced: %t", c.name, matches, mayProduce)
		}
	}
}

func TestReleasesThatASpeciesMayName(t *testing.T) {
	several := func(c *apispec.Catalogue) { c.OtherReleases = []string{"62"} }
	bySpecies := func(c *apispec.Catalogue) { c.SpeciesReleases = map[string]string{"mouse": "62"} }

	for _, c := range []struct {
		name, fingerprint string
		catalogue         *Version
		want              bool
	}{
		{"the catalogue does not say", "human=x", release("115", several), true},
		{"it says otherwise", "human=x", release("115", several, bySpecies), false},
		{"it lacks the species", "cat=x", release("115", several, bySpecies), true},
		{"all data", "all=x", release("115", several, bySpecies), true},
	} {
		v := serving("a", c.catalogue).viewAt(seeing(up(c.catalogue)))
		h := http.Header{header.Release: {"62"}, header.Fingerprint: {c.fingerprint}}

		if got := v.Admits(originNamed("b"), h, false); got != c.want {
			t.Errorf("%s: release 62 is admitted: %t", c.name, got)
		}
	}
}

func TestVerdictOnOtherData(t *testing.T) {
	empty := state{}.viewAt(seeing(down(nil), down(nil)))
	plain := serving("a", r115).viewAt(seeing(up(r115), up(nil)))
	published := serving("a", serial1).viewAt(seeing(up(serial1), up(serial2), up(r116)))
	beforeSwitch := serving("b", serial1).viewAt(seeing(up(serial1), up(serial1)))
	lagging := serving("a", serial2).withBorrowedData().viewAt(seeing(up(serial1)))

	owing := serving("a", serial1).viewAt(seeing(up(serial1)))
	owing.origins[0].owedRound = 1

	for _, c := range []struct {
		name          string
		asked, latest *View
		source        fetch.Source
		data          *Version
		want          Verdict
	}{
		{"an empty node", empty, empty, originNamed("a"), r116, Expected},
		{"the node has become empty", plain, empty, originNamed("a"), r116, Expected},
		{"a sample", plain, plain, originNamed("b"), sample120, Refused},
		{"a standby", plain, plain, originNamed("b"), r116, Standby},
		{"a replica", published, published, originNamed("b"), serial2, Refused},
		{"a replica with the data in use", published, published, originNamed("b"), serial1, Expected},
		{"a standby that is no replica", beforeSwitch, published, originNamed("c"), r116, Standby},
		{"another region", published, published, fetch.Source{Kind: fetch.Region, Name: "n"}, serial2, Refused},
		{"a sibling", published, published, fetch.Source{Kind: fetch.Sibling, Name: "n"}, serial2, Standby},
		{"the leading origin", published, published, originNamed("a"), serial2, Changed},
		{"it has just taken the lead", beforeSwitch, published, originNamed("a"), serial2, Refused},
		{"it is the first to lead", empty, published, originNamed("a"), serial2, Expected},
		{"its catalogue is overdue", owing, owing, originNamed("a"), serial2, Refused},
		{"it lags", lagging, lagging, originNamed("a"), serial1, Refused},
	} {
		if got := c.latest.judge(c.asked, c.source, responseOf(c.data), false); got != c.want {
			t.Errorf("%s: got %d, want %d", c.name, got, c.want)
		}
	}

	if !empty.Admits(originNamed("a"), responseOf(r114), true) {
		t.Error("an empty node refuses a response")
	}
	if !published.Admits(originNamed("c"), http.Header{}, false) {
		t.Error("a standby's response that names no release is refused")
	}
	if got := serving("a", r115).viewAt(event{}).Compare(originNamed("b"), responseOf(r116)); got != Changed {
		t.Errorf("without origins, the verdict is %d", got)
	}
}

func TestWhoseResultsStayOutOfABatch(t *testing.T) {
	for _, c := range []struct {
		name   string
		view   *View
		source string
		want   bool
	}{
		{"the leading origin", serving("a", r115).viewAt(seeing(up(r115))), "a", true},
		{"nothing is published", serving("a", r115).viewAt(seeing(up(r115), up(nil))), "b", false},
		{"the data in use is published", serving("a", serial1).viewAt(seeing(down(nil), up(nil))), "b", true},
		{"a replica", serving("a", r115).viewAt(seeing(up(r115), up(serial2))), "b", true},
		{"no replica", serving("a", serial1).viewAt(seeing(up(serial1), up(r116))), "b", false},
		{"an empty node", state{}.viewAt(seeing(down(nil), regional(up(serial1)))), "b", false},
	} {
		if got := keeperWith(c.view).MustNotMix(originNamed(c.source)); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestWhichStandbyCanTellWhatDoesNotExist(t *testing.T) {
	onlyTotal := release("115", func(c *apispec.Catalogue) { c.Fingerprints = apispec.Fingerprints{"all": "x"} })

	for _, c := range []struct {
		name           string
		inUse, standby *Version
		want           bool
	}{
		{"it has a further species", r115, release("115", withCat), true},
		{"it lacks one", r115, release("115", withoutMouse), false},
		{"it has a correction", r115, r115corrected, false},
		{"it has changed since its poll", r115, r115, false},
		{"it has no fingerprints", r115, release("115", noFingerprints), false},
		{"the data in use names no species", onlyTotal, r115, false},
	} {
		v := serving("a", c.inUse).viewAt(seeing(down(c.inUse), up(c.standby)))
		h := http.Header{header.Release: {"115"}, header.Fingerprint: {"all=other"}}

		if got := v.Admits(originNamed("b"), h, true); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestRoleOfAnOrigin(t *testing.T) {
	hasRealData := serving("a", r115)
	hasRealData.HadRealData = true

	for _, c := range []struct {
		name  string
		state state
		b     observation
		want  status.Role
	}{
		{"the node is empty", state{}, up(r115), ""},
		{"no catalogue", serving("a", r115), up(nil), ""},
		{"a sample", hasRealData, up(sample120), status.Excluded},
		{"it leads", serving("b", r115), up(r114), status.Leading},
		{"it leads, and is down", serving("b", serial2).withBorrowedData(), down(serial1), status.Leading},
		{"it lags", serving("b", serial2).withBorrowedData(), up(serial1), status.Excluded},
		{"only its serial lags", serving("b", serial1again).withBorrowedData(), up(serial1), status.Leading},
		{"the same data", serving("a", r115), up(r115), status.SameData},
		{"a correction", serving("a", r115), up(r115corrected), status.OtherData},
		{"awaited", serving("a", r115).awaiting(r116partial), up(r116partial), status.OtherData},
		{"a publication that was left", serving("a", serial1).afterLeaving(serial2), up(serial2), status.OtherData},
		{"later, with fewer species", serving("a", r115), up(r116partial), status.OtherData},
		{"rolled back", serving("a", r115).afterLeaving(r116), up(r116), status.Excluded},
		{"older", serving("a", r115), up(r114), status.Excluded},
	} {
		if got := c.state.role(seeing(down(nil), c.b).origins[1]); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOrderStaysWhileAllOriginsHaveTheSameData(t *testing.T) {
	v := serving("a", r115).viewAt(seeing(up(r115), up(r115)))
	sources := []fetch.Source{originNamed("a"), originNamed("b")}

	if got := v.Order(sources, sources[1:]); got[0].Name != "a" {
		t.Errorf("%s comes first", got[0].Name)
	}
}

func TestChangesThatAffectRouting(t *testing.T) {
	with := func(standby *Version) *View { return serving("a", r115).viewAt(seeing(up(r115), up(standby))) }
	metered := with(nil)
	metered.origins[1].backoff.metered = true

	if !with(r115).routesAs(with(r116)) {
		t.Error("a standby that still gets requests changes the routing")
	}
	if with(r115).routesAs(with(r114)) || with(nil).routesAs(metered) {
		t.Error("an excluded or metered origin does not change the routing")
	}
}

func TestTimeLimitOfAMirrorWithoutACatalogue(t *testing.T) {
	e := seeing(down(nil))
	mirror := &origin{observation: e.origins[0], upstream: &apispec.Upstream{TimeoutSeconds: 60}}

	if got := newView(nil, state{}, e, []*origin{mirror}).UpstreamLimit("a"); got != time.Minute {
		t.Errorf("at an empty node, the mirror may take %s", got)
	}
}

func TestWhetherAMissMakesAStandbyLead(t *testing.T) {
	for _, c := range []struct {
		name        string
		state       state
		event       event
		now, ifAway bool
	}{
		{"the leading origin is away", serving("a", serial1), seeing(down(serial1), up(serial2)), true, false},
		{"it may be away", serving("a", serial1), seeing(up(serial1), up(serial2)), false, true},
		{"the standby is down", serving("a", serial1), seeing(down(serial1), down(serial2)), false, false},
		{"it has earlier data", serving("a", serial2), seeing(down(serial2), up(serial1)), false, false},
		{"it is no replica", serving("a", serial1), seeing(down(serial1), up(r116)), false, false},
		{"it leads", serving("b", serial1), seeing(down(serial1), up(serial2)), false, false},
		{"nothing is published", serving("c", r115), seeing(down(nil), unhealthy(r116), up(r115)), false, false},
	} {
		if now, ifAway := c.state.viewAt(c.event).mayLeadForMiss("b"); now != c.now || ifAway != c.ifAway {
			t.Errorf("%s: b leads now: %t; if the leading origin is away: %t", c.name, now, ifAway)
		}
	}
}

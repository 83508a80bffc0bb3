package edge

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/status"
)

func TestTargetsThatShareARedirect(t *testing.T) {
	for target, want := range map[string]bool{
		"/azAZ09-._~:+,@": true, "/a?b=%20;c=/&d": true, "/a?b=redirect": true,
		"": false, "//a": false, "/-/a": false, "/.well-known/a": false, "/datasets/a": false,
		"/biomart/martservice": false, "/a?": false, "/a?b&": false, "/a?b;": false, "/a%20": false, "/a{": false,
		"/a[": false, "/a`": false, "/a?b=<": false, "/a?Redirect": false, "/a?b;mirror-avoid=c": false,
		"/a?b&redirect=no": false,
	} {
		if sharesRedirect([]byte(target), nil) != want {
			t.Errorf("%q: want %v", target, want)
		}
	}
}

func TestVaryByOriginIsAddedOnce(t *testing.T) {
	for vary, want := range map[string][]string{"Accept": {"Accept", "Origin"}, "*": {"*"},
		"Origin, Range": {"Origin, Range"}} {
		response := http.Header{"Vary": {vary}}
		None.varyByOrigin(http.Header{"Origin": {"https://a.test"}}, response)
		if !slices.Equal(response["Vary"], want) {
			t.Errorf("%s became %q", vary, response["Vary"])
		}
	}
}

func TestRateCountersSurviveAReloadWithTheSameRates(t *testing.T) {
	for _, test := range []struct {
		next Limits
		kept bool
	}{
		{Limits{PerSecond: 1, PerHour: 2, MissesOnly: true}, true},
		{Limits{PerSecond: 2, PerHour: 2}, false},
		{Limits{PerSecond: 1, PerHour: 1}, false},
	} {
		ad := admission{now: time.Now}
		ad.apply(Limits{PerSecond: 1, PerHour: 2})
		before := ad.rules.Load().limiter

		ad.apply(test.next)
		if (ad.rules.Load().limiter == before) != test.kept {
			t.Errorf("%+v: want the counters kept: %v", test.next, test.kept)
		}
	}
}

func TestFiguresOfADataset(t *testing.T) {
	figures := &status.Figures{Release: "115", Origins: make([]status.Origin, 2), Datasets: []status.Dataset{
		{Name: "old", Release: "110", Origins: make([]status.Origin, 1)}, {Name: "older", Release: "100"}}}

	old, other := (&dataset{name: "old"}).inFigures(figures), (&dataset{name: "other"}).inFigures(figures)
	if old.Release != "110" || len(old.Origins) != 1 || other.Release != "" || len(other.Origins) != 0 {
		t.Errorf("%+v and %+v", old, other)
	}
}

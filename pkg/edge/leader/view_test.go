package leader

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/transport/fetch"
)

// versionOf returns a catalogue. Each species is written as its name, "=" and its fingerprint.
func versionOf(t *testing.T, release, species string, edits ...func(*apispec.Catalogue)) *Version {
	t.Helper()

	name := []apispec.Param{{Name: "species", In: apispec.InPath, Type: apispec.String, Required: true}}
	formats := []string{apispec.JSON, apispec.NDJSON}
	ids := []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}}

	c := apispec.Catalogue{Title: "test", Version: "1", Release: release,
		Fingerprints: apispec.Fingerprints{"all": "a" + strings.NewReplacer(" ", "", "=", "").Replace(species)},
		Endpoints: []apispec.Endpoint{
			{ID: "gene", Group: "G", Method: "GET", Path: "/gene/{species}", Params: name, Formats: formats[:1]},
			{ID: "lines", Group: "G", Method: "POST", Path: "/lines/{species}", Params: name, Formats: formats,
				Body: &apispec.Body{ListOf: "ids", Fields: ids, Safe: true}},
			{ID: "save", Group: "G", Method: "POST", Path: "/save", Formats: formats[:1],
				Body: &apispec.Body{ListOf: "ids", Fields: ids}},
		}}
	for pair := range strings.FieldsSeq(species) {
		scope, value, _ := strings.Cut(pair, "=")
		c.Fingerprints[scope] = value
	}
	for _, edit := range edits {
		edit(&c)
	}

	text, _ := json.Marshal(c)
	v, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// publishedAs makes a catalogue that of a replica, which is partial if it has owners.
func publishedAs(serial int64, owners ...apispec.Holding) func(*apispec.Catalogue) {
	return func(c *apispec.Catalogue) {
		c.Published = &apispec.Published{Serial: serial, Databases: 99, Lacking: len(owners), Owners: owners}
	}
}

// viewOf returns the view of a node with the origins a, b and so on, of which one leads.
func viewOf(leading int, versions ...*Version) *View {
	var e event
	var origins []*origin
	for i, v := range versions {
		o := observation{name: string(rune('a' + i)), version: v, reachable: true}
		e.origins, origins = append(e.origins, o), append(origins, &origin{observation: o, replica: newReplica(v)})
	}

	s := state{current: versions[leading]}
	s.Leader, s.Data, s.ByStandby = origins[leading].name, s.current.data, leading > 0
	return newView(s.current, s, e, origins)
}

func TestProspectOfAReplica(t *testing.T) {
	const same, changed = "human=1 mouse=1", "human=1 mouse=2"
	partial := func(lacks ...string) func(*apispec.Catalogue) {
		return publishedAs(1, apispec.Holding{Name: "human", Aliases: []string{"man"}, Lacks: lacks})
	}

	for _, c := range []struct {
		species string
		holds   func(*apispec.Catalogue)
		request string
		want    Prospect
	}{
		{same, func(*apispec.Catalogue) {}, "GET /gene/human", Unlikely},
		{same, publishedAs(1), "GET /gene/human", Certain},
		{same, publishedAs(1), "POST /save", Unlikely},
		{same, partial(), "GET /gene/Man", Possible},
		{same, partial(), "GET /gene/mouse", Unlikely},
		{same, partial("rnaseq"), "POST /lines/man", Certain},
		{same, partial("rnaseq", "variation"), "POST /lines/man", Possible},
		{changed, publishedAs(1), "GET /gene/human", Possible},
		{changed, publishedAs(1), "POST /lines/human", Certain},
		{changed, publishedAs(1), "POST /lines/man", Possible},
		{changed, publishedAs(1), "GET /gene/mouse", Unlikely},
		{"human=2 mouse=2", publishedAs(1), "GET /gene/man", Unlikely},
	} {
		v := viewOf(0, versionOf(t, "115", same, publishedAs(2)), versionOf(t, "115", c.species, c.holds))

		method, target, _ := strings.Cut(c.request, " ")
		h := http.Header{"Content-Type": {apispec.JSON}}
		if strings.HasPrefix(target, "/lines") {
			h = http.Header{"Content-Type": {apispec.NDJSON}, "Accept": {apispec.NDJSON}}
		}

		if got := v.Prospect("b", method, target, h); got != c.want {
			t.Errorf("%s with %s: got %d, want %d", c.request, c.species, got, c.want)
		}
	}
}

func TestSummaryOfAPartialReplica(t *testing.T) {
	core := []string{"core"}
	owners := []apispec.Holding{{Name: "all_multi", Group: true}, {Name: "cat", Holds: core, Lacks: []string{"variation"}}}
	want := &status.Published{Serial: 3, Databases: 99, Lacking: 15, MoreSpecies: 2,
		Species: []status.HeldSpecies{{Name: "cat", Kinds: core}}}

	for i := range 13 {
		name := fmt.Sprintf("dog%02d", i)
		owners = append(owners, apispec.Holding{Name: name, Holds: core})
		want.Species = append(want.Species, status.HeldSpecies{Name: name})
	}
	want.Species = want.Species[:12]

	if got := newReplica(versionOf(t, "115", "", publishedAs(3, owners...))).summary(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// The origin b has a further species, and c lacks one.
func TestVerdictOnAStandby(t *testing.T) {
	plants := func(c *apispec.Catalogue) { c.OtherReleases = []string{"62"} }
	v := viewOf(0, versionOf(t, "115", "human=1 mouse=1", plants), versionOf(t, "115", "human=1 mouse=1 cat=1"),
		versionOf(t, "115", "human=1"), versionOf(t, "115", "human=1 mouse=1"))

	for _, c := range []struct {
		origin, release, fingerprint string
		absence                      bool
		want                         Verdict
	}{
		{"a", "62", "human=1", false, Expected},
		{"a", "63", "human=1", true, Changed},
		{"b", "115", "all=other", true, Standby},
		{"c", "115", "all=other", true, Refused},
		{"c", "115", "all=other", false, Standby},
		{"c", "115", "human=1", true, Expected},
		{"c", "", "", true, Refused},
		{"d", "", "", true, Expected},
	} {
		h := http.Header{header.Release: {c.release}, header.Fingerprint: {c.fingerprint}}
		if got := v.judge(v, fetch.Source{Kind: fetch.Origin, Name: c.origin}, h, c.absence); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}

	origins := []fetch.Source{{Kind: fetch.Origin, Name: "a"}, {Kind: fetch.Origin, Name: "b"},
		{Kind: fetch.Origin, Name: "d"}, {Kind: fetch.Parent, Name: "p"}}
	order := ""
	for _, s := range v.Order(origins, origins[1:3]) {
		order += s.Name
	}
	if order != "pdba" {
		t.Errorf("the order is %s; want the node, the same data, other data, and the unreachable origin", order)
	}
}

func TestWhoseOtherDataIsRefusedAmongReplicas(t *testing.T) {
	replica, plain := versionOf(t, "115", "human=1", publishedAs(1)), versionOf(t, "115", "human=1")
	v := viewOf(1, plain, replica, replica, plain, nil)

	for name, want := range map[string]bool{"a": true, "b": false, "c": true, "d": false, "e": true, "new": true} {
		if v.mustMatch(fetch.Source{Kind: fetch.Origin, Name: name}) != want {
			t.Errorf("%s: want %t", name, want)
		}
	}

	v.origins[1].gotError = true
	if !v.mustMatch(fetch.Source{Kind: fetch.Origin, Name: "b"}) {
		t.Error("the node cannot follow a leading origin whose poll has failed")
	}
}

func TestLimitsOfMirrors(t *testing.T) {
	mirror := func(release string, seconds int, ids int64) *Version {
		return versionOf(t, release, "human=1", func(c *apispec.Catalogue) {
			c.Upstream = &apispec.Upstream{Host: "server", TimeoutSeconds: seconds}
			c.Limits = map[string]int64{"ids": ids}
		})
	}
	v := viewOf(1, mirror("115", 30, 5), mirror("115", 20, 9), mirror("114", 90, 9), nil)

	if limit, forwards := v.Upstream(); limit != 30*time.Second || !forwards {
		t.Errorf("the longest limit is %s", limit)
	}
	for name, want := range map[string]time.Duration{"a": 30, "b": 20, "d": 20} {
		if got := v.UpstreamLimit(name); got != want*time.Second {
			t.Errorf("%s may take %s, want %d s", name, got, want)
		}
		if v.Stricter(name) != (name == "a") {
			t.Errorf("%s: stricter is %t", name, v.Stricter(name))
		}
	}
	for seconds, want := range map[int]time.Duration{-1: 0, 1 << 30: 24 * time.Hour} {
		if got := limitOf(&apispec.Upstream{TimeoutSeconds: seconds}); got != want {
			t.Errorf("%d seconds count as %s", seconds, got)
		}
	}

	v.origins[0].mirror, v.origins[1].mirror = new(apispec.UpstreamStatus), new(apispec.UpstreamStatus)
	v.origins[1].pollFailed = true
	report := []status.Origin{{}, {State: "unreachable"}, {}, {}}
	v.Describe(report)

	var got []string
	for _, o := range report {
		got = append(got, fmt.Sprint(o.Role, o.Upstream != nil, o.OtherLimits))
	}
	want := []string{fmt.Sprint(status.SameData, true, []string{"ids"}), fmt.Sprint(status.Leading, false, []string{}),
		fmt.Sprint(status.Excluded, false, []string{}), "false []"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the report has %q, want %q", got, want)
	}
}

func TestPollsOfAServerWithoutCatalogueBackOff(t *testing.T) {
	cause := errors.New("no catalogue")
	responded := func(code int, field string) error {
		return classify(&http.Response{StatusCode: code, Header: http.Header{field: {"1"}}}, cause)
	}
	for _, err := range []error{responded(500, "Via"), responded(408, "Via"), responded(404, "Mirror-Catalogue")} {
		if err != cause {
			t.Error("an origin that may be starting counts as another server")
		}
	}

	o := origin{}
	for _, milliseconds := range []time.Duration{500, 1000, 2000, 4000, 8000, 16000, 32000, 60000, 60000} {
		o.backoff = o.backoff.after(responded(404, "X-Ratelimit-Limit"), time.Time{})
		if got := o.backoff.nextPoll.Sub(time.Time{}); got != milliseconds*time.Millisecond {
			t.Errorf("the next poll is in %s, want %d ms", got, milliseconds)
		}
	}

	if p, _ := o.problem(new(Version)); !strings.Contains(p.Text, "limits its requests") {
		t.Error("a standby with a rate limit gets no warning")
	}
	if got := o.backoff.after(&net.OpError{Op: "dial"}, time.Time{}).interval; got != retryInterval {
		t.Errorf("after a refused connection, the next poll is in %s", got)
	}
}

// The node serves release 115.
func TestAdviceForANewNode(t *testing.T) {
	for _, c := range []struct {
		leading              int
		other, adviser, want string
	}{
		{0, "116", "116", "116"},
		{0, "114", "114", "115"},
		{0, "115", "116", "115"},
		{1, "115", "116", "116"},
		{1, "115", "114", "115"},
	} {
		versions := []*Version{versionOf(t, c.other, ""), versionOf(t, c.other, "")}
		versions[c.leading] = versionOf(t, "115", "")
		v := viewOf(c.leading, versions...)

		v.state.followPeer(v.event, &peer{version: versionOf(t, c.adviser, ""), kind: adviserPeer})
		if got := v.state.Data.Release; got != c.want {
			t.Errorf("%+v: it serves %s", c, got)
		}
	}
}

func TestLatestStandbyTakesOver(t *testing.T) {
	v := viewOf(0, versionOf(t, "114", ""), versionOf(t, "115", ""), versionOf(t, "117", ""), versionOf(t, "116", ""))
	v.event.origins[0].pollFailed, v.event.now = true, time.Unix(1, 0)

	s := v.state
	for _, c := range []struct {
		wait time.Duration
		want string
	}{{0, "a"}, {2*time.Second - 1, "a"}, {1, "c"}} {
		v.event.now = v.event.now.Add(c.wait)
		s, _ = step(s, v.event)
		if s.Leader != c.want {
			t.Errorf("%+v: %s leads", c, s.Leader)
		}
	}
}

func TestFirstLeaderIsAwaitedAfterSeveralStandIns(t *testing.T) {
	v := viewOf(0, versionOf(t, "115", ""), versionOf(t, "113", ""), versionOf(t, "112", ""), versionOf(t, "114", ""))
	s, first := v.state, v.state.Data

	for i, rule := range []returnRule{awaited, awaited, replaced} {
		s.giveLeadTo(v.event, v.event.origins[i+1], rule)
		if s.Awaited != first {
			t.Errorf("after switch %d, the node awaits %+v", i+1, s.Awaited)
		}
	}

	for i := range 20 {
		s.leave(formerData{Release: strconv.Itoa(i)})
	}
	s.prune(first)
	if s.awaits(first) || len(s.Left) != 16 || s.Left[0].Release != "4" {
		t.Errorf("the history is %+v", s.switchHistory)
	}
}

func TestOrderOfReleases(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"100", "99"}: true, {"1", ""}: true, {"1", "1"}: false, {"", "1"}: false, {"1", "none"}: false,
	} {
		if newer(pair[0], pair[1]) != want {
			t.Errorf("%q: want %t", pair, want)
		}
	}
}

func TestLeadingOriginWithoutARelease(t *testing.T) {
	for title, want := range map[string]string{"test": "115", "another API": ""} {
		v := viewOf(0, versionOf(t, "115", ""))
		v.event.now = time.Unix(1, 0)

		o := &v.event.origins[0]
		o.polled = v.event.now
		o.version = versionOf(t, "", "", func(c *apispec.Catalogue) { c.Title, c.Fingerprints = title, nil })

		s, _ := step(v.state, v.event)
		o.polled = o.polled.Add(rollbackDelay)
		s, _ = step(s, v.event)
		if s.Data.Release != want {
			t.Errorf("%s: the node serves the release %q", title, s.Data.Release)
		}
	}
}

func TestMissGivesTheLeadToAPreferredReplica(t *testing.T) {
	v := viewOf(1, versionOf(t, "115", "human=2", publishedAs(2)), versionOf(t, "115", "human=1", publishedAs(1)),
		versionOf(t, "115", "human=2", publishedAs(2)))
	v.origins[0].reachable = false

	for name, want := range map[string]string{"a": "true false", "b": "false false", "c": "false true"} {
		if got := fmt.Sprint(v.mayLeadForMiss(name)); got != want {
			t.Errorf("%s leads now, or if the leading origin is away: got %s, want %s", name, got, want)
		}
	}
}

func TestCatalogueWithoutAReleaseMatchesAnyResponse(t *testing.T) {
	unnamed := versionOf(t, "", "", func(c *apispec.Catalogue) { c.Fingerprints = nil })
	v, h := viewOf(0, unnamed, unnamed), http.Header{header.Release: {"115"}}

	if v.judge(v, fetch.Source{Name: "b"}, h, true) != Expected || !unnamed.mayHaveProduced(labelOf(h)) {
		t.Error("a response with a release counts as other data")
	}
}

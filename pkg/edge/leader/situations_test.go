package leader

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/status"
)

// This file builds the catalogues, states and events of the tests that check one rule at a time.

type edit = func(*apispec.Catalogue)

// release returns the catalogue of a release with a human and a mouse genome.
func release(number string, edits ...edit) *Version {
	c := apispec.Catalogue{Title: "test", Version: "1", Release: number,
		Fingerprints: apispec.Fingerprints{"all": "r" + number, "human": "r" + number, "mouse": "r" + number},
		Endpoints: []apispec.Endpoint{{ID: "ping", Group: "G", Method: "GET", Path: "/ping",
			Formats: []string{apispec.JSON}}}}
	for _, apply := range edits {
		apply(&c)
	}

	text, _ := json.Marshal(c)
	v, err := parse(text)
	if err != nil {
		panic(err)
	}
	return v
}

func serial(n int64) edit {
	return func(c *apispec.Catalogue) { c.Published = &apispec.Published{Key: "ours", Serial: n, Databases: 1} }
}

func otherKey(c *apispec.Catalogue)       { c.Published.Key = "theirs" }
func madeUp(c *apispec.Catalogue)         { c.Data = apispec.SampleData }
func noFingerprints(c *apispec.Catalogue) { c.Fingerprints = nil }

func corrected(c *apispec.Catalogue) {
	c.Fingerprints["all"] += "c"
	c.Fingerprints["human"] += "c"
}

func withoutMouse(c *apispec.Catalogue) {
	c.Fingerprints["all"] += "w"
	delete(c.Fingerprints, "mouse")
}

func withCat(c *apispec.Catalogue) {
	c.Fingerprints["all"] += "x"
	c.Fingerprints["cat"] = "cat"
}

var (
	r114, r115, r116, r117 = release("114"), release("115"), release("116"), release("117")

	r115corrected = release("115", corrected)
	r116partial   = release("116", withoutMouse)
	sample110     = release("110", madeUp)
	sample120     = release("120", madeUp)

	// Three publications, of the releases 115, 116 and 117.
	serial1, serial2, serial3 = release("115", serial(1)), release("116", serial(2)), release("117", serial(3))

	serial1again   = release("115", serial(4))
	foreignSerial2 = release("116", serial(2), otherKey)
)

// responseOf returns the header of a response about human that comes from v.
func responseOf(v *Version) http.Header {
	spec := v.Index.Catalogue()
	return http.Header{header.Release: {spec.Release}, header.Data: {spec.Data},
		header.Fingerprint: {spec.Fingerprints.Field("human")}}
}

var present = time.Unix(1000, 0)

func up(v *Version) observation        { return observation{version: v, reachable: true, polled: present} }
func unhealthy(v *Version) observation { return observation{version: v, polled: present} }
func down(v *Version) observation      { return observation{version: v, pollFailed: true, polled: present} }

// regional makes o an origin that only the region's replicas list.
func regional(o observation) observation {
	o.regional = true
	return o
}

// seeing returns an event with the origins a, b and so on.
func seeing(origins ...observation) event {
	for i := range origins {
		origins[i].name = string(rune('a' + i))
	}
	return event{now: present, origins: origins}
}

func (e event) missAt(origin string) event {
	e.needed = origin
	return e
}

func (e event) takeoverAfter(d time.Duration) event {
	e.takeover = d
	return e
}

func (e event) beside(p *peer) event {
	e.peer = p
	return e
}

// promoting adds the promotion "p". from may be nil.
func (e event) promoting(from, to *Version) event {
	e.promotion = &status.Promotion{Version: promotionVersion, ID: "p", To: status.Edition(to.data.edition)}
	if from != nil {
		e.promotion.From, e.promotion.Serial = status.Edition(from.data.edition), from.data.Serial
	}
	return e
}

func (e event) asStandIn() event {
	e.promotion.StandIn = true
	return e
}

// serving returns the state of a node that has the data of v from a leading origin.
func serving(leader string, v *Version) state {
	return state{current: v, record: record{Leader: leader, Data: v.data, Key: v.key(), ByStandby: leader != "a"}}
}

func (s state) afterLeaving(v *Version) state {
	s.leave(formerData{data: v.data})
	return s
}

func (s state) afterBarring(v *Version) state {
	s.leave(formerData{data: v.data, Rejected: true})
	return s
}

func (s state) awaiting(v *Version) state {
	s.Awaited = v.data
	return s
}

func (s state) awayFor(d time.Duration) state {
	s.awaySince = present.Add(-d)
	return s
}

func (s state) goingBackFor(d time.Duration) state {
	s.goingBackSince = present.Add(-d)
	return s
}

func (s state) afterSwitches(n int) state {
	s.Switches = n
	return s
}

func (s state) afterPromotion() state {
	s.LastPromotion = "p"
	return s
}

func (s state) withBorrowedData() state {
	s.Borrowed = true
	return s
}

func (s state) withChosenSample() state {
	s.SampleChosen = true
	return s
}

// viewAt returns the view of a node in the state s, without a step.
func (s state) viewAt(e event) *View {
	var origins []*origin
	for _, o := range e.origins {
		origins = append(origins, &origin{observation: o, gotError: o.pollFailed, replica: newReplica(o.version)})
	}
	return newView(s.current, s, e, origins)
}

// as returns what another node learns of a node in the state s.
func (s state) as(kind peerKind) *peer {
	return &peer{name: "other", kind: kind, version: s.current, leadReport: leadReport{
		Leader: int(s.Leader[0]-'a') + 1, Serial: s.Data.Serial, LeaderLacksData: !s.awaySince.IsZero(), Key: s.Key,
		switchHistory: s.switchHistory}}
}

// choice describes whose data a node serves. v may be nil.
func choice(leader string, v *Version) string {
	if v == nil {
		return "nothing"
	}
	return fmt.Sprintf("%+v from %s", v.data, leader)
}

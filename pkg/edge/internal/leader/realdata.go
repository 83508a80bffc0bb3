package leader

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"sync"

	"mirrornet/pkg/fetch"
)

// maxShared limits each list of [sharedReports], so that they fit into a statement.
const maxShared = 8

// originID stands for an origin's name among nodes. Equal IDs need not mean one server: many nodes list 127.0.0.1.
type originID string

func idOf(name string) originID {
	sum := sha256.Sum256([]byte(name))
	return originID(hex.EncodeToString(sum[:4]))
}

// realDataReport says that an origin was last seen with real data. It holds until its reporter says otherwise, so it
// outlasts a machine that fails with both its edge and its origin. It also outlasts the origin's restart with the
// sample, until an operator chooses the sample. It ends when the reporter no longer lists the origin.
type realDataReport struct {
	Origin   originID `json:"origin"`
	Reporter string   `json:"witness,omitempty"` // a node; empty for this one
	// Presumed means that the node has real data, but has yet to see this origin. A sample there ends the report.
	// Unless another report remains, that sample may then lead without a promotion.
	Presumed bool `json:"presumed,omitempty"`
}

// sharedReports is what a node tells the others about its own origins. It passes on no other node's reports, because
// two nodes would then keep each other from ever forgetting one.
type sharedReports struct {
	Real        []originID `json:"real,omitempty"`
	Unconfirmed []originID `json:"unseen,omitempty"` // an earlier report on these still holds
}

// updateRealData keeps one report on each origin with real data, if possible this node's own.
func (s *state) updateRealData(e event) {
	own := s.ownReports(e)

	s.RealData = slices.DeleteFunc(slices.Clone(s.RealData), func(report realDataReport) bool {
		// This node sees the real data itself. Its own report, added below, replaces a presumed or another node's one.
		isSecondHand := report.Presumed || report.Reporter != ""
		if isSecondHand && slices.Contains(own.Real, report.Origin) {
			return true
		}

		if report.Reporter == "" {
			return !own.upholds(report)
		}

		// The report of a node that is gone still holds.
		theirs, heard := e.reports[report.Reporter]
		return heard && !theirs.upholds(report)
	})

	s.addReports(realDataReport{}, own.Real...)
	for node, theirs := range e.reports {
		s.addReports(realDataReport{Reporter: node}, theirs.Real...)
	}

	// A catalogue that an earlier version has saved, or that another node has lent, comes without a report.
	if leader := s.leader(e); leader.version == nil && s.current.isReal() {
		s.addReports(realDataReport{Presumed: true}, leader.id)
	}
}

// ownReports sorts this node's origins by their last catalogues. An origin in neither list loses this node's report.
func (s *state) ownReports(e event) (own sharedReports) {
	for _, o := range e.origins {
		switch {
		case o.version.isReal():
			own.Real = append(own.Real, o.id)
		case o.version.isSample():
			// The origin has restarted without its data. Its report stays, so that clients do not get the sample.
			if s.sawRealData(o) && !s.SampleChosen {
				own.Unconfirmed = append(own.Unconfirmed, o.id)
			}
		default: // it has sent no catalogue, or one without a release
			own.Unconfirmed = append(own.Unconfirmed, o.id)
		}
	}
	return own
}

func (s *state) sawRealData(o observation) bool {
	return slices.Contains(s.RealData, realDataReport{Origin: o.id})
}

// addReports gives a copy of a report to each of the origins that has none.
func (s *state) addReports(added realDataReport, origins ...originID) {
	for _, id := range origins {
		if !slices.ContainsFunc(s.RealData, func(report realDataReport) bool { return report.Origin == id }) {
			added.Origin = id
			s.RealData = append(s.RealData, added)
		}
	}
}

func (r sharedReports) upholds(report realDataReport) bool {
	return slices.Contains(r.Real, report.Origin) || slices.Contains(r.Unconfirmed, report.Origin)
}

// RealDataReports returns JSON for the other nodes' [Keeper.Hear]. It is nil until the keeper knows its origins.
func (k *Keeper) RealDataReports() []byte {
	view := k.View()
	if len(view.origins) == 0 {
		return nil
	}

	var own sharedReports
	for _, o := range view.event.origins {
		presumed := realDataReport{Origin: o.id, Presumed: true}

		switch {
		case view.state.sawRealData(o), slices.Contains(view.state.RealData, presumed):
			own.Real = append(own.Real, o.id)
		case !o.version.isSample():
			own.Unconfirmed = append(own.Unconfirmed, o.id)
		}
	}
	own.Real = own.Real[:min(len(own.Real), maxShared)]
	own.Unconfirmed = own.Unconfirmed[:min(len(own.Unconfirmed), maxShared)]

	text, _ := json.Marshal(own) // it holds only strings
	return text
}

// hearing holds the other nodes' reports of real data, by node. It is immutable.
type hearing struct {
	texts   map[string][]byte
	reports map[string]sharedReports
}

// Hear takes the result of [Keeper.RealDataReports] of each other node that is present. Calls must not overlap.
func (k *Keeper) Hear(texts map[string][]byte) {
	if maps.EqualFunc(texts, k.heard.Load().texts, bytes.Equal) {
		return
	}

	next := &hearing{texts: texts, reports: map[string]sharedReports{}}
	for node, text := range texts {
		var theirs sharedReports
		if json.Unmarshal(text, &theirs) == nil {
			next.reports[node] = theirs
		}
	}
	k.heard.Store(next)

	view := k.View()
	hasSample := func(o observation) bool { return o.version.isSample() }
	if view.Current.isSample() || slices.ContainsFunc(view.event.origins, hasSample) {
		k.PollNow()
	}
}

// askUnheard infers the reports of each node that sends none, from the catalogue that it serves.
func (p *poller) askUnheard() map[string]sharedReports {
	if p.Unheard == nil {
		return nil
	}

	var mu sync.Mutex
	reports := map[string]sharedReports{}

	forEach(p.Unheard(), func(node fetch.Source) {
		got, err := p.downloadFromNode(p.ctx, node, originWait, nil)
		if err != nil {
			return
		}

		var theirs sharedReports
		if got.version.isReal() {
			theirs.Real = []originID{idOf(node.Name)}
		}

		mu.Lock()
		defer mu.Unlock()
		reports[node.Name] = theirs
	})
	return reports
}

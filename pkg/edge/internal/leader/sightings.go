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

// maxTestified limits each list of a testimony, so that it fits into a statement.
const maxTestified = 8

// originID stands for an origin's name among nodes. Equal IDs need not mean one server: many nodes list 127.0.0.1.
type originID string

func idOf(name string) originID {
	sum := sha256.Sum256([]byte(name))
	return originID(hex.EncodeToString(sum[:4]))
}

// sighting says that an origin was last seen with real data. It holds until its witness says otherwise, so it outlasts
// a machine that fails with both its edge and its origin. It also outlasts the origin's restart with the sample, until
// an operator chooses the sample.
type sighting struct {
	Origin  originID `json:"origin"`
	Witness string   `json:"witness,omitempty"` // a node; empty for this one
	// Presumed means that the node has real data, but has yet to see this origin. A sample there ends the sighting.
	Presumed bool `json:"presumed,omitempty"`
}

// testimony is what a node itself has seen of its origins. It passes on no other node's sightings, because two nodes
// would then keep each other from ever forgetting one.
type testimony struct {
	Real   []originID `json:"real,omitempty"`
	Unseen []originID `json:"unseen,omitempty"` // an earlier sighting of these still holds
}

// noteSightings keeps one sighting of each origin with real data, if possible this node's own.
func (s *state) noteSightings(e event) {
	var own testimony
	for _, o := range e.origins {
		switch {
		case o.version.isReal():
			own.Real = append(own.Real, o.id)
		case !o.version.isSample(), s.sawRealData(o) && !s.SampleChosen:
			own.Unseen = append(own.Unseen, o.id)
		}
	}

	s.Sightings = slices.DeleteFunc(slices.Clone(s.Sightings), func(seen sighting) bool {
		if seen.Witness == "" {
			return !own.upholds(seen) || (seen.Presumed && slices.Contains(own.Real, seen.Origin))
		}

		theirs, heard := e.testimonies[seen.Witness]
		return slices.Contains(own.Real, seen.Origin) || (heard && !theirs.upholds(seen))
	})

	s.addSightings(sighting{}, own.Real...)
	for node, theirs := range e.testimonies {
		s.addSightings(sighting{Witness: node}, theirs.Real...)
	}

	// A catalogue that an earlier version has saved, or that another node has lent, comes without a sighting.
	if leader := s.leader(e); leader.version == nil && s.current.isReal() {
		s.addSightings(sighting{Presumed: true}, leader.id)
	}
}

func (s *state) sawRealData(o observation) bool {
	return slices.Contains(s.Sightings, sighting{Origin: o.id})
}

// addSightings gives a copy of a sighting to each of the origins that has none.
func (s *state) addSightings(added sighting, origins ...originID) {
	for _, id := range origins {
		if !slices.ContainsFunc(s.Sightings, func(seen sighting) bool { return seen.Origin == id }) {
			added.Origin = id
			s.Sightings = append(s.Sightings, added)
		}
	}
}

func (t testimony) upholds(seen sighting) bool {
	return slices.Contains(t.Real, seen.Origin) || slices.Contains(t.Unseen, seen.Origin)
}

// Testimony returns JSON for the other nodes' [Keeper.Hear]. It is nil until the keeper knows its origins.
func (k *Keeper) Testimony() []byte {
	view := k.View()
	if len(view.origins) == 0 {
		return nil
	}

	var own testimony
	for _, o := range view.event.origins {
		switch {
		case view.state.sawRealData(o), slices.Contains(view.state.Sightings, sighting{Origin: o.id, Presumed: true}):
			own.Real = append(own.Real, o.id)
		case !o.version.isSample():
			own.Unseen = append(own.Unseen, o.id)
		}
	}
	own.Real = own.Real[:min(len(own.Real), maxTestified)]
	own.Unseen = own.Unseen[:min(len(own.Unseen), maxTestified)]

	text, _ := json.Marshal(own) // it holds only strings
	return text
}

// hearing holds the other nodes' testimonies, by node. It is immutable.
type hearing struct {
	texts       map[string][]byte
	testimonies map[string]testimony
}

// Hear takes the result of [Keeper.Testimony] of each other node that is present. Calls must not overlap.
func (k *Keeper) Hear(texts map[string][]byte) {
	if maps.EqualFunc(texts, k.heard.Load().texts, bytes.Equal) {
		return
	}

	next := &hearing{texts: texts, testimonies: map[string]testimony{}}
	for node, text := range texts {
		var theirs testimony
		if json.Unmarshal(text, &theirs) == nil {
			next.testimonies[node] = theirs
		}
	}
	k.heard.Store(next)

	view := k.View()
	hasSample := func(o observation) bool { return o.version.isSample() }
	if view.Current.isSample() || slices.ContainsFunc(view.event.origins, hasSample) {
		k.PollNow()
	}
}

// askUnheard makes a testimony for each node that gives none, from the catalogue that it serves.
func (p *poller) askUnheard() map[string]testimony {
	if p.Unheard == nil {
		return nil
	}

	var mu sync.Mutex
	testimonies := map[string]testimony{}

	forEach(p.Unheard(), func(node fetch.Source) {
		got, err := p.downloadFromNode(p.ctx, node, originWait, nil)
		if err != nil {
			return
		}

		var theirs testimony
		if got.version.isReal() {
			theirs.Real = []originID{idOf(node.Name)}
		}

		mu.Lock()
		defer mu.Unlock()
		testimonies[node.Name] = theirs
	})
	return testimonies
}

package health

import (
	"encoding/json"
	"maps"
	"slices"
)

// Said holds one node's votes on the nodes that it probes. It is gossiped as JSON.
type Said struct {
	// Isolated is true if the node reaches no other region and no origin. Its votes are then ignored.
	Isolated bool `json:"isolated,omitempty"`
	// Seen lists the nodes that it votes on. Nil means all nodes.
	Seen []string `json:"seen"`
	// Not holds the states of the nodes that it does not find serving.
	Not map[string]State `json:"not,omitempty"`
	// Without lists, by node, the endpoint classes that the node cannot serve.
	Without map[string][]string `json:"without,omitempty"`
	// Held holds, for the nodes of Not that pass its probes again, the Unix time at which it will vote for them.
	Held map[string]int64 `json:"held,omitempty"`
}

// MaxSaid limits the bytes of an encoded [Said], so that it fits in one packet.
const MaxSaid = 1000

// Encode returns s as JSON. If that exceeds [MaxSaid], it omits Without, Held and then some nodes.
func (s Said) Encode(nodes []string) []byte {
	for {
		text, err := json.Marshal(s)
		if err != nil { // impossible for strings, lists and booleans
			panic(err)
		}
		if len(text) <= MaxSaid {
			return text
		}
		switch {
		case len(s.Without) > 0:
			s.Without = nil
		case len(s.Held) > 0:
			s.Held = nil
		case s.Seen == nil:
			s.Seen = slices.AppendSeq([]string{}, slices.Values(nodes)) // never nil, which would mean all nodes
			slices.Sort(s.Seen)
		default:
			s.Seen = s.Seen[:len(s.Seen)*3/4]
			s.Not = maps.Clone(s.Not)
			maps.DeleteFunc(s.Not, func(n string, _ State) bool { return !slices.Contains(s.Seen, n) })
		}
	}
}

// ReadSaid parses and sanitizes another node's votes. ok is false if text is malformed or too long.
func ReadSaid(text []byte) (s Said, ok bool) {
	if len(text) > 4*MaxSaid || json.Unmarshal(text, &s) != nil {
		return Said{}, false
	}
	for n, state := range s.Not {
		switch state {
		case Unknown, Unreachable, Draining:
		default:
			s.Not[n] = Unreachable
		}
	}
	for n, list := range s.Without {
		s.Without[n] = slices.DeleteFunc(list, func(c string) bool { return !plainName(c) })
	}
	return s, true
}

// of returns the vote on a node, or Unknown if there is no vote.
func (s *Said) of(node string) State {
	if state, ok := s.Not[node]; ok {
		return state
	}
	if s.Seen != nil && !slices.Contains(s.Seen, node) {
		return Unknown
	}
	return Serving
}

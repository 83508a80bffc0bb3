package leader

import "slices"

// maxLeft is the length of [switchHistory.Left].
const maxLeft = 16

// record is the part of [state] that outlasts a restart. Released versions read the fields that they know.
type record struct {
	Version int    `json:"version"`
	Leader  string `json:"leader"`
	Data    data   `json:"data,omitzero"` // in use
	// Borrowed means that the data is a publication that this node has not yet seen at the leading origin.
	Borrowed bool `json:"borrowed,omitempty"`
	// ByStandby means that the leading origin is not the first in the list.
	ByStandby bool `json:"by_standby,omitempty"`
	// LastPromotion is the ID of the last promotion that the node has applied, or that came too late for it.
	LastPromotion string `json:"promotion,omitempty"`
	// Key is the ID of the leading origin's key. It outlasts changes that are not published yet.
	Key string `json:"key,omitempty"`
	// HadRealData means that the node has served real data, or has seen it at one of its origins.
	HadRealData bool `json:"had_real_data,omitempty"`
	switchHistory
}

// switchHistory tells how a node came to its data. Other nodes get it too.
type switchHistory struct {
	Left     []formerData `json:"replaced,omitempty"` // oldest first
	Awaited  data         `json:"awaited,omitzero"`
	Switches int          `json:"switches"` // counts the region's changes of data
	// SampleChosen means that the data in use is a sample which an operator has promoted in place of real data.
	SampleChosen bool `json:"sample_chosen,omitempty"`
}

// formerData is data that a node has left.
type formerData struct {
	data
	Rejected bool `json:"barred,omitempty"`
}

// returnRule says how data that a node leaves may return from a standby. A promotion or a takeover can bring back any.
type returnRule int

const (
	replaced returnRule = iota // as the higher serial, while the leading origin is away
	rejected                   // in no other way
	awaited                    // as soon as an origin has it, unless the new data is later
	putBack                    // as soon as an origin has it, because an operator has gone back from the new data
)

// returnRuleOf returns the rule under which the node has left d.
func (h *switchHistory) returnRuleOf(d data) returnRule {
	switch {
	case h.awaits(d):
		return awaited
	case h.isRejected(d):
		return rejected
	}
	return replaced
}

// find returns the entry for d, which may be the awaited data. It reports false if the node has not left d.
func (h *switchHistory) find(d data) (formerData, bool) {
	if h.awaits(d) {
		return formerData{data: h.Awaited}, true
	}

	i := slices.IndexFunc(h.Left, func(f formerData) bool { return f.is(d) })
	if i < 0 {
		return formerData{}, false
	}
	return h.Left[i], true
}

func (h *switchHistory) hasLeft(d data) bool {
	_, found := h.find(d)
	return found
}

func (h *switchHistory) isRejected(d data) bool {
	f, _ := h.find(d)
	return f.Rejected
}

func (h *switchHistory) awaits(d data) bool { return h.Awaited != (data{}) && h.Awaited.is(d) }

// leave makes f the last entry. Rejected data stays rejected. Earlier states keep their list.
func (h *switchHistory) leave(f formerData) {
	f.Rejected = f.Rejected || h.isRejected(f.data)
	h.Left = append(slices.DeleteFunc(slices.Clone(h.Left), func(old formerData) bool { return old.is(f.data) }), f)
}

// prune removes the content in use, the awaited data and the oldest entries from the list.
func (h *switchHistory) prune(inUse data) {
	if h.Awaited.edition == inUse.edition {
		h.Awaited = data{}
	}

	h.Left = slices.DeleteFunc(slices.Clone(h.Left), func(f formerData) bool {
		return f.edition == inUse.edition || h.awaits(f.data)
	})
	h.Left = h.Left[max(0, len(h.Left)-maxLeft):]
}

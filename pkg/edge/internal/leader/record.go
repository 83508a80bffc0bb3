package leader

import "slices"

// maxLeft is the length of [past.Left].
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
	// Promotion is the ID of the last promotion that was carried out.
	Promotion string `json:"promotion,omitempty"`
	past
}

// past tells how a node came to its data. Other nodes get it too.
type past struct {
	Left     []former `json:"replaced,omitempty"` // oldest first
	Awaited  data     `json:"awaited,omitzero"`
	Switches int      `json:"switches"` // counts the region's changes of data
}

// former is data that a node has left.
type former struct {
	data
	Barred bool `json:"barred,omitempty"`
}

// fate says how data that a node leaves may return from a standby.
type fate int

const (
	replaced fate = iota // as the higher serial, while the leading origin is away
	barred               // only by a promotion
	awaited              // as soon as an origin has it
)

func fateOf(isAwaited, isBarred bool) fate {
	switch {
	case isAwaited:
		return awaited
	case isBarred:
		return barred
	}
	return replaced
}

// find returns the entry for d, which may be the awaited data. It reports false if the node has not left d.
func (p *past) find(d data) (former, bool) {
	if p.awaits(d) {
		return former{data: p.Awaited}, true
	}

	i := slices.IndexFunc(p.Left, func(f former) bool { return f.is(d) })
	if i < 0 {
		return former{}, false
	}
	return p.Left[i], true
}

func (p *past) hasLeft(d data) bool {
	_, found := p.find(d)
	return found
}

func (p *past) bars(d data) bool {
	f, _ := p.find(d)
	return f.Barred
}

func (p *past) awaits(d data) bool { return p.Awaited != (data{}) && p.Awaited.is(d) }

// leave makes f the last entry. Barred data stays barred. Earlier states keep their list.
func (p *past) leave(f former) {
	f.Barred = f.Barred || p.bars(f.data)
	p.Left = append(slices.DeleteFunc(slices.Clone(p.Left), func(old former) bool { return old.is(f.data) }), f)
}

// tidy removes the content in use, the awaited data and the oldest entries from the list.
func (p *past) tidy(inUse data) {
	if p.Awaited.edition == inUse.edition {
		p.Awaited = data{}
	}

	p.Left = slices.DeleteFunc(slices.Clone(p.Left), func(f former) bool {
		return f.edition == inUse.edition || p.awaits(f.data)
	})
	p.Left = p.Left[max(0, len(p.Left)-maxLeft):]
}
